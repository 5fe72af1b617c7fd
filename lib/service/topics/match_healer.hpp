// Offers the process of a stalled writer a new reader: an alias of the daemon's reader, which no
// other process sees (participant/reader_aliases.hpp).
//
// The older readers stay until the process's writers have matched the newest one, and all that they
// wrote before that is stored. Only then are they disposed, so that no writer waits for them. The
// aliases are stored as named entity ids, and so survive a restart. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

class StallMonitor;

class MatchHealer {
  public:
    MatchHealer(Context& context, participant::Participant& ingest, const StallMonitor& stalls)
        : context_(context), ingest_(ingest), stalls_(stalls) {}

    // Whether a description in EntityIds is that of an alias.
    [[nodiscard]] static bool owns(std::string_view name) { return parse(name).has_value(); }

    // After EntityIds has restored its records, and before any reader exists.
    void start(MonoTime now);
    void tick(MonoTime now);
    // Retracts the aliases whose reader or process has ended.
    void drop_obsolete(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const { return is_busy_ ? next_step_ : MonoTime::max(); }

  private:
    using Key = participant::ReaderAliases::Key;
    struct Healing {
        // By attempt, from 1. The alias under 0 has replaced the reader.
        std::map<int, EntityId> aliases;
        bool is_changed{false};  // the participant does not have these aliases yet
        MonoTime next_attempt{MonoTime::min()};
        MonoTime next_probe{MonoTime::min()};
        Duration probe_delay{};
        MonoTime expires{MonoTime::max()};  // unless the process is seen again

        [[nodiscard]] int attempts() const { return aliases.empty() ? 0 : aliases.rbegin()->first; }
        [[nodiscard]] EntityId newest() const { return aliases.rbegin()->second; }
    };

    [[nodiscard]] static std::string name_of(const Key& key, int attempt);
    [[nodiscard]] static std::optional<std::pair<Key, int>> parse(std::string_view name);
    // Nothing if a new reader cannot help the writer, or could do harm.
    [[nodiscard]] std::optional<Key> key_of(const Guid& writer, MonoTime now) const;
    // The recorded writers of the process that use the reader, or are about to.
    [[nodiscard]] std::vector<Guid> writers_of(const Key& key) const;
    [[nodiscard]] bool needs_older_readers(const Guid& writer, EntityId newest) const;
    void attempt(const Guid& writer, MonoTime now);
    void apply(const Key& key, Healing& healing);
    void advance(const Key& key, Healing& healing, MonoTime now);
    void retract(const Healing& healing, EntityId kept = entity::unknown);
    void release_names(const Key& key, const Healing& healing);

    Context& context_;
    participant::Participant& ingest_;
    const StallMonitor& stalls_;
    std::map<Key, Healing> healings_;
    MonoTime next_step_{MonoTime::min()};
    bool is_busy_{false};  // the next step should not wait for the loop to turn by itself
};

}  // namespace durability::service
