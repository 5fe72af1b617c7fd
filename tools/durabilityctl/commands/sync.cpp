// durabilityctl sync [COUNT]
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/clock.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "control/client.hpp"
#include "control/transfer_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <thread>

namespace durability::ctl {

namespace {

constexpr Duration sync_interval = std::chrono::milliseconds{200};

// Empty: `count` other members of the domain have caught up, or all if it is 0.
Result<std::string> why_not_synced(const DomainStatus& domain, std::size_t count) {
    std::set<std::string> members;
    std::set<std::string> ready;
    std::string others;
    for (const OtherDaemonStatus& other : domain.other_daemons) {
        if (other.state == SyncState::unrelated) continue;
        members.insert(other.name);
        if (other.state == SyncState::caught_up) {
            ready.insert(other.name);
        } else {
            others +=
                fmt::format("; the daemon on {} {}", printable(other.host), describe(other.state));
        }
    }
    if (members.size() < std::max<std::size_t>(count, 1)) {
        return fail(
            Errc::configuration,
            fmt::format("the configuration names {}; list the daemons that belong together "
                        "on each of them, as in 'redundancy: {{ members: [alpha, beta] }}'",
                        members.empty() ? "no other member"
                                        : "only " + counted(members.size(), "other member")));
    }
    const std::size_t wanted = count == 0 ? members.size() : count;
    if (ready.size() >= wanted) return std::string();
    return fmt::format("{} of {} in domain {} caught up{}",
                       ready.size(),
                       counted(wanted, "other daemon"),
                       domain.domain,
                       others);
}

// A daemon with other rules has caught up without these topics.
std::vector<std::string> warnings_of(const DomainStatus& domain) {
    std::vector<std::string> warnings;
    for (const OtherDaemonStatus& other : domain.other_daemons) {
        for (const std::string& topic : other.declined_topics)
            warnings.push_back(fmt::format("warning: the daemon on {} does not keep {}",
                                           printable(other.host),
                                           people_name(topic)));
    }
    return warnings;
}

Result<std::string> ask_sync_state(const Arguments& arguments,
                                   std::size_t wanted,
                                   bool& has_started) {
    const control::DaemonAddress daemon{socket_path(arguments)};
    // Without a new comparison, a daemon that has just died or missed a sample would count.
    if (!has_started) {
        const auto started = control::ask(
            daemon.socket_path, control::Request{control::Command::sync}, daemon.timeout);
        if (!started) return tl::unexpected(started.error());
        has_started = true;
    }
    const auto reply = control::ask<ServiceStatus>(
        daemon.socket_path, control::Request{control::Command::topics}, daemon.timeout);
    if (!reply) return tl::unexpected(reply.error());
    bool is_served = false;
    std::vector<std::string> warnings;
    for (const DomainStatus& domain : reply->data.domains) {
        if (arguments.domain >= 0 && std::cmp_not_equal(domain.domain, arguments.domain)) continue;
        is_served = true;
        if (auto reason = why_not_synced(domain, wanted); !reason || !reason->empty())
            return reason;
        std::ranges::move(warnings_of(domain), std::back_inserter(warnings));
    }
    for (const std::string& warning : warnings)
        print_error(warning);
    if (is_served) return std::string();
    return fail(Errc::not_found,
                fmt::format("the daemon does not serve domain {}", arguments.domain));
}

}  // namespace

Outcome run_sync(const Arguments& arguments) {
    std::size_t wanted = 0;
    if (!arguments.words.empty()) {
        const std::string& typed = arguments.words.front();
        wanted = parse_integer<std::size_t>(typed).value_or(0);
        if (wanted == 0)
            return fail(Errc::invalid_argument,
                        fmt::format("COUNT is a number of other daemons from 1 on, not {}",
                                    quote_if_needed(typed)));
    }
    const Duration timeout = arguments.timeout.value_or(infinite_duration);
    const MonoTime start = system_now().mono;
    bool has_started = false;
    for (bool has_explained = false;;) {
        const Duration waited = system_now().mono - start;
        const Result<std::string> state = ask_sync_state(arguments, wanted, has_started);
        if (state && state->empty()) return 0;
        // After a reboot, the daemon may still be starting.
        if (!state && state.error().code != Errc::unavailable && state.error().code != Errc::io)
            return with_advice(arguments, state.error());
        const std::string reason = state ? *state : state.error().text();
        if (waited >= timeout)
            return fail(Errc::in_use,
                        fmt::format("timeout after {}: {}", format_duration(timeout), reason));
        if (waited > std::chrono::seconds{5} && !std::exchange(has_explained, true))
            print_error("waiting: " + reason);
        std::this_thread::sleep_for(sync_interval);
    }
}

}  // namespace durability::ctl
