#include "fleet/protocol/ledger.hpp"

#include "fleet/protocol/json.hpp"

#include <algorithm>
#include <array>

namespace durability::fleet {
namespace {

// Version 2 adds the writers of own topics, and the phase "adopted".
constexpr std::uint64_t ledger_version = 2;
constexpr std::array<std::string_view, 4> phase_names{
    "synced", "superseded", "unrestored", "adopted"};

Json writers_json(const Writers& writers) {
    Json list = Json::array();
    for (const WriterMark& writer : writers) {
        Json& item = list.emplace_back();
        item["id"] = writer.id;
        item["values"] = writer.values;
        item["was_replaced"] = writer.was_replaced;
    }
    return list;
}

Writers writers_of(const Json& topic) {
    Writers writers;
    for (const Json& item : list_of(topic, "writers"))
        writers.push_back({text_of(item, "id"),
                           text_of(item, "values"),
                           member_of(item, "was_replaced") == true});
    return writers;
}

Json leftovers_json(const Leftovers& leftovers) {
    Json json;
    json["name"] = leftovers.name;
    json["pins"] = leftovers.pins;
    for (const auto& [topic, leftover] : leftovers.topics) {
        Json& item = json["topics"].emplace_back();
        item["topic"] = topic;
        item["unsent"] = leftover.is_unsent;
        item["writers"] = writers_json(leftover.writers);
    }
    return json;
}

Leftovers leftovers_of(const Json& json) {
    Leftovers leftovers{text_of(json, "name")};
    for (const Json& item : list_of(json, "topics"))
        leftovers.topics[text_of(item, "topic")] = {member_of(item, "unsent") == true,
                                                    writers_of(item)};
    for (const Json& id : list_of(json, "pins")) {
        if (id.is_string()) leftovers.pins.insert(id.get<std::string>());
    }
    return leftovers;
}

}  // namespace

bool awaits_restore(const Entry& entry, const Ledger& ledger) {
    const auto own = ledger.own.find(entry.topic);
    if (own == ledger.own.end()) return entry.incarnation != ledger.incarnation;
    return own->second.phase == OwnTopic::Phase::unrestored ||
           own->second.phase == OwnTopic::Phase::adopted;
}

std::string encode_ledger(const Ledger& ledger) {
    Json json;
    json["version"] = ledger_version;
    json["name"] = ledger.name;
    json["store"] = ledger.store;
    json["incarnation"] = ledger.incarnation;
    json["count"] = ledger.count;
    json["tokens"] = ledger.tokens;
    json["site_count"] = ledger.site_count;
    for (const auto& [topic, own] : ledger.own) {
        Json& item = json["own"].emplace_back();
        item["topic"] = topic;
        item["phase"] = std::string(phase_names.at(static_cast<std::size_t>(own.phase)));
        item["revision"] = to_string(own.revision);
        item["sha256"] = own.sha256;
        item["writers"] = writers_json(own.writers);
    }
    for (const auto& [topic, received] : ledger.received) {
        Json& item = json["received"].emplace_back();
        item["topic"] = topic;
        item["lineage"] = received.lineage;
        item["revision"] = to_string(received.revision);
        item["sha256"] = received.sha256;
    }
    if (ledger.leftovers != Leftovers{}) json["leftovers"] = leftovers_json(ledger.leftovers);
    for (const auto& [id, topic] : ledger.unrestored) {
        Json& item = json["unrestored"].emplace_back();
        item["pin"] = id;
        item["topic"] = topic;
    }
    return to_text(json) + '\n';
}

std::optional<Ledger> parse_ledger(std::string_view text) {
    const Json json = parse_json(bytes_of(text));
    Ledger ledger{text_of(json, "name"), text_of(json, "store"), text_of(json, "incarnation")};
    const std::uint64_t version = number_of(json, "version");
    if (version == 0 || version > ledger_version || ledger.incarnation.size() != 16)
        return std::nullopt;
    ledger.count = number_of(json, "count");
    ledger.site_count = number_of(json, "site_count");
    for (const Json& token : list_of(json, "tokens")) {
        if (!token.is_string()) return std::nullopt;
        ledger.tokens.push_back(token.get<std::string>());
    }
    for (const Json& item : list_of(json, "own")) {
        const auto* phase = std::ranges::find(phase_names, text_of(item, "phase"));
        const auto revision = parse_revision(text_of(item, "revision"));
        if (phase == phase_names.end() || !revision) return std::nullopt;
        ledger.own[text_of(item, "topic")] = {
            static_cast<OwnTopic::Phase>(phase - phase_names.begin()),
            *revision,
            text_of(item, "sha256"),
            writers_of(item)};
    }
    for (const Json& item : list_of(json, "received")) {
        const auto revision = parse_revision(text_of(item, "revision"));
        if (!revision) return std::nullopt;
        ledger.received[text_of(item, "topic")] = {
            text_of(item, "lineage"), text_of(item, "sha256"), *revision};
    }
    ledger.leftovers = leftovers_of(member_of(json, "leftovers"));
    for (const Json& item : list_of(json, "unrestored"))
        ledger.unrestored[text_of(item, "pin")] = text_of(item, "topic");
    return ledger;
}

}  // namespace durability::fleet
