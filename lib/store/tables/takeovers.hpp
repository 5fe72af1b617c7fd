// Notices when a new writer overwrites an older writer's value in a history that both share, or a
// writer's map shrinks to under half, and remembers which samples the history had just before.
// Recovery passes the same samples through here again, so a version that a crash has interrupted is
// made after all.
#pragma once

#include "model/map_topics.hpp"
#include "store/tables/segment_table.hpp"
#include "store/tables/version_table.hpp"

#include <map>
#include <optional>
#include <vector>

namespace durability::store {

struct Takeover {
    GroupHandle group{0};
    Arrival arrival{0};                            // of the new writer's sample
    std::vector<SampleIndex::Entry> state{};       // what the group retained before that
    std::map<LogId, std::uint64_t> generations{};  // of the segments of `state`
    WallTime since{};                              // see SourceWriter::state_since
};

// SourceWriter::state_since by the writer's oldest frame. Compaction removes the early maps of a
// SLAM run, which then counts as old.
[[nodiscard]] inline WallTime recovered_start(const Group& group,
                                              const SampleIndex::Entry& oldest,
                                              WallTime received) {
    return oldest.number.value > 1 && is_map(group.meta.key) ? WallTime{} : received;
}

class Takeovers {
  public:
    Takeovers(const StoreOptions& options, SegmentTable& segments, VersionTable& versions)
        : options_(options), segments_(segments), versions_(versions) {}

    // Call it before `entry` is retained. `key` may be null. Without `payload`, the frame of
    // `entry` is read if necessary.
    void note(Group& group,
              const SampleIndex::Entry& entry,
              WallTime received,
              const InstanceKey* key,
              std::optional<ByteView> payload) {
        if (group.by_guid.size() > 1 && group.meta.contract.scope == ContractScope::topic)
            compare(group, entry, key, payload);
        if (is_map(group.meta.key)) compare_size(group, entry, received);
    }
    [[nodiscard]] const std::vector<Takeover>& pending() const { return pending_; }
    [[nodiscard]] bool has_any(GroupHandle group) const;
    // Removes the group's takeovers, and returns them without samples whose segments are gone.
    std::vector<Takeover> take(GroupHandle group);

  private:
    void compare_size(Group& group, const SampleIndex::Entry& entry, WallTime received);
    // Whether the state with the sample `old` becomes a version, and is not known to be one yet.
    [[nodiscard]] bool is_unsaved(const Group& group, const SampleIndex::Entry& old) const;
    // The sample at `arrival` replaces `old`. Adds nothing if an intact version has `old`.
    void add(const Group& group, const SampleIndex::Entry& old, Arrival arrival);
    void compare(Group& group,
                 const SampleIndex::Entry& entry,
                 const InstanceKey* key,
                 std::optional<ByteView> payload);
    // Nothing if the frame cannot be read.
    [[nodiscard]] std::optional<Digest> digest_of(const Group& group,
                                                  const SampleIndex::Entry& entry,
                                                  std::optional<ByteView> payload) const;

    const StoreOptions& options_;
    SegmentTable& segments_;
    VersionTable& versions_;
    std::vector<Takeover> pending_;  // by arrival within a group
};

}  // namespace durability::store
