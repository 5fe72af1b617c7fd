#include "store/maintenance/version_mover.hpp"

#include "store/read/topics.hpp"

#include <algorithm>
#include <tuple>

namespace durability::store {
namespace {

Status copy_and_sync(FileSystem& files, const std::string& from, const std::string& to) {
    const auto source = files.open(from, OpenMode::read_only);
    const auto target = source ? files.open(to, OpenMode::create) : source;
    if (!target) return tl::unexpected(target.error());
    Buffer piece(1U << 20U);
    for (std::uint64_t offset = 0;; offset += piece.size()) {
        const auto size = (*source)->read(offset, piece);
        if (!size) return tl::unexpected(size.error());
        if (auto done = (*target)->write(offset, ByteView(piece).first(*size)); !done) return done;
        if (*size < piece.size()) return (*target)->sync();
    }
}

}  // namespace

bool VersionMover::is_due(const StoredVersion& version) const {
    const auto stays_on_disk = [](const Group* group) {
        return group->on_disk() && group->meta.storage == StorageKind::disk;
    };
    return version.storage == StorageKind::memory && version.is_saved && !version.is_damaged &&
           !lock_.is_lost() && !failed_.contains({version.topic, version.name.number}) &&
           std::ranges::any_of(groups_of_topic(groups_, version.topic), stays_on_disk);
}

bool VersionMover::is_moving(const std::string& topic) const {
    return std::ranges::any_of(versions_.of(topic),
                               [this](const StoredVersion& one) { return is_due(one); });
}

void VersionMover::add_work(SyncWork& job) {
    if (versions_.bytes(StorageKind::memory) == 0) return;
    // Reserving space removes only versions on disk, which leaves both loops valid.
    for (const auto& [topic, versions] : versions_.all()) {
        for (const StoredVersion& version : versions) {
            if (!is_due(version)) continue;
            if (quota_.reserve_version(StorageKind::disk, version.file_size).empty())
                return job.chores.push_back(plan_move(version));
            failed_.emplace(version.topic, version.name.number);
        }
    }
}

Chore VersionMover::plan_move(const StoredVersion& version) {
    const std::string to = versions_.path_of(version.name, StorageKind::disk);
    const std::string temporary = to + std::string(layout::temporary_suffix);
    Chore chore;
    chore.steps.emplace_back(
        [folder = versions_.folder(), from = versions_.path_of(version), temporary, to](
            FileSystem& files) {
            Status done = files.make_directory(folder);
            if (done) done = copy_and_sync(files, from, temporary);
            return done ? files.rename(temporary, to) : done;
        });
    chore.sync_directory(versions_.folder());
    chore.sync_directory(options_.disk_directory);
    chore.done = [this, topic = version.topic, number = version.name.number, temporary, to](
                     const Status& outcome, Out& /*out*/) {
        // The version may have expired or given way meanwhile.
        if (const StoredVersion* const moved = versions_.find(topic, number);
            moved != nullptr && outcome) {
            moved_.insert(topic);
            return versions_.set_on_disk(*moved);
        }
        failed_.emplace(topic, number);
        if (lock_.is_lost()) return;
        std::ignore = files_.remove(temporary);
        std::ignore = files_.remove(to);
    };
    return chore;
}

}  // namespace durability::store
