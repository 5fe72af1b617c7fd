// Appending: duplicates, the retention rule, frames, marks.
#include "store/store_core.hpp"
#include "store/writer_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <span>
#include <tuple>

namespace durability::store {
namespace {

// Arrival numbers are set aside in blocks, so that they go on above the greatest ever used whatever
// was lost with the files that held it.
constexpr std::uint64_t arrival_block = 1U << 20U;

// The writer itself has delivered the sample. One with a persistence GUID does so under another
// GUID.
bool is_first_hand(const Group& group, const AppendBatch::Entry& entry) {
    if (entry.must_be_newest || entry.transport_number != entry.meta.id.number) return false;
    if (entry.transport_writer == entry.meta.id.writer) return true;
    const auto live = group.live_writers.find(entry.meta.id.writer);
    return live != group.live_writers.end() && live->second.is_matched;
}

}  // namespace

Event StoreCore::event_of(EventKind kind, Fields fields) const {
    Event event;
    event.kind = kind;
    event.fields = std::move(fields);
    event.wall = wall.time_since_epoch();
    return event;
}

void StoreCore::report(Out& out, EventKind kind, Fields fields) const {
    out.push_back(StoreEvent{event_of(kind, std::move(fields))});
}

void StoreCore::reserve_arrivals(std::size_t count) {
    // Early, so that the disk has half a block's time to take the record.
    if (next_arrival + count + arrival_block / 2 <= arrival_ceiling) return;
    arrival_ceiling = next_arrival + count + arrival_block;
    Buffer key{'a'};
    Buffer value(8);
    for (unsigned i = 0; i < 8; ++i) {
        value[i] = static_cast<std::uint8_t>(arrival_ceiling >> (8 * i));
    }
    // A disk that refuses this refuses the samples too, and they are what is reported. Until it
    // works again the numbers are only as safe as the frames that hold them.
    std::ignore = records.set(RecordKind::store, std::move(key), std::move(value));
}

void StoreCore::append(const AppendBatch& batch, Out& out) {
    reserve_arrivals(batch.entries().size());
    std::vector<GroupHandle> with_rejects;
    std::set<GroupHandle> overfull;
    const std::span<const AppendBatch::Entry> entries(batch.entries());
    for (std::size_t i = 0; i < entries.size();) {
        const std::size_t count = std::max<std::size_t>(1, entries[i].joined);
        const auto some = entries.subspan(i, count);
        i += count;
        const GroupHandle handle = some.front().group;
        if (!groups.contains(handle)) continue;
        const HeldUpName name{handle, some.front().transport_writer};
        if (some.front().kind == AppendBatch::Kind::begin) {
            held_up.erase(name);
            continue;
        }
        if (!held_up.empty() && held_up.contains(name)) continue;  // it comes again
        Group& group = *groups[handle];
        const bool had_rejects = group.rejected_in_batch > 0;
        if (!take(group, some, out)) {
            if (group.deferred.bytes() > options.limits.uncommitted_bytes / 4)
                overfull.insert(handle);
            continue;
        }
        if (!had_rejects && group.rejected_in_batch > 0) with_rejects.push_back(handle);
        note_mark(group, name.second, some.back().transport_number);
    }
    write_due_marks(out);
    flush_batch(out);
    std::sort(with_rejects.begin(), with_rejects.end());
    with_rejects.erase(std::unique(with_rejects.begin(), with_rejects.end()), with_rejects.end());
    for (const GroupHandle handle : with_rejects) {
        Group& group = *groups[handle];
        report(out,
               EventKind::SampleRejected,
               {{"topic", group.meta.key.topic},
                {"count", std::to_string(group.rejected_in_batch)},
                {"limit", std::string(group.reject_reason)}});
        group.rejected_in_batch = 0;
    }
    for (const GroupHandle handle : overfull)
        WriterChanges(*this, out).stop_deferring(*groups[handle]);
}

bool StoreCore::take(Group& group, std::span<const AppendBatch::Entry> entries, Out& out) {
    if (!group.deferred.empty()) {
        group.deferred.add(entries);
        return false;
    }
    const AppendBatch::Entry& entry = entries.back();
    if (entry.kind == AppendBatch::Kind::mark) {
        const auto known = group.by_guid.find(entry.transport_writer);
        if (known == group.by_guid.end()) return true;
        SourceWriter& writer = group.writers[known->second];
        writer.passed = std::max(writer.passed, entry.transport_number);
        settle_number(group, known->second, entry.transport_number);
        return true;
    }
    const SequenceNumber number = entry.meta.id.number;
    const bool is_set = entries.size() > 1;
    if (!is_set && (number.value < 1 || number > max_sequence_number)) return true;
    const WriterIndex index = obtain_writer(group, entry.meta.id.writer);
    if (!(is_set ? store_set(group, index, entries, out) : store_sample(group, index, entry, out)))
        return false;
    if (group.writers[index].known.has_open_holes() && is_first_hand(group, entry))
        settle_number(group, index, number);
    return true;
}

void StoreCore::note_detour(Group& group,
                            WriterIndex index,
                            const AppendBatch::Entry& entry,
                            Out& out) {
    SourceWriter& writer = group.writers[index];
    if (is_first_hand(group, entry) || writer.known.has_open_holes()) return;
    const SequenceNumber settled =
        std::min(std::max(writer.known.greatest(), writer.passed), max_sequence_number);
    if (previous(entry.meta.id.number) <= settled) return;
    writer.known.open_holes_above(settled);
    write_marks(group, index, out);
}

void StoreCore::settle_number(Group& group, WriterIndex index, SequenceNumber number) {
    NumberSet& known = group.writers[index].known;
    if (!known.has_open_holes()) return;
    known.settle(number);
    if (!known.has_open_holes()) due_marks.emplace(group.handle, index);
}

void StoreCore::write_due_marks(Out& out) {
    for (const auto& [handle, index] : due_marks) {
        Group& group = *groups[handle];
        Buffer marks;
        encode_marks(group.writers[index].known, marks);
        const LogId id = log_for(group, index, marks.size(), out);
        Log& log = *logs[id];
        Buffer& frames = log.file.batch();
        frames.insert(frames.end(), marks.begin(), marks.end());
        // Counted as dead, so that the log of a writer that always loses is compacted too.
        change_frames(log, [&] { log.sample_bytes += marks.size(); });
        consider(id);
    }
    due_marks.clear();
}

void StoreCore::note_mark(Group& group, const Guid& writer, SequenceNumber number) {
    // Samples of one writer come in rows; beyond a few writers a second mark for one is cheaper
    // than searching for the first.
    constexpr std::ptrdiff_t reach = 16;
    auto mark = group.waiting.rbegin();
    const auto end = mark + std::min(reach, std::ssize(group.waiting));
    for (; mark != end; ++mark) {
        if (mark->transport_writer != writer) continue;
        mark->through = std::max(mark->through, number);
        return;
    }
    if (group.waiting.empty()) waiting_groups.push_back(group.handle);
    group.waiting.push_back({group.handle, writer, number});
}

bool StoreCore::take_room(const Group& group, std::uint64_t size) {
    std::uint64_t& room = group.on_disk() ? disk_room : memory_room;
    if (size > room) {
        if (group.on_disk()) {
            look_at_disk();
        } else {
            look_at_memory();
        }
    }
    if (size > room) return false;
    room -= size;
    return true;
}

Error StoreCore::no_room(const Group& group) const {
    if (!group.on_disk())
        return {Errc::io, ENOSPC, fmt::format("write to {}: too little is free", group.folder)};
    return {Errc::io,
            ENOSPC,
            fmt::format("write to {}: no more than limits.reserve_disk ({} bytes) is free",
                        options.disk_directory,
                        options.limits.reserve_disk)};
}

std::uint64_t StoreCore::free_disk_room() const {
    const auto free = files.free_bytes(options.disk_directory);
    // What is not to be had is left to the writes to find out.
    if (!free) return unlimited;
    return *free - std::min(*free, options.limits.reserve_disk);
}

std::uint64_t StoreCore::until_next_look() const {
    // Others write to the file system too, so the answer is good for a part of it only; at least
    // for the largest sample, where there is room for it.
    constexpr std::uint64_t least = 16U << 20U;
    return std::max(least, 2 * options.limits.sample_size);
}

void StoreCore::look_at_disk() {
    const std::uint64_t free = free_disk_room();
    disk_room = std::min(free, until_next_look());
    disk_share = free / 3 * 2 + disk_usage.files / 3 * 2;
}

std::uint64_t StoreCore::free_memory_room() const {
    const auto free = files.free_bytes(options.memory_directory);
    if (!free) return unlimited;
    // It is small: a part of it is left to others.
    constexpr std::uint64_t part = 16;
    const std::uint64_t reserve = (*free + memory_usage.files) / part;
    return *free - std::min({*free, reserve, options.limits.reserve_disk});
}

void StoreCore::look_at_memory() {
    const std::uint64_t free = free_memory_room();
    memory_room = std::min(free, until_next_look());
    // The rest is for samples that replace others: these go when the new ones are there.
    memory_share = free / 3 * 2 + memory_usage.files / 3 * 2;
}

struct StoreCore::Incoming {
    const AppendBatch::Entry* entry{nullptr};
    WriterIndex writer{0};
    SampleMeta meta;
    SampleIndex::Entry indexed;
    std::uint64_t size{0};  // of its frame
    Ruling ruling{Ruling::accept};
    [[nodiscard]] Arbiter::Candidate candidate(const Group& group) const {
        const SampleIndex& index = group.histories[group.writers[writer].history]->index;
        return {writer, &indexed, usable(index, meta.key), entry->received, entry->must_be_newest};
    }
    [[nodiscard]] Contract contract(const Group& group) const {
        return group.writers[writer].policies.contract(group.meta);
    }
};

StoreCore::Incoming StoreCore::prepare(Group& group,
                                       WriterIndex index,
                                       const AppendBatch::Entry& entry,
                                       Out& out) {
    Incoming sample;
    sample.entry = &entry;
    sample.writer = index;
    sample.meta = entry.meta;
    sample.meta.key = key_of(group, entry.meta, entry.payload);
    const std::uint8_t flags = sample_flags(sample.meta);
    sample.indexed.arrival = next_arrival;
    sample.indexed.number = entry.meta.id.number;
    sample.indexed.source_timestamp = entry.meta.source_timestamp;
    sample.indexed.payload_size = static_cast<std::uint32_t>(entry.payload.size());
    sample.indexed.writer = static_cast<std::uint16_t>(index);
    sample.indexed.flags = flags;
    sample.size = sample_frame_size(flags, entry.payload.size());
    const SampleIndex& known = history_of(group, group.writers[index]).index;
    if (group.meta.key.keyed && usable(known, sample.meta.key) == nullptr)
        report_unresolved(group, sample.meta, out);
    return sample;
}

void StoreCore::reject(Group& group,
                       WriterIndex index,
                       SequenceNumber number,
                       std::string_view reason) {
    group.writers[index].known.insert(number);
    ++group.writers[index].rejected;
    ++group.rejected_in_batch;
    group.reject_reason = reason;
    const auto known = std::ranges::find(
        group.refused, reason, &std::pair<std::string_view, std::uint64_t>::first);
    if (known != group.refused.end()) {
        ++known->second;
    } else {
        group.refused.emplace_back(reason, 1);
    }
}

Need StoreCore::need_of(Group& group, const Incoming& sample) {
    SampleIndex& known = history_of(group, group.writers[sample.writer]).index;
    const InstanceKey* const key = usable(known, sample.meta.key);
    const std::uint64_t written = sample.entry->comes_once ? 0 : sample.size;
    if (key != nullptr && known.is_operation(sample.indexed)) {
        // One on what is retained makes room before long.
        if (is_retained(group, *key)) return {};
        return {1, sample.size, written};
    }
    const Replaced old =
        replaced_by(known, group.meta.key.keyed, sample.contract(group), sample.indexed, key);
    return {old.samples > 0 ? 0U : 1U, sample.size - std::min(sample.size, old.octets), written};
}

LogId StoreCore::log_for(Group& group, WriterIndex index, std::uint64_t size, Out& out) {
    const LogId id = active_log(group, index, out, size);
    if (!take_room(group, size)) {
        // As if the write had failed: it waits in memory, and is not acknowledged.
        logs[id]->file.on_sync_failed();
        degrade(group, no_room(group), out);
    }
    touch_batch(id);
    return id;
}

Ruling StoreCore::arbitrate(Group& group, Incoming& sample) {
    if (!Arbiter::is_needed(group, group.writers[sample.writer], *sample.entry))
        return Ruling::accept;
    sample.ruling = Arbiter(group, logs).rule(sample.candidate(group));
    if (sample.ruling == Ruling::unregister_only) {
        sample.meta.lifecycle = Lifecycle::unregister;
        sample.indexed.flags = sample_flags(sample.meta);
    }
    return sample.ruling;
}

void StoreCore::discard(Group& group, const Incoming& sample) {
    // The writer itself may still deliver what is not taken from another daemon.
    if (sample.entry->must_be_newest) return;
    Arbiter(group, logs).record(sample.candidate(group), sample.ruling);
    note_number(group.writers[sample.writer], sample);
    // Else the sample would be asked for again after a restart, when the owner may be gone.
    due_marks.emplace(group.handle, sample.writer);
}

bool StoreCore::store_sample(Group& group,
                             WriterIndex index,
                             const AppendBatch::Entry& entry,
                             Out& out) {
    const SequenceNumber number = entry.meta.id.number;
    if (group.writers[index].known.contains(number)) {
        ++group.duplicates;
        return true;
    }
    note_detour(group, index, entry, out);
    if (entry.payload.size() > options.limits.sample_size) {
        reject(group, index, number, "limits.sample_size");
        return true;
    }
    Incoming sample = prepare(group, index, entry, out);
    if (arbitrate(group, sample) == Ruling::defer) {
        group.deferred.add({&entry, 1});
        return false;
    }
    if (sample.ruling == Ruling::discard) {
        discard(group, sample);
        return true;
    }
    if (!lacking_room(group, {1, sample.size, sample.size}).empty()) {
        const Need need = need_of(group, sample);
        const std::string_view limit = lacking_room(group, need);
        if (!limit.empty()) return refuse_for_room(group, sample, need, limit, out);
    }

    History& history = history_of(group, group.writers[index]);
    const Arriving arriving{&sample.indexed, usable(history.index, sample.meta.key)};
    const Admission admission = admit(
        history.index, group.meta.key.keyed, sample.contract(group), sample.indexed, arriving.key);
    if (admission != Admission::admitted) {
        history.rejection.set(entry.meta.id.writer, {&arriving, 1});
        reject(group, index, number, reason_of(admission));
        return true;
    }
    write_sample(group, log_for(group, index, sample.size, out), sample);
    return true;
}

bool StoreCore::refuse_for_room(
    Group& group, const Incoming& sample, const Need& need, std::string_view limit, Out& out) {
    const WriterIndex index = sample.writer;
    const SequenceNumber number = sample.meta.id.number;
    const SampleIndex& known = history_of(group, group.writers[index]).index;
    if (usable(known, sample.meta.key) != nullptr && known.is_operation(sample.indexed)) {
        // Of an instance that is not retained it need not be known that it has ended.
        Arbiter(group, logs).record(sample.candidate(group), sample.ruling);
        note_number(group.writers[index], sample);
        return true;
    }
    const std::string_view by_contract = refusal_of(group, {&sample, 1});
    if (by_contract.empty() && hold_up(group, *sample.entry, need, limit, out)) return false;
    reject(group, index, number, by_contract.empty() ? limit : by_contract);
    return true;
}

void StoreCore::note_number(SourceWriter& writer, const Incoming& sample) {
    const SequenceNumber number = sample.meta.id.number;
    writer.known.insert(number);
    if (is_unregister(sample.indexed.flags))
        writer.last_unregister = std::max(writer.last_unregister, number);
}

void StoreCore::write_sample(Group& group, LogId id, Incoming& sample) {
    Log& log = *logs[id];
    SourceWriter& writer = group.writers[log.writer];
    History& history = history_of(group, writer);
    const InstanceKey* const key = usable(history.index, sample.meta.key);
    Buffer& frames = log.file.batch();
    sample.indexed.arrival = next_arrival;
    sample.indexed.log = id;
    sample.indexed.offset8 = static_cast<std::uint32_t>(log.file.end() / 8);
    if (is_exclusive(group)) Arbiter(group, logs).record(sample.candidate(group), sample.ruling);
    retain(history.index,
           group.meta.key.keyed,
           sample.contract(group),
           sample.indexed,
           key,
           evicted,
           ends_elsewhere(group, sample.indexed, key));

    const WallTime received = sample.entry->received;
    encode_sample(sample.meta, next_arrival++, received, sample.entry->payload, frames);
    wall = std::max(wall, received);
    history.note_received(sample.indexed.arrival, received, group.meta.contract.max_age, true);
    if (sample.meta.lifecycle != Lifecycle::data && key != nullptr) {
        history.note_ending(*key, sample.indexed.arrival, received, true);
    }
    note_number(writer, sample);
    ++writer.retained;
    writer.payload_bytes += sample.entry->payload.size();
    ++log.live_frames;
    change_frames(log, [&] {
        log.live_bytes += sample.size;
        log.sample_bytes += sample.size;
    });
    ++total_samples;
    ++group.appended;
    if (!evicted.empty()) account_evicted(group);
}

std::string_view StoreCore::refusal_of(Group& group, std::span<const Incoming> samples) {
    History& history = history_of(group, group.writers[samples.front().writer]);
    const SampleIndex& known = history.index;
    std::vector<Arriving> arriving;
    for (const Incoming& sample : samples) {
        if (sample.entry->payload.size() > options.limits.sample_size) return "limits.sample_size";
        arriving.push_back({&sample.indexed, usable(known, sample.meta.key)});
    }
    const Admission admission =
        admit_all(known, group.meta.key.keyed, samples.front().contract(group), arriving);
    if (admission != Admission::admitted)
        history.rejection.set(samples.front().meta.id.writer, arriving);
    return reason_of(admission);
}

bool StoreCore::store_set(Group& group,
                          WriterIndex index,
                          std::span<const AppendBatch::Entry> entries,
                          Out& out) {
    std::vector<Incoming> samples;
    std::vector<Incoming> losers;
    for (const AppendBatch::Entry& entry : entries) {
        const SequenceNumber number = entry.meta.id.number;
        if (number.value < 1 || number > max_sequence_number) continue;
        const bool twice = !samples.empty() && number <= samples.back().meta.id.number;
        if (twice || group.writers[index].known.contains(number)) {
            ++group.duplicates;
            continue;
        }
        note_detour(group, index, entry, out);
        Incoming sample = prepare(group, index, entry, out);
        if (arbitrate(group, sample) == Ruling::defer) {
            group.deferred.add(entries);
            return false;
        }
        (sample.ruling == Ruling::discard ? losers : samples).push_back(sample);
    }
    if (!samples.empty() && !store_together(group, entries.front(), samples, out)) return false;
    for (const Incoming& sample : losers)
        discard(group, sample);
    return true;
}

bool StoreCore::store_together(Group& group,
                               const AppendBatch::Entry& first,
                               std::span<Incoming> samples,
                               Out& out) {
    const WriterIndex index = samples.front().writer;
    std::uint64_t length = 0;
    for (const Incoming& sample : samples)
        length += sample.size;
    const std::uint64_t size = length + (samples.size() > 1 ? set_frame_size : 0);
    std::string_view refusal = refusal_of(group, samples);
    if (refusal.empty()) {
        Need need;
        for (const Incoming& sample : samples) {
            const Need one = need_of(group, sample);
            need = {
                need.samples + one.samples, need.octets + one.octets, need.written + one.written};
        }
        refusal = lacking_room(group, need);
        if (!refusal.empty() && hold_up(group, first, need, refusal, out)) return false;
    }
    if (!refusal.empty()) {
        for (const Incoming& sample : samples)
            reject(group, index, sample.meta.id.number, refusal);
        return true;
    }
    const LogId id = log_for(group, index, size, out);
    if (samples.size() > 1)
        encode_set({length, static_cast<std::uint32_t>(samples.size())}, logs[id]->file.batch());
    for (Incoming& sample : samples)
        write_sample(group, id, sample);
    return true;
}

void StoreCore::account_evicted(Group& group) {
    for (const SampleIndex::Entry& entry : evicted) {
        Log& log = *logs[entry.log];
        SourceWriter& writer = group.writers[log.writer];
        --writer.retained;
        writer.payload_bytes -= entry.payload_size;
        --log.live_frames;
        change_frames(
            log, [&] { log.live_bytes -= sample_frame_size(entry.flags, entry.payload_size); });
        if (!log.due) consider(entry.log);
    }
    total_samples -= evicted.size();
    group.evicted += evicted.size();
    evicted.clear();
}

void StoreCore::flush_batch(Out& out) {
    for (const LogId id : batch_logs) {
        Log* const listed = take_listed(id, &Log::in_batch);
        if (listed == nullptr) continue;
        Log& log = *listed;
        Group& group = *groups[log.group];
        Status ready = log.file.failed() ? Status{} : ensure_open(log);
        if (!ready) log.file.on_sync_failed();
        const std::uint64_t before = log.file.size();
        Status done{};
        change_pending(log, [&] { done = log.file.write_batch(); });
        usage_of(group).files += log.file.size() - before;
        if (!ready) done = ready;
        if (!done) degrade(group, done.error(), out);
        mark_dirty(id);
        tell_backlog(group, out);
    }
    batch_logs.clear();
    report_failures(out);
}

void StoreCore::tell_backlog(Group& group, Out& out) {
    if (group.backlog_told || group.unsafe_bytes == 0) return;
    if (unsafe_bytes <= options.limits.uncommitted_bytes) return;
    group.backlog_told = true;
    told_groups.push_back(group.handle);
    out.push_back(GroupBacklog{group.handle, true});
}

void StoreCore::end_backlog(Out& out) {
    if (told_groups.empty() || unsafe_bytes > options.limits.uncommitted_bytes / 2) return;
    for (const GroupHandle handle : std::exchange(told_groups, {})) {
        groups[handle]->backlog_told = false;
        out.push_back(GroupBacklog{handle, false});
    }
}

}  // namespace durability::store
