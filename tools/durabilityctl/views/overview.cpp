#include "durabilityctl/views/overview.hpp"

#include "durabilityctl/formats/topic_selector.hpp"
#include "durabilityctl/views/safekeeping.hpp"
#include "durabilityctl/views/wear.hpp"

#include "base/advice.hpp"
#include "base/invariant.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/map_topics.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace durability::ctl {
namespace {

std::string line_name(const TopicStatus& topic, std::uint32_t domain, bool several_domains) {
    std::string text = people_name(topic.topic);
    std::vector<std::string> partitions;
    for (const std::string& partition : topic.partitions)
        partitions.push_back(printable(partition));
    if (!partitions.empty()) text += fmt::format(" [{}]", fmt::join(partitions, ","));
    if (several_domains) text += fmt::format(" (domain {})", domain);
    return text;
}

bool is_released_by_keep(const TopicStatus& topic) {
    return is_withheld(topic) && topic.availability == Availability::crash_cover;
}

// Whether the stored values would stay unserved however their publishers had ended.
bool is_unusable(Availability availability) {
    return availability == Availability::expired ||
           availability == Availability::clock_unverified ||
           availability == Availability::observed || availability == Availability::out_of_reach ||
           availability == Availability::no_readers;
}

TopicLine line_of(const TopicStatus& topic, std::uint32_t domain, std::string name) {
    TopicLine line;
    line.domain = domain;
    line.topic = topic.topic;
    line.name = std::move(name);
    line.survives = survival_of(topic);
    const bool is_kept = topic.state != TopicState::not_kept;
    line.kept = is_kept ? std::to_string(topic.retained_samples) : "-";
    line.size = is_kept ? rounded_size(topic.retained_bytes) : "-";
    line.publishers = topic.publishers;
    line.late_readers = topic.readers;
    line.state = topic.state;
    line.withheld = is_withheld(topic);
    line.state_text = state_label(topic.state, line.withheld);
    if (topic.state == TopicState::gone && topic.unpublished.count() >= 0)
        line.unpublished = brief_duration(topic.unpublished);
    line.reason = printable(topic.reason, 400);
    line.why_withheld = withholding_reason(topic);
    line.is_released_by_keep = is_released_by_keep(topic);
    line.keep_command = keep_suggestion(topic.topic, topic.type);
    line.is_uncovered = topic.is_uncovered;
    return line;
}

std::string headline_of(const std::vector<TopicLine>& topics) {
    if (topics.empty()) return "No latched topic has been seen yet.";
    // One that has several types has several lines.
    std::map<std::string_view, Survival> names;
    for (const TopicLine& line : topics) {
        Survival& best = names[line.name];
        best = std::max(best, line.survives);
    }
    // Each topic is counted once, under the most that it survives.
    constexpr std::array<std::pair<Survival, std::string_view>, 5> classes{
        {{Survival::reboot, "a reboot"},
         {Survival::node, "any node exit but no reboot"},
         {Survival::launch, "any node exit within a launch"},
         {Survival::crash, "only a node crash"},
         {Survival::nothing, "nothing"}}};
    std::vector<std::string> parts;
    for (const auto& kind : classes) {
        const auto count =
            std::ranges::count_if(names, [&](const auto& one) { return one.second == kind.first; });
        if (count > 0)
            parts.push_back(
                fmt::format("{} survive{} {}", count, count == 1 ? "s" : "", kind.second));
    }
    return fmt::format("{}: {}.", counted(names.size(), "latched topic"), fmt::join(parts, ", "));
}

// A reader that something should be done for. A VOLATILE one has asked for no history.
void add_unserved(const ReaderStatus& reader, std::vector<Concern>& concerns) {
    const bool is_stalled = reader.state == "stalled";
    if (!is_stalled && (reader.cure.empty() || reader.durability == DurabilityKind::volatile_))
        return;
    concerns.push_back({people_name(reader.topic),
                        fmt::format("{} {}: {}",
                                    people_name(reader.owner, to_string(reader.guid)),
                                    is_stalled ? "makes no progress" : "gets nothing",
                                    printable(reader.reason, 400)),
                        printable_advice(reader.cure)});
}

void add_network(const DomainStatus& domain, Overview& overview) {
    if (domain.participants == 0 && domain.hidden.empty()) {
        overview.notes.push_back(
            format_advice("Idle: the daemon sees no node in domain {0}. If one is running, '{ctl} "
                          "explain TOPIC' lists possible causes.",
                          domain.domain));
    }
    for (const DiscoveryServerStatus& server : domain.discovery_servers) {
        const std::string address = printable(server.address);
        if (server.connected) {
            overview.notes.push_back(
                fmt::format("Discovery server {} answers and has announced {}.",
                            address,
                            counted(server.participants, "participant")));
        } else {
            overview.concerns.push_back(
                {"",
                 fmt::format(
                     "Discovery server {} does not answer, so its new clients are not discovered.",
                     address),
                 "start the server, or correct network.discovery_servers and restart the daemon"});
        }
    }
    for (const OtherDaemonStatus& other : domain.other_daemons)
        overview.notes.push_back(
            fmt::format("The daemon on {} {}.", printable(other.host), describe(other.state)));
    if (domain.datagrams_dropped > 0) {
        overview.notes.push_back(
            fmt::format("Domain {} has dropped {} since the start, because a send buffer was full.",
                        domain.domain,
                        counted(domain.datagrams_dropped, "outgoing datagram")));
    }
}

// Of a topic that the rules leave out: what is stored of it from before.
TopicLine* stored_line(std::vector<TopicLine>& lines,
                       std::uint32_t domain,
                       const std::string& topic) {
    const auto found = std::ranges::find_if(lines, [&](const TopicLine& line) {
        return line.state == TopicState::stored && line.domain == domain && line.topic == topic;
    });
    return found == lines.end() ? nullptr : &*found;
}

void add_topics(const DomainStatus& domain, bool several, Overview& overview) {
    for (const auto* topics : {&domain.topics, &domain.not_kept}) {
        for (const TopicStatus& topic : *topics) {
            TopicLine* const stored = topic.state == TopicState::not_kept
                                          ? stored_line(overview.topics, domain.domain, topic.topic)
                                          : nullptr;
            if (stored != nullptr) {
                stored->publishers += topic.publishers;
                stored->late_readers += topic.readers;
                continue;
            }
            TopicLine line =
                line_of(topic, domain.domain, line_name(topic, domain.domain, several));
            if (is_trouble(line.state) || topic.is_missing)
                overview.concerns.push_back({line.name, line.reason, printable_advice(topic.cure)});
            if (auto concern = wear_concern(topic, line.name))
                overview.concerns.push_back(*std::move(concern));
            overview.topics.push_back(std::move(line));
        }
    }
}

}  // namespace

Survival survival_of(const TopicStatus& topic) {
    const bool is_served = topic.state != TopicState::not_kept &&
                           topic.state != TopicState::stored && topic.state != TopicState::failed;
    if (!is_served || topic.retained_samples == 0 || is_unusable(topic.availability))
        return Survival::nothing;
    if (topic.crash_cover) return topic.until_launch_ends ? Survival::launch : Survival::crash;
    if (topic.media.is_store_in_memory) return Survival::node;
    // What the disk refused waits in memory, and is served from there.
    const bool is_on_disk = topic.state != TopicState::degraded || topic.synced;
    return topic.storage == StorageKind::disk && is_on_disk ? Survival::reboot : Survival::node;
}

std::string_view name(Survival survival) {
    switch (survival) {
        case Survival::nothing:
            return "-";
        case Survival::crash:
            return "crash";
        case Survival::launch:
            return "launch";
        case Survival::node:
            return "node";
        case Survival::reboot:
            return "reboot";
    }
    return "?";
}

std::string withholding_reason(const TopicStatus& topic) {
    if (is_withheld(topic)) return printable(topic.reason, 400);
    return std::string(withholds_values(topic.availability) ? why_unavailable(topic.availability)
                                                            : "");
}

bool is_withheld(const TopicStatus& topic) {
    return topic.withheld && topic.state == TopicState::gone;
}

std::string_view state_label(TopicState state, bool withheld) {
    if (state != TopicState::gone) return durability::name(state);
    return withheld ? "withheld" : "kept, no publisher";
}

std::string keep_suggestion(const std::string& topic, const std::string& type) {
    if (!is_map(topic, type) || topic.find("robot_description") != std::string::npos) return {};
    return TopicSelector::exactly(topic).command("keep");
}

std::string advice_for(const TopicStatus& topic) {
    if (topic.cure.empty() && topic.availability == Availability::clock_unverified)
        return format_advice(
            "if the clock is wrong, set it; '{ctl} status --wide' shows whether it is "
            "synchronized");
    if (!is_released_by_keep(topic)) return topic.cure;
    const std::string command = keep_suggestion(topic.topic, topic.type);
    return command.empty() ? "" : fmt::format("run {} to serve it anyway", cited(command));
}

std::string people_name(const std::string& topic) {
    return printable(ros_topic_of_dds(topic).value_or(topic));
}

std::string people_type(const std::string& type) {
    return printable(ros_type_of_dds(type).value_or(type));
}

std::string people_name(const EndpointOwner& owner, const std::string& otherwise) {
    if (!owner.node.empty()) return printable(owner.node);
    return owner.program.empty() ? otherwise : printable(owner.program);
}

std::string last_heard(const EndpointOwner& owner) {
    if (!owner.end.empty()) return describe_end(owner);
    return owner.silence.count() < 0 ? "gone" : brief_duration(owner.silence) + " ago";
}

Concern restart_concern(const std::vector<std::string>& options) {
    invariant(!options.empty(), "a pending restart has a cause");
    return {"",
            fmt::format("The daemon needs a restart to apply a change of {}.",
                        printable(fmt::format("{}", fmt::join(options, ", ")), 1'000)),
            format_advice("{restart}")};
}

bool has_store_in_memory(const ServiceStatus& status) {
    return std::ranges::any_of(
        status.domains, [](const DomainStatus& domain) { return domain.media.is_store_in_memory; });
}

Concern store_in_memory_concern(const ServiceStatus& status) {
    return {"",
            fmt::format("The store {} is in memory (a tmpfs, or an overlay on one), so a reboot "
                        "loses all that is written to it.",
                        printable(status.store_directory, 4'096)),
            "mount a disk there, or set store.directory to a directory on a disk, and restart the "
            "daemon"};
}

Overview overview_of(const ServiceStatus& status) {
    Overview overview;
    overview.is_store_in_memory = has_store_in_memory(status);
    if (overview.is_store_in_memory) overview.concerns.push_back(store_in_memory_concern(status));
    if (!status.restart_pending.empty())
        overview.concerns.push_back(restart_concern(status.restart_pending));
    if (!status.config_in_force) {
        overview.concerns.push_back(
            {"",
             "The last reload failed, and the previous configuration stays in effect.",
             format_advice("'{ctl} reload' prints the error")});
    }
    if (std::string line = safekeeping_line(status); !line.empty())
        overview.notes.push_back(std::move(line));
    for (const DomainStatus& domain : status.domains)
        add_network(domain, overview);
    if (status.log_lines_dropped > 0) {
        overview.notes.push_back(fmt::format(
            "The daemon has dropped {} since the start, because the log did not keep up.",
            counted(status.log_lines_dropped, "log line")));
    }
    const bool several = status.domains.size() > 1;
    for (const DomainStatus& domain : status.domains) {
        add_topics(domain, several, overview);
        for (const ReaderStatus& reader : domain.readers)
            add_unserved(reader, overview.concerns);
        for (const auto& [topic, text, cure] : domain.concerns)
            overview.concerns.push_back(
                {people_name(topic), printable(text, 1'000), printable_advice(cure)});
        for (const std::string& sentence : domain.hidden)
            overview.concerns.push_back({"", printable(sentence, 1'000), ""});
        for (const std::string& sentence : domain.missed_names)
            overview.concerns.push_back({"", printable(sentence, 1'000), ""});
    }
    std::ranges::move(safekeeping_concerns(status), std::back_inserter(overview.concerns));
    std::ranges::stable_sort(overview.topics, {}, &TopicLine::name);
    overview.headline = headline_of(overview.topics);
    overview.rescues = rescues_of(status);
    return overview;
}

}  // namespace durability::ctl
