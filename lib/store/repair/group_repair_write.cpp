// The writing half of a group's repair. At every moment the files amount to the history as it was,
// or as it will be:
//
//   1. a list of what is retained now, which leaves out what the new logs bring (needed when the
//      list in force would let some of it in and some not)
//   2. each log beside, synced, renamed; its samples count as soon as a list names them
//   3. the list with everything that comes back: from here on it is retained
//   4. the damaged files get the name that says that they were dealt with
//
// Cut off before the end, the next repair finds the damaged files under their old names.
#include "store/log/folders.hpp"
#include "store/repair/group_repair.hpp"
#include "store/write/segment_writer.hpp"

#include <algorithm>
#include <span>
#include <tuple>

namespace durability::store {

Status GroupRepair::copy_frames(const std::vector<Piece>& pieces,
                                File& target,
                                std::uint32_t salt,
                                std::uint64_t& size) {
    constexpr std::size_t copy_size = 1U << 20U;
    Buffer bytes;
    for (const Piece& piece : pieces) {
        // Header and body as they are, but for the salt; padding carries nothing and may be damaged
        // too.
        const std::size_t body =
            sample_fixed_size + optional_size(piece.entry.flags) + piece.entry.payload_size;
        bytes.resize(bytes.size() + frame_size(body));
        const auto frame = std::span(bytes).last(frame_size(body));
        const auto got = piece.file->read(piece.offset, frame.first(frame_header_size + body));
        if (!got) return tl::unexpected(got.error());
        if (*got != frame_header_size + body)
            return fail(Errc::io, "the file became shorter while it was read");
        salt_frames(frame, piece.salt ^ salt);
        if (bytes.size() < copy_size && &piece != &pieces.back()) continue;
        if (auto done = target.write(size, bytes); !done) return done;
        size += bytes.size();
        bytes.clear();
    }
    return {};
}

Status GroupRepair::write_interim_list() {
    Checkpoint list = group_.unread.checkpoint(as_of_, {retained_.begin(), retained_.end()});
    for (UnreadSegment& segment : list.unread) {
        for (const Source& source : sources_) {
            if (source.log == segment.name && !source.is_refused()) segment.is_quarantined = true;
        }
    }
    return write_list(list);
}

Status GroupRepair::write_final_list() {
    Checkpoint list = group_.unread.checkpoint(as_of_, {});
    std::erase_if(list.unread, [this](const UnreadSegment& segment) {
        return std::ranges::none_of(sources_, [&](const Source& source) {
            return source.log == segment.name && source.is_refused();
        });
    });
    // What is listed and was not found may be in a file that is left.
    std::set<Arrival> arrivals;
    if (!list.unread.empty()) arrivals.insert(list.retained.begin(), list.retained.end());
    for (const Source& source : sources_) {
        for (const Found& found : source.samples)
            arrivals.erase(found.entry.arrival);
    }
    arrivals.insert(final_list_.begin(), final_list_.end());
    list.retained.assign(arrivals.begin(), arrivals.end());
    list.is_partial = !list.unread.empty();
    return write_list(list);
}

Status GroupRepair::write_list(const Checkpoint& list) {
    return replace_file(store_.files,
                        group_.folder,
                        layout::checkpoint,
                        encode_checkpoint(list, group_.hash),
                        true);
}

void GroupRepair::plan_logs(const Guid& guid,
                            const std::vector<DirectoryEntry>& entries,
                            std::vector<NewLog>& logs) const {
    const SourceWriter* const writer = find_writer(group_, guid);
    NumberSet known = writer != nullptr ? writer->known : NumberSet{};
    bool all_known = true;
    std::map<std::uint32_t, std::vector<Piece>> added;  // by segment
    visit_returning([&](const Source& source, const Found& found) {
        if (source.log.writer != guid) return;
        all_known = all_known && known.contains(found.entry.number);
        known.insert(found.entry.number);
        if (found.fate == Fate::added)
            added[source.log.segment].push_back(
                {found.entry, source.file.get(), source.salt, found.offset});
    });
    std::uint32_t last = added.empty() ? 0 : added.rbegin()->first;
    std::uint32_t unused = 1;
    for (const DirectoryEntry& entry : entries) {
        const bool aside = is_set_aside(entry.name);
        const auto log = parse_log_name(aside ? name_before(entry.name) : entry.name);
        if (!log || log->writer != guid) continue;
        if (!aside) last = std::max(last, log->segment);
        unused = std::max(unused, log->segment + 1);
    }
    for (auto& [segment, pieces] : added) {
        const LogName name{guid, segment};
        logs.push_back(
            {name, std::move(pieces), segment == last ? end_of_writer(name, known) : Buffer{}});
    }
    // The last segment of a writer says which numbers are not to be stored again.
    if (!added.contains(last) && writer != nullptr && !all_known)
        logs.push_back({{guid, unused}, {}, end_of_writer({guid, unused}, known)});
}

Buffer GroupRepair::end_of_writer(const LogName& log, const NumberSet& known) const {
    Buffer back;
    encode_marks(known, back);
    // The damaged file was the last to say whether the writer is gone; else the store knows.
    for (const Source& source : sources_) {
        if (source.log != log || !source.expiry) continue;
        encode_expiry(*source.expiry, back);
        return back;
    }
    const SourceWriter* const writer = find_writer(group_, log.writer);
    if (writer != nullptr && writer->retired) encode_expiry(writer->expiry(), back);
    return back;
}

// Merges the pieces with the log of that name, if there is one. Beside, synced, renamed, the folder
// synced.
Status GroupRepair::write_log(NewLog log) {
    FileSystem& files = store_.files;
    const std::string path = join(group_.folder, log_name(log.name));
    std::vector<Piece> pieces;
    const auto there = files.open(path, OpenMode::read_only);
    if (!there && there.error().code != Errc::not_found) return tl::unexpected(there.error());
    if (there) {
        const auto on_sample = [&](std::uint64_t offset, const SampleFrame& frame) {
            pieces.push_back({entry_of(frame, offset), there->get(), 0, offset});
        };
        const auto scanned = scan_file(**there, sample_sink(on_sample));
        if (!scanned) return tl::unexpected(scanned.error());
        for (Piece& piece : pieces)
            piece.salt = scanned->header.salt;
    }
    pieces.insert(pieces.end(), log.pieces.begin(), log.pieces.end());
    sort_by_arrival(pieces, [](const Piece& piece) { return piece.entry.arrival; });

    const std::string temporary = path + std::string(layout::temporary_suffix);
    auto target = files.open(temporary, OpenMode::create);
    if (!target) return tl::unexpected(target.error());
    const std::uint32_t salt = new_salt();
    const Buffer front = segment_front(group_, log.name, policies_of(log.name.writer), salt);
    std::uint64_t size = front.size();
    Status done = (*target)->write(0, front);
    if (done) done = copy_frames(pieces, **target, salt, size);
    encode_commit({size + log.back.size(), size + log.back.size()}, log.back);
    salt_frames(log.back, salt);
    if (done) done = (*target)->write(size, log.back);
    if (done) done = (*target)->sync();
    if (done) done = files.rename(temporary, path);
    if (done) return files.sync_directory(group_.folder);
    std::ignore = files.remove(temporary);  // else the next start does
    return done;
}

// Steps 1 to 3.
Status GroupRepair::write_history() {
    std::set<Guid> writers;
    bool exact = true;
    visit_returning([&](const Source& source, const Found& /*found*/) {
        writers.insert(source.log.writer);
        exact = exact && source.exact;
    });
    if (writers.empty()) {
        final_list_ = retained_;
        const auto is_repaired = [](const Source& source) { return !source.is_refused(); };
        const bool changes = sources_.empty() || std::ranges::any_of(sources_, is_repaired);
        return changes ? write_final_list() : Status{};
    }
    const auto entries = store_.files.list(group_.folder);
    if (!entries) return tl::unexpected(entries.error());
    std::vector<NewLog> logs;
    for (const Guid& writer : writers)
        plan_logs(writer, *entries, logs);
    // Logs that only hold marks come after all samples.
    std::stable_partition(
        logs.begin(), logs.end(), [](const NewLog& log) { return !log.pieces.empty(); });
    if (auto done = exact ? Status{} : write_interim_list(); !done) return done;
    for (NewLog& log : logs) {
        if (auto done = write_log(std::move(log)); !done) return done;
    }
    return write_final_list();
}

Status GroupRepair::write() {
    if (store_.segments.is_read_only() || (sources_.empty() && group_.unread.missing() == 0))
        return {};
    // A damaged file under its own name makes room first, as the daemon would have had it.
    for (Source& source : sources_) {
        if (!source.in_place || source.is_refused()) continue;
        const auto moved = quarantine(store_.files, group_.folder, source.name);
        if (!moved) return tl::unexpected(moved.error());
        source.name = moved->substr(group_.folder.size() + 1);
    }
    if (auto done = write_history(); !done) return done;
    for (Source& source : sources_) {
        if (source.is_refused()) continue;
        const auto moved =
            add_suffix(store_.files, group_.folder, source.name, layout::repaired_suffix);
        if (!moved) return tl::unexpected(moved.error());
        source.report.moved_to = *moved;
    }
    return store_.files.sync_directory(group_.folder);
}

}  // namespace durability::store
