// The text form of a scenario. tests/README.md describes it, and scenarios/ has examples.
#pragma once

#include "oracle/scenario.hpp"

#include <string>

namespace oracle {

[[nodiscard]] std::string to_text(const Scenario& scenario);
// One step without its time, such as "w0 crashes".
[[nodiscard]] std::string to_text(const Scenario& scenario, const Step& step);
// The lines before the first step.
[[nodiscard]] std::string heading_of(const Scenario& scenario);

// Throws std::invalid_argument unless the text is a valid scenario.
[[nodiscard]] Scenario parse_scenario(const std::string& text);

}  // namespace oracle
