// What a store holds of domains that the daemon does not serve, as after a change of the domain. A
// store that cannot be read gives no text.
#pragma once

#include "model/status.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability::ctl {

// A sentence for each such domain. Only lists directories.
[[nodiscard]] std::vector<std::string> other_domain_notes(const ServiceStatus& status);

// Paragraphs that name the topics and pins, with the commands that copy them into the last domain
// of `served`. Reads the logs of the other domains.
[[nodiscard]] std::string other_domain_advice(const std::string& store_directory,
                                              const std::vector<std::uint32_t>& served);

}  // namespace durability::ctl
