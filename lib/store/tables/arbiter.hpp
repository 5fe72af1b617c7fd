// Decides whether an always-present reader would accept a sample (rules H2 and H4 of
// lib/semantics.md): by OWNERSHIP, by DESTINATION_ORDER, and by age for a sample that took
// a detour or arrives late. A sample that loses is never written to a log, so recovery need not
// decide again.
#pragma once

#include "store/tables/instances.hpp"
#include "store/tables/store_tables.hpp"

#include <memory>
#include <span>

namespace durability::store {

enum class Ruling : std::uint8_t {
    accept,
    unregister_only,  // the sample loses, but its writer does leave the instance
    discard,
    defer,  // see DeferredInput
};

[[nodiscard]] inline bool is_exclusive(const Group& group) {
    return group.meta.key.ownership == OwnershipKind::exclusive;
}

class Arbiter {
  public:
    Arbiter(Group& group, std::span<const std::unique_ptr<Segment>> logs)
        : group_(group), logs_(logs) {}

    // False when the ruling can only be `accept`, as for every sample of an ordinary topic.
    [[nodiscard]] static bool is_needed(const Group& group,
                                        const SourceWriter& writer,
                                        const AppendBatch::Entry& entry) {
        return is_exclusive(group) || is_by_source(group) || entry.must_be_newest ||
               writer.known.has_open_holes() || entry.meta.id.number < writer.known.greatest() ||
               !entry.rivals.empty() ||
               (group.by_guid.size() > 1 && entry.clock_error != infinite_duration &&
                writer.policies.contract(group.meta).history == ContractHistory::keep_last);
    }
    struct Candidate {
        WriterIndex writer{0};
        const SampleIndex::Entry* entry{nullptr};
        const InstanceKey* key{nullptr};  // null: not known, or the topic has no key
        WallTime received{};
        bool from_daemon{false};
        Duration clock_error{infinite_duration};  // see AppendBatch::Entry
        std::span<const SampleId> rivals{};       // likewise
        WallTime moved{};  // when the sample came from another group, if it did
    };
    [[nodiscard]] Ruling rule(const Candidate& sample) const;
    // Set if the accepted sample would push a later value out of the depth: the value to go
    // instead.
    [[nodiscard]] std::optional<Arrival> older_value_to_evict(const Candidate& sample) const;
    // Updates the claims of ownership for a sample that was ruled on, or read from a log.
    void record(const Candidate& sample, Ruling ruling);
    // Adds the claims of stored samples that had no key when they arrived.
    void record_found(const FoundKeys& found);
    // Adds the claims of a writer that is discovered after another daemon has sent its samples.
    void record_copies(WriterIndex writer, WallTime now);
    // Ends recovery: retired writers own nothing, and all others are unconfirmed.
    void finish_recovery();
    // Bounds the memory of claims on instances of which nothing is retained.
    void prune();

  private:
    [[nodiscard]] static bool is_by_source(const Group& group) {
        return group.meta.qos.destination_order == DestinationOrderKind::by_source_timestamp;
    }
    [[nodiscard]] Ownership::StrengthOf strengths(const Candidate& sample) const;
    [[nodiscard]] bool wins_in_any_order(const Candidate& sample) const;
    [[nodiscard]] bool is_moved_to_log(const Candidate& sample) const;
    [[nodiscard]] bool precedes_owners(const Candidate& sample) const;
    [[nodiscard]] bool is_overtaken(const Candidate& sample) const;
    [[nodiscard]] bool has_older_value(const Candidate& sample) const;
    [[nodiscard]] std::optional<Arrival> backlog_behind(const SampleIndex& index,
                                                        SampleIndex::Position oldest) const;
    [[nodiscard]] bool may_be_late(const Candidate& sample) const;
    [[nodiscard]] bool is_outdated(const Candidate& sample) const;
    [[nodiscard]] bool outdates(const SampleIndex::Entry& stored, const Candidate& sample) const;
    [[nodiscard]] bool keeps_last(const Candidate& sample) const;

    Group& group_;
    std::span<const std::unique_ptr<Segment>> logs_;
};

}  // namespace durability::store
