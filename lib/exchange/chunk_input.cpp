#include "exchange/chunk_input.hpp"

#include "base/text.hpp"
#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace durability::exchange {
namespace {

// A chunk up to this size is decompressed in one step, which saves zstd a copy.
constexpr std::size_t chunk_step = 6U << 20U;
constexpr std::uint64_t largest_chunk = 4ULL << 30U;
constexpr std::size_t longest_format_name = 64;
constexpr std::size_t front_size = 8 + 8 + 8 + 4 + 4;

}  // namespace

ChunkInput::ChunkInput(BufferedInput& file)
    : file_(file), records_(chunk_step, [this](std::uint64_t, std::span<std::uint8_t> out) {
          auto done = decompress(out);
          if (done && !out.empty()) done = bad_chunk("holds less than it declares");
          return done;
      }) {}

tl::unexpected<Error> ChunkInput::bad_chunk(std::string_view what) const {
    return damaged(offset_.value_or(0), fmt::format("the chunk {}", what));
}

bool ChunkInput::has_fields(std::uint64_t length) const {
    // The names of the known formats have at most four letters.
    return length <= file_.remaining() || file_.remaining() >= front_size + zstd_name.size() + 8;
}

Status ChunkInput::open(std::uint64_t length) {
    offset_ = file_.position() - record_prefix_size;
    is_cut_ = length > file_.remaining();
    length = std::min(length, file_.remaining());
    record_end_ = file_.position() + length;
    compressed_ = {};
    return read_fields(length);
}

Status ChunkInput::read_fields(std::uint64_t length) {
    if (length < front_size + 8) return bad_chunk("is too short");
    const auto front = file_.take(front_size);
    if (!front) return tl::unexpected(front.error());
    ByteReader fields(*front);
    fields.skip(8 + 8);  // the range of times
    const std::uint64_t uncompressed = fields.u64();
    expected_crc_ = fields.u32();
    const std::size_t name_size = fields.u32();
    if (name_size > std::min<std::uint64_t>(longest_format_name, length - front_size - 8))
        return bad_chunk("has no valid compression name");
    if (uncompressed > largest_chunk) return bad_chunk("declares more than 4 GiB");

    const auto back = file_.take(name_size + 8);
    if (!back) return tl::unexpected(back.error());
    const std::string format(back->begin(), back->end() - 8);
    const std::uint64_t compressed = ByteReader(back->last(8)).u64();
    const std::uint64_t available = record_end_ - file_.position();
    // A chunk whose data is whole only claims to reach beyond the end of the file.
    if (is_cut_ && compressed <= available) return bad_chunk("is longer than the file");
    if (!is_cut_ && compressed > available) return bad_chunk("is longer than its record");
    data_end_ = file_.position() + std::min(compressed, available);

    if (!decompressor_ || format != format_) decompressor_ = Decompressor::create(format);
    if (!decompressor_)
        return bad_chunk(fmt::format("has the unknown compression '{}'", printable(format)));
    format_ = format;
    decompressor_->reset();
    const auto size = is_cut_ ? measure(uncompressed) : uncompressed;
    if (!size) return tl::unexpected(size.error());
    records_.open(0, *size);
    return {};
}

Result<std::uint64_t> ChunkInput::measure(std::uint64_t most) {
    const std::uint64_t begin = file_.position();
    Buffer scratch(std::size_t{128} << 10U);
    std::uint64_t size = 0;
    for (std::span<std::uint8_t> unfilled; unfilled.empty() && size < most;) {
        unfilled = scratch;
        if (auto done = decompress(unfilled); !done) return tl::unexpected(done.error());
        size += scratch.size() - unfilled.size();
    }
    file_.open(begin, record_end_);
    compressed_ = {};
    decompressor_->reset();
    return std::min(size, most);
}

Status ChunkInput::decompress(std::span<std::uint8_t>& out) {
    while (!out.empty()) {
        if (compressed_.empty()) {
            const auto more =
                file_.take(std::min<std::uint64_t>(chunk_step, data_end_ - file_.position()));
            if (!more) return tl::unexpected(more.error());
            compressed_ = *more;
        }
        const std::size_t before = compressed_.size() + out.size();
        if (auto stepped = decompressor_->step(compressed_, out); !stepped)
            return bad_chunk(fmt::format("cannot be decompressed ({})", stepped.error().detail));
        if (compressed_.size() + out.size() == before) break;
    }
    return {};
}

Status ChunkInput::close() {
    // This also makes the library check the checksum at the end of its frame.
    std::array<std::uint8_t, 1> surplus{};
    std::span<std::uint8_t> unfilled(surplus);
    if (auto done = decompress(unfilled); !done) return done;
    if (unfilled.empty()) return bad_chunk("holds more than it declares");
    if (expected_crc_ != 0 && records_.crc() != expected_crc_) return bad_chunk("fails its CRC");
    offset_.reset();
    return file_.skip(record_end_ - file_.position());
}

}  // namespace durability::exchange
