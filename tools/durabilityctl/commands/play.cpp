// durabilityctl play FILE | DIR --domain N
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/transfer/import_plan.hpp"
#include "durabilityctl/transfer/private_daemon.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include <sys/signalfd.h>

namespace durability::ctl {
namespace {

// The robot's nodes would take the recording for the present, and the daemon would store it.
Status check_domain_is_free(const Arguments& arguments, std::uint32_t domain) {
    const auto reply = control::ask<ServiceStatus>(socket_path(arguments), control::Request{});
    if (!reply && reply.error().code == Errc::unavailable) return {};
    // A daemon that we may not ask, or that does not answer, serves what is configured.
    const auto served = reply ? domains_in(reply->data.domains) : configured_domains();
    if (std::ranges::count(served, domain) == 0) return {};
    return fail(Errc::in_use,
                format_advice("the daemon serves domain {0}; play in a domain that no robot uses, "
                              "or give the daemon the state with '{ctl} import FILE'",
                              domain));
}

bool is_ros_confined_to_host() {
    const RosEnvironment environment = read_ros_environment();
    const auto has = [&](std::string_view name, std::string_view value) {
        const auto found = environment.find(name);
        return found != environment.end() && found->second.value == value;
    };
    return has("ROS_LOCALHOST_ONLY", "1") || has("ROS_AUTOMATIC_DISCOVERY_RANGE", "LOCALHOST");
}

// Readable once a signal asks the program to end. From now on, these signals do not kill it.
Result<UniqueFd> catch_end_signals() {
    sigset_t signals;
    ::sigemptyset(&signals);
    for (const int number : {SIGINT, SIGTERM})
        ::sigaddset(&signals, number);
    ::sigprocmask(SIG_BLOCK, &signals, nullptr);
    UniqueFd caught(::signalfd(-1, &signals, SFD_CLOEXEC));
    if (!caught) return fail(Errc::io, "wait for signals", errno);
    return caught;
}

}  // namespace

Outcome run_play(const Arguments& arguments) {
    if (arguments.domain < 0)
        return fail(Errc::invalid_argument, "play needs --domain N, a domain that no robot uses");
    const auto domain = static_cast<std::uint32_t>(arguments.domain);
    if (auto free = check_domain_is_free(arguments, domain); !free)
        return tl::unexpected(free.error());
    auto plan = ImportPlan::make(arguments, /*takes_secured=*/false);
    if (!plan) return tl::unexpected(plan.error());

    PrivateDaemonOptions options{domain, plan->topics()};
    options.is_loopback_only = is_ros_confined_to_host();
    const auto daemon = PrivateDaemon::start(options);
    if (!daemon) return tl::unexpected(daemon.error());
    const Status filled = plan->put(
        (*daemon)->address(), [](const TopicDescription& topic, const PutOutcome& outcome) {
            std::string remark = outcome.withheld;
            if (outcome.kind == PutOutcome::Kind::kept_local)
                remark = "not served, because the topic has a publisher in this domain";
            print_text(
                fmt::format("{}{}{}\n", content_text(topic), remark.empty() ? "" : ": ", remark));
        });
    if (!filled) return tl::unexpected(filled.error());

    const auto signals = catch_end_signals();
    if (!signals) return tl::unexpected(signals.error());
    print_text(
        fmt::format("Serving the state of {0} in domain {1}, until Ctrl-C.\n"
                    "  View it:     ROS_DOMAIN_ID={1} rviz2\n"
                    "  Inspect it:  durabilityctl --socket {2}\n",
                    local_time(plan->moment().time_since_epoch().count()),
                    domain,
                    shell_word((*daemon)->address().socket_path)));
    flush();
    (*daemon)->wait(signals->get(), -1);
    if (auto stopped = (*daemon)->stop(); !stopped) return tl::unexpected(stopped.error());
    return 0;
}

}  // namespace durability::ctl
