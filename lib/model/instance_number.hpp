// The 64 bits by which instances are compared across the groups of a topic.
#pragma once

#include "model/sample.hpp"

#include <cstring>

namespace durability {

// The products of the hash's two halves. Odd factors keep plain keys apart whichever half they
// differ in; MD5 and tag are mixed already.
[[nodiscard]] inline std::array<std::uint64_t, 2> spread(const KeyHash& hash) {
    std::array<std::uint64_t, 2> halves{};
    std::memcpy(halves.data(), hash.data(), sizeof halves);
    return {halves[0] * 0xff51afd7ed558ccdULL, halves[1] * 0xc4ceb9fe1a85ec53ULL};
}

[[nodiscard]] inline std::uint64_t fold(const InstanceKey& key) {
    const auto [low, high] = spread(key.hash);
    return low ^ (high + key.tag);
}

// The key with that hash which folds to the same bits as `plain`. DDS Security names a short key by
// its MD5, and the instance must still be recognized in a group that was recorded without that.
[[nodiscard]] inline InstanceKey alias_of(const InstanceKey& plain, const KeyHash& hash) {
    const auto [low, high] = spread(hash);
    return {hash, (fold(plain) ^ low) - high};
}

}  // namespace durability
