// The puts in progress. Each is staged, compared with the topic's content, and then committed by a
// sync job, one at a time.
#pragma once

#include "store/maintenance/version_saver.hpp"
#include "store/operations/topic_replacement.hpp"
#include "store/read/snapshot_comparison.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>

namespace durability::store {

struct PutTableParts : TopicReplacementParts {
    ArrivalCounter& counter_;
    RecordFile& records_;
    GroupHealth& health_;
    Committer& committer_;
    GroupLifecycle& lifecycle_;
    WriteBuffer& buffer_;
    VersionSaver& saver_;
};

class PutTable : private PutTableParts {
  public:
    explicit PutTable(const PutTableParts& parts) : PutTableParts(parts) {}

    void begin(BeginPut command);
    void add(const PutSamples& command, Out& out);
    void commit(CommitPut command, Out& out);
    // Does nothing to a put whose commit was asked for.
    void abort(std::uint64_t id);
    void abort_all();

    // A put is being compared; do_slice() does about a megabyte of that.
    [[nodiscard]] bool work_due() const;
    void do_slice(Out& out);
    // Continues the puts whose topics are no longer being loaded or removed.
    void resume_deferred(Out& out);
    // Adds the sync of a finished segment, or the commit of a put. It must come before the groups'
    // own work, because a commit waits for a job without any.
    void add_work(SyncWork& job, Out& out);
    // By topic, why the folders of an ended put wait for retry().
    [[nodiscard]] std::map<std::string, Error> refusals() const;
    void retry();
    // A put has begun to save the state that it replaces, and is not finished.
    [[nodiscard]] bool is_replacing() const;

  private:
    enum class Stage : std::uint8_t {
        staging,
        deferred,  // until a group of its topic is loaded or removed
        comparing,
        waiting,  // for a job
        committing
    };
    // How far a commit has come.
    enum class Reached : std::uint8_t {
        nothing,
        withdrawn,
        unknown,  // only the next start can tell whether the put has taken effect
        moved     // the put has taken effect, and its files are in place
    };
    // The folders of an ended put, after a failed sync. Its topic's groups count as being replaced.
    struct Leftover {
        std::function<Status(FileSystem&)> remove;
        std::optional<Error> refusal{};  // of the last attempt; nothing: the next job tries
    };
    struct Put {
        Put(const StagedPutParts& parts, BeginPut command) : staged(parts, std::move(command)) {}
        StagedPut staged;
        Stage stage{Stage::staging};
        Status outcome{};  // of syncing its segments, and of saving the replaced state
        CommitPut request{};
        std::vector<GroupHandle> pinned{};                 // the groups that get samples
        std::unique_ptr<SnapshotComparison> comparison{};  // while comparing
        std::set<Guid> left_out{};                         // see writers_to_leave_out()
        std::optional<TopicReplacement> replacement{};     // while committing
        bool has_saved{false};  // the state that it replaces was given to the VersionSaver
    };

    void proceed(Put& put, Out& out);
    [[nodiscard]] Result<std::shared_ptr<Snapshot>> snapshot_of(StagedPut& staged) const;
    // The writers whose samples the service purges if the rest equals the put: displaced ones, and
    // ended ones that precede the live writers' newest sample, if the put is too small for them.
    [[nodiscard]] std::set<Guid> writers_to_leave_out(const Put& put) const;
    // The topic's revision without the samples that the service purges after an equal put.
    [[nodiscard]] Revision revision_after(const Put& put) const;
    [[nodiscard]] bool begin_comparing(Put& put);
    [[nodiscard]] bool must_defer(const Put& put) const;
    void prepare(Put& put, Out& out);
    // Nothing: the put goes on.
    [[nodiscard]] std::optional<Result<PutOutcome::Kind>> judge(Put& put, TopicReplacement& change);
    [[nodiscard]] Status open_groups(Put& put, Out& out);
    // Whether the topic's groups have no file operations pending. The error says why waiting cannot
    // help.
    [[nodiscard]] Result<bool> is_quiet(Put& put) const;
    // False until the state that the put replaces is a durable version, or needs none.
    [[nodiscard]] bool save_replaced(Put& put, const TopicReplacement& change, Out& out);
    void add_commit(Put& put, SyncWork& job, Out& out);
    // Runs in a sync job.
    static Status commit_folders(const PutFolders& folders, FileSystem& files, Reached& reached);
    void end_commit(Put& put, const Status& outcome, Reached reached, Out& out);
    void add_leftovers(SyncWork& job);
    void set_being_replaced(const std::string& topic, bool is_being_replaced);
    // Answers, and destroys `put`.
    void finish(Put& put, const Result<PutOutcome::Kind>& kind, Out& out);

    std::map<std::uint64_t, std::unique_ptr<Put>> puts_;  // by id
    std::map<std::string, Leftover> leftovers_;           // by topic
};

}  // namespace durability::store
