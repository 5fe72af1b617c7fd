#include "service/replay/waiting.hpp"

#include <algorithm>
#include <array>

namespace durability::service {
namespace {

constexpr MonoTime over = MonoTime::min();
constexpr MonoTime open = MonoTime::max();

// All there is to wait for, in the order in which it is named.
std::array<Waiting, 14> reasons_to_wait(const Circumstances& reader) {
    const bool unknown = !reader.knows_us;
    return {{{Wait::type, reader.type_is_asked_for ? open : over},
             {Wait::agreement, unknown && reader.types_may_differ ? open : over},
             {Wait::announcement,
              unknown && !reader.types_may_differ ? reader.announcement_until : over},
             {Wait::other_service, reader.other_service_until},
             {Wait::publisher, reader.publisher_until},
             {Wait::catch_up, reader.catch_up_until},
             {Wait::company, reader.company_until},
             {Wait::returning_writers, reader.returning_until},
             {Wait::live_writers, reader.answers_until},
             {Wait::first_map, reader.first_map_until},
             {Wait::store, reader.history_ends ? over : open},
             {Wait::new_writers, reader.new_writers_until},
             {Wait::link, reader.probe_until},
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
    constexpr std::array<std::string_view, 16> names{
        "",
        "the daemon is requesting the topic's type description",
        "the reader's process has not yet confirmed that the types match",
        "the reader's process has not yet answered the daemon",
        "another daemon may serve the reader",
        "the samples are from before a reboot or a crash, and a publisher may still come",
        "the daemon waits a few milliseconds for more readers of the same process",
        "live writers may still be discovered",
        "a live writer has not yet announced its samples",
        "the daemon is reading the history from the store",
        "live writers send the history; the daemon steps in if one of them ends now",
        "a process of the publisher's launch has not yet answered",
        "a live publisher has no map yet, so the stored one waits for up to 10 s",
        "the daemon is fetching samples from another daemon",
        "the reader's process has not yet answered a probe of its link",
        "live writers may still be discovered"};
    return names.at(static_cast<std::size_t>(wait));
}

MonoTime ready_at(const Circumstances& reader) {
    return std::ranges::max(reasons_to_wait(reader), {}, &Waiting::until).until;
}

}  // namespace durability::service
