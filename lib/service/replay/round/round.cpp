#include "service/replay/round/round.hpp"

#include "service/core/timing.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <tuple>

namespace durability::service {

Round::Round(RoundInput input, NewestValues known)
    : input_(std::move(input)), newest_(std::move(known)), held_(input_.sparse_writers) {
    for (const SampleId& id : input_.gaps.unstored)
        newest_.note_unstored(id);
    has_live_history_ =
        input_.writers.size() > 1 && std::ranges::any_of(input_.shares, [](const auto& one) {
            return !one.second.history.empty();
        });
}

Round Round::followed_by(RoundInput input) const {
    NewestValues known = newest_;
    // A writer's earlier values would outrank those that it has numbered anew.
    for (const auto& [source, state] : input.writers) {
        if (state.restarted_after != input_.writer(source).restarted_after) known.forget(source);
    }
    return Round(std::move(input), std::move(known));
}

// --- the search

void Round::survey(std::span<const store::ListedSample> page, bool is_own) {
    const bool drops_older = input_.rule.drops_older();
    // A history's reader gets older values too, so values are compared only for these reasons.
    const bool compares = drops_older || input_.may_have_crossed_values() ||
                          input_.ends_with_newest || !input_.reader.doubts.empty() ||
                          input_.gaps.has_lost_values() || input_.has_contested_disposes() ||
                          input_.has_misread_writer();
    for (const store::ListedSample& sample : page) {
        count_stored(sample, is_own);
        if (is_own) note_known_dispose(sample);
        if (is_own && input_.is_requested && is_value(sample)) contested_.survey(sample, input_);
        const Guid& source = sample.id.writer;
        if (!compares || is_postponed(source)) continue;
        note_numbering(sample);
        if (writer(source).autodisposes_after.value != 0 && sample.lifecycle == Lifecycle::data)
            autodisposed_values_[{source, sample.instance}] = sample.arrival;
        if (!is_value(sample)) continue;
        if (drops_older && is_own && !may_precede_replay(sample)) {
            if (writer(source).is_end_noticed_late) note_replayed(sample);
            continue;
        }
        note_value(sample);
    }
}

void Round::note_known_dispose(const store::ListedSample& sample) {
    if (!input_.may_know_disposes || sample.instance == 0 || !disposes(sample.lifecycle)) return;
    const SequenceNumber number = sample.id.number;
    if (input_.reader.held.contains(sample.id.writer, {number, number}))
        known_disposes_[sample.instance] = sample.arrival;
}

bool Round::precedes_known_dispose(const store::ListedSample& sample) const {
    const auto dispose = known_disposes_.find(sample.instance);
    return dispose != known_disposes_.end() && sample.arrival < dispose->second;
}

void Round::note_value(const store::ListedSample& sample) {
    const OrderedValue value = value_of(sample);
    newest_.note(sample.instance, value);
    if (value.is_dispose && (!input_.rule.drops_older() || input_.reader.is_filtered_table))
        disposed_.insert(sample.instance);
    if (input_.may_have_crossed_values() && last_arrived_[sample.instance].first < sample.arrival)
        last_arrived_[sample.instance] = {sample.arrival, value};
}

void Round::count_stored(const store::ListedSample& sample, bool is_own) {
    const Guid& source = sample.id.writer;
    const bool has_moved = input_.moved.contains(source);
    if (has_moved && !is_own)
        other_copies_[{source, sample.id.number, sample.source_timestamp}] = sample.arrival;
    if (precedes_restart(sample)) return;
    if (const auto held = held_.find(source); (is_own || has_moved) && held != held_.end())
        held->second.note(sample.instance, sample.id.number);
    const WriterShare* const share = input_.share(source);
    if (share != nullptr && share->held.contains(sample.id.number) && !has_moved)
        ++stored_of_held_[source];
    if (share == nullptr || share->operations_understood) return;
    if (sample.lifecycle == Lifecycle::data) {
        last_values_[{source, sample.instance}] = sample.id.number;
    } else if (is_value(sample)) {
        misread_disposes_.note(sample.instance, value_of(sample));
    }
}

// Whether the sample outdates older values wherever they are in the replay. Any other sample is
// replayed in arrival order, where it corrects the older values before it.
bool Round::may_precede_replay(const store::ListedSample& sample) const {
    const WriterState& state = writer(sample.id.writer);
    if (!input_.reader.misses(sample) || is_doubted(sample) || state.is_withheld) return true;
    if (live_sender(sample) != nullptr) return is_understood(sample);
    // A live writer's history may also hold a value that the store has discarded.
    return input_.rule.is_one_map || input_.reader.may_have_any || state.is_heard ||
           has_live_history_;
}

void Round::note_overwritten(const std::map<Guid, store::ReplacedInstances>& sources) {
    for (const auto& [source, instances] : sources)
        overwritten_[source].add(instances);
}

void Round::note_numbering(const store::ListedSample& sample) {
    if (!input_.rule.drops_older() || precedes_restart(sample)) return;
    auto& highest = highest_numbers_[sample.id.writer];
    highest = std::max(highest, {sample.id.number, sample.source_timestamp});
}

void Round::note_chosen(const store::ListedSample& sample) {
    note_numbering(sample);
    if (input_.ends_with_newest && is_value(sample))
        chosen_[input_.rule.series_of(sample.instance, sample.id.writer)] = value_of(sample);
    // Under KEEP_LAST, a single writer's samples are stored in the order in which it wrote them.
    const bool is_ordered = input_.writers.size() < 2 && input_.gaps.evicts;
    if (input_.rule.drops_older() && !is_ordered && is_value(sample)) note_replayed(sample);
}

void Round::note_replayed(const store::ListedSample& sample) {
    OrderedValue value = value_of(sample);
    value.replayed_as = sample.arrival;
    value.may_be_heard = writer(sample.id.writer).is_end_noticed_late;
    newest_.note(sample.instance, value);
}

bool Round::follows_chosen(const store::ListedSample& sample) const {
    const auto last = chosen_.find(input_.rule.series_of(sample.instance, sample.id.writer));
    return last != chosen_.end() &&
           newest_.needs_repeat(input_.rule, sample.instance, value_of(sample), last->second);
}

bool Round::is_crossed(const store::ListedSample& sample) const {
    const auto last = last_arrived_.find(sample.instance);
    if (last == last_arrived_.end() || last->second.second.id.writer == sample.id.writer)
        return false;
    const SampleId id = value_of(sample).id;
    return newest_.has(sample.instance, [&](const OrderedValue& own) {
        return own.id.writer == id.writer && own.id.number <= id.number &&
               newest_.needs_repeat(input_.rule, sample.instance, own, last->second.second) &&
               !newest_.outdates(input_.rule, sample.instance, own, store::max_arrival);
    });
}

// --- events

void Round::on_live_sample(const LiveSample& live) {
    OrderedValue value = service::value_of(live);
    // The writer has restarted its sequence numbers since the survey.
    const auto is_of_earlier_run = [&](SequenceNumber number, Timestamp written) {
        return number >= live.id.number && written < live.source_timestamp;
    };
    const auto shows_restart = [&](const OrderedValue& known) {
        return known.id.writer == live.id.writer && !known.is_unstored &&
               is_of_earlier_run(known.id.number, known.order.written);
    };
    const auto highest = highest_numbers_.find(live.id.writer);
    if ((highest != highest_numbers_.end() && std::apply(is_of_earlier_run, highest->second)) ||
        newest_.has(live.instance, shows_restart))
        value.id.number = max_sequence_number;
    if (input_.rule.is_per_writer) return newest_.note(live.instance, value);
    newest_.note_live(live.instance, value);
}

WriterState& Round::update(const Guid& source) {
    return updated_writers_.try_emplace(source, input_.writer(source)).first->second;
}

void Round::on_writer_silent(const Guid& source) {
    update(source).is_live = false;
}

void Round::on_writer_ended(const Guid& source, SequenceNumber autodisposed_at) {
    if (!input_.writers.contains(source)) return;
    WriterState& state = update(source);
    state.has_ended = true;
    state.autodisposed_at = autodisposed_at;
}

// --- who sends a sample

const WriterState& Round::writer(const Guid& source) const {
    const auto updated = updated_writers_.find(source);
    return updated == updated_writers_.end() ? input_.writer(source) : updated->second;
}

// After a restart of its numbering, the writer has another sample under this sequence number.
bool Round::precedes_restart(const store::ListedSample& sample) const {
    return sample.arrival <= writer(sample.id.writer).restarted_after;
}

bool Round::is_held(const store::ListedSample& sample, SequenceRange announced) const {
    const auto sparse = held_.find(sample.id.writer);
    return sparse == held_.end()
               ? announced.contains(sample.id.number)
               : sparse->second.holds(announced, sample.instance, sample.id.number);
}

const Guid* Round::live_sender(const store::ListedSample& sample) const {
    const auto found = input_.shares.find(sample.id.writer);
    if (found == input_.shares.end() || precedes_restart(sample)) return nullptr;
    const WriterShare& share = found->second;
    // A writer may have dropped an instance that it has unregistered. Its answer does not make up
    // for a doubt that its end has left.
    const bool is_given_up =
        sample.is_left || (writer(sample.id.writer).has_ended && is_doubted(sample));
    // A doubt may also cover what the writer has written since its answer.
    const bool is_later = !share.history.empty() && sample.id.number > share.fence;
    if (!is_given_up && (is_later || is_held(sample, share.history))) return &found->first;
    const auto relayed = std::ranges::find_if(
        share.relayed, [&](const auto& part) { return part.numbers.contains(sample.id.number); });
    return relayed == share.relayed.end() ? nullptr : &relayed->by;
}

bool Round::is_understood(const store::ListedSample& sample) const {
    return sample.lifecycle == Lifecycle::data ||
           input_.shares.at(sample.id.writer).operations_understood;
}

bool Round::follows_dropped_value(const store::ListedSample& operation) const {
    const Guid& source = operation.id.writer;
    const auto value = last_values_.find({source, operation.instance});
    if (value == last_values_.end() || operation.instance == 0) return false;
    const SequenceRange history = input_.shares.at(source).history;
    return value->second < history.first ||
           (held_.contains(source) &&
            held_.at(source).has_dropped(history, operation.instance, value->second));
}

bool Round::has_misread_dispose(const store::ListedSample& value) const {
    return misread_disposes_.outdates(
        input_.rule, value.instance, value_of(value), store::max_arrival);
}

bool Round::is_doubted(const store::ListedSample& sample) const {
    const ReaderHistory& reader = input_.reader;
    const auto found = reader.doubts.lacks.find(sample.id.writer);
    if (found == reader.doubts.lacks.end() || reader.acknowledged.contains(sample.arrival))
        return false;
    const Lack& lack = found->second;
    const auto receipt = reader.receipts.find(sample.id.writer);
    if (sample.arrival <= lack.after ||
        (receipt != reader.receipts.end() && receipt->second.covers(sample)))
        return false;
    if (precedes_restart(sample)) return true;
    if (sample.id.number > lack.through) return false;
    // A writer drops an instance that it unregisters, also in the middle of its range.
    return lack.may_have_holes ? sample.is_left || !is_held(sample, lack.held)
                               : !lack.held.contains(sample.id.number);
}

bool Round::is_second_copy(const store::ListedSample& sample) const {
    const auto other =
        other_copies_.find({sample.id.writer, sample.id.number, sample.source_timestamp});
    return other != other_copies_.end() && other->second < sample.arrival;
}

// The store forgets an ended writer with its last sample, and with it what was replaced.
bool Round::may_be_evicted(const Guid& source, std::uint64_t instance) const {
    // In a KEEP_ALL group, a writer with a depth of its own evicts too.
    if (!input_.gaps.evicts && !overwritten_.contains(source)) return false;
    const bool is_overwritten =
        overwritten_.contains(source) && overwritten_.at(source).may_contain(instance);
    const WriterShare* const share = input_.share(source);
    if (share == nullptr) return true;
    const std::int64_t stored = stored_of_held_.contains(source) ? stored_of_held_.at(source) : 0;
    // The reader may have the value from before the writer dropped it, or restarted without it.
    const bool has_restarted = writer(source).restarted_after != 0;
    return is_overwritten && (share->held.empty() || has_restarted ||
                              stored <= share->held.last.value - share->held.first.value);
}

ArrivalSet Round::contested() const {
    // A writer sends a new reader the samples that the daemon has not acknowledged yet.
    const WallTime since = input_.reader.created - Timing::first_acknowledgement;
    const auto has_reached_reader = [&](const Guid& source, std::uint64_t instance) {
        const auto named = overwritten_.find(source);
        return named != overwritten_.end() && named->second.contains(instance) &&
               named->second.written(instance) > since;
    };
    return contested_.arrivals(input_,
                               std::bind_front(&Round::is_evicted, this),
                               std::bind_front(&Round::may_be_evicted, this),
                               has_reached_reader);
}

bool Round::is_evicted(const Guid& source, std::uint64_t instance) const {
    return overwritten_.contains(source) && overwritten_.at(source).contains(instance) &&
           may_be_evicted(source, instance);
}

// An evicted value is the newest again when its replacement has expired. So it is certainly older
// only than a value of its own group, or than one that was written later.
bool Round::outdates_evicted(const store::ListedSample& sample, const Guid& source) const {
    const WriterState& evicted = writer(source);
    WallTime written = evicted.group_written;
    if (const auto named = overwritten_.find(source); named != overwritten_.end())
        written = std::min(written, named->second.written(sample.instance));
    const auto is_later = [&](const OrderedValue& one) {
        return writer(one.id.writer).group == evicted.group ||
               to_wall_time(one.order.written) > written;
    };
    return is_later(value_of(sample)) || newest_.has(sample.instance, is_later);
}

// --- the order of values

bool Round::is_value(const store::ListedSample& sample) const {
    const WriterState& state = writer(sample.id.writer);
    return !state.is_foreign && !state.is_outlived && !sample.is_expired &&
           sample.lifecycle != Lifecycle::unregister;
}

bool Round::is_autodispose(const store::ListedSample& sample) const {
    return sample.lifecycle != Lifecycle::data &&
           autodisposed_values_.contains({sample.id.writer, sample.instance}) &&
           sample.id.number > writer(sample.id.writer).autodisposes_after;
}

// See WriteOrder::received. An autodispose ranks with the value that it disposes.
Arrival Round::rank_of(const store::ListedSample& sample) const {
    const WriterState& state = writer(sample.id.writer);
    if (state.is_copy || sample.id.number <= state.copied_through) return 0;
    const Arrival arrival = is_autodispose(sample)
                                ? autodisposed_values_.at({sample.id.writer, sample.instance})
                                : sample.arrival;
    return arrival >= input_.backlog.first ? std::max(arrival, input_.backlog.last) : arrival;
}

OrderedValue Round::value_of(const store::ListedSample& sample) const {
    const WriterState& state = writer(sample.id.writer);
    OrderedValue value{
        .id = sample.id,
        .order = {rank_of(sample), sample.source_timestamp, state.clock, state.overtaken},
        .is_live = state.is_live,
        .is_dispose = sample.lifecycle != Lifecycle::data || is_write_dispose(sample),
        .is_observed = state.is_observed,
        .host_clock = {state.host, state.is_live ? store::max_arrival : state.live_through}};
    if (!precedes_restart(sample)) return value;
    // Values from before a restart rank below number 1, in the order of their arrival.
    value.id.number.value =
        std::numeric_limits<std::int64_t>::min() + static_cast<std::int64_t>(sample.arrival);
    value.is_live = false;
    value.host_clock = {};
    return value;
}

bool Round::is_write_dispose(const store::ListedSample& sample) const {
    const WriterState& state = writer(sample.id.writer);
    if (sample.id.number == state.autodisposed_at) return true;
    if (!state.has_ended || sample.arrival <= state.disposed_after) return false;
    // Another writer keeps the instance alive if it is live, or if it has written later.
    return !newest_.has(sample.instance, [&](const OrderedValue& other) {
        return other.id.writer != sample.id.writer && !other.is_dispose &&
               (other.is_live || other.order.received > rank_of(sample));
    });
}

bool Round::is_replaced(const store::ListedSample& sample) const {
    return newest_.outdates(input_.rule, sample.instance, value_of(sample), store::max_arrival);
}

bool Round::is_map_of_silent(const store::ListedSample& sample) const {
    if (!input_.rule.is_one_map) return false;
    const WriterState& state = writer(sample.id.writer);
    return state.is_heard && !state.is_live && !state.has_ended && !state.is_foreign;
}

bool Round::has_rival(std::uint64_t instance, const OrderedValue& value) const {
    if (!value.order.written.valid()) return false;
    const auto is_rival = [&](const Guid& source, WallTime written) {
        const WriterShare* const share = input_.share(source);
        const bool has_history =
            share != nullptr ? !share->history.empty() : input_.reader.has_outlived_writer;
        const bool may_have = written > input_.reader.created || has_history;
        return source != value.id.writer && may_have && written > to_wall_time(value.order.written);
    };
    const auto is_evicted_rival = [&](const auto& entry) {
        const WallTime written = entry.second.written(instance);
        return written != WallTime::max() && is_rival(entry.first, written);
    };
    const auto is_stored_rival = [&](const OrderedValue& other) {
        return other.order.written.valid() &&
               is_rival(other.id.writer, to_wall_time(other.order.written));
    };
    return (std::ranges::any_of(overwritten_, is_evicted_rival) ||
            newest_.has(instance, is_stored_rival)) &&
           !newest_.outdates(input_.rule, instance, value, store::max_arrival);
}

bool Round::is_disputed(const store::ListedSample& sample) const {
    if (!input_.gaps.doubts_arrivals || (input_.writers.size() < 2 && overwritten_.empty()))
        return false;
    const auto is_contested = [&](const OrderedValue& value) {
        return has_rival(sample.instance, value);
    };
    return is_contested(value_of(sample)) || newest_.has(sample.instance, is_contested);
}

bool Round::is_outdated(const store::ListedSample& sample, bool comes_last) const {
    const Arrival place = comes_last ? store::max_arrival : sample.arrival;
    return input_.rule.drops_older() &&
           newest_.outdates(input_.rule, sample.instance, value_of(sample), place);
}

}  // namespace durability::service
