#include "store/write/write_buffer.hpp"

#include "store/log/folders.hpp"

#include <algorithm>

namespace durability::store {
namespace {

constexpr Duration flush_retry = std::chrono::seconds{1};

// Gives each coherent set among the samples its set frame, so that it reaches the disk whole.
// `sets` has the set of each sample.
void frame_sets(const std::vector<std::optional<SequenceNumber>>& sets,
                Buffer& frames,
                std::span<std::pair<SampleIndex::Entry*, std::uint64_t>> samples) {
    if (std::ranges::none_of(sets, [](const auto& set) { return set.has_value(); })) return;
    const Buffer plain = std::exchange(frames, {});
    for (std::size_t begin = 0, end = 0; begin < samples.size(); begin = end) {
        end = begin + 1;
        while (sets[begin] && end < samples.size() && sets[end] == sets[begin])
            ++end;
        const std::uint64_t from = samples[begin].second;
        const ByteView run = ByteView(plain).subspan(
            from, (end < samples.size() ? samples[end].second : plain.size()) - from);
        if (end - begin > 1)
            encode_set({run.size(), static_cast<std::uint32_t>(end - begin)}, frames);
        for (std::size_t i = begin; i < end; ++i)
            samples[i].second += frames.size() - from;
        frames.insert(frames.end(), run.begin(), run.end());
    }
}

}  // namespace

void WriteBuffer::set_interval(Group& group, Duration interval) {
    const Duration before = std::exchange(group.flush.interval, interval);
    if (before != interval) group.wear.restart();
    const auto found = schedules_.find(group.handle);
    if (found != schedules_.end() && (interval < before || !group.is_buffered()))
        found->second.due = MonoTime::min();
}

void WriteBuffer::adopt(Group& group) {
    if (buffers_of(group).empty()) return;
    // The disk may have samples behind which the buffered ones do not belong.
    segments_.seal_all(group);
    group.flush.first_buffered = arrivals_.next();
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
        if (!segments_[entry.log].is_buffer) return;
        group.flush.first_buffered = std::min(group.flush.first_buffered, entry.arrival);
        auto& first = group.writers[segments_[entry.log].writer].first_buffered;
        first = std::min(first.value_or(entry.number), entry.number);
    });
    note_irregular_eviction(group);
}

LogId WriteBuffer::segment_for(Group& group,
                               WriterIndex index,
                               std::optional<SequenceNumber> number,
                               std::uint64_t size,
                               Out& out) {
    SourceWriter& writer = group.writers[index];
    if (number) writer.first_buffered = std::min(writer.first_buffered.value_or(*number), *number);
    if (group.flush.first_buffered == 0) group.flush.first_buffered = arrivals_.next();
    Schedule& schedule = schedules_[group.handle];
    schedule.is_dirty = true;

    const auto active = segments_.active_of(writer.buffers);
    const LogId id = active ? *active : add_segment(group, index);
    writer_.add_to_batch(id);
    LogFile& file = segments_[id].file;
    if (!file.failed() && quota_.reserve_buffer(size)) return id;
    // The frames stay in the process, and flush_due() drains them before they are committed.
    file.on_sync_failed();
    if (!std::exchange(schedule.is_overflow_reported, true)) {
        reporter_.report(out,
                         EventKind::ResourceLimit,
                         {{"limit", "limits.total_bytes_memory"},
                          {"topic", group.meta.key.topic},
                          {"effect", "its samples go to the disk sooner than flush says"},
                          {"cure", "raise the limit, or free space in store.runtime_directory"}});
    }
    return id;
}

LogId WriteBuffer::add_segment(Group& group, WriterIndex index) {
    SourceWriter& writer = group.writers[index];
    LogFile file(buffer_folder_of(options_, group.hash),
                 {writer.guid, writer.next_segment++},
                 Safety::written);
    const std::uint32_t salt = new_salt();
    const Buffer front = segment_front(group, file.name(), writer.policies, salt);
    segments_.reserve_descriptor();
    if (!lock_.is_lost() && files_.make_directory(file.folder()))
        file.file = files_.open(file.path(), OpenMode::create).value_or(nullptr);
    if (file.file && !file.file->write(0, front)) {
        file.file.reset();
        std::ignore = files_.remove(file.path());
    }
    if (file.file) {
        file.adopt_written(salt, front.size(), {});
    } else {
        file.fail_from_start();
    }
    return segments_.add_buffer(group, index, std::move(file));
}

void WriteBuffer::note_irregular_eviction(Group& group) {
    Schedule& schedule = schedules_[group.handle];
    schedule.is_dirty = schedule.is_irregular = true;
}

Result<std::vector<WriteBuffer::Content>> WriteBuffer::read_all(Group& group) {
    std::vector<Content> all;
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        Content content{index, group.writers[index].buffers};
        std::erase_if(content.sources, [this](LogId id) { return segments_[id].obsolete; });
        if (content.sources.empty()) continue;
        if (auto done = read(group, content); !done) return tl::unexpected(done.error());
        all.push_back(std::move(content));
    }
    return all;
}

Status WriteBuffer::read(Group& group, Content& content) {
    SampleIndex& index = history_of(group, group.writers[content.writer]).index;
    std::vector<std::optional<SequenceNumber>> sets;
    for (auto at = index.lower_bound(group.flush.first_buffered); at != index.end_position();
         ++at) {
        SampleIndex::Entry& entry = index.at(at);
        if (entry.dead || std::ranges::count(content.sources, entry.log) == 0) continue;
        Segment& source = segments_[entry.log];
        if (auto opened = source.file.exists() ? segments_.open(source) : Status{}; !opened)
            return opened;
        const std::size_t offset = content.frames.size();
        content.frames.resize(offset + sample_frame_size(entry.flags, entry.payload_size));
        const auto bytes = std::span(content.frames).subspan(offset);
        const auto got = source.file.read(entry.offset(), bytes);
        if (!got) return tl::unexpected(got.error());
        SampleFrame frame;
        if (*got != bytes.size() || !decode_sample_frame(bytes, source.file.salt(), frame))
            return fail(Errc::corrupt, "read " + source.file.path() + ": a frame is damaged");
        sets.push_back(meta_of(frame, {}).coherent_set);
        salt_frames(bytes, source.file.salt());
        content.samples.emplace_back(&entry, offset);
    }
    frame_sets(sets, content.frames, content.samples);
    return {};
}

void WriteBuffer::move_to(Group& group, const Content& content, LogId target) {
    Segment& segment = segments_[target];
    Buffer& batch = segment.file.batch();
    const std::uint64_t begin = segment.file.end();
    batch.insert(batch.end(), content.frames.begin(), content.frames.end());
    encode_marks(group.writers[content.writer].known, batch);
    for (const auto& [entry, offset] : content.samples) {
        segments_.add_frames(segment, sample_frame_size(entry->flags, entry->payload_size));
        segments_.relocate(*entry, target, begin + offset);
    }
    for (const LogId id : content.sources) {
        invariant(segments_[id].live_frames == 0, "all retained samples of a buffer are moved");
        segments_[id].obsolete = true;
    }
}

void WriteBuffer::write_to_disk(Group& group, const Content& content, Out& out) {
    SourceWriter& writer = group.writers[content.writer];
    if (const auto active = segments_.active_of(writer.logs)) {
        // A segment that ends here becomes obsolete as a whole, and needs no rewrite.
        std::uint64_t dead = segments_[*active].dead_bytes();
        for (const ReplacedFrame& frame : segments_[*active].replaced)
            dead += sample_frame_size(frame.entry.flags, frame.entry.payload_size);
        if (dead > options_.compaction_floor) segments_.seal(writer.logs);
    }
    const LogId id = writer_.segment_for(group, content.writer, content.frames.size(), out);
    // A power cut may leave the samples without the marks behind them.
    if (writer.known.has_open_holes())
        encode_marks(writer.flushed_numbers(), segments_[id].file.batch());
    move_to(group, content, id);
    segments_.seal(writer.buffers);
    writer.first_buffered.reset();
}

void WriteBuffer::drain(Group& group, Out& out) {
    const auto found = schedules_.find(group.handle);
    if (found == schedules_.end() || !found->second.is_dirty) return;
    Schedule& schedule = found->second;
    writer_.flush(out);
    schedule.due = after(reporter_.mono(), flush_retry);
    if (lock_.is_lost() || is_being_copied(group) || segments_.has_failed(group)) return;
    const auto contents = read_all(group);
    if (!contents) return health_.degrade(group, contents.error(), out);

    writer_.add_commit_frames(group);
    for (const Content& content : *contents)
        write_to_disk(group, content, out);
    writer_.flush(out);
    group.flush.first_buffered = 0;
    // Otherwise WriteRetry releases them.
    if (!segments_.has_failed(group)) evictor_.release(group);
    if (std::exchange(schedule.is_irregular, false)) group.work.checkpoint = true;
    schedule.is_dirty = false;
    schedule.lacks_commit = true;
    schedule.due = after(reporter_.mono(), group.flush.interval);
    quota_.offer_space(out);
}

void WriteBuffer::flush(Group& group, Out& out) {
    const auto found = schedules_.find(group.handle);
    if (found == schedules_.end() || !found->second.is_dirty) return;
    drain(group, out);
    if (!found->second.is_dirty) groups_.schedule_work(group);
}

bool WriteBuffer::has_overflowed(const Group& group) const {
    return std::ranges::any_of(buffers_of(group), [this](LogId id) {
        return !segments_[id].obsolete && segments_[id].file.failed();
    });
}

bool WriteBuffer::is_mostly_dead(const Group& group) const {
    Usage usage;
    for (const LogId id : buffers_of(group)) {
        if (!segments_[id].obsolete) usage.add(segments_[id]);
    }
    return usage.dead > 2 * usage.live + options_.compaction_floor;
}

void WriteBuffer::flush_due(Out& out) {
    for (auto& [handle, schedule] : schedules_) {
        Group& group = *groups_[handle];
        const bool is_due = reporter_.mono() >= schedule.due;
        if (!schedule.is_dirty) {
            if (!is_due || !std::exchange(schedule.lacks_commit, false)) continue;
            if (!is_being_copied(group)) writer_.add_commit_frames(group);
            writer_.flush(out);
            continue;
        }
        // The checkpoint of a put is on its way, and does not list what a flush would add.
        const bool may_wait = group.is_buffered() && !has_overflowed(group);
        if (!may_wait || (is_due && !group.is_being_replaced)) flush(group, out);
        if (schedule.is_dirty && is_mostly_dead(group)) compact(group, schedule, out);
        if (schedule.is_dirty && has_overflowed(group)) flush(group, out);
    }
}

void WriteBuffer::compact(Group& group, Schedule& schedule, Out& out) {
    const auto contents = read_all(group);
    if (!contents || has_overflowed(group)) return;
    std::vector<Arrival> evicted;
    for (const LogId id : schedule.is_irregular ? segments_of(group) : std::vector<LogId>{}) {
        for (const ReplacedFrame& frame : segments_[id].replaced)
            evicted.push_back(frame.entry.arrival);
    }
    std::ranges::sort(evicted);
    std::vector<LogId> sources;
    for (const Content& content : *contents) {
        segments_.seal(group.writers[content.writer].buffers);
        const LogId id = segment_for(group, content.writer, {}, content.frames.size(), out);
        move_to(group, content, id);
        // Recovery cannot learn these evictions from frames that are dropped here.
        encode_arrivals(std::exchange(evicted, {}), segments_[id].file.batch());
        sources.insert(sources.end(), content.sources.begin(), content.sources.end());
    }
    writer_.flush(out);
    if (!has_overflowed(group)) remove(group, sources);
}

void WriteBuffer::close(Out& out) {
    for (const auto& [handle, schedule] : schedules_)
        flush(*groups_[handle], out);
    for (const auto& group : groups_)
        group->flush.interval = {};
}

MonoTime WriteBuffer::next_flush() const {
    MonoTime next = MonoTime::max();
    for (const auto& [handle, schedule] : schedules_) {
        const bool has_work = schedule.is_dirty || schedule.lacks_commit;
        if (has_work && !groups_[handle]->is_being_replaced) next = std::min(next, schedule.due);
    }
    return next;
}

WriteBuffer::Drained WriteBuffer::drained(const Group& group) const {
    Drained found;
    for (const LogId id : buffers_of(group)) {
        if (segments_[id].obsolete) found.emplace_back(id, segments_[id].generation);
    }
    // On a full disk the drained samples wait in the process.
    if (!found.empty() && segments_.has_failed(group)) found.clear();
    return found;
}

void WriteBuffer::remove_drained(Group& group, const Drained& drained) {
    // The expiry of a writer removes its buffers at once.
    std::vector<LogId> ids;
    for (const auto& [id, generation] : drained) {
        const Segment* const segment = segments_.find(id);
        if (segment != nullptr && segment->generation == generation) ids.push_back(id);
    }
    remove(group, ids);
}

// A file that stays repeats samples, which recovery recognizes.
void WriteBuffer::remove(Group& group, const std::vector<LogId>& ids) {
    if (ids.empty()) return;
    for (const LogId id : ids) {
        const Segment& segment = segments_[id];
        SourceWriter& writer = group.writers[segment.writer];
        invariant(segment.live_frames == 0, "a buffer with retained samples stays");
        if (segment.file.exists() && !lock_.is_lost())
            std::ignore = files_.remove(segment.file.path());
        segments_.release(id);
        if (writer.buffers.empty()) writer.first_buffered.reset();
    }
    if (buffers_of(group).empty() && !lock_.is_lost())
        std::ignore = files_.remove_directory(buffer_folder_of(options_, group.hash));
}

void WriteBuffer::check_invariants() const {
    for (const auto& group : groups_) {
        if (!group->is_loaded()) continue;
        const Arrival first = group->flush.first_buffered;
        const auto schedule = schedules_.find(group->handle);
        invariant(first == 0 || (schedule != schedules_.end() && schedule->second.is_dirty),
                  "buffered samples await a flush");
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            invariant(!segments_[entry.log].is_buffer || (first != 0 && entry.arrival >= first),
                      "no checkpoint covers a sample that only the write buffer has");
        });
    }
}

}  // namespace durability::store
