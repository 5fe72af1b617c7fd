// The tables of writers and logs, and the bound on open files.
#include "store/group_meta.hpp"
#include "store/store_core.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <tuple>
#include <utility>

namespace durability::store {

Safety StoreCore::safety_for(const Group& group) const {
    if (!group.on_disk()) return Safety::written;
    return options.sync == SyncPolicy::none ? Safety::none : Safety::synced;
}

SourceWriter* StoreCore::find_writer(Group& group, const Guid& guid) {
    const auto found = group.by_guid.find(guid);
    return found == group.by_guid.end() ? nullptr : &group.writers[found->second];
}

WriterIndex StoreCore::obtain_writer(Group& group, const Guid& guid) {
    if (group.last_writer < group.writers.size()) {
        const SourceWriter& last = group.writers[group.last_writer];
        if (last.in_use && last.guid == guid) return group.last_writer;
    }
    const auto [at, added] = group.by_guid.try_emplace(guid, 0);
    if (added) {
        if (group.free_writers.empty()) {
            at->second = static_cast<WriterIndex>(group.writers.size());
            group.writers.emplace_back();
        } else {
            at->second = group.free_writers.back();
            group.free_writers.pop_back();
        }
        SourceWriter& writer = group.writers[at->second];
        const std::uint32_t own_history = writer.history;
        writer = SourceWriter{};
        writer.guid = guid;
        const auto live = group.live_writers.find(guid);
        if (live != group.live_writers.end() && live->second.qos)
            writer.policies.set(*live->second.qos, {});
        if (const auto taken = group.taken_segments.find(guid); taken != group.taken_segments.end())
            writer.next_segment = taken->second;
        if (group.meta.contract.scope != ContractScope::topic) {
            // A free place keeps its (empty) history; a new place gets a new one.
            if (at->second < group.histories.size()) {
                writer.history = own_history;
            } else {
                writer.history = static_cast<std::uint32_t>(group.histories.size());
                group.histories.push_back(std::make_unique<History>(group.meta.key.keyed));
            }
        }
    }
    group.last_writer = at->second;
    return at->second;
}

void StoreCore::forget_writer(Group& group, WriterIndex index) {
    SourceWriter& writer = group.writers[index];
    if (writer.retired) --retired_writers;
    group.by_guid.erase(writer.guid);
    const std::uint32_t history = writer.history;
    writer = SourceWriter{};
    writer.history = history;
    writer.in_use = false;
    group.free_writers.push_back(index);
}

History& StoreCore::history_of(Group& group, const SourceWriter& writer) {
    return *group.histories[writer.history];
}

LogId StoreCore::add_log(std::unique_ptr<Log> log) {
    if (!free_logs.empty()) {
        const LogId id = free_logs.back();
        free_logs.pop_back();
        logs[id] = std::move(log);
        return id;
    }
    logs.push_back(std::move(log));
    return static_cast<LogId>(logs.size() - 1);
}

void StoreCore::release_log(LogId id) {
    Log& log = *logs[id];
    Group& group = *groups[log.group];
    // Few: the other lists are only read by take_listed().
    std::erase(open_logs, id);
    std::erase(settling_logs, id);
    std::erase(group.writers[log.writer].logs, id);
    if (rewrite && rewrite->log == id) abandon_rewrite();
    group.unsafe_bytes -= log.file.pending_bytes();
    unsafe_bytes -= log.file.pending_bytes();
    usage_of(group).files -= log.file.size();
    change_frames(log, [&] { log.live_bytes = log.sample_bytes = 0; });
    logs[id].reset();
    free_logs.push_back(id);
}

Status StoreCore::remove_log_file(LogId id) {
    Log& log = *logs[id];
    if (log.file.exists()) {
        auto done = files.remove(log.file.path());
        if (!done && done.error().code != Errc::not_found) return done;
    }
    release_log(id);
    return {};
}

// Of the open logs that wait for a sync, those that were used longest ago. The store waits for
// them, so they are synced at the same time.
void StoreCore::sync_open_logs(std::size_t count) {
    std::vector<LogId> waiting;
    std::ranges::copy_if(open_logs, std::back_inserter(waiting), [this](LogId id) {
        // Of two syncs of a file only the first says that it failed.
        return logs[id]->file.waits_for_sync() && !logs[id]->in_job;
    });
    std::ranges::sort(waiting, {}, [this](LogId id) { return logs[id]->file.last_used; });
    waiting.resize(std::min(count, waiting.size()));
    std::vector<Status> outcomes(waiting.size());
    files.for_each(waiting.size(), [&](std::size_t i) {
        const LogFile& log = logs[waiting[i]]->file;
        outcomes[i] = log.file->sync();
        if (outcomes[i] && !log.is_named()) outcomes[i] = files.sync_directory(log.folder());
    });
    for (std::size_t i = 0; i < waiting.size(); ++i) {
        Log& log = *logs[waiting[i]];
        if (outcomes[i]) {
            change_pending(log, [&] { log.file.on_synced(log.file.size()); });
            log.file.set_named();
        } else {
            log.file.on_sync_failed();
            failures.emplace_back(log.group, std::move(outcomes[i].error()));
        }
    }
}

void StoreCore::make_room_for_open_file() {
    const std::size_t most = std::max<std::size_t>(8, options.limits.open_files);
    if (open_logs.size() < most / 2) return;
    // One that is not synced has to stay open until it is, or a failure could go unnoticed.
    const auto clean_ones = [this] {
        return std::partition(open_logs.begin(), open_logs.end(), [this](LogId id) {
            return logs[id]->file.waits_for_sync();
        });
    };
    auto clean = clean_ones();
    if (clean == open_logs.end()) {
        if (open_logs.size() < most) return;  // the next job syncs them
        sync_open_logs(most / 4);
        clean = clean_ones();
    }
    // Every open log was looked at, so a good part of them is closed.
    const auto count = std::min(open_logs.end() - clean, static_cast<std::ptrdiff_t>(most / 8));
    const auto kept = open_logs.end() - count;
    std::ranges::nth_element(clean, kept, open_logs.end(), std::greater{}, [this](LogId id) {
        return logs[id]->file.last_used;
    });
    for (auto id = kept; id != open_logs.end(); ++id)
        logs[*id]->file.file.reset();
    open_logs.erase(kept, open_logs.end());
}

Status StoreCore::ensure_open(Log& log) {
    log.file.last_used = ++use_counter;
    if (log.file.file) return {};
    if (!log.file.exists()) return fail(Errc::internal, "open " + log.file.path() + ": never made");
    make_room_for_open_file();
    if (rewrite && logs[rewrite->log].get() == &log) {
        // Its name may lead to the new file already.
        log.file.file = rewrite->source;
    } else {
        auto file =
            files.open(log.file.path(), read_only ? OpenMode::read_only : OpenMode::read_write);
        if (!file) return tl::unexpected(std::move(file.error()));
        log.file.file = std::move(*file);
    }
    const SourceWriter& writer = groups[log.group]->writers[log.writer];
    for (const LogId id : writer.logs) {
        if (logs[id].get() == &log) open_logs.push_back(id);
    }
    return {};
}

bool StoreCore::has_failed(const SourceWriter& writer) const {
    return std::ranges::any_of(
        writer.logs, [this](LogId id) { return logs[id]->file.failed() && !logs[id]->doomed; });
}

Log* StoreCore::take_listed(LogId id, bool Log::*flag) {
    Log* const log = logs[id].get();
    return log != nullptr && std::exchange(log->*flag, false) ? log : nullptr;
}

void StoreCore::touch_batch(LogId id) {
    Log& log = *logs[id];
    if (log.in_batch) return;
    log.in_batch = true;
    batch_logs.push_back(id);
    if (log.touched) return;
    log.touched = true;
    touched_logs.push_back(id);
}

void StoreCore::mark_dirty(LogId id) {
    Log& log = *logs[id];
    if (log.dirty || !log.file.waits_for_sync()) return;
    log.dirty = true;
    dirty_logs.push_back(id);
}

void StoreCore::seal(SourceWriter& writer) {
    writer.has_active = false;
}

std::uint64_t StoreCore::segment_bytes(const Group& group) const {
    if (group.on_disk()) return options.segment_bytes;
    // There is little room: what is replaced is to go with its whole log, without a copy.
    constexpr std::uint64_t part_of_log = 32;
    return std::min(options.segment_bytes,
                    std::max(options.compaction_floor, memory_limit() / part_of_log));
}

LogId StoreCore::active_log(Group& group, WriterIndex index, Out& out, std::uint64_t size) {
    SourceWriter& writer = group.writers[index];
    if (writer.has_active) {
        const LogId id = writer.logs.back();
        const Log& log = *logs[id];
        // One that repeats older ones goes on until these are synced: the next would repeat it all
        // again.
        const std::uint64_t end = log.file.end() + (group.on_disk() ? 0 : size);
        if (log.file.failed() || end < segment_bytes(group) || !log.copies.empty()) return id;
        // What the next one's marks speak about is in a file.
        flush_batch(out);
        if (log.file.failed()) return id;
        seal(writer);
        consider(id);
    }
    // While a topic is healed its files take what is written, as far as known.
    if (!group.degraded || group.healing) {
        // The next segment's marks must not be on disk before the samples they speak about: what is
        // not yet safe stands in both, and counts once (LOG-FORMAT.md, section 6).
        const std::vector<UnsafeFrame> unsafe = unsafe_originals(writer.logs, Lacking::own_sync);
        std::uint64_t offset = 0;
        auto made = create_log(group, index, unsafe, offset);
        if (made) {
            Log& log = *logs[*made];
            for (const UnsafeFrame& frame : unsafe) {
                log.copies.emplace_back(frame.arrival, offset + frame.lead);
                change_frames(log, [&] { log.sample_bytes += frame.bytes.size() - frame.lead; });
                offset += frame.bytes.size();
            }
            return *made;
        }
        degrade(group, made.error(), out);
    }
    // What arrives waits in memory until the group is healed.
    LogFile file(group.folder, {writer.guid, writer.next_segment++}, safety_for(group));
    file.fail_from_start();
    const LogId id =
        add_log(std::make_unique<Log>(std::move(file), group.handle, index, next_serial++));
    writer.logs.push_back(id);
    writer.has_active = true;
    return id;
}

Buffer StoreCore::log_front(const Group& group,
                            const LogName& name,
                            const WriterPolicies& policies,
                            std::uint32_t salt) {
    Buffer front;
    FileHeader header;
    header.writer = name.writer;
    header.group = group.hash;
    header.segment = name.segment;
    header.salt = salt;
    encode_file_header(header, front);
    encode_group_frame(group.meta, front);
    policies.encode(front);
    salt_frames(std::span(front).subspan(file_header_size), salt);
    return front;
}

Result<LogId> StoreCore::create_log(Group& group,
                                    WriterIndex index,
                                    const std::vector<UnsafeFrame>& content,
                                    std::uint64_t& content_offset) {
    SourceWriter& writer = group.writers[index];
    LogFile file(group.folder, {writer.guid, writer.next_segment}, safety_for(group));
    const std::uint32_t salt = new_salt();
    Buffer front = log_front(group, file.name(), writer.policies, salt);
    if (writer.known.has_open_holes() && !content.empty()) {
        // A power cut may leave the content without the marks behind it.
        const std::size_t at = front.size();
        const UnsafeFrame lowest = std::ranges::min(content, {}, &UnsafeFrame::number);
        encode_marks(writer.known.below(lowest.number), front);
        salt_frames(std::span(front).subspan(at), salt);
    }
    content_offset = front.size();
    // Behind the content: whoever reads that a number is known has read the sample too.
    Buffer frames;
    for (const UnsafeFrame& frame : content) {
        const std::size_t at = frames.size();
        frames.insert(frames.end(), frame.bytes.begin(), frame.bytes.end());
        salt_frames(std::span(frames).subspan(at), frame.salt);
    }
    encode_marks(writer.known, frames);
    // An older segment may say otherwise.
    if (!writer.logs.empty()) encode_expiry({writer.retired, writer.expires, writer.delay}, frames);
    salt_frames(frames, salt);

    if (auto made = make_folder(group); !made) return tl::unexpected(std::move(made.error()));
    make_room_for_open_file();
    auto handle = files.open(file.path(), OpenMode::create);
    if (!handle) return tl::unexpected(std::move(handle.error()));
    const std::uint64_t size = front.size() + frames.size();
    Status done = (*handle)->write(0, front);
    if (done) done = (*handle)->write(front.size(), frames);
    if (!done) {
        std::ignore = files.remove(file.path());
        return tl::unexpected(std::move(done.error()));
    }

    // Nothing below can fail. Older segments are only given up by work that first syncs this one,
    // because it says what they knew.
    file.adopt_written(salt, front.size(), std::move(frames));
    file.file = std::move(*handle);
    file.last_used = ++use_counter;
    const LogId id =
        add_log(std::make_unique<Log>(std::move(file), group.handle, index, next_serial++));
    ++writer.next_segment;
    writer.logs.push_back(id);
    writer.has_active = true;
    open_logs.push_back(id);
    usage_of(group).files += size;
    group.unsafe_bytes += logs[id]->file.pending_bytes();
    unsafe_bytes += logs[id]->file.pending_bytes();
    mark_dirty(id);
    note_new_name(group);
    return id;
}

// With the first log. What is acknowledged waits for the metadata too: both are of the next job.
Status StoreCore::make_folder(Group& group) {
    if (group.has_folder) return {};
    if (auto made = files.make_directory(group.folder); !made) return made;
    group.has_folder = group.work.make_folder = group.work.meta = true;
    want_work(group);
    return {};
}

void StoreCore::note_new_name(Group& group) {
    if (!group.on_disk() || group.folder_dirty) return;
    group.folder_dirty = true;
    dirty_folders.push_back(group.handle);
}

}  // namespace durability::store
