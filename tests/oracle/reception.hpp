// When a correct daemon has heard a writer at the latest. This follows from the steps of the
// scenario alone, so a daemon that hears less cannot earn an excuse by that.
#pragma once

#include "oracle/model.hpp"

namespace oracle {

// When the daemon has the operation. `never`: the writer may have dropped it or ended before.
[[nodiscard]] Time reception_deadline(const Model& model, std::size_t operation);

// When the daemon has the operation, or knows from its writer that it lacks one.
[[nodiscard]] Time notice_deadline(const Model& model, std::size_t operation);

// When the operation's writer may drop it: for its depth or for an unregister.
[[nodiscard]] Time held_until(const Model& model, std::size_t operation);

// Whether the older of two operations can reach the daemon after the newer one.
[[nodiscard]] bool can_cross(const Model& model, std::size_t older, std::size_t newer);

// Whether the daemon must order two such operations by their source timestamps.
[[nodiscard]] bool timestamps_decide(const Model& model, std::size_t older, std::size_t newer);

}  // namespace oracle
