#include "store/repair/repair.hpp"

#include "store/log/folders.hpp"
#include "store/recovery/format_check.hpp"
#include "store/recovery/record_salvage.hpp"
#include "store/repair/group_repair.hpp"

#include <algorithm>
#include <deque>

namespace durability::store {
namespace {

using Entries = std::vector<DirectoryEntry>;

class Repairer {
  public:
    explicit Repairer(LoadedStore& store) : store_(store) {}

    // Before recovery, which then finds what the quarantined write-ahead logs held.
    Status repair_write_ahead_logs();
    // `entries` are those of the disk folder, after recovery.
    Status repair_records(const Entries& entries);
    Status repair_groups(const Entries& entries, const OnWork& on_work);
    // For the logs that recovery has quarantined; it has replayed them too.
    Status put_away_write_ahead_logs(const Entries& entries);
    RepairReport report;

  private:
    Status repair_record_file(const std::string& name, const RecordFile::Table& present);
    Status repair_write_ahead_log(const std::string& name, bool is_replayed);
    Status look_at_folder(const std::string& folder, bool served);
    Status leave(const std::string& path, const Error& why);
    Status put_away(const std::string& folder, const std::string& name, RepairedFile& file);

    LoadedStore& store_;
    const std::string& directory_{store_.options.disk_directory};
    const bool dry_run_{store_.segments.is_read_only()};
};

Status Repairer::repair_groups(const Entries& entries, const OnWork& on_work) {
    // Numbers from the ceiling on were never given out, as far as the records can be trusted with
    // that.
    const bool damaged = std::ranges::any_of(entries, [](const DirectoryEntry& entry) {
        return is_set_aside(entry.name) && name_before(entry.name) == layout::records;
    });
    const Arrival ceiling = store_.arrivals.ceiling();
    std::deque<GroupRepair> repairs;
    WorkProgress work;
    for (const auto& group : store_.groups) {
        const auto bytes =
            repairs.emplace_back(store_, *group, ceiling > 0 && !damaged ? ceiling : max_arrival)
                .measure();
        if (!bytes) return tl::unexpected(bytes.error());
        work.total += *bytes;
    }
    for (const auto& group : store_.groups) {
        if (auto done = repairs.front().read(on_work, work); !done) return done;
        if (auto done = repairs.front().write(); !done) return done;
        repairs.front().add_reports(report.files);
        repairs.pop_front();
        if (auto done = look_at_folder(group->folder, true); !done) return done;
    }
    // Folders without usable metadata: nobody can say what their samples are.
    for (const auto& [name, kind] : entries) {
        const std::string path = join(directory_, name);
        if (kind != FileKind::directory || !parse_group_folder(name) ||
            store_.groups.is_taken(path))
            continue;
        if (auto done = look_at_folder(path, false); !done) return done;
    }
    return {};
}

bool is_quarantined_write_ahead_log(const DirectoryEntry& entry) {
    return entry.kind == FileKind::regular && awaits_repair(entry.name) &&
           name_before(entry.name) == layout::recent;
}

Status Repairer::repair_write_ahead_logs() {
    const auto entries = store_.files.list(directory_);
    if (!entries) return tl::unexpected(entries.error());
    for (const DirectoryEntry& entry : *entries) {
        if (!is_quarantined_write_ahead_log(entry)) continue;
        if (auto done = repair_write_ahead_log(entry.name, false); !done) return done;
    }
    return {};
}

Status Repairer::put_away_write_ahead_logs(const Entries& entries) {
    for (const DirectoryEntry& entry : entries) {
        const std::string path = join(directory_, entry.name);
        if (!is_quarantined_write_ahead_log(entry) ||
            std::ranges::count(report.files, path, &RepairedFile::path) > 0)
            continue;
        if (auto done = repair_write_ahead_log(entry.name, true); !done) return done;
    }
    return {};
}

Status Repairer::repair_write_ahead_log(const std::string& name, bool is_replayed) {
    const std::string path = join(directory_, name);
    const auto found =
        salvage_write_ahead_log(store_.files, directory_, path, dry_run_ || is_replayed);
    if (!found) return leave(path, found.error());
    RepairedFile& file = report.files.emplace_back();
    file.path = path;
    file.found = *found;
    file.action = RepairAction::replaced;
    file.reason = "its intact records were returned to their topics";
    return put_away(directory_, name, file);
}

// What cannot be read is named; the rest is repaired.
Status Repairer::leave(const std::string& path, const Error& why) {
    if (!is_unreadable(why)) return tl::unexpected(why);
    RepairedFile& file = report.files.emplace_back();
    file.path = path;
    file.reason = why.text();
    return {};
}

// Metadata and checkpoints, and in a folder that is not served everything.
Status Repairer::look_at_folder(const std::string& folder, bool served) {
    const auto entries = store_.files.list(folder);
    if (!entries) return leave(folder, entries.error());
    for (const DirectoryEntry& entry : *entries) {
        const bool aside = awaits_repair(entry.name);
        const std::string_view before = aside ? name_before(entry.name) : entry.name;
        const bool small = before == layout::meta || before == layout::checkpoint;
        if (entry.kind != FileKind::regular || (!aside && !small) || (served && !small)) continue;
        const std::string path = join(folder, entry.name);
        std::string reason = "the folder's metadata is lost, and no whole log has it";
        if (!aside) {
            // Whether the file can be used is asked, not what is in it.
            const auto scan = scan_path(store_.files, path, [](auto, auto, auto) { return true; });
            if (!scan && !is_unreadable(scan.error())) return tl::unexpected(scan.error());
            if (scan && scan->verdict == TailVerdict::clean) continue;
            if (!scan) reason = scan.error().text();
        }
        RepairedFile& file = report.files.emplace_back();
        file.path = path;
        file.reason = reason;
        if (!served) continue;
        file.action = RepairAction::replaced;
        file.reason = before == layout::meta ? "restored from a log" : "rebuilt from the logs";
        if (auto done = put_away(folder, entry.name, file); !done) return done;
    }
    return {};
}

Status Repairer::put_away(const std::string& folder, const std::string& name, RepairedFile& file) {
    if (dry_run_) return {};
    const auto moved = add_suffix(store_.files, folder, name, layout::repaired_suffix);
    if (!moved) return tl::unexpected(moved.error());
    file.moved_to = *moved;
    return store_.files.sync_directory(folder);
}

Status Repairer::repair_records(const Entries& entries) {
    // A dry run has not opened records.log, which comes before the quarantined ones in `entries`.
    RecordFile::Table scanned;
    const RecordFile::Table& present = dry_run_ ? scanned : store_.records.table();
    for (const auto& [name, kind] : entries) {
        if (kind != FileKind::regular) continue;
        if (dry_run_ && name == layout::records) {
            const auto scan = scan_path(store_.files, join(directory_, name), record_sink(scanned));
            if (!scan && !is_unreadable(scan.error())) return tl::unexpected(scan.error());
            if (scan && (scan->verdict == TailVerdict::clean || scan->verdict == TailVerdict::torn))
                continue;
            scanned.clear();
        } else if (!awaits_repair(name) || name_before(name) != layout::records) {
            continue;
        }
        if (auto done = repair_record_file(name, present); !done) return done;
    }
    return {};
}

Status Repairer::repair_record_file(const std::string& name, const RecordFile::Table& present) {
    const std::string path = join(directory_, name);
    const auto opened = store_.files.open(path, OpenMode::read_only);
    if (!opened) return leave(path, opened.error());
    RecordFile::Table table;
    const auto result = salvage(**opened, record_sink(table));
    if (!result) return leave(path, result.error());
    RepairedFile& file = report.files.emplace_back();
    file.path = path;
    file.bytes = result->file_size;
    file.unreadable = result->unreadable;
    file.found = table.size();
    if (result->verdict == HeaderVerdict::newer) {
        file.reason = newer_format_text(result->header.version);
        return {};
    }
    for (const auto& [found, value] : table) {
        // The daemon made itself another identity when it lost the old one; and the store's own
        // numbers are above the old ones already.
        const bool is_daemons =
            found.first == RecordKind::store ||
            (found.first == RecordKind::identity && !survives_salvage(found.first, found.second));
        const auto now = present.find(found);
        RecordFile::Key key = found;
        // The service decides between a publisher's record and one that it has made since.
        const bool is_publisher = record_type(key.first, key.second) == RecordType::publisher;
        if (is_publisher) key.second.front() = letter_of(RecordType::repaired);
        if (is_daemons || (now != present.end() && (!is_publisher || now->second == value)))
            continue;
        ++file.added;
        if (dry_run_) continue;
        if (auto done = store_.records.set(key.first, key.second, value); !done) return done;
    }
    if (auto done = dry_run_ ? Status{} : store_.records.sync(); !done) return done;
    file.already = file.found - file.added;
    file.action = file.added > 0 ? RepairAction::restored : RepairAction::nothing_added;
    return put_away(directory_, name, file);
}

}  // namespace

std::string_view name(RepairAction action) {
    switch (action) {
        case RepairAction::restored:
            return "restored";
        case RepairAction::nothing_added:
            return "nothing to add";
        case RepairAction::replaced:
            return "replaced";
        case RepairAction::left:
            return "left";
    }
    return "?";
}

bool RepairReport::remains() const {
    return std::ranges::any_of(
        files, [](const RepairedFile& file) { return file.action == RepairAction::left; });
}

Result<RepairReport> repair(FileSystem& files,
                            const RepairOptions& options,
                            std::vector<Completion>& out,
                            const OnWork& on_work) {
    LoadedStore store(files, {});
    store.options.disk_directory = options.directory;
    store.options.limits.sample_size = largest_sample;
    store.options.limits.open_files = 0;  // no sample is read from the store
    store.options.key_finders = options.key_finders;
    if (options.dry_run) store.segments.set_read_only();
    Status done = options.dry_run ? Status{} : store.lock.lock(options.directory);
    if (done) done = check_formats(files, store.options, store.reporter, out);
    Repairer repairer(store);
    if (done) done = repairer.repair_write_ahead_logs();
    if (done) done = store.recovery.recover({}, out);
    if (done && !options.dry_run) done = store.records.sync();
    if (!done) return tl::unexpected(done.error());
    const auto entries = files.list(options.directory);
    if (!entries) return tl::unexpected(entries.error());
    done = repairer.put_away_write_ahead_logs(*entries);
    if (done) done = repairer.repair_records(*entries);
    if (done) done = repairer.repair_groups(*entries, on_work);
    if (!done) return tl::unexpected(done.error());
    return std::move(repairer.report);
}

}  // namespace durability::store
