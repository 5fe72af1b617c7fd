// The payload of one sample frame, read in pieces and checked against the frame's checksum.
#pragma once

#include "base/crc32c.hpp"
#include "store/fs/file_system.hpp"

#include <algorithm>
#include <cstdint>

namespace durability::store {

struct StoredPayload {
    static constexpr std::uint64_t piece_size = 256U << 10U;

    // Appends the next piece. False: the file is damaged, and the piece must not be used. The last
    // piece is therefore handed out only if the checksum holds.
    [[nodiscard]] Result<bool> read_piece(File& file, Buffer& out) {
        const std::size_t at = out.size();
        out.resize(at + std::min(left, piece_size));
        const auto piece = std::span(out).subspan(at);
        const auto got = file.read(offset, piece);
        if (!got) return tl::unexpected(got.error());
        offset += piece.size();
        left -= piece.size();
        crc = crc32c(piece, crc);
        return *got == piece.size() && (left > 0 || crc == expected_crc);
    }

    std::uint64_t offset{0};  // of what is not read yet
    std::uint64_t left{0};
    std::uint32_t crc{0};  // of the frame's body in front of `offset`
    std::uint32_t expected_crc{0};
};

}  // namespace durability::store
