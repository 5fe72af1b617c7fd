// What the rows that time durabilityctl have in common.
#pragma once

#include "settings.hpp"
#include "world.hpp"

#include <functional>

namespace durability::bench {

[[nodiscard]] std::string socket_of(const World& world);
std::unique_ptr<test::Process> start_tool(const World& world, Words words);
// Writes site.yaml and a square site.pgm, and returns the path of the first.
std::string write_map(const World& world, std::size_t side, std::size_t wall_spacing);
// Starts the daemon, and gives it a 16 MB map with one pinned version. Returns the map's side.
[[nodiscard]] std::size_t start_with_pinned_map(const Settings& settings, World& world);
[[nodiscard]] double median_ms_of(const Settings& settings, const std::function<void()>& work);

}  // namespace durability::bench
