#include "store/write/staged_put.hpp"

#include "store/tables/instances.hpp"
#include "store/write/segment_writer.hpp"

#include <fmt/format.h>

namespace durability::store {
namespace {

// A payload from this size on is written from where it lies.
constexpr std::size_t uncopied_payload = 128U << 10U;

bool has_consistent_payload(const ContentSample& sample) {
    const SampleMeta& meta = sample.meta;
    return (meta.payload_kind == PayloadKind::none) == sample.payload.empty() &&
           (meta.lifecycle != Lifecycle::data || meta.payload_kind == PayloadKind::data);
}

}  // namespace

StagedPut::StagedPut(const StagedPutParts& parts, BeginPut command)
    : StagedPutParts(parts),
      request_(std::move(command)),
      decoder_(request_.description, options_.limits.sample_size),
      folders_(options_, request_.id),
      first_arrival_(arrivals_.next()) {
    for (const GroupMeta& meta : request_.description.groups)
        add_group(meta);
    for (const ContentWriter& given : request_.description.writers) {
        Group& group = staged_[given.group];
        const WriterIndex index = obtain_writer(group, given.guid);
        SourceWriter& writer = group.writers[index];
        if (given.qos) writer.policies.set(*given.qos, {});
        writer.retired = true;
        writer.ended_in = first_arrival_;
        writer.state_since = request_.now;
        writer.delay = delay_after_writer(group.meta.contract);
        const bool has_date = writer.delay < WallTime::max() - std::max(request_.now, WallTime{});
        writer.expires = has_date ? request_.now + writer.delay : WallTime::max();
        tails_.push_back({index, writer.policies.contract(group.meta)});
    }
}

// A group that the store has already keeps its QoS and its place, as when a writer joins it.
void StagedPut::add_group(const GroupMeta& given) {
    const Group* const known = groups_.find(given.key);
    const bool is_known = known != nullptr && !known->is_leaving();
    Group& group = staged_.emplace_back(is_known ? known->place() : given.storage);
    group.meta = given;
    if (is_known) {
        group.meta = known->meta;
        if (takes_effect(known->meta, given)) {
            group.meta.contract = given.contract;
            group.meta.contract_source = given.contract_source;
        }
        if (!given.definition.text.empty()) group.meta.definition = given.definition;
        if (known->meta.type_objects.empty() && !given.type_objects.empty()) {
            group.meta.type_objects = given.type_objects;
            group.meta.qos.type_information = given.qos.type_information;
        }
    }
    group.hash = hash_of(given.key);
    group.folder = folder_of(options_, group.hash, group.place());
    if (options_.key_finders) group.keys = options_.key_finders(group.meta);
    if (group.meta.contract.scope == ContractScope::topic)
        group.histories.push_back(std::make_unique<History>(given.key.keyed));
}

Status StagedPut::add(ByteView piece) {
    decoder_.feed(piece);
    for (;;) {
        const auto sample = decoder_.next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) break;
        if (auto done = add_sample(**sample); !done) return done;
    }
    for (const std::uint32_t writer : std::exchange(unflushed_, {})) {
        if (auto done = flush(tails_[writer]); !done) return done;
    }
    return {};
}

Status StagedPut::add_sample(const ContentSample& sample) {
    Tail& tail = tails_[sample.writer];
    Group& group = staged_[request_.description.writers[sample.writer].group];
    SourceWriter& writer = group.writers[tail.index];
    if (!has_consistent_payload(sample))
        return fail(Errc::invalid_argument, "a sample lacks its payload, or must not have one");
    if (!sample.payload.empty() && request_.is_readable &&
        !request_.is_readable(group.meta.key, sample.payload)) {
        return fail(Errc::invalid_argument,
                    "a payload is not CDR in the data representation of its group");
    }
    SampleMeta meta = sample.meta;
    meta.id = {writer.guid, ++tail.number};
    if (std::exchange(tail.given_set, meta.coherent_set) != meta.coherent_set)
        tail.set = tail.number;
    if (meta.coherent_set) meta.coherent_set = tail.set;
    meta.key = key_of(group, meta, sample.payload);

    SampleIndex::Entry entry{.number = meta.id.number,
                             .source_timestamp = meta.source_timestamp,
                             .payload_size = static_cast<std::uint32_t>(sample.payload.size()),
                             .writer = static_cast<std::uint16_t>(tail.index),
                             .flags = sample_flags(meta)};
    History& history = history_of(group, writer);
    const InstanceKey* const key = usable(history.index, meta.key);
    if (const auto limit = rejection(history.index, tail.contract, {&entry, key}); !limit.empty()) {
        return fail(Errc::resource_limit,
                    fmt::format("the content exceeds contract.{0}; raise contract.{0} in a rule "
                                "for the topic",
                                limit));
    }
    if (!tail.segment) {
        if (auto done = begin_segment(sample.writer); !done) return done;
    }
    arrivals_.reserve(1);
    entry.arrival = arrivals_.take();
    append(taken_, entry.arrival);
    entry.log = tail.segment.value_or(0);
    StagedSegment& segment = segments_of_put_[entry.log];
    entry.offset8 = static_cast<std::uint32_t>((segment.size + tail.batch.size()) / 8);
    const std::uint64_t size = sample_frame_size(entry.flags, entry.payload_size);
    segment.sample_bytes += size;
    segment.live_bytes += size;
    segment.payload_bytes += entry.payload_size;
    ++segment.live_frames;
    ++writer.retained;
    writer.note_number(entry);
    retain_in(group, history.index, tail.contract, {&entry, key}, evicted_);
    account_evicted();
    history.note_received(entry.arrival, request_.now, tail.contract.max_age);
    if (meta.lifecycle != Lifecycle::data && key != nullptr)
        history.note_ending(*key, entry.arrival, {entry.arrival, request_.now});
    if (auto done = write_frame(sample.writer, meta, entry.arrival, sample.payload); !done)
        return done;
    return segment.size + tail.batch.size() >= options_.segment_bytes ? end_segment(tail)
                                                                      : Status{};
}

Status StagedPut::write_frame(std::uint32_t writer,
                              const SampleMeta& meta,
                              Arrival arrival,
                              ByteView payload) {
    Tail& tail = tails_[writer];
    if (payload.size() >= uncopied_payload) {
        encode_sample_front(meta, arrival, request_.now, payload, tail.batch);
        return flush(tail, payload);
    }
    if (tail.batch.empty()) unflushed_.push_back(writer);
    encode_sample(meta, arrival, request_.now, payload, tail.batch);
    return {};
}

Status StagedPut::begin_segment(std::uint32_t writer) {
    Tail& tail = tails_[writer];
    Group& group = staged_[request_.description.writers[writer].group];
    SourceWriter& source = group.writers[tail.index];
    const LogName name{source.guid, source.next_segment++};
    auto path = folders_.stage(files_, group.place(), group.hash, log_name(name));
    if (!path) return tl::unexpected(path.error());
    const std::uint32_t salt = new_salt();
    const Buffer front = segment_front(group, name, source.policies, salt);
    tail.segment = static_cast<LogId>(segments_of_put_.size());
    segments_of_put_.push_back({writer, name, *path, salt, front.size()});
    return write_file(files_, *path, front, false);
}

// The commit frame vouches for the whole file, which is synced before it gets its name.
Status StagedPut::end_segment(Tail& tail) {
    const StagedSegment& segment = segments_of_put_[tail.segment.value_or(0)];
    const SourceWriter& writer = writer_of(segment);
    encode_marks(writer.known, tail.batch);
    encode_expiry(writer.expiry(), tail.batch);
    const std::uint64_t end = segment.size + tail.batch.size();
    encode_commit({end, end}, tail.batch);
    Status done = flush(tail);
    if (staged_[group_of(segment)].on_disk()) unsynced_.push_back(segment.path);
    tail.segment.reset();
    return done;
}

// Files are opened for each write, so that a put of many writers holds no descriptors.
Status StagedPut::flush(Tail& tail, ByteView more) {
    if (!tail.segment || tail.batch.empty()) return {};
    StagedSegment& segment = segments_of_put_[*tail.segment];
    const Group& group = staged_[group_of(segment)];
    const std::uint64_t end = segment.size + tail.batch.size() + more.size();
    const std::uint64_t padding = (frame_alignment - end % frame_alignment) % frame_alignment;
    const std::uint64_t size = end + padding - segment.size;
    // A rollback may use the reserve, as the version did that it brings back.
    const bool is_rollback = request().mode == PutMode::exact && group.on_disk();
    if (!(is_rollback && quota_.fits_in_reserve(size)) && !quota_.reserve_space(group, size))
        return tl::unexpected(quota_.no_space_error(group));
    const auto file = files_.open(segment.path, OpenMode::read_write);
    if (!file) return tl::unexpected(file.error());
    salt_frames(tail.batch, segment.salt);
    constexpr std::array<std::uint8_t, frame_alignment> zeros{};
    for (const ByteView part : {ByteView(tail.batch), more, ByteView(zeros).first(padding)}) {
        if (part.empty()) continue;
        if (auto done = (*file)->write(segment.size, part); !done) return done;
        segment.size += part.size();
    }
    constexpr std::size_t few_writers = 8;
    tail.batch.clear();
    if (tails_.size() > few_writers) tail.batch.shrink_to_fit();
    return {};
}

Status StagedPut::close() {
    if (!decoder_.is_between_samples())
        return fail(Errc::invalid_argument, "the last sample is incomplete");
    for (Tail& tail : tails_) {
        if (!tail.segment) continue;
        if (auto done = end_segment(tail); !done) return done;
    }
    return {};
}

void StagedPut::drop_instance(Group& group, const InstanceKey* key) {
    for (const auto& history : group.histories) {
        SampleIndex& index = history->index;
        remove_instance(
            index, key == nullptr ? SampleIndex::unkeyed : index.find_instance(*key), evicted_);
    }
    account_evicted();
}

void StagedPut::drop_writers(const std::set<Guid>& writers) {
    if (writers.empty()) return;
    const auto is_dropped = [&](const SampleIndex::Entry& entry) {
        return writers.contains(writer_of(segments_of_put_[entry.log]).guid);
    };
    for (Group& group : staged_) {
        for (const auto& history : group.histories)
            history->index.remove_if(is_dropped, evicted_);
    }
    account_evicted();
}

Status StagedPut::drop_empty_writers() {
    for (const StagedSegment& segment : segments_of_put_) {
        if (writer_of(segment).retained > 0) continue;
        std::erase(unsynced_, segment.path);
        if (auto done = remove_if_present(files_, segment.path); !done) return done;
    }
    return {};
}

void StagedPut::account_evicted() {
    for (const SampleIndex::Entry& entry : evicted_) {
        StagedSegment& segment = segments_of_put_[entry.log];
        segment.live_bytes -= sample_frame_size(entry.flags, entry.payload_size);
        segment.payload_bytes -= entry.payload_size;
        --segment.live_frames;
        --writer_of(segment).retained;
    }
    evicted_.clear();
}

SourceWriter& StagedPut::writer_of(const StagedSegment& segment) {
    return staged_[group_of(segment)].writers[tails_[segment.writer].index];
}

std::uint64_t StagedPut::samples() const {
    std::uint64_t count = 0;
    for (const StagedSegment& segment : segments_of_put_)
        count += segment.live_frames;
    return count;
}

std::uint64_t StagedPut::live_bytes(StorageKind storage) const {
    std::uint64_t bytes = 0;
    for (const StagedSegment& segment : segments_of_put_)
        bytes += staged_[group_of(segment)].place() == storage ? segment.live_bytes : 0;
    return bytes;
}

}  // namespace durability::store
