// The JSON of a request. Unlike a reply, a request is refused if it has an unknown member: a daemon
// that ignored one, such as `dry_run`, would do something else than the client asked for.
#include "base/bytes.hpp"
#include "base/text.hpp"
#include "control/protocol.hpp"
#include "control/shared_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace durability::control {
namespace {

// Of `run` and `state`, which the daemon has made itself.
constexpr std::size_t longest_token = 64;

struct MemberRow {
    std::uint32_t bit;
    std::string_view key;
    std::string_view complaint;  // about any invalid value
};
constexpr std::string_view not_boolean = "is neither true nor false";
static_assert(largest_description == 16'777'216, "the row of `bytes` names this number");
constexpr auto member_table = std::to_array<MemberRow>({
    {member::goodbye, "goodbye", not_boolean},
    {member::topic, "topic", {}},  // see read_topic()
    {member::writer, "writer", "is not a GUID as `writers` prints it"},
    {member::instance, "instance", "is not 32 lower-case hexadecimal digits"},
    {member::domain, "domain", "is not a domain's number"},
    {member::after, "after", "is not the number of an event"},
    {member::run, "run", "is not a text as `events` gives it"},
    {member::format, "format", "is neither openmetrics nor prometheus"},
    {member::dry_run, "dry_run", not_boolean},
    {member::state, "state", "is not a text as `feed` gives it"},
    {member::mode, "mode", "is not replace, restore, exact or pin"},
    {member::origin, "origin", "is not a short text"},
    {member::bytes, "bytes", "is not a number up to 16777216"},
    {member::patterns, "send", "is not a list of patterns"},
    {member::patterns, "receive", "is not a list of patterns"},
    {member::own, "own", not_boolean},
    {member::number, "number", "is not that of a version"},
    {member::pinned, "pinned", not_boolean},
    {member::report, "report", "is not that of a fleet link"},
    {member::old_types, "old_types", not_boolean},
    {member::confined, "confined", not_boolean},
    {member::stood, "stood_ns", "is not a time in nanoseconds"},
});

// In the order of the values.
constexpr std::array<std::string_view, 4> mode_words{"replace", "restore", "exact", "pin"};
constexpr std::array<std::string_view, 2> format_words{"openmetrics", "prometheus"};

auto one_of(std::span<const std::string_view> words) {
    return
        [words](const Visitor& v, auto& value) { v.check(v.word(value, words), "unknown word"); };
}

auto number_up_to(std::uint64_t most) {
    return [most](const Visitor& v, auto& number) {
        v.check(v.json().is_number_unsigned() && v.json().get<std::uint64_t>() <= most,
                "out of range");
        fields(v, number);
    };
}

auto text_up_to(std::size_t longest) {
    return [longest](const Visitor& v, std::string& text) {
        fields(v, text);
        v.check(text.size() <= longest, "too long");
    };
}

void valid_guid(const Visitor& v, Guid& guid) {
    v.parsed(guid, to_string(guid), parse_guid, "not a GUID");
}

void valid_key_hash(const Visitor& v, KeyHash& hash) {
    v.parsed(hash, to_hex(hash), parse_key_hash, "not a key hash");
}

}  // namespace

static void fields(const Visitor& v, Authors& authors) {
    bool is_own = authors == Authors::own;
    fields(v, is_own);
    authors = is_own ? Authors::own : Authors::all;
}

static void fields(const Visitor& v, BackupReport& report) {
    v.optional_name("reason", report.down_reason);
    v.field("sent", report.sent);
    v.field("overdue", report.is_overdue);
    fields(v, report.site);
    v.field("problems", report.problems);
}

// read_request() reads the version, the command and the topic itself, for their error texts.
static void fields(const Visitor& v, Request& request) {
    v.output("version", protocol_version);
    v.output("command", name(request.command));
    v.optional("goodbye", request.goodbye);
    v.optional_name("topic", request.topic);
    v.optional("writer", request.writer, valid_guid);
    v.optional("instance", request.instance, valid_key_hash);
    v.optional("dry_run", request.dry_run);
    v.optional("pinned", request.pinned);
    v.optional("old_types", request.old_types);
    v.optional("confined", request.confined);
    v.optional("stood_ns", request.stood);
    v.optional("domain", request.domain, number_up_to(UINT32_MAX));
    v.optional("after", request.after, number_up_to(UINT64_MAX));
    v.optional("run", request.run, text_up_to(longest_token));
    v.optional("format", request.prometheus, one_of(format_words));
    if (auto* const fleet = v.group("send", request.fleet)) v.field("send", fleet->send);
    if (auto* const fleet = v.group("receive", request.fleet)) v.field("receive", fleet->receive);
    v.optional("report", request.backup);
    v.optional("own", request.authors);
    v.optional("state", request.state, text_up_to(longest_token));
    v.optional("mode", request.mode, one_of(mode_words));
    v.optional("number", request.number, number_up_to(UINT64_MAX));
    // A byte that is not UTF-8 is replaced by three.
    v.optional("origin", request.origin, text_up_to(3 * longest_origin));
    const bool has_bytes = (row_of(request.command).required & member::bytes) != 0;
    v.field_if(has_bytes, "bytes", request.bytes, number_up_to(largest_description));
}

namespace {

tl::unexpected<Error> refuse(std::string text) {
    return fail(Errc::invalid_argument, std::move(text));
}

Status read_command(const Json& value, std::optional<Command>& command) {
    const auto text = value.is_string() ? value.get<std::string>() : std::string();
    command = command_named(text);
    return command ? Status{} : refuse("unknown command " + quote_if_needed(text));
}

// Either member of put_name(). The hexadecimal one wins.
Status read_topic(const Json& value, bool is_hexadecimal, std::string& topic) {
    if (!is_hexadecimal && !topic.empty()) return {};
    if (!value.is_string()) return refuse("topic is not a text");
    value.get_to(topic);
    if (is_hexadecimal) topic = parse_hex(topic).value_or("");
    return topic.empty() ? refuse("topic names no topic") : Status{};
}

// Adds the member's bit to `present`.
Status read_member(const std::string& key,
                   const Json& value,
                   Request& request,
                   std::uint32_t& present) {
    const bool is_hexadecimal = key == "topic_hex";
    const auto* const row = std::ranges::find(
        member_table, is_hexadecimal ? "topic" : std::string_view(key), &MemberRow::key);
    if (row == member_table.end()) return refuse("unknown member " + quote_if_needed(key));
    present |= row->bit;
    if (row->bit == member::topic) return read_topic(value, is_hexadecimal, request.topic);
    // One member at a time, so that the error names the first invalid one.
    Json alone;
    alone[key.c_str()] = value;
    if (Visitor::read(alone, [&](const Visitor& v) { fields(v, request); })) return {};
    return refuse(fmt::format("{} {}", key, row->complaint));
}

Status check_members(const Request& request, std::uint32_t present) {
    const CommandRow& command = row_of(request.command);
    for (const MemberRow& row : member_table) {
        const std::string_view key = row.bit == member::patterns ? "send or receive" : row.key;
        if ((row.bit & present & ~(command.required | command.optional)) != 0)
            return refuse(fmt::format("{} takes no member {}", command.name, key));
        if ((row.bit & command.required & ~present) != 0)
            return refuse(fmt::format("{} needs the member {}", command.name, key));
    }
    if (request.command == Command::data && request.bytes > largest_piece)
        return refuse(fmt::format("data takes {} bytes at most", largest_piece));
    return {};
}

Result<Request> read_request(const Json& json) {
    if (!json.is_object()) return refuse("a request is a JSON object");
    Request request;
    std::optional<Command> command;
    std::uint32_t present = member::none;
    for (const auto& [key, value] : json.items()) {
        if (key == "version") {
            if (value == protocol_version) continue;
            return fail(
                Errc::version,
                fmt::format("this daemon speaks version {} of the protocol", protocol_version));
        }
        const Status read = key == "command" ? read_command(value, command)
                                             : read_member(key, value, request, present);
        if (!read) return tl::unexpected(read.error());
    }
    if (!command) return refuse("the request names no command");
    request.command = *command;
    if (auto checked = check_members(request, present); !checked)
        return tl::unexpected(checked.error());
    return request;
}

}  // namespace

std::string encode(Request request) {
    return to_text(Visitor::write([&](const Visitor& v) { fields(v, request); }));
}

Result<Request> decode_request(std::string_view line) {
    if (line.size() > largest_request) return refuse("the request is too long");
    // A request is nearly flat; the parser recurses no deeper than this before it is asked to stop.
    const auto shallow = [](int depth, Json::parse_event_t /*event*/, Json& /*parsed*/) {
        return depth <= 3;
    };
    const Json json = Json::parse(line, shallow, false);
    if (json.is_discarded()) return refuse("the request is not JSON");
    return read_request(json);
}

}  // namespace durability::control
