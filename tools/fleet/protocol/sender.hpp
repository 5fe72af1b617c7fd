// Copies a member's own topics into the stream: claims a free slot in the head, writes the parts,
// and then commits the head. Until the commit, readers see the old state.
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
    // The place that is being written, or null.
    [[nodiscard]] const Entry* upload() const { return upload_ ? &upload_->entry() : nullptr; }
    // The age of the oldest change that is not in the stream, of other topics than `except`.
    [[nodiscard]] std::uint64_t unsent_seconds(MonoTime now, std::string_view except = {}) const;

  private:
    [[nodiscard]] bool is_unsent(const std::string& topic) const;
    [[nodiscard]] std::string objection(const std::string& topic, const Daemon::State& state) const;
    [[nodiscard]] bool keeps_version(const std::string& topic, const Entry* successor) const;
    // Entry::since for the topic's next state.
    [[nodiscard]] std::uint64_t since_of(const Entry& next, MonoTime now) const;
    MonoTime plan_round(MonoTime now);
    Status begin(const std::string& topic, MonoTime now);
    Status advance(Upload& upload, MonoTime now);
    Status commit(const std::string& topic, const Entry* entry, MonoTime now);
    Status note_synced(const std::string& topic, const std::string& sha256);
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
    std::optional<Upload> upload_;
    // Both of the state that was read last.
    Revision revision_{};
    Succession succession_;
    bool needs_space_{false};  // the site's last upload met a full stream
};

}  // namespace durability::fleet
