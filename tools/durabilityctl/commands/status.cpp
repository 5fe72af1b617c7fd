// durabilityctl [status] [--wide] [--watch] [--check [--strict]]
#include "durabilityctl/commands/local_overview.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/refresh.hpp"
#include "durabilityctl/views/status_view.hpp"
#include "durabilityctl/views/terminal.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace durability::ctl {
namespace {

const control::Request the_status{control::Command::status};
const control::Request the_events{control::Command::events};

std::string screen_text(const Arguments& arguments,
                        const ServiceStatus* before,
                        const ServiceStatus& now,
                        const std::vector<control::EventText>& events) {
    std::string text = overview_text(local_overview(arguments, now));
    if (arguments.wide) text += "\n" + details_text(before, now, events);
    return text;
}

Outcome watch(const Arguments& arguments, control::StatusReply first) {
    auto terminal = Terminal::open();
    if (!terminal) return tl::unexpected(terminal.error());
    Terminal& screen = **terminal;
    ServiceStatus now = std::move(first.data);
    std::optional<ServiceStatus> before;
    std::vector<control::EventText> events;
    std::string trouble;
    Refresh refresh;
    bool look_at_events = true;
    while (!screen.ended()) {
        if (std::exchange(look_at_events, false) && arguments.wide) {
            if (auto latest = ask_again<control::EventPage>(arguments, the_events))
                events = std::move(latest->data.events);
        }
        std::string text = screen_text(arguments, before ? &*before : nullptr, now, events);
        if (!trouble.empty()) text = coloured(trouble, Colour::red) + "\n" + text;
        screen.draw(lines_of(text + "\nq quits\n"));
        if (const auto key = screen.key(refresh.left()); key && is_quit(*key)) break;
        if (!refresh.due()) continue;
        auto reply = ask_again<ServiceStatus>(arguments, the_status);
        trouble = reply ? std::string() : reply.error().text();
        if (!reply) continue;
        before = std::exchange(now, std::move(reply->data));
        look_at_events = true;
    }
    return 0;
}

// A stalled peer, an earlier loss, or a limit that no publisher meets any more is no reason to
// restart the daemon, or to keep nodes from starting.
bool cannot_store(const TopicLine& topic) {
    return topic.state == TopicState::failed || topic.state == TopicState::degraded ||
           (topic.state == TopicState::full && topic.publishers > 0);
}

Outcome check_health(const Arguments& arguments, const ServiceStatus& status) {
    const Overview overview =
        arguments.strict ? local_overview(arguments, status) : overview_of(status);
    if (arguments.strict && !overview.concerns.empty()) {
        std::string text = "needs attention:";
        for (const Concern& concern : overview.concerns) {
            text += "\n  " + (concern.about.empty() ? "" : concern.about + ": ") + concern.text;
            if (!concern.cure.empty()) text += "\n    To do: " + concern.cure;
        }
        return fail(Errc::unavailable, text);
    }
    for (const TopicLine& topic : overview.topics) {
        if (cannot_store(topic))
            return fail(
                Errc::unavailable,
                fmt::format("unhealthy: {} ({}): {}", topic.name, topic.state_text, topic.reason));
    }
    const std::string verdict =
        overview.concerns.empty()
            ? "Healthy."
            : format_advice("Running, but needs attention: see '{ctl} status'.");
    if (!arguments.json) print(verdict + " " + overview.headline + "\n");
    return 0;
}

}  // namespace

Outcome run_status(const Arguments& arguments) {
    if (arguments.watch && !Terminal::is_there()) {
        return fail(Errc::invalid_argument,
                    format_advice("--watch needs a terminal; for scripts: {ctl} status --json"));
    }
    auto reply = ask_daemon<ServiceStatus>(arguments, the_status);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.watch) return watch(arguments, *std::move(reply));
    if (arguments.json) print(reply->json + "\n");
    if (arguments.check) return check_health(arguments, reply->data);
    if (arguments.json) return 0;
    std::vector<control::EventText> events;
    if (arguments.wide) {
        if (auto latest = ask_again<control::EventPage>(arguments, the_events))
            events = std::move(latest->data.events);
    }
    print(screen_text(arguments, nullptr, reply->data, events));
    return 0;
}

}  // namespace durability::ctl
