#include "store/index/deferred_input.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

namespace durability::store {
namespace {

// One sample, mark or coherent set, or else the end of a writer.
struct TimedInput {
    WallTime published{};
    std::span<const AppendBatch::Entry> entries{};
    const WriterGone* gone{nullptr};
};

// A sample from an unverified clock has the time of its reception. It still precedes the samples
// that were both received and written after it.
void keep_undisputed_order(std::vector<TimedInput>& inputs) {
    std::set<WallTime> later;          // the times of the samples that were received later
    std::map<Guid, WallTime> next_of;  // by transport writer
    for (auto input = inputs.rbegin(); input != inputs.rend(); ++input) {
        if (input->gone != nullptr) continue;
        const AppendBatch::Entry& entry = input->entries.back();
        const bool is_sample = entry.kind != AppendBatch::Kind::mark;
        const Timestamp written = entry.meta.source_timestamp;
        if (is_sample && written.valid()) {
            if (const auto first = later.lower_bound(to_wall_time(written)); first != later.end())
                input->published = std::min(input->published, *first);
        }
        WallTime& next = next_of.try_emplace(entry.transport_writer, WallTime::max()).first->second;
        next = input->published = std::min(input->published, next);
        if (is_sample) later.insert(input->published);
    }
}

// `latest` gets the time of each transport writer's last sample.
std::vector<TimedInput> by_publication(const std::vector<DeferredInput::Item>& items,
                                       std::map<Guid, WallTime>& latest) {
    std::vector<TimedInput> inputs;
    WallTime latest_of_all{};
    for (const DeferredInput::Item& item : items) {
        if (const auto* const gone = std::get_if<WriterGone>(&item)) {
            inputs.push_back({std::max(latest_of_all, gone->now), {}, gone});
            continue;
        }
        for (std::span rest(std::get<AppendBatch>(item).entries()); !rest.empty();) {
            const auto entries = rest.first(std::max<std::size_t>(1, rest.front().joined));
            rest = rest.subspan(entries.size());
            WallTime& time = latest[entries.back().transport_writer];
            time = std::max(time, entries.back().published());
            latest_of_all = std::max(latest_of_all, time);
            inputs.push_back({time, entries});
        }
    }
    keep_undisputed_order(inputs);
    std::ranges::stable_sort(inputs, {}, &TimedInput::published);
    return inputs;
}

}  // namespace

void DeferredInput::add(std::span<const AppendBatch::Entry> entries) {
    if (items_.empty() || !std::holds_alternative<AppendBatch>(items_.back()))
        items_.emplace_back(AppendBatch{});
    auto& batch = std::get<AppendBatch>(items_.back());
    senders_.insert(entries.front().transport_writer);
    const std::size_t before = batch.bytes();
    for (const AppendBatch::Entry& entry : entries) {
        if (entry.kind == AppendBatch::Kind::mark) {
            batch.mark(entry.group, entry.transport_writer, entry.transport_number);
            continue;
        }
        batch.add(entry.group,
                  entry.transport_writer,
                  entry.transport_number,
                  entry.meta,
                  entry.received,
                  Payload::borrowed(entry.payload),
                  entry.comes_once);
        if (entry.must_be_newest) batch.keep_if_newest(entry.strength);
        if (entry.reports_win) batch.report_win();
        if (entry.reports_storage) batch.report_storage();
        if (entry.is_moved) batch.mark_as_moved();
        batch.trust_timestamp(entry.clock_error);
        batch.rank_with({entry.rivals.begin(), entry.rivals.end()});
    }
    if (entries.size() > 1) batch.join(entries.size());
    bytes_ += batch.bytes() - before;
}

void DeferredInput::cancel_gone(const Guid& writer) {
    std::erase_if(items_, [&](const Item& item) {
        const auto* const gone = std::get_if<WriterGone>(&item);
        return gone != nullptr && gone->source_writer == writer;
    });
}

std::vector<DeferredInput::Item> DeferredInput::take() {
    bytes_ = 0;
    senders_.clear();
    return std::exchange(items_, {});
}

std::vector<DeferredInput::Item> DeferredInput::take_settled(const std::set<Guid>& awaited) {
    if (!std::ranges::includes(senders_, awaited)) return {};
    const std::vector<Item> items = take();
    std::map<Guid, WallTime> latest;
    const std::vector<TimedInput> inputs = by_publication(items, latest);
    WallTime horizon = WallTime::max();
    for (const Guid& writer : awaited)
        horizon = std::min(horizon, latest.at(writer));
    DeferredInput settled;
    for (const TimedInput& input : inputs) {
        DeferredInput& target = input.published <= horizon ? settled : *this;
        if (input.gone != nullptr) {
            target.add(*input.gone);
        } else {
            target.add(input.entries);
        }
    }
    return settled.take();
}

void DeferredInput::extend(DeferredInput later) {
    std::ranges::move(later.items_, std::back_inserter(items_));
    senders_.merge(later.senders_);
    bytes_ += later.bytes_;
}

}  // namespace durability::store
