// Moves a topic's state out of and into a running daemon: `feed`, `get` and `put` of the control
// socket. Blocking. A get or put has a connection of its own and holds a few MiB, or one sample.
//
// Errors of every call: unavailable (no daemon answers, or it is stopping; try again), permission,
// io (the daemon was silent for `timeout`), version, not_found (it does not serve the domain).
#pragma once

#include "base/time.hpp"
#include "control/client.hpp"
#include "model/backup.hpp"
#include "model/topic_history.hpp"
#include "model/transfer.hpp"

#include <memory>
#include <optional>
#include <string>

namespace durability::control {

struct DaemonAddress {
    std::string socket_path;
    std::optional<std::uint32_t> domain{};  // empty: the daemon's first
    Duration timeout{std::chrono::seconds{60}};
    OnProgress on_progress{};
};

// Answers at once if the daemon's Feed::state differs from `known_state`. Otherwise it answers when
// the state changes (at most five times a second), or after five seconds with the same state.
// With `fleet` the feed is of Authors::own, and the daemon remembers these topics.
[[nodiscard]] Result<Feed> feed(const DaemonAddress& daemon,
                                const std::string& known_state = {},
                                const std::optional<FleetTopics>& fleet = {});

// For the daemon's status.
[[nodiscard]] Status report_backup(const DaemonAddress& daemon, const BackupReport& report);

// The topic's content at one moment, whatever is published while it is read. A topic without
// samples has an empty description and is no error. The daemon ends a get that is not read (see
// PROTOCOL.md). Further errors, also of next(): unavailable (the topic was removed or moved
// meanwhile; ask again), corrupt, not_found (no such version). Version 0 is the current state.
[[nodiscard]] Result<std::unique_ptr<ContentSource>> get(const DaemonAddress& daemon,
                                                         const std::string& topic,
                                                         std::uint64_t version = 0,
                                                         Authors authors = Authors::all);

// The topic's versions in the domain, or else in each domain. An unknown topic is no error.
[[nodiscard]] Result<Histories> history(const DaemonAddress& daemon, const std::string& topic);
// Version 0 pins the current state, and unpins all versions. Further errors: not_found,
// resource_limit.
[[nodiscard]] Result<Histories> set_pinned(const DaemonAddress& daemon,
                                           const std::string& topic,
                                           std::uint64_t version,
                                           bool is_pinned);

// Sets a topic's state, over all its groups. Nothing changes before commit(), and that is all or
// nothing. A put without samples empties the topic. The daemon ends a put that is silent for long,
// and takes at most four at a time.
//
// Further errors, each before any change and with the fix in its text: configuration (no rule keeps
// the topic), resource_limit, permission (DDS Security), invalid_argument (malformed content).
class Put {
  public:
    // Rules are checked here, so that a refusal comes before the samples are sent.
    [[nodiscard]] static Result<std::unique_ptr<Put>> begin(const DaemonAddress& daemon,
                                                            const TopicDescription& description,
                                                            const PutOptions& options);
    Put(const Put&) = delete;
    Put& operator=(const Put&) = delete;
    ~Put();

    // Oldest first. The payload is not needed after the call.
    [[nodiscard]] Status add(const ContentSample& sample);
    // Returns when the new state is on the topic's medium. After `unavailable` or `io` the topic
    // has either its old state or the new one; the same put may be repeated.
    [[nodiscard]] Result<PutOutcome> commit();

  private:
    struct Impl;
    explicit Put(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

// Puts everything that `content` yields.
[[nodiscard]] Result<PutOutcome> put(const DaemonAddress& daemon,
                                     ContentSource& content,
                                     const PutOptions& options);

}  // namespace durability::control
