// durabilityctl purge TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/store_in_hand.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/terminal.hpp"
#include "types/type_identity.hpp"

#include "base/act_as_owner.hpp"
#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "store/fs/posix_file_system.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <string>

namespace durability::ctl {
namespace {

// Why nothing was taken out, and what shows what could have been.
std::string why_nothing(const Arguments& arguments, const PurgeOutcome& outcome) {
    const std::string& topic = arguments.words.front();
    if (arguments.writer && !outcome.writer_known) {
        return fmt::format("the topic has no writer {}; {} lists them",
                           to_string(*arguments.writer),
                           cited(ctl_command("writers", topic)));
    }
    if (arguments.instance && !outcome.keyed) return "the topic has no key, and so no instances";
    if (arguments.instance) {
        return fmt::format("nothing is kept of instance {}{}; {} lists the stored instances",
                           to_hex(*arguments.instance),
                           arguments.writer ? " by that writer" : "",
                           cited(ctl_command("instances", topic)));
    }
    if (arguments.writer) return "nothing is kept of that writer";
    if (arguments.old_types) return "no stored type is followed by the samples of another";
    return outcome.kept_pins > 0 ? "only pinned versions are kept" : "nothing is kept";
}

Result<PurgeOutcome> purge_domain(store::FileSystem& files,
                                  const state::DomainFolder& folder,
                                  const Arguments& arguments) {
    auto hand = StoreInHand::open(files, folder, {});
    if (!hand) return tl::unexpected(explain_lease(hand.error(), "purge"));
    PurgeOutcome outcome;
    const std::vector<store::GroupStatus> groups = (*hand)->groups();
    for (const store::GroupStatus& group : groups) {
        if (group.meta.key.topic != arguments.words.front()) continue;
        ++outcome.groups;
        if (arguments.old_types && !store::has_successor(group, groups, types::have_other_type))
            continue;
        outcome.damaged_files += group.damaged_files;
        outcome.keyed = outcome.keyed || group.meta.key.keyed;
        outcome.writer_known =
            outcome.writer_known ||
            std::ranges::any_of(group.writers, [&](const store::WriterStatus& writer) {
                return writer.source_writer == arguments.writer;
            });
        const auto samples = (*hand)->purge(
            {0, group.handle, arguments.writer, arguments.instance, {}, arguments.dry_run});
        if (!samples) return tl::unexpected(samples.error());
        outcome.samples += *samples;
        // A daemon does this by itself; here nobody comes after us.
        if (*samples == 0 || arguments.dry_run) continue;
        if (auto compacted = (*hand)->compact(group.handle, {}); !compacted)
            return tl::unexpected(compacted.error());
    }
    const auto history = arguments.old_types ? Result<TopicHistory>{}
                                             : (*hand)->ask({0,
                                                             arguments.words.front(),
                                                             store::AskVersions::Action::purge,
                                                             0,
                                                             arguments.writer,
                                                             arguments.instance,
                                                             arguments.dry_run,
                                                             arguments.pinned});
    if (!history) return tl::unexpected(history.error());
    outcome.add_versions(*history);
    std::vector<std::string> remarks;
    if (auto closed = (*hand)->close(remarks); !closed) return tl::unexpected(closed.error());
    for (const std::string& remark : remarks)
        print_error(remark);
    return outcome;
}

Result<PurgeOutcome> purge_at_rest(const Arguments& arguments) {
    store::PosixFileSystem files;
    const std::string directory = store_directory(arguments);
    if (auto acting = act_as_owner_of(directory); !acting) return tl::unexpected(acting.error());
    const auto folders = state::domain_folders(files, directory, arguments.domain);
    if (!folders) return tl::unexpected(folders.error());
    PurgeOutcome sum;
    for (const state::DomainFolder& folder : *folders) {
        const auto one = purge_domain(files, folder, arguments);
        if (!one) return one;
        sum += *one;
    }
    if (sum.groups > 0 || sum.versions + sum.kept_pins > 0) return sum;
    return fail(
        Errc::not_found,
        fmt::format("purge {}: the store in {} has no such topic on disk; {} lists them",
                    quote_if_needed(arguments.words.front()),
                    directory,
                    cited(format_advice("{ctl} topics --state-dir {0}", shell_word(directory)))));
}

Result<PurgeOutcome> purge_by_daemon(const Arguments& arguments) {
    control::Request request{control::Command::purge};
    request.topic = arguments.words.front();
    request.writer = arguments.writer;
    request.instance = arguments.instance;
    request.dry_run = arguments.dry_run;
    request.pinned = arguments.pinned;
    request.old_types = arguments.old_types;
    if (arguments.domain >= 0) request.domain = static_cast<std::uint32_t>(arguments.domain);
    const auto reply = ask_daemon<PurgeOutcome>(arguments, request);
    if (!reply) return tl::unexpected(reply.error());
    return reply->data;
}

Result<PurgeOutcome> purge(const Arguments& arguments) {
    return arguments.state_dir.empty() ? purge_by_daemon(arguments) : purge_at_rest(arguments);
}

// "12 samples of /tf_static"
std::string what_goes(const Arguments& arguments, const PurgeOutcome& outcome) {
    std::string text = fmt::format(
        "{} of {}", counted(outcome.samples, "sample"), people_name(arguments.words.front()));
    if (outcome.groups > 1 && !arguments.old_types)
        text += fmt::format(" in {}", counted(outcome.groups, "group"));
    if (outcome.versions > 0) text += fmt::format(" and {}", counted(outcome.versions, "version"));
    if (outcome.pinned_versions > 0) text += fmt::format(" ({} pinned)", outcome.pinned_versions);
    return text;
}

std::string what_stays(const PurgeOutcome& outcome) {
    if (outcome.latched == 0) return "";
    return fmt::format("; {} stay{}, because a running publisher latches {}",
                       counted(outcome.latched, "sample"),
                       outcome.latched == 1 ? "s" : "",
                       outcome.latched == 1 ? "it" : "them");
}

std::string kept_pins_line(const Arguments& arguments, const PurgeOutcome& outcome) {
    if (outcome.kept_pins == 0 || arguments.pinned) return "";
    return fmt::format("{} stay{}; add --pinned to purge pinned versions too.\n",
                       counted(outcome.kept_pins, "pinned version"),
                       outcome.kept_pins == 1 ? "s" : "");
}

// Whether durability-fleet or the daemon passes the purge on.
std::string other_hosts_lines(const Arguments& arguments, const PurgeOutcome& outcome) {
    if (outcome.samples == 0 || !arguments.state_dir.empty()) return "";
    const auto reply =
        ask_daemon<ServiceStatus>(arguments, control::Request{control::Command::topics});
    const auto is_sent = [&](const DomainStatus& domain) {
        return std::ranges::any_of(domain.topics, [&](const TopicStatus& topic) {
            return topic.topic == arguments.words.front() && topic.is_sent_to_fleet;
        });
    };
    if (!reply) return "";
    if (std::ranges::any_of(reply->data.domains, is_sent))
        return "The purge also reaches the fleet's server, and from the site every robot.\n";
    std::string lines;
    for (const DomainStatus& domain : reply->data.domains) {
        for (const OtherDaemonStatus& other : domain.other_daemons) {
            if (other.state == SyncState::unrelated ||
                std::ranges::count(other.declined_topics, arguments.words.front()) > 0)
                continue;
            lines += fmt::format("The purge also reaches the member {}{}.\n",
                                 printable(other.name),
                                 other.state == SyncState::unreachable ? ", when it is back" : "");
        }
    }
    return lines;
}

// Whether the person at the terminal wants it.
Result<bool> is_wanted(const Arguments& arguments) {
    Arguments trial = arguments;
    trial.dry_run = true;
    const auto outcome = purge(trial);
    if (!outcome) return tl::unexpected(outcome.error());
    if (outcome->samples == 0 && outcome->versions == 0) return true;
    print_text(fmt::format("This removes {}{}.\n{}{}Continue? [y/N] ",
                           what_goes(arguments, *outcome),
                           what_stays(*outcome),
                           kept_pins_line(arguments, *outcome),
                           other_hosts_lines(arguments, *outcome)));
    flush();
    std::string answer;
    std::getline(std::cin, answer);
    return answer == "y" || answer == "Y" || answer == "yes";
}

}  // namespace

Outcome run_purge(const Arguments& arguments) {
    if (arguments.old_types && arguments.pinned)
        return fail(Errc::invalid_argument, "--old-types deletes no versions; leave out --pinned");
    if (!arguments.yes && !arguments.dry_run && !arguments.json && Terminal::is_there()) {
        const auto wanted = is_wanted(arguments);
        if (!wanted) return tl::unexpected(wanted.error());
        if (!*wanted) {
            print_text("Nothing was removed.\n");
            return 0;
        }
    }
    const auto outcome = purge(arguments);
    if (!outcome) return tl::unexpected(outcome.error());
    if (arguments.json) {
        print(control::encode_data(*outcome) + "\n");
        return 0;
    }
    std::string text = fmt::format("{} {}{}",
                                   what_goes(arguments, *outcome),
                                   arguments.dry_run ? "would be removed" : "removed",
                                   what_stays(*outcome));
    if (outcome->samples == 0 && outcome->latched == 0 && outcome->versions == 0)
        text += ": " + why_nothing(arguments, *outcome);
    print_text(text + "\n" + kept_pins_line(arguments, *outcome) +
               other_hosts_lines(arguments, *outcome));
    if (outcome->damaged_files > 0 && (arguments.writer || arguments.instance)) {
        print_text(
            "The purge also applies to what 'durabilityctl repair' finds in damaged files.\n");
    }
    return 0;
}

}  // namespace durability::ctl
