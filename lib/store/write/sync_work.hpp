// The content of a sync job: files to sync, deferred file operations, and the watermarks that
// wait for both.
#pragma once

#include "store/log/chore.hpp"
#include "store/log/log_file.hpp"
#include "store/log/recent_file.hpp"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace durability::store {

// The watermarks of a group, and the events that are reported with them.
struct Uncommitted {
    GroupHandle group{0};
    std::vector<Committed::Mark> marks;
    std::vector<Event> reports;
};

struct SyncWork {
    struct Item {
        LogId log{0};
        std::uint64_t serial{0};
        GroupHandle group{0};
        std::shared_ptr<File> file;
        std::uint64_t length{0};
        SequenceNumber through;  // of the log's writer
        bool backed{false};      // recent.log takes a copy instead
        Status outcome{};
    };
    // New names in it; without them its files are not to be found after a power cut.
    struct Folder {
        GroupHandle group{0};
        std::string path;
        Status outcome{};
    };

    FileSystem* files{nullptr};
    std::vector<std::shared_ptr<Lease>> leases;
    std::vector<bool> has_group;  // by handle: the group waits for this job
    std::vector<Item> items;
    RecentFile::Part recent;
    Status recent_outcome{};
    std::vector<Folder> folders;
    std::vector<Chore> chores;
    std::shared_ptr<File> records;
    std::uint64_t records_size{0};
    Status records_outcome{};
    std::set<std::uint64_t> record_tickets;
    std::vector<Uncommitted> uncommitted;
    std::vector<GroupHandle> healing;
    // The first error of each group in this job.
    std::map<GroupHandle, Error> failed;
    std::set<GroupHandle> lost_folders;  // whose folder could not be synced
    Arrival next_arrival{0};             // when it began: its marks are about what arrived before

    [[nodiscard]] bool is_empty() const {
        return items.empty() && folders.empty() && chores.empty() && !records;
    }
};

// Touches only files, so any thread may call it.
void run_sync(SyncWork& work);

}  // namespace durability::store
