#include "store/log/checkpoint.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

namespace durability::store {
namespace {

constexpr std::size_t arrivals_per_frame = 64U << 10U;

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

}  // namespace

Buffer encode_checkpoint(const Checkpoint& checkpoint, const GroupHash& group) {
    Buffer out;
    encode_file_header({.type = FileType::checkpoint, .group = group}, out);
    Buffer body;
    Arrival last = 0;
    for (std::size_t i = 0; i < checkpoint.retained.size(); ++i) {
        ByteWriter(body).varint(checkpoint.retained[i] - last);
        last = checkpoint.retained[i];
        if ((i + 1) % arrivals_per_frame == 0 || i + 1 == checkpoint.retained.size()) {
            encode_frame(FrameKind::checkpoint, 0, body, out);
            body.clear();
        }
    }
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
