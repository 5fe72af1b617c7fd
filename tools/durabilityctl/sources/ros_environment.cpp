#include "durabilityctl/sources/ros_environment.hpp"

#include "state/schema/message_files.hpp"

#include "config/ros_discovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include <unistd.h>

namespace durability::ctl {
namespace {

using config::ros_variable_names;
using config::workspace_variable;

struct Ancestor {
    pid_t pid{0};
    std::string name;
    pid_t parent{0};  // 0: none, or unknown
};

Ancestor ancestor_with(pid_t pid) {
    Ancestor process{pid, {}, 0};
    // "812 (sudo) S 790 ..."; the name may contain parentheses.
    std::string stat;
    std::getline(std::ifstream(fmt::format("/proc/{}/stat", pid)), stat, '\0');
    const std::size_t open = stat.find('(');
    const std::size_t close = stat.rfind(')');
    if (open == std::string::npos || close == std::string::npos) return process;
    process.name = stat.substr(open + 1, close - open - 1);
    char state = 0;
    std::istringstream(stat.substr(close + 1)) >> state >> process.parent;
    return process;
}

RosEnvironment only_ros_variables(RosEnvironment environment) {
    std::erase_if(environment, [](const auto& variable) {
        return std::ranges::count(ros_variable_names, variable.first) == 0;
    });
    return environment;
}

RosEnvironment initial_environment_of(const Ancestor& process) {
    RosEnvironment found;
    std::ifstream entries(fmt::format("/proc/{}/environ", process.pid));
    for (std::string entry; std::getline(entries, entry, '\0');) {
        const std::size_t equals = entry.find('=');
        if (equals == std::string::npos) continue;
        found.try_emplace(entry.substr(0, equals),
                          RosVariable{entry.substr(equals + 1),
                                      fmt::format("{}, process {}", process.name, process.pid)});
    }
    return found;
}

// The kernel shows the environment that a process was started with. For sudo that is what the
// user's shell had exported. For the shell itself it lacks what .bashrc exports, so shells are
// skipped.
RosEnvironment environment_before_sudo() {
    constexpr int most_ancestors = 32;
    pid_t pid = ::getppid();
    for (int i = 0; i < most_ancestors && pid > 0; ++i) {
        const Ancestor process = ancestor_with(pid);
        if (process.name == "sudo" || process.name == "sudo-rs" || process.name == "su") {
            RosEnvironment found = initial_environment_of(process);
            if (!only_ros_variables(found).empty()) return found;
        }
        pid = process.parent;
    }
    return {};
}

RosEnvironment all_ros_variables() {
    RosEnvironment environment = only_ros_variables(read_whole_environment());
    std::erase_if(environment, [](const auto& variable) { return variable.second.value.empty(); });
    return environment;
}

}  // namespace

RosEnvironment read_whole_environment() {
    RosEnvironment environment;
    for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
        const std::string text = *entry;
        if (const std::size_t equals = text.find('='); equals != std::string::npos)
            environment.try_emplace(text.substr(0, equals),
                                    RosVariable{text.substr(equals + 1), {}});
    }
    // With ROS_DISTRO the environment is complete: sudo -E kept it, or root sourced ROS 2.
    const auto distribution = environment.find("ROS_DISTRO");
    if (distribution == environment.end() || distribution->second.value.empty())
        environment.merge(environment_before_sudo());
    return environment;
}

RosEnvironment read_ros_environment() {
    RosEnvironment environment = all_ros_variables();
    environment.erase(std::string(workspace_variable));
    return environment;
}

std::string callers_variable(std::string_view name) {
    RosEnvironment environment = all_ros_variables();
    if (name == workspace_variable) environment.merge(environment_before_sudo());
    const auto found = environment.find(name);
    return found == environment.end() ? std::string() : found->second.value;
}

bool is_caller_confined() {
    const auto nodes = config::discovery_of(read_ros_environment());
    return nodes && nodes->localhost_only && nodes->peers.empty() && nodes->servers.empty();
}

std::vector<std::string> callers_packages() {
    return state::package_folders(callers_variable(workspace_variable));
}

}  // namespace durability::ctl
