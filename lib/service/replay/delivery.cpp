// The events that change the facts of a delivery.
#include "service/replay/delivery.hpp"

#include "base/invariant.hpp"
#include "base/text.hpp"
#include "discovery/client_marks.hpp"
#include "discovery/peer_facts.hpp"
#include "service/replay/shared_position.hpp"
#include "service/replay/veto.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// Progress::reached lags by up to this, to spare the disk.
constexpr Duration reached_interval = std::chrono::seconds{10};

constexpr std::string_view served_before = "another reader of its process was served before";
constexpr std::string_view cure_of_late_comer =
    "let the reader request TRANSIENT_LOCAL, or set compatibility.spdp_vendor: cyclonedds";

constexpr std::string_view replay_overheard =
    "a new VOLATILE reader may have received a replay to another reader of its process";

constexpr std::string_view other_type =
    "the stored messages have another ROS 2 type hash than the subscriber, which would misread "
    "them";
constexpr std::string_view cure_of_other_type =
    "publish the topic again with the subscriber's version of the message type";

}  // namespace

void Delivery::enter(LateReader& reader, State state, std::string_view reason) {
    invariant(may_follow(reader.state, state), "a late reader goes from one state to the next");
    if (context_.config.log.level == LogLevel::trace && context_.events.on_trace) {
        context_.events.on_trace(fmt::format("reader={} topic={} {} -> {}: {}",
                                             to_string(reader.data.guid),
                                             quote_if_needed(reader.data.topic),
                                             name(reader.state),
                                             name(state),
                                             reason));
    }
    reader.state = state;
    if (state != State::done) return;
    reader.request = {};
    reader.round = {};
    reader.decision.superseded = {};
    reader.join.end_round();
    if (reader.asked) reader.asked->end_round(reader.is_daemon() || !reader.join.has_open_window());
}

std::vector<DeliveryAction> Delivery::take_actions() {
    for (auto& [guid, reader] : readers_)
        std::ranges::move(reader.join.take_probes(), std::back_inserter(actions_));
    return std::exchange(actions_, {});
}

std::vector<LateReader*> Delivery::readers_in(State state) {
    std::vector<LateReader*> found;
    for (auto& [guid, reader] : readers_) {
        if (reader.state == state) found.push_back(&reader);
    }
    return found;
}

void Delivery::serve_nothing(LateReader& reader, std::string reason) {
    reader.reason = std::move(reason);
    actions_.emplace_back(action::Begin{reader.data.guid});
    enter(reader, State::done, quote_if_needed(reader.reason));
}

void Delivery::refuse(LateReader& reader, std::string_view reason, std::string_view cure, Now now) {
    const std::string guid = to_string(reader.data.guid);
    context_.report(make_event(EventKind::ReaderCannotBeServed,
                               {{"topic", reader.data.topic},
                                {"reader", guid},
                                {"requests", std::string(name(reader.data.qos.durability))},
                                {"reason", std::string(reason)},
                                {"cure", std::string(cure)}}),
                    guid,
                    now);
    reader.cure = cure;
    serve_nothing(reader, std::string(reason));
}

void Delivery::report_unverified(const LateReader& reader, std::string_view effect, Now now) {
    // Each effect has its own rate limit, so that none suppresses another.
    context_.report(make_event(EventKind::OrderUnverified,
                               {{"topic", reader.data.topic},
                                {"writer", "unknown"},
                                {"delay", "unknown"},
                                {"effect", std::string(effect)},
                                {"cure", "publish the current value again"}}),
                    fmt::format("{} {}", reader.data.topic, effect),
                    now);
}

void Delivery::check_invariants() const {
    for (const auto& [guid, reader] : readers_) {
        invariant(
            reader.wants_history() || (reader.state == State::done && reader.join.doubts().empty()),
            "a VOLATILE reader gets nothing");
        invariant(reader.state != State::deciding || search_, "a deciding reader has a search");
        invariant(
            ticket_ != 0 || (reader.state != State::deciding && reader.state != State::recording),
            "the store owes an answer for a deciding or recording reader");
    }
}

// --- readers

void Delivery::add_reader(LateReader added, Now now) {
    const Guid guid = added.data.guid;
    LateReader& reader = readers_.emplace(guid, std::move(added)).first->second;
    reader.appeared = now.mono;
    reader.rule = ordering_for(group_, reader);
    if (reader.has_other_type && reader.data.qos.durability != DurabilityKind::volatile_)
        return refuse(reader, other_type, cure_of_other_type, now);
    if (!reader.wants_history()) {
        if (may_have_overheard_replay(reader, readers_))
            report_unverified(reader, replay_overheard, now);
        reader.cure = "to get history, let the reader request TRANSIENT_LOCAL";
        return serve_nothing(reader, "requests VOLATILE");
    }
    const Progress* known = progress_.find(key_, guid);
    recognize(reader, now.mono);
    if (known != nullptr && known->is_everything()) {
        actions_.emplace_back(action::Resume{guid});
        return enter(reader, State::done, "the reader has had everything");
    }
    const bool skips_history = reader.shares_position() && !reader.asks_for_history();
    if (known == nullptr && skips_history &&
        facts_.replay_writer(group_).process_contacted(key_.process) &&
        context_.config.compatibility.spdp_vendor != SpdpVendor::cyclonedds &&
        facts_.precedence(group_, reader, now.mono).owner == unknown_prefix)
        return refuse(reader, served_before, cure_of_late_comer, now);

    if (skips_history) reader.siblings_until = after(now.mono, Timing::sibling_creation);
    for (const LateReader* sibling : readers_in(State::waiting))
        reader.siblings_until = std::max(reader.siblings_until, sibling->siblings_until);
    if (known == nullptr && may_have_overheard_history(reader, readers_))
        reader.join.on_history_overheard();
    // Sibling readers may have begun before this one was discovered.
    if (reader.shares_position() && all_ask_for_history(readers_))
        actions_.emplace_back(action::ExpectSingleReader{});
    await_link(reader, now.mono);
    begin_waiting(reader, now.mono);
    // A sibling that still waits for live writers buffers what is sent to the new reader, and would
    // deliver that much later. So the two decide together.
    if (reader.shares_position()) {
        for (LateReader* sibling : readers_in(State::monitoring))
            decide_again(*sibling, "another reader of its process has appeared", now.mono);
    }
    if (is_present(reader)) return;
    reader.ticket = context_.next_ticket();
    actions_.emplace_back(store::ListSamples{
        reader.ticket, group_.handle, store::max_arrival, store::max_arrival, 0});
}

// Only a discovered reader gets a sibling's samples in order with those of other groups, and ahead
// of a live writer's.
bool Delivery::may_have_overheard_older(const Guid& guid, MonoTime now) const {
    const LateReader& reader = readers_.at(guid);
    if (reader.state != State::waiting || reader.was_served_before() || !reader.needs_repeats() ||
        !has_windows(group_, reader) || !was_created_in_round(reader, readers_))
        return false;
    const std::vector<const ServedGroup*> groups = scope(reader, now).competing_groups();
    const auto has_live_author = [](const ServedGroup* group) {
        return std::ranges::any_of(group->writers, [&](const auto& entry) {
            return group->authors.contains(entry.second.source);
        });
    };
    return (groups.size() > 1 && was_undiscovered_in_round(reader, readers_)) ||
           std::ranges::any_of(groups, has_live_author);
}

void Delivery::decide_again(LateReader& reader, std::string_view reason, MonoTime now) {
    reader.orphaned = {};
    enter(reader, State::waiting, reason);
    begin_waiting(reader, now);
}

// The link to another host may have come up just now, and writers with newer values may be behind
// it. A poll of that host ends the wait, unless the reader has had an outage, or was found late and
// may have values of writers without a history, which no repeat could restore.
void Delivery::await_link(LateReader& reader, MonoTime now) const {
    const bool is_found_late = reader.is_found_late() && now > group_.opened;
    const bool is_latched = group_.meta.key.durability <= DurabilityKind::transient_local;
    const bool is_cover = group_.policy.is_cover();
    const bool follows_outage = now < reader.link_settles;  // as another group has seen
    if (reader.was_cut_off || ((is_found_late || is_cover || reader.is_on_returned_host) &&
                               !reader.location.is_on_this_machine()))
        reader.link_settles = after(now, Timing::periodic_repair);
    if (follows_outage) return;
    if (is_cover ? reader.entry != LateReader::Entry::returned
                 : !reader.was_cut_off && (is_latched || !is_found_late))
        reader.host_poll = LateReader::HostPoll::possible;
}

void Delivery::recognize(LateReader& reader, MonoTime now) {
    const Progress* const known = progress_.find(key_, reader.data.guid);
    if (known != nullptr) {
        reader.entry = known->is_there() ? LateReader::Entry::stayed : LateReader::Entry::returned;
        reader.has_replay = true;
        reader.request.was_never_served = known->awaits_first_round();
        // A reader that stayed matched sends no new ACKNACK to show that its type fits. A replay to
        // an unmatched Cyclone DDS reader would affect its siblings, so it must have made progress.
        if (!reader.shares_position() || known->is_begun || !known->missing.contains(1))
            reader.types_may_differ = false;
    }
    note_absence(reader, now);
    // A reader that the daemon finds late may have been out of the writers' reach as well.
    const bool is_found_late = is_present(reader) && has_windows(group_, reader) &&
                               now > after(group_.opened, Timing::unreachable);
    if (is_found_late) {
        reader.present_since = group_.opened;
        reader.join.add_lacks(scope(reader, now),
                              std::min(known->reached, progress_.arrival_at(group_.opened)),
                              resend_after_restart);
    }
    reader.join.start(scope(reader, now), key_.process);
    if (is_found_late && !reader.was_cut_off && !reader.location.is_on_this_machine())
        reader.join.on_contact(scope(reader, now), Outage{group_.opened});
    await_predecessor(reader, now);
}

// The reader's record with any group of the topic shows an absence, and so does its age.
void Delivery::note_absence(LateReader& reader, MonoTime now) const {
    const bool is_remote = !reader.location.is_on_this_machine();
    bool has_record = false;
    for (const ServedGroup* group : facts_.competing_groups(group_, reader)) {
        const Progress* const known =
            progress_.find({group->replay.guid.entity, key_.process}, reader.data.guid);
        if (known == nullptr || (group != &group_ && !is_remote)) continue;
        has_record = true;
        if (!known->is_there()) {
            reader.was_cut_off = true;
            reader.join.on_absence({known->left, now});
            continue;
        }
        if (!is_remote || (group != &group_ && !reader.is_just_found)) continue;
        if (now > after(group->opened, Timing::unreachable)) {
            // The last run had no time to notice an outage that has outlasted the restart.
            reader.was_cut_off =
                reader.was_cut_off || (has_windows(group_, reader) &&
                                       now > after(group->opened, Timing::periodic_repair));
        } else if (known->join.was_silent()) {
            // The outage that the last run has noticed has ended during the downtime.
            reader.link_settles = after(now, Timing::periodic_repair);
        } else {
            continue;
        }
        reader.join.on_absence({MonoTime::min(), now});
    }
    // A reader on a configured peer may be found only by the daemon's next announcement.
    const Duration discovery =
        context_.config.network.peers.empty() ? Timing::unreachable : Timing::periodic_repair;
    if (!has_record && reader.is_just_found && reader.data.created.valid() &&
        after(reader.created, discovery) < now)
        reader.join.on_absence({.since = reader.created, .until = now, .is_by_age = true});
}

// A repeat costs a reader with a filter nothing. Others get one only from a daemon that is new to
// the topic, or has a new identity.
void Delivery::await_predecessor(LateReader& reader, MonoTime now) const {
    const bool is_successor = reader.entry == LateReader::Entry::stayed
                                  ? context_.has_new_identity
                                  : group_.origin != ServedGroup::Origin::store;
    if (group_.meta.key.ownership != OwnershipKind::exclusive || reader.is_daemon() ||
        !(is_successor || discovery::ignores_older_values(reader.data)))
        return;
    // Some readers release an instance with the writer's lease, others with the participant's.
    const Duration longest = context_.config.network_lease;
    for (const Duration lease :
         {to_duration(group_.replay.qos.liveliness.lease_duration), longest}) {
        const MonoTime end = after(reader.created_before, std::min(lease, longest));
        if (end > now) reader.join.on_former_owner(end);
    }
}

void Delivery::on_daemon_lost(const GuidPrefix& daemon, MonoTime now) {
    if (group_.meta.key.ownership != OwnershipKind::exclusive) return;
    for (auto& [guid, reader] : readers_) {
        if (reader.wants_history() && !reader.is_daemon() &&
            (reader.asked || reader.left_to == daemon))
            reader.join.on_former_owner(now);
    }
}

// While a round is under way the record only grows, because that round has taken over the doubts.
bool Delivery::record_join(const LateReader& reader, MonoTime now) {
    if (!is_present(reader)) return false;
    Progress& record = progress_.of(key_, reader.data.guid);
    OpenJoin open = reader.join.summary(scope(reader, now));
    if (reader.state != State::done) {
        for (const auto& [source, after] : record.join.lacks)
            open.add_lack(source, after);
        if (reader.state != State::monitoring)
            open.crossed_after = std::min(open.crossed_after, record.join.crossed_after);
    }
    const auto& autodisposing = reader.join.autodisposing();
    const bool has_changed = record.join != open || record.autodisposing != autodisposing;
    record.join = open;
    record.autodisposing = autodisposing;
    return has_changed;
}

void Delivery::remove_reader(const Guid& reader) {
    readers_.erase(reader);
    if (!search_ || !readers_in(State::deciding).empty()) return;
    search_.reset();
    ticket_ = 0;
}

void Delivery::update_reader(const LateReader& announced, MonoTime now) {
    LateReader& reader = readers_.at(announced.data.guid);
    const DurabilityKind immutable = reader.data.qos.durability;
    reader.data = announced.data;
    reader.data.qos.durability = immutable;
    // A participant counts as confined until the daemon has heard it by multicast.
    if (reader.has_decided && reader.location.is_confined && !announced.location.is_confined) {
        for (const Guid& source : group_.authors) {
            if (!facts_.writer_state(group_, source, reader).is_foreign ||
                facts_.writer_state(group_, source, announced).is_foreign)
                continue;
            resend(reader.data.guid, source);
            reader.join.on_unconfined(scope(reader, now));
        }
    }
    const bool was_confined = std::exchange(reader.location, announced.location).is_confined;
    // The round that waits has not asked the writers on other hosts.
    if (was_confined && !reader.location.is_confined && reader.state == State::waiting) {
        for (const ServedGroup* group : facts_.competing_groups(group_, reader)) {
            for (const auto& [guid, writer] : group->writers) {
                if (!writer.location.is_local) match_writer(reader, writer, now);
            }
        }
    }
    // A daemon that restarts within its lease has missed at most the samples of that time.
    if (announced.is_daemon() && reader.wants_history() &&
        std::exchange(reader.daemon_run, announced.daemon_run) != announced.daemon_run)
        reader.join.add_lacks(scope(reader, now),
                              progress_.arrival_at(now - context_.config.network_lease),
                              resend_after_restart);
}

bool Delivery::on_known_by(const Guid& reader, bool has_matched, MonoTime now) {
    LateReader& late = readers_.at(reader);
    if (!late.knows_us) late.refuses_type_from = after(now, Timing::type_agreement);
    const bool was_waiting = !std::exchange(late.knows_us, true) || late.types_may_differ;
    if (has_matched) late.types_may_differ = false;
    return was_waiting && !late.types_may_differ;
}

bool Delivery::on_request(const Guid& reader, const HistoryRequest& request) {
    LateReader& late = readers_.at(reader);
    if (late.asked && late.asked->request.ticket == request.ticket) return false;
    late.asked = RequestProgress{.request = request,
                                 .contested = late.asked ? late.asked->contested : std::nullopt};
    const bool is_refused = !late.wants_history() || !late.cure.empty();
    if (is_refused || late.data.qos.reliability != ReliabilityKind::reliable ||
        late.data.disable_positive_acks) {
        late.asked->phase = RequestProgress::Phase::served;
        late.asked->is_unable = true;
        return false;
    }
    // Each daemon serves a reader that asks, so that the first answer counts.
    late.reason.clear();
    late.left_until = MonoTime::min();
    return true;
}

HistoryAnswer Delivery::answer_for(const Guid& reader) const {
    const LateReader& late = readers_.at(reader);
    if (!late.asked || late.asked->phase != RequestProgress::Phase::served)
        return HistoryAnswer::pending;
    if (late.asked->is_unable || late.lacks_unreadable) return HistoryAnswer::unable;
    // A live writer's older value would evict an unread newer one, or make a disposed instance
    // alive.
    const discovery::PeerFacts peer = discovery::peer_facts(late.data.vendor);
    const bool evicts = !peer.evicts_by_timestamp && !late.is_daemon() &&
                        late.data.qos.history.kind == HistoryKind::keep_last;
    if (evicts && late.join.awaits_older_values(group_.authors)) return HistoryAnswer::pending;
    if (peer.drops_unknown_disposes && late.join.awaits_disposed_values())
        return HistoryAnswer::pending;
    // The newest values may still have to be repeated.
    const bool is_final = late.state == State::done && late.join.doubts().order.sent.empty();
    return is_final ? HistoryAnswer::complete : HistoryAnswer::pending;
}

bool Delivery::is_unable(const LateReader& reader) const {
    const Decision& decision = reader.decision;
    for (const Verdict skip : {Verdict::live_writer, Verdict::unrecorded, Verdict::vetoed}) {
        if (decision.count(skip) > 0) return true;
    }
    const auto is_volatile = [](const auto& entry) { return !entry.second.wants_history(); };
    const bool needs_siblings = reader.shares_position() && !decision.owed.empty() &&
                                (reader.request.is_resend_only || !reader.asks_for_history());
    return (reader.request.spares_sibling && decision.count(Verdict::superseded) > 0) ||
           (needs_siblings && std::ranges::any_of(readers_, is_volatile));
}

void Delivery::on_delivered(const Guid& reader, MonoTime now) {
    LateReader& late = readers_.at(reader);
    if (late.state != State::sending) return;
    late.delivered = now;
    progress_.of(key_, reader).miss_only(late.unsent());
    if (!late.is_open()) enter(late, State::done, "the reader has acknowledged everything");
    // A refused reader has only joined a sibling's resend, and the next run must refuse it again.
    if (!late.cure.empty()) return progress_.forget_reader(key_, reader);
    record_join(late, now);
    progress_.save(key_);
}

bool Delivery::on_reader_answered(const Guid& reader, std::optional<Outage> outage, MonoTime now) {
    LateReader& late = readers_.at(reader);
    if (outage && outage->is_long()) {
        late.link_settles = after(now, Timing::periodic_repair);
        late.host_poll = LateReader::HostPoll::none;
    }
    if (!late.wants_history()) return false;
    const bool was_silent = late.join.on_reader_heard();
    if (outage) {
        late.join.on_contact(scope(late, now), *outage);
    } else if (now >= late.reached_due && is_present(late) && has_windows(group_, late) &&
               !late.location.is_on_this_machine()) {
        late.reached_due = after(now, reached_interval);
        const Arrival reached = progress_.arrival_at(now - Timing::probe_answer);
        if (std::exchange(progress_.of(key_, reader).reached, reached) != reached)
            progress_.save(key_);
    }
    return was_silent || outage;
}

void Delivery::on_host_answered(const Guid& reader, MonoTime now) {
    LateReader& late = readers_.at(reader);
    if (late.host_poll == LateReader::HostPoll::started)
        late.link_settles = std::min(late.link_settles, now);
}

void Delivery::note_progress(const LateReader& reader) {
    if (reader.state != State::monitoring && reader.state != State::sending) return;
    ArrivalSet left = reader.unsent();
    if (reader.state == State::sending)
        left.add(ArrivalSet(facts_.replay_writer(group_).unacknowledged(reader.data.guid)));
    progress_.of(key_, reader.data.guid).miss_only(std::move(left));
}

void Delivery::save_progress() {
    for (const auto& [guid, reader] : readers_)
        note_progress(reader);
    progress_.save(key_);
}

// An empty group is removed right after its writer's end, which the records must not leave in
// doubt.
void Delivery::on_withdrawn(MonoTime now) {
    for (auto& [guid, reader] : readers_) {
        reader.join.step(scope(reader, now));
        record_join(reader, now);
    }
    save_progress();
}

// The probes would not have shown yet that the link to a reader has just failed.
void Delivery::on_stop(MonoTime now) {
    const Arrival reached = progress_.arrival_at(now - 2 * Timing::unreachable);
    for (const auto& [guid, reader] : readers_) {
        if (!has_windows(group_, reader) || !is_present(reader) ||
            reader.location.is_on_this_machine())
            continue;
        progress_.of(key_, guid).reached = reached;
    }
    save_progress();
}

void Delivery::on_lease_expired(const Guid& reader, MonoTime last_heard) {
    const LateReader& late = readers_.at(reader);
    if (!is_present(late)) return progress_.save(key_);  // for limits.lost_processes
    note_progress(late);
    Progress& record = progress_.of(key_, reader);
    // An absence whose join has not ended goes on.
    const Join::Absence& absence = late.join.absence();
    record.left = late.state == State::done ? last_heard : std::min(last_heard, absence.since);
    for (const auto& [writer, pair] : late.join.pairs()) {
        if (group_.policy.is_cover() && !late.has_decided && !pair.held().empty())
            record.left_to_writers.ranges[pair.traits.source] = {
                {SequenceNumber{1}, pair.held().last}};
    }
    // Writers had no time to repair the last samples.
    if (!group_.policy.is_cover())
        record.join.add_lack({}, progress_.arrival_at(last_heard - Timing::unreachable));
    for (const auto& [source, lack] : late.join.doubts().lacks)
        record.join.add_lack(source, lack.after);
    progress_.save(key_);
}

// --- writers

void Delivery::begin_waiting(LateReader& reader, MonoTime now) {
    reader.round_began = reader.waiting_since = now;
    reader.rule = ordering_for(group_, reader);
    reader.launch_asked = reader.link_asked = MonoTime::min();
    reader.last_waits_since = MonoTime::max();
    for (const ServedGroup* group : facts_.competing_groups(group_, reader)) {
        for (const auto& [guid, writer] : group->writers)
            reader.join.ask(scope(reader, now), writer);
    }
}

void Delivery::match_writer(LateReader& reader, const SourceWriter& writer, MonoTime now) {
    reader.join.on_matched(scope(reader, now), writer);
    if (reader.state == State::waiting) reader.join.ask(scope(reader, now), writer);
}

void Delivery::on_writer_found(const SourceWriter& writer, MonoTime now) {
    for (auto& [guid, reader] : readers_) {
        if (reader.wants_history()) match_writer(reader, writer, now);
    }
}

void Delivery::on_writer_answered(const SourceWriter& writer, SequenceRange held, MonoTime now) {
    for (auto& [guid, reader] : readers_) {
        reader.join.on_answer(scope(reader, now), writer.data.guid, held);
        if (group_.policy.is_cover()) reader.withheld.erase(writer.source);
    }
}

void Delivery::on_writer_ended(const EndedWriter& ended, MonoTime now) {
    for (auto& [guid, reader] : readers_) {
        if (!reader.wants_history()) continue;
        reader.join.on_end(scope(reader, now), ended);
        if (ended.group != &group_ || reader.state == State::done) continue;
        // The writer's last value may still be sent in the open tail.
        const WriterState state = facts_.writer_state(group_, ended.source, reader);
        // A restarted program keeps its source live.
        if (state.has_ended) reader.round.on_writer_ended(ended.source, state.autodisposed_at);
        if (reader.round.writer(ended.source).may_dispose()) reader.may_get_dispose = true;
    }
}

bool Delivery::on_writer_silence(const SourceWriter& writer,
                                 const WriterSilence& silence,
                                 MonoTime now) {
    bool has_opened = false;
    for (auto& [guid, reader] : readers_) {
        if (reader.wants_history() && silence.may_have_outlasted(reader.lease) &&
            reader.join.on_writer_cut_off(scope(reader, now), writer, silence))
            has_opened = true;
    }
    return has_opened;
}

void Delivery::on_group_opened(const ServedGroup& other, MonoTime now) {
    for (auto& [guid, reader] : readers_) {
        if (reader.wants_history() &&
            std::ranges::count(facts_.competing_groups(group_, reader), &other) != 0)
            reader.join.on_group_opened(scope(reader, now), other, key_.process);
    }
}

void Delivery::on_writer_unconfined(const Guid& source, MonoTime now) {
    const auto has_source = [&](const ServedGroup* group) {
        return group->authors.contains(source) || group->has_writer_of(source);
    };
    for (auto& [guid, reader] : readers_) {
        if (!reader.wants_history() || reader.location.is_local ||
            std::ranges::none_of(facts_.competing_groups(group_, reader), has_source))
            continue;
        reader.join.on_unconfined(scope(reader, now));
        const auto skipped = reader.foreign.extract(source);
        if (has_windows(group_, reader) && (skipped || !reader.was_served_before()))
            reader.join.add_lack(
                source, reader.was_served_before() ? skipped.mapped() : 0, resend_after_move);
        // The source's values may outdate the operations that the round has deferred.
        if (reader.state != State::monitoring || reader.decision.deferred.empty()) continue;
        decide_again(reader, resend_after_move, now);
    }
}

void Delivery::on_live(const Guid& reader, const LiveSample& live, std::size_t superseded) {
    LateReader& late = readers_.at(reader);
    // A waiting reader's search finds the sample in the store. But that search also takes over the
    // values of an unfinished round, which the sample must replace.
    if (late.state != State::waiting || !late.round.newest().empty())
        late.round.on_live_sample(live);
    late.note_superseded(superseded);
    if (superseded > 0) late.request.has_crossed = true;
}

bool Delivery::on_stored() {
    bool is_awaited = false;
    for (auto& [guid, reader] : readers_) {
        if (reader.asked) reader.asked->review_at = MonoTime::min();
        is_awaited = is_awaited || reader.has_request(RequestProgress::Phase::contested);
    }
    return is_awaited;
}

void Delivery::on_recalled(const Guid& reader, const Guid& source) {
    resend(reader, source);
    count_resent(readers_.at(reader), 1);
    readers_.at(reader).resend_reason = resend_after_recall;
    readers_.at(reader).request.has_crossed = true;
}

void Delivery::on_put(std::span<const Guid> sources, bool is_new) {
    for (auto& [guid, reader] : readers_) {
        if (!reader.wants_history()) continue;
        for (const Guid& source : sources) {
            if (is_new || reader.location.is_confined) resend(guid, source);
            // A search that is under way would find only some of the samples. The next finds all.
            if (is_new && reader.state == State::deciding) reader.round.postpone(source);
        }
    }
}

// --- the store

void Delivery::on_listed(const store::SamplesListed& page, Now now) {
    if (search_ && page.ticket == ticket_) {
        search_->on_page(page, readers_in(State::deciding));
        return continue_search(now);
    }
    for (const auto& [guid, reader] : readers_) {
        if (reader.ticket == page.ticket) progress_.of(key_, guid).come(page.last_arrival);
    }
}

// The history is sent even if the record could not be written, which costs at most duplicates
// after the next restart.
void Delivery::on_saved(std::uint64_t ticket, MonoTime now) {
    if (ticket != ticket_) return;
    ticket_ = 0;
    const std::vector<LateReader*> recorded = readers_in(State::recording);
    const bool others_begin_later =
        all_ask_for_history(readers_) && std::ranges::any_of(readers_, [](const auto& entry) {
            return entry.second.state < State::recording;
        });
    const bool singly =
        others_begin_later || std::ranges::any_of(recorded, [&](const LateReader* reader) {
            return reader->decision.owed != recorded.front()->decision.owed;
        });
    for (LateReader* reader : recorded) {
        actions_.emplace_back(action::Begin{reader->data.guid, singly});
        reader->progress_due = after(now, Timing::progress);
        if (std::exchange(reader->decision.owed, {}).empty() && !reader->is_open()) {
            enter(*reader, State::done, "there is nothing to send");
        } else {
            enter(*reader, State::sending, "the sequence numbers are saved");
        }
    }
}

// A GAP would take the samples from the reader's siblings too.
std::vector<OrderedValue> Delivery::new_gaps(const LateReader& reader, MonoTime now) const {
    const RoundInput& input = reader.round.input();
    if (reader.state != State::sending || input.is_requested ||
        (reader.shares_position() && readers_.size() > 1))
        return {};
    std::vector<OrderedValue> gaps = seen_gaps_of(scope(reader, now));
    std::erase_if(gaps, [&](const OrderedValue& one) {
        return std::ranges::count(input.gaps.values, one.id, &OrderedValue::id) > 0;
    });
    return gaps;
}

void Delivery::on_skipped(const Guid& reader, const ArrivalSet& arrivals, bool is_vetoed) {
    if (is_vetoed) progress_.of(key_, reader).is_vetoed = true;
    ArrivalSet& in_flight = progress_.of(key_, reader).in_flight;
    // A repeat that is skipped stays acknowledged.
    in_flight =
        in_flight.without(arrivals.without(readers_.at(reader).round.input().reader.acknowledged));
}

bool Delivery::withhold_if_uncovered(const Guid& reader, const Guid& source, Arrival arrival) {
    LateReader& late = readers_.at(reader);
    if (!late.round.input().is_cover || late.decision.repeats.contains(arrival) ||
        !facts_.writer_state(group_, source, late).is_withheld)
        return false;
    late.withheld.try_emplace(source, arrival - 1);
    return true;
}

void Delivery::on_read(const Guid& reader, std::size_t superseded, MonoTime now) {
    LateReader& late = readers_.at(reader);
    late.note_superseded(superseded);
    if (late.asked && superseded > 0) late.asked->has_evicted = true;
    if (now < late.progress_due) return;
    late.progress_due = after(now, Timing::progress);
    save_progress();
}

}  // namespace durability::service
