// Decides how long saved versions stay, and carries out the operator's requests about them. That
// covers rotation, expiry, listing, pinning and purging.
#pragma once

#include "store/maintenance/version_mover.hpp"
#include "store/maintenance/version_saver.hpp"
#include "store/operations/unpin_log.hpp"

#include <set>
#include <string>
#include <vector>

namespace durability::store {

struct VersionKeeperParts : StoreContext {
    const RecordFile& records_;
    const DirectoryLock& lock_;
    const StoreClock& clock_;
    VersionTable& versions_;
    VersionSaver& saver_;
    VersionMover& mover_;
    UnpinLog& unpins_;
};

class VersionKeeper : private VersionKeeperParts {
  public:
    explicit VersionKeeper(const VersionKeeperParts& parts) : VersionKeeperParts(parts) {}

    void ask(AskVersions command, Out& out);
    // Carries out the requests whose topics are no longer being loaded or saved.
    void resume_waiting(Out& out);
    // Lists are answered without the versions that wait for the disk.
    void on_slow_disk(Out& out);

    // The topic may have surplus versions.
    void review(const std::string& topic) { to_review_.insert(topic); }
    // Removes surplus versions, once the state that has displaced them is durable. No sync job may
    // be running, and no put may wait for its commit.
    void rotate();
    // Removes the unpinned versions that have outlived max_age or cleanup_delay.
    void expire();
    void add_work(SyncWork& job);

  private:
    using Changed = Result<std::vector<TopicVersion>>;
    struct Unanswered {
        AskVersions command;
        Changed changed;
    };

    [[nodiscard]] bool must_wait(const std::string& topic) const;
    void execute(const AskVersions& command, Out& out);
    void pin_current(const AskVersions& command, Out& out);
    // Pins the command's version if it is intact. An unpin deletes one that is corrupt.
    [[nodiscard]] Changed change_named(const AskVersions& command, Out& out);
    [[nodiscard]] Changed set_pinned(const AskVersions& command, std::uint64_t number, Out& out);
    [[nodiscard]] Changed unpin_all(const AskVersions& command, Out& out);
    [[nodiscard]] Changed purge(const AskVersions& command, Out& out);
    [[nodiscard]] bool is_purged(const StoredVersion& version, const AskVersions& command) const;
    // False if the topic has to be reviewed again.
    [[nodiscard]] bool remove_surplus(const std::string& topic);
    // Answers after the next sync job, if files were changed.
    void conclude(const AskVersions& command, Changed changed, Out& out);
    void answer(const AskVersions& command, Changed changed, Out& out) const;

    std::vector<AskVersions> waiting_;
    std::vector<Unanswered> unsynced_;
    std::set<std::string> to_review_;
};

}  // namespace durability::store
