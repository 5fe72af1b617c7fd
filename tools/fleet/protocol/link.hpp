// One member of a fleet: the protocol between its daemon and the stream. It has no socket, clock or
// thread. The caller connects the stream, and calls step() when it is due.
#pragma once

#include "fleet/protocol/context.hpp"

#include <memory>
#include <optional>
#include <string>

namespace durability::fleet {

class Link {
  public:
    // The references outlive the link. `ledger` is what the host saved last.
    Link(const Policy& policy,
         Stream& stream,
         Daemon& daemon,
         Host& host,
         std::optional<Ledger> ledger);
    Link(const Link&) = delete;
    Link& operator=(const Link&) = delete;
    ~Link();

    // Transfers at most one part in each direction. After an error, connect anew.
    Due step(MonoTime now);
    // What needs no server, for the time without a connection. The daemon hears of `reason`,
    // unless it is empty.
    void step_offline(const std::string& reason, MonoTime now);
    // Reads both heads again: anything may have happened while there was no connection.
    void on_connected();
    // A message on the subject of the site's head.
    void on_announcement(ByteView bytes);
    // Begins a new incarnation, which takes the name from whoever has it, and restores what that
    // computer has sent.
    void adopt();

  private:
    struct Incarnation;

    bool follow_daemon(MonoTime now);
    void begin_incarnation(Feed feed);
    void report_backup(const std::string& down_reason, MonoTime now);

    const Policy& policy_;
    Stream& stream_;
    Daemon& daemon_;
    Host& host_;
    std::optional<Ledger> saved_;
    bool is_adopting_{false};
    std::unique_ptr<Incarnation> incarnation_;
    MonoTime feed_due_{};
    std::string daemon_error_;  // of the last feed
    BackupReport reported_;
    MonoTime report_due_{};  // the next comparison with `reported_`
    MonoTime reported_at_{};
};

}  // namespace durability::fleet
