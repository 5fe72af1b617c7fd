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

bool cannot_create_folder(const std::filesystem::path& folder) {
    return is_missing_path(folder) && ::access(folder.parent_path().c_str(), W_OK) != 0;
}

// Not a folder on a read-only disk: the daemon must report that, and not start with another store.
bool is_closed_folder(const std::string& folder) {
    return ::access(folder.c_str(), W_OK) != 0 && errno == EACCES;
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

bool has_control_socket(const std::string& runtime_directory) {
    Config config;
    config.store.runtime_directory = runtime_directory;
    return !is_missing_path(control_socket(config));
}

// Whether a tool should talk to the system's daemon. A running daemon outranks a stopped one, and
// otherwise the user's own comes first.
bool prefers_system_service() {
    const Config::Store system;
    if (has_control_socket(user_runtime_directory())) return false;
    if (has_control_socket(system.runtime_directory)) return true;
    return !is_missing_path(system.directory) && is_missing_path(user_state_directory());
}

// A file that names the runtime directory is that of a service, whose rules stay beside it.
bool names_runtime_directory(Sources sources) {
    sources.conf_d.clear();
    const auto loaded = load(sources);
    return loaded && sources.store &&
           loaded->config.store.runtime_directory != sources.store->runtime_directory;
}

}  // namespace

Sources installed_sources(const std::string& file, Caller caller) {
    Sources sources;
    const std::string main = file.empty() ? default_file() : file;
    // A default file that exists and cannot be read is a problem, not a reason for the defaults.
    if (!file.empty() || !is_missing_path(main)) sources.file = main;
    sources.conf_d = std::filesystem::path(main).parent_path() / "conf.d";
    Config::Store& store = sources.store.emplace();
    if (::geteuid() == 0) return sources;

    const bool has_systemd = !is_missing_path("/run/systemd/system");
    const bool is_shared_prefix =
        is_under_opt(program_prefix()) && (caller == Caller::daemon || !prefers_system_service());
    const auto needs_user_folder = [&](const std::string& folder) {
        return is_shared_prefix ? cannot_create_folder(folder) || is_closed_folder(folder)
                                : cannot_create_folder(folder) && !has_systemd;
    };
    if (needs_user_folder(store.runtime_directory))
        store.runtime_directory = user_runtime_directory();
    const std::string state = user_state_directory();
    if (state.empty() || !needs_user_folder(store.directory)) return sources;
    store.directory = state;
    if (!file.empty() || ::access(sources.conf_d.c_str(), W_OK) == 0) return sources;
    if (has_systemd && names_runtime_directory(sources)) return sources;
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
