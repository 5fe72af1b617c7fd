// Untrusted names inside shell commands and YAML. Nothing is truncated.
#pragma once

#include <string>
#include <string_view>

namespace durability {

// One shell word that expands to exactly `text`, quoted only if necessary. Control characters and
// invalid UTF-8 are escaped in $'...', so the result is also safe to print.
[[nodiscard]] std::string shell_word(std::string_view text);

// A command of durabilityctl or of durability-fleet, as this installation runs it. `verb` may have
// options. The operand becomes a shell word, after "--" if it looks like an option.
[[nodiscard]] std::string ctl_command(std::string_view verb, std::string_view operand);
[[nodiscard]] std::string fleet_command(std::string_view verb, std::string_view operand);

// A command inside a sentence: in single quotes, unless it has quotes of its own. Outer quotes
// would cancel those if they were copied along.
[[nodiscard]] std::string cited(const std::string& command);

// A double-quoted YAML scalar. YAML has no escape for invalid UTF-8, so such bytes are copied.
[[nodiscard]] std::string yaml_quoted(std::string_view text);

// Like yaml_quoted(), but a simple path such as /map or rq/add stays plain.
[[nodiscard]] std::string yaml_name(std::string_view text);

}  // namespace durability
