// The store's inside: what the parts of the facade (store.cpp) share. Each group of functions below
// has its own source file, named in the comment above it. Owned by one thread.
#pragma once

#include "base/invariant.hpp"
#include "store/arbiter.hpp"
#include "store/checkpoint.hpp"
#include "store/chore.hpp"
#include "store/commands.hpp"
#include "store/dedup.hpp"
#include "store/group_table.hpp"
#include "store/log_file.hpp"
#include "store/log_scan.hpp"
#include "store/recent_file.hpp"
#include "store/record_file.hpp"
#include "store/retention.hpp"
#include "store/sample_index.hpp"
#include "store/store.hpp"
#include "store/store_tables.hpp"
#include "store/sync_job.hpp"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace durability::store {

class GroupLoader;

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

struct StoreCore {
    StoreCore(FileSystem& file_system, StoreOptions store_options);
    StoreCore(const StoreCore&) = delete;
    StoreCore& operator=(const StoreCore&) = delete;
    ~StoreCore();

    FileSystem& files;
    StoreOptions options;
    bool read_only{false};  // a tool looks on: nothing is cut, moved or removed
    std::shared_ptr<Lease> disk_lease;
    std::shared_ptr<Lease> memory_lease;
    bool lost{false};  // see StoreLost
    GroupTable groups;
    std::vector<std::unique_ptr<Log>> logs;  // by id; null: free
    std::vector<LogId> free_logs;
    std::vector<LogId> open_logs;
    std::uint64_t next_serial{1};
    std::uint64_t use_counter{0};
    RecordFile records;
    RecentFile recent;

    Arrival next_arrival{1};
    Arrival arrival_ceiling{0};  // numbers below it may be given out: a record says so on disk
    WallTime wall{};             // the latest heard of
    WallTime newest_received{WallTime::min()};  // of samples found at the start
    ClockWatch clock;
    std::uint64_t total_samples{0};
    Usage disk_usage;
    Usage memory_usage;
    // Octets until the file system is looked at again.
    std::uint64_t disk_room{0};
    std::uint64_t memory_room{0};
    // Two thirds of what there is for the store: retained samples in memory may take no more, and
    // dead frames are bounded by it.
    std::uint64_t disk_share{unlimited};
    std::uint64_t memory_share{unlimited};
    std::uint64_t retired_writers{0};
    std::uint64_t failed_syncs{0};
    std::uint64_t compactions{0};

    // Groups that are still to be read, the one being read first.
    std::deque<GroupHandle> loading;
    std::unique_ptr<GroupLoader> loader;
    std::size_t found_groups{0};
    bool load_failed{false};     // the caller knows, and ends
    bool folders_synced{false};  // the names of the groups' folders on disk

    // Logs to be attended to; see take_listed().
    std::vector<LogId> batch_logs;
    std::vector<LogId> touched_logs;
    std::vector<LogId> dirty_logs;
    std::vector<LogId> backed_logs;  // recent.log speaks about them; some have been synced since
    std::vector<GroupHandle> waiting_groups;
    std::vector<GroupHandle> groups_with_work;
    std::vector<GroupHandle> dirty_folders;
    std::vector<GroupHandle> degraded_groups;
    std::vector<GroupHandle> told_groups;  // that their backlog is full
    std::vector<GroupHandle> gone_groups;  // their folders are removed
    std::set<GroupHandle> left_groups;     // that may be empty now
    std::set<GroupHandle> misplaced;       // they may belong in the other storage
    std::optional<Move> move;
    std::set<std::uint64_t> record_tickets;  // of records that are to be on disk
    std::map<HeldUpName, HeldUp> held_up;
    std::set<std::pair<GroupHandle, WriterIndex>> due_marks;  // written at the end of the batch
    // Transport writers that began to count anew since the job began: its marks are not theirs.
    std::vector<std::pair<GroupHandle, Guid>> restarted_in_job;
    std::uint64_t unsafe_bytes{0};
    StoreUse highest_use;  // since start
    bool disk_stuck{false};
    bool heal_due{false};  // the next job begins with what degraded topics could not write
    std::deque<LogId> due_logs;
    std::vector<LogId> settling_logs;
    std::optional<Rewrite> rewrite;
    std::vector<SampleIndex::Entry> evicted;  // scratch
    // The large sample that was read last. While somebody still sends from its bytes, others get
    // the same ones.
    ReadSample last_large;
    std::weak_ptr<const std::vector<Buffer>> last_large_bytes;
    // Found where no event could be given; turned into StoreDegraded soon after.
    std::vector<std::pair<GroupHandle, Error>> failures;

    using Out = std::vector<Completion>;
    using Fields = std::vector<std::pair<std::string_view, std::string>>;
    [[nodiscard]] Event event_of(EventKind kind, Fields fields) const;
    void report(Out& out, EventKind kind, Fields fields) const;

    // append.cpp
    void append(const AppendBatch& batch, Out& out);
    // One entry, or joined ones. These three are false when they have to come again: then nothing
    // was changed, and they are not acknowledged.
    [[nodiscard]] bool take(Group& group, std::span<const AppendBatch::Entry> entries, Out& out);
    [[nodiscard]] bool store_sample(Group& group,
                                    WriterIndex index,
                                    const AppendBatch::Entry& entry,
                                    Out& out);
    // All of them, or none.
    [[nodiscard]] bool store_set(Group& group,
                                 WriterIndex index,
                                 std::span<const AppendBatch::Entry> entries,
                                 Out& out);
    // A sample as it would be stored.
    struct Incoming;
    [[nodiscard]] bool store_together(Group& group,
                                      const AppendBatch::Entry& first,
                                      std::span<Incoming> samples,
                                      Out& out);
    [[nodiscard]] Incoming prepare(Group& group,
                                   WriterIndex index,
                                   const AppendBatch::Entry& entry,
                                   Out& out);
    // Asks the Arbiter, and takes the dispose out of a sample that may only unregister.
    [[nodiscard]] Ruling arbitrate(Group& group, Incoming& sample);
    // The sample has lost: it is acknowledged, and only its number is stored.
    void discard(Group& group, const Incoming& sample);
    // Before a number becomes known: see NumberSet::has_open_holes().
    void note_detour(Group& group, WriterIndex index, const AppendBatch::Entry& entry, Out& out);
    void settle_number(Group& group, WriterIndex index, SequenceNumber number);
    void write_due_marks(Out& out);
    // It was dealt with.
    static void note_number(SourceWriter& writer, const Incoming& sample);
    // It was decided upon, so it is not asked for again.
    static void reject(Group& group,
                       WriterIndex index,
                       SequenceNumber number,
                       std::string_view reason);
    // Why the contract, or the largest size of a sample, forbids one of them for good; empty when
    // nothing does.
    [[nodiscard]] std::string_view refusal_of(Group& group, std::span<const Incoming> samples);
    // What it takes beyond what it replaces.
    [[nodiscard]] Need need_of(Group& group, const Incoming& sample);
    // What becomes of a sample that there is no room for.
    [[nodiscard]] bool refuse_for_room(
        Group& group, const Incoming& sample, const Need& need, std::string_view limit, Out& out);
    // The log that so many octets go to; what the disk has no room for waits in it.
    [[nodiscard]] LogId log_for(Group& group, WriterIndex index, std::uint64_t size, Out& out);
    // It was admitted.
    void write_sample(Group& group, LogId id, Incoming& sample);
    void flush_batch(Out& out);
    // Calls `change`, which may alter what of the log is pending, and keeps the sums.
    template <class Change>
    void change_pending(Log& log, Change change) {
        const std::uint64_t before = log.file.pending_bytes();
        change();
        Group& group = *groups[log.group];
        group.unsafe_bytes += log.file.pending_bytes() - before;
        unsafe_bytes += log.file.pending_bytes() - before;
    }
    // Calls `change`, which may alter what the log's frames amount to, and keeps the sums.
    template <class Change>
    void change_frames(Log& log, Change change) {
        Usage& usage = usage_of(*groups[log.group]);
        usage.live -= log.live_bytes;
        usage.dead -= log.dead_bytes();
        change();
        invariant(log.live_bytes <= log.sample_bytes, "what is retained of a log stands in it");
        usage.live += log.live_bytes;
        usage.dead += log.dead_bytes();
    }
    void tell_backlog(Group& group, Out& out);
    void end_backlog(Out& out);
    void note_mark(Group& group, const Guid& writer, SequenceNumber number);
    void account_evicted(Group& group);
    void reserve_arrivals(std::size_t count);
    // Whether so many octets more leave free what others need on the file system.
    [[nodiscard]] bool take_room(const Group& group, std::uint64_t size);
    [[nodiscard]] std::uint64_t until_next_look() const;
    void look_at_disk();
    [[nodiscard]] std::uint64_t free_disk_room() const;
    void look_at_memory();
    [[nodiscard]] std::uint64_t free_memory_room() const;
    [[nodiscard]] Error no_room(const Group& group) const;

    // The frame of a sample that is not known to be safe; in front of the first sample of a
    // coherent set the frame that says so.
    struct UnsafeFrame {
        Arrival arrival{0};
        SequenceNumber number;
        ByteView bytes;
        std::uint32_t salt{0};
        std::uint64_t lead{0};  // octets before the sample's own frame
        // It stands in an older segment too, which is not among those asked for or has it safe.
        bool is_copy{false};
    };

    // room.cpp: the limits over all topics
    // The limit that leaves no room for so much more; empty when there is room.
    [[nodiscard]] std::string_view lacking_room(const Group& group, const Need& need);
    [[nodiscard]] bool has_memory_room(const Need& need);
    // The limit that does not even leave room for it in an empty store.
    [[nodiscard]] bool is_above_limit(const Group& group, const Need& need) const;
    // There is no room for what this writer sent: true when it is to come again, which is said.
    [[nodiscard]] bool hold_up(Group& group,
                               const AppendBatch::Entry& entry,
                               const Need& need,
                               std::string_view limit,
                               Out& out);
    void offer_room(Out& out);
    [[nodiscard]] std::uint64_t byte_limit(const Group& group) const {
        return group.on_disk() ? options.limits.total_bytes_disk
                               : options.limits.total_bytes_memory;
    }
    [[nodiscard]] std::uint64_t memory_limit() const {
        return std::min(options.limits.total_bytes_memory, memory_share);
    }
    [[nodiscard]] std::uint64_t disk_limit() const {
        return std::min(options.limits.total_bytes_disk, disk_share);
    }
    // Has logs rewritten whatever their size when dead frames take more than their part.
    void bound_dead_frames();
    void bound_dead_frames(Usage& usage, StorageKind storage, std::uint64_t limit);
    [[nodiscard]] bool is_crowded() const;
    // A new log is synced before it is longer: it has its segment, and repeats what others wait
    // for.
    [[nodiscard]] std::uint64_t largest_unsynced_log() const {
        constexpr std::uint64_t most = std::uint64_t{1} << 40U;  // the limit may be none
        return options.segment_bytes +
               2 * (std::min(options.limits.uncommitted_bytes, most) + options.limits.sample_size);
    }
    // That the sums are those of the tables.
    void check_sums() const;

    // writer_logs.cpp: tables of writers and logs, open files
    [[nodiscard]] SourceWriter* find_writer(Group& group, const Guid& guid);
    [[nodiscard]] WriterIndex obtain_writer(Group& group, const Guid& guid);
    void forget_writer(Group& group, WriterIndex writer);
    [[nodiscard]] History& history_of(Group& group, const SourceWriter& writer);
    // Where so many octets more are to go.
    [[nodiscard]] LogId active_log(Group& group,
                                   WriterIndex writer,
                                   Out& out,
                                   std::uint64_t size = 0);
    [[nodiscard]] std::uint64_t segment_bytes(const Group& group) const;
    // Makes the next segment of the writer's log: header, metadata, `content`, marks. Written; the
    // next job syncs it and the folder.
    Result<LogId> create_log(Group& group,
                             WriterIndex writer,
                             const std::vector<UnsafeFrame>& content,
                             std::uint64_t& content_offset);
    [[nodiscard]] LogId add_log(std::unique_ptr<Log> log);
    // What every log begins with.
    [[nodiscard]] static Buffer log_front(const Group& group,
                                          const LogName& name,
                                          const WriterPolicies& policies,
                                          std::uint32_t salt);
    void release_log(LogId id);
    Status remove_log_file(LogId id);
    void note_new_name(Group& group);
    Status make_folder(Group& group);
    Status ensure_open(Log& log);
    void make_room_for_open_file();
    void sync_open_logs(std::size_t count);
    // One of its logs takes nothing more, and holds what waits to be written elsewhere.
    [[nodiscard]] bool has_failed(const SourceWriter& writer) const;
    // A log that is on a list by the flag that says so, which is taken back. Null: the log was
    // released since, or its place is another one's.
    [[nodiscard]] Log* take_listed(LogId id, bool Log::*flag);
    void touch_batch(LogId id);
    void mark_dirty(LogId id);
    void seal(SourceWriter& writer);
    [[nodiscard]] Usage& usage_of(const Group& group) {
        return group.on_disk() ? disk_usage : memory_usage;
    }
    [[nodiscard]] const Usage& usage_of(const Group& group) const {
        return group.on_disk() ? disk_usage : memory_usage;
    }
    [[nodiscard]] Safety safety_for(const Group& group) const;

    // sync_job.cpp
    void settle(Out& out);
    [[nodiscard]] std::unique_ptr<SyncJob::Impl> begin_sync(Out& out, bool interval_due);
    static void run(SyncJob::Impl& work);
    void end_sync(SyncJob::Impl& work, Out& out);
    // What failed since the job began is not healed.
    void end_healing(const SyncJob::Impl& work, Out& out);
    // What hung on a group's safety: reports are given, marks gathered for one Committed.
    static void commit(std::vector<Committed::Mark> marks,
                       std::vector<Event> reports,
                       Committed& committed,
                       Out& out);
    void give(Committed committed, Out& out) const;
    // Everything of the group that arrived before is known to be safe.
    [[nodiscard]] bool is_safe_before(const Group& group, Arrival arrival) const;
    // The samples in its older segments were synced with these.
    [[nodiscard]] bool is_safe_before(const SourceWriter& writer, LogId segment) const;
    void want_work(Group& group);
    [[nodiscard]] Chore make_chore(Group& group);
    void finish_chore(Group& group, GroupWork work, bool swap, const Status& outcome, Out& out);

    // group_sync.cpp
    void degrade(Group& group, const Error& error, Out& out);
    // Also logs whose topic does not wait for the disk.
    void mark_all_dirty();
    void heal_all(StorageKind storage, Out& out);
    // Never while a job runs: that relies on what the logs have, and this cuts them.
    void heal(Group& group, Out& out);
    void healed(Group& group, Out& out);
    // Which frames are asked for.
    enum class Lacking : std::uint8_t {
        own_sync,  // their log was not synced since
        any_copy,  // and recent.log has none of them: a power cut takes them
    };
    // Of those logs, each arrival once, in order.
    [[nodiscard]] std::vector<UnsafeFrame> unsafe_frames(const std::vector<LogId>& of,
                                                         Lacking lacking) const;
    // Those that no segment has safe.
    [[nodiscard]] std::vector<UnsafeFrame> unsafe_originals(const std::vector<LogId>& of,
                                                            Lacking lacking) const;
    struct Place {
        LogId log{0};
        std::uint64_t offset{0};
    };
    using Places = std::unordered_map<Arrival, Place>;
    // What could not be written to these logs, and where it stands now.
    struct Moved {
        std::vector<LogId> from;
        Places places;
    };
    // Of one writer. A refusal leaves everything as it is.
    Status move_pending(Group& group, WriterIndex writer, Moved& moved);
    // Of all writers together: the index follows, the old logs give up what they held.
    void finish_move(Group& group, const Moved& moved);
    void relocate(Group& group, const Moved& moved);
    void report_failures(Out& out);
    void vouch_for_touched(Out& out);
    // Whether the folders are where they were.
    void check_folders(Out& out);
    void lose(const std::string& folder, const std::string& reason, Out& out);
    void on_slow_disk(bool stuck, Out& out);
    void on_disk_answered(Out& out);
    Status close(Out& out);
    [[nodiscard]] StoreUse use() const;
    [[nodiscard]] StoreStatus status(bool totals_only = false) const;
    [[nodiscard]] Inventory inventory() const;

    // group_table.cpp
    void open_group(const OpenGroup& command, Out& out);
    void answer_opened(std::uint64_t ticket, const Group& group, Out& out) const;
    Result<GroupHandle> add_group(const GroupMeta& meta, Out& out);
    Status save_meta(const Group& group);
    [[nodiscard]] OpenedGroup describe(const Group& group) const;
    // Nothing is retained of it, and no writer is there or may come back to it.
    [[nodiscard]] bool is_empty(const Group& group) const;
    void remove_group(const RemoveGroup& command, Out& out);
    void drop_gone_groups(Out& out);
    // True when there is something to be saved.
    [[nodiscard]] bool apply_contract(Group& group, const GroupMeta& meta);
    // Keys that were found after their samples had been stored.
    struct FoundKey {
        InstanceKey key;
        WallTime received{};
    };
    using FoundKeys = std::unordered_map<Arrival, FoundKey>;
    // Sorts what is retained into histories anew, by the contract's scope.
    void make_histories(Group& group, const FoundKeys& found = {});

    // instances.cpp
    // The instance of a sample that arrives, or of one that is read from a log.
    [[nodiscard]] static std::optional<InstanceKey> key_of(const Group& group,
                                                           const SampleMeta& meta,
                                                           ByteView payload);
    [[nodiscard]] static std::optional<InstanceKey> key_of(const Group& group,
                                                           const SampleFrame& frame,
                                                           const Guid& writer);
    void report_unresolved(Group& group, const SampleMeta& meta, Out& out);
    void set_group_type(const SetGroupType& command, Out& out);
    void reconfigure(const Reconfigure& command, Out& out);
    [[nodiscard]] FoundKeys read_missing_keys(const Group& group, Out& out);
    void find_missing_keys(Group& group, Out& out);
    // Who wrote an instance, by what is retained of it, and who still does.
    struct Holder {
        bool unregistered{false};  // and did not write it since
        bool retired{false};
        Arrival left_at{0};  // when it last unregistered
    };
    struct Holders {
        std::map<WriterIndex, Holder> writers;
        [[nodiscard]] bool is_held() const;
        [[nodiscard]] bool have_all_left() const;
        // The writer has unregistered the instance since what arrived then, or with it.
        [[nodiscard]] bool has_left(WriterIndex writer, Arrival arrival) const;
    };
    [[nodiscard]] Holders holders_of(const Group& group,
                                     const std::vector<SampleIndex::Entry>& samples) const;
    [[nodiscard]] Holders holders_of(const Group& group, const InstanceKey& key) const;
    // In any history of the group.
    [[nodiscard]] static bool is_retained(const Group& group, const InstanceKey& key);
    // An operation on an instance that may be retained in another history than its own.
    [[nodiscard]] static bool ends_elsewhere(const Group& group,
                                             const SampleIndex::Entry& entry,
                                             const InstanceKey* key);
    // Over all histories of the group, in the order of arrival.
    [[nodiscard]] std::vector<SampleIndex::Entry> samples_of_instance(const Group& group,
                                                                      const InstanceKey& key) const;
    [[nodiscard]] ListedInstance describe_instance(const Group& group,
                                                   const InstanceKey& key) const;
    void read_instance(const Group& group,
                       std::size_t max_payload,
                       ListedInstance& listed,
                       Out& out);
    [[nodiscard]] InstancesListed list_instances(const ListInstances& command, Out& out);
    // Takes the samples out for which `goes` holds, whatever limits say. An instance that was
    // disposed and would live again without them goes with them: a dispose is not forgotten before
    // what it ended. Whether there were any.
    bool take_out(Group& group, const std::function<bool(const SampleIndex::Entry&)>& goes);
    // What is retained now. To be saved together with everything that was appended so far: a list
    // must not name a sample that a power cut could still take, nor leave out one that such a
    // sample replaced.
    [[nodiscard]] Buffer checkpoint_of(const Group& group) const;

    // recovery.cpp; a group itself: catalog.hpp
    Status take_leases();
    Status recover(const Progress& progress, Out& out);
    Status recover_recent(Out& out);
    Status recover_records(Out& out);
    Status recover_folder(const std::string& parent,
                          StorageKind storage,
                          const Progress& progress,
                          Out& out);
    Status recover_group(Group& group, Out& out);
    // Refuses files of a newer version by their headers, before anything is changed.
    Status check_versions(const std::string& folder);
    void load_slice(Out& out);
    void load_first(GroupHandle group);
    // Renames a file that cannot be used; its new name.
    Result<std::string> set_aside(const std::string& folder, const std::string& name);
    Result<std::optional<GroupMeta>> find_meta(const std::string& folder,
                                               const GroupHash& hash,
                                               Out& out);

    // moving.cpp
    [[nodiscard]] std::string folder_of(const GroupHash& group, StorageKind storage) const;
    void look_for_misplaced();
    // What the other storage has too little of for this group; empty: it has room.
    [[nodiscard]] std::string_view lacking_elsewhere(const Group& group);
    void begin_move(Out& out);
    [[nodiscard]] Chore next_of_move();
    void go_on_with_move(const Status& outcome, Out& out);
    // It stays, and takes what has come meanwhile.
    void give_up_move(Out& out);
    void change_place(Group& group, Out& out);
    void stay(Group& group, EventKind kind, std::string reason, Fields fields, Out& out);
    // Nothing changes in its folder now.
    [[nodiscard]] bool is_being_copied(const Group& group) const {
        return move && move->group == group.handle && move->stage != Move::Stage::clearing;
    }

    // reading.cpp
    [[nodiscard]] SamplesListed list(const ListSamples& command);
    [[nodiscard]] SamplesRead read(const ReadSamples& command, Out& out);
    struct Wanted;
    void read_frames(Group& group,
                     std::vector<Wanted>& wanted,
                     std::vector<ReadSample>& samples,
                     std::vector<Buffer>& buffers,
                     Out& out);
    void read_siblings(Group& group,
                       const std::vector<Wanted>& read_already,
                       std::vector<ReadSample>& samples,
                       std::vector<Buffer>& buffers,
                       Out& out);

    // retirement.cpp
    void writer_gone(const WriterGone& command, Out& out);
    // How long what is known of a retired writer stays: its samples by the contract that is in
    // force now, its numbers alone for as long as it may come back.
    [[nodiscard]] Duration delay_of(Group& group, const SourceWriter& writer);
    void date_retired_writers(Group& group, Out& out);
    void resume_writer(const ResumeWriter& command, Out& out);
    // See KnownWriter::last_safe.
    [[nodiscard]] SequenceNumber last_safe(const SourceWriter& writer) const;
    [[nodiscard]] KnownWriter describe(const SourceWriter& writer) const;
    void writer_restarted(const WriterRestarted& command, Out& out);
    void write_marks(Group& group, WriterIndex writer, Out& out);
    // On disk too: what it sends from now on is new.
    void forget_numbers(Group& group, WriterIndex writer, Out& out);
    void tell_empty(Out& out);
    // No writer of it is there, and none has samples.
    [[nodiscard]] static bool is_abandoned(const Group& group);
    void sweep(const Sweep& command, Out& out);
    void expire_writers(Group& group, const std::vector<WriterIndex>& writers);
    // Everything of it is on its way out: it counts as unknown.
    [[nodiscard]] bool is_leaving(const SourceWriter& writer) const;
    void let_go(Group& group, const GroupWork::Expired& expired, Out& out);
    // Nothing of it is retained, but something is that may have replaced it: its numbers stay
    // known, or what it sends when it is back would replace what is newer.
    [[nodiscard]] bool is_replaced(Group& group, const SourceWriter& writer);
    bool reclaim_retired_slot();
    void write_expiry(Group& group, WriterIndex writer, Out& out);
    void follow_clock(const Sweep& command, Out& out);
    [[nodiscard]] bool is_due(SourceWriter& writer, const Sweep& command);
    bool purge_ended_instances(Group& group, History& history, const Sweep& command);
    [[nodiscard]] bool is_expired(const Group& group,
                                  const SampleIndex::Entry& entry,
                                  WallTime now) const;
    bool purge_lifespan(Group& group, WallTime now);
    bool purge_aged(Group& group, History& history, const Sweep& command);
    // `delay` has passed since a date of this run (see Ending::this_run) or of an earlier one.
    [[nodiscard]] bool has_passed(WallTime since,
                                  Duration delay,
                                  bool this_run,
                                  const Sweep& command) const;

    // operator.cpp
    void purge(const PurgeSamples& command, Out& out);
    [[nodiscard]] CompactionBegun compact(const CompactGroup& command);

    // compaction.cpp
    void consider(LogId id);
    void consider_group(const Group& group);
    void consider_all();
    // To be rewritten, however few dead frames it has.
    void want_rewrite(LogId id);
    void doom(LogId id);
    [[nodiscard]] bool work_due() const;
    void compact_slice(Out& out);
    void begin_compaction(LogId id, Out& out);
    void continue_rewrite(Out& out);
    Status end_copying();
    void swap_in();
    void abandon_rewrite();
};

}  // namespace durability::store
