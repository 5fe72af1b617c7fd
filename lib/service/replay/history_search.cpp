#include "service/replay/history_search.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// Small enough for the allocator to reuse the same memory for every page.
constexpr std::size_t entries_per_page = 2'000;
// Bounds the time for which one page occupies the store thread.
constexpr std::uint32_t samples_per_run = 128;

}  // namespace

void HistorySearch::add(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    const RoundInput& input = reader.round.input();
    const ArrivalRange range = input.range();
    undecided_ = span_of(undecided_, range);
    if (!input.needs_survey()) return;
    for (const ServedGroup* group : scope.competing_groups()) {
        // A replay ends with the newest value that the reader can read.
        const Reordering& order = input.reader.doubts.order;
        const bool is_unreadable = (order.follows_replay() || input.ends_with_newest) &&
                                   types::have_other_type_hash(group->replay.qos, reader.data.qos);
        if (group->state == ServedGroup::State::open && !is_unreadable)
            unsurveyed_[group->handle].push_back(reader.data.guid);
    }
    // A sample can be newer although it arrived earlier: another writer's, or one behind a gap that
    // copies have filled.
    const bool is_unordered =
        input.writers.size() > 1 || std::ranges::any_of(input.writers, [](const auto& one) {
            return one.second.copied_through.value > 0;
        });
    const bool needs_all = !input.is_resend_only || !input.moved.empty() ||
                           !input.gaps.evictable.empty() || input.has_contested_disposes() ||
                           ((input.ends_with_newest || input.rule.drops_older()) && is_unordered);
    survey_next_ = survey_start_ = std::min(survey_start_, needs_all ? 0 : range.first);
}

std::optional<store::ListSamples> HistorySearch::next_page(
    std::span<LateReader* const> readers) const {
    if (undecided_.first > undecided_.last) return std::nullopt;
    if (!unsurveyed_.empty())
        return {
            {0, unsurveyed_.begin()->first, survey_next_, store::max_arrival, entries_per_page}};
    const bool takes_runs = std::ranges::all_of(readers, [this](const LateReader* reader) {
        return reader->round.input().judges_runs_alike(undecided_);
    });
    return store::ListSamples{.group = group_->handle,
                              .from = undecided_.first,
                              .to = undecided_.last,
                              .max_entries = entries_per_page,
                              .max_run = takes_runs ? samples_per_run : 1};
}

void HistorySearch::on_page(const store::SamplesListed& page,
                            std::span<LateReader* const> readers) {
    const bool is_last = !page.more || page.samples.empty();
    const Arrival next = is_last ? 0 : page.samples.back().last_arrival() + 1;
    for (LateReader* reader : readers) {
        Decision& decision = reader->decision;
        decision.crossed_after = std::min(decision.crossed_after, page.last_arrival);
        if (unsurveyed_.empty()) {
            reader->round.note_overwritten(page.overwritten);
            decide(page.samples, reader->round, decision);
        } else if (std::ranges::count(unsurveyed_.begin()->second, reader->data.guid) != 0) {
            reader->round.note_overwritten(page.overwritten);
            reader->round.survey(page.samples, page.group == group_->handle);
        }
    }
    if (unsurveyed_.empty()) {
        undecided_ = is_last ? ArrivalRange{1, 0} : ArrivalRange{next, undecided_.last};
        return;
    }
    survey_next_ = is_last ? survey_start_ : next;
    if (is_last) unsurveyed_.erase(unsurveyed_.begin());
}

}  // namespace durability::service
