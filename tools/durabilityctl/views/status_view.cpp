#include "durabilityctl/views/status_view.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/views/rates.hpp"
#include "durabilityctl/views/terminal.hpp"
#include "durabilityctl/views/wear.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace durability::ctl {
namespace {

constexpr std::size_t most_events = 5;
constexpr std::size_t most_concerns = 5;

struct Sum {
    std::uint64_t samples{0};
    std::uint64_t bytes{0};
    std::uint64_t files{0};
    std::uint64_t stored{0};
    std::uint64_t replayed{0};
    std::uint64_t waiting{0};
    std::size_t retired{0};
};

Sum sum(const DomainStatus& domain) {
    Sum all;
    for (const TopicStatus& topic : domain.topics) {
        all.samples += topic.retained_samples;
        all.bytes += topic.retained_bytes;
        all.files += topic.disk_bytes;
        all.stored += topic.stored;
        all.replayed += topic.replayed;
    }
    for (const WriterStatus& writer : domain.writers) {
        if (writer.retired) ++all.retired;
        all.waiting += unsynced(writer);
    }
    all.waiting = std::max(all.waiting, domain.unsynced);
    return all;
}

// "12.0 stored and 0.0 replayed a second"
std::string rates_text(const Sum& before, const Sum& now, std::optional<double> seconds) {
    const auto rate = [&](std::uint64_t from, std::uint64_t to) {
        return rate_text(seconds && *seconds > 0 ? std::optional(per_second(from, to, *seconds))
                                                 : std::nullopt);
    };
    return fmt::format("{} stored and {} replayed per second",
                       rate(before.stored, now.stored),
                       rate(before.replayed, now.replayed));
}

std::string domain_text(const DomainStatus& domain,
                        const Sum& before,
                        std::optional<double> seconds,
                        bool since_start) {
    const Sum all = sum(domain);
    std::string text = fmt::format(
        "domain {}: {}, {} ({} retired), {}, {}\n"
        "          {} kept, {} of payload, {} in files\n"
        "          {}{}\n"
        "          {} received and not yet synced\n",
        domain.domain,
        counted(domain.topics.size(), "topic"),
        counted(domain.writers.size(), "writer"),
        all.retired,
        counted(domain.readers.size(), "reader"),
        counted(domain.participants, "remote participant"),
        counted(all.samples, "sample"),
        rounded_size(all.bytes),
        rounded_size(all.files),
        rates_text(before, all, seconds),
        since_start ? ", since the start" : "",
        counted(all.waiting, "sample"));
    for (const TopicStatus& topic : domain.topics) {
        if (topic.disk_written_per_day == 0) continue;
        text += fmt::format(
            "          {} writes {}\n", people_name(topic.topic), disk_writes_text(topic));
    }
    return text + fmt::format("          reached at {}\n", fmt::join(domain.addresses, ", "));
}

std::string clock_line(const ServiceStatus& status) {
    const std::string clock = status.domains.empty() ? "" : status.domains.front().clock;
    if (clock == "unsynchronized")
        return "clock not synchronized: run a time service; chrony needs rtcsync in chrony.conf\n";
    if (clock == "unknown")
        return "clock not confirmed by systemd-timesyncd or chrony; another time service must\n"
               "          create /run/durabilityd-clock/synchronized\n";
    return clock == "synchronized" ? "clock synchronized\n" : "";
}

std::string sync_text(const ServiceStatus& status) {
    switch (status.sync) {
        case SyncPolicy::commit:
            return "commit";
        case SyncPolicy::interval:
            return "interval " + format_duration(status.sync_interval);
        case SyncPolicy::none:
            return "none";
    }
    return "?";
}

const DomainStatus* find(const ServiceStatus* status, std::uint32_t domain) {
    if (status == nullptr) return nullptr;
    const auto found = std::find_if(
        status->domains.begin(), status->domains.end(), [domain](const DomainStatus& one) {
            return one.domain == domain;
        });
    return found == status->domains.end() ? nullptr : &*found;
}

// One paragraph for each reason, because a robot that was shut down has all its topics withheld.
std::string withheld_text(const std::vector<TopicLine>& topics) {
    std::map<std::string, std::set<std::string>> topics_by_reason;
    std::map<std::string, std::string> command_by_reason;
    for (const TopicLine& line : topics) {
        if (line.withheld || !line.why_withheld.empty())
            topics_by_reason[line.why_withheld].insert(line.topic);
        if (line.is_released_by_keep && !line.keep_command.empty())
            command_by_reason.emplace(line.why_withheld, line.keep_command);
    }
    std::string text;
    for (const auto& [reason, names] : topics_by_reason) {
        std::vector<std::string> shown;
        const std::string& command = command_by_reason[reason];
        for (const std::string& topic : names)
            shown.push_back(people_name(topic));
        text += "\n" + wrapped(fmt::format("Withheld ({}): {}", fmt::join(shown, ", "), reason), 0);
        if (!command.empty()) text += wrapped("To serve a topic anyway: " + command);
    }
    return text;
}

// `is_narrow` shortens the longest state, "kept, no publisher".
Table topics_table(const std::vector<TopicLine>& topics, bool is_narrow) {
    Table table({{"NAME"},
                 {"KEPT", Align::right},
                 {"SIZE", Align::right},
                 {"SURVIVES"},
                 {"PUBLISHERS", Align::right},
                 {"READERS", Align::right},
                 {"STATE"}});
    for (const TopicLine& line : topics) {
        const std::string topic = people_name(line.topic);
        const bool is_shortened = is_narrow && line.state == TopicState::gone && !line.withheld;
        table.add(
            {topic,
             line.kept,
             line.size,
             std::string(name(line.survives)),
             line.unpublished.empty() ? std::to_string(line.publishers)
                                      : fmt::format("{} ({})", line.publishers, line.unpublished),
             std::to_string(line.late_readers),
             is_shortened ? "no publisher" : line.state_text},
            is_trouble(line.state) ? Colour::red : Colour::none);
        table.add_qualifier(line.name.substr(topic.size()));
    }
    return table;
}

}  // namespace

std::string topics_text(const std::vector<TopicLine>& topics) {
    if (topics.empty()) return "";
    const bool is_narrow = topics_table(topics, false).natural_width() > screen_width;
    return topics_table(topics, is_narrow).to_text(screen_width);
}

std::string cover_hint(const Overview& overview) {
    if (std::ranges::none_of(overview.topics, &TopicLine::is_uncovered)) return {};
    return format_advice(
        "By default only descriptions are covered, such as maps. If another topic's old value is "
        "safe: {ctl} keep --after-crash TOPIC");
}

std::string keep_hint(const Overview& overview) {
    const auto at_risk = std::ranges::find_if(overview.topics, [](const TopicLine& line) {
        return line.name.starts_with('/') &&
               (line.survives == Survival::node || line.survives == Survival::crash) &&
               !line.withheld && !is_trouble(line.state) && !line.keep_command.empty();
    });
    if (at_risk == overview.topics.end() || overview.is_store_in_memory) return {};
    return "To keep a topic across reboots: " + at_risk->keep_command;
}

std::string overview_text(const Overview& overview) {
    std::string text = rescues_text(overview.rescues);
    for (const std::string& line : lines_of(wrapped(overview.headline)))
        text += coloured(line, Colour::bold) + "\n";
    const std::size_t shown = std::min(most_concerns, overview.concerns.size());
    if (shown > 0) text += "\n" + coloured("Needs attention", Colour::red) + "\n";
    for (std::size_t i = 0; i < shown; ++i) {
        const Concern& concern = overview.concerns[i];
        text += wrapped((concern.about.empty() ? "" : concern.about + ": ") + concern.text, 2);
        if (!concern.cure.empty()) text += wrapped("To do: " + concern.cure, 4);
    }
    if (shown < overview.concerns.size())
        text += fmt::format("  and {} more\n", overview.concerns.size() - shown);
    if (!overview.topics.empty()) text += "\n" + topics_text(overview.topics);
    text += withheld_text(overview.topics);
    if (const std::string hint = cover_hint(overview); !hint.empty()) text += "\n" + wrapped(hint);
    if (!overview.notes.empty()) text += "\n";
    for (const std::string& note : overview.notes)
        text += wrapped(note);
    const std::string hint = keep_hint(overview);
    return hint.empty() ? text : text + "\n" + wrapped(hint);
}

std::string details_text(const ServiceStatus* before,
                         const ServiceStatus& now,
                         const std::vector<control::EventText>& events) {
    std::string text = fmt::format(
        "{}, pid {}, up {}\nstore {}, runtime {}, sync {}\n"
        "lease {}: a restart within it goes unnoticed\n",
        coloured(fmt::format("durabilityd {}", printable(now.version)), Colour::bold),
        now.pid,
        human_duration(now.uptime),
        printable(now.store_directory),
        printable(now.runtime_directory),
        sync_text(now),
        format_duration(now.network_lease));
    text += clock_line(now);
    const auto between = before == nullptr ? std::nullopt : seconds_between(*before, now);
    for (const DomainStatus& domain : now.domains) {
        const DomainStatus* const was = between ? find(before, domain.domain) : nullptr;
        const bool since_start = was == nullptr;
        text +=
            domain_text(domain,
                        since_start ? Sum{} : sum(*was),
                        since_start ? std::chrono::duration<double>(now.uptime).count() : between,
                        since_start);
    }
    if (!events.empty()) text += "latest events:\n";
    const std::size_t first = events.size() > most_events ? events.size() - most_events : 0;
    for (std::size_t i = first; i < events.size(); ++i)
        text += "  " + event_text(events[i].wall_ns, events[i].severity, events[i].line) + "\n";
    return text;
}

}  // namespace durability::ctl
