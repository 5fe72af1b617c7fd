// The names by which the daemons of a redundant set know each other (the options `redundancy`).
// Pure.
#pragma once

#include "durability/config.hpp"

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

namespace durability {

inline constexpr std::size_t most_set_members = 8;

// Whether the text is a host name, with or without its domain.
[[nodiscard]] bool is_daemon_name(std::string_view text);
// The form in which names are compared: in lower case, and up to the first dot.
[[nodiscard]] std::string daemon_name(std::string_view text);

// A daemon's name, and the other members that its configuration names.
struct Membership {
    std::string name{};
    std::set<std::string> others{};

    // Two daemons belong together if each names the other.
    [[nodiscard]] bool includes(const Membership& other) const {
        return others.contains(other.name) && other.others.contains(name);
    }
    friend bool operator==(const Membership&, const Membership&) = default;
};
[[nodiscard]] Membership membership_of(const Config& config, std::string_view host_name);

}  // namespace durability
