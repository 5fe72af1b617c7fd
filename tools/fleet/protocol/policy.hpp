// Which topics a member exchanges, and how fast.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability::fleet {

struct Selection {
    std::vector<std::string> patterns;  // over DDS names, as in the daemon's rules

    [[nodiscard]] bool matches(const std::string& topic) const;
    // Whether a pattern is this topic's name and nothing else.
    [[nodiscard]] bool names(const std::string& topic) const;
};

struct Policy {
    std::string name;
    Selection send{};
    Selection receive{};
    Duration every{std::chrono::seconds{10}};
    std::uint64_t max_rate{256 * 1024};  // bytes a second, each way
    bool is_encrypted{true};             // the connection
    bool has_domain{false};              // the operator has chosen the DDS domain
    // The topics of DDS Security that the operator lets the server store in clear text.
    Selection secured{};

    // Two patterns can overlap. Such a topic has no owner, and goes neither way.
    [[nodiscard]] bool sends(const std::string& topic) const {
        return send.matches(topic) && !receive.matches(topic);
    }
    [[nodiscard]] bool receives(const std::string& topic) const {
        return receive.matches(topic) && !send.matches(topic);
    }
    // Why a selected topic must not leave the machine, and the fix; empty if it may.
    [[nodiscard]] std::string objection(const std::string& topic,
                                        bool is_protected,
                                        bool is_confined) const;
};

// The ROS 2 name of a topic that has one.
[[nodiscard]] std::string shown_name(const std::string& topic);

}  // namespace durability::fleet
