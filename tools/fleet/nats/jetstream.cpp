#include "fleet/nats/jetstream.hpp"

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/json.hpp"

#include "base/advice.hpp"
#include "base/calendar.hpp"
#include "base/clock.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

namespace durability::fleet {
namespace {

constexpr Duration shortest_timeout = std::chrono::seconds{5};
constexpr Duration longest_timeout = std::chrono::seconds{80};
constexpr Duration default_write_deadline = std::chrono::seconds{10};  // of nats-server
constexpr const char* expected_sequence_header = "Nats-Expected-Last-Subject-Sequence";
constexpr std::string_view all_subjects = "dur.>";

// Values of err_code in the JetStream API.
enum ApiError : std::uint64_t {
    account_resources_exceeded = 10'002,
    insufficient_resources = 10'023,
    insufficient_storage = 10'047,
    stream_not_found = 10'059,
    wrong_last_sequence = 10'071,
    store_failed = 10'077,
    write_in_flight = 10'164
};

// "2026-12-25T21:48:31.5Z", always in UTC; servers before 2.10 put a blank for the T.
WallTime time_in(std::string text) {
    constexpr int latest_year = 2'200;
    std::ranges::replace(text, 'T', ' ');
    auto time = parse_time(text.substr(0, std::string_view("2026-12-25 21:48:31").size()), "%F %T");
    if (!time || time->tm_year < 70 || time->tm_year > latest_year - 1'900) return {};
    return WallTime(std::chrono::seconds{::timegm(&*time)});
}

// A part needs no signature, because its head or pin list has its SHA-256.
bool needs_signature(std::string_view subject) {
    return subject.ends_with(".head") || subject.ends_with(".rival") ||
           subject.ends_with(".pins.list");
}

std::string api_subject(std::string_view verb) {
    return fmt::format("$JS.API.STREAM.{}.{}", verb, stream_name);
}

// The document of an answer of the API, or the error in it.
Result<Json> answer_in(const Result<Connection::Reply>& reply) {
    if (!reply) return tl::unexpected(reply.error());
    Json json = parse_json(reply->bytes);
    if (!json.is_object()) return fail(Errc::unavailable, "the server's answer is not JSON");
    if (!json.contains("error")) return Result<Json>(std::move(json));
    const Json& error = member_of(json, "error");
    const std::string text = printable(text_of(error, "description"));
    switch (number_of(error, "err_code")) {
        case wrong_last_sequence:
        case write_in_flight:
            return fail(Errc::in_use, text);
        case stream_not_found:
            return fail(Errc::not_found,
                        format_advice("the server has no stream {0}; run '{fleet} setup' at the "
                                      "site, unless the server's log says that it could not load "
                                      "the stream: then raise its max_file_store",
                                      stream_name));
        case account_resources_exceeded:
        case insufficient_resources:
        case insufficient_storage:
        case store_failed:
            return fail(Errc::resource_limit,
                        fmt::format("the server has no space ({}); at the site, see --max-bytes of "
                                    "'durability-fleet setup', and 'durability-fleet forget'",
                                    text));
        default:
            return fail(Errc::unavailable, "the server says: " + text);
    }
}

Json new_stream_config() {
    Json config;
    config["name"] = std::string(stream_name);
    config["subjects"].push_back(std::string(all_subjects));
    config["storage"] = "file";
    config["retention"] = "limits";
    config["discard"] = "new";
    config["max_msgs_per_subject"] = 1;
    config["max_age"] = 0;
    config["allow_direct"] = true;
    return config;
}

std::vector<std::string> hazards_in(const Json& config) {
    std::vector<std::string> hazards;
    const Json needed = new_stream_config();
    for (const auto& item : needed.items()) {
        const Json& value = member_of(config, item.key().c_str());
        if (value != item.value())
            hazards.push_back(fmt::format(
                "{} is {} instead of {}", item.key(), to_text(value), to_text(item.value())));
    }
    return hazards;
}

}  // namespace

Status JetStream::connect(std::uint64_t random) {
    connection_.reset();
    auto connection = Connection::open(settings_, random);
    if (!connection) return tl::unexpected(connection.error());
    connection_ = *std::move(connection);
    signer_ = settings_.tls ? Signer::load(*settings_.tls) : std::nullopt;
    return {};
}

Result<Connection::Reply> JetStream::request(const std::string& subject,
                                             ByteView bytes,
                                             const Connection::Headers& headers) {
    const MonoTime begun = system_now().mono;
    auto reply = connection_->request(subject, bytes, headers, timeout_);
    const Errc code = reply ? Errc{} : reply.error().code;
    // A request to a stream that does not exist, or has no leader, can get no answer at all.
    is_server_alive_ =
        reply || code == Errc::not_found || (code == Errc::io && connection_->is_responsive());
    if (!reply && is_server_alive_) {
        return fail(
            Errc::unavailable,
            format_advice("{0}: the stream {1} does not answer; JetStream is off, a cluster has no "
                          "leader, or the site has yet to run '{fleet} setup'",
                          connection_->server().text(),
                          stream_name));
    }
    // A server ends a connection that takes longer for a part than its write_deadline.
    const bool is_download =
        subject.starts_with("$JS.API.DIRECT.") && subject.find(".part.") != subject.npos;
    if (code == Errc::unavailable && is_download &&
        system_now().mono - begun > default_write_deadline)
        reply.error().detail +=
            "; on a slow link, the server needs the write_deadline that 'durability-fleet "
            "server-config' prints";
    if (code == Errc::io) timeout_ = std::min(2 * timeout_, longest_timeout);
    if (reply && bytes.size() + reply->bytes.size() >= part_size)
        timeout_ = std::clamp(4 * (system_now().mono - begun), shortest_timeout, longest_timeout);
    return reply;
}

// The stream may hold unsigned messages of release 1.0.0. An answer of the server that was stored
// shows by its headers, also if it repeats a message that was signed long ago.
bool JetStream::is_authentic(const std::string& subject, Connection::Reply& reply) {
    Connection::Headers& headers = reply.headers;
    if (reply.has_repeated_sequence || !headers["Status"].empty()) return false;
    if (!signer_ || !needs_signature(subject)) return true;
    const Signer::Verdict verdict = signer_->check(
        subject,
        reply.bytes,
        {headers[Connection::certificates_header], headers[Connection::signature_header]});
    if (verdict == Signer::Verdict::valid) signed_subjects_.insert(subject);
    return verdict == Signer::Verdict::valid ||
           (verdict == Signer::Verdict::unknown && !signed_subjects_.contains(subject));
}

Result<std::optional<Stream::Message>> JetStream::read(const std::string& subject) {
    auto reply = request(fmt::format("$JS.API.DIRECT.GET.{}.{}", stream_name, subject), {});
    if (!reply) return tl::unexpected(reply.error());
    Connection::Headers& headers = reply->headers;
    const auto sequence = parse_integer<std::uint64_t>(headers["Nats-Sequence"]);
    if (!sequence && headers["Status"] == "404") return std::optional<Message>();
    if (!sequence) {
        return fail(Errc::unavailable,
                    fmt::format("read {}: the server says: {} {}",
                                subject,
                                printable(headers["Status"]),
                                printable(headers["Description"])));
    }
    if (!is_authentic(subject, *reply)) reply->bytes.clear();
    return std::optional(
        Message{std::move(reply->bytes), *sequence, time_in(headers["Nats-Time-Stamp"])});
}

Result<std::uint64_t> JetStream::write(const std::string& subject,
                                       ByteView bytes,
                                       std::optional<std::uint64_t> expected) {
    Connection::Headers headers;
    if (expected) headers[expected_sequence_header] = std::to_string(*expected);
    if (signer_ && needs_signature(subject)) {
        Signature signature = signer_->sign(subject, bytes);
        headers[Connection::certificates_header] = std::move(signature.certificates);
        headers[Connection::signature_header] = std::move(signature.value);
    }
    const auto answer = answer_in(request(subject, bytes, headers));
    if (!answer) return tl::unexpected(answer.error());
    const std::uint64_t sequence = number_of(*answer, "seq");
    if (sequence == 0) return fail(Errc::unavailable, "the server's answer has no sequence number");
    return sequence;
}

// A robot may not ask for the stream's state, but the refusal of a conditional write names the
// subject's sequence number. Number 1 is never a part's, because a head is written first.
Result<std::optional<std::uint64_t>> JetStream::sequence_of(const std::string& subject) {
    const auto written = write(subject, {}, 1);
    if (written) return written.map([](std::uint64_t) { return std::optional<std::uint64_t>(0); });
    const Error& error = written.error();
    if (error.code != Errc::in_use && error.code != Errc::resource_limit)
        return tl::unexpected(error);
    return parse_integer<std::uint64_t>(
        std::string_view(error.detail).substr(error.detail.rfind(' ') + 1));
}

Result<std::optional<JetStream::Info>> JetStream::info() {
    const auto answer = answer_in(request(api_subject("INFO"), {}));
    if (!answer && answer.error().code == Errc::not_found) return std::optional<Info>();
    if (!answer) return tl::unexpected(answer.error());
    const Json& config = member_of(*answer, "config");
    const Json::array_t& subjects = list_of(config, "subjects");
    if (subjects.size() != 1 || subjects.front() != std::string(all_subjects))
        return fail(
            Errc::in_use,
            fmt::format("the stream {} has other subjects than {}; use another server or account",
                        stream_name,
                        all_subjects));
    Info found{{number_of(config, "num_replicas")},
               number_of(member_of(*answer, "state"), "bytes"),
               hazards_in(config)};
    if (const auto max_bytes = number_of(config, "max_bytes"); max_bytes > 0)
        found.shape.max_bytes = max_bytes;
    return std::optional(found);
}

// An update replaces the whole configuration, so it repeats what the server has.
Status JetStream::configure(const Shape& shape) {
    const auto present = answer_in(request(api_subject("INFO"), {}));
    if (!present && present.error().code != Errc::not_found) return tl::unexpected(present.error());
    Json config = present ? member_of(*present, "config") : new_stream_config();
    if (!config.is_object())
        return fail(Errc::unavailable, "the server's answer has no configuration");
    config["num_replicas"] = shape.replicas;
    config["max_bytes"] = -1;
    if (shape.max_bytes) config["max_bytes"] = *shape.max_bytes;
    if (present && config == member_of(*present, "config")) return {};
    const auto answer =
        answer_in(request(api_subject(present ? "UPDATE" : "CREATE"), bytes_of(to_text(config))));
    if (!answer) return tl::unexpected(answer.error());
    return {};
}

Result<bool> JetStream::has_fixed_store_limit() {
    const auto reply = connection_->request(std::string(fixed_limit_subject), {}, {}, timeout_);
    if (reply) return true;
    const Errc code = reply.error().code;
    if (code == Errc::not_found || code == Errc::permission) return false;
    return tl::unexpected(reply.error());
}

// One answer has up to 100,000 subjects.
Result<std::vector<std::string>> JetStream::members() {
    const auto answer =
        answer_in(request(api_subject("INFO"), bytes_of(R"({"subjects_filter":"dur.*.head"})")));
    if (!answer) return tl::unexpected(answer.error());
    std::vector<std::string> names;
    for (const auto& item : member_of(member_of(*answer, "state"), "subjects").items()) {
        const std::string& subject = item.key();
        const std::size_t begin = subject.find('.') + 1;
        std::string name = subject.substr(begin, subject.rfind('.') - begin);
        if (is_member_name(name) && subject == head_subject(name)) names.push_back(std::move(name));
    }
    std::ranges::sort(names);
    return names;
}

Status JetStream::purge(const std::string& filter) {
    Json body;
    body["filter"] = filter;
    const auto answer = answer_in(request(api_subject("PURGE"), bytes_of(to_text(body))));
    if (!answer) return tl::unexpected(answer.error());
    return {};
}

}  // namespace durability::fleet
