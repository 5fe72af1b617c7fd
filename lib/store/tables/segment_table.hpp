// The segment files of a store: which exist, which are open, and how many of their bytes are live.
// Also owns which segments take appends.
#pragma once

#include "base/invariant.hpp"
#include "store/api/store_options.hpp"
#include "store/tables/group_table.hpp"

#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace durability::store {

// One value for the disk folder and one for the memory folder.
template <class T>
struct ByStorage {
    T disk{};
    T memory{};
    T& operator[](StorageKind kind) { return kind == StorageKind::disk ? disk : memory; }
    const T& operator[](StorageKind kind) const {
        return kind == StorageKind::disk ? disk : memory;
    }
};
// The bytes that the segments of one storage kind take.
struct Usage {
    std::uint64_t files{0};  // whole files
    std::uint64_t live{0};   // frames of retained samples
    std::uint64_t dead{0};   // frames of evicted samples
    void add(const Segment& segment) {
        files += segment.file.size();
        live += segment.live_bytes;
        dead += segment.dead_bytes();
    }
    bool operator==(const Usage&) const = default;
};
// The frame of a sample that is not known to be safe; in front of the first sample of a
// coherent set the frame that says so.
struct PendingFrame {
    Arrival arrival{0};
    SequenceNumber number;
    ByteView bytes;
    std::uint32_t salt{0};
    std::uint64_t lead{0};  // octets before the sample's own frame
    // It stands in an older segment too, which is not among those asked for or has it safe.
    bool is_copy{false};
};
// Of frames with the same arrival number only the first stays.
template <class Frame>
void sort_by_arrival(std::vector<Frame>& frames, auto arrival_of) {
    std::ranges::stable_sort(frames, {}, arrival_of);
    const auto is_same = [&](const Frame& a, const Frame& b) {
        return arrival_of(a) == arrival_of(b);
    };
    // Not std::ranges::unique: clang 14 cannot compile what libstdc++ 12 returns from it.
    frames.erase(std::unique(frames.begin(), frames.end(), is_same), frames.end());
}
// Which frames are asked for.
enum class Lacking : std::uint8_t {
    own_sync,  // their log was not synced since
    any_copy,  // and recent.log has none of them: a power cut takes them
};

class SegmentTable {
  public:
    SegmentTable(FileSystem& files, const StoreOptions& options, GroupTable& groups)
        : files_(files), options_(options), groups_(groups) {}

    // A tool is inspecting the store: no file may be truncated, renamed or removed.
    void set_read_only() { read_only_ = true; }
    [[nodiscard]] bool is_read_only() const { return read_only_; }
    [[nodiscard]] Segment& operator[](LogId id) const { return *slots_[id]; }
    // Null if the id is free.
    [[nodiscard]] Segment* find(LogId id) const { return slots_[id].get(); }
    [[nodiscard]] std::span<const std::unique_ptr<Segment>> slots() const { return slots_; }
    [[nodiscard]] LogId end_of_ids() const { return static_cast<LogId>(slots_.size()); }
    // Adds the newest segment of a writer.
    [[nodiscard]] LogId add(Group& group, WriterIndex writer, LogFile file);
    // The same for the write buffer.
    [[nodiscard]] LogId add_buffer(Group& group, WriterIndex writer, LogFile file);
    // The last of a writer's logs or buffers, if it takes appends.
    [[nodiscard]] std::optional<LogId> active_of(const std::vector<LogId>& segments) const {
        if (segments.empty() || sealed_[segments.back()]) return std::nullopt;
        return segments.back();
    }
    // The next append needs a new segment.
    void seal(const std::vector<LogId>& segments) {
        if (!segments.empty()) sealed_[segments.back()] = true;
    }
    void seal_all(const Group& group);
    // Whether the segment has the last marks of its writer that are in a file.
    [[nodiscard]] bool is_last_written(LogId id) const;
    // Frees the id, and leaves the file alone.
    void release(LogId id);
    // Schedules the removal of the segment's file.
    void mark_obsolete(LogId id);
    // Continues the segment in a rewritten, synced file of `size` bytes.
    void adopt_file(LogId id, std::shared_ptr<File> file, std::uint32_t salt, std::uint64_t size);
    // Continues the group's segments in the other storage, after they were copied to Group::folder.
    void switch_storage(Group& group);

    // Opens the file if necessary, and closes others to stay within limits.open_files.
    Status open(Segment& segment);
    void reserve_descriptor();
    void keep_open(LogId id, std::shared_ptr<File> file);
    [[nodiscard]] std::size_t open_count() const { return open_.size(); }
    // Keeps the open file of a segment readable while a rewritten file takes its name.
    void pin(LogId id) {
        pinned_ = id;
        pinned_file_ = slots_[id]->file.file;
    }
    void unpin() { pinned_file_.reset(); }
    [[nodiscard]] bool is_being_rewritten(LogId id) const { return pinned_file_ && pinned_ == id; }
    // See LogFile::sync_tail(). Stops at the first error.
    Status sync_tails(Group& group);
    void note_failure(GroupHandle group, Error error) {
        failures_.emplace_back(group, std::move(error));
    }
    // The errors of syncs outside of jobs: at the start, and to close files.
    [[nodiscard]] auto take_failures() { return std::exchange(failures_, {}); }
    void forget_group(GroupHandle handle) {
        std::erase_if(failures_, [&](const auto& failure) { return failure.first == handle; });
    }

    // Calls `change`, which may alter the file's size and pending bytes, and updates the totals.
    template <class Change>
    void change_file(Segment& segment, Change change) {
        const std::uint64_t size = segment.file.size();
        const std::uint64_t pending = segment.file.pending_bytes();
        change();
        Group& group = *groups_[segment.group];
        usage_[segment.storage].files += segment.file.size() - size;
        group.unsafe_bytes += segment.file.pending_bytes() - pending;
        pending_bytes_ += segment.file.pending_bytes() - pending;
    }
    // Calls `change`, which may alter the live and dead bytes, and updates the totals.
    template <class Change>
    void change_frames(Segment& segment, Change change) {
        Usage& usage = usage_[segment.storage];
        const std::uint64_t live_before = segment.live_bytes;
        usage.live -= segment.live_bytes;
        usage.dead -= segment.dead_bytes();
        change();
        invariant(segment.live_bytes <= segment.sample_bytes,
                  "what is retained of a segment stands in it");
        usage.live += segment.live_bytes;
        usage.dead += segment.dead_bytes();
        if (segment.live_bytes != live_before && groups_[segment.group]->lacks_rule)
            without_rule_[segment.storage] += segment.live_bytes - live_before;
    }
    // Counts new frames, which are dead until add_retained().
    void add_frames(Segment& segment, std::uint64_t bytes) {
        change_frames(segment, [&] { segment.sample_bytes += bytes; });
    }
    // Counts samples as retained; `payload` and `frames` are their sizes in bytes.
    void add_retained(Segment& segment,
                      std::uint64_t samples,
                      std::uint64_t payload,
                      std::uint64_t frames) {
        SourceWriter& writer = groups_[segment.group]->writers[segment.writer];
        writer.retained += samples;
        writer.payload_bytes += payload;
        segment.live_frames += samples;
        change_frames(segment, [&] { segment.live_bytes += frames; });
        groups_.add_samples(*groups_[segment.group], samples);
    }
    // Points a retained sample to its copy in another segment, where it counts as dead so far.
    void relocate(SampleIndex::Entry& entry, LogId to, std::uint64_t offset);

    [[nodiscard]] const ByStorage<Usage>& usage() const { return usage_; }
    // Of Usage::live, the bytes of the groups with Group::lacks_rule.
    [[nodiscard]] std::uint64_t live_without_rule(StorageKind storage) const {
        return without_rule_[storage];
    }
    void set_lacks_rule(Group& group, bool lacks_rule);
    [[nodiscard]] Usage usage_of(const Group& group) const;
    // Bytes that are kept in memory until they are durable.
    [[nodiscard]] std::uint64_t pending_bytes() const { return pending_bytes_; }
    [[nodiscard]] StoreUse use() const;

    [[nodiscard]] Safety safety_for(const Group& group) const;
    // Whether a segment of the writer takes no writes, and holds frames to be written elsewhere.
    [[nodiscard]] bool has_failed(const SourceWriter& writer) const;
    [[nodiscard]] bool has_failed(const Group& group) const;
    // The arrival number up to which the group's samples are in the files of its folder.
    // max_arrival: all are.
    [[nodiscard]] Arrival written_through(const Group& group) const;
    // The writer's numbers without those of samples that are not in these files.
    [[nodiscard]] NumberSet written_numbers(const SourceWriter& writer) const;
    // Whether a checkpoint may be written, and dead frames removed. On a full disk that holds
    // although the group is degraded, or nothing could ever free space.
    [[nodiscard]] bool may_drop_frames(const Group& group) const;
    // Whether the writer has expired and all its segments are obsolete. It then counts as unknown.
    [[nodiscard]] bool is_leaving(const SourceWriter& writer) const;
    // The frames of these segments that are not durable, each arrival once, in order.
    [[nodiscard]] std::vector<PendingFrame> pending_frames(const std::vector<LogId>& of,
                                                           Lacking lacking) const;
    // The pending frames that are durable in no other segment either.
    [[nodiscard]] std::vector<PendingFrame> pending_originals(const std::vector<LogId>& of,
                                                              Lacking lacking) const;
    // See KnownWriter::last_safe.
    [[nodiscard]] SequenceNumber last_durable(const SourceWriter& writer) const;
    // That the sums are those of the tables.
    void check_invariants() const;

  private:
    void sync_least_used(std::size_t count);
    [[nodiscard]] LogId insert(Group& group, WriterIndex writer, LogFile file, bool is_buffer);
    [[nodiscard]] std::vector<LogId>& list_of(const Segment& segment) const;
    // The frames that the writer's failed segments hold in memory.
    [[nodiscard]] std::vector<PendingFrame> unwritten_frames(const SourceWriter& writer) const;

    FileSystem& files_;
    const StoreOptions& options_;
    GroupTable& groups_;
    bool read_only_{false};
    std::vector<std::unique_ptr<Segment>> slots_;  // by id; null: free
    std::vector<LogId> free_;
    std::vector<bool> sealed_;  // by id
    std::vector<LogId> open_;
    std::uint64_t next_serial_{1};
    std::uint64_t use_counter_{0};
    ByStorage<Usage> usage_;
    ByStorage<std::uint64_t> without_rule_;
    std::uint64_t pending_bytes_{0};
    LogId pinned_{0};
    std::shared_ptr<File> pinned_file_;  // null: no segment is pinned
    std::vector<std::pair<GroupHandle, Error>> failures_;
};

// The references that the parts above the tables have in common. Each part names the other parts
// that it needs in a struct derived from this one.
struct StoreContext {
    FileSystem& files_;
    const StoreOptions& options_;
    Reporter& reporter_;
    GroupTable& groups_;
    SegmentTable& segments_;
};

}  // namespace durability::store
