// Reclaims the space of dead frames. A segment without live frames is removed; one with few is
// rewritten to a temporary file, a megabyte at a time, and swapped in. The checkpoint is written
// before a frame leaves the disk, and sync jobs do all that waits for the disk. A crash leaves the
// old or the new file whole; the next start removes the temporary file. Owns the running rewrite,
// and keeps the bound on dead frames.
#pragma once

#include "store/write/segment_writer.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

// A compaction in progress: frames of one sealed log that are copied to a file beside it.
struct Rewrite {
    enum class Stage : std::uint8_t {
        copying,
        syncing,    // a slice waits for the disk, so that the last sync has little left to do
        finishing,  // everything is copied; the group's work swaps it in
    };
    LogId log{0};
    Stage stage{Stage::copying};
    std::shared_ptr<File> target;
    std::string target_path;
    std::uint32_t salt{0};  // of the target
    std::uint64_t size{0};
    std::uint64_t copied{0};  // of these, frames of samples
    Arrival cursor{0};
    Placements moved{};
};

struct CompactorParts : StoreContext {
    Quota& quota_;
    CompactionQueue& queue_;
    SegmentWriter& writer_;
};

class Compactor : private CompactorParts {
  public:
    explicit Compactor(const CompactorParts& parts) : CompactorParts(parts) {}

    [[nodiscard]] CompactionBegun compact(const CompactGroup& command);
    // Queues segments of any size while dead frames exceed their bound, which a nearly full disk
    // lowers.
    void bound_dead_frames(StorageKind storage);
    void reset_thresholds() { threshold_ = {}; }
    // Whether dead frames exceed their bound.
    [[nodiscard]] bool is_crowded() const;
    [[nodiscard]] bool work_due() const;
    void do_slice(Out& out);
    void add_slice_sync(SyncWork& job);
    // The group's rewrite that is ready to be renamed, or null. Abandons that of an obsolete
    // segment.
    [[nodiscard]] const Rewrite* finished_rewrite(const Group& group);
    // Points the index to the rewritten file, after the rename.
    void swap_in();
    // Releases an obsolete segment after the removal of its file.
    void on_removed(LogId id);
    void abandon_rewrite();
    void abandon_rewrite_of(const Group& group);
    [[nodiscard]] std::uint64_t compactions() const { return compactions_; }
    void check_invariants() const;

  private:
    [[nodiscard]] std::uint64_t dead_bound(StorageKind storage) const;
    void begin_compaction(LogId id, Out& out);
    // The next frames that the rewrite keeps, in arrival order. Returns whether they are the last.
    [[nodiscard]] bool take_slice(Rewrite& job, std::vector<SampleIndex::Entry>& frames) const;
    void continue_rewrite(Out& out);
    void write_slice(Group& group, const Buffer& bytes, bool complete);
    Status end_copying();

    std::optional<Rewrite> rewrite_;
    // Dead bytes above which the segments are searched again, after a search that found too little.
    ByStorage<std::uint64_t> threshold_;
    std::uint64_t compactions_{0};
};

}  // namespace durability::store
