// The command line of durability-fleet, and its commands.
#pragma once

#include "fleet/settings/settings.hpp"

#include "control/transfer_client.hpp"
#include "durability/error.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

struct Arguments {
    std::vector<std::string> operands;                        // without the command
    std::map<std::string, std::string, std::less<>> options;  // by name, without the dashes

    [[nodiscard]] bool has(std::string_view option) const { return options.contains(option); }
    [[nodiscard]] std::string value(std::string_view option, std::string_view otherwise = {}) const;
    [[nodiscard]] std::string state_directory() const;
    [[nodiscard]] std::string settings_file() const;
    [[nodiscard]] control::DaemonAddress daemon(const Settings& settings) const;
};

// Runs the command line, and returns the exit status.
[[nodiscard]] int run_program(const std::vector<std::string>& words);

Status run_link(const Arguments& arguments, const Settings& settings);
Status check_settings(const Arguments& arguments, const Settings& settings);
Status show_status(const Arguments& arguments, const Settings& settings);
Status set_up_stream(const Arguments& arguments, const Settings& settings);
Status show_history(const Arguments& arguments, const Settings& settings);
Status roll_back(const Arguments& arguments, const Settings& settings);
Status export_member(const Arguments& arguments, const Settings& settings);
Status adopt_name(const Arguments& arguments, const Settings& settings);
Status forget_member(const Arguments& arguments, const Settings& settings);

// These need no configuration.
Status init_site(const Arguments& arguments);
Status enroll_members(const Arguments& arguments);
Status revoke_members(const Arguments& arguments);
Status join_fleet(const Arguments& arguments);
Status print_server_config(const Arguments& arguments);

// What the commands share.
void print(std::string_view text);
void warn(std::string_view text);
[[nodiscard]] std::uint64_t random_number();
[[nodiscard]] std::string default_settings_file();
[[nodiscard]] Status check_member_name(const std::string& name);
// The operands, each checked.
[[nodiscard]] Result<std::set<std::string>> member_names(const Arguments& arguments);
[[nodiscard]] Status need_site(const Settings& settings, std::string_view what);
// As parse_settings(), with all problems in one error.
[[nodiscard]] Result<Settings> checked_settings(const std::string& path, std::string text);

}  // namespace durability::fleet
