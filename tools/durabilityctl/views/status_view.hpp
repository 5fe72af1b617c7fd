// What `durabilityctl`, `status` and `topics` show. Pure.
#pragma once

#include "durabilityctl/views/overview.hpp"

#include "control/protocol.hpp"
#include "model/status.hpp"

#include <string>
#include <vector>

namespace durability::ctl {

// Everything fits `screen_width`.
[[nodiscard]] std::string overview_text(const Overview& overview);
[[nodiscard]] std::string topics_text(const std::vector<TopicLine>& topics);

// The process and its domains, for whoever looks after it. `before`: an earlier snapshot of the
// same run, for rates of now; else rates are averages since the start. `events`: the latest ones,
// of which five are shown.
[[nodiscard]] std::string details_text(const ServiceStatus* before,
                                       const ServiceStatus& now,
                                       const std::vector<control::EventText>& events);
// How to cover more topics, and how to keep a map. Empty where that does not apply.
[[nodiscard]] std::string cover_hint(const Overview& overview);
[[nodiscard]] std::string keep_hint(const Overview& overview);

}  // namespace durability::ctl
