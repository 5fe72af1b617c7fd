#include "oracle/ceilings.hpp"

#include "oracle/report.hpp"

#include <array>

namespace oracle {
namespace {

// Readers in 1,000 scenarios, as Tally::table() prints them for the seeds from 10,000,001. The
// duplicates of late readers, repeats and outages are from the 4,000 seeds from 768,421,395, and
// those after a writer's end from the seeds from 496,714,120.
constexpr std::size_t measured_scenarios = 10'000;

struct Excuse {
    Flaw flaw;
    Cause cause;
    double per_thousand;
    double dispersion;
};

constexpr Rate present_with_duplicates{224.4, 0.78, measured_scenarios};
constexpr Rate late_with_duplicates{2063.3, 1.24, measured_scenarios};
constexpr auto excuses = std::to_array<Excuse>({
    {Flaw::harm, Cause::received_in_that_order, 7.5, 2.22},
    {Flaw::harm, Cause::in_flight, 1.4, 1.57},
    {Flaw::harm, Cause::log_behind_live, 0.5, 1.00},
    {Flaw::stale, Cause::never_received, 290.1, 3.17},
    {Flaw::stale, Cause::lost_by_writer, 1.8, 1.11},
    {Flaw::stale, Cause::writers_crossed, 1.9, 1.21},
    {Flaw::stale, Cause::received_in_that_order, 25.8, 3.42},
    {Flaw::stale, Cause::live_owner, 16.3, 2.03},
    {Flaw::stale, Cause::vetoed, 3.1, 1.38},
    {Flaw::stale, Cause::seemed_confined, 0.5, 1.80},
    {Flaw::stale, Cause::awaited_owner, 0.2, 2.00},
    {Flaw::absent, Cause::never_received, 41.6, 2.99},
    {Flaw::absent, Cause::vetoed, 5.7, 1.31},
    {Flaw::hole, Cause::never_received, 143.0, 1.82},
    {Flaw::hole, Cause::lost_by_writer, 5.4, 1.11},
    {Flaw::hole, Cause::vetoed, 3.3, 1.12},
    {Flaw::hole, Cause::seemed_confined, 0.1, 1.00},
    {Flaw::miss, Cause::never_received, 119.8, 2.33},
    {Flaw::miss, Cause::lost_by_writer, 4.4, 1.72},
    {Flaw::miss, Cause::received_in_that_order, 0.6, 1.67},
    {Flaw::miss, Cause::vetoed, 3.6, 1.55},
    {Flaw::miss, Cause::seemed_confined, 0.3, 1.67},
    {Flaw::inversion, Cause::never_received, 52.0, 1.81},
    {Flaw::inversion, Cause::received_in_that_order, 41.0, 2.75},
    {Flaw::inversion, Cause::live_owner, 4.7, 1.59},
    {Flaw::inversion, Cause::sent_by_writer, 508.2, 2.03},
    {Flaw::inversion, Cause::stand_in, 338.8, 1.70},
    {Flaw::inversion, Cause::in_flight, 5.1, 1.23},
    {Flaw::inversion, Cause::foreign_dispose, 110.0, 1.63},
    {Flaw::inversion, Cause::log_behind_live, 740.3, 2.23},
    {Flaw::duplicate, Cause::sent_by_writer, 101.1, 1.97},
    {Flaw::duplicate, Cause::foreign_dispose, 432.8, 1.62},
    {Flaw::duplicate, Cause::dropped_in_discovery, 1505.0, 1.57},
    {Flaw::duplicate, Cause::ended_in_discovery, 246.9, 1.89},
    {Flaw::duplicate, Cause::newest_again, 1208.0, 2.02},
    {Flaw::duplicate, Cause::outage, 4.5, 1.66},
    {Flaw::not_stored, Cause::received_in_that_order, 1.5, 1.00},
    {Flaw::not_stored, Cause::awaited_owner, 0.2, 1.00},
    {Flaw::surplus, Cause::seemed_confined, 6.7, 0.99},
});

// An excuse without a row was never needed in the measurement.
Rate rate_of(Flaw flaw, Cause cause) {
    for (const Excuse& excuse : excuses) {
        if (excuse.flaw == flaw && excuse.cause == cause)
            return {excuse.per_thousand, excuse.dispersion, measured_scenarios};
    }
    return {.seeds = measured_scenarios};
}

}  // namespace

std::string above_ceilings(const Tally& tally) {
    std::string lines;
    const auto check = [&](const std::string& what, const EventCount& count, const Rate& rate) {
        const std::string excess = count.excess(rate, tally.scenarios());
        if (!excess.empty()) lines += what + ": " + excess + '\n';
    };
    for (const auto& [kind, count] : tally.counts()) {
        const auto [flaw, cause] = kind;
        if (cause == Cause::none) continue;
        check(std::string(name(flaw)).append(", ").append(name(cause)),
              count.readers,
              rate_of(flaw, cause));
    }
    check("duplicates, present readers", tally.present().with_duplicates, present_with_duplicates);
    check("duplicates, late readers", tally.late().with_duplicates, late_with_duplicates);
    return lines;
}

}  // namespace oracle
