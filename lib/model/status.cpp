#include "model/status.hpp"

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

}  // namespace durability
