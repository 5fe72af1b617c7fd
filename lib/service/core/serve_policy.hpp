// How a group is served. The default is requested durability; rules/crash_cover.hpp has the values
// for crash cover, under which the daemon only stands in for a publisher.
#pragma once

#include "durability/config.hpp"

#include <cstdint>

namespace durability::service {

struct ServePolicy {
    // The ends of a publisher that its samples outlive.
    enum class Outlives : std::uint8_t {
        any_end,
        any_end_in_launch,
        possible_crash,  // see ServeAfter
        crash
    };
    Outlives outlives{Outlives::any_end};
    // Other daemons get the samples, and may serve this host's readers.
    bool is_shared_with_daemons{true};
    // The replay writer is announced only while it has something to serve, and only where needed.
    bool hides_when_idle{false};
    // A topic with a writer that publishes continuously is not recorded.
    bool skips_streams{false};
    ReaderHosts readers{ReaderHosts::all};

    [[nodiscard]] bool is_cover() const { return outlives != Outlives::any_end; }
    [[nodiscard]] bool is_for_local_readers() const { return readers == ReaderHosts::local; }
    [[nodiscard]] bool has_readers() const { return readers != ReaderHosts::none; }
    friend bool operator==(const ServePolicy&, const ServePolicy&) = default;
};

}  // namespace durability::service
