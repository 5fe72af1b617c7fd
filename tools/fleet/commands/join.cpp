// `join`: installs a bundle on its member.
#include "durabilityctl/sources/child_program.hpp"
#include "fleet/commands/command.hpp"
#include "fleet/commands/first_exchange.hpp"
#include "fleet/pki/expiry.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/provisioning/bundle.hpp"
#include "fleet/provisioning/system.hpp"

#include "base/advice.hpp"
#include "base/regular_file.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

namespace durability::fleet {
namespace {

// True if the file stays as it is: a renewed certificate must not undo an operator's edits.
Result<bool> keeps_present_settings(const Arguments& arguments, const Settings& wanted) {
    const std::string path = arguments.settings_file();
    std::error_code error;
    if (arguments.has("force") || !std::filesystem::exists(path, error)) return false;
    const auto present = load_settings(path);
    if (present && present->policy.name == wanted.policy.name && present->tls == wanted.tls)
        return true;
    return fail(Errc::in_use,
                fmt::format("{} exists{}; --force replaces it",
                            path,
                            present && present->policy.name != wanted.policy.name
                                ? ", and makes this computer " + present->policy.name
                                : ""));
}

// A bundle comes from another computer, and must not name just any file for root to write.
Result<TlsFiles> files_of_bundle(const Settings& settings,
                                 const std::filesystem::path& settings_file) {
    const auto beside = [&](const char* name) {
        return (settings_file.parent_path() / name).string();
    };
    const TlsFiles files{
        beside(bundle_ca_file), beside(bundle_certificate_file), beside(bundle_key_file)};
    if (settings.tls == files) return files;
    return fail(Errc::configuration,
                fmt::format("a bundle's 'tls' must name {}, {} and {}",
                            bundle_ca_file,
                            bundle_certificate_file,
                            bundle_key_file));
}

Status install_credentials(const Credentials& credentials, const TlsFiles& files) {
    Status done = replace_file_durably(files.ca, credentials.ca, {});
    if (done)
        done = replace_file_durably(files.key, credentials.key, secret_for_service(link_user));
    if (done) done = replace_file_durably(files.certificate, credentials.certificate, {});
    return done;
}

// Only topics on disk are sent or received. `keep` leaves an operator's rule alone, and would take
// the name of a plain DDS topic that does not exist yet for one of ROS 2.
Status keep_topics(const Policy& policy) {
    std::error_code error;
    const auto program =
        std::filesystem::read_symlink("/proc/self/exe", error).replace_filename("durabilityctl");
    std::vector<std::string> patterns = policy.send.patterns;
    patterns.insert(patterns.end(), policy.receive.patterns.begin(), policy.receive.patterns.end());
    for (const std::string& pattern : patterns) {
        const auto topic = ros_topic_of_dds(pattern);
        if (!topic) {
            print(fmt::format(
                "To do, unless its writers are PERSISTENT: give {} a rule with 'storage: disk'.\n",
                printable(pattern)));
            continue;
        }
        const auto kept = ctl::run_child({program, "keep", *topic});
        if (!kept) return tl::unexpected(kept.error());
        if (!kept->has_succeeded)
            return fail(Errc::unavailable,
                        fmt::format("cannot keep {}; mend that, and join again:\n{}",
                                    printable(*topic),
                                    kept->output));
        print(fmt::format("{} is kept on disk.\n", printable(*topic)));
    }
    return {};
}

std::string patterns_text(const Selection& list) {
    std::vector<std::string> names;
    names.reserve(list.patterns.size());
    for (const std::string& pattern : list.patterns)
        names.push_back(printable(shown_name(pattern)));
    std::ranges::sort(names);
    return fmt::format("[{}]", fmt::join(names, ", "));
}

void print_list_differences(const Policy& present, const Policy& bundle, bool keeps_present) {
    for (const auto& [name, list] :
         {std::pair("send", &Policy::send), std::pair("receive", &Policy::receive)}) {
        const std::string own = patterns_text(present.*list);
        const std::string offered = patterns_text(bundle.*list);
        if (own == offered) continue;
        print(keeps_present
                  ? fmt::format("'{}' stays {}; the bundle has {}, which --force takes.\n",
                                name,
                                own,
                                offered)
                  : fmt::format("'{}' was {}, and is now the bundle's {}.\n", name, own, offered));
    }
}

// A server that is not there yet is no failure: the link keeps trying.
Status start_link(const Arguments& arguments, const Settings& settings) {
    FirstExchange exchange(arguments, settings);
    Status exchanged = exchange.begin();
    const auto restarted = restart_unit("durability-fleet.service");
    if (!restarted) return tl::unexpected(restarted.error());
    print(*restarted ? "The link runs.\n" : "To do: start 'durability-fleet run'.\n");
    if (exchanged && *restarted) exchanged = exchange.await();
    if (exchanged) return {};
    if (settings.policy.name == site_name && exchanged.error().code == Errc::not_found)
        print(format_advice("Next: {fleet} setup\n"));
    else
        warn("warning: nothing is known to be restored yet: " + exchanged.error().text());
    return {};
}

}  // namespace

Status join_fleet(const Arguments& arguments) {
    const std::string& source = arguments.operands.front();
    const std::string path = arguments.settings_file();
    const auto text = read_whole_file(source, largest_pem_file);
    const auto bundle = text ? parse_bundle(source, *text) : tl::unexpected(text.error());
    if (!bundle) return tl::unexpected(bundle.error());
    // The first reading names the bundle in its errors, and the second finds the TLS files.
    auto settings = checked_settings(source, bundle->settings);
    if (settings) settings = checked_settings(path, bundle->settings);
    const auto files =
        settings ? files_of_bundle(*settings, path) : tl::unexpected(settings.error());
    const auto keeps_settings =
        files ? keeps_present_settings(arguments, *settings) : tl::unexpected(files.error());
    if (!keeps_settings) return tl::unexpected(keeps_settings.error());

    const auto present = load_settings(path);
    Status done = install_credentials(bundle->credentials, *files);
    if (done && !*keeps_settings) done = replace_file_durably(path, bundle->settings, {});
    if (!done && done.error().code == Errc::permission)
        done.error().detail = format_advice("run this {as_root}: ") + done.error().detail;
    if (!done) return done;
    print(fmt::format("This computer is {}. {} {}.\n",
                      settings->policy.name,
                      *keeps_settings ? "Renewed its certificate, and kept" : "Wrote",
                      path));
    if (present) print_list_differences(present->policy, settings->policy, *keeps_settings);
    if (auto valid = check_member_dates(*settings); !valid)
        warn("warning: " + valid.error().text());
    if (path != default_settings_file()) return {};

    const Settings installed = load_settings(path).value_or(*settings);
    if (auto kept = keep_topics(installed.policy); !kept) return kept;
    return start_link(arguments, installed);
}

}  // namespace durability::fleet
