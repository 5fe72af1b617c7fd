#include "durabilityctl/views/rescues.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/topic_selector.hpp"
#include "durabilityctl/views/history_view.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/terminal.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"
#include "model/map_topics.hpp"
#include "model/ros_names.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace durability::ctl {
namespace {

// A map on disk needs no action, so it is news only for a while.
constexpr Duration news_period = std::chrono::hours{1};

constexpr const char* export_purpose = "To export it for Nav2";

// Whether a node has exited with a map that may exist in no file. A map server's came from one.
bool may_be_unsaved(const WriterStatus& writer, const TopicStatus& topic) {
    return writer.owner.end == "exit" && topic.publishers == 0 &&
           topic.type == wire::occupancy_grid_type && topic.topic.ends_with("/map") &&
           !writer.owner.node.ends_with("map_server") &&
           (writer.is_served || !writer.withheld.empty()) &&
           (topic.storage == StorageKind::memory || writer.owner.ended <= news_period);
}

class RescueFinder {
  public:
    RescueFinder(const DomainStatus& domain, bool names_domain, std::vector<Rescue>& rescues)
        : domain_(domain), names_domain_(names_domain), rescues_(rescues) {}

    void add_writers() {
        std::vector<const WriterStatus*> ended;
        for (const WriterStatus& writer : domain_.writers) {
            if (writer.owner.ended.count() >= 0 && writer.retained_samples > 0)
                ended.push_back(&writer);
        }
        std::ranges::stable_sort(
            ended, {}, [](const WriterStatus* one) { return one->owner.ended; });
        for (const WriterStatus* const writer : ended) {
            const auto topic = std::ranges::find_if(domain_.topics, [&](const TopicStatus& one) {
                return one.topic == writer->topic && one.type == writer->type;
            });
            if (topic != domain_.topics.end()) add_writer(*writer, *topic);
        }
    }

    // After several crashes, the largest version is the likeliest to be the good map.
    void add_versions() {
        std::map<std::string, const MapVersion*> largest;
        std::set<std::string> handled;  // an operator has chosen a map since these versions
        for (const MapVersion& map : domain_.map_versions) {
            const TopicVersion& version = map.version;
            if (version.is_current || map.is_replaced_by_put) handled.insert(map.topic);
            if (!version.is_of_crash || handled.contains(map.topic) ||
                keep_suggestion(map.topic, map.type).empty() ||
                (!version.is_in_memory &&
                 (version.is_pinned || std::chrono::abs(map.age) > news_period)))
                continue;
            const MapVersion*& best = largest[map.topic];
            if (best == nullptr || version.payload_bytes > best->version.payload_bytes) best = &map;
        }
        for (const auto& [topic, map] : largest)
            add_version(*map);
    }

  private:
    void add_writer(const WriterStatus& writer, const TopicStatus& topic) {
        const std::string keep = keep_suggestion(topic.topic, topic.type);
        const bool has_crashed = writer.owner.end == "crash" || writer.owner.end == "lost";
        // A log or a table of plain DDS outlives its writers as a matter of course.
        const bool stands_in =
            writer.is_served && (has_crashed || topic.crash_cover) &&
            (topic.crash_cover || (topic.publishers == 0 && ros_topic_of_dds(topic.topic)));
        const bool is_last_map =
            !keep.empty() && survival_of(topic) != Survival::nothing && is_last(writer);
        const bool can_be_saved = has_crashed ? topic.crash_cover && !writer.withheld.empty()
                                              : may_be_unsaved(writer, topic);
        if (!stands_in && !(is_last_map && can_be_saved)) return;
        RescuedTopic rescued{topic.topic,
                             fmt::format("({}) {}.",
                                         rounded_size(writer.retained_bytes),
                                         writer.is_served ? "is served in its place"
                                                          : "is stored, but not served: " +
                                                                printable(writer.withheld, 400))};
        rescued.is_map = !keep.empty();
        if (is_last_map && topic.type == wire::occupancy_grid_type)
            rescued.steps.push_back(
                {export_purpose, command("export --map rescued --topic", topic.topic)});
        if (rescued.is_map && (topic.crash_cover || topic.storage == StorageKind::memory)) {
            rescued.steps.push_back({"To save it", keep});
        } else if (has_earlier_map(topic.topic)) {
            rescued.steps.push_back(
                {"To go back to the map before", command("rollback", topic.topic)});
        }
        rescued.steps.push_back(
            {topic.is_sent_to_fleet ? "To drop it, also on the fleet's server" : "To drop it",
             is_alone(writer, topic) ? command("purge", topic.topic)
                                     : purge_of(writer.guid, topic.topic)});
        add(people_name(writer.owner, to_string(writer.guid)),
            describe_end(writer.owner),
            std::move(rescued));
    }

    void add_version(const MapVersion& map) {
        const TopicVersion& version = map.version;
        RescuedTopic rescued{map.topic,
                             fmt::format("from before the crash ({}) is version {}{}.",
                                         rounded_size(version.payload_bytes),
                                         version.number,
                                         version.is_in_memory ? ", until the reboot" : "")};
        rescued.is_map = true;
        if (map.type == wire::occupancy_grid_type)
            rescued.steps.push_back(
                {export_purpose,
                 command(fmt::format("export --map rescued --version {} --topic", version.number),
                         map.topic)});
        if (version.is_in_memory) {
            rescued.steps.push_back({"To save it", keep_suggestion(map.topic, map.type)});
        } else {
            rescued.steps.push_back(
                {"To serve it, stop the publisher and run",
                 fmt::format("{} {}", command("rollback", map.topic), version.number)});
        }
        if (map.writer) rescued.steps.push_back({"To drop it", purge_of(*map.writer, map.topic)});
        if (std::ranges::count(domain_.map_versions, map.topic, &MapVersion::topic) > 1)
            rescued.steps.push_back({"To list all versions", command("history", map.topic)});
        add(sources_text(version), "crashed, and its map was replaced", std::move(rescued));
    }

    [[nodiscard]] bool has_earlier_map(const std::string& topic) const {
        return std::ranges::any_of(domain_.map_versions, [&](const MapVersion& map) {
            return map.topic == topic && !map.version.is_current && !map.version.is_damaged;
        });
    }

    void add(const std::string& node, const std::string& end, RescuedTopic topic) {
        auto rescue = std::ranges::find_if(rescues_, [&](const Rescue& one) {
            return one.domain == domain_.domain && one.node == node;
        });
        if (rescue == rescues_.end()) {
            const std::string where =
                names_domain_ ? fmt::format(" (domain {})", domain_.domain) : "";
            rescue = rescues_.insert(
                rescue, Rescue{domain_.domain, node, fmt::format("{}{} {}.", node, where, end)});
        }
        rescue->topics.push_back(std::move(topic));
    }

    // Whether no other publisher of a stored sample has outlived the writer.
    [[nodiscard]] bool is_last(const WriterStatus& writer) const {
        return std::ranges::none_of(domain_.writers, [&](const WriterStatus& other) {
            return other.topic == writer.topic && other.retained_samples > 0 &&
                   other.owner.ended < writer.owner.ended;
        });
    }

    // Whether a purge of the whole topic deletes nothing else. Only maps have their versions
    // listed.
    [[nodiscard]] bool is_alone(const WriterStatus& writer, const TopicStatus& topic) const {
        const auto has_samples = [&](const WriterStatus& one) {
            return one.topic == writer.topic && one.retained_samples > 0;
        };
        return (topic.storage == StorageKind::memory || is_map(topic.topic, topic.type)) &&
               std::ranges::count_if(domain_.writers, has_samples) == 1 &&
               std::ranges::count(domain_.map_versions, topic.topic, &MapVersion::topic) == 0;
    }

    [[nodiscard]] std::string purge_of(const Guid& writer, const std::string& topic) const {
        return command("purge --writer " + to_string(writer), topic);
    }

    [[nodiscard]] std::string command(const std::string& words, const std::string& topic) const {
        return TopicSelector::exactly(topic).command(
            names_domain_ ? fmt::format("--domain {} {}", domain_.domain, words) : words);
    }

    const DomainStatus& domain_;
    bool names_domain_;
    std::vector<Rescue>& rescues_;
};

std::string rescue_text(const Rescue& rescue) {
    constexpr std::size_t most_topics = 4;
    std::string text;
    for (const std::string& line : lines_of(wrapped(rescue.headline)))
        text += coloured(line, Colour::bold) + "\n";
    for (std::size_t i = 0; i < std::min(most_topics, rescue.topics.size()); ++i) {
        const RescuedTopic& topic = rescue.topics[i];
        text += wrapped(fmt::format("{} {}", people_name(topic.topic), topic.text), 2);
        for (const auto& [purpose, command] : topic.steps)
            text += wrapped(fmt::format("{}: {}", purpose, command), 4);
    }
    if (rescue.topics.size() > most_topics)
        text +=
            fmt::format("  and {}\n", counted(rescue.topics.size() - most_topics, "more topic"));
    return text;
}

}  // namespace

std::vector<Rescue> rescues_of(const ServiceStatus& status, bool names_domain) {
    std::vector<Rescue> rescues;
    for (const DomainStatus& domain : status.domains) {
        RescueFinder finder(domain, status.domains.size() > 1 || names_domain, rescues);
        finder.add_writers();
        finder.add_versions();
    }
    for (Rescue& rescue : rescues)
        std::ranges::stable_sort(rescue.topics, {}, [](const RescuedTopic& one) {
            return std::pair(!one.is_map, one.topic);
        });
    std::ranges::stable_sort(
        rescues, std::greater{}, [](const Rescue& one) { return one.topics.front().is_map; });
    return rescues;
}

std::string rescues_text(const std::vector<Rescue>& rescues) {
    constexpr std::size_t most_nodes = 3;
    std::string text;
    for (std::size_t i = 0; i < std::min(most_nodes, rescues.size()); ++i)
        text += rescue_text(rescues[i]) + "\n";
    if (rescues.size() > most_nodes)
        text += format_advice(
            "And {0}: see '{ctl} writers'.\n"
            "\n",
            counted(rescues.size() - most_nodes, "more node"));
    return text;
}

}  // namespace durability::ctl
