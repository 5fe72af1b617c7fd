// durabilityctl setup [--config FILE] [--yes] [--dry-run]
#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/commands/setup_plan.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/config_file.hpp"
#include "durabilityctl/views/terminal.hpp"

#include "base/quoting.hpp"
#include "base/text.hpp"
#include "config/default_file.hpp"
#include "config/loader.hpp"
#include "config/quantity.hpp"
#include "control/client.hpp"

#include <fmt/format.h>

#include <iostream>
#include <map>

namespace durability::ctl {
namespace {

std::string environment_text(const RosEnvironment& environment) {
    std::map<std::string, std::string> lines_by_origin;
    for (const auto& [name, variable] : environment)
        lines_by_origin[variable.origin] +=
            fmt::format("  {}={}\n", name, shell_word(variable.value));
    std::string text;
    for (const auto& [origin, lines] : lines_by_origin)
        text += fmt::format(
            "From the environment{}:\n{}", origin.empty() ? "" : " of " + origin, lines);
    return text;
}

std::string plan_text(const std::string& file, const SetupPlan& plan) {
    std::string text;
    if (!plan.settings.empty()) text += fmt::format("\nSettings for {}:\n", printable(file, 4'096));
    for (const PlannedSetting& setting : plan.settings) {
        const config::ListEdit current{{}, setting.current, setting.wanted.is_single};
        text += fmt::format(
            "  {}: {}  ({})\n",
            setting.wanted.path,
            config::written_value(setting.wanted),
            setting.is_change() ? "was " + config::written_value(current) : "unchanged");
    }
    for (const std::string& note : plan.notes)
        text += "\n" + wrapped("Note: " + note);
    return text + "\n";
}

// A daemon that was started with --domain does not take its domains from the file.
void warn_of_command_line(const Arguments& arguments, const Config& config) {
    const std::string socket =
        arguments.socket.empty() ? config::control_socket(config) : arguments.socket;
    const auto reply = control::ask(socket, control::Request{control::Command::status});
    if (!reply || reply->status.domains_origin != config::command_line) return;
    print(
        wrapped(
            "Note: The running daemon has --domain on its command line, which overrides the file. "
            "'systemctl cat durabilityd' shows it.") +
        "\n");
}

bool is_write_confirmed(const Arguments& arguments) {
    if (arguments.yes && !arguments.dry_run) return true;
    if (arguments.dry_run || !Terminal::is_there()) {
        print(arguments.dry_run ? "Nothing was written.\n"
                                : "Nothing was written. To write these settings, add --yes.\n");
        return false;
    }
    print("Write these settings? [y/N] ");
    flush();
    std::string answer;
    std::getline(std::cin, answer);
    answer = config::lower_case(answer);
    if (answer == "y" || answer == "yes") return true;
    print("Nothing was written.\n");
    return false;
}

}  // namespace

Outcome run_setup(const Arguments& arguments) {
    const RosEnvironment environment = read_ros_environment();
    if (environment.empty()) {
        return fail(Errc::not_found,
                    "no ROS 2 variable is set, so nothing was changed; run this command in the "
                    "shell that starts your "
                    "nodes, or name the values: sudo ROS_DOMAIN_ID=7 durabilityctl setup");
    }
    print(environment_text(environment));
    flush();
    const auto nodes = discovery_of(environment);
    if (!nodes) return tl::unexpected(nodes.error());

    const std::string file =
        arguments.config_file.empty() ? config::default_file() : arguments.config_file;
    const auto before = read_config_file(file);
    if (!before) return tl::unexpected(before.error());
    const auto loaded = config::load_text(file, *before);
    if (!loaded) {
        return fail(Errc::configuration,
                    "the configuration is invalid:\n" + config::to_text(loaded.error()) +
                        "Correct it, then run this command again.");
    }

    const SetupPlan plan = plan_setup(*nodes, loaded->config);
    print(plan_text(file, plan));
    warn_of_command_line(arguments, loaded->config);
    std::vector<config::ListEdit> edits;
    for (const PlannedSetting& setting : plan.settings) {
        if (setting.is_change()) edits.push_back(setting.wanted);
    }
    if (edits.empty()) {
        print(fmt::format("Nothing to change in {}.\n", printable(file, 4'096)));
        return 0;
    }
    flush();
    const auto after = config::edit_lists(file, *before, edits);
    if (!after)
        return fail(
            Errc::configuration,
            fmt::format("{} was not changed; edit it by hand: {}", file, after.error().text()));
    if (!is_write_confirmed(arguments)) return 0;
    if (auto written = replace_config_file(file, *before, *after); !written)
        return tl::unexpected(written.error());
    print(
        "The settings are written. They take effect after a restart of the daemon:\n"
        "  sudo systemctl restart durabilityd\n");
    return 0;
}

}  // namespace durability::ctl
