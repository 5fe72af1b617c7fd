#include "service/ingest/owner_watch.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "model/publisher.hpp"
#include "service/core/timing.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

bool may_have_claims(const ServedGroup& group, const SourceWriter& writer) {
    if (writer.samples_at_lapse) return writer.samples > *writer.samples_at_lapse;
    return writer.samples > 0 || group.authors.contains(writer.source);
}

bool may_outrank_another(const ServedGroup& group, const SourceWriter& writer) {
    return std::ranges::any_of(group.writers, [&](const auto& entry) {
        return &entry.second != &writer &&
               entry.second.data.qos.ownership_strength <= writer.data.qos.ownership_strength;
    });
}

// A restarted program has the persistence GUID of its crashed run, whose lease may not have ended.
const SourceWriter* next_run_of(const ServedGroup& group, const SourceWriter& writer) {
    for (const auto& [guid, other] : group.writers) {
        if (other.source == writer.source && other.appeared > writer.appeared && other.samples > 0)
            return &other;
    }
    return nullptr;
}

}  // namespace

void OwnerWatch::restore(const store::Record& record) {
    const auto source = source_of_key(store::RecordType::lapse, record.key);
    if (record.kind != store::RecordKind::identity || !source) return;
    ByteReader in(record.value);
    const WallTime noticed{Duration{in.i64()}};
    if (in.ok()) lapsed_.emplace(*source, noticed);
}

void OwnerWatch::forget(const Guid& source) {
    if (lapsed_.erase(source) != 0) context_.erase(store::RecordType::lapse, source);
}

void OwnerWatch::forget_all_but(const std::set<Guid>& kept) {
    for (auto at = lapsed_.begin(); at != lapsed_.end();) {
        const Guid source = (at++)->first;
        if (!kept.contains(source)) forget(source);
    }
}

void OwnerWatch::add_group(ServedGroup& group, Now now) {
    if (group.meta.key.ownership != OwnershipKind::exclusive) return;
    Contest& contest = contests_[group.handle];
    for (const Guid& source : group.authors) {
        if (const auto found = lapsed_.find(source); found != lapsed_.end())
            contest.lapses.push_back({source, found->second, Duration::zero()});
    }
    update(group, contest, now);
}

void OwnerWatch::remove_group(ServedGroup& group) {
    const auto contest = contests_.extract(group.handle);
    if (!contest) return;
    for (const auto& [guid, writer] : contest.mapped().writers)
        participant_.liveliness().forget(guid);
    submit(group, contest.mapped(), {}, {});
}

std::optional<OwnerLease> OwnerWatch::watch(const SourceWriter& writer, MonoTime now) {
    const Guid& guid = writer.data.guid;
    const Liveliness& offered = writer.data.qos.liveliness;
    if (!offered.lease_duration.infinite()) {
        participant_.liveliness().watch(guid, offered.kind, now);
        return OwnerLease(to_duration(offered.lease_duration), true, now);
    }
    // The client of a discovery server renews its lease only there.
    const discovery::RemoteParticipant* const owner = participant_.spdp().find(guid.prefix);
    if (owner == nullptr || owner->is_listed || owner->data.lease.infinite()) return std::nullopt;
    participant_.liveliness().watch(guid, std::nullopt, now);
    return OwnerLease(to_duration(owner->data.lease), false, now);
}

void OwnerWatch::add_writer(ServedGroup& group, const SourceWriter& writer, Now now) {
    const auto found = contests_.find(group.handle);
    if (found == contests_.end()) return;
    Contest& contest = found->second;
    const auto [entry, is_new] = contest.writers.try_emplace(writer.data.guid);
    if (!is_new) return;
    entry->second.lease = watch(writer, now.mono);
    if (writer.data.qos.liveliness.kind == LivelinessKind::automatic)
        entry->second.seen_alive = now.wall;
    const bool has_stayed = writer.appeared == MonoTime::min();
    if (has_stayed) contest.search_until = after(now.mono, Timing::endpoint_discovery);
    const bool is_catching_up = now.mono < contest.search_until || !group.returning.empty() ||
                                std::ranges::any_of(contest.writers, [](const auto& one) {
                                    return one.second.backlog.has_value();
                                });
    if (is_catching_up || group.authors.contains(writer.source)) {
        const bool repeats = writer.data.qos.reliability == ReliabilityKind::reliable;
        entry->second.backlog =
            Backlog{repeats ? after(now.mono, context_.timing().writer_answer) : now.mono};
    }
    update(group, contest, now);
}

// No lease ends the claims of a run that the daemon has not found again since its own start.
void OwnerWatch::end_unseen_run(ServedGroup& group, const SourceWriter& next, Now now) {
    const auto contest = contests_.find(group.handle);
    const auto is_run = [&](const auto& entry) { return entry.second.source == next.source; };
    if (contest == contests_.end() || !next.data.created.valid() ||
        std::ranges::count_if(group.writers, is_run) > 1)
        return;
    const WallTime ended = std::min(now.wall, to_wall_time(next.data.created));
    contest->second.lapses.push_back({next.source, ended, Duration{1}, ended});
    if (!lapsed_.contains(next.source) || lapsed_.at(next.source) < ended)
        save_lapse(next.source, ended);
    update(group, contest->second, now);
}

void OwnerWatch::remove_writer(ServedGroup& group, SourceWriter& writer, bool has_exited, Now now) {
    const auto found = contests_.find(group.handle);
    if (found == contests_.end()) return;
    const auto watched = found->second.writers.extract(writer.data.guid);
    if (!watched) return;
    participant_.liveliness().forget(writer.data.guid);
    if (!has_exited && may_have_claims(group, writer)) lapse(group, writer, watched.mapped(), now);
    // A persistence GUID can return, and then no longer looks retired to recovery. A writer that
    // leaves a confined group may only be moving.
    if (has_exited && writer.source != writer.data.guid && !group.meta.key.stays_on_host &&
        may_have_claims(group, writer) && next_run_of(group, writer) == nullptr)
        save_lapse(writer.source, now.wall);
    // The source is not retired while the lease of its crashed earlier run lasts.
    const auto is_other_run = [&](const auto& entry) {
        return &entry.second != &writer && entry.second.source == writer.source;
    };
    if (has_exited && std::ranges::any_of(group.writers, is_other_run))
        end_claims(writer.data.guid, now.wall);
    update(group, found->second, now);
}

void OwnerWatch::stop_awaiting(const ServedGroup& group, const Guid& writer) {
    const auto contest = contests_.find(group.handle);
    if (contest == contests_.end() || !contest->second.writers.contains(writer)) return;
    Writer& watched = contest->second.writers.at(writer);
    watched.lease.reset();
    if (!participant_.has_held_data(writer)) watched.backlog.reset();
}

void OwnerWatch::end_claims(const Guid& writer, WallTime exited) {
    const ServedGroup& group = *context_.groups.of_writer(writer);
    const auto contest = contests_.find(group.handle);
    const SourceWriter& ended = group.writers.at(writer);
    if (contest == contests_.end() || next_run_of(group, ended) != nullptr) return;
    recorder_.submit();
    // With a lease above zero, the claims still count for the earlier samples that the store
    // defers.
    context_.commands.emplace_back(
        store::UpdateOwners{group.handle,
                            contest->second.awaited.value_or(std::set<Guid>{}),
                            {{ended.source, exited, Duration{1}, exited}}});
}

void OwnerWatch::follow_backlog(const Guid& guid, Writer& writer, MonoTime now) {
    if (!writer.backlog) return;
    Backlog& backlog = *writer.backlog;
    if (const auto status = participant_.writer_status(guid); status && status->heartbeat_seen) {
        if (!backlog.last) backlog.last = status->announced_last;
        if (std::exchange(backlog.received, status->received) < status->received)
            backlog.timeout = after(now, context_.timing().writer_answer);
    }
    if (now < backlog.timeout && (!backlog.last || backlog.received < *backlog.last)) return;
    writer.backlog.reset();
    if (writer.lease) writer.lease->distrust(now);
}

void OwnerWatch::lapse(const ServedGroup& group,
                       SourceWriter& writer,
                       const Writer& watched,
                       Now now) {
    if (!watched.lease) return;
    flush_(group.meta.key.topic);  // delayed samples would renew the claims later
    writer.samples_at_lapse = writer.samples;
    store::UpdateOwners::Lapse ended{
        writer.source, now.wall, watched.lease->certain_for(), watched.seen_alive};
    if (const SourceWriter* const next = next_run_of(group, writer)) {
        constexpr Duration rounding = std::chrono::milliseconds{1};
        const MonoTime last_claim =
            std::max(next->first_written - rounding, writer.first_samples.last_arrived());
        ended = {writer.source, now.wall - (now.mono - last_claim)};
    }
    contests_.at(group.handle).lapses.push_back(ended);
    save_lapse(writer.source, ended.noticed);
}

// Recovery would give the writer its claims back.
void OwnerWatch::save_lapse(const Guid& source, WallTime noticed) {
    lapsed_[source] = noticed;
    Buffer value;
    ByteWriter(value).i64(noticed.time_since_epoch().count());
    context_.save(store::RecordType::lapse, source, std::move(value));
}

void OwnerWatch::update(ServedGroup& group, Contest& contest, Now now) {
    std::set<Guid> awaited = group.returning;
    if (now.mono < contest.search_until) {
        awaited.insert(unknown_guid);
        due_ = std::min(due_, contest.search_until);
    }
    const bool has_waiting_samples = group.undecided_until != MonoTime::min();
    for (auto& [guid, writer] : contest.writers) {
        SourceWriter& source = group.writers.at(guid);
        writer.has_rival =
            (writer.has_rival && has_waiting_samples) || may_outrank_another(group, source);
        if (writer.backlog) {
            awaited.insert(guid);
            due_ = std::min(due_, writer.backlog->timeout);
            continue;
        }
        std::optional<OwnerLease>& lease = writer.lease;
        if (!lease) continue;
        const bool has_expired = lease->update(participant_.liveliness().of(guid), now.mono);
        due_ = std::min(due_, lease->next_deadline());
        if (!may_have_claims(group, source)) continue;
        if (has_expired) lapse(group, source, writer, now);
        if (lease->is_awaited(now.mono) && writer.has_rival) awaited.insert(guid);
    }
    submit(group, contest, std::move(awaited), now.mono);
}

void OwnerWatch::submit(ServedGroup& group,
                        Contest& contest,
                        std::set<Guid> awaited,
                        MonoTime now) {
    is_waiting_ = is_waiting_ || !awaited.empty();
    const bool was_waiting = contest.awaited && !contest.awaited->empty();
    const bool has_deferred =
        std::exchange(contest.samples_taken, group.samples_taken) != group.samples_taken &&
        was_waiting;
    if (awaited.empty()) {
        if (std::exchange(group.undecided_until, MonoTime::min()) != MonoTime::min())
            has_released_ = true;
    } else if (has_deferred && group.undecided_until == MonoTime::min()) {
        group.undecided_until = after(now, 2 * OwnerLease::longest_wait);
    }
    if (contest.awaited == awaited && contest.lapses.empty() && !has_deferred) return;
    contest.awaited = awaited;
    recorder_.submit();
    context_.commands.emplace_back(
        store::UpdateOwners{group.handle, std::move(awaited), std::exchange(contest.lapses, {})});
}

void OwnerWatch::update_all(Now now) {
    due_ = MonoTime::max();
    is_waiting_ = false;
    for (auto& [handle, contest] : contests_)
        update(*context_.groups.find(handle), contest, now);
}

void OwnerWatch::check_leases(Now now) {
    if (now.mono >= due_) update_all(now);
}

bool OwnerWatch::tick(Now now) {
    // Submitting on every turn would bypass the backpressure of a full queue.
    if (now.mono >= due_ || (is_waiting_ && !context_.store_blocked)) {
        for (auto& [handle, contest] : contests_) {
            for (auto& [guid, writer] : contest.writers)
                follow_backlog(guid, writer, now.mono);
        }
        update_all(now);
    }
    return std::exchange(has_released_, false);
}

}  // namespace durability::service
