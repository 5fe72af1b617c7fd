#include "daemon/pending_restart.hpp"

#include "config/difference.hpp"
#include "config/keystore_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <sys/stat.h>
#include <unistd.h>

namespace durability::daemon {
namespace {

// Changes when the file is written or replaced. Empty if there is no file.
std::string version_of_file(const std::string& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) return {};
    return fmt::format(
        "{} {} {}.{};", facts.st_ino, facts.st_size, facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec);
}

std::string version_of_enclave(const Config::Security& options) {
    std::string version;
    if (options.keystore.empty()) return version;
    for (const char* const name : config::enclave_file_names)
        version += version_of_file(config::enclave_folder(options) + "/" + name);
    return version;
}

}  // namespace

PendingRestart::PendingRestart(const Config& started)
    : enclave_version_(version_of_enclave(started.security)) {}

std::vector<std::string> PendingRestart::options(config::Sources sources, const Config& running) {
    // A file that could not be read may become readable without a write.
    const std::string version =
        version_of_file(sources.file) + (::access(sources.file.c_str(), R_OK) == 0 ? "r" : "");
    if (std::exchange(file_version_, version) != version) {
        changed_options_.clear();
        sources.conf_d.clear();  // rules never need a restart
        if (const auto loaded = config::load(sources)) {
            for (const OptionChange& change : config::compare(running, loaded->config).restart)
                changed_options_.push_back(change.option);
        }
    }
    std::vector<std::string> pending = changed_options_;
    if (version_of_enclave(running.security) != enclave_version_ &&
        std::ranges::count(pending, "security.enclave") == 0)
        pending.emplace_back("security.enclave");
    return pending;
}

}  // namespace durability::daemon
