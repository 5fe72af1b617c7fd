#include "store/log/segment_index.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/invariant.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace durability::store {
namespace {

constexpr std::string_view index_suffix = ".index";

bool has_key_field(const IndexSubject& subject, const FrameHeader& header) {
    return subject.key_rule != 0 && header.kind == FrameKind::sample;
}

void write_key(ByteWriter& out, const std::optional<InstanceKey>& key) {
    out.u8(key ? 1 : 0);
    if (!key) return;
    out.bytes(key->hash);
    out.u64(key->tag);
    out.u64(key->alias);
}

std::optional<InstanceKey> read_key(ByteReader& in) {
    if (in.u8() == 0) return std::nullopt;
    return InstanceKey{in.octets<16>(), in.u64(), in.u64()};
}

// Where the frame at `offset` ends, if the segment has one with that checksum there. A segment that
// was restored from a backup has the salt of the indexed one, but may be shorter or continue
// otherwise.
std::optional<std::uint64_t> end_of_frame(File& segment,
                                          std::uint32_t salt,
                                          std::uint64_t offset,
                                          std::uint32_t body_crc) {
    std::array<std::uint8_t, frame_header_size> bytes{};
    FrameHeader header;
    const std::uint64_t size = segment.size().value_or(0);
    if (offset > size || segment.read(offset, bytes) != bytes.size() ||
        !decode_frame_header(bytes.data(), salt, header) || header.body_crc != body_crc)
        return std::nullopt;
    const std::uint64_t end = offset + frame_size(header.payload_length);
    return end <= size ? std::optional(end) : std::nullopt;
}

// Advances `rest`. False: the part is not usable to its end.
bool replay_part(ByteView part,
                 File& segment,
                 const IndexSubject& subject,
                 const std::function<bool(const IndexedFrame&)>& on_frame,
                 ScanStart& rest) {
    ByteReader in(part);
    const IndexSubject own{in.u32(), in.u32()};
    const std::uint64_t first = in.u64();
    const std::uint64_t last = in.u64();
    const std::uint32_t last_crc = in.u32();
    if (!in.ok() || own != subject || first != rest.offset) return false;
    const std::optional<std::uint64_t> end = end_of_frame(segment, subject.salt, last, last_crc);
    IndexedFrame frame;
    while (end && in.remaining() > 0) {
        frame.offset = rest.offset;
        frame.header = {in.u32(), static_cast<FrameKind>(in.u8()), in.u8()};
        frame.body = in.take(indexed_size(frame.header));
        if (has_key_field(subject, frame.header)) frame.key = read_key(in);
        const std::uint64_t next = frame.offset + frame_size(frame.header.payload_length);
        if (!in.ok() || next > *end || is_from_newer_version(frame.header) || !on_frame(frame))
            return false;
        if (frame.header.kind == FrameKind::commit)
            rest.covered = std::max(rest.covered, covered_by(frame.offset, frame.body).value_or(0));
        rest.offset = next;
    }
    return end == rest.offset;
}

}  // namespace

std::string index_name(const GroupHash& group, const LogName& log) {
    return fmt::format("{}-{}{}", group_folder_name(group), log_name(log), index_suffix);
}

bool is_index_name(std::string_view name) {
    return name.ends_with(index_suffix);
}

std::size_t indexed_size(const FrameHeader& header) {
    const std::size_t front = sample_fixed_size + optional_size(header.flags);
    return header.kind == FrameKind::sample ? std::min<std::size_t>(front, header.payload_length)
                                            : header.payload_length;
}

void IndexPart::add(const IndexedFrame& frame) {
    ByteWriter out(entries_);
    out.u32(frame.header.payload_length);
    out.u8(static_cast<std::uint8_t>(frame.header.kind));
    out.u8(frame.header.flags);
    out.bytes(frame.body.first(indexed_size(frame.header)));
    if (has_key_field(subject_, frame.header)) write_key(out, frame.key);
    last_offset_ = frame.offset;
    last_ = frame.header;
}

Status IndexPart::append_to(FileSystem& files, const std::string& path, IndexExtent& extent) {
    invariant(!entries_.empty() && extent.subject == subject_, "a part continues its own index");
    Buffer body;
    ByteWriter out(body);
    out.u32(subject_.salt);
    out.u32(subject_.key_rule);
    out.u64(extent.end);
    out.u64(last_offset_);
    out.u32(last_.body_crc);
    out.bytes(std::exchange(entries_, {}));

    const bool is_new = extent.file_size == 0;
    Buffer bytes;
    if (is_new) {
        extent.file_salt = new_salt();
        encode_file_header({.salt = extent.file_salt}, bytes);
    }
    const std::size_t front = bytes.size();
    encode_frame(FrameKind::content, 0, body, bytes);
    salt_frames(std::span(bytes).subspan(front), extent.file_salt);
    const auto file = files.open(path, is_new ? OpenMode::create : OpenMode::read_write);
    if (!file) return tl::unexpected(file.error());
    if (auto done = (*file)->truncate(extent.file_size); !done) return done;
    if (auto done = (*file)->write(extent.file_size, bytes); !done) return done;
    extent.file_size += bytes.size();
    extent.end = last_offset_ + frame_size(last_.payload_length);
    return {};
}

IndexReplay replay_index(FileSystem& files,
                         const std::string& path,
                         File& segment,
                         IndexSubject subject,
                         const std::function<bool(const IndexedFrame&)>& on_frame) {
    IndexReplay replay{{subject}, {}};
    const auto on_part = [&](std::uint64_t offset, const FrameHeader& header, ByteView body) {
        if (header.kind != FrameKind::content ||
            !replay_part(body, segment, subject, on_frame, replay.rest))
            return false;
        replay.extent.end = replay.rest.offset;
        replay.extent.file_size = offset + frame_size(body.size());
        return true;
    };
    if (const auto scan = scan_path(files, path, on_part)) {
        replay.extent.file_salt = scan->header.salt;
    } else {
        replay.extent = {subject};
    }
    return replay;
}

}  // namespace durability::store
