// `init`, `enroll` and `server-config`: what is done on the server's computer.
#include "fleet/commands/command.hpp"
#include "fleet/nats/greeting.hpp"
#include "fleet/pki/authority.hpp"
#include "fleet/pki/expiry.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/provisioning/authority_folder.hpp"
#include "fleet/provisioning/bundle.hpp"
#include "fleet/provisioning/local_server.hpp"
#include "fleet/provisioning/system.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/service_access.hpp"
#include "model/host_port.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <thread>

namespace durability::fleet {
namespace {

constexpr std::string_view list_separators = ", \t\n";

Result<std::vector<ServerAddress>> server_addresses(const Arguments& arguments) {
    std::vector<ServerAddress> servers;
    for (const std::string& text :
         split_list(fmt::format("{}", fmt::join(arguments.operands, ",")), list_separators)) {
        const auto server = parse_ipv4_host_port(text);
        if (!server)
            return fail(
                Errc::invalid_argument,
                fmt::format(
                    "'{}' {}; give the name or IPv4 address by which the robots reach the server",
                    printable(text),
                    server.error().message));
        servers.push_back({server->host, server->port.value_or(ServerAddress{}.port)});
    }
    return servers;
}

Result<MemberTemplates> new_templates(const Arguments& arguments,
                                      const std::vector<ServerAddress>& servers) {
    const auto site_topics =
        split_list(arguments.value("site-topics", "/site_map"), list_separators);
    const auto robot_topics = split_list(arguments.value("robot-topics", "/map"), list_separators);
    MemberTemplates templates{settings_template(servers, site_topics, {}),
                              settings_template(servers, robot_topics, site_topics)};
    const auto checked =
        checked_settings("the robots' fleet.yaml", settings_of_member("robot", templates.robot));
    if (!checked) return fail(Errc::invalid_argument, checked.error().text());
    return templates;
}

// Keeps an operator's edits, and changes only what the command line names. `fresh` takes the place
// of templates that are no longer valid.
MemberTemplates updated_templates(MemberTemplates known,
                                  const Arguments& arguments,
                                  const std::vector<ServerAddress>& servers,
                                  const MemberTemplates& fresh) {
    if (arguments.has("site-topics")) {
        const auto topics = split_list(arguments.value("site-topics"), list_separators);
        known = {with_list(known.site, "send", topics), with_list(known.robot, "receive", topics)};
    }
    if (arguments.has("robot-topics"))
        known.robot = with_list(
            known.robot, "send", split_list(arguments.value("robot-topics"), list_separators));
    std::vector<std::string> addresses(servers.size());
    std::ranges::transform(servers, addresses.begin(), &ServerAddress::text);
    for (const auto& [text, name] :
         {std::pair(&known.site, "site"), std::pair(&known.robot, "r")}) {
        auto settings = checked_settings(name, settings_of_member(name, *text));
        if (settings &&
            !std::ranges::equal(settings->servers, addresses, {}, &ServerAddress::text)) {
            *text = with_list(*text, "servers", addresses);
            settings = checked_settings(name, settings_of_member(name, *text));
        }
        if (settings) continue;
        warn(fmt::format("warning: {} and {} are written anew, because one is invalid",
                         site_template_file,
                         robot_template_file));
        return fresh;
    }
    return known;
}

// Another authority would lock out every member that the server knows.
Result<Identity> find_or_make_authority(const AuthorityFolder& folder) {
    auto authority = folder.read_authority();
    if (!authority && authority.error().code != Errc::not_found) return authority;
    const auto trusted = read_whole_file(server_ca_file, largest_pem_file);
    if (trusted && (!authority || *trusted != authority->certificate)) {
        return fail(Errc::in_use,
                    fmt::format("the server trusts another authority; copy its ca.pem and ca.key "
                                "into {}, or remove {} to start a new fleet",
                                authority_folder,
                                server_ca_file));
    }
    if (authority) return authority;
    authority = make_authority();
    if (auto written = authority ? folder.write_authority(*authority) : Status{}; !written)
        return tl::unexpected(written.error());
    return authority;
}

Status install_server_files(const Identity& authority,
                            const std::vector<ServerAddress>& servers,
                            const config::Account& account) {
    std::vector<std::string> hosts(servers.size());
    std::ranges::transform(servers, hosts.begin(), &ServerAddress::host);
    const auto identity = issue_for_servers(authority, hosts);
    if (!identity) return tl::unexpected(identity.error());
    Status done = make_system_folder(server_folder, {0755});
    if (done)
        done = make_system_folder(server_store_folder, {0750, account.user, account.primary_group});
    if (done) done = replace_file_durably(server_ca_file, authority.certificate, {});
    if (done)
        done =
            replace_file_durably(server_key_file, identity->key, secret_for_service(server_user));
    if (done) done = replace_file_durably(server_certificate_file, identity->certificate, {});
    return done;
}

// Not every file system has the attribute.
void sync_server_store() {
    if (const Status done = make_store_synchronous(); !done)
        warn(
            fmt::format("warning: {}; a power cut can lose acknowledged backups until "
                        "nats-server is 2.10 or later",
                        done.error().text()));
}

// The unit counts as started at once, and a reload in the first moment would end the server.
Status restart_server(std::uint16_t port) {
    const auto restarted = restart_unit(server_unit);
    if (!restarted) return tl::unexpected(restarted.error());
    if (!*restarted) {
        print(fmt::format("To do: start nats-server with {}.\n", server_config_file));
        return {};
    }
    for (const MonoTime deadline = system_now().mono + std::chrono::seconds{20};
         system_now().mono < deadline;) {
        if (ask_greeting({"127.0.0.1", port})) {
            print("The server runs.\n");
            return {};
        }
        std::this_thread::sleep_for(std::chrono::milliseconds{100});
    }
    return fail(Errc::unavailable,
                fmt::format("the files are written, but no server answers at 127.0.0.1:{}; see the "
                            "port in {}, and 'sudo journalctl -u nats-server'",
                            port,
                            server_config_file));
}

Result<std::string> make_bundle(const Identity& authority,
                                const MemberTemplates& templates,
                                const Subject& subject) {
    const std::string& name = subject.name;
    const bool is_site = name == site_name;
    const std::string settings =
        settings_of_member(name, is_site ? templates.site : templates.robot);
    const auto checked =
        checked_settings(is_site ? site_template_file : robot_template_file, settings);
    const auto identity =
        checked ? issue_for_member(authority, subject) : tl::unexpected(checked.error());
    if (!identity) return tl::unexpected(identity.error());
    return encode_bundle({settings, {authority.certificate, identity->certificate, identity->key}});
}

// The record is written first, so that the next `revoke` covers these bundles.
Status write_bundles(const AuthorityFolder& folder,
                     const Identity& authority,
                     const MemberTemplates& templates,
                     Revocations revocations,
                     const std::set<std::string>& names) {
    for (const std::string& name : names)
        revocations.enroll(name);
    if (auto recorded = folder.write_revocations(revocations); !recorded) return recorded;
    for (const std::string& name : names) {
        const auto bundle = make_bundle(authority, templates, revocations.current(name));
        if (!bundle) return tl::unexpected(bundle.error());
        if (auto written =
                replace_file_durably("./" + name + ".bundle", *bundle, secret_for_caller());
            !written)
            return written;
        print(format_advice(
            "Wrote {0}.bundle, which holds a private key. On {0}: {fleet} join {0}.bundle\n",
            name));
    }
    return {};
}

Result<std::string> with_members(const std::string& present,
                                 const std::set<std::string>& names,
                                 const Revocations& revocations) {
    Result<std::string> config = with_current_subjects(present, revocations);
    for (const std::string& name : names) {
        if (config && name != site_name) config = with_robot(*config, revocations.current(name));
    }
    return config;
}

bool has_fleet(const std::string& server_config) {
    return std::ranges::count(users_of(server_config), site_name, &Subject::name) > 0;
}

// A server without the fleet gets the robots that the folder lists. On any other server, a robot
// that is missing was removed on purpose.
Result<std::string> with_known_members(const AuthorityFolder& folder,
                                       const std::string& config,
                                       bool is_new_server,
                                       const Revocations& revocations) {
    const auto names = is_new_server ? folder.read_members() : std::set<std::string>();
    return names ? with_members(config, *names, revocations) : tl::unexpected(names.error());
}

void print_rebuilt(const std::string& server_config) {
    const std::size_t robots = users_of(server_config).size() - 1;
    print(
        format_advice("Rebuilt the server from {0}, with {1}. '{fleet} enroll NAME' admits any "
                      "other with its present bundle.\n",
                      authority_folder,
                      counted(robots, "robot")));
}

void note_earlier_bundles(const std::vector<Subject>& users,
                          const std::set<std::string>& names,
                          const Revocations& revocations) {
    for (const Subject& user : users) {
        if (names.contains(user.name) && !revocations.is_revoked(user.name))
            print(fmt::format(
                "The previous bundle of {} stays valid. If it is lost, run {} and enroll again.\n",
                user.name,
                cited(fleet_command("revoke", user.name))));
    }
}

}  // namespace

Status init_site(const Arguments& arguments) {
    const auto servers = server_addresses(arguments);
    auto templates = servers ? new_templates(arguments, *servers) : tl::unexpected(servers.error());
    if (!templates) return tl::unexpected(templates.error());
    const auto account = config::service_account(server_user);
    if (!account || !server_program())
        return fail(
            Errc::unavailable,
            "init runs on the server's computer; first run 'sudo apt-get install nats-server'");
    AuthorityFolder folder;
    if (auto opened = folder.open(true); !opened) return opened;
    const auto present = read_server_config();
    if (!present) return tl::unexpected(present.error());
    const auto known = folder.read_templates();
    const bool is_new_server = !has_fleet(*present);
    if (known && !is_new_server && !arguments.has("force")) {
        return fail(
            Errc::in_use,
            "this computer has a fleet already, to which 'enroll' adds robots; --force renews the "
            "server's certificate, and keeps the authority");
    }
    if (known) templates = updated_templates(*known, arguments, *servers, *templates);
    const ServerFacts facts = local_server_facts();
    auto config = with_fleet(*present, facts);
    const auto authority = config ? find_or_make_authority(folder) : tl::unexpected(config.error());
    if (!authority) return tl::unexpected(authority.error());
    const auto revocations = folder.read_revocations(*config);
    if (!revocations) return tl::unexpected(revocations.error());

    config = with_known_members(folder, *config, is_new_server, *revocations);
    if (!config) return tl::unexpected(config.error());
    Status done = check_authority_dates(authority_certificate_file);
    if (done) done = install_server_files(*authority, *servers, *account);
    if (done) done = replace_server_config(*config);
    if (done) done = folder.write_members(*config);
    if (done) done = set_up_server_restart();
    if (done)
        done =
            write_bundles(folder, *authority, *templates, *revocations, {std::string(site_name)});
    // The templates come last, so that an init that has failed can be repeated.
    if (done) done = folder.write_templates(*templates);
    if (!done) return done;
    if (!facts.can_sync) sync_server_store();
    if (known && is_new_server) print_rebuilt(*config);
    print(fmt::format("Configured the server in {}. Back up the authority in {}.\n",
                      server_config_file,
                      authority_folder));
    return restart_server(servers->front().port);
}

Status enroll_members(const Arguments& arguments) {
    const auto names = member_names(arguments);
    if (!names) return tl::unexpected(names.error());
    AuthorityFolder folder;
    if (auto opened = folder.open(false); !opened) return opened;
    const auto templates = folder.read_templates();
    const auto authority = templates ? folder.read_authority() : tl::unexpected(templates.error());
    const auto present = authority ? read_server_config() : tl::unexpected(authority.error());
    const auto revocations =
        present ? folder.read_revocations(*present) : tl::unexpected(present.error());
    const auto config = revocations ? with_members(*present, *names, *revocations)
                                    : tl::unexpected(revocations.error());
    if (!config) return tl::unexpected(config.error());
    Status done = check_authority_dates(authority_certificate_file);
    if (done && *config != *present) done = replace_server_config(*config);
    if (done) done = folder.write_members(*config);
    if (done) done = write_bundles(folder, *authority, *templates, *revocations, *names);
    if (!done) return done;
    if (*config != *present) print(fmt::format("Back up {} again.\n", authority_folder));
    note_earlier_bundles(users_of(*present), *names, *revocations);
    // Also without a change, because an earlier enroll may have ended before its reload.
    const auto reloaded = reload_unit(server_unit);
    if (!reloaded) return tl::unexpected(reloaded.error());
    if (!*reloaded) print("To do: start nats-server, or have it reload its configuration.\n");
    const auto site = parse_settings(site_template_file,
                                     settings_of_member(std::string(site_name), templates->site));
    if (site && site->servers.size() > 1 && *config != *present)
        print(fmt::format("To do: give the other servers the users of {}, and reload them.\n",
                          server_config_file));
    return {};
}

Status print_server_config(const Arguments& arguments) {
    auto robots = member_names(arguments);
    if (!robots) return tl::unexpected(robots.error());
    robots->erase(std::string(site_name));
    std::error_code error;
    auto revocations = read_public_revocations();
    // With an operator's own authority, nothing is revoked, and the server's folder may be closed.
    if (!revocations && !std::filesystem::exists(authority_folder, error))
        revocations = Revocations{};
    if (!revocations) return tl::unexpected(revocations.error());
    print("port: 4222\n" +
          with_current_subjects(fleet_server_config(local_server_facts(), *robots), *revocations));
    if (!std::filesystem::exists(server_store_folder, error) &&
        config::service_account(server_user))
        warn(fmt::format("the server needs its store: sudo install -d -o nats -g nats -m 750 {}",
                         server_store_folder));
    return {};
}

}  // namespace durability::fleet
