#include "config/find_installation.hpp"

#include "base/quoting.hpp"
#include "config/default_file.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>

#include <unistd.h>

namespace durability::config {
namespace {

bool is_in_any_folder(const char* name, std::initializer_list<std::filesystem::path> folders) {
    return std::ranges::any_of(folders, [name](const std::filesystem::path& folder) {
        return ::access((folder / name).c_str(), F_OK) == 0;
    });
}

bool has_systemd_unit() {
    return is_in_any_folder("system", {"/run/systemd"}) &&
           is_in_any_folder("durabilityd.service",
                            {"/etc/systemd/system",
                             "/run/systemd/system",
                             "/usr/local/lib/systemd/system",
                             "/usr/lib/systemd/system",
                             "/lib/systemd/system"});
}

// A daemon that the caller starts and stops.
Installation callers_installation() {
    return {.uses_sudo = false,
            .has_unit = false,
            .can_set_up = ::access(default_file().c_str(), W_OK) == 0};
}

}  // namespace

Installation find_installation(Caller caller) {
    const std::filesystem::path prefix = program_prefix();
    if (prefix.empty()) return {};
    // tools/container/Dockerfile creates this file.
    if (is_in_any_folder("share/durabilityd/container", {prefix}))
        return {.uses_sudo = false, .has_unit = false, .is_image = true, .can_set_up = false};
    const bool is_in_usr = prefix == "/usr" || prefix == "/usr/local";
    if (!is_in_usr && !is_in_any_folder("etc/durabilityd/durabilityd.yaml", {prefix})) return {};
    if (!is_in_usr && !is_under_opt(prefix)) return callers_installation();

    const std::string system_store = Config::Store{}.directory;
    const auto store = installed_sources({}, caller).store;
    if (store && store->directory != system_store) return callers_installation();
    Installation found;
    found.has_unit = has_systemd_unit();
    const bool owns_store = ::geteuid() == 0 ? std::getenv("SUDO_USER") == nullptr
                                             : ::access(system_store.c_str(), W_OK) == 0;
    if (!found.has_unit && owns_store) return callers_installation();
    found.uses_sudo = is_in_any_folder("sudo", {"/usr/bin", "/bin", "/usr/local/bin"});
    // The folder becomes part of format strings and of quoted commands.
    const std::string tools = prefix / "bin/";
    if (!is_in_usr && shell_word(tools) == tools) found.sudo_folder = tools;
    return found;
}

}  // namespace durability::config
