// The envelope of a reply.
#include "control/protocol.hpp"

#include "control/visitor.hpp"

#include <fmt/format.h>

#include <array>
#include <vector>

namespace durability::control {
namespace {

// A reply without its `data`.
struct Envelope {
    int version{0};
    bool ok{false};
    std::string error{"no reason given"};
    std::string reason{};  // the name of an Errc
    int exit{exit_status(Errc::internal)};
};

void envelope_fields(const Visitor& v, Envelope& envelope) {
    v.field("version", envelope.version);
    if (envelope.version != protocol_version) return;
    v.field("ok", envelope.ok);
    if (envelope.ok) return;
    v.field("error", envelope.error);
    v.field("reason", envelope.reason);
    v.field("exit", envelope.exit);
}

Errc errc_of(const Envelope& envelope) {
    constexpr std::array codes{Errc::invalid_argument,
                               Errc::version,
                               Errc::unavailable,
                               Errc::not_found,
                               Errc::internal,
                               Errc::io,
                               Errc::permission,
                               Errc::in_use,
                               Errc::configuration,
                               Errc::corrupt,
                               Errc::resource_limit};
    for (const Errc code : codes) {
        if (name(code) == envelope.reason) return code;
    }
    return Errc::internal;
}

// All numbers of the protocol are integers. Any other number becomes null.
void drop_fractions(Json& document) {
    for (std::vector<Json*> left{&document}; !left.empty();) {
        Json& json = *left.back();
        left.pop_back();
        if (json.is_number_float()) json = nullptr;
        if (!json.is_structured()) continue;
        for (Json& child : json)
            left.push_back(&child);
    }
}

tl::unexpected<Error> malformed_reply(const Error& error) {
    return fail(Errc::internal, "the reply is not what a daemon sends: " + error.detail);
}

}  // namespace

std::string detail::write_data(const Visitor::Visit& visit) {
    return to_text(Visitor::write(visit));
}

Result<std::string> detail::read_reply(std::string_view line, const Visitor::Visit& visit) {
    Json json = Json::parse(line, nullptr, false);
    if (!json.is_object()) return fail(Errc::internal, "the reply is not JSON");
    drop_fractions(json);
    Envelope envelope;
    const Status opened =
        Visitor::read(json, [&](const Visitor& v) { envelope_fields(v, envelope); });
    if (!opened) return malformed_reply(opened.error());
    if (envelope.version != protocol_version)
        return fail(Errc::version, "the daemon speaks another version of the protocol");
    if (!envelope.ok) return fail(errc_of(envelope), envelope.error);
    const Json data = json.contains("data") ? std::move(json["data"]) : Json::object();
    if (const Status read = Visitor::read(data, visit); !read) return malformed_reply(read.error());
    return to_text(data);
}

std::string encode_data(Command command, ServiceStatus status) {
    return detail::write_data([&](const Visitor& v) { fields(v, status, command); });
}

std::string encode_reply(std::string_view data) {
    return fmt::format(R"({{"version":{},"ok":true,"data":{}}})", protocol_version, data);
}

std::string encode_reply(const Error& error) {
    Envelope envelope{protocol_version,
                      false,
                      error.text(),
                      std::string(name(error.code)),
                      exit_status(error.code)};
    return to_text(Visitor::write([&](const Visitor& v) { envelope_fields(v, envelope); }));
}

}  // namespace durability::control
