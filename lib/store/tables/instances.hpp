// Instances: how samples find theirs, and what the retained samples say about their state.
#pragma once

#include "store/tables/segment_table.hpp"

#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

namespace durability::store {

// Who wrote an instance, by what is retained of it, and who still does.
struct Holders {
    bool is_held{false};       // by a writer that is not retired, and has not unregistered it since
    bool have_all_left{true};  // the last sample of each writer is an unregister
    std::map<WriterIndex, Arrival> left_at;  // when each writer last unregistered
};
// Keys that were found after their samples had been stored.
struct FoundKey {
    InstanceKey key;
    WallTime received{};
};

using FoundKeys = std::unordered_map<Arrival, FoundKey>;

// The key, unless the index cannot tell which of several instances it means; null for none.
[[nodiscard]] const InstanceKey* usable(const SampleIndex& index,
                                        const std::optional<InstanceKey>& key);
// What is retained of an instance, oldest first.
[[nodiscard]] std::vector<SampleIndex::Entry> samples_of(const SampleIndex& index,
                                                         SampleIndex::InstanceId id);
// The newest value was disposed with, or an operation since says so.
[[nodiscard]] bool is_disposed(const std::vector<SampleIndex::Entry>& samples);
// The newest sample of the instance whose payload tells the key; null when none has a payload.
[[nodiscard]] const SampleIndex::Entry* key_bearer(const SampleIndex& index,
                                                   SampleIndex::InstanceId id);
// The instance of a sample that arrives, or of one that is read from a segment.
[[nodiscard]] std::optional<InstanceKey> key_of(const Group& group,
                                                const SampleMeta& meta,
                                                ByteView payload);
[[nodiscard]] std::optional<InstanceKey> key_of(const Group& group,
                                                const SampleFrame& frame,
                                                const Guid& writer);
// A checksum of how key_of() works for the group. 0: it returns the key of the frame.
[[nodiscard]] std::uint32_t key_rule_of(const Group& group);
[[nodiscard]] Holders holders_of(const SegmentTable& segments,
                                 const Group& group,
                                 const std::vector<SampleIndex::Entry>& samples);
// Whether any history of the group has the instance.
[[nodiscard]] bool is_retained(const Group& group, const InstanceKey& key);
// retain() for one of the group's histories, with what follows for the others.
Displaced retain_in(Group& group,
                    SampleIndex& index,
                    const Contract& contract,
                    const Arriving& sample,
                    Evicted& evicted,
                    EvictionOrder order = EvictionOrder::ended_first);
// The instance's samples in all histories of the group, in arrival order.
[[nodiscard]] std::vector<SampleIndex::Entry> samples_of_instance(const Group& group,
                                                                  const InstanceKey& key);
// Whether the sample's LIFESPAN has ended.
[[nodiscard]] bool is_expired(const SegmentTable& segments,
                              const Group& group,
                              const SampleIndex::Entry& entry,
                              WallTime now);
// Sorts what is retained into histories anew, by the contract's scope.
void make_histories(const SegmentTable& segments, Group& group, const FoundKeys& found = {});

}  // namespace durability::store
