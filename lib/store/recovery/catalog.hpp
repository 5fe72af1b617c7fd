// Recovery of one group: its logs, in arrival order, through the retention rule. Rules and the
// table of cases: lib/store/LOG-FORMAT.md, section 6.
#pragma once

#include "store/log/checkpoint.hpp"
#include "store/log/recent_file.hpp"
#include "store/tables/arrival_counter.hpp"
#include "store/tables/evictor.hpp"
#include "store/tables/store_context.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::store {

struct RecoveryParts : StoreContext {
    RecentFile& recent_;
    ArrivalCounter& arrivals_;
    CompactionQueue& queue_;
    Evictor& evictor_;
};

class GroupLoader : private RecoveryParts {
  public:
    GroupLoader(const RecoveryParts& parts, bool& folders_synced, Group& group)
        : RecoveryParts(parts), folders_synced_(folders_synced), group_(group) {}

    [[nodiscard]] const Group& group() const { return group_; }

    // Reads the next log; true when the group is complete. After an error the group is not to be
    // used. Errors: version (a file of a newer format), io.
    Result<bool> step(Out& out);
    // All of it at once.
    Status load(Out& out);

  private:
    // Samples that were read and are not in the index yet.
    struct Collected {
        std::vector<SampleIndex::Entry> entries;
        std::vector<WallTime> received;
        std::vector<std::optional<InstanceKey>> keys;  // of a topic with key
    };
    struct FoundLog {
        LogName name;
        std::string file_name;
        // The least arrival number that a log behind this one may have.
        Arrival next{0};
    };
    class Sink;

    // A new log is synced before it is longer: it has its segment, and repeats what others wait
    // for.
    [[nodiscard]] std::uint64_t largest_unsynced_log() const;
    void reset();
    Status list_folder();
    Status load_checkpoint();
    Status begin();
    // Zero where that cannot be said.
    [[nodiscard]] Arrival first_arrival(const FoundLog& found) const;
    // Both succeed: the group is loaded without the file.
    Status leave(const std::string& file_name, const Error& why);
    Status leave(const std::string& file_name, EventKind kind, std::string reason);
    Status load_log(const FoundLog& found);
    Status finish_log(LogId id, const ScanResult& scan, File& file);
    // That of the folder, and those in it: once, however many logs need it.
    Status sync_names();
    Status set_aside(const std::string& file_name, const ScanResult& scan);
    Status cut_tail(const std::string& path, const ScanResult& scan, File& file);
    // Merges the logs that were collected, in arrival order.
    void feed_collected();
    // The same as soon as nothing that is still to be read can come in between: a large log need
    // not be collected as a whole.
    void feed_early();
    void feed(std::size_t at);
    // From `begin` to `end` of what was collected; they stand in one log.
    // What feed() does with each of them, at once; false where they may differ: nothing was done.
    [[nodiscard]] bool feed_together(std::size_t begin, std::size_t end);
    void finish_writers();

    bool& folders_synced_;  // shared by the loaders of one store
    Group& group_;
    Out* out_{nullptr};          // of the step being done
    bool any_set_aside_{false};  // of the logs read since begin()
    bool folder_synced_{false};
    std::set<std::string> told_;  // files that an event named
    bool begun_{false};
    std::size_t next_log_{0};
    std::vector<FoundLog> found_;
    std::set<std::string> names_;    // of everything in the folder
    std::set<std::string> skipped_;  // left in place: unreadable, misplaced, or we only look on
    std::map<Guid, std::uint32_t> next_segment_;
    std::set<Guid> with_others_;  // writers of files that are there and not served
    std::optional<Checkpoint> checkpoint_;
    std::size_t checkpoint_at_{0};
    Arrival last_fed_{0};
    Arrival waiting_{0};  // the greatest that older logs have in collected_
    Collected collected_;
    std::vector<std::size_t> runs_;  // where in collected_ the samples of each log begin
};

}  // namespace durability::store
