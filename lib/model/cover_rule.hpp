// Rules that ask the daemon to stand in for a publisher, and not to keep its topic.
#pragma once

#include "durability/config.hpp"

namespace durability {

[[nodiscard]] inline bool asks_for_cover(const TopicRule& rule) {
    return rule.after == ServeAfter::crash || rule.until == ServeUntil::launch_end;
}

// Turns a rule for cover into one that keeps its topic for all readers.
inline void keep_instead_of_cover(TopicRule& rule) {
    rule.after = ServeAfter::any_end;
    rule.until = ServeUntil::automatic;
    rule.readers = ReaderHosts::all;
}

}  // namespace durability
