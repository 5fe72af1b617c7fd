// durabilityctl import FILE | DIR
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/transfer/import_plan.hpp"
#include "durabilityctl/transfer/private_daemon.hpp"
#include "state/store_at_rest.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"
#include "store/fs/posix_file_system.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::ctl {
namespace {

std::string outcome_text(const TopicDescription& topic, const PutOutcome& outcome, bool dry_run) {
    const std::string publishers =
        printable(fmt::format("{}", fmt::join(outcome.publishers, ", ")));
    if (outcome.kind == PutOutcome::Kind::kept_local) {
        return fmt::format("not imported, because {} publishes the topic; stop that and try again",
                           publishers.empty() ? "a running publisher" : publishers);
    }
    std::string text = dry_run ? "would be imported" : "imported";
    if (outcome.kind == PutOutcome::Kind::same) text = "already there";
    if (!dry_run && outcome.revision.samples < topic.revision.samples)
        text += fmt::format("; the topic's contract keeps {}", outcome.revision.samples);
    if (!publishers.empty()) text += fmt::format("; what {} publishes comes first", publishers);
    if (!outcome.withheld.empty()) text += "; " + outcome.withheld;
    return text;
}

Outcome import_into(const control::DaemonAddress& daemon, ImportPlan& plan, bool dry_run) {
    int status = 0;
    const Status done =
        plan.put(daemon, [&](const TopicDescription& topic, const PutOutcome& outcome) {
            print_text(fmt::format(
                "{}: {}\n", content_text(topic), outcome_text(topic, outcome, dry_run)));
            flush();
            if (outcome.kind == PutOutcome::Kind::kept_local) status = exit_status(Errc::in_use);
        });
    if (!done) return tl::unexpected(done.error());
    return status;
}

Outcome import_by_daemon(const Arguments& arguments) {
    // Asked first, because checking a large bag takes long.
    const auto domain = ask_about_domain(arguments, control::Command::limits);
    if (!domain) return tl::unexpected(domain.error());
    ImportLimits limits;
    for (const LimitStatus& row : domain->limits) {
        if (row.limit == "limits.sample_size") limits.sample_size = row.allowed;
        if (row.limit == "limits.type_bytes") limits.type_bytes = row.allowed;
    }
    auto plan = ImportPlan::make(arguments, /*takes_secured=*/true, limits);
    if (!plan) return tl::unexpected(plan.error());
    return import_into({socket_path(arguments), domain->domain}, *plan, arguments.dry_run);
}

Outcome import_at_rest(const Arguments& arguments) {
    store::PosixFileSystem files;
    const auto folders = state::domain_folders(files, arguments.state_dir, arguments.domain);
    if (!folders && folders.error().code != Errc::not_found) return tl::unexpected(folders.error());
    std::vector<std::uint32_t> domains = folders ? domains_in(*folders) : configured_domains();
    if (arguments.domain >= 0) domains = {static_cast<std::uint32_t>(arguments.domain)};
    const auto domain = only_domain(domains);
    if (!domain) return tl::unexpected(domain.error());
    auto plan = ImportPlan::make(arguments, /*takes_secured=*/true);
    if (!plan) return tl::unexpected(plan.error());

    PrivateDaemonOptions options{*domain, plan->topics()};
    options.is_offline = true;
    // A dry run must not create a store.
    if (folders || !arguments.dry_run) options.state_directory = arguments.state_dir;
    const auto daemon = PrivateDaemon::start(options);
    if (!daemon) return tl::unexpected(daemon.error());
    auto outcome = import_into((*daemon)->address(), *plan, arguments.dry_run);
    if (auto stopped = (*daemon)->stop(); !stopped) return tl::unexpected(stopped.error());
    if (outcome && !arguments.dry_run) {
        print_text(
            format_advice("The topics are in the store of domain {0}. A daemon serves a latched "
                          "topic only if a rule keeps it: see '{ctl} keep TOPIC'.\n",
                          *domain));
    }
    return outcome;
}

}  // namespace

Outcome run_import(const Arguments& arguments) {
    return arguments.state_dir.empty() ? import_by_daemon(arguments) : import_at_rest(arguments);
}

}  // namespace durability::ctl
