#include "store/repair/repair.hpp"

#include "store/recovery/loaded_store.hpp"
#include "store/repair/group_repair.hpp"

#include <algorithm>
#include <memory>

namespace durability::store {
namespace {

// Anything: whether a file that holds no samples can be used is asked, not what is in it.
struct AnySink final : FrameSink {
    bool on_frame(std::uint64_t, const FrameHeader&, ByteView) override { return true; }
};

class Repairer {
  public:
    Repairer(FileSystem& files, const RepairOptions& options)
        : options_(options), store_(files, store_options(options)) {
        if (options.dry_run) store_.segments.set_read_only();
    }

    Result<RepairReport> run(Out& out, const OnWork& on_work);

  private:
    static StoreOptions store_options(const RepairOptions& options) {
        StoreOptions result;
        result.disk_directory = options.directory;
        result.limits.sample_size = largest_sample;
        result.limits.open_files = 0;  // no sample is read from the store
        result.key_finders = options.key_finders;
        return result;
    }
    Status repair_groups(const OnWork& on_work);
    Status repair_records();
    Status repair_record_file(const std::string& name, const RecordFile::Table& present);
    Status look_at_folder(const std::string& folder, bool served);
    Status leave(const std::string& path, const Error& why);
    Status put_away(const std::string& folder, const std::string& name, RepairedFile& report);
    Result<Arrival> first_unknown_arrival();

    const RepairOptions& options_;
    LoadedStore store_;
    RepairReport report_;
};

Result<RepairReport> Repairer::run(Out& out, const OnWork& on_work) {
    if (!options_.dry_run) {
        if (auto locked = store_.lock.lock_disk(); !locked) return tl::unexpected(locked.error());
    }
    if (auto done = store_.recovery.recover({}, out); !done) return tl::unexpected(done.error());
    if (auto done = repair_records(); !done) return tl::unexpected(done.error());
    if (auto done = repair_groups(on_work); !done) return tl::unexpected(done.error());
    return std::move(report_);
}

// Numbers from here on were never given out, as far as the records can be trusted with that.
Result<Arrival> Repairer::first_unknown_arrival() {
    const auto entries = store_.files.list(options_.directory);
    if (!entries) return tl::unexpected(entries.error());
    const bool damaged = std::ranges::any_of(*entries, [](const DirectoryEntry& entry) {
        return is_set_aside(entry.name) && name_before(entry.name) == layout::records;
    });
    const bool known = store_.arrivals.ceiling() > 0 && !damaged;
    return known ? store_.arrivals.ceiling() : max_arrival;
}

Status Repairer::repair_groups(const OnWork& on_work) {
    const auto bound = first_unknown_arrival();
    if (!bound) return tl::unexpected(bound.error());
    std::vector<std::unique_ptr<GroupRepair>> repairs;
    WorkProgress work;
    for (const auto& group : store_.groups) {
        repairs.push_back(std::make_unique<GroupRepair>(
            store_.files, store_.segments, store_.arrivals, *group, options_.dry_run, *bound));
        const auto bytes = repairs.back()->measure();
        if (!bytes) return tl::unexpected(bytes.error());
        work.total += *bytes;
    }
    for (std::size_t i = 0; i < repairs.size(); ++i) {
        if (auto done = repairs[i]->read(on_work, work); !done) return done;
        if (auto done = repairs[i]->write(); !done) return done;
        const auto& files = repairs[i]->files();
        report_.files.insert(report_.files.end(), files.begin(), files.end());
        repairs[i].reset();
        if (auto done = look_at_folder(store_.groups[static_cast<GroupHandle>(i)]->folder, true);
            !done)
            return done;
    }
    // Folders without usable metadata: nobody can say what their samples are.
    const auto entries = store_.files.list(options_.directory);
    if (!entries) return tl::unexpected(entries.error());
    for (const DirectoryEntry& entry : *entries) {
        const std::string path = join(options_.directory, entry.name);
        const bool served = store_.groups.is_taken(path);
        if (entry.kind != FileKind::directory || !parse_group_folder(entry.name) || served)
            continue;
        if (auto done = look_at_folder(path, false); !done) return done;
    }
    return {};
}

// What cannot be read is named; the rest is repaired.
Status Repairer::leave(const std::string& path, const Error& why) {
    if (!is_unreadable(why)) return tl::unexpected(why);
    RepairedFile report;
    report.path = path;
    report.reason = why.text();
    report_.files.push_back(std::move(report));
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
        RepairedFile report;
        report.path = join(folder, entry.name);
        if (!aside) {
            AnySink sink;
            const auto scan = scan_path(store_.files, report.path, sink);
            if (!scan && !is_unreadable(scan.error())) return tl::unexpected(scan.error());
            if (scan && scan->verdict == TailVerdict::clean) continue;
            if (!scan) report.reason = scan.error().text();
        }
        if (!served) {
            if (report.reason.empty())
                report.reason = "the folder's metadata is lost, and no whole log has it";
            report_.files.push_back(std::move(report));
            continue;
        }
        report.action = RepairAction::replaced;
        report.reason = before == layout::meta ? "restored from a log"
                                               : "what is kept was worked out from the logs";
        if (auto done = put_away(folder, entry.name, report); !done) return done;
        report_.files.push_back(std::move(report));
    }
    return {};
}

Status Repairer::put_away(const std::string& folder,
                          const std::string& name,
                          RepairedFile& report) {
    if (options_.dry_run) return {};
    const auto entries = store_.files.list(folder);
    if (!entries) return tl::unexpected(entries.error());
    const std::string target = free_repaired_name(name, [&](const std::string& wanted) {
        return std::ranges::any_of(
            *entries, [&](const DirectoryEntry& entry) { return entry.name == wanted; });
    });
    if (auto done = store_.files.rename(join(folder, name), join(folder, target)); !done)
        return done;
    report.moved_to = join(folder, target);
    return store_.files.sync_directory(folder);
}

Status Repairer::repair_records() {
    const auto entries = store_.files.list(options_.directory);
    if (!entries) return tl::unexpected(entries.error());
    RecordFile::Table present = store_.records.table();
    std::vector<std::string> damaged;
    for (const DirectoryEntry& entry : *entries) {
        if (entry.kind != FileKind::regular) continue;
        if (options_.dry_run && entry.name == layout::records) {
            RecordFile::Table table;
            RecordSink sink(table);
            const auto scanned =
                scan_path(store_.files, join(options_.directory, entry.name), sink);
            if (!scanned) return tl::unexpected(scanned.error());
            if (scanned->verdict == TailVerdict::clean || scanned->verdict == TailVerdict::torn) {
                present = std::move(table);
            } else {
                damaged.push_back(entry.name);
            }
        }
        if (awaits_repair(entry.name) && name_before(entry.name) == layout::records)
            damaged.push_back(entry.name);
    }
    for (const std::string& name : damaged) {
        if (auto done = repair_record_file(name, present); !done) return done;
        if (!options_.dry_run) present = store_.records.table();
    }
    return {};
}

Status Repairer::repair_record_file(const std::string& name, const RecordFile::Table& present) {
    RepairedFile report;
    report.path = join(options_.directory, name);
    const auto file = store_.files.open(report.path, OpenMode::read_only);
    if (!file) return leave(report.path, file.error());
    RecordFile::Table table;
    RecordSink sink(table);
    const auto result = salvage(**file, sink);
    if (!result) return leave(report.path, result.error());
    report.bytes = result->file_size;
    report.unreadable = result->unreadable;
    report.found = table.size();
    if (result->header_verdict == HeaderVerdict::newer) {
        report.reason = "written by a newer version";
        report_.files.push_back(std::move(report));
        return {};
    }
    for (const auto& [key, value] : table) {
        // The daemon made itself another identity when it lost the old one; and the store's own
        // numbers are above the old ones already.
        if (present.contains(key) || key.first == RecordKind::store ||
            key.first == RecordKind::identity) {
            ++report.already;
            continue;
        }
        ++report.added;
        if (options_.dry_run) continue;
        if (auto done = store_.records.set(key.first, key.second, value); !done) return done;
    }
    if (!options_.dry_run) {
        if (auto done = store_.records.sync(); !done) return done;
    }
    report.action = report.added > 0 ? RepairAction::restored : RepairAction::nothing_added;
    if (auto done = put_away(options_.directory, name, report); !done) return done;
    report_.files.push_back(std::move(report));
    return {};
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
    return Repairer(files, options).run(out, on_work);
}

}  // namespace durability::store
