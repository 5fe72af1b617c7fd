// The replay contract (lib/semantics.md, section 7) as a program, for a small world whose steps are
// further apart than any lease. Everything that a step causes then happens before the next one.
#pragma once

#include "oracle/scenario.hpp"

#include <map>

namespace oracle {

struct ContractResult {
    using Table = std::map<int, std::size_t>;  // by key, the operation that wrote the value

    Table reader;          // at the end
    Table without_daemon;  // what its writers alone have given the reader
    Table store;
    bool is_vetoed{false};  // a join has held back a value
    // A writer that the daemon has never heard of has given the reader a value.
    bool has_unheard_writer{false};
    bool has_duplicate{false};  // in a join that no outage has begun

    [[nodiscard]] bool is_harmed() const;
};

[[nodiscard]] ContractResult follow_contract(const Scenario& scenario);

}  // namespace oracle
