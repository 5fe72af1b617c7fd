// What the parts of a domain's service share: configuration, the way to the store, events, ids.
#pragma once

#include "base/invariant.hpp"
#include "durability/config.hpp"
#include "model/history_order.hpp"
#include "service/core/entity_ids.hpp"
#include "service/core/event_log.hpp"
#include "service/core/limit_book.hpp"
#include "service/core/peer_sync.hpp"
#include "service/core/served_groups.hpp"
#include "service/core/timing.hpp"
#include "service/core/topic_access.hpp"
#include "store/api/commands.hpp"

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

namespace durability::service {

// The life cycle of a domain's service. It only moves forward, and may skip phases.
enum class Phase : std::uint8_t {
    created,
    loading,    // the store opens groups; peers have heard nothing yet
    announced,  // the store is slow, so the participants run with the groups that are open
    serving,    // the store has answered for every stored or configured group
    offline,    // takes the place of the three before: no group is opened, and nothing is sent
    ended,
};
[[nodiscard]] constexpr bool is_announced(Phase phase) {
    return phase == Phase::announced || phase == Phase::serving;
}

struct Context {
    const Config& config;
    std::uint32_t domain{0};
    EventLog& events;
    std::deque<store::Command>& commands;  // to the store, in order
    EntityIds& entities;
    ServedGroups& groups;
    std::uint64_t last_ticket{0};
    // The store's queue is full: commands wait, nothing more is appended to them.
    bool store_blocked{false};
    LimitBook limits{};
    TopicAccess access{};
    HistoryOrder history_order{};  // written by WriterMoves, and by searches
    PeerSync* peer_sync{&PeerSync::none()};
    bool has_new_identity{false};  // so readers take an earlier run for another daemon

    void report(Event event, std::string_view subject, Now now) {
        limits.note(event);
        events.report(std::move(event), subject, now);
    }
    // An event whose first field names the domain.
    [[nodiscard]] Event domain_event(EventKind kind, EventFields fields) const {
        fields.emplace(fields.begin(), "domain", std::to_string(domain));
        return make_event(kind, std::move(fields));
    }
    [[nodiscard]] Timing timing() const { return Timing(config.replay.handover_window); }
    [[nodiscard]] std::uint64_t next_ticket() { return ++last_ticket; }
    // The id of an endpoint of ours; a new one is stored before peers hear of it.
    [[nodiscard]] EntityId claim(Side side, const std::string& description, EntityKind kind) {
        const EntityIds::Given given = entities.claim(side, description, kind);
        if (given.is_new) {
            save(store::RecordKind::identity, entity_key(side, description), encode(given.id));
        }
        return given.id;
    }
    // Has Retractions dispose the endpoint. False if it was retracted before.
    bool retract(Side side, EntityId id) {
        if (!entities.retract(side, id)) return false;
        save(store::RecordKind::identity, EntityIds::retracted_key(side, id), encode(id));
        return true;
    }
    // Undoes claim().
    void release(Side side, const std::string& description) {
        erase(store::RecordKind::identity, entity_key(side, description));
        entities.retire(side, description);
    }
    void erase(store::RecordKind kind, Buffer key) {
        commands.emplace_back(store::EraseRecord{kind, std::move(key)});
    }
    void save(store::RecordKind kind, Buffer key, Buffer value) {
        invariant(record_type(kind, key).has_value(), "every record has a row in the schema");
        commands.emplace_back(store::SaveRecord{0, kind, std::move(key), std::move(value), false});
    }
    // The same for a record about a source.
    void erase(store::RecordType type, const Guid& source) {
        erase(spec_of(type).kind, source_key(type, source));
    }
    void save(store::RecordType type, const Guid& source, Buffer value) {
        save(spec_of(type).kind, source_key(type, source), std::move(value));
    }
};

}  // namespace durability::service
