// Repair of one group: the damaged logs in its folder, what of them belongs to the history, and the
// files that say so. Private to repair.cpp.
#pragma once

#include "store/log/salvage.hpp"
#include "store/recovery/loaded_store.hpp"
#include "store/repair/repair.hpp"
#include "store/tables/instances.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::store {

class GroupRepair {
  public:
    // `store` is recovered; it is not to be used for anything else afterwards, because it does not
    // hear of what is added. No arrival number from `unknown_arrival` on was given out.
    GroupRepair(LoadedStore& store, Group& group, Arrival unknown_arrival)
        : store_(store), group_(group), unknown_arrival_(unknown_arrival) {}

    // Bytes that read() will read.
    [[nodiscard]] Result<std::uint64_t> measure();
    // Reads the damaged logs and decides; changes nothing.
    Status read(const OnWork& on_work, WorkProgress& work);
    // Writes what read() decided, renames the damaged files.
    Status write();
    void add_reports(std::vector<RepairedFile>& reports) const;

  private:
    enum class Fate : std::uint8_t {
        already,  // there, or replaced by what came later
        listed,   // its frame is in a log that is whole: only the list has to name it
        added
    };
    struct Found {
        SampleIndex::Entry entry;
        std::uint64_t offset{0};
        std::size_t run{0};  // of frames that follow each other
        std::optional<InstanceKey> key{};
        Fate fate{Fate::already};
        [[nodiscard]] bool belongs() const { return fate != Fate::already; }
    };
    struct Source {
        std::string name;  // of the file
        LogName log;
        std::shared_ptr<File> file;
        std::uint32_t salt{0};
        std::vector<Found> samples;
        std::optional<ExpiryFrame> expiry;  // the last one that is whole
        WriterPolicies policies;            // likewise
        bool in_place{false};  // damaged so that the daemon did not know it for its own
        bool exact{false};     // the checkpoint was written while the file was whole
        Arrival as_of{0};      // up to which the checkpoint then speaks about its samples
        RepairedFile report;
        [[nodiscard]] bool is_refused() const { return !report.reason.empty(); }
    };
    // Frames of good logs that have an arrival number in question: their log and sequence number.
    using WholeFrames = std::map<Arrival, std::pair<LogName, SequenceNumber>>;
    // A frame to be copied.
    struct Piece {
        SampleIndex::Entry entry;
        File* file{nullptr};
        std::uint32_t salt{0};
        std::uint64_t offset{0};
    };
    struct NewLog {
        LogName name;
        std::vector<Piece> pieces;
        Buffer back;  // the frames behind them
    };
    class Sink;

    Status read_source(Source& source, const OnWork& on_work, WorkProgress& work);
    static Status leave(Source& source, const Error& why);
    [[nodiscard]] std::string refusal(const FoundHeader& front,
                                      const Source& source,
                                      bool other_topic) const;
    [[nodiscard]] Result<WholeFrames> find_whole_frames() const;
    void judge(const WholeFrames& whole);
    // As the newest segment of the writer says, whether that is whole or damaged.
    [[nodiscard]] const WriterPolicies& policies_of(const Guid& guid) const;
    void retain_all();
    // Calls `visit` with each sample that comes back, and its source.
    template <class Visit>
    void visit_returning(Visit visit) const {
        for (const Source& source : sources_) {
            for (const Found& found : source.samples) {
                if (found.belongs()) visit(source, found);
            }
        }
    }

    Status write_history();
    // The list of the group as it is, which says that the damaged logs were not read.
    Status write_interim_list();
    Status write_final_list();
    Status write_list(const Checkpoint& list);
    // Adds the logs that a writer needs; `entries` are those of the folder.
    void plan_logs(const Guid& guid,
                   const std::vector<DirectoryEntry>& entries,
                   std::vector<NewLog>& logs) const;
    // What a log ends with that is the last segment of its writer.
    [[nodiscard]] Buffer end_of_writer(const LogName& log, const NumberSet& known) const;
    Status write_log(NewLog log);
    static Status copy_frames(const std::vector<Piece>& pieces,
                              File& target,
                              std::uint32_t salt,
                              std::uint64_t& size);

    LoadedStore& store_;
    Group& group_;
    Arrival unknown_arrival_;
    std::vector<Source> sources_;
    Checkpoint checkpoint_;         // covers nothing if the group has none
    std::set<Arrival> retained_;    // before the repair
    std::set<Arrival> final_list_;  // after it
    Arrival as_of_{0};              // the greatest arrival number in the group's files
};

}  // namespace durability::store
