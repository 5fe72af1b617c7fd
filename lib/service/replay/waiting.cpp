#include "service/replay/waiting.hpp"

#include <algorithm>
#include <array>

namespace durability::service {
namespace {

constexpr MonoTime over = MonoTime::min();
constexpr MonoTime open = MonoTime::max();

// All there is to wait for, in the order in which it is named.
std::array<Waiting, 10> reasons_to_wait(const Circumstances& reader) {
    const bool unknown = !reader.knows_us;
    return {{{Wait::type, reader.type_is_asked_for ? open : over},
             {Wait::agreement, unknown && reader.types_may_differ ? open : over},
             {Wait::announcement,
              unknown && !reader.types_may_differ ? reader.announcement_until : over},
             {Wait::other_service, reader.other_service_until},
             {Wait::publisher, reader.publisher_until},
             {Wait::company, reader.company_until},
             {Wait::returning_writers, reader.returning_until},
             {Wait::living_writers, reader.answers_until},
             {Wait::store, reader.history_ends ? over : open},
             {Wait::launch, reader.launch_until}}};
}

}  // namespace

Waiting must_wait(const Circumstances& reader, MonoTime now) {
    for (const Waiting& waiting : reasons_to_wait(reader)) {
        if (now < waiting.until) return waiting;
    }
    return {};
}

std::string_view name(Wait wait) {
    switch (wait) {
        case Wait::nothing:
            return "";
        case Wait::type:
            return "the description of the topic's type is being asked for";
        case Wait::agreement:
            return "the process of the reader has yet to say whether its type fits";
        case Wait::announcement:
            return "the process of the reader has yet to answer the daemon";
        case Wait::publisher:
            return "the samples are from before a reboot or a crash, and a publisher may still "
                   "come";
        case Wait::company:
            return "other readers of the same process may come, for some milliseconds";
        case Wait::returning_writers:
            return "live writers may still be discovered";
        case Wait::living_writers:
            return "a living writer has yet to announce its samples";
        case Wait::other_service:
            return "another daemon may serve the reader";
        case Wait::launch:
            return "a process of the publisher's launch has yet to answer";
        case Wait::promised:
            return "living writers send everything; the daemon looks on for a moment";
        case Wait::store:
            return "the store is looking for what is kept";
    }
    return "?";
}

MonoTime ready_at(const Circumstances& reader) {
    return std::ranges::max(reasons_to_wait(reader), {}, &Waiting::until).until;
}

}  // namespace durability::service
