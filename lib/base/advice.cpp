#include "base/advice.hpp"

#include <utility>

namespace durability {
namespace {

Installation& own_installation() {
    static Installation own;
    return own;
}

void reword(std::string& text, std::string_view from, std::string_view to) {
    for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
        text.replace(at, from.size(), to);
}

}  // namespace

void set_installation(Installation found) {
    own_installation() = std::move(found);
}

const Installation& installation() {
    return own_installation();
}

std::string fit_advice(std::string_view literal, const Installation& target) {
    std::string text(literal);
    if (target.is_image) {
        reword(text, "sudo systemctl restart durabilityd", "restart the container");
        // A repair needs a stopped daemon, and the container ends with its daemon.
        reword(text, "durabilityctl repair'", "durabilityctl repair' in a new container");
        reword(text, "(sudo chown -R)", "(chown -R, on the host)");
    }
    if (!target.has_unit) {
        reword(text, "sudo systemctl restart durabilityd", "stop the daemon and start it again");
        reword(text, " 'systemctl cat durabilityd' shows it.", "");
        reword(text, " (`systemctl cat durabilityd` shows it)", "");
        reword(text, " run `sudo systemctl daemon-reload` and", "");
    }
    if (!target.uses_sudo) {
        reword(text, "Most commands need sudo. ", "");
        reword(text, "with sudo", "as root");
        // With env, the command also works where no shell reads it, as in `docker exec`.
        reword(text, "sudo ROS_", "env ROS_");
        reword(text, "sudo ", "");
    } else if (!target.sudo_folder.empty()) {
        for (const char* tool : {"durabilityctl ", "durability-fleet "})
            reword(text, fmt::format(" {}", tool), fmt::format(" {}{}", target.sudo_folder, tool));
    }
    return text;
}

std::string fit_command(std::string_view command) {
    for (const std::string_view head : {"sudo durabilityctl ", "sudo durability-fleet "}) {
        if (command.starts_with(head))
            return fit_advice(head, installation()).append(command.substr(head.size()));
    }
    return std::string(command);
}

}  // namespace durability
