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

Status ChunkInput::open(std::uint64_t length) {
    offset_ = file_.position() - record_prefix_size;
    record_end_ = file_.position() + length;
    compressed_ = {};
    return read_fields(length);
}

Status ChunkInput::read_fields(std::uint64_t length) {
    constexpr std::size_t front_size = 8 + 8 + 8 + 4 + 4;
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
    if (compressed > record_end_ - file_.position()) return bad_chunk("is longer than its record");
    data_end_ = file_.position() + compressed;

    if (!decompressor_ || format != format_) decompressor_ = Decompressor::create(format);
    if (!decompressor_)
        return bad_chunk(fmt::format("has the unknown compression '{}'", printable(format)));
    format_ = format;
    decompressor_->reset();
    records_.open(0, uncompressed);
    return {};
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
