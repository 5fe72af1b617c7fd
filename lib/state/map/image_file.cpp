#include "state/map/image_file.hpp"

#include "state/map/nav2_map.hpp"
#include "state/recording.hpp"

#include "base/byte_strings.hpp"
#include "base/quoting.hpp"
#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace durability::state {
namespace {

constexpr std::size_t image_front_size = 65'536;
// Two bytes for each cell, and a header.
constexpr std::size_t largest_image_file = 2 * most_map_cells + image_front_size;

// File names, sorted.
std::vector<std::string> other_images_beside(const std::filesystem::path& yaml,
                                             const std::filesystem::path& image) {
    std::vector<std::string> names;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(
             yaml.has_parent_path() ? yaml.parent_path() : ".", ignored)) {
        const std::string ending = lower_case(entry.path().extension().string());
        if ((ending == ".pgm" || ending == ".png" || ending == ".ppm") &&
            entry.is_regular_file(ignored) &&
            !std::filesystem::equivalent(entry.path(), image, ignored))
            names.push_back(entry.path().filename().string());
    }
    std::ranges::sort(names);
    return names;
}

// Maps are copied with the absolute path of another machine in them, converted, and renamed.
// Empty if no image is likely.
std::string likely_image(const std::filesystem::path& image, const std::filesystem::path& yaml) {
    const std::vector<std::string> names = other_images_beside(yaml, image);
    std::string wanted = image.string().substr(image.string().find_last_of("/\\") + 1);
    if (std::ranges::count(names, wanted) > 0) return wanted;
    const auto stem = [](const std::filesystem::path& file) {
        return lower_case(file.stem().string());
    };
    for (const std::string& similar : {stem(wanted), stem(yaml)}) {
        if (const auto found = std::ranges::find(names, similar, stem); found != names.end())
            return *found;
    }
    return names.size() == 1 ? names.front() : "";
}

Status check_image_header(ByteView front, std::uint64_t largest_message) {
    const auto size = size_in_header(front);
    if (!size) return {};
    if (auto fits = check_image_size(size->width, size->height, most_map_cells); !fits) return fits;
    const std::uint64_t bytes = grid_message_size(*size);
    if (bytes <= largest_message) return {};
    return fail(
        Errc::resource_limit,
        fmt::format(
            "the image has {} x {} pixels, so its message of {} bytes exceeds the daemon's "
            "limits.sample_size of {}; raise that and restart the daemon, or reduce the image",
            size->width,
            size->height,
            bytes,
            format_size(largest_message)));
}

}  // namespace

Result<std::string> read_image_file(const std::filesystem::path& image,
                                    const std::filesystem::path& yaml,
                                    std::uint64_t largest_message) {
    auto content = read_regular(image, image_front_size);
    if (!content) {
        // Only a hint, because the image may be that of another floor.
        const std::string other = likely_image(image, yaml);
        if (other.empty()) return content;
        return fail(content.error().code,
                    fmt::format("{}; {} lies beside the YAML file; to use it, write image: {}",
                                content.error().text(),
                                printable(other),
                                yaml_quoted(other)));
    }
    if (auto fits = check_image_header(bytes_of(*content), largest_message); !fits)
        return in_file(image, fits.error());
    content = read_regular(image, largest_image_file + 1);
    if (content && content->size() > largest_image_file)
        return in_file(image, {Errc::resource_limit, 0, "the image is too large for a map"});
    return content;
}

}  // namespace durability::state
