// The options of durabilityctl as a table, from which parsing and help are made. A new option needs
// a row there, a member of Arguments, and its name in the commands that take it.
#pragma once

#include "durabilityctl/cli/command.hpp"

#include <span>
#include <string>
#include <string_view>

namespace durability::ctl {

struct CommandOption {
    std::string_view name;   // "state-dir"
    std::string_view value;  // its placeholder in the help, "DIR"; empty: a switch
    std::string_view help;
    // Checks the value and stores it. Errors: invalid_argument.
    Status (*read)(const std::string& value, Arguments& arguments){nullptr};
    char letter{0};  // of the short form; 0: none
    bool is_repeatable{false};
};

[[nodiscard]] std::span<const CommandOption> command_options();

// The number of a version, as `history` prints it. Error: invalid_argument.
[[nodiscard]] Result<std::uint64_t> parse_version_number(const std::string& text);

// Options that exclude each other. Errors: invalid_argument.
[[nodiscard]] Status check_combinations(const Arguments& arguments);

}  // namespace durability::ctl
