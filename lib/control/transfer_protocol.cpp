#include "control/transfer_protocol.hpp"

#include "control/json.hpp"
#include "control/protocol.hpp"
#include "control/rows.hpp"

#include <fmt/format.h>

namespace durability::control {
namespace {

tl::unexpected<Error> strange_reply(std::string_view what) {
    return fail(Errc::internal, fmt::format("the reply is not what a daemon sends: {}", what));
}

// `read` takes the reply's `data`, and may throw.
template <class T>
Result<T> decode_with(std::string_view line, Result<T> (*read)(const Json&)) {
    try {
        const Json json = Json::parse(line, nullptr, false);
        if (json.is_object() && json.value("ok", Json()) == true &&
            json.value("version", Json()) == protocol_version)
            return read(json.at("data"));
    } catch (const Json::exception& error) {
        return strange_reply(error.what());
    }
    const auto refusal = decode_reply(line);
    return refusal ? strange_reply("no data") : tl::unexpected(refusal.error());
}

// A fraction may be too large for any integer.
std::uint64_t whole_number(const Json& json, const char* key) {
    const Json& value = json.at(key);
    return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
}

FeedPins read_feed_pins(const Json& data) {
    FeedPins pins{{}, data.at("unpinned").get<std::vector<std::string>>()};
    for (const Json& row : data.at("pins"))
        pins.pinned.push_back({get_name(row, "topic"), whole_number(row, "number"), row.at("id")});
    return pins;
}

void put_feed_pins(Json& data, const FeedPins& pins) {
    data["pins"] = Json::array();
    for (const FeedPin& pin : pins.pinned) {
        Json& row = data["pins"].emplace_back();
        put_name(row, "topic", pin.topic);
        row["number"] = pin.number;
        row["id"] = pin.id;
    }
    data["unpinned"] = pins.unpinned;
}

// A client takes a topic that is not listed for deleted, so nothing here has a default.
Result<Feed> read_feed(const Json& data) {
    Feed feed{static_cast<std::uint32_t>(whole_number(data, "domain")),
              data.at("store"),
              data.at("state"),
              {}};
    if (!data.at("topics").is_array()) return strange_reply("no topics");
    for (const Json& row : data.at("topics")) {
        const auto revision = parse_revision(row.at("revision").get<std::string>());
        if (!revision) return strange_reply("no revision");
        const bool is_on_disk = row.at("storage").get<std::string>() == name(StorageKind::disk);
        feed.topics.push_back({get_name(row, "topic"),
                               *revision,
                               whole_number(row, "bytes"),
                               is_on_disk ? StorageKind::disk : StorageKind::memory,
                               row.at("damaged"),
                               row.at("protected"),
                               row.at("local_writer")});
    }
    if (data.contains("pins")) feed.pins = read_feed_pins(data);
    return feed;
}

Result<PutOutcome> read_put_outcome(const Json& data) {
    using enum PutOutcome::Kind;
    const auto revision = parse_revision(data.at("revision").get<std::string>());
    for (const PutOutcome::Kind kind : {stored, same, kept_local}) {
        if (!revision || data.at("outcome").get<std::string>() != name(kind)) continue;
        return PutOutcome{kind,
                          *revision,
                          data.at("publishers").get<std::vector<std::string>>(),
                          data.value("withheld", std::string())};
    }
    return strange_reply("no outcome");
}

Result<PieceHeader> read_piece_header(const Json& data) {
    const std::uint64_t bytes = whole_number(data, "bytes");
    if (bytes > largest_description) return strange_reply("too many bytes");
    return PieceHeader{bytes, data.at("more")};
}

Json versions_json(const std::vector<TopicVersion>& versions) {
    Json rows = Json::array();
    for (const TopicVersion& version : versions)
        rows.push_back(version_json(version));
    return rows;
}

Result<Histories> read_histories(const Json& data) {
    Histories histories;
    for (const Json& row : data.at("histories")) {
        TopicHistory& history = histories.domains.emplace_back();
        history.domain = static_cast<std::uint32_t>(whole_number(row, "domain"));
        history.topic = get_name(row, "topic");
        history.is_stored = row.at("stored");
        history.current = read_version(row.at("current"));
        for (const Json& version : row.at("versions"))
            history.versions.push_back(read_version(version));
        for (const Json& version : row.value("changed", Json::array()))
            history.changed.push_back(read_version(version));
    }
    return histories;
}

}  // namespace

Json version_json(const TopicVersion& version) {
    Json json;
    json["number"] = version.number;
    json["written_ns"] = version.written.time_since_epoch().count();
    json["sources"] = version.sources;
    json["samples"] = version.samples;
    json["bytes"] = version.payload_bytes;
    json["pinned"] = version.is_pinned;
    json["current"] = version.is_current;
    json["damaged"] = version.is_damaged;
    if (version.is_in_memory) json["in_memory"] = true;
    if (version.is_of_crash) json["crashed"] = true;
    if (version.stood) json["stood_ns"] = version.stood->count();
    if (version.extent) {
        json["width_m"] = version.extent->width;
        json["height_m"] = version.extent->height;
    }
    return json;
}

TopicVersion read_version(const Json& json) {
    const Json& written = json.at("written_ns");
    const Duration stood{json.value("stood_ns", std::int64_t{-1})};
    return {whole_number(json, "number"),
            WallTime{Duration{written.is_number_integer() ? written.get<std::int64_t>() : 0}},
            json.at("sources").get<std::vector<std::string>>(),
            whole_number(json, "samples"),
            whole_number(json, "bytes"),
            json.at("pinned"),
            json.at("current"),
            json.at("damaged"),
            json.value("in_memory", false),
            json.value("crashed", false),
            stood < Duration{} ? std::nullopt : std::optional(stood)};
}

Json map_version_json(std::uint32_t domain, const MapVersion& map) {
    Json json = version_json(map.version);
    json["domain"] = domain;
    put_name(json, "topic", map.topic);
    put_name(json, "type", map.type);
    json["age_ns"] = map.age.count();
    if (map.is_replaced_by_put) json["replaced_by_put"] = true;
    if (map.writer) json["writer"] = to_string(*map.writer);
    return json;
}

MapVersion read_map_version(const Json& json) {
    return {.topic = get_name(json, "topic"),
            .type = get_name(json, "type"),
            .version = read_version(json),
            .writer = parse_guid(json.value("writer", std::string())),
            .age = Duration{json.value("age_ns", std::int64_t{0})},
            .is_replaced_by_put = json.value("replaced_by_put", false)};
}

std::string encode_data(const Feed& feed) {
    Json topics = Json::array();
    for (const FeedTopic& topic : feed.topics) {
        Json row;
        put_name(row, "topic", topic.topic);
        row["revision"] = to_string(topic.revision);
        row["bytes"] = topic.payload_bytes;
        row["storage"] = name(topic.storage);
        row["damaged"] = topic.is_damaged;
        row["protected"] = topic.is_protected;
        row["local_writer"] = topic.has_local_writer;
        topics.push_back(std::move(row));
    }
    Json json;
    json["domain"] = feed.domain;
    json["store"] = feed.store;
    json["state"] = feed.state;
    json["topics"] = std::move(topics);
    if (feed.pins) put_feed_pins(json, *feed.pins);
    return to_text(json);
}

std::string encode_data(const PutOutcome& outcome) {
    Json json;
    json["outcome"] = name(outcome.kind);
    json["revision"] = to_string(outcome.revision);
    json["publishers"] = outcome.publishers;
    if (!outcome.withheld.empty()) json["withheld"] = outcome.withheld;
    return to_text(json);
}

std::string encode_data(const PieceHeader& header) {
    return fmt::format(R"({{"bytes":{},"more":{}}})", header.bytes, header.more);
}

std::string encode_data(const Histories& histories) {
    Json rows = Json::array();
    for (const TopicHistory& history : histories.domains) {
        Json row;
        row["domain"] = history.domain;
        put_name(row, "topic", history.topic);
        row["stored"] = history.is_stored;
        row["current"] = version_json(history.current);
        row["versions"] = versions_json(history.versions);
        if (!history.changed.empty()) row["changed"] = versions_json(history.changed);
        rows.push_back(std::move(row));
    }
    Json json;
    json["histories"] = std::move(rows);
    return to_text(json);
}

Result<Histories> decode_histories(std::string_view line) {
    return decode_with(line, read_histories);
}

Result<Feed> decode_feed(std::string_view line) {
    return decode_with(line, read_feed);
}

Result<PutOutcome> decode_put_outcome(std::string_view line) {
    return decode_with(line, read_put_outcome);
}

Result<PieceHeader> decode_piece_header(std::string_view line) {
    return decode_with(line, read_piece_header);
}

}  // namespace durability::control
