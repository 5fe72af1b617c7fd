// Whether a reader that starts now gets a value of a group, and if not, why.
#pragma once

#include <cstdint>
#include <string_view>

namespace durability {

// The names appear in JSON: never rename.
enum class Availability : std::uint8_t {
    unknown,  // the store was read offline
    served,   // by the daemon or by a live writer
    empty,
    inactive,  // the group is not open, or no rule serves it
    disposed,
    expired,
    clock_unverified,
    crash_cover,
    outdated,
    unrecorded_writer,
    observed,
    out_of_reach,
    invalid_credentials,
    no_readers,
};

[[nodiscard]] std::string_view name(Availability availability);
// `unknown` for any other text.
[[nodiscard]] Availability availability_named(std::string_view text);
// For people. Empty for `unknown` and `served`.
[[nodiscard]] std::string_view why_unavailable(Availability availability);
// Whether an open group has values that the daemon does not send.
[[nodiscard]] bool withholds_values(Availability availability);

}  // namespace durability
