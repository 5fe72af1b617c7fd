// The retention rule (semantics.md, section 5): the only place that decides an eviction. Used for
// live samples and, in arrival order, for samples found in logs, so that a recovered history equals
// one that was never interrupted.
#pragma once

#include "durability/contract.hpp"
#include "store/index/sample_index.hpp"

#include <vector>

namespace durability::store {

enum class Admission : std::uint8_t {
    admitted,
    // KEEP_ALL at a limit
    instances_exhausted,
    samples_per_instance_exhausted,
    samples_exhausted,
    bytes_exhausted,  // also for a sample that alone is above the quota
};
// The name of the limit; empty for `admitted`.
[[nodiscard]] std::string_view reason_of(Admission admission);

// Whether the contract takes a sample of the instance `key` (null: none is known, or the topic has
// no key). Why not, if not.
[[nodiscard]] Admission admit(const SampleIndex& index,
                              bool keyed,
                              const Contract& contract,
                              const SampleIndex::Entry& entry,
                              const InstanceKey* key);

// Makes room for such a sample and appends it. What had to go is added to `evicted`, in that order.
// Refuses nothing: ask admit() before; what a log holds was admitted once.
//
// Limits count values. An operation without one (dispose, unregister) takes the place of the same
// writer's last one of its kind, and goes with the last value that stood before it; no contract
// refuses it. What it says about an instance that is not retained matters less than any that is: at
// max_instances it is evicted itself. With `is_elsewhere` the instance is retained in another
// history, and would live again without it.
void retain(SampleIndex& index,
            bool keyed,
            const Contract& contract,
            const SampleIndex::Entry& entry,
            const InstanceKey* key,
            std::vector<SampleIndex::Entry>& evicted,
            bool is_elsewhere = false);

struct Arriving {
    const SampleIndex::Entry* entry{nullptr};
    const InstanceKey* key{nullptr};  // null: none is known, or the topic has no key
};
// The same of all of these, one after the other: samples that are to be kept as a whole or not at
// all. An operation counts as if it took no other one's place.
[[nodiscard]] Admission admit_all(const SampleIndex& index,
                                  bool keyed,
                                  const Contract& contract,
                                  const std::vector<Arriving>& samples);

// What retain() would take out for this value.
struct Replaced {
    std::uint64_t samples{0};
    std::uint64_t octets{0};  // of their frames
};
[[nodiscard]] Replaced replaced_by(SampleIndex& index,
                                   bool keyed,
                                   const Contract& contract,
                                   const SampleIndex::Entry& entry,
                                   const InstanceKey* key);

// Whether so many samples more of a topic without key, of so many octets together, are retained
// without any eviction.
[[nodiscard]] bool has_room_for(const SampleIndex& index,
                                const Contract& contract,
                                std::uint64_t samples,
                                std::uint64_t payload_bytes);

// Takes out what arrived before `bound`, oldest first.
void drop_before(SampleIndex& index, Arrival bound, std::vector<SampleIndex::Entry>& evicted);

// Trims what is retained to a contract that has become smaller: whole instances first, then each
// instance, then the total; oldest first. KEEP_ALL keeps what it has.
void trim(SampleIndex& index, const Contract& contract, std::vector<SampleIndex::Entry>& evicted);

}  // namespace durability::store
