// Work on files that has to wait for the disk: writing a file beside and renaming it, removing what
// a list on disk has made superfluous. It is done by whoever runs the SyncJob, after the files of
// the same job were synced; the store goes on meanwhile and hears of the outcome. Knows no groups
// and no logs.
#pragma once

#include "store/api/commands.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/folder_copy.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace durability::store {

struct Chore {
    struct Write {  // made, or emptied, then written as a whole
        std::string path;
        Buffer content;
        bool sync{true};
    };
    struct Sync {
        std::shared_ptr<File> file;
    };
    struct Rename {
        std::string from;
        std::string to;
    };
    struct PutAway {  // the logs in it that were set aside count as dealt with
        std::string folder;
    };
    struct Remove {  // that it is not there is as good
        std::string path;
    };
    struct SyncDirectory {
        std::string path;
    };
    struct RemoveFolder {  // unless there is something in it; the next start tries again
        std::string path;
    };
    struct RemoveAll {  // the folder, with what the store has in it
        std::string path;
    };
    struct Copy {  // a part of it
        std::shared_ptr<FolderCopy> copy;
    };
    using Step = std::
        variant<Write, Sync, Rename, PutAway, Remove, SyncDirectory, RemoveFolder, RemoveAll, Copy>;

    // Not begun when a file or folder of this group could not be synced: `done` hears why.
    std::optional<GroupHandle> group;
    std::vector<Step> steps;
    std::function<void(const Status& outcome, std::vector<Completion>& out)> done;
    Status outcome{};
};

// The steps that replace a file as a whole (LOG-FORMAT.md, rule 2). `durable` is false for a memory
// folder, where a power cut takes everything anyway. The folder is left to be synced.
void add_replacement(std::vector<Chore::Step>& steps,
                     const std::string& folder,
                     std::string_view name,
                     Buffer content,
                     bool durable);

// One step after the other until one fails. What was written beside for nothing is removed.
[[nodiscard]] Status carry_out(FileSystem& files, const std::vector<Chore::Step>& steps);

}  // namespace durability::store
