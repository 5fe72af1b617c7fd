// The result of a round's search: which samples the daemon sends, and which it leaves to live
// writers. Pure.
#pragma once

#include "service/replay/round/delivery_rule.hpp"
#include "service/replay/round/late_samples.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <span>

namespace durability::service {

struct Decision {
    ArrivalSet owed;
    ArrivalSet repeats;  // of `owed`, the newest values that are sent again
    ArrivalSet last;     // of `owed`, what is sent after the rest; see Round::is_crossed()
    ArrivalSet spans;    // `owed`, joined across the arrivals that are not in the group
    // By sender, what live writers are expected to send. The daemon sends it if one ends first.
    std::map<Guid, ArrivalSet> promised;
    ArrivalSet deferred;    // see Verdict
    ArrivalSet superseded;  // likewise
    Arrival last_judged{0};
    std::array<std::uint64_t, verdict_count> counts{};  // by Verdict, for `explain`
    std::uint64_t resent{0};           // of `owed`, the samples that the reader may have
    std::uint64_t promised_octets{0};  // the payloads of `promised`
    std::uint32_t largest_payload{0};  // of `owed` and `promised`
    // The arrival before the first withheld sample of each writer that does not serve the reader.
    std::map<Guid, Arrival> withheld;
    std::map<Guid, Arrival> foreign;  // likewise for those out of the reader's reach
    LateSamples late;                 // of `owed`
    // Only later arrivals can be newer than an owed sample and reach the reader before it.
    Arrival crossed_after{store::max_arrival};
    bool has_history{false};  // more than repeats is owed
    bool has_veto{false};     // in this round, unlike `counts`

    [[nodiscard]] std::uint64_t count(Verdict verdict) const {
        return counts.at(static_cast<std::size_t>(verdict));
    }
};

// The second pass of the search: adds the verdicts on one page. Pages come in arrival order.
void decide(std::span<const store::ListedSample> page, Round& round, Decision& decision);

}  // namespace durability::service
