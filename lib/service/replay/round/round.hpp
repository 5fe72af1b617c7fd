// One round of a replay to one reader: its constant input, and what the round has learned since,
// from its survey of the store and from live writers. The rules of delivery_rule.hpp and
// repeat_rule.hpp ask only this class. Pure.
#pragma once

#include "service/replay/round/contested_values.hpp"
#include "service/replay/round/round_input.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <utility>

namespace durability::service {

class Round {
  public:
    Round() = default;
    // `known`: the values that the reader may have, if the round searches a second time.
    explicit Round(RoundInput input, NewestValues known = {});
    // The round that replaces this unfinished one, and takes over its newest values.
    [[nodiscard]] Round followed_by(RoundInput input) const;

    // --- the search
    // The first pass, if RoundInput::needs_survey(). `is_own`: false for a competing group.
    void survey(std::span<const store::ListedSample> page, bool is_own = true);
    // See store::SamplesListed::overwritten.
    void note_overwritten(const std::map<Guid, store::ReplacedInstances>& sources);
    // The second pass has chosen the sample, so no older value may follow it.
    void note_chosen(const store::ListedSample& sample);
    // Frees the memory that only the search needs.
    void end_search() {
        held_.clear();
        last_values_.clear();
        last_arrived_.clear();
        misread_disposes_ = {};
        disposed_.clear();
        known_disposes_.clear();
        chosen_.clear();
    }

    // --- events, until the reader has acknowledged the round
    void on_live_sample(const LiveSample& live);
    void on_writer_silent(const Guid& source);
    void on_writer_ended(const Guid& source, SequenceNumber autodisposed_at);
    // Leaves the source's samples to the next round.
    void postpone(const Guid& source) { postponed_.insert(source); }

    // --- questions
    [[nodiscard]] const RoundInput& input() const { return input_; }
    // The writer's state by the input and the events since.
    [[nodiscard]] const WriterState& writer(const Guid& source) const;
    [[nodiscard]] const NewestValues& newest() const { return newest_; }
    [[nodiscard]] ArrivalSet contested() const;  // see ContestedValues
    [[nodiscard]] bool is_postponed(const Guid& source) const {
        return postponed_.contains(source);
    }
    [[nodiscard]] OrderedValue value_of(const store::ListedSample& sample) const;
    // Whether the sample can replace a value at this reader. An unregister replaces none.
    [[nodiscard]] bool is_value(const store::ListedSample& sample) const;
    // With RoundInput::ends_with_newest: whether the sample must follow an older one of this round.
    [[nodiscard]] bool follows_chosen(const store::ListedSample& sample) const;
    // Whether the sample is the newest value of its instance, or its writer's unregister of that
    // value, and another writer's older value has arrived later.
    [[nodiscard]] bool is_crossed(const store::ListedSample& sample) const;
    // Whether the reader may lack the sample, although it was present; see Lack.
    [[nodiscard]] bool is_doubted(const store::ListedSample& sample) const;
    // Whether the sample's source has moved between groups, and the other group serves the sample.
    [[nodiscard]] bool is_second_copy(const store::ListedSample& sample) const;
    // The live writer or router that sends the reader the sample. Null: none does.
    [[nodiscard]] const Guid* live_sender(const store::ListedSample& sample) const;
    // Whether the reader understands the sample as its live_sender(), which must exist, encodes it.
    [[nodiscard]] bool is_understood(const store::ListedSample& sample) const;
    // Whether the operation follows a value that its live writer has dropped. That writer then
    // sends no value that could undo the operation.
    [[nodiscard]] bool follows_dropped_value(const store::ListedSample& operation) const;
    // Whether a live writer has disposed the value by an operation that the reader misreads.
    [[nodiscard]] bool has_misread_dispose(const store::ListedSample& value) const;
    // Whether the end of its writer has disposed the value's instance, which must stay disposed.
    [[nodiscard]] bool is_write_dispose(const store::ListedSample& sample) const;
    // In a history, or for a filtered table: whether the instance has a stored dispose, also one
    // that a value has followed.
    [[nodiscard]] bool has_dispose(std::uint64_t instance) const {
        return disposed_.contains(instance);
    }
    // Whether a member has had a later dispose of the sample's instance.
    [[nodiscard]] bool precedes_known_dispose(const store::ListedSample& sample) const;
    // Whether the store has added the sample at the deletion of its writer.
    [[nodiscard]] bool is_autodispose(const store::ListedSample& sample) const;
    // Whether the round knows a newer value of the sample's instance.
    [[nodiscard]] bool is_replaced(const store::ListedSample& sample) const;
    // Whether the reader may have the map from a publisher that is silent, but has not ended. Such
    // a map does not become older at that reader.
    [[nodiscard]] bool is_map_of_silent(const store::ListedSample& sample) const;
    // Whether the newest value of the sample's instance ranks so only by its arrival, and the
    // reader may have another writer's value with a later timestamp. The store may have evicted
    // that one.
    [[nodiscard]] bool is_disputed(const store::ListedSample& sample) const;
    // Whether the reader takes only the newest value, and may have a newer one when the sample
    // arrives. `comes_last`: the sample is sent after the rest of the round.
    [[nodiscard]] bool is_outdated(const store::ListedSample& sample,
                                   bool comes_last = false) const;
    // Whether another writer's value may have evicted from the store one that the source sends.
    [[nodiscard]] bool may_be_evicted(const Guid& source, std::uint64_t instance) const;
    // The same, and the store has named the instance.
    [[nodiscard]] bool is_evicted(const Guid& source, std::uint64_t instance) const;
    // Whether the sample's instance has a value that is certainly newer than such an evicted one.
    [[nodiscard]] bool outdates_evicted(const store::ListedSample& sample,
                                        const Guid& source) const;

  private:
    void count_stored(const store::ListedSample& sample, bool is_own);
    void note_known_dispose(const store::ListedSample& sample);
    void note_value(const store::ListedSample& sample);
    void note_replayed(const store::ListedSample& sample);
    void note_numbering(const store::ListedSample& sample);
    [[nodiscard]] WriterState& update(const Guid& source);
    [[nodiscard]] bool precedes_restart(const store::ListedSample& sample) const;
    [[nodiscard]] bool is_held(const store::ListedSample& sample, SequenceRange announced) const;
    [[nodiscard]] bool may_precede_replay(const store::ListedSample& sample) const;
    [[nodiscard]] bool has_rival(std::uint64_t instance, const OrderedValue& value) const;
    [[nodiscard]] Arrival rank_of(const store::ListedSample& sample) const;

    RoundInput input_;
    bool has_live_history_{false};  // one of several writers sends the reader a history

    // From the survey.
    NewestValues newest_;
    std::set<std::uint64_t> disposed_;  // see has_dispose()
    // By instance, the arrival of the last dispose whose number a member knows.
    std::map<std::uint64_t, Arrival> known_disposes_;
    ContestedValues contested_;
    std::map<Guid, HeldSamples> held_;             // of RoundInput::sparse_writers
    std::map<Guid, std::int64_t> stored_of_held_;  // by source; see WriterShare::held
    std::map<Guid, store::ReplacedInstances> overwritten_;
    // Of RoundInput::moved, the arrival of each sample in the other group.
    std::map<std::tuple<Guid, SequenceNumber, Timestamp>, Arrival> other_copies_;
    // By source and instance, the arrival of the last value that an autodispose follows.
    std::map<std::pair<Guid, std::uint64_t>, Arrival> autodisposed_values_;
    // By source and instance, the last value of the writers whose operations the reader misreads.
    std::map<std::pair<Guid, std::uint64_t>, SequenceNumber> last_values_;
    NewestValues misread_disposes_;  // of those writers
    // With RoundInput::may_have_crossed_values(): by instance, the last arrival and its value.
    std::map<std::uint64_t, std::pair<Arrival, OrderedValue>> last_arrived_;

    // From both passes, by source. A later sample with no higher number shows a restart.
    std::map<Guid, std::pair<SequenceNumber, Timestamp>> highest_numbers_;

    // From the second pass, the last value of each series; see follows_chosen().
    std::map<std::uint64_t, OrderedValue> chosen_;

    // From events.
    std::map<Guid, WriterState> updated_writers_;
    std::set<Guid> postponed_;
};

}  // namespace durability::service
