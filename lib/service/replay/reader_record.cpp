#include "service/replay/reader_record.hpp"

#include "discovery/peer_facts.hpp"

#include <algorithm>
#include <set>

namespace durability::service {
namespace {

std::set<Guid> live_sources(const ServedGroup& group) {
    std::set<Guid> sources = group.returning;
    for (const auto& [guid, writer] : group.writers)
        sources.insert(writer.source);
    return sources;
}

// A reader that stayed matched while the daemon lost it sends no new ACKNACK to show that its type
// fits. A replay to an unmatched Cyclone DDS reader would affect its siblings, so that reader must
// have made progress before.
bool may_be_matched(const LateReader& reader, const Covered& progress) {
    return !reader.shares_position() || progress.is_begun || progress.missing.empty() ||
           progress.missing.front().first > 1;
}

}  // namespace

bool may_keep_history(const ServedGroup& group, const Guid& source) {
    return !discovery::forgets_acknowledged(discovery::vendor_of(source.prefix),
                                            group.meta.key.durability);
}

std::optional<action::CheckOrder> recognize(LateReader& reader,
                                            const Covered& known,
                                            const ServedGroup& group) {
    reader.entry = known.is_there() ? LateReader::Entry::stayed : LateReader::Entry::returned;
    if (may_be_matched(reader, known)) reader.types_may_differ = false;
    reader.has_replay = true;
    // A reader that the daemon finds late may have been out of the writers' reach as well.
    if (known.is_there() && !reader.is_daemon() && group.policy.resends_in_doubt &&
        reader.appeared > after(group.opened, Timing::unreachable))
        reader.away_since = reader.present_since = group.opened;
    reader.unconfirmed = known.unconfirmed;
    if (const auto all = reader.unconfirmed.extract(Guid{})) {
        for (const Guid& source : group.authors)
            note_unconfirmed(reader.unconfirmed, source, all.mapped());
    }
    if (!known.unordered_after) return std::nullopt;
    reader.is_checked = false;
    return action::CheckOrder{.reader = reader.data.guid, .unknown_after = *known.unordered_after};
}

void add_earlier_writers(LateReader& reader,
                         bool is_new,
                         const ServedGroup& group,
                         const DeliveryFacts& facts,
                         MonoTime now) {
    const bool is_any = is_new && reader.precedes_daemon;
    if (!is_any && reader.unconfirmed.empty()) return;
    for (const Guid& source : live_sources(group)) {
        if ((is_any || reader.unconfirmed.contains(source)) &&
            facts.standing(group, source, reader).is_heard && may_keep_history(group, source))
            reader.handover.add_contender(source, after(now, Timing::periodic_repair));
    }
    std::erase_if(reader.unconfirmed,
                  [](const auto& entry) { return entry.second == store::max_arrival; });
}

bool record_pending(const LateReader& reader,
                    const DeliveryKey& key,
                    const ServedGroup& group,
                    ReaderProgress& progress) {
    const Guid& guid = reader.data.guid;
    const bool is_settled = reader.state == LateReader::State::done && reader.is_checked &&
                            reader.risks.empty() && reader.unconfirmed.empty();
    bool has_changed = is_settled && progress.on_ordered(key, guid);
    // Risks wait for the end of a round, while the group that caused them may be settled.
    for (const auto& risks : reader.risks) {
        if (reader.has_decided && progress.on_unordered(key, guid, risks->unordered_after()))
            has_changed = true;
    }
    if (!group.policy.resends_in_doubt || reader.is_daemon()) return has_changed;
    Covered::Unconfirmed sources;
    for (const auto& [source, since] : reader.handover.unconfirmed()) {
        const Arrival last = since == MonoTime::max()
                                 ? store::max_arrival
                                 : std::max(progress.arrival_at(since), reader.matched_at);
        note_unconfirmed(sources, source, last);
    }
    for (const auto& [source, since] : reader.overlap.unconfirmed())
        note_unconfirmed(
            sources, source, std::min(progress.arrival_at(since), reader.first_live - 1));
    return progress.on_unconfirmed(key, guid, sources, is_settled) || has_changed;
}

}  // namespace durability::service
