#include "daemon/private_tmp.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <sstream>
#include <string>

namespace durability::daemon {
namespace {

// Mount point -> the directory of the file system that is mounted there.
using Mounts = std::map<std::string, std::string>;

Mounts read_mounts(std::istream& mountinfo) {
    Mounts mounts;
    for (std::string line; std::getline(mountinfo, line);) {
        std::istringstream fields(line);
        std::string skipped;
        std::string root;
        std::string point;
        if (!(fields >> skipped >> skipped >> skipped >> root >> point)) continue;
        for (auto at = point.find("\\040"); at != std::string::npos; at = point.find("\\040"))
            point.replace(at, 4, 1, ' ');
        mounts[point] = root;
    }
    return mounts;
}

bool is_in_private_tmp(const std::string& directory, const Mounts& mounts) {
    std::error_code ignored;  // opening the store reports an unusable path
    for (auto path = std::filesystem::weakly_canonical(directory, ignored);
         path.has_relative_path();
         path = path.parent_path()) {
        if (const auto mount = mounts.find(path.string()); mount != mounts.end()) {
            // The name contains the unit's. Another unit, such as a CI runner, outlives the daemon.
            const auto at = mount->second.rfind("/systemd-private-");
            return at != std::string::npos &&
                   mount->second.find("durabilityd", at) != std::string::npos;
        }
    }
    return false;
}

}  // namespace

std::vector<config::Problem> check_private_tmp(const config::Loaded& loaded,
                                               std::istream& mountinfo) {
    const Mounts mounts = read_mounts(mountinfo);
    std::vector<config::Problem> problems;
    const auto check = [&](const std::string& option,
                           const std::string& directory,
                           config::Gravity gravity) {
        if (!is_in_private_tmp(directory, mounts)) return;
        problems.push_back(loaded.problem(
            option,
            fmt::format("systemd deletes '{}' whenever the service stops", printable(directory)),
            "choose a directory outside /tmp and /var/tmp, or set PrivateTmp=no and "
            "ReadWritePaths= as in the example store.conf"));
        problems.back().gravity = gravity;
    };
    check("store.directory", loaded.config.store.directory, config::Gravity::error);
    check(
        "store.runtime_directory", loaded.config.store.runtime_directory, config::Gravity::warning);
    return problems;
}

}  // namespace durability::daemon
