#include "store/log/chore.hpp"

#include "store/log/layout.hpp"

#include <algorithm>
#include <tuple>

namespace durability::store {
namespace {

struct Performer {
    FileSystem& files;

    Status operator()(const Chore::Write& step) const {
        auto file = files.open(step.path, OpenMode::create);
        if (!file) return tl::unexpected(std::move(file.error()));
        Status done{};
        if (!step.content.empty()) done = (*file)->write(0, step.content);
        if (done && step.sync) done = (*file)->sync();
        return done;
    }
    Status operator()(const Chore::Sync& step) const { return step.file->sync(); }
    Status operator()(const Chore::Rename& step) const { return files.rename(step.from, step.to); }
    Status operator()(const Chore::PutAway& step) const {
        const auto entries = files.list(step.folder);
        if (!entries) return tl::unexpected(entries.error());
        const auto is_taken = [&](const std::string& name) {
            return std::ranges::find(*entries, name, &DirectoryEntry::name) != entries->end();
        };
        for (const DirectoryEntry& entry : *entries) {
            if (!awaits_repair(entry.name) || !parse_log_name(name_before(entry.name))) continue;
            const std::string target = free_repaired_name(entry.name, is_taken);
            auto done = files.rename(join(step.folder, entry.name), join(step.folder, target));
            if (!done) return done;
        }
        return {};
    }
    Status operator()(const Chore::Remove& step) const {
        auto done = files.remove(step.path);
        if (!done && done.error().code == Errc::not_found) return {};
        return done;
    }
    Status operator()(const Chore::SyncDirectory& step) const {
        return files.sync_directory(step.path);
    }
    Status operator()(const Chore::RemoveFolder& step) const {
        std::ignore = files.remove_directory(step.path);
        return {};
    }
    Status operator()(const Chore::RemoveAll& step) const {
        return remove_folder(files, step.path);
    }
    Status operator()(const Chore::Copy& step) const { return step.copy->go_on(files); }
};

}  // namespace

void add_replacement(std::vector<Chore::Step>& steps,
                     const std::string& folder,
                     std::string_view name,
                     Buffer content,
                     bool durable) {
    const std::string path = join(folder, name);
    std::string temporary = path + std::string(layout::temporary_suffix);
    steps.emplace_back(Chore::Write{temporary, std::move(content), durable});
    steps.emplace_back(Chore::Rename{std::move(temporary), path});
}

Status carry_out(FileSystem& files, const std::vector<Chore::Step>& steps) {
    std::vector<std::string> beside;
    for (const Chore::Step& step : steps) {
        if (const auto* write = std::get_if<Chore::Write>(&step)) beside.push_back(write->path);
        auto done = std::visit(Performer{files}, step);
        if (done) {
            if (const auto* renamed = std::get_if<Chore::Rename>(&step))
                std::erase(beside, renamed->from);
            continue;
        }
        // The next start would remove them; trying now frees the space a full disk needs.
        for (const std::string& path : beside) {
            if (path.ends_with(layout::temporary_suffix)) std::ignore = files.remove(path);
        }
        return done;
    }
    return {};
}

}  // namespace durability::store
