// Rules that ask the daemon to stand in for a publisher, and not to keep its topic.
#pragma once

#include "durability/config.hpp"
#include "model/qos.hpp"

namespace durability {

[[nodiscard]] inline bool asks_for_cover(const TopicRule& rule) {
    return rule.after != ServeAfter::any_end || rule.until == ServeUntil::launch_end;
}

// Whether the writer asks for more than the rule's crash cover. The rule then does not confine its
// samples to memory, to local readers, or to one run of its node.
[[nodiscard]] inline bool exceeds_cover(const TopicRule& rule, DurabilityKind offered) {
    return asks_for_cover(rule) && offered > DurabilityKind::transient_local;
}

// Turns a rule for cover into one that keeps its topic for all readers.
inline void keep_instead_of_cover(TopicRule& rule) {
    rule.after = ServeAfter::any_end;
    rule.until = ServeUntil::automatic;
    rule.readers = ReaderHosts::all;
}

}  // namespace durability
