// The retention rule (semantics.md, section 5): the only place that decides an eviction. Used for
// live samples and, in arrival order, for samples found in logs, so that a recovered history equals
// one that was never interrupted.
#pragma once

#include "durability/contract.hpp"
#include "store/index/sample_index.hpp"

#include <optional>
#include <span>
#include <vector>

namespace durability::store {

using Evicted = std::vector<SampleIndex::Entry>;

struct Arriving {
    const SampleIndex::Entry* entry{nullptr};
    const InstanceKey* key{nullptr};  // null: none is known, or the topic has no key
};

// Such an unregister ends no value, so KEEP_LAST evicts the unregister itself.
[[nodiscard]] inline bool is_keyless_unregister(bool keyed, const SampleIndex::Entry& entry) {
    return !keyed && is_unregister(entry.flags) && !disposes(entry.flags) &&
           !holds_value(entry.flags);
}

// The name of the limit by which the contract rejects the sample; empty if it takes it. KEEP_ALL
// rejects at each limit, and KEEP_LAST only a sample that alone is above max_bytes.
[[nodiscard]] std::string_view rejection(const SampleIndex& index,
                                         const Contract& contract,
                                         const Arriving& sample);
// The same of all of these, one after the other: samples that are to be kept as a whole or not at
// all. An operation counts as if it took no other one's place.
[[nodiscard]] std::string_view rejection(const SampleIndex& index,
                                         const Contract& contract,
                                         std::span<const Arriving> samples);

// The values that retain() or trim() evicted for a limit of the whole history, and not for the
// depth.
struct Displaced {
    std::string_view limit;  // the last one that evicted; empty: none did
    std::uint64_t values{0};
    // The fewest values that an affected instance has left.
    std::uint64_t fewest_left{unlimited};
    std::vector<InstanceKey> keys{};  // one for each of the values whose key is known
    // Instances that had ended, and whose values therefore do not count. Each has the arrival
    // number of its dispose, or 0.
    std::vector<std::pair<InstanceKey, Arrival>> ended{};
};

enum class EvictionOrder : std::uint8_t {
    ended_first,   // see SampleIndex::ended()
    oldest_first,  // for the recovery of what a release up to 0.8.3 has stored
};

// Makes room for such a sample and appends it. What had to go is added to `evicted`, in that order.
// Refuses nothing: ask rejection() before; what a log holds was admitted once.
//
// Limits count values. An operation without one (dispose, unregister) takes the place of the same
// writer's last one of its kind, and goes with the last value that stood before it; no contract
// refuses it. What it says about an instance that is not retained matters less than any that is: at
// max_instances it is evicted itself. With `is_elsewhere` the instance is retained in another
// history, and would live again without it. Under KEEP_LAST, max_samples bounds values and
// operations separately, so that disposing the instances of a full table evicts no value.
Displaced retain(SampleIndex& index,
                 bool keyed,
                 const Contract& contract,
                 const SampleIndex::Entry& entry,
                 const InstanceKey* key,
                 Evicted& evicted,
                 bool is_elsewhere = false,
                 EvictionOrder order = EvictionOrder::ended_first);

// For the other histories of the group: evicts the samples that would be alive again without the
// evicted disposes.
void follow_disposes(SampleIndex& index, const Displaced& displaced, Evicted& evicted);

// What retain() would take out for this value.
struct Replaced {
    std::uint64_t samples{0};
    std::uint64_t octets{0};  // of their frames
};
[[nodiscard]] Replaced replaced_by(SampleIndex& index,
                                   const Contract& contract,
                                   const Arriving& sample);

// Whether so many samples more of a topic without key, of so many octets together, are retained
// without any eviction.
[[nodiscard]] bool has_room_for(const SampleIndex& index,
                                const Contract& contract,
                                std::uint64_t samples,
                                std::uint64_t payload_bytes);

void remove_instance(SampleIndex& index, SampleIndex::InstanceId id, Evicted& evicted);

// Takes out what arrived before `bound`, oldest first.
void drop_before(SampleIndex& index, Arrival bound, Evicted& evicted);

// Trims what is retained to a contract that has become smaller: whole instances first, then each
// instance, then the total; ended instances first, then the oldest. KEEP_ALL keeps what it has.
Displaced trim(SampleIndex& index, const Contract& contract, Evicted& evicted);

// The sample or coherent set that the contract of a history rejected last. The history is full for
// as long as the contract would reject the same again.
class LastRejection {
  public:
    void set(const Guid& writer, std::span<const Arriving> samples);
    [[nodiscard]] const Guid& writer() const { return writer_; }
    // As rejection(). `stored_before` is above the arrival number of every accepted sample.
    [[nodiscard]] std::string_view retry(const SampleIndex& index,
                                         const Contract& contract,
                                         Arrival stored_before) const;

  private:
    Guid writer_;
    std::vector<std::pair<SampleIndex::Entry, std::optional<InstanceKey>>> samples_;
};

}  // namespace durability::store
