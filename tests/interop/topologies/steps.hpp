// The steps that the scenarios of this folder share.
#pragma once

#include "interop/harness.hpp"
#include "interop/networks.hpp"

namespace durability::interop::topologies {

using Peer = std::unique_ptr<test::Process>;

// Longer than the longest lease that a scenario waits for.
inline constexpr std::chrono::seconds longest_wait{45};

// Requests durability for the latched topic "map", with its whole history.
inline constexpr std::string_view keep_map =
    "  - topic: map\n"
    "    serve: transient_local\n"
    "    contract: { history: keep_all, cleanup_delay: infinite }\n";

Words operator+(Words left, const Words& right);

// A Fast DDS publisher of "map", once the daemon has stored its samples, numbered from `first`.
Peer publish(const World& world, const Words& options, int count, int first = 1);
// A Fast DDS subscriber of "map" that runs until expect_exactly().
Peer subscribe(const World& world, const Words& options);
void await_samples(test::Process& subscriber, std::size_t count);
// Waits for `count` samples and a moment longer, ends the subscriber, and checks what it got.
void expect_exactly(test::Process& subscriber, std::size_t count);

void await_kept(const World& world, std::uint64_t count, const std::string& topic = "map");
// Waits until the daemon logs `text`, from line `from` on.
void await_log(const World& world, const std::string& text, std::size_t from = 0);
// Waits until the output of a durabilityctl command contains `text`.
void await_output(const World& world, const Words& command, const std::string& text);

// Joins two networks by interfaces of that name, with the addresses SUBNET.1/24 and SUBNET.2/24.
void link(const Network& one,
          const Network& two,
          const std::string& name,
          const std::string& subnet);

}  // namespace durability::interop::topologies
