#include "config/installed_sources.hpp"

#include "base/unique_fd.hpp"
#include "config/default_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>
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

// For a machine without systemd, such as a container.
std::string shm_runtime_directory() {
    return fmt::format("/dev/shm/durabilityd-{}", ::geteuid());
}

// At a user's last logout, logind empties XDG_RUNTIME_DIR and deletes the user's files in /dev/shm.
std::string user_runtime_directory() {
    return fmt::format("/tmp/durabilityd-{}", ::geteuid());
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

// Release 1.0.0 kept a user's memory topics in /dev/shm. A daemon locks each domain's folder.
Status move_memory_topics(const std::string& from, const std::string& to) {
    namespace fs = std::filesystem;
    std::string copy = to + ".XXXXXX";
    if (::mkdtemp(copy.data()) == nullptr) return fail(Errc::io, "create " + to, errno);
    std::error_code error;
    for (fs::directory_iterator entry(from, error), end; !error && entry != end;) {
        const UniqueFd file(::open(entry->path().c_str(), O_RDONLY | O_CLOEXEC));
        if (file && ::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
            error.assign(EBUSY, std::generic_category());
        } else if (!entry->is_socket(error)) {
            fs::copy(*entry, copy / entry->path().filename(), fs::copy_options::recursive, error);
        }
        if (!error) entry.increment(error);
    }
    if (!error) fs::rename(copy, to, error);
    std::error_code ignored;
    fs::remove_all(error ? copy : from, ignored);
    if (error) return fail(Errc::io, fmt::format("move {} to {}", from, to), error.value());
    return {};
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
        store.runtime_directory =
            is_shared_prefix ? user_runtime_directory() : shm_runtime_directory();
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
    if (directory != user_runtime_directory() && directory != shm_runtime_directory()) return {};
    if (is_missing_path(directory) && is_own_folder(shm_runtime_directory()))
        return move_memory_topics(shm_runtime_directory(), directory);
    if (::mkdir(directory.c_str(), 0700) == 0) return {};
    if (errno != EEXIST) return fail(Errc::io, "create " + directory, errno);
    if (is_own_folder(directory)) return {};
    return fail(Errc::permission, directory + " is not a folder of this user");
}

}  // namespace durability::config
