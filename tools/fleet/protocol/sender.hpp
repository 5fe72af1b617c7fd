// Copies a member's own topics into the stream: claims free slots in the head, writes the parts,
// and then commits the head. Until the commit, readers see the old states. Small topics share one
// claim and one commit, because the head lists all topics.
#pragma once

#include "fleet/protocol/transfer.hpp"
#include "fleet/protocol/unrestored_backups.hpp"
#include "fleet/protocol/upkeep.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace durability::fleet {

class Sender {
  public:
    Sender(Context& context,
           Ownership& ownership,
           const Upkeep& upkeep,
           const UnrestoredBackups& unrestored)
        : context_(context),
          ownership_(ownership),
          upkeep_(upkeep),
          unrestored_(unrestored),
          up_(context.policy.max_rate) {}

    Due step(MonoTime now);

    // All uploads share the rate.
    [[nodiscard]] Pacer& pacer() { return up_; }
    [[nodiscard]] bool is_uploading(const Entry& place) const;
    // The age of the oldest change that is not in the stream, except for `committed`.
    [[nodiscard]] std::uint64_t unsent_seconds(MonoTime now,
                                               std::span<const StateChange> committed = {}) const;

  private:
    // A topic's state that was read from the store.
    struct Outgoing {
        std::string topic;
        Revision revision{};
        Succession succession{};
        std::optional<Upload> upload{};  // nothing: the topic is deleted
    };

    [[nodiscard]] bool is_unsent(const std::string& topic) const;
    [[nodiscard]] std::string objection(const std::string& topic, const Daemon::State& state) const;
    [[nodiscard]] bool keeps_version(const Outgoing& state, const Entry* successor) const;
    // Entry::since for the topic's next state.
    [[nodiscard]] std::uint64_t since_of(const Outgoing& state,
                                         const Entry& next,
                                         MonoTime now) const;
    MonoTime plan_round(MonoTime now);
    [[nodiscard]] bool fits_batch(const std::string& topic) const;
    Status begin_batch(MonoTime now);
    Status add_to_batch(const std::string& topic, MonoTime now);
    Status advance(std::vector<Outgoing>::iterator state, MonoTime now);
    Status commit(MonoTime now);
    void give_up_batch(MonoTime now);
    void note_synced(const Outgoing& state, const std::string& sha256);
    void note_failure(const std::string& topic, const Error& error, MonoTime now);

    Context& context_;
    Ownership& ownership_;
    const Upkeep& upkeep_;
    const UnrestoredBackups& unrestored_;
    Pacer up_;
    Backoff backoff_{std::chrono::minutes{5}};
    struct Change {
        MonoTime noticed;
        std::optional<MonoTime> after;  // the last round that did not see it; nothing: none
    };
    std::map<std::string, Change> unsent_;  // by topic
    std::optional<MonoTime> last_round_;
    std::map<std::string, MonoTime> not_before_;  // by Policy::every
    // The smallest topic comes last and goes first. Each round ends, so that none is starved.
    std::vector<std::string> round_;
    std::vector<Outgoing> batch_;
    bool needs_space_{false};  // the site's last upload met a full stream
};

}  // namespace durability::fleet
