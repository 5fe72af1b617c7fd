#include "durabilityctl/commands/keep_versions.hpp"

#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/quoting.hpp"
#include "base/text.hpp"
#include "control/transfer_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace durability::ctl {
namespace {

// A pattern also selects maps that another rule keeps in memory.
std::set<std::string> versioned_maps(const DomainStatus& domain, const TopicSelector& topic) {
    std::set<std::string> names;
    for (const MapVersion& map : domain.map_versions) {
        const auto is_on_disk = [&](const TopicStatus& row) {
            return row.topic == map.topic && row.storage == StorageKind::disk;
        };
        if (topic.names(map.topic) ||
            (topic.matches(map.topic) && std::ranges::any_of(domain.topics, is_on_disk)))
            names.insert(map.topic);
    }
    return names;
}

}  // namespace

Result<std::string> await_versions(Arguments arguments, const TopicSelector& topic) {
    arguments.words.clear();
    const auto reply = ask_daemon<ServiceStatus>(
        arguments, {.command = control::Command::status, .topic = topic.only_topic()});
    if (!reply) return tl::unexpected(reply.error());
    std::string text;
    for (const DomainStatus& domain : reply->data.domains) {
        for (const std::string& map : versioned_maps(domain, topic)) {
            // The daemon answers when the versions have moved, or cannot.
            const auto history = control::history({socket_path(arguments), domain.domain}, map);
            if (!history) return tl::unexpected(history.error());
            if (history->domains.empty()) continue;
            const std::vector<TopicVersion>& versions = history->domains.front().versions;
            const std::string command = cited(command_for("history", map));
            if (std::ranges::any_of(versions, &TopicVersion::is_in_memory)) {
                return fail(Errc::io,
                            fmt::format("a version of {} is still in memory, and moves once the "
                                        "topic is on disk and the disk has space; {} shows when",
                                        people_name(map),
                                        command));
            }
            text += fmt::format("{} has {} in the store; see {}\n",
                                people_name(map),
                                counted(versions.size(), "version"),
                                command);
        }
    }
    return text;
}

}  // namespace durability::ctl
