#include "fleet/commands/first_exchange.hpp"

#include "durabilityctl/sources/ros_environment.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <thread>

namespace durability::fleet {
namespace {

// Empty if the member has no head, or one that cannot be read; the link reports the latter.
Result<Head> head_or_empty(Stream& stream, const std::string& name) {
    auto stored = read_member(stream, name);
    if (stored) return std::move(stored->head);
    if (stored.error().code == Errc::not_found || is_unreadable(stored.error())) return Head{};
    return tl::unexpected(stored.error());
}

std::string printable_name(const std::string& topic) {
    return printable(shown_name(topic));
}

}  // namespace

FirstExchange::FirstExchange(const Arguments& arguments, const Settings& settings)
    : arguments_(arguments),
      settings_(settings),
      stream_(settings),
      directory_(arguments.state_directory()) {}

Status FirstExchange::begin() {
    if (auto connected = stream_.connect(random_number()); !connected) return connected;
    if (settings_.policy.name == site_name) {
        const auto info = stream_.info();
        if (!info) return tl::unexpected(info.error());
        if (!*info) return fail(Errc::not_found, "the server has no stream yet");
    }
    if (auto looked = look(); !looked) return looked;
    backup_ = head_;
    former_ = ledger_;
    const auto site = head_or_empty(stream_, std::string(site_name));
    if (!site) return tl::unexpected(site.error());
    std::ranges::copy_if(site->topics, std::back_inserter(from_site_), [this](const Entry& entry) {
        return settings_.policy.receives(entry.topic);
    });
    return {};
}

// Tokens are saved before they are used, so the ledger is read last.
Status FirstExchange::look() {
    auto head = head_or_empty(stream_, settings_.policy.name);
    if (!head) return tl::unexpected(head.error());
    head_ = *std::move(head);
    ledger_ = directory_.load().value_or(std::nullopt).value_or(Ledger{});
    return {};
}

// Each run of a link writes the head with a new token.
bool FirstExchange::has_link_started() const {
    return head_.token != backup_.token && head_.incarnation == ledger_.incarnation;
}

// A problem begins with its event, then its topic unless it is one of the whole link, and a colon.
bool FirstExchange::has_problem(const std::string& topic) const {
    return std::ranges::any_of(head_.report.problems, [&](std::string_view problem) {
        problem.remove_prefix(std::min(problem.find_first_of(" :"), problem.size()));
        return problem.starts_with(':') || problem.starts_with(' ' + printable_name(topic) + ':');
    });
}

bool FirstExchange::is_received(const Entry& entry) const {
    const auto received = ledger_.received.find(entry.topic);
    return received != ledger_.received.end() && received->second.sha256 == entry.sha256;
}

std::vector<std::string> FirstExchange::pending() const {
    std::set<std::string> topics;
    for (const Entry& entry : backup_.topics) {
        if (settings_.policy.sends(entry.topic) && awaits_restore(entry, ledger_))
            topics.insert(entry.topic);
    }
    // These two are pending until their problem is reported.
    for (const auto& [id, topic] : ledger_.unrestored)
        topics.insert(topic);
    for (const auto& [topic, leftover] : ledger_.leftovers.topics)
        topics.insert(topic);
    std::erase_if(topics, [this](const std::string& topic) { return has_problem(topic); });
    std::vector<std::string> names(topics.size());
    std::ranges::transform(topics, names.begin(), printable_name);
    for (const Entry& entry : from_site_) {
        if (!is_received(entry) && !has_problem(entry.topic))
            names.push_back(printable_name(entry.topic));
    }
    return names;
}

Status FirstExchange::await() {
    std::uint64_t bytes = 0;
    for (const auto* entries : {&backup_.topics, &from_site_}) {
        for (const Entry& entry : *entries)
            bytes += entry.size;
    }
    const std::chrono::seconds transfer{bytes / settings_.policy.max_rate};
    if (transfer > std::chrono::seconds{2}) {
        print(
            fmt::format("Waiting for up to {}, which takes about {}; the link also goes on after "
                        "Ctrl-C.\n",
                        rounded_size(bytes),
                        brief_duration(transfer)));
    }
    std::ignore = std::fflush(stdout);
    const MonoTime deadline = system_now().mono + std::chrono::seconds{30} + 2 * transfer;
    while (!(has_link_started() && pending().empty()) && system_now().mono < deadline) {
        std::this_thread::sleep_for(std::chrono::milliseconds{200});
        if (auto looked = look(); !looked) return looked;
    }
    if (!has_link_started())
        return fail(Errc::unavailable,
                    format_advice("the link has not reported; see '{ctl} status'"));
    print_restored();
    print_differences();
    for (const std::string& problem : head_.report.problems)
        print(fmt::format("Needs attention: {}\n", printable(problem, 1'200)));
    if (const auto names = pending(); !names.empty())
        print(fmt::format("Still to come: {}.\n", fmt::join(names, ", ")));
    return {};
}

void FirstExchange::print_restored() const {
    const Policy& policy = settings_.policy;
    const bool is_new = ledger_.incarnation != former_.incarnation;
    if (is_new && !ledger_.leftovers.name.empty())
        print(
            format_advice("This computer was {0}. Its topics from then are no longer served; "
                          "'{ctl} history TOPIC' lists them as versions.\n",
                          printable(ledger_.leftovers.name)));
    if (backup_.topics.empty())
        print(fmt::format("The server has no backup of {} yet.\n", policy.name));
    for (const Entry& entry : backup_.topics) {
        const auto own = ledger_.own.find(entry.topic);
        if (own == ledger_.own.end() || own->second.phase != OwnTopic::Phase::synced ||
            own->second.sha256 != entry.sha256 || !(is_new || awaits_restore(entry, former_)))
            continue;
        print(fmt::format(
            "Restored {} ({}).\n", printable_name(entry.topic), rounded_size(entry.size)));
    }
    for (const Entry& entry : from_site_) {
        if (is_received(entry))
            print(fmt::format("{} has the site's newest state.\n", printable_name(entry.topic)));
    }
}

// Between this computer, and the one that made the backup.
void FirstExchange::print_differences() const {
    const Policy& policy = settings_.policy;
    for (const Entry& entry : backup_.topics) {
        if (!policy.sends(entry.topic))
            print(fmt::format("The backup also has {}, which is not restored: 'send' lacks it.\n",
                              printable_name(entry.topic)));
    }
    for (const std::string& pattern : backup_.report.receive) {
        if (std::ranges::count(policy.receive.patterns, pattern) == 0)
            print(fmt::format("{} used to receive {}, which 'receive' now lacks.\n",
                              policy.name,
                              printable_name(pattern)));
    }
    const auto feed = control::feed(arguments_.daemon(settings_));
    if (!feed) return;
    std::string text = fmt::format("The topics are served in DDS domain {}", feed->domain);
    if (backup_.domain.value_or(feed->domain) != feed->domain)
        text += fmt::format(", but the backup is of domain {}", backup_.domain.value_or(0));
    const std::string wanted = ctl::callers_variable("ROS_DOMAIN_ID");
    if (!wanted.empty() && wanted != std::to_string(feed->domain))
        text +=
            format_advice(", but ROS_DOMAIN_ID is {0} here: run '{ctl} setup'", printable(wanted));
    print(text + ".\n");
}

}  // namespace durability::fleet
