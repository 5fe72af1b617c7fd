// durabilityctl wait TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"
#include "state/store_sources.hpp"
#include "state/topic_samples.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace durability::ctl {
namespace {

constexpr Duration wait_interval = std::chrono::milliseconds{200};

// Whether the daemon would give a late reader the stored samples, rather than withhold them.
Result<bool> is_served(const control::DaemonAddress& daemon, const TopicHistory& history) {
    const auto reply = control::ask(
        daemon.socket_path, control::Request{control::Command::topics}, daemon.timeout);
    if (!reply) return tl::unexpected(reply.error());
    const auto serves_it = [&](const TopicStatus& group) {
        return group.topic == history.topic && group.retained_samples > 0 && !is_withheld(group) &&
               group.state != TopicState::stored;
    };
    return std::ranges::any_of(reply->status.domains, [&](const DomainStatus& domain) {
        return domain.domain == history.domain && std::ranges::any_of(domain.topics, serves_it);
    });
}

// Whether a sample is a value, of an instance that is not disposed, and has not expired.
Result<bool> has_message(control::DaemonAddress daemon, const TopicHistory& history) {
    daemon.domain = history.domain;
    bool is_found = false;
    const auto source = state::daemon_state(daemon);
    const auto walked = state::for_each_message({*source, history.topic},
                                                system_now().wall,
                                                SIZE_MAX,
                                                [&](const state::VisitedSample& /*one*/) {
                                                    is_found = true;
                                                    return false;
                                                });
    if (!walked) return tl::unexpected(walked.error());
    return is_found;
}

Result<bool> has_value(const control::DaemonAddress& daemon, const std::string& typed) {
    for (const std::string& topic : possible_topics(typed)) {
        const auto histories = control::history(daemon, topic);
        if (!histories) return tl::unexpected(histories.error());
        for (const TopicHistory& history : histories->domains) {
            if (history.current.samples == 0) continue;
            auto found = is_served(daemon, history);
            if (found && *found) found = has_message(daemon, history);
            if (!found || *found) return found;
        }
    }
    return false;
}

}  // namespace

Outcome run_wait(const Arguments& arguments) {
    const std::string& typed = arguments.words.front();
    const Duration timeout = arguments.timeout.value_or(infinite_duration);
    const MonoTime deadline = after(system_now().mono, timeout);
    control::DaemonAddress daemon{socket_path(arguments)};
    if (arguments.domain >= 0) daemon.domain = static_cast<std::uint32_t>(arguments.domain);
    daemon.timeout = std::clamp<Duration>(timeout, std::chrono::seconds{2}, daemon.timeout);
    for (bool is_first = true;; is_first = false) {
        const auto found = has_value(daemon, typed);
        if (found && *found) return 0;
        // A launch file may start before the daemon does.
        const bool is_away =
            !found && (found.error().code == Errc::unavailable || found.error().code == Errc::io);
        if (!found && !is_away) return with_advice(arguments, found.error());
        if (is_away && is_first) print_error("waiting for the daemon: " + found.error().text());
        const MonoTime now = system_now().mono;
        if (now >= deadline) {
            return fail(Errc::in_use,
                        fmt::format("{} has no value after {}{}",
                                    quote_if_needed(typed),
                                    format_duration(timeout),
                                    is_away ? ": " + found.error().text() : ""));
        }
        std::this_thread::sleep_for(std::min(wait_interval, deadline - now));
    }
}

}  // namespace durability::ctl
