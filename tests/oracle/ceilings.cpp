#include "oracle/ceilings.hpp"

#include "oracle/report.hpp"

#include <array>
#include <cmath>

namespace oracle {
namespace {

// Readers in 1,000 scenarios, as Tally::table() prints them for the seeds from 10,000,001.
constexpr std::size_t measured_scenarios = 10'000;

struct Excuse {
    Flaw flaw;
    Cause cause;
    double per_thousand;
    double dispersion;
};

constexpr Rate present_with_duplicates{231.1, 0.77, measured_scenarios};
constexpr Rate late_with_duplicates{1768.8, 1.32, measured_scenarios};
constexpr Rate better_off{1710, 1.9, measured_scenarios};
constexpr auto excuses = std::to_array<Excuse>({
    {Flaw::harm, Cause::unheard_writer, 9.0, 1.55},
    {Flaw::harm, Cause::short_outage, 1.9, 1.73},
    {Flaw::harm, Cause::fault_in_join, 0.2, 1.00},
    {Flaw::harm, Cause::log_without_veto, 0.3, 1.67},
    {Flaw::stale, Cause::never_received, 269.5, 2.92},
    {Flaw::stale, Cause::lost_by_writer, 2.3, 1.26},
    {Flaw::stale, Cause::writers_crossed, 62.6, 1.77},
    {Flaw::stale, Cause::received_in_that_order, 12.0, 2.64},
    {Flaw::stale, Cause::live_owner, 16.6, 2.03},
    {Flaw::stale, Cause::vetoed, 6.0, 1.43},
    {Flaw::stale, Cause::seemed_confined, 0.6, 1.67},
    {Flaw::stale, Cause::awaited_owner, 0.2, 2.00},
    {Flaw::absent, Cause::never_received, 41.9, 2.94},
    {Flaw::absent, Cause::received_in_that_order, 0.2, 2.00},
    {Flaw::absent, Cause::vetoed, 18.9, 1.37},
    {Flaw::absent, Cause::seemed_confined, 0.2, 1.00},
    {Flaw::hole, Cause::never_received, 142.3, 1.81},
    {Flaw::hole, Cause::lost_by_writer, 6.0, 1.19},
    {Flaw::hole, Cause::vetoed, 9.5, 1.07},
    {Flaw::hole, Cause::seemed_confined, 0.2, 1.00},
    {Flaw::miss, Cause::never_received, 120.6, 2.34},
    {Flaw::miss, Cause::lost_by_writer, 4.2, 1.52},
    {Flaw::miss, Cause::received_in_that_order, 0.2, 1.00},
    {Flaw::miss, Cause::vetoed, 11.1, 1.40},
    {Flaw::miss, Cause::seemed_confined, 0.7, 2.14},
    {Flaw::miss, Cause::awaited_owner, 0.1, 1.00},
    {Flaw::inversion, Cause::never_received, 20.8, 1.48},
    {Flaw::inversion, Cause::received_in_that_order, 19.1, 2.20},
    {Flaw::inversion, Cause::live_owner, 4.9, 1.36},
    {Flaw::inversion, Cause::sent_by_writer, 535.9, 1.96},
    {Flaw::inversion, Cause::stand_in, 333.1, 1.66},
    {Flaw::inversion, Cause::in_flight, 2.0, 1.20},
    {Flaw::inversion, Cause::foreign_dispose, 105.8, 1.65},
    {Flaw::inversion, Cause::log_behind_live, 720.8, 2.16},
    {Flaw::duplicate, Cause::sent_by_writer, 100.9, 1.96},
    {Flaw::duplicate, Cause::foreign_dispose, 383.9, 1.52},
    {Flaw::duplicate, Cause::dropped_in_discovery, 1470.6, 1.51},
    {Flaw::duplicate, Cause::ended_in_discovery, 209.1, 1.89},
    {Flaw::duplicate, Cause::newest_again, 852.4, 2.12},
    {Flaw::duplicate, Cause::outage, 3.4, 1.58},
    {Flaw::not_stored, Cause::received_in_that_order, 0.7, 1.00},
    {Flaw::not_stored, Cause::awaited_owner, 0.2, 1.00},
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
