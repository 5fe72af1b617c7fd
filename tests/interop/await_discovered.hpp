// For tests that expect no duplicate: during discovery, the daemon may resend a sample.
#pragma once

#include "harness.hpp"

#include "support/wait_until.hpp"

#include <cstddef>
#include <string>

namespace durability::interop {

// As await_served(), and the discovery windows of these readers with live writers have ended.
[[nodiscard]] inline bool await_discovered(const World& world,
                                           const std::string& topic,
                                           std::size_t matches) {
    const auto has_ended = [&] {
        // A check can lead to a resend, during which the reader is waiting or replaying again.
        const std::string readers = ask_daemon(world, {"readers", topic});
        const auto has = [&](const char* text) { return readers.find(text) != std::string::npos; };
        return !has("still checking") && !has("\"waiting\"") && !has("\"replaying\"");
    };
    return await_served(world, topic, matches) && test::wait_until(has_ended, patience);
}

}  // namespace durability::interop
