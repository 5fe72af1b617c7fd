// A model of what Nav2's map servers make of 8-bit images. It shares no code with the product, and
// computes in integers, so it holds except for pixels that lie exactly on a rounding boundary.
#pragma once

#include <cstdint>
#include <string>

namespace durability::test::nav2_model {

struct Rgba {
    std::uint8_t red{0};
    std::uint8_t green{0};
    std::uint8_t blue{0};
    std::uint8_t alpha{255};
};

struct MapServer {
    bool is_humble{false};
    std::string mode{"trinary"};
    bool has_alpha{false};
    bool negate{false};
    int free_permille{196};
    int occupied_permille{650};

    // -1: unknown.
    [[nodiscard]] int cell(Rgba pixel) const {
        const bool mixes_alpha = is_humble && has_alpha && mode == "trinary";
        const int sum = pixel.red + pixel.green + pixel.blue;
        // In twelfths of a grey level.
        int light = mixes_alpha ? 3 * (sum + pixel.alpha) : 4 * sum;
        if (!is_humble)
            light = 12 * ((299 * pixel.red + 587 * pixel.green + 114 * pixel.blue) / 1'000);
        if (mode == "raw") return (light + 6) / 12 > 100 ? -1 : (light + 6) / 12;
        if (!mixes_alpha && pixel.alpha != 255) return -1;

        constexpr int white = 12 * 255;
        const int above_free = 1'000 * (negate ? light : white - light) - white * free_permille;
        const int span = white * (occupied_permille - free_permille);
        const int margin = is_humble ? 0 : 1;
        if (above_free < margin) return 0;
        if (above_free > span - margin) return 100;
        return mode == "trinary" ? -1 : (100 * above_free + span / 2) / span;
    }
};

}  // namespace durability::test::nav2_model
