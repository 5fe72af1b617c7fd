// Recovery of one group: its logs, in arrival order, through the retention rule. Rules and the
// table of cases: lib/store/LOG-FORMAT.md, section 6.
#pragma once

#include "store/log/checkpoint.hpp"
#include "store/log/recent_file.hpp"
#include "store/recovery/repeated_samples.hpp"
#include "store/recovery/write_ahead_replay.hpp"
#include "store/tables/arbiter.hpp"
#include "store/tables/arrival_counter.hpp"
#include "store/tables/evictor.hpp"
#include "store/tables/takeovers.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::store {

struct RecoveryParts : StoreContext {
    RecordFile& records_;
    RecentFile& recent_;
    ArrivalCounter& arrivals_;
    CompactionQueue& queue_;
    Evictor& evictor_;
    VersionTable& versions_;
    Takeovers& takeovers_;

    // A CorruptLog event for the place where the scan ended, with `more` fields.
    void report_damage(Out& out,
                       const std::string& path,
                       const ScanResult& scan,
                       Fields more) const;
    // A TornTailTruncated event for the bytes behind the valid prefix.
    void report_torn(Out& out, const std::string& path, const ScanResult& scan) const;
    // Does nothing in a store that is only inspected. After a failure the next start tries again.
    void remove_leftover(const std::string& path) const;
};

class GroupLoader : private RecoveryParts {
  public:
    GroupLoader(const RecoveryParts& parts,
                const Patches& patches,
                bool& folders_synced,
                Group& group)
        : RecoveryParts(parts), patches_(patches), folders_synced_(folders_synced), group_(group) {}

    [[nodiscard]] const Group& group() const { return group_; }

    // Reads the next log; true when the group is complete. After an error the group is not to be
    // used. Errors: version (a file of a newer format), io.
    Result<bool> step(Out& out);
    // Takes all that was read out of the tables.
    void reset();

  private:
    // Samples that were read and are not in the index yet.
    struct Collected {
        std::vector<SampleIndex::Entry> entries;
        std::vector<WallTime> received;
        std::vector<std::optional<InstanceKey>> keys;  // of a topic with key
        std::vector<std::size_t> runs;                 // where the samples of each log begin
        Arrival waiting{0};                            // the greatest that older logs have here
        Arrival last_fed{0};
        std::size_t checkpoint_at{0};  // the checkpoint's first number that is not behind last_fed
        std::vector<Arrival> unseen;   // the checkpoint's numbers before that which no file had
        std::vector<Arrival> evicted;  // according to the write buffer; ascending
        std::set<LogId> oldest_first;  // keyed segments without ended_first_flag
        bool has_made_room{false};     // see make_room()
        bool has_new_keys{false};      // a sample has another instance than its frame says
        RepeatedSamples repeats;
    };
    struct FoundLog {
        LogName name;
        bool is_buffer{false};
        // The least arrival number that a log behind this one may have.
        Arrival next{0};
    };
    class Sink;

    // A new log is synced before it is longer: it has its segment, and repeats what others wait
    // for.
    [[nodiscard]] std::uint64_t largest_unsynced_log() const;
    Status list_folder();
    void list_buffer();
    Status load_checkpoint();
    Status begin();
    // Takes nothing if the segment has no usable index.
    [[nodiscard]] IndexReplay replay_index_of(
        const FoundLog& log,
        File& file,
        const std::function<bool(const IndexedFrame&)>& on_frame) const;
    // Zero where that cannot be said.
    [[nodiscard]] Arrival first_arrival(const FoundLog& log) const;
    // Both succeed if the file alone is unusable: the group is loaded without it.
    Status leave(const FoundLog& log, const Error& why);
    Status leave(const FoundLog& log, EventKind kind, std::string reason);
    // Sets `patch` for a file that can only be read; see LogFile::patch.
    [[nodiscard]] Result<std::shared_ptr<File>> open_log(const FoundLog& log,
                                                         std::shared_ptr<const Patch>& patch) const;
    Status load_log(const FoundLog& log);
    // For a file that has no file header of the store, so no frame was read from it.
    Status dismiss(const FoundLog& log, const ScanResult& scan);
    Status finish_log(Segment& log, const ScanResult& scan, File& file);
    // Makes the uncommitted tail of a segment durable, and its name.
    Status sync_found(const LogFile& log, const ScanResult& scan, File& file);
    // Moves the file from `folder` to a quarantine name in the group's folder. If that fails, the
    // file is skipped.
    void set_aside(const std::string& folder, const std::string& file_name, const ScanResult& scan);
    [[nodiscard]] Status move_to_disk(const std::string& from, const std::string& to);
    [[nodiscard]] std::string folder_of(const FoundLog& log) const;
    [[nodiscard]] std::string path_of(const FoundLog& log) const {
        return join(folder_of(log), log_name(log.name));
    }

    // Merges the logs that were collected, in arrival order.
    void feed_collected();
    // Whether the checkpoint lists the arrival number, which ascends from call to call.
    [[nodiscard]] bool take_listed(Arrival arrival);
    // A compacted write buffer lacks the disposes of evicted instances. Their values must go before
    // its samples are fed, which would evict alive instances in their place.
    void make_room();
    void restore_claim(Arbiter::Candidate sample);
    void feed(std::size_t at);
    // From `begin` to `end` of what was collected; they stand in one log.
    // What feed() does with each of them, at once; false where they may differ: nothing was done.
    [[nodiscard]] bool feed_together(std::size_t begin, std::size_t end);
    void finish_writers();
    void finish_unread();

    const Patches& patches_;
    bool& folders_synced_;  // shared by the loaders of one store
    Group& group_;
    Out* out_{nullptr};          // of the step being done
    bool any_set_aside_{false};  // of the logs read since begin()
    bool folder_synced_{false};
    std::set<std::string> told_;  // files that an event named
    bool begun_{false};
    std::size_t next_log_{0};
    std::vector<FoundLog> found_;
    std::vector<DirectoryEntry> listing_;  // of the folder
    std::set<std::string> skipped_;      // left in place: unreadable, misplaced, or we only look on
    std::vector<UnreadSegment> unread_;  // skipped or quarantined
    std::map<Guid, std::uint32_t> next_segment_;
    Checkpoint checkpoint_;  // covers nothing if the group has none
    Collected collected_;
};

}  // namespace durability::store
