// Compares every reader and the store with the model. Each difference is a finding. A finding is a
// fault unless the scenario has a cause that the daemon could do nothing about.
#pragma once

#include "oracle/model.hpp"

namespace oracle {

enum class Flaw : std::uint8_t {
    harm,       // an instance ends with an older value than its writers alone would have left
    stale,      // an instance ends with an older value, or in the wrong state
    absent,     // an instance ends without any value
    hole,       // a KEEP_ALL reader lacks a value of a KEEP_ALL contract
    miss,       // a reader lacks an older value within the depth of a KEEP_LAST contract
    inversion,  // a sample follows a newer one of its instance
    duplicate,
    forbidden,  // the daemon sent what nobody wrote, or what the reader must not get
    not_received,
    not_stored,
    surplus  // the store has more than the contract's depth
};

enum class Cause : std::uint8_t {
    none,  // a fault
    never_received,
    lost_by_writer,
    writers_crossed,
    received_in_that_order,
    live_owner,
    vetoed,
    sent_by_writer,
    seemed_confined,
    stand_in,
    in_flight,
    foreign_dispose,
    log_behind_live,
    // The three causes of harm in the replay contract.
    unheard_writer,
    short_outage,
    fault_in_join,
    // The contract gives a log no veto.
    log_without_veto,
    dropped_in_discovery,
    ended_in_discovery,
    newest_again,
    outage,
    unacknowledged,
    awaited_owner,
    power_cut,
    failover,
    shared_position
};

struct Finding {
    Flaw flaw{};
    Cause cause{};
    std::optional<std::size_t> reader;  // nothing: the store
    std::size_t operation{0};           // that is lacking, or is too much
    [[nodiscard]] bool is_fault() const { return cause == Cause::none; }
};
using Findings = std::vector<Finding>;

[[nodiscard]] Findings judge(const Scenario& scenario, const Outcome& outcome);

// Whether the reader ends with a newer value, or a fuller log, than its writers alone have given
// it.
[[nodiscard]] bool is_better_off(const Model& model, std::size_t reader);

// The parts of judge().
void judge_reader(const Model& model, std::size_t reader, Findings& findings);
void judge_duplicates(const Model& model, std::size_t reader, Findings& findings);
void judge_store(const Model& model, Findings& findings);

}  // namespace oracle
