#include "store/log/flipped_bit.hpp"

#include "base/crc32c.hpp"
#include "store/log/log_format.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace durability::store {
namespace {

struct CheckedFrame {
    std::uint64_t end{0};
    bool is_sound{false};  // otherwise one bit is wrong
};

// CRC is linear: an error k bits before the end changes it by the polynomial x^k.
bool is_single_bit_error(std::uint32_t difference, std::uint64_t bytes) {
    constexpr std::uint32_t reflected_polynomial = 0x82f63b78;
    std::uint32_t syndrome = 1;
    for (std::uint64_t bit = 0; bit < 8 * bytes; ++bit) {
        syndrome = (syndrome >> 1U) ^ ((syndrome & 1U) * reflected_polynomial);
        if (syndrome == difference) return true;
    }
    return false;
}

bool decode_with_one_flip(const std::uint8_t* bytes, std::uint32_t salt, FrameHeader& header) {
    for (std::size_t bit = 0; bit < 8 * frame_header_size; ++bit) {
        std::array<std::uint8_t, frame_header_size> mended{};
        std::copy_n(bytes, mended.size(), mended.begin());
        mended.at(bit / 8) ^= static_cast<std::uint8_t>(1U << (bit % 8));
        if (decode_frame_header(mended.data(), salt, header)) return true;
    }
    return false;
}

// Empty if more than one bit is wrong.
std::optional<CheckedFrame> check_frame(FileWindow& window, std::uint64_t at, std::uint32_t salt) {
    if (at + frame_header_size > window.size()) return std::nullopt;
    const std::uint8_t* const front = window.bytes(at, frame_header_size);
    if (front == nullptr) return std::nullopt;
    FrameHeader header;
    const bool has_header = decode_frame_header(front, salt, header);
    if (!has_header && !decode_with_one_flip(front, salt, header)) return std::nullopt;
    const std::uint64_t end = at + frame_size(header.payload_length);
    const std::uint8_t* const whole = end > window.size() ? nullptr : window.bytes(at, end - at);
    if (whole == nullptr) return std::nullopt;
    const std::uint32_t difference =
        header.body_crc ^ crc32c({whole + frame_header_size, header.payload_length});
    if (difference != 0 && !(has_header && is_single_bit_error(difference, header.payload_length)))
        return std::nullopt;
    return CheckedFrame{end, has_header && difference == 0};
}

}  // namespace

bool has_flipped_bit(FileWindow& window, std::uint64_t at, std::uint32_t salt) {
    // A coherent set is unsound from its first frame on.
    std::optional<CheckedFrame> frame = check_frame(window, at, salt);
    while (frame && frame->is_sound)
        frame = check_frame(window, frame->end, salt);
    if (frame) frame = check_frame(window, frame->end, salt);
    return frame && frame->is_sound;
}

}  // namespace durability::store
