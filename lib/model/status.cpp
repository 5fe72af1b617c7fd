#include "model/status.hpp"

#include "base/calendar.hpp"
#include "base/text.hpp"
#include "model/process_end.hpp"

#include <fmt/format.h>

#include <ctime>

namespace durability {

std::string_view name(TopicState state) {
    switch (state) {
        case TopicState::failed:
            return "failed";
        case TopicState::full:
            return "full";
        case TopicState::degraded:
            return "degraded";
        case TopicState::damaged:
            return "damaged";
        case TopicState::stalled:
            return "stalled";
        case TopicState::incomplete:
            return "incomplete";
        case TopicState::stored:
            return "stored";
        case TopicState::opening:
            return "opening";
        case TopicState::left:
            return "left";
        case TopicState::gone:
            return "gone";
        case TopicState::ok:
            return "ok";
        case TopicState::not_kept:
            return "not kept";
    }
    return "?";
}

bool is_trouble(TopicState state) {
    return state == TopicState::failed || state == TopicState::full ||
           state == TopicState::degraded || state == TopicState::damaged ||
           state == TopicState::stalled || state == TopicState::incomplete;
}

namespace {

std::string describe_exit(const EndpointOwner& owner) {
    if (owner.signal != 0) return "was stopped by " + signal_name(static_cast<int>(owner.signal));
    if (owner.exit_status.value_or(0) != 0)
        return fmt::format("was stopped (status {})", owner.exit_status.value_or(0));
    return owner.is_status_unknown ? "ended with an unknown status" : "exited cleanly";
}

}  // namespace

std::string describe_end(const EndpointOwner& owner) {
    if (owner.end.empty()) return {};
    const std::string age =
        owner.ended.count() < 0 ? "" : fmt::format(" {} ago", brief_duration(owner.ended));
    if (owner.end == "exit") return describe_exit(owner) + age;
    if (owner.end != "crash") return (owner.end == "lost" ? "lost" : "ended unseen") + age;
    if (owner.signal != 0)
        return fmt::format("crashed{} ({})", age, signal_name(static_cast<int>(owner.signal)));
    if (!owner.exit_status) return "crashed" + age;
    const std::string failed = fmt::format("failed with status {}", *owner.exit_status);
    if (age.empty()) return failed;
    const std::time_t seconds = owner.end_time / std::chrono::seconds{1};
    const std::string time = format_time(calendar_time(seconds, Zone::local), "%R");
    return fmt::format("{} at {} ({})", failed, time, age.substr(1));
}

namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 6> sync_states{{
    {"unknown", "is in an unknown state"},
    {"caught_up", "has caught up"},
    {"behind", "has not caught up yet"},
    {"ahead", "may have samples that this one has not fetched yet"},
    {"unreachable", "does not answer"},
    {"unrelated", "is no member, so nothing is copied"},
}};

}  // namespace

std::string_view name(SyncState state) {
    return sync_states.at(static_cast<std::size_t>(state)).first;
}

std::string_view describe(SyncState state) {
    return sync_states.at(static_cast<std::size_t>(state)).second;
}

SyncState sync_state_named(std::string_view text) {
    for (std::size_t i = 0; i < sync_states.size(); ++i) {
        if (sync_states.at(i).first == text) return static_cast<SyncState>(i);
    }
    return SyncState::unknown;
}

}  // namespace durability
