#include "exchange/state_writer.hpp"

#include "base/text.hpp"
#include "exchange/crc32.hpp"
#include "exchange/ros_channel.hpp"
#include "exchange/state_format.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::exchange {
namespace {

// A record of samples ends at this size, if its chunk has not ended before.
constexpr std::size_t samples_record_size = 1U << 20U;

std::uint64_t mcap_time(WallTime time) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(time.time_since_epoch().count(), 0));
}

std::optional<InstanceKey> key_of(const ContentSample& sample, const MissingKeyFinder& find_key) {
    return sample.meta.key || !find_key ? sample.meta.key : find_key(sample);
}

// Whether a late reader would get the sample as a value at that moment.
bool is_living_value(const ContentSample& sample,
                     const TopicDescription& topic,
                     const DisposedInstances& disposed,
                     WallTime moment) {
    const SampleMeta& meta = sample.meta;
    if (meta.lifecycle != Lifecycle::data || meta.payload_kind != PayloadKind::data) return false;
    if (disposed.covers(sample)) return false;
    const ContentWriter& writer = topic.writers[sample.writer];
    const QosDuration lifespan =
        writer.qos ? writer.qos->lifespan : topic.groups[writer.group].qos.lifespan;
    return lifespan.infinite() || !meta.source_timestamp.valid() ||
           to_wall_time(meta.source_timestamp) + to_duration(lifespan) > moment;
}

void append_sample(Buffer& record, PayloadPlace place, const ContentSample& sample) {
    if (record.empty()) record.push_back(static_cast<std::uint8_t>(StateRecord::samples));
    record.push_back(static_cast<std::uint8_t>(place));
    encode_sample_header(sample, record);
}

}  // namespace

bool DisposedInstances::covers(const ContentSample& sample) const {
    if (disposes.empty()) return false;
    const auto key = key_of(sample, find_key);
    const auto dispose = key ? disposes.find(key->hash) : disposes.end();
    return dispose != disposes.end() && sample.arrival < dispose->second;
}

Result<DisposedInstances> find_disposed(ContentSource& content, MissingKeyFinder find_key) {
    DisposedInstances disposed{std::move(find_key)};
    while (true) {
        const auto next = content.next();
        if (!next) return tl::unexpected(next.error());
        if (*next == nullptr) return disposed;
        const ContentSample& sample = **next;
        const auto key = key_of(sample, disposed.find_key);
        if (!key || sample.meta.lifecycle == Lifecycle::unregister) continue;
        if (sample.meta.lifecycle == Lifecycle::data) {
            disposed.disposes.erase(key->hash);
        } else {
            disposed.disposes[key->hash] = sample.arrival;
        }
    }
}

StateWriter::StateWriter(Sink& sink, StateFileOptions options)
    : options_(std::move(options)),
      mcap_(sink, options_.is_ros_only ? "ros2" : "", "durabilityd") {}

Status StateWriter::write_record(ByteView tail) {
    Buffer crc;
    ByteWriter(crc).u32(crc32(tail, crc32(record_)));
    auto written = mcap_.add_private(state_opcode, {record_, tail, crc});
    record_.clear();
    return written;
}

Status StateWriter::write_start() {
    if (std::exchange(is_started_, true)) return {};
    ByteWriter out(record_);
    out.u8(static_cast<std::uint8_t>(StateRecord::start));
    out.bytes(bytes_of(state_tag));
    out.u32(state_version);
    out.i64(options_.moment.time_since_epoch().count());
    return write_record();
}

Result<std::vector<std::uint16_t>> StateWriter::add_channels(const TopicDescription& topic) {
    std::map<std::string_view, std::uint16_t> by_type;
    std::vector<std::uint16_t> ids;
    for (const GroupMeta& group : topic.groups) {
        std::uint16_t& id = by_type[group.key.type];
        if (id == 0) {
            Schema schema =
                options_.find_schema ? options_.find_schema(group) : empty_schema(group.key);
            const auto schema_id = mcap_.add_schema(schema);
            if (!schema_id) return tl::unexpected(schema_id.error());
            Channel channel = channel_of(group, topic.revision.samples);
            channel.schema_id = *schema_id;
            if (topic.is_protected()) channel.metadata.emplace(secured_key, "true");
            const auto added = mcap_.add_channel(channel);
            if (!added) return tl::unexpected(added.error());
            id = *added;
            channels_.push_back({std::move(channel), std::move(schema.name)});
        }
        ids.push_back(id);
    }
    return ids;
}

Status StateWriter::add(ContentSource& content, const DisposedInstances& disposed) {
    const TopicDescription& topic = content.description();
    if (!topics_.insert(topic.topic).second) {
        return fail(Errc::invalid_argument,
                    fmt::format("the file has the topic {} already", quote_if_needed(topic.topic)));
    }
    if (auto started = write_start(); !started) return started;
    record_.push_back(static_cast<std::uint8_t>(StateRecord::topic));
    encode_description(topic, record_);
    if (auto written = write_record(); !written) return written;
    const auto channel_ids = add_channels(topic);
    if (!channel_ids) return tl::unexpected(channel_ids.error());

    for (std::uint64_t count = 0;; ++count) {
        const auto next = content.next();
        if (!next) return tl::unexpected(next.error());
        if ((*next == nullptr) != (count == topic.revision.samples))
            return fail(Errc::internal, "a topic's samples do not match its revision");
        if (*next == nullptr) return end_samples();
        const ContentSample& sample = **next;
        auto added =
            is_living_value(sample, topic, disposed, options_.moment)
                ? add_as_message(sample, (*channel_ids)[topic.writers[sample.writer].group])
                : add_inline(sample);
        if (added && record_.size() >= samples_record_size) added = end_samples();
        if (!added) return added;
    }
}

Status StateWriter::add_as_message(const ContentSample& sample, std::uint16_t channel_id) {
    append_sample(record_, PayloadPlace::in_message, sample);
    if (mcap_.would_end_chunk(sample.payload.size())) {
        if (auto written = write_record(); !written) return written;
    }
    const Timestamp source = sample.meta.source_timestamp;
    const std::uint64_t sequence = ++channels_[channel_id - 1U].messages;
    return mcap_.add_message({channel_id,
                              static_cast<std::uint32_t>(sequence),
                              mcap_time(options_.moment),
                              mcap_time(source.valid() ? to_wall_time(source) : options_.moment)},
                             sample.payload);
}

Status StateWriter::add_inline(const ContentSample& sample) {
    if (sample.payload.size() < samples_record_size) {
        append_sample(record_, PayloadPlace::in_record, sample);
        ByteWriter(record_).bytes(sample.payload);
        return {};
    }
    // In a record of its own, neither writer nor reader has to copy a large payload.
    if (auto ended = end_samples(); !ended) return ended;
    append_sample(record_, PayloadPlace::in_record, sample);
    return end_samples(sample.payload);
}

Status StateWriter::end_samples(ByteView tail) {
    const Status written = record_.empty() ? Status{} : write_record(tail);
    return written ? mcap_.end_chunk() : written;
}

Status StateWriter::finish() {
    const Status started = write_start();
    return started ? mcap_.finish() : started;
}

Result<Buffer> to_state_file(ContentSource& content, WallTime moment, SchemaFinder find_schema) {
    const bool is_ros_only = std::ranges::all_of(
        content.description().groups,
        [](const GroupMeta& group) { return is_ros_topic(group.key.topic, group.key.type); });
    MemorySink sink;
    StateWriter writer(sink, {moment, is_ros_only, std::move(find_schema)});
    Status written = writer.add(content);
    if (written) written = writer.finish();
    if (!written) return tl::unexpected(written.error());
    return sink.take();
}

}  // namespace durability::exchange
