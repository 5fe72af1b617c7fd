#include "service/core/retractions.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// Bounds the records of a daemon that is restarted again and again within its lease.
constexpr std::size_t most_restored_retractions = 4'096;

}  // namespace

std::set<EntityId> Retractions::claimed(Side side) const {
    std::set<EntityId> ids;
    for (const auto& [name, id] : context_.entities.all(side))
        ids.insert(id);
    return ids;
}

void Retractions::start(MonoTime now) {
    // The earlier run was killed between two records, and so before the dispose.
    for (const EntityId id : claimed(Side::ingest)) {
        if (context_.entities.retracted(Side::ingest).contains(id)) forget({Side::ingest, {id}});
    }
    for (const Side side : {Side::ingest, Side::replay}) {
        const std::set<EntityId>& retracted = context_.entities.retracted(side);
        if (retracted.empty()) continue;
        Batch recent{side, {}, after(now, context_.timing().writer_answer)};
        Batch excess{side, {}};
        for (auto id = retracted.rbegin(); id != retracted.rend(); ++id)
            (recent.ids.size() < most_restored_retractions ? recent : excess).ids.push_back(*id);
        forget(excess);
        dispose(recent);
        // SEDP drops a dispose that the peers so far have acknowledged, and others return later.
        repeats_.push_back(recent);
        recent.due = after(now, context_.config.network_lease);
        disposed_.push_back(std::move(recent));
    }
}

void Retractions::tick(MonoTime now) {
    for (const Side side : {Side::ingest, Side::replay}) {
        std::vector<EntityId> ids = context_.entities.take_retracted(side);
        if (ids.empty()) continue;
        const std::uint64_t ticket = context_.next_ticket();
        context_.commands.emplace_back(context_.entities.next_id_record(side, ticket));
        unsaved_.push_back({side, std::move(ids), after(now, store_timeout), ticket});
    }
    while (!unsaved_.empty() && unsaved_.front().due <= now)
        dispose_first_unsaved(now);
    for (; !repeats_.empty() && repeats_.front().due <= now; repeats_.pop_front())
        dispose(repeats_.front());
    for (; !disposed_.empty() && disposed_.front().due <= now; disposed_.pop_front()) {
        if (disposed_.front().ticket == 0) dispose(disposed_.front());
        forget(disposed_.front());
    }
}

void Retractions::on_saved(std::uint64_t ticket, MonoTime now) {
    if (!unsaved_.empty() && unsaved_.front().ticket == ticket) dispose_first_unsaved(now);
}

void Retractions::flush(MonoTime now) {
    tick(now);
    while (!unsaved_.empty())
        dispose_first_unsaved(now);
}

void Retractions::dispose(const Batch& batch) {
    for (const EntityId id : batch.ids)
        participants_[batch.side]->retract(id);
}

void Retractions::dispose_first_unsaved(MonoTime now) {
    Batch& batch = disposed_.emplace_back(std::move(unsaved_.front()));
    unsaved_.pop_front();
    batch.due = after(now, context_.config.network_lease);
    dispose(batch);
}

// A retracted replay writer stays claimed while its readers' progress is stored under its id.
void Retractions::forget(const Batch& batch) {
    const auto kept = batch.side == Side::replay ? claimed(batch.side) : std::set<EntityId>{};
    for (const EntityId id : batch.ids) {
        if (kept.contains(id)) continue;
        context_.entities.forget_retracted(batch.side, id);
        context_.erase(store::RecordKind::identity, EntityIds::retracted_key(batch.side, id));
    }
}

// Old records can wait for the next turn.
MonoTime Retractions::next_deadline() const {
    return std::min(unsaved_.empty() ? MonoTime::max() : unsaved_.front().due,
                    repeats_.empty() ? MonoTime::max() : repeats_.front().due);
}

}  // namespace durability::service
