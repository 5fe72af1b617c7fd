// durabilityctl setup [--config FILE] [--yes] [--restart] [--dry-run]
#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/commands/enclave_plan.hpp"
#include "durabilityctl/commands/other_domains.hpp"
#include "durabilityctl/commands/restart.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/child_program.hpp"
#include "durabilityctl/sources/config_file.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/terminal.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/default_file.hpp"
#include "config/keystore_access.hpp"
#include "config/loader.hpp"
#include "config/node_host.hpp"
#include "config/setup_plan.hpp"
#include "control/client.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <iostream>
#include <map>

#include <unistd.h>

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

std::string plan_text(const std::string& file, const config::SetupPlan& plan) {
    std::string text;
    if (!plan.settings.empty()) text += fmt::format("\nSettings for {}:\n", printable(file, 4'096));
    for (const config::PlannedSetting& setting : plan.settings) {
        const config::ListEdit current{
            setting.wanted.path, setting.current, setting.wanted.is_single};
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

std::string copy_text(const EnclaveCopy& copy) {
    return fmt::format(
        "The service cannot read the daemon's enclave where it is, and gets a copy:\n"
        "  from {}\n  to   {}\n\n",
        printable(config::enclave_folder(copy.from), 4'096),
        printable(config::enclave_folder(copy.to), 4'096));
}

// A running daemon's command line may name other domains, or another store, than the file.
void remark_on_domains(const std::string& socket, const Config& config) {
    const auto reply =
        control::ask<ServiceStatus>(socket, control::Request{control::Command::status});
    if (!reply || reply->data.domains_origin != config::command_line) {
        return print(other_domain_advice(
            reply ? reply->data.store_directory : config.store.directory, config.domains));
    }
    std::string note =
        "Note: The running daemon has --domain on its command line, which overrides the file.";
    if (installation().has_unit) note += " 'systemctl cat durabilityd' shows it.";
    print(wrapped(note) + "\n");
    print(other_domain_advice(reply->data.store_directory, domains_in(reply->data.domains)));
}

// An empty line gives the default; the end of the input means no.
bool is_answered_yes(std::string_view question, bool by_default) {
    print(fmt::format("{} {} ", question, by_default ? "[Y/n]" : "[y/N]"));
    flush();
    std::string answer;
    if (!std::getline(std::cin, answer)) return false;
    answer = lower_case(answer);
    return answer.empty() ? by_default : answer == "y" || answer == "yes";
}

bool is_write_confirmed(const Arguments& arguments) {
    if (arguments.yes && !arguments.dry_run) return true;
    const bool can_ask = !arguments.dry_run && Terminal::is_there();
    if (can_ask && is_answered_yes("Write these settings?", false)) return true;
    print(can_ask || arguments.dry_run
              ? "Nothing was written.\n"
              : "Nothing was written. To write these settings, add --yes.\n");
    return false;
}

// What setup is about to write.
struct SetupChange {
    std::string file;
    std::string before;
    std::string after;
    std::optional<EnclaveCopy> copy;
    std::size_t skipped{0};  // settings of the nodes that the daemon still does not follow

    [[nodiscard]] bool is_empty() const { return after == before && !copy; }
};

// Has the daemon check the enclave that the configuration `text` names, and returns its warnings.
// The loader has checked all other options.
Result<std::string> check_enclave(const std::string& file, const std::string& text) {
    const auto loaded = config::load_text(file, text);
    if (loaded && loaded->config.security.keystore.empty()) return std::string();
    constexpr std::string_view input = "/dev/stdin";
    auto checked = run_child(
        {daemon_program(), "--check-config", "--quiet", "--config", std::string(input)}, text);
    if (!checked) return tl::unexpected(checked.error());
    std::string& output = checked->output;
    for (auto at = output.find(input); at != std::string::npos;
         at = output.find(input, at + file.size()))
        output.replace(at, input.size(), file);
    if (checked->has_succeeded) return output;
    return fail(Errc::configuration,
                fmt::format("{} was not changed, because the daemon could not start:\n{}",
                            printable(file, 4'096),
                            output));
}

// Before anything is copied, the enclave is checked where it is.
Status check_before_asking(const SetupChange& change) {
    // Whoever cannot write the file may be unable to read the key, too.
    if (::access(change.file.c_str(), W_OK) != 0 && errno != ENOENT) return {};
    Result<std::string> text = change.after;
    if (change.copy) {
        const std::array edits{
            config::ListEdit{"security.keystore", {change.copy->from.keystore}, true}};
        text = config::edit_lists(change.file, change.after, edits);
    }
    if (text) text = check_enclave(change.file, *text);
    if (!text) return tl::unexpected(text.error());
    if (!change.copy && !text->empty()) print_error(*text);
    return {};
}

Status write_change(const SetupChange& change) {
    if (change.copy) {
        if (auto copied = install_copy(*change.copy); !copied) return copied;
        const auto warnings = check_enclave(change.file, change.after);
        if (!warnings) return tl::unexpected(warnings.error());
        if (!warnings->empty()) print_error(*warnings);
    }
    if (change.after == change.before) return {};
    return replace_config_file(change.file, change.before, change.after);
}

// Prints the plan.
Result<SetupChange> plan_change(SetupChange change,
                                const config::RosDiscovery& nodes,
                                const Config& config) {
    Result<EnclavePlan> enclave = EnclavePlan{};
    if (!nodes.keystore.empty())
        enclave = plan_enclave(nodes.keystore, config.security, change.file);
    if (!enclave) return tl::unexpected(enclave.error());
    change.copy = enclave->copy;
    const config::SetupPlan plan = config::plan_setup(nodes, enclave->keystore, config);
    change.skipped = plan.skipped;
    print(plan_text(change.file, plan) + (change.copy ? copy_text(*change.copy) : ""));
    std::vector<config::ListEdit> edits;
    for (const config::PlannedSetting& setting : plan.settings) {
        if (setting.is_change()) edits.push_back(setting.wanted);
    }
    const auto after = edits.empty() ? Result<std::string>(change.before)
                                     : config::edit_lists(change.file, change.before, edits);
    if (!after) {
        return fail(
            Errc::configuration,
            fmt::format(
                "{} was not changed; edit it by hand: {}", change.file, after.error().text()));
    }
    change.after = *after;
    if (auto checked = check_before_asking(change); !checked)
        return tl::unexpected(checked.error());
    return change;
}

// Also after an earlier run that did not restart the daemon, or left it unable to start.
Outcome offer_restart(const Arguments& arguments,
                      const SetupChange& change,
                      const std::string& socket) {
    const auto pending = pending_options(socket);
    const bool is_outdated = !change.is_empty() || (pending && !pending->empty());
    if (arguments.dry_run || (pending && !is_outdated)) return 0;
    const bool is_service = change.file == config::default_file() && has_service_unit();
    const bool can_ask = is_service && !arguments.yes && Terminal::is_there();
    if (arguments.restart ||
        (can_ask && is_answered_yes("Restart the daemon now, so that the settings apply?", true))) {
        if (auto restarted = restart_service(); !restarted)
            return tl::unexpected(restarted.error());
        print("The daemon has restarted, and the settings are in effect.\n");
    } else if (is_outdated || is_service) {
        print(
            format_advice("The settings take effect after a restart of the daemon:\n"
                          "  {restart}\n"));
    }
    return 0;
}

config::NodeHost callers_host() {
    config::NodeHost host = config::own_node_host();
    for (const auto& [name, variable] : read_whole_environment())
        host.variables.try_emplace(name, variable.value);
    return host;
}

Outcome apply_change(const Arguments& arguments,
                     const SetupChange& change,
                     const std::string& socket) {
    if (!change.is_empty()) {
        if (!is_write_confirmed(arguments)) return 0;
        if (auto written = write_change(change); !written) return tl::unexpected(written.error());
        print(change.skipped == 0 ? "The settings are written.\n"
                                  : "The other settings are written.\n");
    } else if (change.skipped == 0) {
        print(fmt::format("Nothing to change in {}.\n", printable(change.file, 4'096)));
    }
    return offer_restart(arguments, change, socket);
}

}  // namespace

Outcome run_setup(const Arguments& arguments) {
    const RosEnvironment environment = read_ros_environment();
    if (environment.empty()) {
        return fail(Errc::not_found,
                    format_advice("no ROS 2 variable is set, so nothing was changed; run this "
                                  "command in the shell that starts your nodes, or name the "
                                  "values: {env} ROS_DOMAIN_ID=7 {tools}durabilityctl setup"));
    }
    print(environment_text(environment));
    flush();
    const auto nodes = config::discovery_of(environment, callers_host());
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

    const auto change = plan_change({file, *before, {}, {}}, *nodes, loaded->config);
    if (!change) return tl::unexpected(change.error());
    const std::string socket =
        arguments.socket.empty() ? config::control_socket(loaded->config) : arguments.socket;
    if (const auto planned = config::load_text(file, change->after))
        remark_on_domains(socket, planned->config);
    Outcome outcome = apply_change(arguments, *change, socket);
    if (!outcome || change->skipped == 0) return outcome;
    flush();
    return fail(Errc::configuration,
                fmt::format("the daemon does not follow {} of the nodes; do what the notes above "
                            "say, then run this command again",
                            counted(change->skipped, "setting")));
}

}  // namespace durability::ctl
