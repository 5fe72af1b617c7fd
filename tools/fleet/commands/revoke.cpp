// `revoke`: gives members new subjects, and confirms that each server refuses the old ones.
#include "fleet/commands/command.hpp"
#include "fleet/nats/greeting.hpp"
#include "fleet/provisioning/authority_folder.hpp"
#include "fleet/provisioning/bundle.hpp"
#include "fleet/provisioning/local_server.hpp"
#include "fleet/provisioning/login_probe.hpp"
#include "fleet/provisioning/system.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/quoting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

namespace durability::fleet {
namespace {

using MemberNames = std::set<std::string>;

constexpr Duration reload_timeout = std::chrono::seconds{10};

struct ServerAnswer {
    ServerAddress server;
    Result<bool> accepts;  // a revoked subject

    [[nodiscard]] bool is_refusal() const { return accepts && !*accepts; }
};

// `names` are sorted, so one that looks like an option comes first.
std::string command_for(std::string_view command, const MemberNames& names) {
    return cited(format_advice("{fleet} {0} {1}{2}",
                               command,
                               names.begin()->starts_with('-') ? "-- " : "",
                               fmt::join(names, " ")));
}

// A mistyped name must not look like a success.
Status check_known(const Arguments& arguments,
                   const MemberNames& names,
                   const std::vector<Subject>& users,
                   const Revocations& revocations) {
    for (const std::string& name : names) {
        if (!revocations.revoked_subjects(name).empty()) continue;
        if (arguments.has("check"))
            return fail(Errc::not_found, fmt::format("{} was never revoked", name));
        if (!arguments.has("force") && std::ranges::count(users, name, &Subject::name) == 0)
            return fail(Errc::not_found,
                        fmt::format("{} is not enrolled in {}, so nothing was revoked; add --force "
                                    "if you have removed it by hand",
                                    name,
                                    server_config_file));
    }
    return {};
}

// The record is written first, so that any later `revoke` or `enroll` completes an interrupted one.
// Returns whether the server was told to reload.
Result<bool> revoke_here(const Arguments& arguments,
                         const MemberNames& names,
                         const AuthorityFolder& folder,
                         const std::string& config,
                         Revocations& revocations) {
    const auto now = std::chrono::floor<std::chrono::seconds>(system_now().wall.time_since_epoch());
    for (const std::string& name : names) {
        if (arguments.has("force") || !revocations.is_revoked(name))
            revocations.revoke(name, now.count());
    }
    const std::string changed = with_current_subjects(config, revocations);
    Status done = folder.write_revocations(revocations);
    if (done && changed != config) done = replace_server_config(changed);
    if (done) done = folder.write_members(changed);
    if (!done) return tl::unexpected(done.error());
    print(fmt::format(
        "Revoked all bundles of {}; the backup stays. For a replacement: {}.\nBack up {} again.\n",
        fmt::join(names, ", "),
        command_for("enroll", names),
        authority_folder));
    return reload_unit(server_unit);
}

Result<std::vector<ServerAddress>> servers_of_robots(const AuthorityFolder& folder) {
    const auto templates = folder.read_templates();
    if (!templates) return tl::unexpected(templates.error());
    const auto settings =
        checked_settings(robot_template_file, settings_of_member("robot", templates->robot));
    if (!settings) return tl::unexpected(settings.error());
    return settings->servers;
}

// Asks again until one server has reloaded, because the addresses do not tell which one is local.
std::vector<ServerAnswer> ask_servers(const std::vector<ServerAddress>& servers,
                                      const Identity& authority,
                                      const std::vector<Subject>& subjects,
                                      Duration timeout) {
    for (const MonoTime deadline = system_now().mono + timeout;;) {
        std::vector<ServerAnswer> answers;
        answers.reserve(servers.size());
        for (const ServerAddress& server : servers)
            answers.push_back({server, accepts_any(server, authority, subjects)});
        if (std::ranges::any_of(answers, &ServerAnswer::is_refusal) ||
            system_now().mono >= deadline)
            return answers;
        std::this_thread::sleep_for(std::chrono::milliseconds{200});
    }
}

void print_cluster_step(const MemberNames& names, const Revocations& revocations) {
    std::string edits;
    for (const std::string& name : names)
        edits += " -e " +
                 shell_word(fmt::format(
                     R"(s/"CN={}(,OU=[0-9]+)?"/"{}"/)", name, revocations.current(name).text()));
    print(
        fmt::format("To do on each other server:\n  sudo sed -i --follow-symlinks -E{} {} && sudo "
                    "systemctl kill --signal=HUP nats-server\n",
                    edits,
                    server_config_file));
}

Status report_answers(const std::vector<ServerAnswer>& answers,
                      const MemberNames& names,
                      const Revocations& revocations) {
    for (const auto& [server, accepts] : answers) {
        print(accepts ? fmt::format("{} {} the revoked bundles.\n",
                                    server.text(),
                                    *accepts ? "still accepts" : "refuses")
                      : fmt::format("Not confirmed: {}\n", accepts.error().text()));
    }
    const bool is_confirmed = std::ranges::all_of(answers, &ServerAnswer::is_refusal);
    if (answers.size() > 1) {
        if (!is_confirmed) print_cluster_step(names, revocations);
    } else if (ask_greeting(answers.front().server).value_or(Greeting{}).is_clustered) {
        print_cluster_step(names, revocations);
        return fail(
            Errc::unavailable,
            fmt::format("the cluster's other servers were not asked; add them to 'servers' in {}",
                        robot_template_file));
    }
    if (is_confirmed) return {};
    return fail(Errc::unavailable,
                fmt::format("the revoked bundles may still work until each server has loaded the "
                            "changed {}; restart one that does not reload it, and confirm with {}",
                            server_config_file,
                            command_for("revoke --check", names)));
}

}  // namespace

Status revoke_members(const Arguments& arguments) {
    const auto names = member_names(arguments);
    if (!names) return tl::unexpected(names.error());
    if (arguments.has("check") && arguments.has("force"))
        return fail(Errc::invalid_argument, "--check changes nothing, so it takes no --force");
    AuthorityFolder folder;
    if (auto opened = folder.open(false); !opened) return opened;
    const auto config = read_server_config();
    auto revocations = config ? folder.read_revocations(*config) : tl::unexpected(config.error());
    if (!revocations) return tl::unexpected(revocations.error());
    if (auto known = check_known(arguments, *names, users_of(*config), *revocations); !known)
        return known;
    const auto is_reloading = arguments.has("check")
                                  ? Result<bool>(false)
                                  : revoke_here(arguments, *names, folder, *config, *revocations);
    if (!is_reloading) return tl::unexpected(is_reloading.error());

    const auto authority = folder.read_authority();
    const auto servers = authority ? servers_of_robots(folder) : tl::unexpected(authority.error());
    if (!servers) return tl::unexpected(servers.error());
    std::vector<Subject> subjects;
    for (const std::string& name : *names) {
        const std::vector<Subject> revoked = revocations->revoked_subjects(name);
        subjects.insert(subjects.end(), revoked.begin(), revoked.end());
    }
    const Duration timeout = *is_reloading ? reload_timeout : Duration{};
    return report_answers(
        ask_servers(*servers, *authority, subjects, timeout), *names, *revocations);
}

}  // namespace durability::fleet
