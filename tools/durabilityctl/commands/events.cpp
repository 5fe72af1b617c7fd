// durabilityctl events [--follow] [--since TIME] [--event NAME] [--topic TOPIC]
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"

#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <thread>

#include <poll.h>
#include <signal.h>
#include <unistd.h>

namespace durability::ctl {
namespace {

using Event = control::EventText;

constexpr auto again_after = std::chrono::seconds{1};

bool is_wanted(const Event& event, const Arguments& arguments) {
    if (arguments.since_ns && event.wall_ns < *arguments.since_ns) return false;
    if (!arguments.event.empty() && event.name != arguments.event) return false;
    const auto selects = [&](const std::string& typed) {
        return typed.empty() || std::ranges::count(possible_topics(typed), event.topic) > 0;
    };
    return arguments.topics.empty() || std::ranges::any_of(arguments.topics, selects);
}

// False when nobody reads it any more.
bool show(const std::vector<Event>& events, const Arguments& arguments) {
    for (const Event& event : events) {
        if (!is_wanted(event, arguments)) continue;
        // The lines were made safe where they were written (to_line()).
        print(arguments.json ? event.json + "\n"
                             : event_text(event.wall_ns, event.severity, event.line) + "\n");
    }
    return flush();
}

// Whoever read us has gone, though there is nothing to write at the moment.
bool is_unread() {
    pollfd output{STDOUT_FILENO, 0, 0};
    return ::poll(&output, 1, 0) == 1 && (output.revents & (POLLERR | POLLNVAL)) != 0;
}

// Everything that was shown has left: there is nothing to be put in order.
void end_quietly(int /*signal*/) {
    ::_exit(0);
}

void prepare_signals() {
    struct sigaction action {};
    ::sigemptyset(&action.sa_mask);
    action.sa_handler = end_quietly;
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE})
        ::sigaction(signal, &action, nullptr);
}

// What is newer, again and again, over restarts of the daemon.
Outcome follow(const Arguments& arguments, const control::EventPage& first) {
    prepare_signals();
    if (!show(first.events, arguments)) return 0;
    control::Request request{control::Command::events};
    request.after = first.newest();
    request.run = first.run;
    bool lost = false;
    while (!is_unread()) {
        const auto reply = ask_again<control::EventPage>(arguments, request);
        if (!reply) {
            if (!lost) print_error(reply.error().text() + "; waiting for it to come back");
            lost = true;
            std::this_thread::sleep_for(again_after);
            continue;
        }
        lost = false;
        const bool restarted = reply->data.run != request.run;
        if (restarted) print_error("the daemon has restarted; these are its events since then");
        const std::uint64_t expected = restarted ? 1 : *request.after + 1;
        if (!reply->data.events.empty() && reply->data.events.front().number > expected) {
            print_error(fmt::format("{} events in between are no longer kept",
                                    reply->data.events.front().number - expected));
        }
        if (!show(reply->data.events, arguments)) return 0;
        request.run = reply->data.run;
        if (restarted || reply->data.newest() > *request.after) {
            request.after = reply->data.newest();
        } else {
            // Also when others wait as well and took our place.
            std::this_thread::sleep_for(std::chrono::milliseconds{100});
        }
    }
    return 0;
}

}  // namespace

Outcome run_events(const Arguments& arguments) {
    const auto reply =
        ask_daemon<control::EventPage>(arguments, control::Request{control::Command::events});
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.follow) return follow(arguments, reply->data);
    if (arguments.json) {
        std::string rows;
        for (const Event& event : reply->data.events) {
            if (is_wanted(event, arguments)) rows += (rows.empty() ? "" : ",") + event.json;
        }
        print(fmt::format("{{\"run\":\"{}\",\"events\":[{}]}}\n", reply->data.run, rows));
        return 0;
    }
    show(reply->data.events, arguments);
    return 0;
}

}  // namespace durability::ctl
