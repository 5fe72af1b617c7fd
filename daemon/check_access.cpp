#include "daemon/check_access.hpp"

#include "config/default_file.hpp"
#include "config/service_access.hpp"

#include <algorithm>
#include <filesystem>

#include <unistd.h>

namespace durability::daemon {
namespace {

config::Problem unreadable(const std::string& path, const std::string& rights) {
    config::Problem problem;
    problem.file = path;
    problem.message = "cannot be read by the user durabilityd, so the service cannot load it";
    problem.hint = config::access_advice(path, rights);
    return problem;
}

// The directories above a file that is not installed say nothing of where it will be.
std::optional<config::Problem> access_problem(const config::Account& account,
                                              const std::string& path,
                                              bool is_installed) {
    std::error_code ignored;
    const auto kind = std::filesystem::status(path, ignored);
    const bool is_directory = std::filesystem::is_directory(kind);
    if (!is_directory && !std::filesystem::is_regular_file(kind)) return std::nullopt;
    if (is_installed && config::is_hidden_from_unit(path)) {
        config::Problem problem = unreadable(path, "r");
        problem.hint =
            "it links into a home or temporary directory, which the systemd unit hides; replace "
            "the link with a copy";
        return problem;
    }
    const auto closed = is_installed ? config::first_closed_directory(account, path) : std::nullopt;
    if (closed) return unreadable(*closed, "rx");
    if (config::is_readable_by(account, path)) return std::nullopt;
    return unreadable(path, is_directory ? "rx" : "r");
}

}  // namespace

std::vector<config::Problem> check_file_access(const config::Sources& sources,
                                               const config::Loaded& loaded) {
    const auto account = config::service_account();
    // Other prefixes, such as a workspace, have no unit.
    const std::string installed = config::default_file();
    const bool has_unit = installed.starts_with("/etc/") || installed.starts_with("/usr/") ||
                          installed.starts_with("/opt/");
    const bool is_installed = has_unit && (sources.file.empty() || sources.file == installed);
    if (!account || (!is_installed && ::geteuid() != 0)) return {};
    std::vector<std::string> paths = loaded.files;
    paths.push_back(sources.conf_d);
    std::vector<config::Problem> problems;
    for (const std::string& path : paths) {
        auto problem = access_problem(*account, path, is_installed);
        if (!problem || std::ranges::count(problems, problem->file, &config::Problem::file) > 0)
            continue;
        config::add_problem(
            problems, is_installed ? *std::move(problem) : config::as_warning(*std::move(problem)));
    }
    return problems;
}

}  // namespace durability::daemon
