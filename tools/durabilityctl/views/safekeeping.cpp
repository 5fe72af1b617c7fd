#include "durabilityctl/views/safekeeping.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::ctl {
namespace {

bool has_topic_on_disk(const DomainStatus& domain) {
    return std::ranges::count(domain.topics, StorageKind::disk, &TopicStatus::storage) > 0;
}

// `verb` may have options. The domain is named only where there is a choice.
std::string command_in_domain(const ServiceStatus& status,
                              const DomainStatus& domain,
                              const std::string& verb,
                              const std::string& topic) {
    return ctl_command(
        verb + (status.domains.size() > 1 ? fmt::format(" -d {}", domain.domain) : ""),
        ros_topic_of_dds(topic).value_or(topic));
}

// Empty if the member has nothing to send.
std::string backup_text(const BackupStatus& backup) {
    if (backup.unsent.empty() && backup.sent_topics == 0) return {};
    const std::string age = backup.age ? ' ' + brief_duration(*backup.age) + " ago" : "";
    if (backup.unsent.empty()) return "Backed up" + age;
    if (!backup.age && backup.sent_topics == 0) return "Not backed up";
    return fmt::format("Last backup{}, {} unsent", age, counted(backup.unsent.size(), "topic"));
}

std::string site_text(const BackupStatus& backup) {
    const SiteTopics& site = backup.site;
    if (!backup.down_reason.empty()) return "fleet link down";
    if (site.count == 0) return {};
    if (site.count == 1)
        return people_name(site.only) + (site.outdated == 0 ? " current" : " outdated");
    if (site.outdated == 0) return fmt::format("{} site topics current", site.count);
    return fmt::format("{} of {} site topics outdated", site.outdated, site.count);
}

void add_backup_concerns(const ServiceStatus& status,
                         const DomainStatus& domain,
                         const BackupStatus& backup,
                         std::vector<Concern>& concerns) {
    for (const std::string& problem : backup.problems)
        concerns.push_back({"Fleet", printable(problem, 1'200), ""});
    if (backup.unsent.empty() || (backup.down_reason.empty() && !backup.is_overdue)) return;
    const std::string& first = backup.unsent.front();
    Concern concern{people_name(first), "", format_advice("see '{fleet} status'")};
    if (backup.unsent.size() > 1)
        concern.about += fmt::format(" and {} more", backup.unsent.size() - 1);
    concern.text = backup.down_reason.empty()
                       ? "the backup is stale: changes are long overdue at the fleet's server"
                       : "changes are not backed up, because the fleet link is down: " +
                             printable(backup.down_reason, 400);
    if (backup.is_silent) {
        concern.cure = "start durability-fleet; if this computer has left the fleet, run " +
                       cited(command_in_domain(status, domain, "dismiss", first));
    }
    concerns.push_back(std::move(concern));
}

// The bytes of a new state of the largest topic with versions, and of the state that it replaces.
std::uint64_t replacement_bytes(const DomainStatus& domain) {
    std::uint64_t largest = 0;
    for (const TopicStatus& topic : domain.topics) {
        if (topic.storage == StorageKind::disk &&
            topic.contract.history == ContractHistory::keep_last)
            largest = std::max(largest, topic.retained_bytes);
    }
    return 2 * largest;
}

std::optional<Concern> space_concern(const DomainStatus& domain) {
    if (!domain.disk_space || !has_topic_on_disk(domain)) return std::nullopt;
    const auto [free, reserve, quota_left] = *domain.disk_space;
    const std::uint64_t needed = replacement_bytes(domain);
    if (free - std::min(free, reserve) < std::max(reserve, needed)) {
        return Concern{"",
                       fmt::format("The store's disk is nearly full: {} free. Below {} "
                                   "(limits.reserve_disk), kept topics cannot grow.",
                                   rounded_size(free),
                                   rounded_size(reserve)),
                       "free space on that disk"};
    }
    if (2 * quota_left >= needed) return std::nullopt;
    return Concern{"",
                   fmt::format("Only {} of limits.total_bytes_disk is left in domain {}, which is "
                               "too little for a version of its largest topic.",
                               rounded_size(quota_left),
                               domain.domain),
                   "raise that limit, or purge topics that you do not need"};
}

Concern damage_concern(const ServiceStatus& status,
                       const DomainStatus& domain,
                       const DamagedVersion& version) {
    const std::string file = printable(version.file, 4'096);
    Concern concern{
        people_name(version.topic),
        fmt::format("{}version {} {}",
                    version.is_pinned ? "the pinned " : "",
                    version.number,
                    version.is_corrupt ? "is damaged, and cannot be used" : "cannot be read"),
        fmt::format("repair or delete {}, and restart the daemon", file)};
    if (version.is_corrupt && !version.topic.empty()) {
        concern.cure = fmt::format("pin another state if you need one; to delete this one: {} {}",
                                   command_in_domain(status, domain, "unpin", version.topic),
                                   version.number);
    }
    return concern;
}

}  // namespace

std::string safekeeping_line(const ServiceStatus& status) {
    std::vector<std::string> parts;
    std::string free;
    for (const DomainStatus& domain : status.domains) {
        if (domain.backup)
            parts.insert(parts.end(), {backup_text(*domain.backup), site_text(*domain.backup)});
        if (domain.disk_space && (domain.backup || has_topic_on_disk(domain)))
            free = rounded_size(domain.disk_space->free) + " free";
    }
    parts.push_back(free);
    std::erase(parts, "");
    if (parts.empty()) return {};
    return fmt::format("{}{}.",
                       fmt::join(parts, "; "),
                       parts.size() == 1 && !free.empty() ? " on the store's disk" : "");
}

std::vector<Concern> safekeeping_concerns(const ServiceStatus& status) {
    std::vector<Concern> concerns;
    bool has_warned_of_space = false;  // all domains share one disk
    for (const DomainStatus& domain : status.domains) {
        if (auto concern = has_warned_of_space ? std::nullopt : space_concern(domain)) {
            concerns.push_back(*std::move(concern));
            has_warned_of_space = true;
        }
        for (const DamagedVersion& version : domain.damaged_versions)
            concerns.push_back(damage_concern(status, domain, version));
        if (domain.backup) add_backup_concerns(status, domain, *domain.backup, concerns);
    }
    return concerns;
}

}  // namespace durability::ctl
