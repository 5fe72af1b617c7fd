#include "store/operations/writer_clone.hpp"

#include "store/read/topics.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

namespace durability::store {
namespace {

// The clone must leave space for the samples that replace the original.
bool can_clone(const WriterCloneParts& store, const Group& group, const SourceWriter& writer) {
    Cost cost{2 * writer.retained, 0, 0};
    for (const LogId id : writer.logs)
        cost.octets += 2 * store.segments_[id].live_bytes;
    cost.written = cost.octets = std::max(cost.octets, 2 * writer.payload_bytes);
    return writer.retained > 0 && group.meta.contract.scope != ContractScope::topic &&
           !group.is_being_replaced && store.quota_.exceeded_limit(group, cost).empty();
}

std::vector<Arrival> arrivals_of(const WriterCloneParts& store, Group& group, WriterIndex writer) {
    std::vector<Arrival> arrivals;
    history_of(group, group.writers[writer]).index.for_each([&](const SampleIndex::Entry& entry) {
        if (store.segments_[entry.log].writer == writer) arrivals.push_back(entry.arrival);
    });
    return arrivals;
}

// Reads the samples a few megabytes at a time, and appends what `add` puts into the batch for each.
// False: some could not be read.
bool append_again(const WriterCloneParts& store,
                  GroupHandle group,
                  std::vector<Arrival> arrivals,
                  const std::function<void(ReadSample&, AppendBatch&)>& add,
                  Out& out) {
    constexpr std::size_t bytes_at_once = 4U << 20U;
    ReadSamples rest{0, group, std::move(arrivals), bytes_at_once};
    bool is_complete = true;
    while (!rest.arrivals.empty()) {
        SamplesRead read = store.reader_.read(rest, out);
        if (read.samples.empty()) return false;
        AppendBatch batch;
        for (ReadSample& sample : read.samples) {
            is_complete = is_complete && sample.retained;
            if (sample.retained) add(sample, batch);
        }
        store.writers_.append(batch, out);
        rest.arrivals.erase(rest.arrivals.begin(),
                            rest.arrivals.begin() + std::ssize(read.samples));
    }
    return is_complete;
}

void add_as_written(GroupHandle group, const ReadSample& sample, AppendBatch& batch) {
    const SampleId& id = sample.meta.id;
    batch.add(group,
              id.writer,
              id.number,
              sample.meta,
              sample.received,
              Payload::borrowed(sample.payload),
              true);
}

// Pairs originals and copies by their content, so it also finds the copies of an interrupted move.
MovedSamples describe_move(const WriterCloneParts& store, const CopyWriter& command) {
    const auto visit = [&](const Group& group, bool is_of_source, const auto& take) {
        visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            const Guid& writer = group.writers[store.segments_[entry.log].writer].guid;
            if ((writer == command.source) == is_of_source) take(entry);
        });
    };
    std::map<std::pair<SequenceNumber, Timestamp>, Arrival> originals;
    visit(*store.groups_[command.from], true, [&](const SampleIndex::Entry& entry) {
        originals[{entry.number, entry.source_timestamp}] = entry.arrival;
    });
    MovedSamples moved;
    const Group& to = *store.groups_[command.to];
    visit(to, true, [&](const SampleIndex::Entry& entry) {
        if (const auto original = originals.extract({entry.number, entry.source_timestamp}))
            moved.copies.push_back({entry.arrival, original.mapped(), entry.source_timestamp});
    });
    if (moved.copies.empty()) return moved;
    for (const Group* group : groups_of_topic(store.groups_, to.meta.key.topic)) {
        visit(*group, false, [&](const SampleIndex::Entry& entry) {
            if (entry.arrival > moved.copies.front().original &&
                entry.arrival < moved.copies.back().arrival)
                moved.others.push_back({entry.arrival, entry.source_timestamp});
        });
    }
    return moved;
}

// Whether the destination knows the sample's number from an earlier run of its writer, which has a
// persistence GUID and has lost its database since.
bool reuses_number(const WriterCloneParts& store, const CopyWriter& command, Arrival arrival) {
    constexpr Duration rounding = std::chrono::microseconds{1};
    Out out;
    store.writers_.resume({0, command.to, command.source, std::nullopt, true}, 0, out);
    const auto& known = std::get<WriterResumed>(out.back());
    bool is_reused = false;
    visit_retained(*store.groups_[command.from],
                   [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
                       if (entry.arrival != arrival || entry.number > known.writer.last_safe ||
                           !entry.source_timestamp.valid())
                           return;
                       is_reused =
                           !known.newest.valid() || to_wall_time(entry.source_timestamp) >
                                                        to_wall_time(known.newest) + rounding;
                   });
    return is_reused;
}

}  // namespace

void clone_writer(const WriterCloneParts& store, const CloneWriter& command, Out& out) {
    if (!store.groups_.contains(command.group)) return;
    Group& group = *store.groups_[command.group];
    const SourceWriter* const source = find_writer(group, command.source);
    if (source == nullptr || !can_clone(store, group, *source)) {
        out.emplace_back(WriterForgotten{group.handle, command.clone});
        return;
    }
    std::vector<Arrival> arrivals = arrivals_of(store, group, *find_index(group, command.source));
    Out unanswered;
    store.writers_.resume({0, group.handle, command.clone, source->policies.qos()}, 0, unanswered);
    const auto add = [&](ReadSample& sample, AppendBatch& batch) {
        sample.meta.id.writer = command.clone;
        add_as_written(group.handle, sample, batch);
    };
    append_again(store, group.handle, std::move(arrivals), add, out);
    store.writers_.gone({group.handle, command.clone, store.reporter_.now()}, out);
}

WriterCopied copy_writer(const WriterCloneParts& store,
                         const ArrivalCounter& arrivals,
                         const CopyWriter& command,
                         Out& out) {
    const Guid& source = command.source;
    WriterCopied answer{source};
    if (!store.groups_.contains(command.from) || !store.groups_.contains(command.to)) return answer;
    Group& from = *store.groups_[command.from];
    store.writers_.stop_deferring(from, out);
    const auto index = find_index(from, source);
    std::optional<WriterQos> qos = command.qos;
    if (!qos && index) qos = from.writers[*index].policies.qos();
    Out unanswered;
    store.writers_.resume({command.qos ? 1U : 0U, command.to, source, qos}, 0, unanswered);
    answer.is_complete = true;
    if (!index) return answer;
    store.groups_[command.to]->live_writers[source].replaced = from.writers[*index].replaced;

    // A move that a crash has interrupted is done again.
    const SourceWriter* known = find_writer(*store.groups_[command.to], source);
    std::vector<Arrival> later = arrivals_of(store, from, *index);
    const auto restart_numbers = [&] {
        answer.restarted_after = arrivals.next() - 1;
        answer.last = {};
        store.writers_.restarted({command.to, source, source}, out);
    };
    if (known != nullptr && !later.empty() && reuses_number(store, command, later.front())) {
        restart_numbers();
        known = nullptr;
    }
    const SequenceNumber passed = known == nullptr ? SequenceNumber{} : known->known.greatest();
    const auto add = [&](const ReadSample& sample, AppendBatch& batch) {
        const SequenceNumber number = sample.meta.id.number;
        answer.last = std::max(answer.last, number);
        if (number <= passed) return batch.mark(command.to, source, number);
        add_as_written(command.to, sample, batch);
        batch.mark_as_moved();
        // Only the writers of this host move, so their timestamps are from the daemon's clock.
        if (sample.meta.source_timestamp.valid()) batch.trust_timestamp(Duration{});
    };
    const auto restart = std::ranges::upper_bound(later, command.restarted_after);
    if (restart != later.begin() && known == nullptr) {
        answer.is_complete = append_again(store, command.from, {later.begin(), restart}, add, out);
        restart_numbers();
    }
    later.erase(later.begin(), restart);
    if (!append_again(store, command.from, std::move(later), add, out)) answer.is_complete = false;
    if (answer.restarted_after != 0 && answer.last == SequenceNumber{}) answer.is_complete = false;
    answer.moved = describe_move(store, command);
    return answer;
}

}  // namespace durability::store
