// The 64 bits by which instances are compared across the groups of a topic.
#pragma once

#include "model/sample.hpp"

#include <cstring>

namespace durability {

// The products of the hash's two halves. Odd factors keep plain keys apart whichever half they
// differ in, and an MD5 is mixed already.
[[nodiscard]] inline std::array<std::uint64_t, 2> spread(const KeyHash& hash) {
    std::array<std::uint64_t, 2> halves{};
    std::memcpy(halves.data(), hash.data(), sizeof halves);
    return {halves[0] * 0xff51afd7ed558ccdULL, halves[1] * 0xc4ceb9fe1a85ec53ULL};
}

// Ignores the tag, which a sample with only a key hash lacks.
[[nodiscard]] inline std::uint64_t fold(const InstanceKey& key) {
    const auto [low, high] = spread(key.hash);
    return key.alias != 0 ? key.alias : low ^ high;
}

// The tag that is stored with the key `plain` where DDS Security names that key by the MD5 `hash`.
[[nodiscard]] inline std::uint64_t protected_tag(const InstanceKey& plain, const KeyHash& hash) {
    const auto [plain_low, plain_high] = spread(plain.hash);
    const auto [low, high] = spread(hash);
    return (plain_low ^ (plain_high + plain.tag) ^ low) - high;
}

}  // namespace durability
