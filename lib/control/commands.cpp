#include "control/commands.hpp"

#include "control/protocol.hpp"

#include <array>
#include <type_traits>
#include <utility>

namespace durability::control {
namespace {

template <class Data>
Respond<Data> respond_by(const SendLine& send, Command command) {
    return [=](Result<Data> data) {
        if (!data) return send(encode_reply(data.error()));
        if constexpr (std::is_same_v<Data, ServiceStatus>) {
            send(encode_reply(encode_data(command, *std::move(data))));
        } else {
            send(encode_reply(encode_data(*std::move(data))));
        }
    };
}

// In place of a handler: the command belongs to a transfer, which takes the connection over.
constexpr std::nullptr_t in_transfer = nullptr;

template <class Data, auto Handler>
void serve_with(Handlers& handlers, const Request& request, const SendLine& send) {
    if constexpr (std::is_null_pointer_v<decltype(Handler)>) {
        send(encode_reply(Error{Errc::invalid_argument, 0, "no put is in progress"}));
    } else {
        (handlers.*Handler)(request, respond_by<Data>(send, request.command));
    }
}

template <class Data, auto Handler>
constexpr CommandRow entry(Command command,
                           std::string_view name,
                           std::uint32_t required = member::none,
                           std::uint32_t optional = member::none) {
    return {command, name, required, optional, &typeid(Data), serve_with<Data, Handler>};
}

constexpr auto command_table = [] {
    using namespace member;
    using C = Command;
    using H = Handlers;
    // entry<reply, handler>(command, name, required members, optional members)
    return std::array{
        entry<ServiceStatus, &H::status>(C::status, "status", none, topic),
        entry<ServiceStatus, &H::status>(C::topics, "topics", none, topic),
        entry<ServiceStatus, &H::status>(C::writers, "writers", none, topic),
        entry<ServiceStatus, &H::status>(C::readers, "readers", none, topic),
        entry<EventPage, &H::events>(C::events, "events", none, after | run),
        entry<NoData, &H::stop>(C::stop, "stop", none, goodbye),
        entry<PurgeOutcome, &H::purge>(
            C::purge, "purge", topic, domain | writer | instance | dry_run | pinned | old_types),
        entry<CompactionOutcome, &H::compact>(C::compact, "compact", none, topic | domain),
        entry<InstanceList, &H::instances>(C::instances, "instances", topic, domain),
        entry<Explanation, &H::explain>(C::explain, "explain", topic, domain),
        entry<ReloadVerdict, &H::reload>(C::reload, "reload"),
        entry<Shown, &H::show>(C::show, "show", topic, domain),
        entry<MetricsPage, &H::metrics>(C::metrics, "metrics", none, format),
        entry<ServiceStatus, &H::status>(C::limits, "limits"),
        entry<TopicRules, &H::rules>(C::rules, "rules", topic),
        entry<GroupCount, &H::adopt>(C::adopt, "adopt", topic, domain),
        entry<GroupCount, &H::dismiss>(C::dismiss, "dismiss", topic, domain),
        entry<NoData, &H::hold>(C::hold, "hold", topic, domain),
        entry<NoData, &H::sync>(C::sync, "sync", none, domain),
        entry<PendingOptions, &H::pending>(C::pending, "pending"),
        entry<Histories, &H::history>(C::history, "history", topic, domain),
        entry<Histories, &H::pin>(C::pin, "pin", topic, domain | number),
        entry<Histories, &H::unpin>(C::unpin, "unpin", topic, domain | number),
        entry<Feed, &H::feed>(C::feed, "feed", none, domain | state | patterns),
        entry<PieceHeader, in_transfer>(C::get, "get", topic, domain | own | number),
        entry<NoData, in_transfer>(
            C::put, "put", topic | bytes, domain | mode | origin | dry_run | confined | stood),
        entry<NoData, in_transfer>(C::data, "data", bytes),
        entry<PutOutcome, in_transfer>(C::commit, "commit"),
        entry<NoData, &H::backup>(C::backup, "backup", report, domain),
    };
}();

constexpr bool is_indexed_by_command() {
    for (std::size_t i = 0; i < command_table.size(); ++i) {
        if (command_table[i].command != static_cast<Command>(i)) return false;
    }
    return true;
}
static_assert(is_indexed_by_command());

}  // namespace

const CommandRow& row_of(Command command) {
    return command_table.at(static_cast<std::size_t>(command));
}

std::optional<Command> command_named(std::string_view name) {
    for (const CommandRow& row : command_table) {
        if (row.name == name) return row.command;
    }
    return std::nullopt;
}

std::string_view name(Command command) {
    return row_of(command).name;
}

}  // namespace durability::control
