// A domain's disk space, damaged versions and backup, and the fleet link's report, both ways.
#include "control/rows.hpp"

namespace durability::control {
namespace {

using TextList = std::vector<std::string>;

// A fraction may be too large for any integer.
std::uint64_t count_in(const Json& json, const char* key) {
    const auto found = json.find(key);
    return found != json.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

void put_site_topics(Json& json, const SiteTopics& site) {
    json["site_topics"] = site.count;
    json["outdated_topics"] = site.outdated;
    put_if_any(json, "site_topic", site.only);
}

SiteTopics read_site_topics(const Json& json) {
    return {count_in(json, "site_topics"),
            count_in(json, "outdated_topics"),
            get_name(json, "site_topic")};
}

Json backup_json(const BackupStatus& backup) {
    Json json;
    json["link"] = backup.is_silent ? "silent" : (backup.down_reason.empty() ? "up" : "down");
    put_if_any(json, "reason", backup.down_reason);
    json["sent_topics"] = backup.sent_topics;
    json["unsent"] = Json::array();
    for (const std::string& topic : backup.unsent)
        put_name(json["unsent"].emplace_back(), "topic", topic);
    if (backup.age) json["age_ns"] = backup.age->count();
    json["overdue"] = backup.is_overdue;
    put_site_topics(json, backup.site);
    json["problems"] = backup.problems;
    return json;
}

BackupStatus read_backup(const Json& json) {
    BackupStatus backup{.down_reason = get_name(json, "reason"),
                        .is_silent = get_name(json, "link") == "silent",
                        .sent_topics = count_in(json, "sent_topics"),
                        .is_overdue = json.value("overdue", false),
                        .site = read_site_topics(json),
                        .problems = json.value("problems", TextList())};
    for (const Json& row : json.value("unsent", Json::array()))
        backup.unsent.push_back(get_name(row, "topic"));
    if (json.contains("age_ns"))
        backup.age = Duration{static_cast<Duration::rep>(count_in(json, "age_ns"))};
    return backup;
}

}  // namespace

void put_health(Json& json, const DomainStatus& domain) {
    if (domain.disk_space) {
        json["free_bytes"] = domain.disk_space->free;
        json["reserve_bytes"] = domain.disk_space->reserve;
        json["quota_left_bytes"] = domain.disk_space->quota_left;
    }
    for (const DamagedVersion& version : domain.damaged_versions) {
        Json& row = json["damaged_versions"].emplace_back();
        put_name(row, "topic", version.topic);
        row["number"] = version.number;
        put_name(row, "file", version.file);
        row["pinned"] = version.is_pinned;
        row["corrupt"] = version.is_corrupt;
    }
    if (domain.backup) json["backup"] = backup_json(*domain.backup);
}

void read_health(const Json& json, DomainStatus& domain) {
    if (json.contains("free_bytes")) {
        domain.disk_space = {count_in(json, "free_bytes"),
                             count_in(json, "reserve_bytes"),
                             count_in(json, "quota_left_bytes")};
    }
    for (const Json& row : json.value("damaged_versions", Json::array())) {
        domain.damaged_versions.push_back({get_name(row, "topic"),
                                           count_in(row, "number"),
                                           get_name(row, "file"),
                                           row.value("pinned", false),
                                           row.value("corrupt", false)});
    }
    if (json.contains("backup")) domain.backup = read_backup(json.at("backup"));
}

Json backup_report_json(const BackupReport& report) {
    Json json;
    put_if_any(json, "reason", report.down_reason);
    json["sent"] = report.sent;
    json["overdue"] = report.is_overdue;
    put_site_topics(json, report.site);
    json["problems"] = report.problems;
    return json;
}

std::optional<BackupReport> read_backup_report(const Json& json) {
    try {
        return BackupReport{get_name(json, "reason"),
                            json.value("sent", TextList()),
                            json.value("overdue", false),
                            read_site_topics(json),
                            json.value("problems", TextList())};
    } catch (const Json::exception&) {
        return std::nullopt;
    }
}

}  // namespace durability::control
