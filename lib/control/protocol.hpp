// Encodes and decodes the lines of the control socket (PROTOCOL.md). No I/O.
//
//   -> {"version":1,"command":"topics"}
//   <- {"version":1,"ok":true,"data":{...}}          or
//   <- {"version":1,"ok":false,"error":"...","reason":"invalid argument","exit":64}
//
// All lines here are without their end.
#pragma once

#include "base/invariant.hpp"
#include "control/commands.hpp"
#include "control/replies.hpp"
#include "durability/error.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace durability::control {

inline constexpr int protocol_version = 1;
// A request is a few words. Longer lines are refused without being read to their end.
inline constexpr std::size_t largest_request = 64U << 10U;
// Enough for 20,000 writers with long names; a client stops reading there.
inline constexpr std::size_t largest_reply = 64U << 20U;

// Of the stores' traffic, for each space that precedes a late reply.
inline constexpr std::size_t bytes_per_space = 1U << 20U;

inline constexpr std::size_t longest_origin = 256;

[[nodiscard]] std::string encode(Request request);
// The line is untrusted. Errors: invalid_argument (not an object, unknown command or member, a
// member of another type or that the command does not take), version.
[[nodiscard]] Result<Request> decode_request(std::string_view line);

// These keep the JSON library out of this header. Both return the text of `data`.
namespace detail {
[[nodiscard]] std::string write_data(const std::function<void(const Visitor&)>& visit);
[[nodiscard]] Result<std::string> read_reply(std::string_view line,
                                             const std::function<void(const Visitor&)>& visit);
}  // namespace detail

// The `data` of a reply, which is also what `durabilityctl --json` prints.
template <class Data>
[[nodiscard]] std::string encode_data(Data data) {
    return detail::write_data([&data](const Visitor& v) { fields(v, data); });
}
// Only the tables that the command asks for.
[[nodiscard]] std::string encode_data(Command command, ServiceStatus status);

[[nodiscard]] std::string encode_reply(std::string_view data);
[[nodiscard]] std::string encode_reply(const Error& error);

template <class Data>
struct Reply {
    Data data{};
    std::string json{};  // the same as text, including the members that this release does not know
};
using StatusReply = Reply<ServiceStatus>;

// Errors: the one that the daemon sent, version, internal (the line is malformed).
template <class Data = NoData>
[[nodiscard]] Result<Reply<Data>> decode_reply(std::string_view line) {
    Reply<Data> reply;
    auto json = detail::read_reply(line, [&reply](const Visitor& v) { fields(v, reply.data); });
    if (!json) return tl::unexpected(json.error());
    reply.json = *std::move(json);
    return reply;
}

// The same for the result of sending `command`, whose row must name `Data`.
template <class Data = NoData>
[[nodiscard]] Result<Reply<Data>> decode_reply(Command command, const Result<std::string>& line) {
    invariant(std::is_same_v<Data, NoData> || *row_of(command).reply == typeid(Data),
              "a reply is read as the type that its command has");
    if (!line) return tl::unexpected(line.error());
    return decode_reply<Data>(*line);
}

}  // namespace durability::control
