#include "store/log/checkpoint.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

#include <algorithm>

namespace durability::store {
namespace {

constexpr std::size_t arrivals_per_frame = 64U << 10U;

void encode_unread(const Checkpoint& checkpoint, Buffer& out) {
    Buffer body;
    ByteWriter writer(body);
    writer.u8(checkpoint.is_partial ? 1 : 0);
    writer.u32(static_cast<std::uint32_t>(checkpoint.unread.size()));
    for (const UnreadSegment& segment : checkpoint.unread) {
        writer.bytes(to_octets(segment.name.writer));
        writer.u32(segment.name.segment);
        writer.u64(segment.as_of);
        writer.u8(segment.is_quarantined ? 1 : 0);
    }
    writer.u32(static_cast<std::uint32_t>(checkpoint.purges.size()));
    for (const Purge& purge : checkpoint.purges) {
        writer.u64(purge.through);
        writer.u8(static_cast<std::uint8_t>((purge.writer ? 1U : 0U) | (purge.instance ? 2U : 0U)));
        if (purge.writer) writer.bytes(to_octets(*purge.writer));
        if (purge.instance) writer.bytes(*purge.instance);
    }
    encode_frame(FrameKind::unread, 0, body, out);
}

bool decode_unread(ByteView body, Checkpoint& checkpoint) {
    ByteReader in(body);
    checkpoint.is_partial = in.u8() != 0;
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        checkpoint.unread.push_back(
            {{guid_from_octets(in.octets<16>()), in.u32()}, in.u64(), in.u8() != 0});
    }
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        Purge& purge = checkpoint.purges.emplace_back();
        purge.through = in.u64();
        const std::uint8_t fields = in.u8();
        if ((fields & 1U) != 0) purge.writer = guid_from_octets(in.octets<16>());
        if ((fields & 2U) != 0) purge.instance = in.octets<16>();
    }
    return in.ok() && in.remaining() == 0;
}

}  // namespace

Arrival Checkpoint::as_of_for(const LogName& segment, bool is_quarantined) const {
    Arrival least = as_of;
    for (const UnreadSegment& one : unread) {
        if (one.name == segment && (is_quarantined || !one.is_quarantined))
            least = std::min(least, one.as_of);
    }
    return least;
}

bool Checkpoint::has_unread(const LogName& segment) const {
    return std::ranges::count(unread, segment, &UnreadSegment::name) > 0;
}

bool Checkpoint::is_purged(Arrival seen_through,
                           Arrival arrival,
                           const Guid& writer,
                           const InstanceKey* key) const {
    return std::ranges::any_of(purges, [&](const Purge& purge) {
        return purge.through > seen_through && arrival <= purge.through &&
               purge.writer.value_or(writer) == writer &&
               (!purge.instance || (key != nullptr && key->hash == *purge.instance));
    });
}

void encode_arrivals(std::span<const Arrival> arrivals, Buffer& out) {
    Buffer body;
    Arrival last = 0;
    for (std::size_t i = 0; i < arrivals.size(); ++i) {
        ByteWriter(body).varint(arrivals[i] - last);
        last = arrivals[i];
        if ((i + 1) % arrivals_per_frame == 0 || i + 1 == arrivals.size()) {
            encode_frame(FrameKind::checkpoint, 0, body, out);
            body.clear();
        }
    }
}

bool decode_arrivals(ByteView body, std::vector<Arrival>& arrivals) {
    ByteReader in(body);
    while (in.remaining() > 0) {
        const Arrival last = arrivals.empty() ? 0 : arrivals.back();
        const std::uint64_t step = in.varint();
        if (!in.ok() || step == 0 || step > UINT64_MAX - last) return false;
        arrivals.push_back(last + step);
    }
    return true;
}

Buffer encode_checkpoint(const Checkpoint& checkpoint, const GroupHash& group) {
    Buffer out;
    encode_file_header({.type = FileType::checkpoint, .group = group}, out);
    encode_arrivals(checkpoint.retained, out);
    if (checkpoint.is_partial || !checkpoint.unread.empty() || !checkpoint.purges.empty())
        encode_unread(checkpoint, out);
    Buffer body;
    ByteWriter end(body);
    end.u64(checkpoint.as_of);
    end.u64(checkpoint.retained.size());
    encode_frame(FrameKind::checkpoint_end, 0, body, out);
    return out;
}

Result<CheckpointFile> read_checkpoint(FileSystem& files,
                                       const std::string& folder,
                                       const GroupHash& group) {
    Checkpoint list;
    bool complete = false;
    const auto on_frame = [&](std::uint64_t, const FrameHeader& header, ByteView body) {
        if (complete) return false;
        if (header.kind == FrameKind::checkpoint) return decode_arrivals(body, list.retained);
        if (header.kind == FrameKind::unread) return decode_unread(body, list);
        if (header.kind != FrameKind::checkpoint_end || body.size() != 16) return false;
        ByteReader in(body);
        list.as_of = in.u64();
        complete = in.u64() == list.retained.size() &&
                   (list.retained.empty() || list.retained.back() <= list.as_of);
        return complete;
    };
    auto scan = scan_path(files, join(folder, layout::checkpoint), on_frame);
    if (!scan) return tl::unexpected(scan.error());
    if (scan->verdict == TailVerdict::clean && !complete) {
        scan->verdict = TailVerdict::torn;
        scan->reason = "the list has no end";
    }
    const bool is_usable = scan->verdict == TailVerdict::clean && scan->header.group == group;
    return CheckpointFile{is_usable ? std::optional(std::move(list)) : std::nullopt, *scan};
}

}  // namespace durability::store
