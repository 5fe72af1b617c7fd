// Single values as YAML writes them: so that they are read back as what they are, and look as in
// the output of `ros2 topic echo`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace durability::ctl {

// Bare where nothing else would be read, else in single quotes, else in double ones. `text` is
// UTF-8. What goes on in another line is indented there; a name of a member stays in its line.
[[nodiscard]] std::string yaml_text(std::string_view text, std::size_t indent);
[[nodiscard]] std::string yaml_name(std::string_view text);

// The shortest digits that give the same number, with a point: "1.0", "1.0e-05", ".inf".
[[nodiscard]] std::string yaml_number(double value);

}  // namespace durability::ctl
