#include "config/installed_sources.hpp"

#include "config/default_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include <sys/stat.h>
#include <unistd.h>

namespace durability::config {
namespace {

bool is_missing_path(const std::string& path) {
    struct stat ignored {};
    return ::lstat(path.c_str(), &ignored) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

bool needs_user_folder(const std::filesystem::path& system_folder) {
    return ::geteuid() != 0 && is_missing_path("/run/systemd/system") &&
           is_missing_path(system_folder) &&
           ::access(system_folder.parent_path().c_str(), W_OK) != 0;
}

// Empty: the user has no home.
std::string user_state_directory() {
    for (const auto& [variable, rest] : {std::pair{"XDG_STATE_HOME", "durabilityd"},
                                         std::pair{"HOME", ".local/state/durabilityd"}}) {
        const char* const base = std::getenv(variable);
        if (base != nullptr && *base == '/')
            return (std::filesystem::path(base) / rest).lexically_normal();
    }
    return {};
}

// Not XDG_RUNTIME_DIR, which differs between the shells of one user and is emptied at logout.
std::string user_runtime_directory() {
    return fmt::format("/dev/shm/durabilityd-{}", ::geteuid());
}

bool is_own_folder(const std::string& path) {
    struct stat facts {};
    return ::lstat(path.c_str(), &facts) == 0 && S_ISDIR(facts.st_mode) &&
           facts.st_uid == ::geteuid();
}

}  // namespace

Sources installed_sources(const std::string& file) {
    Sources sources;
    const std::string main = file.empty() ? default_file() : file;
    // A default file that exists and cannot be read is a problem, not a reason for the defaults.
    if (!file.empty() || !is_missing_path(main)) sources.file = main;
    sources.conf_d = std::filesystem::path(main).parent_path() / "conf.d";
    Config::Store& store = sources.store.emplace();
    if (needs_user_folder(store.runtime_directory))
        store.runtime_directory = user_runtime_directory();
    const std::string state = user_state_directory();
    if (state.empty() || !needs_user_folder(store.directory)) return sources;
    store.directory = state;
    if (file.empty() && ::access(sources.conf_d.c_str(), W_OK) != 0)
        sources.more_rules.push_back(std::exchange(sources.conf_d, state + "/conf.d"));
    return sources;
}

Config installed_options() {
    Sources sources = installed_sources();
    sources.conf_d.clear();
    if (const auto loaded = load(sources)) return loaded->config;
    Config defaults;
    defaults.store = sources.store.value_or(defaults.store);
    return defaults;
}

Status claim_user_runtime_directory(const std::string& directory) {
    if (directory != user_runtime_directory() || ::mkdir(directory.c_str(), 0700) == 0) return {};
    if (errno != EEXIST) return fail(Errc::io, "create " + directory, errno);
    if (is_own_folder(directory)) return {};
    return fail(Errc::permission, directory + " is not a folder of this user");
}

}  // namespace durability::config
