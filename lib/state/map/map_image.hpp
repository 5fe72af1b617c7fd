// The image of a Nav2 map: PGM, PPM or PNG. It is decoded pixel by pixel, so only the map's cells
// take memory. Pure.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <cstdint>

namespace durability::state {

// 16,384 by 16,384: a square of 819 m at 5 cm.
inline constexpr std::uint64_t most_map_cells = std::uint64_t{1} << 28U;

// Each channel runs from 0 to 1.
struct Pixel {
    double brightness{0};  // the mean of red, green and blue
    bool has_alpha{false};
    double alpha{1};  // 1: opaque
};

class PixelSink {
  public:
    virtual ~PixelSink() = default;

    // The image has at least one pixel, and at most `most_pixels` of read_image().
    virtual void begin(std::uint32_t width, std::uint32_t height) = 0;
    // In any order. Row 0 is the top.
    virtual void set(std::uint32_t column, std::uint32_t row, const Pixel& pixel) = 0;
};

// Errors: unsupported (another format), corrupt, resource_limit.
[[nodiscard]] Status read_image(ByteView file, std::uint64_t most_pixels, PixelSink& sink);

}  // namespace durability::state
