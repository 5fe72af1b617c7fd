#include "base/advice.hpp"

#include <fmt/args.h>

#include <utility>

namespace durability {
namespace {

Installation& own_installation() {
    static Installation own;
    return own;
}

}  // namespace

void set_installation(Installation found) {
    own_installation() = std::move(found);
}

const Installation& installation() {
    return own_installation();
}

std::string vformat_advice(std::string_view literal, std::span<const std::string> arguments) {
    const Installation& own = installation();
    const std::string sudo = own.uses_sudo ? "sudo " : "";
    const std::string tools = own.uses_sudo ? own.sudo_folder : "";
    const std::string ctl = sudo + tools + "durabilityctl";
    std::string restart = sudo + "systemctl restart durabilityd";
    if (!own.has_unit) restart = "stop the daemon and start it again";
    if (own.is_image) restart = "restart the container";

    fmt::dynamic_format_arg_store<fmt::format_context> values;
    for (const std::string& argument : arguments)
        values.push_back(argument);
    const auto name = [&values](const char* key, const std::string& value) {
        values.push_back(fmt::arg(key, value));
    };
    name("ctl", ctl);
    name("fleet", sudo + tools + "durability-fleet");
    name("sudo", sudo);
    // With env, the command also works where no shell reads it, as in `docker exec`.
    name("env", own.uses_sudo ? "sudo" : "env");
    name("tools", tools);
    name("as_root", own.uses_sudo ? "with sudo" : "as root");
    name("restart", restart);
    // A repair needs a stopped daemon, and the container ends with its daemon.
    name("repair", "'" + ctl + " repair'" + (own.is_image ? " in a new container" : ""));
    name("chown", own.is_image ? "chown -R, on the host" : sudo + "chown -R");
    return fmt::vformat(literal, values);
}

}  // namespace durability
