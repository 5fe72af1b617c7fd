// Applies the limits over all topics of a domain. Frames of retained samples count against them; a
// sample that replaces others may go a little beyond. A sample that does not fit is neither stored
// nor acknowledged, so its writer sends it again. Memory topics share a small file system with
// other programs, and take only a part of it whatever the limit says. Groups without a rule,
// which any program on the network can create, share half of each limit, and at most a quarter of
// the free disk. Owns the estimate of free
// space, and the writers that are paused for backpressure.
#pragma once

#include "store/tables/segment_table.hpp"
#include "store/tables/version_table.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

namespace durability::store {

// By how much the store would grow.
struct Cost {
    std::uint64_t samples{0};  // 0: it replaces others
    std::uint64_t octets{0};
    // What is replaced goes later. 0: it is taken without regard to the file system.
    std::uint64_t written{0};
};

using TransportWriter = std::pair<GroupHandle, Guid>;

class Quota {
  public:
    Quota(FileSystem& files,
          const StoreOptions& options,
          const GroupTable& groups,
          const SegmentTable& segments,
          VersionTable& versions)
        : files_(files),
          options_(options),
          groups_(groups),
          segments_(segments),
          versions_(versions) {}

    // The name of the limit that `cost` would exceed; empty if it fits.
    [[nodiscard]] std::string_view exceeded_limit(const Group& group, const Cost& cost);
    // The same for moving the whole group to the other storage.
    [[nodiscard]] std::string_view exceeded_limit_after_move(const Group& group);
    // False if `size` more bytes would use up the file system's reserve. Unpinned versions give way
    // first.
    [[nodiscard]] bool reserve_space(const Group& group, std::uint64_t size);
    // The same for a write buffer, which also counts against the limit of the memory folder.
    [[nodiscard]] bool reserve_buffer(std::uint64_t size);
    // Makes space for a new version at the cost of older, unpinned ones. Returns the name of the
    // limit that prevents this; empty on success.
    [[nodiscard]] std::string_view reserve_version(StorageKind storage, std::uint64_t size);
    // The same for a state that is being replaced, which may use most of the disk's reserve.
    [[nodiscard]] std::string_view reserve_replaced(StorageKind storage, std::uint64_t size);
    // Whether `size` more bytes fit on the disk if they may use most of the reserve.
    [[nodiscard]] bool fits_in_reserve(std::uint64_t size) const {
        return excess_over_margin(size) == 0;
    }
    // Removes unpinned versions until all fit into what the samples leave of limits.total_bytes_*.
    void bound_versions();
    [[nodiscard]] Error no_space_error(const Group& group) const;
    // Asks the file system how much is free.
    void poll(StorageKind storage, std::uint64_t wanted = 0);
    // Without the reserve.
    [[nodiscard]] std::uint64_t free_space(StorageKind storage) const;
    // Nothing if the file system does not say how much is free.
    [[nodiscard]] std::optional<DiskSpace> disk_space() const;
    // The configured limit, or less on a small file system.
    [[nodiscard]] std::uint64_t effective_limit(StorageKind storage) const {
        return std::min(byte_limit(storage), quota_[storage]);
    }

    // Applies backpressure to the entry's writer. False if waiting cannot help, and the sample must
    // be rejected.
    [[nodiscard]] bool pause(Group& group,
                             const AppendBatch::Entry& entry,
                             const Cost& cost,
                             std::string_view limit,
                             Out& out);
    // Nothing of a paused writer is stored until AppendBatch::begin_again(), because an
    // acknowledgement covers all earlier samples.
    [[nodiscard]] bool is_paused(const TransportWriter& writer) const {
        return !paused_.empty() && paused_.contains(writer);
    }
    void resume(const TransportWriter& writer) { paused_.erase(writer); }
    // Notifies the paused writers whose samples fit now.
    void offer_space(Out& out);
    // Backpressure on a group begins above limits.uncommitted_bytes, and ends at half of it.
    void report_backlog(Group& group, Out& out);
    void end_backlog(Out& out);
    [[nodiscard]] bool has_backlog(GroupHandle handle) const {
        return backlogged_.contains(handle);
    }
    void forget_group(GroupHandle handle) { backlogged_.erase(handle); }

    void note_use() { highest_use_.raise_to(segments_.use()); }
    [[nodiscard]] const StoreUse& highest_use() const { return highest_use_; }
    void check_invariants() const;

  private:
    // By how much `size` more bytes would exceed the limit of versions, and eat into the reserve.
    [[nodiscard]] std::uint64_t excess_over_limit(StorageKind storage, std::uint64_t size) const;
    [[nodiscard]] std::uint64_t excess_over_reserve(StorageKind storage, std::uint64_t size) const;
    // The same for the part of the disk's reserve that only checkpoints and records may use.
    [[nodiscard]] std::uint64_t excess_over_margin(std::uint64_t size) const;
    [[nodiscard]] std::string_view limit_of_versions(StorageKind storage) const;
    // Removes unpinned versions, if the file system then has space for `size` more bytes.
    void evict_versions(StorageKind storage, std::uint64_t size);
    // Reserves the space of a version, once unpinned ones have freed `lacking` bytes of the file
    // system.
    [[nodiscard]] std::string_view make_space_for_version(StorageKind storage,
                                                          std::uint64_t size,
                                                          std::uint64_t lacking);
    // The bytes of unpinned versions that count as part of the reserve. They take no space from
    // current data, so removing them gains none.
    [[nodiscard]] std::uint64_t versions_in_reserve(StorageKind storage) const;
    // Whether removing unpinned versions can make up for that excess over the reserve.
    [[nodiscard]] bool can_free(StorageKind storage, std::uint64_t excess) const;
    [[nodiscard]] std::uint64_t reserve_of(StorageKind storage, std::uint64_t free) const;
    // The bytes of the store's files that count as available to samples.
    [[nodiscard]] std::uint64_t reusable_bytes(StorageKind storage) const;
    struct Paused {
        Cost cost;
        bool was_told{false};  // that its sample fits now
    };
    [[nodiscard]] std::uint64_t byte_limit(StorageKind storage) const;
    // What counts against byte_limit() and cannot give way: retained samples, and pins.
    [[nodiscard]] std::uint64_t held_bytes(StorageKind storage) const;
    [[nodiscard]] bool fits_without_rule(StorageKind storage, const Cost& cost) const;
    [[nodiscard]] bool fits_in_memory(const Cost& cost);
    // Whether `cost` would not even fit into an empty store.
    [[nodiscard]] bool is_above_limit(const Group& group, const Cost& cost) const;

    FileSystem& files_;
    const StoreOptions& options_;
    const GroupTable& groups_;
    const SegmentTable& segments_;
    VersionTable& versions_;
    // Bytes that may be written before the file system is polled again.
    ByStorage<std::uint64_t> budget_;
    // Two thirds of the bytes available to the store. They bound dead frames, and retained samples
    // in memory.
    ByStorage<std::uint64_t> quota_{unlimited, unlimited};
    // A quarter of the disk space that is free or holds groups without a rule.
    std::uint64_t disk_share_{unlimited};
    std::map<TransportWriter, Paused> paused_;
    IdSet backlogged_;
    StoreUse highest_use_;
};

}  // namespace durability::store
