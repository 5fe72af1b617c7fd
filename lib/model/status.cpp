#include "model/status.hpp"

#include "base/text.hpp"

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

std::string describe_end(const EndpointOwner& owner) {
    if (owner.end.empty()) return {};
    std::string text = "ended unseen";
    if (owner.end == "exit") text = "exited cleanly";
    if (owner.end == "crash") text = "crashed";
    if (owner.end == "lost") text = "lost";
    return owner.ended.count() < 0 ? text : text + " " + brief_duration(owner.ended) + " ago";
}

}  // namespace durability
