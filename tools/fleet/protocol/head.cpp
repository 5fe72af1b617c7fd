#include "fleet/protocol/head.hpp"

#include "fleet/protocol/document.hpp"

#include "base/sha256.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace durability::fleet {
namespace {

// "version" is the oldest format whose readers can use the head.
// Format 2 adds provenance and version numbers. Its list "former" has the newest version
// of each topic, which is all that format 1 knows, and "older" has the rest.
constexpr std::uint64_t head_version = 1;
constexpr std::uint64_t head_format = 2;
constexpr std::size_t id_digits = 16;
// Leaves room to count on, and is exact in every JSON reader.
constexpr std::uint64_t largest_number = std::uint64_t{1} << 53U;

bool is_hex(std::string_view text, std::size_t digits) {
    return text.size() == digits && is_lower_hex(text);
}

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

// Numbers the versions of format 1, and sorts all. False if a number is repeated or too large.
bool number_versions(Head& head) {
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

}  // namespace

void fields(const Visitor& v, Entry& entry) {
    v.field("topic", entry.topic);
    v.field("incarnation", entry.incarnation);
    std::string slot(1, entry.slot);
    v.assume(slot, {});
    v.field("slot", slot);
    v.check(slot.size() == 1 && slot[0] >= 'a' && slot[0] <= 'z', "invalid slot");
    entry.slot = slot[0];
    v.field("size", entry.size);
    v.field("sha256", entry.sha256);
    v.field("first_sequence", entry.first_sequence);
    v.field("last_sequence", entry.last_sequence);
    v.optional("number", entry.number);
    v.optional("since", entry.since);
    v.optional("stood", entry.stood);
    if (v.is_reading() || entry.provenance != Provenance{}) {
        v.field("content", entry.provenance.content);
        v.field("published", entry.provenance.published);
        v.field("source", entry.provenance.source);
    }
    v.check(is_topic_name(entry.topic) && is_hex(entry.incarnation, id_digits) &&
                is_hex(entry.sha256, 64) && entry.size > 0 && entry.size <= largest_state &&
                entry.number <= largest_number && entry.provenance.published <= largest_number,
            "invalid entry");
}

static void fields(const Visitor& v, Report::Received& received) {
    v.field("topic", received.topic);
    v.field("sha256", received.sha256);
}

static void fields(const Visitor& v, Head& head) {
    v.output("version", head_version);
    v.output("format", head_format);
    v.field("lineage", head.lineage);
    v.field("incarnation", head.incarnation);
    v.field("count", head.count);
    v.field("token", head.token);
    v.required("topics", head.topics, strict_list);
    auto [former, older] = split_versions(head);
    v.required("former", former, strict_list);
    v.check(has_each_topic_once(former), "a topic has two newest versions");
    v.field("older", older, strict_list);
    head.versions = std::move(former);
    head.versions.insert(head.versions.end(), older.begin(), older.end());
    v.field("last_number", head.last_number);
    v.optional("domain", head.domain);
    v.required("spent", head.spent, strict_list);
    v.field("receive", head.report.receive, strings_only);
    v.field("problems", head.report.problems, strings_only);
    v.optional("received", head.report.received);
    v.field("unsent_seconds", head.unsent_seconds);
}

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

Buffer encode_head(Head head) {
    const std::string text = write_document([&](const Visitor& v) { fields(v, head); });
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
    const bool has_lists = read_document(json, [&](const Visitor& v) { fields(v, head); });
    if (!is_hex(head.lineage, id_digits) || !is_hex(head.incarnation, id_digits) ||
        !is_hex(head.token, id_digits) || head.count == 0 || head.count > largest_number)
        return fail(Errc::corrupt, "the head has no valid lineage, incarnation, count or token");
    if (!has_lists || !number_versions(head) || head.topics.size() > most_topics ||
        !has_each_topic_once(head.topics) || !has_each_place_once(head))
        return fail(Errc::corrupt, "the head has an invalid list of topics");
    std::erase_if(head.report.received, [](const auto& one) { return !is_hex(one.sha256, 64); });
    head.unsent_seconds = std::min(head.unsent_seconds, largest_number);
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
