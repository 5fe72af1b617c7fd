// The commands of the control socket. The table in commands.cpp has a row for each, with the
// members of its request, the type of its reply, and its handler. PROTOCOL.md describes them.
#pragma once

#include "control/replies.hpp"
#include "durability/error.hpp"
#include "model/sample.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <typeinfo>

namespace durability::control {

enum class Command : std::uint8_t {
    status,
    topics,
    writers,
    readers,
    events,
    stop,
    purge,
    compact,
    instances,
    explain,
    reload,
    show,
    metrics,
    limits,
    rules,
    adopt,
    dismiss,
    hold,
    sync,
    pending,
    history,
    pin,
    unpin,
    feed,
    get,
    put,
    data,
    commit,
    backup
};

// The command's row says which members it may have.
struct Request {
    Command command{Command::status};
    bool goodbye{false};  // dispose both participants, whatever the configuration says
    std::string topic{};  // compact: empty means all topics
    std::optional<Guid> writer{};
    std::optional<KeyHash> instance{};
    bool dry_run{false};
    std::optional<std::uint32_t> domain{};  // empty: all domains or the first, by the command
    // Asks only for events with a greater number, and lets the reply wait some seconds for one.
    std::optional<std::uint64_t> after{};
    std::string run{};       // the EventPage::run of `after`; for another run, `after` counts as 0
    bool prometheus{false};  // the text format of Prometheus 0.0.4 instead of OpenMetrics 1.0
    std::string state{};     // the last Feed::state; the reply waits for another
    PutMode mode{PutMode::replace};
    std::string origin{};
    std::size_t bytes{0};     // so many raw bytes follow the line
    std::uint64_t number{0};  // of a version
    bool pinned{false};       // purge deletes pinned versions too
    bool old_types{false};    // purge deletes only the samples of types that a later one follows
    bool confined{false};     // see PutOptions::is_confined
    std::optional<FleetTopics> fleet{};
    Authors authors{Authors::all};
    std::optional<BackupReport> backup{};
    std::optional<Duration> stood{};  // see PutOptions
    friend bool operator==(const Request&, const Request&) = default;
};

// A bit for each member of a request. Of several misplaced members, an error names the lowest.
namespace member {
enum : std::uint32_t {
    none = 0,
    goodbye = 1U << 0U,
    topic = 1U << 1U,
    writer = 1U << 2U,
    instance = 1U << 3U,
    domain = 1U << 4U,
    after = 1U << 5U,
    run = 1U << 6U,
    format = 1U << 7U,
    dry_run = 1U << 8U,
    state = 1U << 9U,
    mode = 1U << 10U,
    origin = 1U << 11U,
    bytes = 1U << 12U,
    patterns = 1U << 13U,  // "send" and "receive"
    own = 1U << 14U,
    number = 1U << 15U,
    pinned = 1U << 16U,
    report = 1U << 17U,
    old_types = 1U << 18U,
    confined = 1U << 19U,
    stood = 1U << 20U,
};
}  // namespace member

// Sends the reply. A handler calls it at most once, at once or later.
template <class Data>
using Respond = std::function<void(Result<Data>)>;

// What a daemon implements.
class Handlers {
  public:
    virtual ~Handlers() = default;

    virtual void status(const Request& request, Respond<ServiceStatus> respond) = 0;
    virtual void events(const Request& request, Respond<EventPage> respond) = 0;
    virtual void stop(const Request& request, Respond<NoData> respond) = 0;
    virtual void purge(const Request& request, Respond<PurgeOutcome> respond) = 0;
    virtual void compact(const Request& request, Respond<CompactionOutcome> respond) = 0;
    virtual void instances(const Request& request, Respond<InstanceList> respond) = 0;
    virtual void explain(const Request& request, Respond<Explanation> respond) = 0;
    virtual void reload(const Request& request, Respond<ReloadVerdict> respond) = 0;
    virtual void show(const Request& request, Respond<Shown> respond) = 0;
    virtual void metrics(const Request& request, Respond<MetricsPage> respond) = 0;
    virtual void rules(const Request& request, Respond<TopicRules> respond) = 0;
    virtual void adopt(const Request& request, Respond<GroupCount> respond) = 0;
    virtual void dismiss(const Request& request, Respond<GroupCount> respond) = 0;
    virtual void hold(const Request& request, Respond<NoData> respond) = 0;
    virtual void sync(const Request& request, Respond<NoData> respond) = 0;
    virtual void pending(const Request& request, Respond<PendingOptions> respond) = 0;
    virtual void history(const Request& request, Respond<Histories> respond) = 0;
    virtual void pin(const Request& request, Respond<Histories> respond) = 0;
    virtual void unpin(const Request& request, Respond<Histories> respond) = 0;
    virtual void feed(const Request& request, Respond<Feed> respond) = 0;
    virtual void backup(const Request& request, Respond<NoData> respond) = 0;
};

// Takes the line of a reply, without its end.
using SendLine = std::function<void(std::string)>;

struct CommandRow {
    Command command;
    std::string_view name;
    std::uint32_t required;  // bits of `member`
    std::uint32_t optional;
    const std::type_info* reply;
    // Calls the command's handler, and encodes its reply.
    void (*serve)(Handlers& handlers, const Request& request, const SendLine& send);
};

[[nodiscard]] const CommandRow& row_of(Command command);
[[nodiscard]] std::optional<Command> command_named(std::string_view name);
[[nodiscard]] std::string_view name(Command command);

}  // namespace durability::control
