#include "oracle/ceilings.hpp"

#include "oracle/report.hpp"

#include <array>
#include <cmath>

namespace oracle {
namespace {

// Readers in 1,000 scenarios, as Tally::table() prints them for the seeds from 771,564,959.
constexpr std::size_t measured_scenarios = 20'000;

struct Excuse {
    Flaw flaw;
    Cause cause;
    double per_thousand;
    double dispersion;
};

constexpr Rate present_with_duplicates{222.6, 0.78, measured_scenarios};
constexpr Rate late_with_duplicates{1787.9, 1.31, measured_scenarios};
constexpr Rate better_off{1696.8, 0.96, measured_scenarios};
constexpr auto excuses = std::to_array<Excuse>({
    {Flaw::harm, Cause::unheard_writer, 7.85, 1.54},
    {Flaw::harm, Cause::short_outage, 1.65, 2.09},
    {Flaw::harm, Cause::fault_in_join, 0.05, 1.00},
    {Flaw::harm, Cause::log_without_veto, 0.25, 1.00},
    {Flaw::stale, Cause::never_received, 242.55, 2.97},
    {Flaw::stale, Cause::lost_by_writer, 1.80, 1.44},
    {Flaw::stale, Cause::writers_crossed, 69.50, 1.78},
    {Flaw::stale, Cause::received_in_that_order, 14.20, 2.80},
    {Flaw::stale, Cause::live_owner, 17.15, 2.24},
    {Flaw::stale, Cause::vetoed, 5.90, 1.47},
    {Flaw::stale, Cause::seemed_confined, 0.50, 1.40},
    {Flaw::stale, Cause::awaited_owner, 0.15, 1.67},
    {Flaw::absent, Cause::never_received, 36.45, 2.78},
    {Flaw::absent, Cause::lost_by_writer, 0.15, 1.00},
    {Flaw::absent, Cause::received_in_that_order, 0.15, 1.67},
    {Flaw::absent, Cause::vetoed, 15.30, 1.30},
    {Flaw::absent, Cause::seemed_confined, 0.25, 1.00},
    {Flaw::hole, Cause::never_received, 138.40, 1.85},
    {Flaw::hole, Cause::lost_by_writer, 5.85, 1.30},
    {Flaw::hole, Cause::vetoed, 8.65, 1.15},
    {Flaw::hole, Cause::seemed_confined, 0.25, 1.00},
    {Flaw::hole, Cause::awaited_owner, 0.10, 1.00},
    {Flaw::miss, Cause::never_received, 119.25, 2.41},
    {Flaw::miss, Cause::lost_by_writer, 3.50, 1.37},
    {Flaw::miss, Cause::received_in_that_order, 0.45, 1.67},
    {Flaw::miss, Cause::vetoed, 9.40, 1.35},
    {Flaw::miss, Cause::seemed_confined, 0.15, 1.00},
    {Flaw::inversion, Cause::never_received, 17.60, 1.51},
    {Flaw::inversion, Cause::received_in_that_order, 20.85, 2.16},
    {Flaw::inversion, Cause::live_owner, 5.35, 2.04},
    {Flaw::inversion, Cause::sent_by_writer, 562.85, 2.02},
    {Flaw::inversion, Cause::stand_in, 330.05, 1.63},
    {Flaw::inversion, Cause::in_flight, 2.95, 1.23},
    {Flaw::inversion, Cause::foreign_dispose, 111.30, 1.56},
    {Flaw::inversion, Cause::log_behind_live, 714.10, 2.19},
    {Flaw::duplicate, Cause::sent_by_writer, 106.75, 2.00},
    {Flaw::duplicate, Cause::foreign_dispose, 402.95, 1.50},
    {Flaw::duplicate, Cause::dropped_in_discovery, 1470.40, 1.48},
    {Flaw::duplicate, Cause::ended_in_discovery, 199.65, 1.79},
    {Flaw::duplicate, Cause::newest_again, 862.00, 2.10},
    {Flaw::duplicate, Cause::outage, 2.55, 1.43},
    {Flaw::not_stored, Cause::received_in_that_order, 1.70, 1.00},
    {Flaw::not_stored, Cause::awaited_owner, 0.25, 1.00},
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
    const double expected =
        better_off.per_thousand * static_cast<double>(tally.scenarios()) / 1'000;
    const double floor = expected - 5 * std::sqrt(expected * better_off.dispersion);
    if (static_cast<double>(tally.better_off()) < floor)
        lines += "only " + std::to_string(tally.better_off()) + " readers end better off\n";
    return lines;
}

}  // namespace oracle
