// durabilityctl wait TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "control/client.hpp"
#include "control/transfer_client.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace durability::ctl {
namespace {

constexpr Duration wait_interval = std::chrono::milliseconds{200};

struct Prospect {
    Availability availability{Availability::empty};  // `served` if any group of the topic is
    Duration hold_left{infinite_duration};           // the least of those groups
};

Status start_hold(const control::DaemonAddress& daemon,
                  std::uint32_t domain,
                  const TopicStatus& group) {
    if (group.hold_left == Duration{}) return {};
    const control::Request request{
        .command = control::Command::hold, .topic = group.topic, .domain = domain};
    const auto reply = control::ask(daemon.socket_path, request, daemon.timeout);
    return reply ? Status{} : tl::unexpected(reply.error());
}

// Starts the hold as a reader would, so that the caller's nodes need not wait for it again.
Result<Prospect> ask_availability(const control::DaemonAddress& daemon,
                                  const std::string& typed,
                                  bool is_confined) {
    auto reply = control::ask<ServiceStatus>(
        daemon.socket_path, {.command = control::Command::topics, .topic = typed}, daemon.timeout);
    if (!reply) return tl::unexpected(reply.error());
    std::vector<DomainStatus>& domains = reply->data.domains;
    if (const auto wanted = daemon.domain) {
        std::erase_if(domains, [&](const DomainStatus& one) { return one.domain != wanted; });
        if (domains.empty())
            return fail(Errc::not_found,
                        fmt::format("the daemon does not serve domain {}", *wanted));
    }
    const std::vector<std::string> names = possible_topics(typed);
    Prospect result;
    for (const DomainStatus& domain : domains) {
        for (const TopicStatus& group : domain.topics) {
            if (std::ranges::count(names, group.topic) == 0) continue;
            const Availability found =
                is_confined ? group.confined_availability : group.availability;
            if (found == Availability::served || result.availability == Availability::empty)
                result.availability = found;
            if (found != Availability::served) continue;
            result.hold_left = std::min(result.hold_left, group.hold_left);
            if (auto started = start_hold(daemon, domain.domain, group); !started)
                return tl::unexpected(started.error());
        }
    }
    return result;
}

std::string timeout_cause(const Result<Prospect>& found) {
    if (!found) return ": " + found.error().text();
    if (found->availability == Availability::empty) return "";
    return fmt::format(": {}", why_unavailable(found->availability));
}

}  // namespace

Outcome run_wait(const Arguments& arguments) {
    const std::string& typed = arguments.words.front();
    const Duration timeout = arguments.timeout.value_or(infinite_duration);
    const MonoTime deadline = after(system_now().mono, timeout);
    control::DaemonAddress daemon{socket_path(arguments)};
    if (arguments.domain >= 0) daemon.domain = static_cast<std::uint32_t>(arguments.domain);
    daemon.timeout = std::clamp<Duration>(timeout, std::chrono::seconds{2}, daemon.timeout);
    const bool is_confined = is_caller_confined();
    for (bool is_first = true;; is_first = false) {
        const auto found = ask_availability(daemon, typed, is_confined);
        const bool has_value = found && found->availability == Availability::served;
        if (has_value && found->hold_left == Duration{}) return 0;
        // A launch file may start before the daemon does.
        const bool is_away =
            !found && (found.error().code == Errc::unavailable || found.error().code == Errc::io);
        if (!found && !is_away) return with_advice(arguments, found.error());
        if (is_away && is_first) print_error("waiting for the daemon: " + found.error().text());
        const MonoTime now = system_now().mono;
        if (now >= deadline && has_value) {
            print_error(fmt::format(
                "{} has a value, but the rule's hold delays it for another {}",
                quote_if_needed(typed),
                format_duration(std::chrono::ceil<std::chrono::seconds>(found->hold_left))));
            return 0;
        }
        if (now >= deadline) {
            return fail(Errc::in_use,
                        fmt::format("{} has no value after {}{}",
                                    quote_if_needed(typed),
                                    format_duration(timeout),
                                    timeout_cause(found)));
        }
        std::this_thread::sleep_for(std::min(wait_interval, deadline - now));
    }
}

}  // namespace durability::ctl
