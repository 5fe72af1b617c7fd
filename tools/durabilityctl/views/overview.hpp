// What is kept, for the person in front of the robot: a headline, what needs attention, a line for
// each topic. The screen of `durabilityctl` and the page of `durabilityctl web` show it. Pure.
#pragma once

#include "durabilityctl/views/rescues.hpp"

#include "model/status.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

// Something that somebody should look at.
struct Concern {
    std::string about;  // a topic; may be empty
    std::string text;   // a sentence
    std::string cure;   // what to do; may be empty
};

// What a late reader would still get of a topic.
enum class Survival : std::uint8_t {
    nothing,
    crash,   // something after a crash of the node that published it, but not after a clean exit
    launch,  // something after any end of that node, while its launch runs
    node,    // something after the end of the node that published it
    reboot   // and after the machine was switched off
};
[[nodiscard]] Survival survival_of(const TopicStatus& topic);
// "-", "crash", "launch", "node", "reboot"
[[nodiscard]] std::string_view name(Survival survival);

struct TopicLine {
    std::uint32_t domain{0};
    std::string topic;  // as it is on the network
    std::string name;   // "/map", "Square", "/map [left] (domain 7)"
    Survival survives{Survival::nothing};
    std::string kept;  // samples, and their bytes; "-" where nothing is
    std::string size;
    std::uint64_t publishers{0};
    std::uint64_t late_readers{0};
    TopicState state{TopicState::ok};
    std::string state_text;   // see state_label()
    std::string unpublished;  // "5 min" without a publisher; empty: unknown, or there is one
    bool withheld{false};
    std::string reason;
    std::string why_withheld{};  // see withholding_reason()
    bool is_released_by_keep{false};
    std::string keep_command{};  // see keep_suggestion()
    bool is_uncovered{false};    // a latched ROS 2 topic to which `keep` can give crash cover
};

struct Overview {
    std::string headline;
    std::vector<Concern> concerns;
    std::vector<TopicLine> topics;
    std::vector<std::string> notes;  // sentences that need no action
    bool is_store_in_memory{false};
    std::vector<Rescue> rescues{};
};

[[nodiscard]] Overview overview_of(const ServiceStatus& status);
// Names the options that take effect at the next start, which must be at least one.
[[nodiscard]] Concern restart_concern(const std::vector<std::string>& options);
// Whether a reboot empties the store of any domain, and what to say then.
[[nodiscard]] bool has_store_in_memory(const ServiceStatus& status);
[[nodiscard]] Concern store_in_memory_concern(const ServiceStatus& status);

// Why late readers get none of the stored values, in any state of the topic; else empty.
[[nodiscard]] std::string withholding_reason(const TopicStatus& topic);
// The topic has no publisher, and the daemon serves none of its values.
[[nodiscard]] bool is_withheld(const TopicStatus& topic);
// The state for people: "kept, no publisher" or "withheld" where programs read "gone".
[[nodiscard]] std::string_view state_label(TopicState state, bool withheld);
// "sudo durabilityctl keep /map" for "rt/map". Empty unless the topic is a map: an outdated command
// or robot description does harm.
[[nodiscard]] std::string keep_suggestion(const std::string& topic, const std::string& type);
// What the operator can do about the topic's state; may be empty.
[[nodiscard]] std::string advice_for(const TopicStatus& topic);
// "/map" for "rt/map"; every other name as it is, made safe.
[[nodiscard]] std::string people_name(const std::string& topic);
// "nav_msgs/msg/OccupancyGrid"; likewise.
[[nodiscard]] std::string people_type(const std::string& type);
// The node, else the program, else `otherwise`.
[[nodiscard]] std::string people_name(const EndpointOwner& owner, const std::string& otherwise);
// "2 s ago", "gone"
[[nodiscard]] std::string last_heard(const EndpointOwner& owner);

}  // namespace durability::ctl
