// `keep` and `forget` without a running daemon, as while an image is built.
#pragma once

#include "durabilityctl/cli/command.hpp"

namespace durability::ctl {

// Whether no socket is named, no daemon listens on the installed one, and a rule folder exists.
[[nodiscard]] bool edits_rules_offline(const Arguments& arguments);
[[nodiscard]] Outcome keep_offline(const Arguments& arguments);
[[nodiscard]] Outcome forget_offline(const Arguments& arguments);

}  // namespace durability::ctl
