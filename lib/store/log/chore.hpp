// Work on files that has to wait for the disk: writing a file beside and renaming it, removing what
// a list on disk has made superfluous. It is done by whoever runs the SyncJob, after the files of
// the same job were synced; the store goes on meanwhile and hears of the outcome. Knows no groups
// and no logs.
#pragma once

#include "store/api/commands.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/folders.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

struct Chore {
    // These four add a step each; see folders.hpp and FileSystem for what the steps do.
    void replace(const std::string& path, Buffer content, bool durable) {
        steps.emplace_back([path, durable, bytes = std::move(content)](FileSystem& files) {
            return write_and_rename(files, path, bytes, durable);
        });
    }
    void remove(const std::string& path) {
        steps.emplace_back([path](FileSystem& files) { return remove_if_present(files, path); });
    }
    void sync(const std::shared_ptr<File>& file) {
        steps.emplace_back([file](FileSystem& /*files*/) { return file->sync(); });
    }
    void sync_directory(const std::string& path) {
        steps.emplace_back([path](FileSystem& files) { return files.sync_directory(path); });
    }
    // One step after the other until one fails.
    [[nodiscard]] Status carry_out(FileSystem& files) const {
        for (const auto& step : steps) {
            if (auto result = step(files); !result) return result;
        }
        return {};
    }

    // Not begun when a file or folder of this group could not be synced: `done` hears why.
    std::optional<GroupHandle> group;
    std::vector<GroupHandle> further_groups;  // the same, of a chore that is about several
    // They run on another thread, so each owns what it refers to.
    std::vector<std::function<Status(FileSystem&)>> steps;
    std::function<void(const Status& outcome, std::vector<Completion>& out)> done;
    Status outcome{};
};

}  // namespace durability::store
