#include "store/write/sync_work.hpp"

namespace durability::store {
namespace {

// A chore fails with the first of its groups whose sync has failed.
Status carry_out(const Chore& chore, const SyncWork& work) {
    auto failed = chore.group ? work.failed.find(*chore.group) : work.failed.end();
    for (const GroupHandle handle : chore.further_groups) {
        if (failed == work.failed.end()) failed = work.failed.find(handle);
    }
    if (failed != work.failed.end()) return tl::unexpected(failed->second);
    return chore.carry_out(*work.files);
}

}  // namespace

void run_sync(SyncWork& work) {
    FileSystem& files = *work.files;
    if (work.recent.file) work.recent_outcome = RecentFile::write(files, work.recent);
    std::vector<SyncWork::Item*> to_sync;
    for (SyncWork::Item& item : work.items) {
        item.backed = item.backed && work.recent_outcome;
        if (!item.backed) to_sync.push_back(&item);
    }
    if (to_sync.size() > 1) {
        for (const SyncWork::Item* item : to_sync)
            item->file->prepare_sync();
    }
    files.for_each(to_sync.size(),
                   [&](std::size_t i) { to_sync[i]->outcome = to_sync[i]->file->sync(); });
    for (const SyncWork::Item& item : work.items) {
        if (!item.outcome) work.failed.try_emplace(item.group, item.outcome.error());
    }
    files.for_each(work.folders.size(), [&](std::size_t i) {
        work.folders[i].outcome = files.sync_directory(work.folders[i].path);
    });
    for (const SyncWork::Folder& folder : work.folders) {
        if (folder.outcome) continue;
        work.failed.try_emplace(folder.group, folder.outcome.error());
        work.lost_folders.insert(folder.group);
    }
    if (work.records) work.records_outcome = work.records->sync();
    // Chores go by names, which must not lead to what another process has there.
    const bool ours = work.chores.empty() || std::ranges::all_of(work.leases, &Lease::is_in_place);
    // No two are about the same group.
    files.for_each(work.chores.size(), [&](std::size_t i) {
        Chore& chore = work.chores[i];
        chore.outcome = ours ? carry_out(chore, work)
                             : Status(fail(Errc::io, "the folder is not in its place"));
    });
}

}  // namespace durability::store
