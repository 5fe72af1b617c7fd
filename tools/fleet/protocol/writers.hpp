// Tells from two states of a topic whether another source has taken it over.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace durability::fleet {

struct WriterMark {
    std::string id;            // a digest of the writer's GUID
    std::string values;        // a digest of its samples; empty if the state has none
    bool was_replaced{false};  // a later writer has taken over from it once
    friend bool operator==(const WriterMark&, const WriterMark&) = default;
};
// In the order in which the writers appeared.
using Writers = std::vector<WriterMark>;
inline constexpr std::size_t most_writers = 256;

struct Succession {
    // Values are gone, and a writer that came after theirs is present. Writers that take turns
    // count once. Also true if no writer is known.
    bool is_takeover{false};
    Writers known;  // for the next comparison
};

// `known` is from the last comparison, and `present` are the writers of the new state.
[[nodiscard]] Succession follow_writers(Writers known, const Writers& present);

// A restarted publisher that repeats the values of a known one is the same source.
[[nodiscard]] bool has_new_source(const Writers& known, const Writers& present);

}  // namespace durability::fleet
