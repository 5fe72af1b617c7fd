// How a group is served. The default is requested durability; rules/crash_cover.hpp has the values
// for crash cover, under which the daemon only stands in for a publisher.
#pragma once

#include <cstdint>

namespace durability::service {

struct ServePolicy {
    // The ends of a publisher that its samples outlive.
    enum class Outlives : std::uint8_t {
        any_end,
        any_end_in_launch,
        crash
    };
    Outlives outlives{Outlives::any_end};
    // Other daemons get the samples, and may serve this host's readers.
    bool is_shared_with_daemons{true};
    // The replay writer is announced only while it has something to serve.
    bool hides_when_idle{false};
    // A topic with a writer that publishes continuously is not recorded.
    bool skips_streams{false};
    bool is_for_local_readers{false};

    [[nodiscard]] bool is_cover() const { return outlives != Outlives::any_end; }
    friend bool operator==(const ServePolicy&, const ServePolicy&) = default;
};

}  // namespace durability::service
