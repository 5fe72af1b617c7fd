// The image of a Nav2 map: PGM, PPM or PNG. It is decoded pixel by pixel, so only the map's cells
// take memory. Pure.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <optional>

namespace durability::state {

// A grid of 512 MiB: a square of 1,158 m at 5 cm.
inline constexpr std::uint64_t most_map_cells = std::uint64_t{1} << 29U;

// Each channel has 16 bits, as in the GraphicsMagick that map_server uses.
struct Pixel {
    std::uint32_t red{0};
    std::uint32_t green{0};
    std::uint32_t blue{0};
    bool has_alpha{false};
    std::uint32_t alpha{UINT16_MAX};  // 0: transparent
    bool is_grey_alpha{false};        // from a PNG file with these two channels
    friend bool operator==(const Pixel&, const Pixel&) = default;
};

struct ImageSize {
    std::uint32_t width{0};
    std::uint32_t height{0};
};

class PixelSink {
  public:
    virtual ~PixelSink() = default;

    // The image has at least one pixel, and at most `most_pixels` of read_image().
    virtual void begin(std::uint32_t width, std::uint32_t height) = 0;
    // In any order. Row 0 is the top.
    virtual void set(std::uint32_t column, std::uint32_t row, const Pixel& pixel) = 0;
    // A whole row of an image with one byte for each pixel, which indexes `palette`.
    virtual void set_row(std::uint32_t row, ByteView pixels, std::span<const Pixel> palette) = 0;
};

// Nothing if `front`, the first bytes of a file, has no whole header of a known format.
[[nodiscard]] std::optional<ImageSize> size_in_header(ByteView front);
// Whether this is a PGM or PPM file whose white is neither 255 nor 65,535.
[[nodiscard]] bool has_unusual_white(ByteView file);
// Errors: corrupt (no pixels), resource_limit.
[[nodiscard]] Status check_image_size(std::uint64_t width,
                                      std::uint64_t height,
                                      std::uint64_t most_pixels);

// Errors: unsupported (another format), corrupt, resource_limit.
[[nodiscard]] Status read_image(ByteView file, std::uint64_t most_pixels, PixelSink& sink);

// `pixels` has a byte each for red, green, blue and alpha, top row first. Error: resource_limit.
[[nodiscard]] Result<Buffer> encode_png(ImageSize size, ByteView pixels);

}  // namespace durability::state
