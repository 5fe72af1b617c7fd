// When a late reader's history is decided on (semantics.md, section 7). Pure; each rule has its row
// in tests/service/delivery_rule_test.cpp.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <string_view>

namespace durability::service {

// What a reader waits for. The status names the first reason that holds.
enum class Wait : std::uint8_t {
    nothing,
    type,               // the daemon is requesting the description of the topic's type
    agreement,          // the reader's process is checking whether the types match
    announcement,       // the reader's process has not acknowledged the replay writer
    other_service,      // another daemon has precedence, or may still be discovered
    publisher,          // the rule's `hold`: a publisher may start with a newer value
    company,            // the reader's process may create more readers
    returning_writers,  // live writers may still be discovered
    live_writers,       // a live writer has not answered the round's probe
    store,              // the store lists the history, or saves the sequence numbers
    promised,           // live writers send everything, unless one ends first
    launch,             // crash cover: whether a process of the publisher's launch is left
    first_map,          // a live publisher of a map has no value yet
    catch_up,           // the daemon is fetching samples from another one
    link,               // a reader on another host has not answered the round's probe
    new_writers,        // a participant that has just appeared may still announce writers
};

[[nodiscard]] std::string_view name(Wait wait);

struct Circumstances {
    bool type_is_asked_for{false};
    bool knows_us{true};           // the reader's process has discovered the replay writer
    bool types_may_differ{false};  // until the reader's first ACKNACK shows that they match
    bool history_ends{true};       // the store has named the last arrival before the match
    // Until when there is reason to wait; MonoTime::min(): none.
    MonoTime other_service_until{MonoTime::min()};
    MonoTime publisher_until{MonoTime::min()};
    MonoTime company_until{MonoTime::min()};
    MonoTime returning_until{MonoTime::min()};
    MonoTime answers_until{MonoTime::min()};
    MonoTime launch_until{MonoTime::min()};
    // When the reader counts as knowing the replay writer without evidence.
    MonoTime announcement_until{MonoTime::max()};
    MonoTime first_map_until{MonoTime::min()};
    MonoTime catch_up_until{MonoTime::min()};
    MonoTime probe_until{MonoTime::min()};
    MonoTime new_writers_until{MonoTime::min()};
    bool needs_writer{false};  // the reader's process is to be told of the replay writer
};
struct Waiting {
    Wait reason{Wait::nothing};
    MonoTime until{MonoTime::min()};  // MonoTime::max(): until something is heard
};
[[nodiscard]] Waiting must_wait(const Circumstances& reader, MonoTime now);
// When the reader need not wait any more, as far as that is known.
[[nodiscard]] MonoTime ready_at(const Circumstances& reader);

}  // namespace durability::service
