// When a late reader's history is decided on (semantics.md, section 7). Pure; each rule has its row
// in tests/service/delivery_rule_test.cpp.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <string_view>

namespace durability::service {

// What a late reader waits for. The first one that holds is named.
enum class Wait : std::uint8_t {
    nothing,
    type,               // the description of the topic's type is being asked for
    agreement,          // its process finds out whether the types fit, and has not spoken yet
    announcement,       // its process has not acknowledged our announcement
    other_service,      // another daemon has precedence, or one may be there
    publisher,          // the rule's `hold`: a publisher may come with something newer
    company,            // other readers of its process, for a moment
    returning_writers,  // writers that lived when the daemon went may still come back
    living_writers,     // one was asked what it sends by itself, and has not answered
    store,              // the store looks for what is kept, or saves what was decided
    promised,           // living writers send it everything, unless they are lost soon
    launch,             // crash cover: whether a process of the publisher's launch is left
    first_map,          // a live publisher of a map has no value yet
};

[[nodiscard]] std::string_view name(Wait wait);

struct Circumstances {
    bool type_is_asked_for{false};
    bool knows_us{true};           // its process has acknowledged our announcement, or spoken to us
    bool types_may_differ{false};  // its process says by speaking to us that they fit
    bool history_ends{true};       // the store has said what had arrived when it came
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
};
struct Waiting {
    Wait reason{Wait::nothing};
    MonoTime until{MonoTime::min()};  // MonoTime::max(): until something is heard
};
[[nodiscard]] Waiting must_wait(const Circumstances& reader, MonoTime now);
// When it need not wait any more, as far as that is known.
[[nodiscard]] MonoTime ready_at(const Circumstances& reader);

}  // namespace durability::service
