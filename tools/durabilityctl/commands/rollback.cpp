// durabilityctl rollback TOPIC [N]
#include "durabilityctl/commands/options.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/transfer/private_daemon.hpp"
#include "durabilityctl/views/history_view.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/transfer_progress.hpp"

#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::ctl {
namespace {

// The newest version that a rollback would change something with; null if there is none.
const TopicVersion* last_version(const TopicHistory& history) {
    const auto found = std::ranges::find_if(history.versions, [](const TopicVersion& one) {
        return !one.is_current && !one.is_damaged;
    });
    return found == history.versions.end() ? nullptr : &*found;
}

Result<TopicVersion> chosen_version(const Arguments& arguments, const TopicHistory& history) {
    if (arguments.words.size() > 1) {
        const auto number = parse_version_number(arguments.words[1]);
        return number ? find_version(history, *number) : tl::unexpected(number.error());
    }
    if (const TopicVersion* const last = last_version(history)) return *last;
    return fail(Errc::unavailable,
                fmt::format("{} has no earlier version", people_name(history.topic)));
}

// How to get the replaced state back, or that this is not possible.
std::string undo_text(const Arguments& arguments,
                      const control::DaemonAddress& daemon,
                      const TopicHistory& before) {
    const auto after = control::history(daemon, before.topic);
    if (!after || after->domains.empty() || before.current.samples == 0) return "";
    const std::vector<TopicVersion>& versions = after->domains.front().versions;
    const auto is_replaced_state = [&](const TopicVersion& one) {
        return one.written == before.current.written ||
               (one.number == versions.front().number && !find_version(before, one.number));
    };
    const auto saved = std::ranges::find_if(versions, is_replaced_state);
    if (saved == versions.end())
        return "The replaced state is no version: it had the same values, or there is no space.\n";
    std::string options;
    if (!arguments.state_dir.empty()) options += " --state-dir " + shell_word(arguments.state_dir);
    if (arguments.domain >= 0) options += fmt::format(" --domain {}", arguments.domain);
    return fmt::format(
        "To undo this: {} {}\n", command_for("rollback" + options, before.topic), saved->number);
}

Outcome roll_back(const Arguments& arguments,
                  const control::DaemonAddress& daemon,
                  const TopicHistory& history,
                  const TopicVersion& version,
                  ContentSource& content,
                  ProgressLine& progress) {
    const std::string name = people_name(history.topic);
    const PutOptions options{PutMode::exact,
                             fmt::format("rollback to version {}", version.number),
                             arguments.dry_run,
                             is_caller_confined()};
    const auto outcome = control::put(watched(daemon, progress), content, options);
    progress.clear();
    if (!outcome) return tl::unexpected(outcome.error());
    if (outcome->kind == PutOutcome::Kind::kept_local) {
        const std::string nodes =
            printable(fmt::format("{}", fmt::join(outcome->publishers, ", ")));
        return fail(Errc::in_use,
                    fmt::format("{} publishes {}, and its value would win, so nothing was changed; "
                                "stop it and try again",
                                nodes.empty() ? "a running publisher" : nodes,
                                name));
    }
    const bool is_same = outcome->kind == PutOutcome::Kind::same;
    const char* const verb =
        is_same ? "is already at" : (arguments.dry_run ? "would go back to" : "is back at");
    print_text(
        fmt::format("{} {} version {} ({}).\n", name, verb, version.number, origin_text(version)));
    if (!outcome->withheld.empty()) print_error(outcome->withheld);
    if (!is_same && !arguments.dry_run) print_text(undo_text(arguments, daemon, history));
    return 0;
}

}  // namespace

Outcome run_rollback(const Arguments& arguments) {
    const auto found = find_topic_in_one_domain(arguments);
    if (!found) return tl::unexpected(found.error());
    const TopicHistory& history = found->history;
    const auto version = chosen_version(arguments, history);
    if (!version) return tl::unexpected(version.error());
    ProgressLine progress(arguments.command, arguments.progress);
    const bool is_at_rest = !arguments.state_dir.empty();
    const control::DaemonAddress running{is_at_rest ? "" : socket_path(arguments), history.domain};
    const auto content =
        is_at_rest ? found->source->content(history.topic, version->number)
                   : control::get(watched(running, progress), history.topic, version->number);
    if (!content) return tl::unexpected(content.error());
    const TopicDescription& description = (*content)->description();
    if (description.groups.empty()) {
        const auto sample = (*content)->next();
        return sample ? fail(Errc::corrupt, "the version is empty")
                      : tl::unexpected(sample.error());
    }
    if (!is_at_rest) return roll_back(arguments, running, history, *version, **content, progress);

    PrivateDaemonOptions options{history.domain, {&description, 1}, arguments.state_dir};
    options.is_offline = true;
    const auto daemon = PrivateDaemon::start(options);
    if (!daemon) return tl::unexpected(daemon.error());
    auto outcome =
        roll_back(arguments, (*daemon)->address(), history, *version, **content, progress);
    if (auto stopped = (*daemon)->stop(); !stopped) return tl::unexpected(stopped.error());
    return outcome;
}

}  // namespace durability::ctl
