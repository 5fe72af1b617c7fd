#include "fleet/protocol/head.hpp"

#include "fleet/protocol/entry_json.hpp"

#include "base/sha256.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace durability::fleet {
namespace {

// "version" is the oldest format whose readers can use the head, so that robots need not upgrade
// together. Format 2 adds provenance and version numbers. Its list "former" has the newest version
// of each topic, which is all that format 1 knows, and "older" has the rest.
constexpr std::uint64_t head_version = 1;
constexpr std::uint64_t head_format = 2;
constexpr std::size_t id_digits = 16;
// Leaves room to count on, and is exact in every JSON reader.
constexpr std::uint64_t largest_number = std::uint64_t{1} << 53U;

bool is_hex(std::string_view text, std::size_t digits) {
    return text.size() == digits && text.find_first_not_of("0123456789abcdef") == text.npos;
}

}  // namespace

Json entries_json(const std::vector<Entry>& entries) {
    Json list = Json::array();
    for (const Entry& entry : entries) {
        Json& item = list.emplace_back();
        item["topic"] = entry.topic;
        item["incarnation"] = entry.incarnation;
        item["slot"] = std::string(1, entry.slot);
        item["size"] = entry.size;
        item["sha256"] = entry.sha256;
        item["first_sequence"] = entry.first_sequence;
        item["last_sequence"] = entry.last_sequence;
        if (entry.number > 0) item["number"] = entry.number;
        if (entry.since > 0) item["since"] = entry.since;
        if (entry.stood) item["stood"] = *entry.stood;
        if (entry.provenance == Provenance{}) continue;
        item["content"] = entry.provenance.content;
        item["published"] = entry.provenance.published;
        item["source"] = entry.provenance.source;
    }
    return list;
}

// A list that is missing is an error, because an empty list of topics deletes them all.
bool read_entries(const Json& json, const char* key, std::vector<Entry>& entries) {
    if (!member_of(json, key).is_array()) return false;
    for (const Json& item : list_of(json, key)) {
        const std::string slot = text_of(item, "slot");
        if (slot.size() != 1 || slot[0] < 'a' || slot[0] > 'z') return false;
        Entry entry{
            text_of(item, "topic"),
            text_of(item, "incarnation"),
            slot[0],
            number_of(item, "size"),
            text_of(item, "sha256"),
            number_of(item, "first_sequence"),
            number_of(item, "last_sequence"),
            {text_of(item, "content"), number_of(item, "published"), text_of(item, "source")},
            number_of(item, "number")};
        if (!is_topic_name(entry.topic) || !is_hex(entry.incarnation, id_digits) ||
            !is_hex(entry.sha256, 64) || entry.size == 0 || entry.size > largest_state ||
            entry.number > largest_number || entry.provenance.published > largest_number)
            return false;
        entry.since = number_of(item, "since");
        if (item.contains("stood")) entry.stood = number_of(item, "stood");
        entries.push_back(std::move(entry));
    }
    return true;
}

namespace {

bool has_each_topic_once(const std::vector<Entry>& entries) {
    std::set<std::string_view> topics;
    for (const Entry& entry : entries)
        topics.insert(entry.topic);
    return topics.size() == entries.size();
}

// Otherwise emptying a spent place could destroy a state.
bool has_each_place_once(const Head& head) {
    std::set<std::string> places;
    for (const auto* entries : {&head.topics, &head.versions, &head.spent}) {
        for (const Entry& entry : *entries) {
            if (!places.insert(entry.incarnation + entry.slot + entry.topic).second) return false;
        }
    }
    return true;
}

bool read_versions(const Json& json, Head& head) {
    if (!read_entries(json, "former", head.versions) || !has_each_topic_once(head.versions))
        return false;
    if (json.contains("older") && !read_entries(json, "older", head.versions)) return false;
    head.last_number = number_of(json, "last_number");
    for (const Entry& version : head.versions)
        head.last_number = std::max(head.last_number, version.number);
    for (Entry& version : head.versions) {
        if (version.number == 0) version.number = ++head.last_number;
    }
    std::ranges::sort(head.versions, {}, &Entry::number);
    return head.last_number <= largest_number &&
           std::ranges::adjacent_find(head.versions, {}, &Entry::number) == head.versions.end();
}

// Returns the newest version of each topic, and the other versions.
std::pair<std::vector<Entry>, std::vector<Entry>> split_versions(const Head& head) {
    std::map<std::string_view, std::uint64_t> newest;
    for (const Entry& version : head.versions)
        newest[version.topic] = version.number;
    std::pair<std::vector<Entry>, std::vector<Entry>> lists;
    for (const Entry& version : head.versions)
        (newest[version.topic] == version.number ? lists.first : lists.second).push_back(version);
    return lists;
}

std::vector<std::string> texts_of(const Json& json, const char* key) {
    std::vector<std::string> texts;
    for (const Json& item : list_of(json, key)) {
        if (item.is_string()) texts.push_back(item.get<std::string>());
    }
    return texts;
}

}  // namespace

std::size_t Entry::size_of_part(std::size_t part) const {
    return std::min<std::uint64_t>(part_size, size - part * part_size);
}

const Entry* find_entry(const std::vector<Entry>& entries, std::string_view topic) {
    const auto found = std::ranges::find(entries, topic, &Entry::topic);
    return found == entries.end() ? nullptr : &*found;
}

std::vector<Entry> former_states(const Head& head) {
    return split_versions(head).first;
}

Buffer encode_head(const Head& head) {
    const auto [former, older] = split_versions(head);
    Json json;
    json["version"] = head_version;
    json["format"] = head_format;
    json["lineage"] = head.lineage;
    json["incarnation"] = head.incarnation;
    json["count"] = head.count;
    json["token"] = head.token;
    json["topics"] = entries_json(head.topics);
    json["former"] = entries_json(former);
    json["older"] = entries_json(older);
    json["last_number"] = head.last_number;
    if (head.domain) json["domain"] = *head.domain;
    json["spent"] = entries_json(head.spent);
    json["receive"] = head.report.receive;
    json["problems"] = head.report.problems;
    json["unsent_seconds"] = head.unsent_seconds;
    for (const auto& [topic, sha256] : head.report.received) {
        Json& item = json["received"].emplace_back();
        item["topic"] = topic;
        item["sha256"] = sha256;
    }
    const std::string text = to_text(json);
    return {text.begin(), text.end()};
}

Result<Head> parse_head(ByteView bytes) {
    if (bytes.size() > largest_head) return fail(Errc::corrupt, "the head is too large");
    const Json json = parse_json(bytes);
    const std::uint64_t version = number_of(json, "version");
    if (version == 0) return fail(Errc::corrupt, "the head is not JSON with a version");
    if (version > head_version) {
        return fail(Errc::version,
                    fmt::format("the head has version {}; upgrade durability-fleet", version));
    }
    Head head;
    head.lineage = text_of(json, "lineage");
    head.incarnation = text_of(json, "incarnation");
    head.count = number_of(json, "count");
    head.token = text_of(json, "token");
    if (!is_hex(head.lineage, id_digits) || !is_hex(head.incarnation, id_digits) ||
        !is_hex(head.token, id_digits) || head.count == 0 || head.count > largest_number)
        return fail(Errc::corrupt, "the head has no valid lineage, incarnation, count or token");
    if (!read_entries(json, "topics", head.topics) || !read_versions(json, head) ||
        !read_entries(json, "spent", head.spent) || head.topics.size() > most_topics ||
        !has_each_topic_once(head.topics) || !has_each_place_once(head))
        return fail(Errc::corrupt, "the head has an invalid list of topics");
    if (json.contains("domain")) head.domain = number_of(json, "domain");
    head.report.receive = texts_of(json, "receive");
    head.report.problems = texts_of(json, "problems");
    for (const Json& item : list_of(json, "received")) {
        Report::Received received{text_of(item, "topic"), text_of(item, "sha256")};
        if (is_hex(received.sha256, 64)) head.report.received.push_back(std::move(received));
    }
    head.unsent_seconds = std::min(number_of(json, "unsent_seconds"), largest_number);
    return head;
}

Buffer encode_rival_notice(const Head& refusing) {
    Json json;
    json["version"] = 1;
    json["owner"] = refusing.incarnation;
    const std::string text = to_text(json);
    return {text.begin(), text.end()};
}

bool is_rival_notice_for(ByteView bytes, const Head& head) {
    return text_of(parse_json(bytes), "owner") == head.incarnation;
}

bool is_member_name(std::string_view name) {
    return !name.empty() && name.size() <= 64 &&
           name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == name.npos;
}

bool is_topic_name(std::string_view topic) {
    return !topic.empty() && topic.size() <= longest_topic_name && is_utf8(topic) &&
           topic.find('\0') == topic.npos;
}

std::string to_id(std::uint64_t random) {
    return fmt::format("{:016x}", random);
}

std::string sha256_hex(ByteView bytes) {
    return to_hex(sha256(bytes));
}

std::string head_subject(std::string_view member) {
    return fmt::format("dur.{}.head", member);
}

std::string rival_subject(std::string_view member) {
    return fmt::format("dur.{}.rival", member);
}

// Topic names may contain blanks, dots and wildcards, which subjects may not.
std::string place_subject(std::string_view member, const Entry& entry) {
    const std::string topic = sha256_hex(bytes_of(entry.topic)).substr(0, 32);
    return fmt::format("dur.{}.{}.{}.{}.{}",
                       member,
                       entry.is_pinned ? "pins.part" : "part",
                       topic,
                       entry.incarnation,
                       entry.slot);
}

std::string part_subject(std::string_view member, const Entry& entry, std::size_t part) {
    return fmt::format("{}.{}", place_subject(member, entry), part);
}

}  // namespace durability::fleet
