// A Cyclone DDS writer that writes as fast as it can, and who takes it: the daemon, or a stock
// reader in its place.
#pragma once

#include "settings.hpp"
#include "world.hpp"

#include <cstdint>
#include <string>

namespace durability::bench {

struct Stream {
    std::uint32_t count{};  // 2 at least
    std::uint32_t size{};
    bool batched{false};  // the writer packs samples into datagrams (Cyclone's write batching)
    bool beside_reader{false};  // a stock reader takes them too
    std::string topic{"bench"};
    bool secured{false};
};

// Samples acknowledged a second, by everybody. Throws when a reader does not get each sample once.
[[nodiscard]] double into_stock_reader(const Settings& settings, const Stream& stream);
// The daemon of this world runs; what it keeps then is for the caller to check.
[[nodiscard]] double into_daemon(const World& world, const Stream& stream);

}  // namespace durability::bench
