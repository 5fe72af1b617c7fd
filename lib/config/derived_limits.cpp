#include "config/derived_limits.hpp"

#include "config/schema.hpp"

#include <algorithm>
#include <utility>

namespace durability::config {

void derive_limits(Loaded& loaded) {
    const std::string sample_size = "limits.sample_size";
    const std::string buffers = "limits.buffers";
    const Limits defaults;
    Limits& limits = loaded.config.limits;
    const bool has_sample_size =
        loaded.origins.contains(sample_size) || limits.sample_size != defaults.sample_size;
    const bool has_buffers = loaded.origins.contains(buffers) || limits.buffers != defaults.buffers;
    if (has_sample_size == has_buffers) return;
    if (has_buffers) {
        limits.sample_size = std::min(limits.buffers / 2, defaults.sample_size);
    } else {
        // The other samples that arrive at the same time need room too.
        constexpr std::uint64_t least = 512ULL << 20U;
        limits.buffers = std::clamp(2 * limits.sample_size, least, find_option(buffers)->range.max);
    }
    if (const auto given = loaded.origins.find(has_buffers ? buffers : sample_size);
        given != loaded.origins.end())
        loaded.origins.emplace(has_buffers ? sample_size : buffers, given->second);
}

Config with_derived_limits(Config config) {
    Loaded loaded;
    loaded.config = std::move(config);
    derive_limits(loaded);
    return std::move(loaded.config);
}

}  // namespace durability::config
