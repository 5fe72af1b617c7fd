#include "model/topic_content.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/strings.hpp"
#include "model/group_codec.hpp"
#include "model/transfer.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability {
namespace {

constexpr std::uint8_t description_version = 1;

// The flags of a sample header. Bits 0 and 1 are the lifecycle, 2 and 3 the kind of payload.
constexpr unsigned content_has_key = 1U << 4U;
constexpr unsigned content_has_related = 1U << 5U;
constexpr unsigned content_has_set = 1U << 6U;

// The form of a writer: 0 without QoS, 1 with QoS, or this.
constexpr std::uint8_t remote_with_qos = 2;

void write_content_writer(ByteWriter& out, const ContentWriter& writer) {
    out.u32(writer.group);
    out.bytes(to_octets(writer.guid));
    out.u16(writer.vendor.value);
    write_sized_text(out, writer.node);
    if (!writer.qos) return out.u8(0);
    out.u8(writer.is_remote ? remote_with_qos : 1);
    out.i32(writer.qos->lifespan.seconds);
    out.u32(writer.qos->lifespan.fraction);
    out.i32(writer.qos->ownership_strength);
    out.u8(writer.qos->history ? 1 : 0);
    if (!writer.qos->history) return;
    out.u8(writer.qos->history->kind == HistoryKind::keep_all ? 1 : 0);
    out.i32(writer.qos->history->depth);
}

ContentWriter read_content_writer(ByteReader& in) {
    ContentWriter writer;
    writer.group = in.u32();
    writer.guid = guid_from_octets(in.octets<16>());
    writer.vendor.value = in.u16();
    writer.node = read_sized_text(in);
    const std::uint8_t form = in.u8();
    if (form == 0) return writer;
    writer.is_remote = form == remote_with_qos;
    WriterQos& qos = writer.qos.emplace();
    qos.lifespan.seconds = in.i32();
    qos.lifespan.fraction = in.u32();
    qos.ownership_strength = in.i32();
    if (in.u8() == 0) return writer;
    History& history = qos.history.emplace();
    history.kind = in.u8() == 0 ? HistoryKind::keep_last : HistoryKind::keep_all;
    history.depth = in.i32();
    return writer;
}

// Headers are written for every sample of an export, so they are assembled without a ByteWriter.
class HeaderBytes {
  public:
    template <class T>
    void add(T value) {
        value = boost::endian::native_to_little(value);
        std::memcpy(bytes_.data() + size_, &value, sizeof value);
        size_ += sizeof value;
    }
    void add(const std::array<std::uint8_t, 16>& octets) {
        std::memcpy(bytes_.data() + size_, octets.data(), octets.size());
        size_ += octets.size();
    }
    void append_to(Buffer& out) const {
        out.insert(out.end(), bytes_.data(), bytes_.data() + size_);
    }

  private:
    std::array<std::uint8_t, largest_sample_header> bytes_;
    std::size_t size_{0};
};

// Returns the payload's size.
std::uint32_t read_sample_header(ByteReader& in, ContentSample& sample) {
    const std::uint32_t payload_size = in.u32();
    sample.writer = in.u32();
    const unsigned flags = in.u8();
    const unsigned payload_kind = (flags >> 2U) & 3U;
    if (flags >= 2 * content_has_set || payload_kind == 3) in.set_failed();
    SampleMeta& meta = sample.meta;
    meta.lifecycle = static_cast<Lifecycle>(flags & 3U);
    meta.payload_kind = static_cast<PayloadKind>(payload_kind);
    meta.id.number = SequenceNumber{in.i64()};
    meta.source_timestamp = {in.i32(), in.u32()};
    sample.arrival = in.u64();
    sample.received = WallTime{Duration{in.i64()}};
    meta.key.reset();
    meta.related.reset();
    meta.coherent_set.reset();
    if ((flags & content_has_key) != 0) meta.key = InstanceKey{in.octets<16>(), in.u64()};
    if ((flags & content_has_related) != 0) {
        meta.related =
            RelatedSample{in.u16(), {guid_from_octets(in.octets<16>()), SequenceNumber{in.i64()}}};
    }
    if ((flags & content_has_set) != 0) meta.coherent_set = SequenceNumber{in.i64()};
    return payload_size;
}

}  // namespace

std::string to_string(const Revision& revision) {
    return fmt::format("{}:{}", revision.newest, revision.samples);
}

std::optional<Revision> parse_revision(std::string_view text) {
    const auto parts = split(text, ":");
    const auto newest = parse_integer<Arrival>(parts.front());
    const auto samples = parse_integer<std::uint64_t>(parts.back());
    if (parts.size() != 2 || !newest || !samples) return std::nullopt;
    return Revision{.newest = *newest, .samples = *samples};
}

std::string_view name(PutOutcome::Kind kind) {
    constexpr std::array names{"stored", "same", "kept_local"};
    return names.at(static_cast<std::size_t>(kind));
}

bool TopicDescription::is_protected() const {
    return std::ranges::any_of(
        groups, [](const GroupMeta& group) { return !group.key.protection.is_off(); });
}

void encode_description(const TopicDescription& description, Buffer& out) {
    ByteWriter writer(out);
    writer.u8(description_version);
    write_sized_text(writer, description.topic);
    writer.u64(description.revision.newest);
    writer.u64(description.revision.samples);
    writer.u64(description.payload_bytes);
    writer.u32(static_cast<std::uint32_t>(description.groups.size()));
    for (const GroupMeta& group : description.groups) {
        Buffer encoded;
        encode_group_meta(group, encoded);
        write_sized(writer, encoded);
    }
    writer.u32(static_cast<std::uint32_t>(description.writers.size()));
    for (const ContentWriter& source : description.writers)
        write_content_writer(writer, source);
}

std::optional<TopicDescription> decode_description(ByteView bytes) {
    ByteReader in(bytes);
    if (in.u8() != description_version) return std::nullopt;
    TopicDescription description;
    description.topic = read_sized_text(in);
    description.revision = {in.u64(), in.u64()};
    description.payload_bytes = in.u64();
    // Each element takes some bytes, so a false count ends with the input.
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        auto group = decode_group_meta(in.take(in.u32()));
        if (!group || group->key.topic != description.topic) return std::nullopt;
        description.groups.push_back(*std::move(group));
    }
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        description.writers.push_back(read_content_writer(in));
        if (description.writers.back().group >= description.groups.size()) return std::nullopt;
    }
    if (!in.ok() || in.remaining() != 0) return std::nullopt;
    return description;
}

void encode_sample_header(const ContentSample& sample, Buffer& out) {
    const SampleMeta& meta = sample.meta;
    const unsigned flags =
        static_cast<unsigned>(meta.lifecycle) | static_cast<unsigned>(meta.payload_kind) << 2U |
        (meta.key ? content_has_key : 0) | (meta.related ? content_has_related : 0) |
        (meta.coherent_set ? content_has_set : 0);
    HeaderBytes header;
    header.add(static_cast<std::uint32_t>(sample.payload.size()));
    header.add(sample.writer);
    header.add(static_cast<std::uint8_t>(flags));
    header.add(meta.id.number.value);
    header.add(meta.source_timestamp.seconds);
    header.add(meta.source_timestamp.fraction);
    header.add(sample.arrival);
    header.add(std::int64_t{sample.received.time_since_epoch().count()});
    if (meta.key) {
        header.add(meta.key->hash);
        header.add(meta.key->tag);
    }
    if (meta.related) {
        header.add(meta.related->parameter_id);
        header.add(to_octets(meta.related->id.writer));
        header.add(meta.related->id.number.value);
    }
    if (meta.coherent_set) header.add(meta.coherent_set->value);
    header.append_to(out);
}

void set_payload_size(std::span<std::uint8_t> header, std::uint32_t size) {
    boost::endian::store_little_u32(header.data(), size);
}

std::optional<SampleHeader> decode_sample_header(ByteView bytes) {
    ByteReader in(bytes);
    SampleHeader header;
    header.payload_size = read_sample_header(in, header.sample);
    header.size = in.position();
    if (!in.ok()) return std::nullopt;
    return header;
}

bool take_sample(ByteView& bytes, const TopicDescription& description, ContentSample& sample) {
    ByteReader in(bytes);
    sample.payload = in.take(read_sample_header(in, sample));
    if (!in.ok() || sample.writer >= description.writers.size()) return false;
    sample.meta.id.writer = description.writers[sample.writer].guid;
    bytes = bytes.subspan(in.position());
    return true;
}

}  // namespace durability
