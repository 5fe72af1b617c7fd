#include "service/ingest/writer_moves.hpp"

#include "base/invariant.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>
#include <vector>

namespace durability::service {
namespace {

// Whether the samples of the confined group fit the other one. The type id and the offer in a key
// depend on which writer came first.
bool is_unconfined_twin(GroupKey confined, const GroupKey& other) {
    if (!std::exchange(confined.stays_on_host, false)) return false;
    confined.type_hash = other.type_hash;
    confined.offer = other.offer;
    return confined == other;
}

}  // namespace

void WriterMoves::restore(const store::Record& record) {
    if (record.kind != store::RecordKind::identity) return;
    if (const auto source = source_of_key(store::RecordType::moving, record.key))
        moving_.insert(*source);
    if (const auto source = source_of_key(store::RecordType::moved_order, record.key))
        context_.history_order.restore(*source, record.value);
}

void WriterMoves::begin(const std::string& topic, const Guid& source) {
    review(topic);
    if (moving_.insert(source).second) context_.save(store::RecordType::moving, source, {1});
}

std::optional<GroupHandle> WriterMoves::bring_along(ServedGroup& group,
                                                    const Guid& source,
                                                    const std::optional<store::WriterQos>& qos) {
    const GroupKey& key = group.meta.key;
    const std::vector<ServedGroup*>& groups = context_.groups.of_topic(key.topic);
    const auto found = std::ranges::find_if(groups, [&](const ServedGroup* one) {
        return one->state == ServedGroup::State::open && one->authors.contains(source) &&
               is_unconfined_twin(one->meta.key, key);
    });
    if (found == groups.end()) return std::nullopt;
    // The source was last seen confined, as by the previous run.
    if (sources_.of(source).location.is_confined) begin(key.topic, source);
    if (!is_waiting(source)) return std::nullopt;
    ServedGroup& from = **found;
    copies_.emplace(source, Copy{from.meta.key, group.handle});
    sources_.on_move(from, group, source);
    group.has_data = true;
    group.last_written = std::max(group.last_written, from.last_written);
    group.last_written_in_run = std::max(group.last_written_in_run, from.last_written_in_run);
    context_.commands.emplace_back(store::CopyWriter{
        from.handle, group.handle, source, sources_.of(source).restarted_after, qos});
    return from.handle;
}

ServedGroup* WriterMoves::destination(const ServedGroup& confined, const Guid& source) const {
    for (ServedGroup* group : context_.groups.of_topic(confined.meta.key.topic)) {
        if (is_unconfined_twin(confined.meta.key, group->meta.key) &&
            (group->authors.contains(source) || group->has_writer_of(source)))
            return group;
    }
    GroupKey key = confined.meta.key;
    key.stays_on_host = false;
    return context_.groups.find(key);
}

void WriterMoves::leave(ServedGroup& confined, const Guid& source, Now now) {
    drop(confined, source, now);
    erase(source);
}

// The release recorded the writer anew in the other group, and never changed these samples again.
// Without a key they outdate nothing, so they stay unless the other group has taken their place.
void WriterMoves::drop_if_outdated(ServedGroup& confined, const Guid& source, Now now) {
    const Publisher& publisher = sources_.of(source);
    if (moving_.contains(source) || publisher.origin != Publisher::Origin::discovered ||
        !publisher.location.is_local || publisher.location.is_confined)
        return;
    if (!confined.meta.key.keyed && (confined.meta.contract.history == ContractHistory::keep_all ||
                                     destination(confined, source) == nullptr))
        return;
    drop(confined, source, now);
    report(confined, source, "an outdated second copy of its samples is removed", now);
}

void WriterMoves::on_copied(const store::WriterCopied& copied, Now now) {
    const Guid& source = copied.source_writer;
    if (!invariant(copies_.contains(source), "the store copies only what it is asked to")) return;
    if (copied.restarted_after != 0) sources_.on_restarted(source, copied.restarted_after);
    keep_order(copied);
    // The copies have new arrival numbers, so only their timestamps rank them against older
    // arrivals.
    if (!copied.moved.others.empty()) sources_.on_overtaken(source, {{}, to_timestamp(now.wall)});
    // The originals and the record stay, so the next run tries again.
    if (!copied.is_complete) return;
    copies_.at(source).last = copied.last;
    if (copied.last == SequenceNumber{}) finish(source, now);
}

// The store syncs the record before it removes the originals.
void WriterMoves::keep_order(const store::WriterCopied& copied) {
    const Guid& source = copied.source_writer;
    const ServedGroup* const to = context_.groups.find(copies_.at(source).to);
    // A move that is repeated after the originals were evicted leaves the order as it is.
    if (to == nullptr || !is_history(*to) || copied.moved.copies.empty()) return;
    const bool had_record = context_.history_order.forget(source);
    if (Buffer order = context_.history_order.add(source, copied.moved); !order.empty()) {
        context_.save(store::RecordType::moved_order, source, std::move(order));
    } else if (had_record) {
        context_.erase(store::RecordType::moved_order, source);
    }
}

void WriterMoves::forget_unknown() {
    for (const Guid& source : context_.history_order.sources()) {
        if (!sources_.contains(source) && context_.history_order.forget(source))
            context_.erase(store::RecordType::moved_order, source);
    }
}

void WriterMoves::on_committed(const store::Committed& committed, Now now) {
    if (copies_.empty()) return;
    for (const store::Committed::Mark& mark : committed.marks) {
        const auto found = copies_.find(mark.transport_writer);
        if (found == copies_.end()) continue;
        const Copy& copy = found->second;
        if (!copy.is_committed && copy.to == mark.group && copy.last && mark.through >= *copy.last)
            finish(mark.transport_writer, now);
    }
}

void WriterMoves::finish(const Guid& source, Now now) {
    Copy& copy = copies_.at(source);
    copy.is_committed = true;
    copy.drop_by = after(now.mono, Timing::rediscovery);
    drop_originals(now);
}

// A reader that was matched before the move does not get the copies.
void WriterMoves::drop_originals(Now now) {
    for (auto& [source, copy] : copies_) {
        if (copy.drop_by == MonoTime::max()) continue;
        ServedGroup* const from = context_.groups.find(copy.from);
        if (from != nullptr && from->is_minded && now.mono < copy.drop_by) continue;
        copy.drop_by = MonoTime::max();
        if (from == nullptr || from->state != ServedGroup::State::open) continue;
        drop(*from, source, now);
        report(*from, source, "its samples are served to other hosts too", now);
    }
}

void WriterMoves::drop(ServedGroup& confined, const Guid& source, Now now) {
    invariant(confined.meta.key.stays_on_host, "only a confined group is left");
    sources_.remove_author(confined, source);
    sources_.stop_awaiting(confined, source);
    vacated_.insert(confined.meta.key);
    store::WriterGone gone{confined.handle, source, now.wall};
    gone.has_moved = true;
    context_.commands.emplace_back(std::move(gone));
}

void WriterMoves::report(const ServedGroup& confined,
                         const Guid& source,
                         std::string effect,
                         Now now) {
    context_.events.report_always(context_.domain_event(EventKind::WriterMoved,
                                                        {{"topic", confined.meta.key.topic},
                                                         {"writer", to_string(source)},
                                                         {"effect", std::move(effect)}}),
                                  now);
}

void WriterMoves::on_forgotten(const store::WriterForgotten& forgotten) {
    const ServedGroup* const group = context_.groups.find(forgotten.group);
    if (group != nullptr && group->meta.key.stays_on_host &&
        !group->has_writer_of(forgotten.source_writer))
        erase(forgotten.source_writer);
}

void WriterMoves::erase(const Guid& source) {
    const auto copy = copies_.find(source);
    if (copy != copies_.end() && !copy->second.last) return;  // the store is still to answer
    copies_.erase(source);
    if (moving_.erase(source) != 0) context_.erase(store::RecordType::moving, source);
}

}  // namespace durability::service
