// Finds matched writers and late readers that should be making progress and are not, so that their
// topic is never reported as ok. It only observes; MatchHealer acts on what it finds.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"
#include "service/core/source_table.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace durability::service {

class AckGate;
class DeliveryTable;

struct Stall {
    std::string reason;
    std::string cure;
};

class StallMonitor {
  public:
    // Without progress for this long, an endpoint is stalled.
    static constexpr Duration timeout = std::chrono::seconds{10};

    struct Observed {
        const participant::Participant& ingest;
        const participant::Participant& replay;
        const AckGate& gate;
        const DeliveryTable& deliveries;
        const SourceTable& sources;
    };
    StallMonitor(Context& context, Observed observed) : context_(context), observed_(observed) {}

    // Checks all endpoints, at most once a second. Needs no deadline of its own, because
    // announcements and retransmissions keep the loop turning.
    void tick(Now now);

    // All return null if no such endpoint is stalled.
    [[nodiscard]] const Stall* of_group(const ServedGroup& group) const;
    [[nodiscard]] const Stall* of_writer(const Guid& writer) const { return find({writer, {}}); }
    [[nodiscard]] const Stall* of_reader(const Guid& reader, EntityId replay_writer) const {
        return find({reader, replay_writer});
    }
    // The stalled writers for which the fault may lie in their match with the daemon's reader.
    [[nodiscard]] const std::vector<Guid>& suspect_matches() const { return suspect_matches_; }

  private:
    // The remote endpoint and, for a reader, the replay writer that serves it.
    using Key = std::pair<Guid, EntityId>;
    struct Watch {
        std::uint64_t progress{0};    // changes whenever the endpoint advances
        std::uint64_t unreadable{0};  // a writer's unreadable submessages at its last progress
        MonoTime since{};             // of the last progress, or when nothing was outstanding
        Stall stall;                  // the reason is empty while the endpoint is not stalled
    };
    using Watches = std::map<Key, Watch>;

    [[nodiscard]] const Stall* find(const Key& key) const;
    // Moves the endpoint's watch into `watches_`, and starts it again if `progress` has changed.
    Watch& renew(Watches& before, const Key& key, std::uint64_t progress, MonoTime now);
    // `cause` has an empty reason if nothing is outstanding. True if the stall has just begun.
    static bool update(Watch& watch, Stall cause, MonoTime now);
    [[nodiscard]] bool is_held_back(const rtps::WriterStatus& status, MonoTime now) const;
    void check_writers(Watches& before, Now now);
    void check_readers(Watches& before, Now now);
    void report(EventKind kind, const std::string& topic, const Key& key, Now now);

    Context& context_;
    Observed observed_;
    Watches watches_;
    std::map<EntityId, Key> stalled_readers_;  // one for each replay writer that has any
    std::vector<Guid> suspect_matches_;
    std::uint64_t refused_fragments_{0};  // by limits.buffers, at the last check
    MonoTime buffers_full_until_{MonoTime::min()};
    MonoTime next_check_{MonoTime::min()};
};

}  // namespace durability::service
