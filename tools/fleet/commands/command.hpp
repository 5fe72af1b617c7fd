// The command line of durability-fleet, and its commands.
#pragma once

#include "fleet/nats/jetstream.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/settings/settings.hpp"

#include "durability/error.hpp"

#include <map>
#include <optional>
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
};

// Runs the command line, and returns the exit status.
[[nodiscard]] int run_program(const std::vector<std::string>& words);

Status run_link(const Arguments& arguments, const Settings& settings);
Status show_status(const Arguments& arguments, const Settings& settings);
Status set_up_stream(const Arguments& arguments, const Settings& settings);
Status export_member(const Arguments& arguments, const Settings& settings);
Status adopt_name(const Arguments& arguments, const Settings& settings);
Status forget_member(const Arguments& arguments, const Settings& settings);
Status print_server_config(const Arguments& arguments);

// What the commands share.
void print(std::string_view text);
void warn(std::string_view text);
[[nodiscard]] std::uint64_t random_number();
[[nodiscard]] Status check_member_name(const std::string& name);
[[nodiscard]] Status need_site(const Settings& settings, std::string_view what);
// "Stream DUR: 3 replicas, 30.0 MiB of 1.0 GiB"
[[nodiscard]] std::string describe(const JetStream::Info& info);
struct StoredHead {
    Head head;
    std::uint64_t sequence{0};
    WallTime time{};
};
// Errors beside those of the stream: not_found, and those of parse_head().
[[nodiscard]] Result<StoredHead> read_member(Stream& stream, const std::string& name);

}  // namespace durability::fleet
