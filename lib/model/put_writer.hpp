// The GUIDs that a put gives to the writers of its samples. No participant has them.
#pragma once

#include "model/guid.hpp"

#include <algorithm>
#include <cstdint>

namespace durability {

// The daemon's vendor id, and "PU".
inline constexpr std::array<std::uint8_t, 4> put_prefix_start{0x01, 0x7f, 'P', 'U'};

inline constexpr std::uint32_t most_put_writers = (1U << 24U) - 1;

// `put`: the random id of the put. `index`: of the writer within it.
[[nodiscard]] inline Guid put_writer_guid(std::uint64_t put, std::uint32_t index, bool keyed) {
    Guid guid;
    std::ranges::copy(put_prefix_start, guid.prefix.octets.begin());
    for (std::size_t i = 0; i < sizeof put; ++i)
        guid.prefix.octets[put_prefix_start.size() + i] = static_cast<std::uint8_t>(put >> (8 * i));
    const EntityKind kind = keyed ? EntityKind::writer_with_key : EntityKind::writer_no_key;
    guid.entity.value = (index + 1) << 8U | static_cast<std::uint32_t>(kind);
    return guid;
}

[[nodiscard]] inline bool is_put_writer(const Guid& writer) {
    return std::equal(
        put_prefix_start.begin(), put_prefix_start.end(), writer.prefix.octets.begin());
}

}  // namespace durability
