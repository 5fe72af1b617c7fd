// Turns a replaced state into a version: compares it with its replacement, copies it in slices or
// links its segment, and has a sync job make the file durable. Until then the topic's segments keep
// the state's frames, also while the disk refuses the version.
#pragma once

#include "store/read/fingerprint.hpp"
#include "store/read/version_list.hpp"
#include "store/tables/quota.hpp"
#include "store/tables/takeovers.hpp"
#include "store/write/sync_work.hpp"
#include "store/write/write_buffer.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace durability::store {

// Each piece of a version's samples has at least this size, unless it is the last.
inline constexpr std::uint64_t smallest_version_piece = 256U << 10U;

struct VersionSaverParts : StoreContext {
    const RecordFile& records_;
    const DirectoryLock& lock_;
    const StoreClock& clock_;
    VersionTable& versions_;
    Takeovers& takeovers_;
    Quota& quota_;
    WriteBuffer& buffer_;
};

class VersionSaver : private VersionSaverParts {
  public:
    using Entries = std::vector<SampleIndex::Entry>;
    // Gets the version's number, or why there is none.
    using Done = std::function<void(const Result<std::uint64_t>& number, Out& out)>;
    // Refuses a put for that error, so that the state stays.
    using Unsaved = std::function<void(const Error& error)>;

    explicit VersionSaver(const VersionSaverParts& parts) : VersionSaverParts(parts) {}

    // Call it after each command, and after a group is loaded.
    void save_takeovers(Out& out);
    void save_succeeded(const SaveVersion& command, Out& out);
    // Before a put with that content replaces the samples of all writers but `staying`.
    // `on_unsaved`, if given, is called if an intact state cannot be saved.
    void save_before_put(const std::string& topic,
                         const std::set<Guid>& staying,
                         const Result<std::shared_ptr<Snapshot>>& put,
                         Unsaved on_unsaved,
                         Out& out);
    // Before the group gets `next`, if that merges the histories of its nodes beyond its depth.
    void save_before_merge(const Group& group, const Contract& next, Out& out);
    void save_pinned(const std::string& topic, Done done, Out& out);

    // Reserves the space of a planned version, gives it its number, and creates its temporary file.
    [[nodiscard]] Result<VersionWriter> create_file(const StoredVersion& version,
                                                    const VersionSummary& summary,
                                                    const TopicDescription& description);
    // Makes such a file durable, once the caller has ended it.
    void save_written(const StoredVersion& version,
                      VersionSummary summary,
                      VersionWriter file,
                      Done done);

    // Whether the group's files must stay as they are, because a version is not durable yet.
    [[nodiscard]] bool holds(const Group& group) const {
        return versions_.is_saving(group.meta.key.topic) || takeovers_.has_any(group.handle);
    }
    // By topic, why a version waits for retry().
    [[nodiscard]] std::map<std::string, Error> refusals() const;
    void retry();
    // Gives up the topic's versions that wait, for a purge of the whole topic.
    void cancel_refused(const std::string& topic);
    [[nodiscard]] bool work_due() const { return !copying_.empty(); }
    // Compares or copies about a megabyte.
    void do_slice(Out& out);
    void add_work(SyncWork& job);
    // The topics for which a save has ended since the last call.
    [[nodiscard]] std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

  private:
    struct Save {
        // What replaces the samples of `replaced`. Empty: the state is saved in any case.
        std::optional<Fingerprint> successor{};
        std::set<Guid> replaced{};
        std::set<Guid> heirs{};  // the writers of `successor`, unless that is a put
        // See SourceWriter::state_since. Empty: that of the youngest writer.
        std::optional<WallTime> since{};
        VersionSummary summary{};
        bool is_pinned{false};
        Done done{};
        Unsaved on_unsaved{};
        const StoredVersion* version{nullptr};
        std::shared_ptr<Snapshot> state{};
        std::optional<Fingerprint> values{};  // of `state`
        std::optional<Snapshot> uncopied{};   // of `state`, while the file is open
        VersionWriter file{};
        SampleIndex::Entry first{};     // of `state`
        std::uint64_t first_serial{0};  // of that sample's segment
        std::uint64_t linked_bytes{0};  // 0: all of the state is copied
    };
    using Wanted = std::function<bool(const SourceWriter&, const SampleIndex::Entry&)>;

    // The wanted samples of the topic's loaded groups on disk, and of its maps in memory.
    [[nodiscard]] Entries entries_of(const std::string& topic, const Wanted& is_wanted) const;
    [[nodiscard]] Result<std::shared_ptr<Snapshot>> snapshot_of(const std::string& topic,
                                                                Entries entries) const;
    // Whether the writer has samples that become a version, and that no version has yet. With
    // `tries_again`, also if such a version was given up.
    [[nodiscard]] bool needs_version(const Group& group,
                                     const SourceWriter& writer,
                                     bool tries_again = false) const;
    // Memory if all of the samples are there.
    [[nodiscard]] StorageKind storage_of(const Entries& state) const;
    // Whether the sample's publisher has crashed on this machine since the boot.
    [[nodiscard]] bool is_of_crash(const SampleIndex::Entry& entry) const;
    void enqueue(const std::string& topic, Entries state, std::shared_ptr<Save> save, Out& out);
    [[nodiscard]] static bool is_repeated(const Save& save);
    [[nodiscard]] std::vector<SourceWriter*> writers_of(const std::string& topic,
                                                        const std::set<Guid>& guids) const;
    // A new version takes the place of older ones with its values, and keeps what they knew.
    void inherit_summary(Save& save) const;
    void count_wear(const Save& save);
    // The segment that has the state's first sample and little else, if a version may take it over.
    [[nodiscard]] const Segment* linkable_segment(const Save& save) const;
    [[nodiscard]] Status add_linked_payload(Save& save, Snapshot& uncopied, const Segment& segment);
    [[nodiscard]] Status begin_file(Save& save);
    [[nodiscard]] std::string temporary_path(const StoredVersion& version) const;
    [[nodiscard]] bool may_wait(const Save& save, const Error& error) const;
    void give_up(const Save& save,
                 const std::string& topic,
                 Arrival newest,
                 StorageKind storage,
                 const Error& error);
    void finish(const std::shared_ptr<Save>& save, const Status& outcome, Out& out);

    std::deque<std::shared_ptr<Save>> copying_;                     // the first is at work
    std::deque<std::shared_ptr<Save>> written_;                     // they wait for a sync job
    std::vector<std::pair<std::shared_ptr<Save>, Error>> refused_;  // they wait for retry()
    std::set<std::string> changed_;
};

}  // namespace durability::store
