#include "durabilityctl/commands/restart.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/child_program.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace durability::ctl {

std::optional<std::vector<std::string>> pending_options(const std::string& socket) {
    // The daemon answers without its store, so a slow disk delays nothing.
    constexpr auto timeout = std::chrono::seconds{2};
    auto reply = control::ask<control::PendingOptions>(
        socket, control::Request{control::Command::pending}, timeout);
    if (!reply) return std::nullopt;
    return std::move(reply->data.options);
}

void warn_of_pending_restart(const Command& command, const Arguments& arguments) {
    constexpr std::array<std::string_view, 3> needing_no_warning{"exec", "setup", "stop"};
    if (!arguments.state_dir.empty() || (command.name == "status" && !arguments.json) ||
        std::ranges::count(needing_no_warning, command.name) > 0)
        return;
    const auto options = pending_options(socket_path(arguments));
    if (!options || options->empty()) return;
    const Concern concern = restart_concern(*options);
    print_error(fmt::format("{} To do: {}", concern.text, concern.cure));
}

bool has_service_unit() {
    if (!installation().has_unit) return false;
    const auto shown =
        run_child({"systemctl", "show", "--property=LoadState", "durabilityd.service"});
    return shown && shown->output == "LoadState=loaded";
}

Status restart_service() {
    const auto restarted =
        run_child({"systemctl", "--no-ask-password", "restart", "durabilityd.service"});
    if (restarted && restarted->has_succeeded) return {};
    return fail(Errc::unavailable,
                "the settings are written, but the restart has failed: " +
                    (restarted ? restarted->output : restarted.error().text()));
}

}  // namespace durability::ctl
