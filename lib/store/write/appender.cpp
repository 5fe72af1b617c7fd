#include "store/write/appender.hpp"

#include "store/tables/instances.hpp"

namespace durability::store {

namespace {

// The writer itself has delivered the sample. One with a persistence GUID does so under another
// GUID.
bool is_first_hand(const Group& group, const AppendBatch::Entry& entry) {
    if (entry.must_be_newest || entry.transport_number != entry.meta.id.number) return false;
    if (entry.transport_writer == entry.meta.id.writer) return true;
    const auto live = group.live_writers.find(entry.meta.id.writer);
    return live != group.live_writers.end() && live->second.is_matched;
}

}  // namespace

struct Appender::Incoming {
    const AppendBatch::Entry* entry{nullptr};
    WriterIndex writer{0};
    SampleMeta meta;
    SampleIndex::Entry indexed;
    std::uint64_t size{0};  // of its frame
    Ruling ruling{Ruling::accept};
    [[nodiscard]] Arbiter::Candidate candidate(const Group& group, WallTime now = {}) const {
        const SampleIndex& index = group.histories[group.writers[writer].history]->index;
        return {writer,
                &indexed,
                usable(index, meta.key),
                entry->received,
                entry->must_be_newest,
                entry->clock_error,
                entry->rivals,
                entry->is_moved ? now : WallTime{}};
    }
    [[nodiscard]] Contract contract(const Group& group) const {
        return group.writers[writer].policies.contract(group.meta);
    }
};

std::set<GroupHandle> Appender::append(const AppendBatch& batch, Out& out) {
    arrivals_.reserve(batch.entries().size());
    std::set<GroupHandle> overfull;
    const std::span<const AppendBatch::Entry> entries(batch.entries());
    for (std::size_t i = 0; i < entries.size();) {
        const std::size_t count = std::max<std::size_t>(1, entries[i].joined);
        const auto some = entries.subspan(i, count);
        i += count;
        const GroupHandle handle = some.front().group;
        if (!groups_.contains(handle)) continue;
        const TransportWriter name{handle, some.front().transport_writer};
        if (some.front().kind == AppendBatch::Kind::begin) {
            quota_.resume(name);
            continue;
        }
        if (quota_.is_paused(name)) continue;  // it comes again
        Group& group = *groups_[handle];
        if (!take(group, some, out)) {
            if (group.deferred.bytes() > options_.limits.uncommitted_bytes / 4)
                overfull.insert(handle);
            continue;
        }
        committer_.add_watermark(group, name.second, some.back().transport_number);
    }
    write_due_marks(out);
    writer_.flush(out);
    for (const auto& [handle, rejected] : std::exchange(rejected_, {})) {
        reporter_.report(out,
                         EventKind::SampleRejected,
                         {{"topic", groups_[handle]->meta.key.topic},
                          {"count", std::to_string(rejected.samples)},
                          {"limit", std::string(rejected.limit)}});
        out.push_back(rejected);
    }
    for (const auto& [handle, dropped] : std::exchange(displaced_, {}))
        out.push_back(dropped);
    if (!stored_.samples.empty()) out.push_back(std::exchange(stored_, {}));
    if (!won_.samples.empty()) out.push_back(std::exchange(won_, {}));
    return overfull;
}

bool Appender::take(Group& group, std::span<const AppendBatch::Entry> entries, Out& out) {
    if (!group.deferred.empty()) {
        group.deferred.add(entries);
        return false;
    }
    const AppendBatch::Entry& entry = entries.back();
    if (entry.kind == AppendBatch::Kind::mark) {
        const auto known = find_index(group, entry.transport_writer);
        if (!known) return true;
        SourceWriter& writer = group.writers[*known];
        writer.passed = std::max(writer.passed, entry.transport_number);
        settle_number(group, *known, entry.transport_number);
        return true;
    }
    const SequenceNumber number = entry.meta.id.number;
    const bool is_set = entries.size() > 1;
    if (!is_set && (number.value < 1 || number > max_sequence_number)) return true;
    const WriterIndex index = obtain_writer(group, entry.meta.id.writer);
    if (entry.strength) group.writers[index].copied_strength = entry.strength;
    if (!(is_set ? store_set(group, index, entries, out) : store_sample(group, index, entry, out)))
        return false;
    if (group.writers[index].known.has_open_holes() && is_first_hand(group, entry))
        settle_number(group, index, number);
    return true;
}

bool Appender::store_sample(Group& group,
                            WriterIndex index,
                            const AppendBatch::Entry& entry,
                            Out& out) {
    const SequenceNumber number = entry.meta.id.number;
    if (group.writers[index].known.contains(number)) {
        ++group.duplicates;
        return true;
    }
    note_detour(group, index, entry, out);
    if (entry.payload.size() > options_.limits.sample_size) {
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
    if (!entry.is_moved && !quota_.exceeded_limit(group, {1, sample.size, sample.size}).empty()) {
        const Cost cost = cost_of(group, sample);
        const std::string_view limit = quota_.exceeded_limit(group, cost);
        if (!limit.empty()) return handle_over_quota(group, sample, cost, limit, out);
    }

    History& history = history_of(group, group.writers[index]);
    const Arriving arriving{&sample.indexed, usable(history.index, sample.meta.key)};
    const std::string_view refusal = rejection(history.index, sample.contract(group), arriving);
    if (!refusal.empty()) {
        history.rejection.set(entry.meta.id.writer, {&arriving, 1});
        reject(group, sample, refusal);
        return true;
    }
    write_sample(group, segment_for(group, index, number, sample.size, out), sample);
    return true;
}

bool Appender::store_set(Group& group,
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

bool Appender::store_together(Group& group,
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
        Cost cost;
        for (const Incoming& sample : samples) {
            const Cost one = cost_of(group, sample);
            cost = {
                cost.samples + one.samples, cost.octets + one.octets, cost.written + one.written};
        }
        refusal = quota_.exceeded_limit(group, cost);
        if (!refusal.empty() && pause_writer(group, first, cost, refusal, out)) return false;
    }
    if (!refusal.empty()) {
        for (const Incoming& sample : samples)
            reject(group, sample, refusal);
        return true;
    }
    const LogId id = segment_for(group, index, samples.front().meta.id.number, size, out);
    if (samples.size() > 1)
        encode_set({length, static_cast<std::uint32_t>(samples.size())},
                   segments_[id].file.batch());
    for (Incoming& sample : samples)
        write_sample(group, id, sample);
    return true;
}

Appender::Incoming Appender::prepare(Group& group,
                                     WriterIndex index,
                                     const AppendBatch::Entry& entry,
                                     Out& out) {
    Incoming sample;
    sample.entry = &entry;
    sample.writer = index;
    sample.meta = entry.meta;
    sample.meta.key = key_of(group, entry.meta, entry.payload);
    const std::uint8_t flags = sample_flags(sample.meta);
    sample.indexed.arrival = arrivals_.next();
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

Ruling Appender::arbitrate(Group& group, Incoming& sample) {
    if (sample.entry->must_be_newest && groups_.expired().contains(group, sample.meta))
        sample.ruling = Ruling::discard;
    else if (Arbiter::is_needed(group, group.writers[sample.writer], *sample.entry))
        sample.ruling =
            Arbiter(group, segments_.slots()).rule(sample.candidate(group, reporter_.now()));
    if (sample.ruling == Ruling::accept && sample.entry->reports_win) {
        won_.samples.push_back({group.handle,
                                sample.meta.id,
                                instance_number(group.meta.key.keyed, sample.meta.key),
                                sample.meta.source_timestamp,
                                sample.indexed.arrival});
    }
    if (sample.ruling == Ruling::unregister_only) {
        sample.meta.lifecycle = Lifecycle::unregister;
        sample.indexed.flags = sample_flags(sample.meta);
    }
    return sample.ruling;
}

void Appender::discard(Group& group, const Incoming& sample) {
    // The writer itself may still deliver what is not taken from another daemon.
    if (sample.entry->must_be_newest) return;
    Arbiter(group, segments_.slots()).record(sample.candidate(group), sample.ruling);
    group.writers[sample.writer].note_number(sample.indexed);
    group.writers[sample.writer].replaced.add(
        instance_number(group.meta.key.keyed, sample.meta.key), sample.meta.source_timestamp);
    // Else the sample would be asked for again after a restart, when the owner may be gone.
    due_marks_.emplace(group.handle, sample.writer);
}

void Appender::note_detour(Group& group,
                           WriterIndex index,
                           const AppendBatch::Entry& entry,
                           Out& out) {
    SourceWriter& writer = group.writers[index];
    if (is_first_hand(group, entry) || writer.known.has_open_holes()) return;
    const SequenceNumber settled =
        std::min(std::max(writer.known.greatest(), writer.passed), max_sequence_number);
    if (previous(entry.meta.id.number) <= settled) return;
    writer.known.open_holes_above(settled);
    encode_marks(writer.known,
                 WriteBuffer::takes(group)
                     ? segments_[buffer_.segment_for(group, index, {}, 0, out)].file.batch()
                     : writer_.batch_of(group, index, out));
}

void Appender::settle_number(Group& group, WriterIndex index, SequenceNumber number) {
    NumberSet& known = group.writers[index].known;
    if (!known.has_open_holes()) return;
    known.settle(number);
    if (!known.has_open_holes()) due_marks_.emplace(group.handle, index);
}

void Appender::write_due_marks(Out& out) {
    for (const auto& [handle, index] : due_marks_) {
        Group& group = *groups_[handle];
        Buffer marks;
        encode_marks(group.writers[index].known, marks);
        const LogId id = segment_for(group, index, {}, marks.size(), out);
        Segment& segment = segments_[id];
        Buffer& frames = segment.file.batch();
        frames.insert(frames.end(), marks.begin(), marks.end());
        // Counted as dead, so that the segment of a writer that always loses is compacted too.
        segments_.add_frames(segment, marks.size());
        queue_.consider(id);
    }
    due_marks_.clear();
}

void Appender::reject(Group& group,
                      WriterIndex index,
                      SequenceNumber number,
                      std::string_view reason) {
    group.writers[index].known.insert(number);
    SamplesDropped& rejected = rejected_[group.handle];
    rejected.group = group.handle;
    rejected.limit = reason;
    rejected.is_rejected = true;
    ++rejected.samples;
    rejected.rejected_sources.insert(group.writers[index].guid);
    auto known = std::ranges::find(group.refused, reason, &LimitCount::limit);
    if (known == group.refused.end()) known = group.refused.insert(known, {std::string(reason), 0});
    ++known->samples;
}

std::string_view Appender::refusal_of(Group& group, std::span<const Incoming> samples) {
    History& history = history_of(group, group.writers[samples.front().writer]);
    const SampleIndex& known = history.index;
    std::vector<Arriving> arriving;
    for (const Incoming& sample : samples) {
        if (sample.entry->payload.size() > options_.limits.sample_size) return "limits.sample_size";
        arriving.push_back({&sample.indexed, usable(known, sample.meta.key)});
    }
    const std::string_view limit = rejection(known, samples.front().contract(group), arriving);
    if (!limit.empty()) history.rejection.set(samples.front().meta.id.writer, arriving);
    return limit;
}

Cost Appender::cost_of(Group& group, const Incoming& sample) {
    SampleIndex& known = history_of(group, group.writers[sample.writer]).index;
    const InstanceKey* const key = usable(known, sample.meta.key);
    const std::uint64_t written = sample.entry->comes_once ? 0 : sample.size;
    if (key != nullptr && known.is_operation(sample.indexed)) {
        // One on what is retained makes space before long.
        if (is_retained(group, *key)) return {};
        return {1, sample.size, written};
    }
    const Replaced old = replaced_by(known, sample.contract(group), {&sample.indexed, key});
    return {old.samples > 0 ? 0U : 1U, sample.size - std::min(sample.size, old.octets), written};
}

bool Appender::handle_over_quota(
    Group& group, const Incoming& sample, const Cost& cost, std::string_view limit, Out& out) {
    const WriterIndex index = sample.writer;
    const SampleIndex& known = history_of(group, group.writers[index]).index;
    if (usable(known, sample.meta.key) != nullptr && known.is_operation(sample.indexed)) {
        // Of an instance that is not retained it need not be known that it has ended.
        Arbiter(group, segments_.slots()).record(sample.candidate(group), sample.ruling);
        group.writers[index].note_number(sample.indexed);
        return true;
    }
    const std::string_view by_contract = refusal_of(group, {&sample, 1});
    if (by_contract.empty() && pause_writer(group, *sample.entry, cost, limit, out)) return false;
    reject(group, sample, by_contract.empty() ? limit : by_contract);
    return true;
}

bool Appender::pause_writer(Group& group,
                            const AppendBatch::Entry& entry,
                            const Cost& cost,
                            std::string_view limit,
                            Out& out) {
    if (!quota_.pause(group, entry, cost, limit, out)) return false;
    // A writer of which nothing was taken is not known.
    if (SourceWriter* const writer = find_writer(group, entry.meta.id.writer);
        writer != nullptr && !writer->leaving && writer->logs.empty() && writer->buffers.empty() &&
        writer->known.ranges().empty() && writer->passed == SequenceNumber{}) {
        groups_.forget_writer(group, static_cast<WriterIndex>(writer - group.writers.data()));
    }
    return true;
}

// Recovery evicts in the order of arrival, so it needs a checkpoint to come to the same result.
void Appender::spare_later_value(Group& group, const Segment& segment, const Incoming& sample) {
    const std::optional<Arrival> older =
        Arbiter(group, segments_.slots())
            .older_value_to_evict(sample.candidate(group, reporter_.now()));
    if (!older) return;
    evictor_.evict_if(group,
                      [&](const SampleIndex::Entry& entry) { return entry.arrival == *older; });
    if (segment.is_buffer) return buffer_.note_irregular_eviction(group);
    groups_.schedule_work(group).checkpoint = true;
}

void Appender::write_sample(Group& group, LogId id, Incoming& sample) {
    Segment& segment = segments_[id];
    SourceWriter& writer = group.writers[segment.writer];
    History& history = history_of(group, writer);
    const InstanceKey* const key = usable(history.index, sample.meta.key);
    Buffer& frames = segment.file.batch();
    sample.indexed.arrival = arrivals_.next();
    sample.indexed.log = id;
    sample.indexed.offset8 = static_cast<std::uint32_t>(segment.file.end() / 8);
    if (is_exclusive(group))
        Arbiter(group, segments_.slots()).record(sample.candidate(group), sample.ruling);
    writer.note_arrival(sample.indexed.arrival, sample.entry->received);
    takeovers_.note(group, sample.indexed, sample.entry->received, key, sample.entry->payload);
    if (group.by_guid.size() > 1) spare_later_value(group, segment, sample);
    if (sample.entry->clock_error != infinite_duration)
        writer.last_backlog = sample.indexed.arrival;
    const Displaced displaced = retain_in(
        group, history.index, sample.contract(group), {&sample.indexed, key}, evictor_.pending());

    const WallTime received = sample.entry->received;
    if (Buffer* const owner = sample.entry->owner) {
        encode_sample_in_place(sample.meta, arrivals_.take(), received, *owner, frames);
    } else {
        encode_sample(sample.meta, arrivals_.take(), received, sample.entry->payload, frames);
    }
    reporter_.advance_to(received);
    history.note_received(sample.indexed.arrival, received, group.meta.contract.max_age);
    if (sample.meta.lifecycle != Lifecycle::data && key != nullptr) {
        history.note_ending(*key, sample.indexed.arrival, {sample.indexed.arrival, received});
    }
    writer.note_number(sample.indexed);
    segments_.add_frames(segment, sample.size);
    segments_.add_retained(segment, 1, sample.entry->payload.size(), sample.size);
    ++group.appended;
    if (group.has_dropped || sample.entry->reports_storage) note_stored(group, sample);
    if (evictor_.pending().empty()) return;
    note_evictions(group, sample, displaced);
    // A flush skips replaced values. Without a smaller one, recovery could reach max_bytes and
    // evict other instances.
    const bool counts_bytes = group.meta.key.keyed && sample.contract(group).max_bytes != unlimited;
    if (segment.is_buffer && (counts_bytes || !displaced.limit.empty() ||
                              !displaced.ended.empty() || has_irregular_victim(group, sample)))
        buffer_.note_irregular_eviction(group);
    evictor_.account_replaced(group, sample.indexed.arrival, segment, key);
}

// Values of a keyed topic may also evict operations, and instances that have ended.
bool Appender::has_irregular_victim(const Group& group, const Incoming& sample) {
    if (!group.meta.key.keyed) return false;
    return !holds_value(sample.indexed.flags) ||
           std::ranges::any_of(evictor_.pending(), [](const SampleIndex::Entry& entry) {
               return !holds_value(entry.flags);
           });
}

void Appender::note_evictions(Group& group, const Incoming& sample, const Displaced& displaced) {
    for (const SampleIndex::Entry& entry : evictor_.pending()) {
        const WriterIndex author = segments_[entry.log].writer;
        if (author == sample.writer) continue;
        ReplacedInstances& replaced = group.writers[author].replaced;
        replaced.add(instance_number(group.meta.key.keyed, sample.meta.key),
                     entry.source_timestamp);
        // A limit evicts from other instances than the sample's own.
        if (!displaced.limit.empty() || !displaced.ended.empty()) replaced.add_any();
    }
    if (!breaks_request(group.meta, displaced)) return;
    add_displaced(group, displaced, sample.indexed.arrival, displaced_[group.handle]);
}

void Appender::note_stored(const Group& group, const Incoming& sample) {
    const AppendBatch::Entry& entry = *sample.entry;
    const std::uint8_t flags = sample.indexed.flags;
    if (!holds_value(flags) && !disposes(flags)) return;
    const bool is_late = entry.must_be_newest || entry.clock_error != infinite_duration;
    stored_.samples.push_back(
        {group.handle,
         sample.meta.id,
         instance_number(group.meta.key.keyed, sample.meta.key),
         sample.indexed.arrival,
         is_late ? std::optional(to_wall_time(sample.meta.source_timestamp)) : std::nullopt,
         disposes(flags)});
}

void Appender::reject(Group& group, const Incoming& sample, std::string_view reason) {
    reject(group, sample.writer, sample.meta.id.number, reason);
    group.has_dropped = true;
    if (const auto instance = instance_number(group.meta.key.keyed, sample.meta.key); instance != 0)
        rejected_[group.handle].instances.emplace_back(instance, arrivals_.next());
}

void Appender::report_unresolved(Group& group, const SampleMeta& meta, Out& out) {
    // Without a type it is the service that knows whether one is still to come.
    if (!group.keys || std::exchange(group.key_unresolved_told, true)) return;
    reporter_.report(
        out,
        EventKind::KeyUnresolved,
        {{"topic", group.meta.key.topic},
         {"type", group.meta.key.type},
         {"writer", to_string(meta.id.writer)},
         {"number", std::to_string(meta.id.number.value)},
         {"reason",
          meta.key ? "several instances have this key hash" : "no key in the payload by its type"},
         {"effect", "the sample is kept; only limits of the whole topic apply"}});
}

}  // namespace durability::store
