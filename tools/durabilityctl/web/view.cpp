#include "durabilityctl/web/view.hpp"

#include "durabilityctl/views/status_view.hpp"
#include "durabilityctl/views/wear.hpp"
#include "durabilityctl/web/json.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

namespace durability::ctl {
namespace {

using Json = PageJson;

constexpr std::size_t most_page_events = 20;

std::string what_survives(const TopicStatus& topic, const ServiceStatus& status) {
    const Survival survival = survival_of(topic);
    if (survival == Survival::nothing)
        return "Nothing: without its publisher a late reader gets no message.";
    if (survival == Survival::node && topic.media.is_store_in_memory)
        return "The end of its node. Not a reboot: the store is in memory.";
    if (survival == Survival::node && topic.storage == StorageKind::disk)
        return "The end of its node. Not a reboot: writing it to the disk has failed.";
    const std::string command =
        topic.media.is_store_in_memory ? "" : keep_suggestion(topic.topic, topic.type);
    const std::string hint = command.empty() ? "" : " To keep it across reboots: " + command;
    if (survival == Survival::crash)
        return "A crash of its node. Not a clean exit, nor the end of its launch." + hint;
    if (survival == Survival::launch)
        return "The end of its node, while the launch runs. Not the end of the launch." + hint;
    if (survival == Survival::node)
        return "The end of its node. Not a reboot: it is kept in memory." + hint;
    return fmt::format("The end of its node, and a reboot: it is kept on disk, in {}.",
                       printable(status.store_directory));
}

std::string what_is_kept(const TopicStatus& topic) {
    std::string text = fmt::format(
        "{}, {}", counted(topic.retained_samples, "message"), rounded_size(topic.retained_bytes));
    if (topic.contract.history == ContractHistory::keep_all) return text;
    const bool is_shared = topic.contract.scope == ContractScope::topic;
    return text +
           fmt::format(": the newest {}of {}{}",
                       topic.contract.depth == 1 ? "" : fmt::format("{} ", topic.contract.depth),
                       is_shared ? "all publishers" : "each publisher",
                       topic.keyed ? " and instance" : "");
}

// One topic may be kept several times: for each type and partition.
Json group_json(const TopicStatus& topic, const ServiceStatus& status) {
    Json json;
    json["type"] = people_type(topic.type);
    Json partitions = Json::array();
    for (const std::string& partition : topic.partitions)
        partitions.push_back(printable(partition));
    json["partitions"] = std::move(partitions);
    json["survives"] = what_survives(topic, status);
    json["kept"] = what_is_kept(topic);
    json["disk_writes"] = disk_writes_text(topic);
    json["state"] = name(topic.state);
    json["state_text"] = state_label(topic.state, is_withheld(topic));
    json["is_trouble"] = is_trouble(topic.state);
    const bool is_unpublished = topic.state == TopicState::gone && topic.reason.empty();
    json["reason"] = is_unpublished ? "no node publishes it now" : printable(topic.reason, 400);
    json["withheld"] = is_withheld(topic) ? "" : withholding_reason(topic);
    // Names in the advice are quoted already; escaping or cutting it would change the command.
    json["cure"] = valid_utf8(advice_for(topic));
    return json;
}

Json groups_json(const ServiceStatus& status, const TopicId& id) {
    Json json = Json::array();
    for (const DomainStatus& domain : status.domains) {
        if (domain.domain != id.domain) continue;
        for (const auto* topics : {&domain.topics, &domain.not_kept}) {
            for (const TopicStatus& topic : *topics)
                if (topic.topic == id.topic) json.push_back(group_json(topic, status));
        }
    }
    return json;
}

// The latest ones about the topic.
Json events_json(const std::vector<control::EventText>& events, const std::string& topic) {
    std::deque<Json> latest;
    for (const auto& event : events) {
        if (event.topic != topic) continue;
        latest.push_back(
            {{"at_ms", event.wall_ns / 1'000'000}, {"name", event.name}, {"line", event.line}});
        if (latest.size() > most_page_events) latest.pop_front();
    }
    return latest;
}

Json visit_json(const Guid& guid, const Visit& visit) {
    Json json;
    json["id"] = to_string(guid);
    json["name"] = people_name(visit.owner, to_string(guid));
    json["host"] = printable(visit.owner.host);
    json["from_ms"] = time_json(visit.from);
    json["until_ms"] = time_json(visit.until);
    json["is_there"] = visit.is_there;
    return json;
}

Json publisher_json(const Guid& guid, const Visit& visit) {
    Json json = visit_json(guid, visit);
    const std::string end = describe_end(visit.owner);
    json["text"] = (end.empty() ? "" : end + "; ") + counted(visit.kept, "message") + " kept";
    return json;
}

Json late_reader_json(const Guid& guid, const Visit& visit) {
    const ReaderStatus& reader = visit.reader;
    Json json = visit_json(guid, visit);
    const std::string reason = printable(reader.reason, 400);
    const bool is_done =
        reader.state == "complete" || reader.state == "unconfirmed" || reader.state == "unserved";
    std::string text = fmt::format("got {} of {}", reader.sent, counted(reader.owed, "message"));
    if (reader.owed == 0) text = reason.empty() ? "missed nothing" : reason;
    for (const UnowedSamples& unowed : reader.not_owed)
        text += fmt::format("; {} {}", unowed.samples, printable(unowed.why));
    json["text"] = std::move(text);
    json["sent"] = reader.sent;
    json["state"] = is_done ? "" : printable(reader.state);
    json["reason"] = reader.owed == 0 || reader.state == "complete" ? "" : reason;
    json["cure"] = printable_advice(reader.cure);
    return json;
}

// With `only`, just what concerns that topic.
Json rescues_json(const std::vector<Rescue>& rescues, const TopicId* only = nullptr) {
    Json json = Json::array();
    for (const Rescue& rescue : rescues) {
        Json topics = Json::array();
        for (const RescuedTopic& topic : rescue.topics) {
            if (only != nullptr && (only->domain != rescue.domain || only->topic != topic.topic))
                continue;
            Json steps = Json::array();
            for (const auto& [purpose, command] : topic.steps)
                steps.push_back({{"purpose", purpose}, {"command", valid_utf8(command)}});
            topics.push_back({{"name", people_name(topic.topic)},
                              {"path", path_of({rescue.domain, topic.topic})},
                              {"text", topic.text},
                              {"steps", std::move(steps)}});
        }
        if (!topics.empty())
            json.push_back({{"node", rescue.node},
                            {"headline", rescue.headline},
                            {"topics", std::move(topics)}});
    }
    return json;
}

// Whether the daemon answers, and since when what is shown is old.
Json daemon_json(const Seen& seen) {
    Json json;
    json["trouble"] = printable(seen.trouble, 1'000);
    json["at_ms"] = time_json(seen.at);
    json["robot"] = seen.status.domains.empty() ? "" : printable(seen.status.domains.front().host);
    if (seen.status.version.empty()) return json;
    json["daemon"] = fmt::format("durabilityd {}, up {}",
                                 printable(seen.status.version),
                                 brief_duration(seen.status.uptime));
    return json;
}

}  // namespace

std::string path_of(const TopicId& id) {
    std::string path = std::to_string(id.domain) + '/';
    for (const char c : id.topic) {
        const bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                              (c >= '0' && c <= '9') ||
                              std::string_view("-._~/").find(c) != std::string_view::npos;
        if (is_plain) path += c;
        if (!is_plain) path += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
    return path;
}

std::optional<std::string> percent_decoded(std::string_view text) {
    const auto parts = split(text, "%");
    std::string decoded(parts.front());
    for (const std::string_view part : std::span(parts).subspan(1)) {
        const auto octet = parse_integer<std::uint8_t>(part.substr(0, 2), 16);
        if (!octet || part.size() < 2) return std::nullopt;
        decoded += static_cast<char>(*octet);
        decoded += part.substr(2);
    }
    return decoded;
}

std::optional<TopicId> parse_topic_path(std::string_view path) {
    const std::size_t slash = path.find('/');
    const auto domain = parse_integer<std::uint32_t>(path.substr(0, slash));
    const auto topic = slash == path.npos ? std::nullopt : percent_decoded(path.substr(slash + 1));
    if (!domain || !topic) return std::nullopt;
    return TopicId{*domain, *topic};
}

std::string overview_json(const Seen& seen) {
    const Overview& overview = seen.overview;
    Json json = daemon_json(seen);
    const bool is_met = !seen.status.version.empty();
    json["rescues"] = rescues_json(overview.rescues);
    json["headline"] = is_met ? overview.headline : "The daemon has not answered yet.";
    json["concerns"] = Json::array();
    for (const Concern& concern : overview.concerns)
        json["concerns"].push_back(
            {{"about", concern.about}, {"text", concern.text}, {"cure", concern.cure}});
    json["notes"] = overview.notes;
    for (const std::string& hint : {cover_hint(overview), keep_hint(overview)}) {
        if (!hint.empty()) json["notes"].push_back(hint);
    }
    json["topics"] = Json::array();
    for (const TopicLine& line : overview.topics) {
        json["topics"].push_back({{"path", path_of({line.domain, line.topic})},
                                  {"name", line.name},
                                  {"survives", name(line.survives)},
                                  {"kept", line.kept},
                                  {"size", line.size},
                                  {"publishers", line.publishers},
                                  {"late_readers", line.late_readers},
                                  {"state", line.state_text},
                                  {"unpublished", line.unpublished},
                                  {"is_trouble", is_trouble(line.state)}});
    }
    return text_of(json);
}

std::string topic_json(const Seen& seen, const TopicId& id) {
    Json json = daemon_json(seen);
    const bool several = seen.status.domains.size() > 1;
    json["name"] = people_name(id.topic) + (several ? fmt::format(" (domain {})", id.domain) : "");
    json["rescues"] = rescues_json(seen.overview.rescues, &id);
    json["now_ms"] = time_json(seen.asked);
    json["groups"] = groups_json(seen.status, id);
    json["publishers"] = Json::array();
    for (const auto& [guid, visit] : seen.attendance.publishers(id.domain, id.topic))
        json["publishers"].push_back(publisher_json(guid, visit));
    json["late_readers"] = Json::array();
    for (const auto& [guid, visit] : seen.attendance.late_readers(id.domain, id.topic))
        json["late_readers"].push_back(late_reader_json(guid, visit));
    json["looking_since_ms"] = time_json(seen.attendance.since());
    json["runs"] = Json::array();
    for (const auto& [from, until] : seen.attendance.runs())
        json["runs"].push_back({{"from_ms", time_json(from)}, {"until_ms", time_json(until)}});
    json["events"] = events_json(seen.events, id.topic);
    return text_of(json);
}

}  // namespace durability::ctl
