// The masks with which a participant or an endpoint announces its protection (DDS Security 1.1,
// 7.2.7 and 7.2.8). Stock peers match only what has the same masks as they have.
#pragma once

#include "base/byte_writer.hpp"
#include "base/bytes.hpp"

#include <cstdint>

namespace durability::discovery {

struct SecurityInfo {
    static constexpr std::uint32_t is_valid = 1U << 31U;
    // Of an endpoint's attributes.
    static constexpr std::uint32_t discovery_protected = 1U << 2U;
    static constexpr std::uint32_t liveliness_protected = 1U << 6U;

    std::uint32_t attributes{0};
    std::uint32_t plugin_attributes{0};
    friend bool operator==(const SecurityInfo&, const SecurityInfo&) = default;

    [[nodiscard]] bool has(std::uint32_t attribute) const { return (attributes & attribute) != 0; }
    // As the value of a little-endian parameter.
    [[nodiscard]] Buffer encoded() const {
        Buffer value;
        ByteWriter out(value);
        out.u32(attributes);
        out.u32(plugin_attributes);
        return value;
    }
};

}  // namespace durability::discovery
