#include "oracle/ceilings.hpp"

#include <array>

namespace oracle {
namespace {

// Readers in the first 1,000 and the first 10,000 scenarios. Each is about 1 % above the count,
// because any change of the daemon's datagrams changes which of them a scenario loses.
struct Ceiling {
    std::size_t of_thousand;
    std::size_t of_ten_thousand;

    [[nodiscard]] std::size_t at(std::size_t scenarios) const {
        return scenarios <= 1'000 ? of_thousand : of_ten_thousand * ((scenarios + 9'999) / 10'000);
    }
};

struct Excuse {
    Flaw flaw;
    Cause cause;
    Ceiling ceiling;
};

constexpr Ceiling present_with_duplicates{233, 2226};
constexpr Ceiling late_with_duplicates{1946, 20341};
constexpr auto excuses = std::to_array<Excuse>({
    {Flaw::harm, Cause::received_in_that_order, {11, 95}},
    {Flaw::harm, Cause::seemed_confined, {0, 3}},
    {Flaw::harm, Cause::in_flight, {3, 7}},
    {Flaw::harm, Cause::log_behind_live, {0, 6}},
    {Flaw::harm, Cause::ended_unheard, {32, 292}},
    {Flaw::harm, Cause::unregistered_unseen, {0, 7}},
    {Flaw::stale, Cause::never_received, {286, 2722}},
    {Flaw::stale, Cause::lost_by_writer, {3, 13}},
    {Flaw::stale, Cause::writers_crossed, {2, 15}},
    {Flaw::stale, Cause::received_in_that_order, {28, 295}},
    {Flaw::stale, Cause::live_owner, {15, 139}},
    {Flaw::stale, Cause::missed_newer, {3, 31}},
    {Flaw::stale, Cause::seemed_confined, {0, 7}},
    {Flaw::stale, Cause::awaited_owner, {0, 2}},
    {Flaw::absent, Cause::awaited_owner, {0, 2}},
    {Flaw::absent, Cause::never_received, {35, 398}},
    {Flaw::absent, Cause::received_in_that_order, {0, 2}},
    {Flaw::absent, Cause::missed_newer, {2, 53}},
    {Flaw::absent, Cause::seemed_confined, {0, 3}},
    {Flaw::hole, Cause::never_received, {162, 1502}},
    {Flaw::hole, Cause::lost_by_writer, {8, 73}},
    {Flaw::hole, Cause::missed_newer, {2, 25}},
    {Flaw::hole, Cause::seemed_confined, {0, 7}},
    {Flaw::miss, Cause::never_received, {116, 1232}},
    {Flaw::miss, Cause::lost_by_writer, {10, 51}},
    {Flaw::miss, Cause::received_in_that_order, {0, 6}},
    {Flaw::miss, Cause::missed_newer, {0, 32}},
    {Flaw::inversion, Cause::never_received, {47, 465}},
    {Flaw::inversion, Cause::received_in_that_order, {45, 492}},
    {Flaw::inversion, Cause::live_owner, {11, 64}},
    {Flaw::inversion, Cause::sent_by_writer, {571, 5331}},
    {Flaw::inversion, Cause::stand_in, {347, 3492}},
    {Flaw::inversion, Cause::in_flight, {4, 45}},
    {Flaw::inversion, Cause::foreign_dispose, {114, 1136}},
    {Flaw::inversion, Cause::log_behind_live, {738, 7345}},
    {Flaw::duplicate, Cause::sent_by_writer, {104, 1052}},
    {Flaw::duplicate, Cause::foreign_dispose, {428, 4464}},
    {Flaw::duplicate, Cause::dropped_in_discovery, {1495, 15329}},
    {Flaw::duplicate, Cause::ended_in_discovery, {160, 2057}},
    {Flaw::duplicate, Cause::newest_again, {1063, 11152}},
    {Flaw::duplicate, Cause::outage, {5, 14}},
    {Flaw::not_stored, Cause::received_in_that_order, {2, 19}},
    {Flaw::not_stored, Cause::awaited_owner, {0, 2}},
    {Flaw::surplus, Cause::seemed_confined, {8, 70}},
});

}  // namespace

std::string above_ceilings(const Tally& tally) {
    Ceilings ceilings;
    for (const auto& [flaw, cause, ceiling] : excuses)
        ceilings[{flaw, cause}] = ceiling.at(tally.scenarios());
    std::string lines = tally.excess(ceilings);
    if (tally.readers_with_duplicates(false) > present_with_duplicates.at(tally.scenarios()))
        lines += "too many present readers have duplicates\n";
    if (tally.readers_with_duplicates(true) > late_with_duplicates.at(tally.scenarios()))
        lines += "too many late readers have duplicates\n";
    return lines;
}

}  // namespace oracle
