#include "service/replay/domain_facts.hpp"

#include "discovery/endpoint_location.hpp"
#include "discovery/matching.hpp"
#include "discovery/meeting.hpp"
#include "discovery/peer_facts.hpp"
#include "service/replay/writer_history.hpp"
#include "service/ros/buffer_channels.hpp"
#include "service/ros/frame_loops.hpp"
#include "service/ros/map_succession.hpp"
#include "service/ros/succession.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// See HostClock::host.
std::size_t remote_host_of(const Publisher& publisher) {
    const std::string& host = publisher.location.host;
    const bool is_known = publisher.origin == Publisher::Origin::discovered && !host.empty();
    return is_known ? std::hash<std::string>{}(host) : 0;
}

// An inherited frame is from an earlier run of the publisher's node.
OrderedValue frame_value(const Guid& author,
                         const PublisherLife& life,
                         const std::string& frame,
                         const ReaderProgress& progress) {
    OrderedValue value{.id = {author, {}},
                       .order = life.publisher.order_of(frame).value_or(WriteOrder{}),
                       .host_clock = {remote_host_of(life.publisher)}};
    if (life.publisher.inherited_frames.contains(frame)) return value;
    value.is_live = life.publisher.is_live();
    if (value.is_live) {
        value.host_clock.valid_through = store::max_arrival;
    } else if (life.ended != MonoTime::min()) {
        value.host_clock.valid_through = progress.arrival_at(life.ended);
    }
    return value;
}

// The frames of a put, and those of store format 2, have no time. A live publisher's win.
bool is_newer_frame(const OrderingRule& rule, const OrderedValue& one, const OrderedValue& other) {
    const OrderedValue& ended = one.is_live ? other : one;
    if (one.is_live != other.is_live && !ended.order.written.valid()) return one.is_live;
    return rule.outdates(one, other);
}

// Whether the reader matches only the group's Fast DDS writers, which check fewer policies.
bool matches_only_fastdds(const ServedGroup& group, const discovery::EndpointData& reader) {
    if (reader.vendor != vendor::eprosima ||
        discovery::match(group.replay, reader) == discovery::MismatchReason::none)
        return false;
    discovery::EndpointData source = group.replay;
    source.vendor = vendor::eprosima;
    return discovery::match(source, reader) == discovery::MismatchReason::none;
}

// The writer of a copy may have been on any host that the sender could reach.
bool is_foreign(const ServedGroup& group, const Publisher& publisher, const LateReader& reader) {
    if (publisher.is_stranger && !publisher.is_live()) return true;
    // A put counts as a publisher on this host, with every transport and discovery server.
    if (publisher.origin == Publisher::Origin::put || publisher.is_imported)
        return !put_reaches(publisher, reader.location);
    if (publisher.origin == Publisher::Origin::copied && reader.location.is_confined &&
        !group.meta.key.stays_on_host)
        return true;
    return !discovery::could_discover(publisher.location, reader.location);
}

// The timestamp of its announcement tells the reader's age, unless another host's clock is wrong.
// A reader that seems older than it is loses values to the veto, so a great age is
// distrusted.
Duration age_of(const discovery::EndpointData& reader, WallTime now) {
    constexpr Duration longest_outage = std::chrono::minutes{10};
    if (!reader.created.valid()) return Timing::rediscovery;
    const Duration age = now - to_wall_time(reader.created);
    if (age >= Duration{} && age <= longest_outage) return age;
    return std::min(std::chrono::abs(age), Timing::rediscovery);
}

// Whether a periodic announcement may still be needed for a writer to discover the reader.
bool has_just_started(const LateReader& reader) {
    return after(reader.created, Timing::periodic_repair) > reader.appeared;
}

// How long discovery and the first repair take while both participants answer every probe.
Duration time_to_settle(const Window& window,
                        const SourceWriter& writer,
                        const LateReader& reader) {
    if (keeps_too_little(writer, reader.rule))
        return Timing::first_repair +
               (window.is_between_hosts ? Timing::endpoint_discovery : Timing::probe_answer);
    // A writer that exits on the daemon's first acknowledgement took the daemon for its reader.
    const bool may_exit_early = !window.may_drop && window.is_writer_new;
    return Timing::endpoint_discovery +
           (may_exit_early ? Timing::first_acknowledgement : Duration{});
}

// How long discovery takes without that evidence.
Duration time_to_discover(const Window& window,
                          const SourceWriter& writer,
                          const LateReader& reader) {
    const VendorId present = window.is_writer_new ? reader.data.vendor : writer.data.vendor;
    const VendorId starting = window.is_writer_new ? writer.data.vendor : reader.data.vendor;
    return discovery::time_to_meet(present, starting, window.is_between_hosts);
}

// For crash cover a remembered writer counts until its end is seen, or its lease has expired.
bool has_endpoint(const ServedGroup& group, const Guid& source, bool has_lease) {
    return group.has_writer_of(source) || (group.policy.is_cover() && has_lease);
}

// Whether the publisher may have run while the reader existed. A link can hide a reader for long.
bool was_live_with(const PublisherLife& life, const LateReader& reader) {
    const bool may_be_older = reader.data.created.valid() && !reader.location.is_local;
    const MonoTime since =
        std::min(reader.present_since, may_be_older ? reader.created : MonoTime::max());
    const bool has_met_in_downtime =
        life.was_live_before_start && reader.created_before != MonoTime::min();
    return life.publisher.origin == Publisher::Origin::discovered &&
           (life.publisher.is_live() || reader.entry == LateReader::Entry::returned ||
            life.ended > since || has_met_in_downtime);
}

// Another live writer of the topic on the same host can verify a clock that is not ahead.
WriterClock verified_clock(WriterClock own,
                           const SourceTable& sources,
                           const ServedGroup& group,
                           const Publisher& publisher) {
    const bool is_verified =
        own == WriterClock::not_ahead && publisher.is_live() &&
        sources.has_synchronized_writer(group.meta.key.topic, publisher.location);
    return is_verified ? WriterClock::synchronized : own;
}

// For an ended writer: it has a history, and the daemon learned of its end after the reader's
// start.
bool is_noticed_late(const ServedGroup& group,
                     const Guid& source,
                     const PublisherLife& life,
                     const LateReader& reader) {
    const MonoTime noticed = std::min(life.probed, life.removed);
    return noticed != MonoTime::max() && noticed > reader.present_since &&
           may_keep_history(group, source);
}

// The store keeps an outlived publisher's map if the survivor does not reach all of its readers.
// A reader that has met the survivor must not fall back on that map.
bool is_outlived(const PublisherLife& life,
                 std::span<const PublisherLife* const> others,
                 const LateReader& reader) {
    return life.publisher.origin == Publisher::Origin::discovered &&
           std::ranges::any_of(others, [&](const PublisherLife* other) {
               return other != &life &&
                      (has_outlived(*other, life) || has_answered_instead(*other, life)) &&
                      was_live_with(*other, reader) &&
                      discovery::could_discover(other->publisher.location, reader.location);
           });
}

// After an outage a host's publishers return one by one, and a live one's map outranks the others'.
MonoTime map_publishers_until(const SourceTable& sources, const ServedGroup& group) {
    MonoTime until = MonoTime::min();
    for (const auto& [guid, writer] : group.writers) {
        const PublisherLife& life = sources.life_of(writer.source);
        const MonoTime returned = std::max(
            life.returned, life.ended == MonoTime::min() ? MonoTime::min() : writer.appeared);
        if (writer.location.is_on_this_machine() || returned == MonoTime::min()) continue;
        const discovery::Location& host = writer.location;
        const auto is_lost_with_it = [&](const Guid& source) {
            const Publisher& other = sources.of(source);
            return other.end == Publisher::End::crash &&
                   discovery::have_same_host(other.location, host);
        };
        if (std::ranges::any_of(group.authors, is_lost_with_it))
            until = std::max(until, after(returned, Timing::periodic_repair));
    }
    return until;
}

// The part of a writer's state that follows from its stored record.
WriterState recorded_state(const ServedGroup& group,
                           const Publisher& publisher,
                           const LateReader& reader) {
    WriterState state{group.handle, group.last_written};
    state.is_copy = publisher.origin == Publisher::Origin::copied;
    state.copied_through = publisher.copied_through;
    state.has_other_type = types::have_other_type_hash(group.replay.qos, reader.data.qos);
    state.is_observed = is_observed(group);
    state.clock = publisher.clock();
    state.overtaken = publisher.overtaken;
    state.restarted_after = publisher.restarted_after;
    state.host = remote_host_of(publisher);
    if (group.meta.key.keyed) {
        state.autodisposes_after = publisher.autodisposed_at;
    } else if (reader.data.vendor != vendor::eprosima && !reader.is_daemon()) {
        // Fast DDS drops the data of a sample that also disposes.
        state.autodisposed_at = publisher.autodisposed_at;
    }
    return state;
}

}  // namespace

// --- readers

bool DomainFacts::matches(const ServedGroup& group, const discovery::EndpointData& reader) const {
    if (!group.policy.has_readers()) return false;
    if (group.meta.key.stays_on_host || group.policy.is_for_local_readers()) {
        const discovery::Location location = from_.replay.spdp().location_of(reader.guid.prefix);
        if (group.meta.key.stays_on_host ? !location.is_local : !location.is_on_this_machine())
            return false;
    }
    if (!group.policy.is_shared_with_daemons && service_of(from_.replay, reader.guid.prefix))
        return false;
    if (discovery::match(group.replay, reader) == discovery::MismatchReason::none ||
        discovery::may_match(group.replay, reader))
        return true;
    return matches_only_fastdds(group, reader) &&
           (std::ranges::any_of(group.authors,
                                [this](const Guid& source) { return sends_key_hashes(source); }) ||
            std::ranges::any_of(group.writers, [](const auto& entry) {
                return entry.second.data.vendor == vendor::eprosima;
            }));
}

LateReader DomainFacts::describe(const ServedGroup& group,
                                 const discovery::EndpointData& reader,
                                 Now now) const {
    const GuidPrefix& prefix = reader.guid.prefix;
    const discovery::Spdp& spdp = from_.replay.spdp();
    LateReader late;
    late.data = reader;
    late.location = discovery::location_of(spdp, reader);
    if (const auto daemon = service_of(from_.replay, prefix);
        daemon && daemon->role == ServiceRole::ingest)
        late.daemon_run = daemon->run;
    // A best-effort reader never says that it matches.
    late.types_may_differ = reader.qos.reliability == ReliabilityKind::reliable &&
                            discovery::may_match(group.replay, reader);
    late.knows_us = from_.replay.is_known_by(reader.guid, group.replay.guid.entity);
    // A client of a discovery server acknowledges no announcement.
    if (!late.location.scope.servers.empty())
        late.refuses_type_from = after(now.mono, Timing::server_relay + Timing::type_agreement);
    if (late.knows_us) late.refuses_type_from = after(now.mono, Timing::type_agreement);
    late.has_other_type = types::have_other_type_hash(group.replay.qos, reader.qos);
    const Duration age = age_of(reader, now.wall);
    late.created = now.mono - age;
    late.has_known_age = reader.created.valid() && to_wall_time(reader.created) + age == now.wall;
    late.present_since = now.mono - Timing::probe_answer;
    const discovery::RemoteParticipant* const owner = spdp.find(prefix);
    // No link can have hidden a client on this machine from its discovery server.
    if (owner != nullptr && late.location.is_on_this_machine())
        late.created = std::max(late.created, owner->unlisted_at);
    if (late.created < started_) late.created_before = started_;
    if (owner != nullptr) {
        late.lease = to_duration(owner->data.lease);
        late.ignores_vendor_policies =
            reader.disable_positive_acks && discovery::is_fastdds_3(owner->data);
        // Whoever answers the daemon's first announcements may have been there for long.
        late.precedes_daemon =
            late.location.is_local && reader.created.valid()
                ? late.created < started_ && now.mono < after(started_, Timing::periodic_repair)
                : now.mono < after(started_, Timing::endpoint_discovery);
        late.present_since =
            late.precedes_daemon ? started_ : std::max(late.present_since, owner->found);
    }
    // A reader on another host hears the writers there before the daemon has discovered it.
    if (late.location.is_local) return late;
    late.present_since = std::min(late.present_since, now.mono - Timing::endpoint_discovery);
    late.is_on_returned_host =
        now.mono < after(from_.reachability.returned(late.location.host), Timing::unreachable);
    late.follows_outage = group.policy.is_cover() && reader.created.valid() &&
                          now.mono < after(from_.reachability.last_unreachable(late.location.host),
                                           Timing::periodic_repair);
    return late;
}

bool DomainFacts::is_being_discovered(const GuidPrefix& peer) const {
    const discovery::RemoteParticipant* known = from_.replay.spdp().find(peer);
    return (known == nullptr || !known->confirmed) &&
           from_.writers.participants().find(peer) != nullptr;
}

// The readers that were served before the other daemon's samples arrived, about when it came back.
// After a partition also those on this host, which did not hear the writer either.
bool DomainFacts::may_lack(const LateReader& reader, const CopiedSource& copied) const {
    if (!reader.wants_history() || reader.is_daemon()) return false;
    if (discovery::ignores_older_values(reader.data)) return true;
    if (from_.peers.had_lost(copied.daemon) && reader.location.is_local) return true;
    const discovery::RemoteParticipant* daemon = from_.replay.spdp().find(copied.daemon);
    return !reader.was_served_before() && daemon != nullptr &&
           after(reader.appeared, Timing::rediscovery) >= daemon->found;
}

Precedence DomainFacts::precedence(const ServedGroup& group,
                                   const LateReader& reader,
                                   MonoTime now) const {
    const auto is_unreachable = [this](const GuidPrefix& daemon) {
        return from_.reachability.is_unreachable(daemon);
    };
    return from_.peers.judge(
        group, reader.data, reader.appeared, reader.left_to, is_unreachable, now);
}

bool DomainFacts::expects_siblings(const LateReader& reader) const {
    return from_.replay.sedp().lacks_readers_of(reader.data.guid.prefix);
}

MonoTime DomainFacts::last_heard(const LateReader& reader) const {
    const discovery::RemoteParticipant* owner = from_.replay.spdp().find(reader.data.guid.prefix);
    return owner == nullptr ? MonoTime::min() : owner->heard;
}

std::string DomainFacts::describe_daemon(const GuidPrefix& daemon) const {
    return from_.peers.describe(daemon);
}

// --- live writers

std::optional<Pair::Traits> DomainFacts::traits(const SourceWriter& writer,
                                                const LateReader& reader) const {
    if (!matches_as_parent(writer.data, reader.data) ||
        !discovery::could_discover(writer.location, reader.location))
        return std::nullopt;
    const VendorId vendor = writer.data.vendor;
    const bool is_reliable = writer.data.qos.reliability == ReliabilityKind::reliable;
    // A Cyclone DDS reader that does not request history takes it from its own vendor only.
    const bool serves_history =
        is_reliable && !discovery::forgets_acknowledged(vendor, writer.data.qos.durability) &&
        reader.data.qos.reliability == ReliabilityKind::reliable &&
        reads_topic_of(from_.replay.sedp(), reader.data, writer.data) &&
        from_.replay.spdp().can_meet(writer.data.guid.prefix, reader.data.guid.prefix) &&
        (reader.asks_for_history() || vendor == reader.data.vendor || !reader.shares_position());
    const bool autodisposes =
        reader.data.vendor == vendor && !reader.is_daemon() &&
        applies_autodispose(*context_.groups.of_writer(writer.data.guid), writer.data);
    return Pair::Traits{writer.source, vendor, serves_history, is_reliable, autodisposes};
}

Window DomainFacts::window(const SourceWriter& writer, const LateReader& reader) const {
    const bool serves_history = traits(writer, reader).value().serves_history;
    const bool relies_on_service = discovery::relies_on_service(writer.data);

    // When did the two begin to discover each other?
    Window window{.since = std::max(writer.appeared, reader.appeared)};
    const bool is_back =
        reader.was_cut_off && window.since < after(reader.appeared, Timing::rediscovery);
    if (have_stayed_matched(writer, reader) && !(relies_on_service && has_just_started(reader)))
        window.since = MonoTime::min();
    window.is_writer_new =
        !is_back && (reader.appeared <= writer.appeared || reader.entry != LateReader::Entry::late);
    // A new writer on another host may have been out of the reader's reach until now.
    const bool may_be_cut_off = !discovery::have_same_host(writer.location, reader.location) &&
                                !from_.publishers.life_of(writer.source).was_live_before_start;
    window.is_trusted =
        !is_back && !may_be_cut_off && may_have_matched_before_start(window, reader);
    if (const auto status = from_.writers.status(writer.data.guid))
        window.written = status->committed;

    // What can go wrong until they have?
    window.may_drop = !serves_history || keeps_too_little(writer, reader.rule);

    // How long does that take?
    window.is_between_hosts = !writer.location.is_local || !reader.location.is_local;
    // The link may have returned only just before the daemon's start, or before a late discovery.
    const bool is_older = reader.created_before != MonoTime::min() ||
                          (reader.has_known_age && !reader.location.is_local &&
                           reader.entry == LateReader::Entry::late &&
                           after(reader.created, Timing::host_answer) < reader.appeared);
    const bool may_follow_outage = is_older && reader.entry != LateReader::Entry::stayed &&
                                   !discovery::have_same_host(writer.location, reader.location);
    // On one host nothing is lost, and Cyclone DDS meets the processes that are there at once.
    if (window.is_writer_new && !window.is_between_hosts && writer.data.vendor == vendor::eclipse &&
        !relies_on_service && !has_just_started(reader) &&
        !from_.writers.participants().own().is_secured)
        window.matched_by = after(window.since, Timing::first_repair + Timing::probe_answer);
    window.if_responsive = time_to_settle(window, writer, reader);
    if (is_back)
        window.if_responsive = std::max(window.if_responsive,
                                        after(reader.appeared, Timing::rediscovery) - window.since);
    window.timeout = std::max(window.if_responsive, time_to_discover(window, writer, reader));
    // The reader may have answered only the daemon, so its answers say nothing about the writer.
    if (may_follow_outage) window.if_responsive = window.timeout;
    return window;
}

// Endpoints that the daemon finds at its start may have matched long ago.
bool DomainFacts::may_have_matched_before_start(const Window& window,
                                                const LateReader& reader) const {
    if (window.since >= after(started_, context_.timing().writer_answer)) return false;
    if (reader.entry == LateReader::Entry::stayed) return true;
    // A reader without a record gets the newest values in any case.
    return !reader.rule.drops_older() && !has_just_started(reader);
}

// While the daemon was down, or did not serve the topic.
bool DomainFacts::have_stayed_matched(const SourceWriter& writer, const LateReader& reader) const {
    if (reader.entry != LateReader::Entry::stayed || reader.was_cut_off) return false;
    if (writer.appeared == MonoTime::min()) return true;
    const discovery::RemoteParticipant* owner =
        from_.writers.participants().find(writer.data.guid.prefix);
    return writer.is_resumed && writer.source == writer.data.guid && owner != nullptr &&
           writer.appeared <= after(reader.appeared, Timing::unreachable) &&
           after(owner->found, Timing::unreachable) < reader.appeared;
}

WriterEvidence DomainFacts::evidence(const Guid& writer,
                                     const LateReader& reader,
                                     MonoTime since) const {
    const GuidPrefix& participant = reader.data.guid.prefix;
    WriterEvidence known;
    known.is_reader_unreachable = from_.reachability.is_unreachable(participant);
    const ServedGroup* group = context_.groups.of_writer(writer);
    known.is_responsive =
        group != nullptr && from_.reachability.is_responsive(participant, since) &&
        from_.reachability.is_responsive(writer.prefix, since) &&
        match_at_once(from_.replay.spdp(), group->writers.at(writer).data, participant, since);
    if (const auto* owner = from_.writers.participants().find(writer.prefix))
        known.heard = owner->heard;
    for (const GuidPrefix& one : {participant, writer.prefix}) {
        known.missed = std::max(known.missed, from_.reachability.missed(one));
        if (const discovery::RemoteParticipant* remote = from_.replay.spdp().find(one))
            known.discovered_by =
                std::max(known.discovered_by, from_.reachability.discovered_by(one, remote->found));
    }
    const auto status = from_.writers.status(writer);
    if (group == nullptr || !status) return known;
    const SourceWriter& source = group->writers.at(writer);
    // Until the store has taken note of a restart, the numbers stand for the earlier run's samples.
    if (!source.has_restarted)
        known.received = std::min(status->received, previous(source.first_delayed));
    known.last_unregister = source.last_unregister;
    known.is_unheard = !has_all_samples(source, status);
    known.first_written = source.first_written;
    known.last_stamped = source.last_stamped;
    // A writer that wrote before the daemon found it is no new process but one whose link is back,
    // so the reader finds it only by a periodic announcement.
    const bool has_skipped = status->received.value > static_cast<std::int64_t>(status->samples);
    const bool is_found_together =
        !reader.precedes_daemon &&
        (source.appeared == reader.appeared || reader.entry == LateReader::Entry::before_writers);
    const bool has_backlog =
        (source.appeared > reader.appeared || is_found_together) &&
        (!source.location.is_local || !reader.location.is_local) &&
        (has_skipped || after(source.first_written, Timing::endpoint_discovery) < source.appeared);
    known.is_responsive = known.is_responsive && !has_backlog;
    // Without a HEARTBEAT, as after a restart, the writer is taken to hold only its last sample.
    const SequenceNumber first = status->heartbeat_seen
                                     ? first_held(source, *status)
                                     : std::max(status->received, SequenceNumber{1});
    known.held = {first, status->received};
    return known;
}

// Only the ingest participant hears the samples that may be all that crosses a flapping link.
std::optional<WriterSilence> DomainFacts::recent_silence(const SourceWriter& writer,
                                                         MonoTime now) const {
    const auto* const owner = from_.writers.participants().find(writer.data.guid.prefix);
    if (writer.location.is_on_this_machine() || owner == nullptr || owner->is_client() ||
        now > after(owner->silence.until(), Timing::rediscovery))
        return std::nullopt;
    return WriterSilence{
        owner->silence.since(), owner->silence.until(), to_duration(owner->data.lease)};
}

// The answers to probes renew the lease only at the replay participant. The ingest participant does
// not probe readers, and so hears as little of them as a writer on this host.
bool DomainFacts::may_have_expired(const LateReader& reader, MonoTime since) const {
    if (reader.lease == infinite_duration || !reader.location.scope.servers.empty()) return false;
    const auto* const known = from_.writers.participants().find(reader.data.guid.prefix);
    return known == nullptr || known->found > since;
}

// A process that has been heard since the start gets as long again to announce its writers.
MonoTime DomainFacts::returning_until(const ServedGroup& group, MonoTime now) const {
    const Duration timeout = context_.timing().writer_answer;
    MonoTime until = MonoTime::min();
    // A publisher with a newer value may have started while the daemon was down.
    if (newest_value_wins(group) && group.origin == ServedGroup::Origin::store)
        until = after(started_, group.policy.is_cover() ? timeout : Timing::endpoint_discovery);
    if (is_kept_map(group)) until = std::max(until, map_publishers_until(from_.publishers, group));
    for (const Guid& source : group.returning) {
        const Guid writer = group.awaited_as(source, from_.publishers.of(source).endpoint);
        const auto* owner = from_.writers.participants().find(writer.prefix);
        if (owner == nullptr) continue;
        // A server may list its client long after the start.
        const MonoTime since = owner->is_listed ? std::max(started_, owner->found) : started_;
        until = std::max(until, after(since, owner->confirmed ? 2 * timeout : timeout));
        // Packet loss can delay the announcements for longer. Their arrival raises no event.
        if (owner->confirmed && from_.writers.endpoints().lacks_writers_of(writer.prefix))
            until = std::max(
                until,
                std::min(after(now, Timing::unreachable), after(since, Timing::rediscovery)));
    }
    return group.returning.empty() ? std::max(until, group.undecided_until) : until;
}

// After the daemon's start, all writers are found late.
MonoTime DomainFacts::link_returned() const {
    const MonoTime found = from_.publishers.late_discovery();
    return found > after(started_, Timing::periodic_repair) ? found : MonoTime::min();
}

MonoTime DomainFacts::last_newcomer(const LateReader& reader) const {
    MonoTime found = from_.writers.participants().last_local_search();
    for (const auto& [prefix, remote] : from_.writers.participants().participants()) {
        if (prefix != reader.data.guid.prefix) found = std::max(found, remote.found);
    }
    return found;
}

bool DomainFacts::expects_writers(const LateReader& reader, MonoTime since) const {
    return std::ranges::any_of(from_.writers.participants().participants(), [&](const auto& entry) {
        return entry.second.found > since && entry.first != reader.data.guid.prefix &&
               from_.writers.endpoints().lacks_writers_of(entry.first) &&
               !from_.ended.had_ended(from_.replay.spdp(), entry.first, reader.created);
    });
}

bool DomainFacts::may_have_unnamed_writer(const LateReader& reader) const {
    const MonoTime since = reader.waiting_since - Timing::unreachable;
    return expects_writers(reader, since) ||
           from_.ended.last_early_exit() > std::max(since, reader.created);
}

// --- whose samples a reader may get

// Such a writer, a command-line tool for one, may have a value that the daemon cannot see.
bool DomainFacts::has_unseen_writer(const LateReader& reader, bool counts_unheard) const {
    const auto is_unrecorded = [&](const Guid& writer) {
        const ServedGroup* group = context_.groups.of_writer(writer);
        return group == nullptr ||
               (counts_unheard && from_.writers.is_unheard(group->writers.at(writer)));
    };
    const discovery::Sedp& endpoints = from_.writers.endpoints();
    return std::ranges::any_of(endpoints.of_topic(reader.data.topic), [&](const Guid& guid) {
        if (!guid.entity.is_writer() || !is_unrecorded(guid)) return false;
        const discovery::EndpointData* writer = endpoints.find_writer(guid);
        const discovery::RemoteParticipant* owner = from_.writers.participants().find(guid.prefix);
        return writer != nullptr && owner != nullptr && !service_announcement(owner->data) &&
               discovery::match(*writer, reader.data) == discovery::MismatchReason::none &&
               discovery::could_discover(from_.writers.participants().location_of(guid.prefix),
                                         reader.location);
    });
}

std::vector<WriterEnd> DomainFacts::writer_ends(const LateReader& reader) const {
    std::vector<WriterEnd> ends;
    for (const WriterEnds::Entry& entry : from_.writer_ends.of_topic(reader.data.topic)) {
        if (discovery::match(entry.offered, reader.data) == discovery::MismatchReason::none &&
            discovery::could_discover(entry.end.location, reader.location))
            ends.push_back(entry.end);
    }
    return ends;
}

WriterState DomainFacts::writer_state(const ServedGroup& group,
                                      const Guid& source,
                                      const LateReader& reader) const {
    const PublisherLife& life = from_.publishers.life_of(source);
    const Publisher& publisher = life.publisher;
    WriterState result = recorded_state(group, publisher, reader);
    result.clock = verified_clock(result.clock, from_.publishers, group, publisher);

    // Is the writer live?
    const auto* owner = from_.writers.participants().find(source.prefix);
    result.is_live = publisher.is_live() && has_endpoint(group, source, owner != nullptr);
    result.has_ended = !result.is_live;
    const MonoTime heard = owner != nullptr && result.is_live ? owner->heard : MonoTime::min();
    result.last_heard = std::max(heard, life.ended);
    result.has_successor = publisher.is_live() && (owner != nullptr || !result.is_live) &&
                           has_successor(from_.publishers, group, source, heard);

    // What may the reader have from the writer itself?
    result.is_heard = was_live_with(life, reader);
    result.is_end_noticed_late = result.has_ended && is_noticed_late(group, source, life, reader);
    result.is_outlived = reader.rule.is_one_map &&
                         is_outlived(life, from_.publishers.lives_on(group.meta.key), reader);

    // May the daemon send the reader the writer's samples?
    result.is_foreign = is_foreign(group, publisher, reader) ||
                        (reader.is_daemon() && !is_passed_to_daemons(source, publisher)) ||
                        (!sends_key_hashes(source) && matches_only_fastdds(group, reader.data));
    result.is_withheld =
        group.policy.is_cover() &&
        (group.is_hidden || is_uncovered(group, source, reader) ||
         from_.cover.awaits_launch(source, reader.launch_asked) || has_unseen_writer(reader, true));
    return result;
}

bool DomainFacts::is_uncovered(const ServedGroup& group,
                               const Guid& source,
                               const LateReader& reader) const {
    const PublisherLife& life = from_.publishers.life_of(source);
    // A reader that a link has hidden from the daemon has met the publisher, or could not have.
    // Only such an outage tells an old reader from a clock that is behind.
    const bool is_older = reader.follows_outage && reader.entry == LateReader::Entry::late &&
                          after(reader.created, Timing::unreachable) < life.ended;
    return is_older || !from_.cover.why_withheld(group, source, reader.location).empty() ||
           (!reader.location.is_on_this_machine() &&
            from_.reachability.was_cut_off(reader.location.host, life.appeared, life.ended));
}

std::vector<Guid> DomainFacts::awaited_launches(const ServedGroup& group,
                                                const LateReader& reader,
                                                MonoTime since) const {
    std::vector<Guid> sources;
    if (!group.policy.is_cover()) return sources;
    for (const Guid& source : group.authors) {
        if (!is_uncovered(group, source, reader) && from_.cover.awaits_launch(source, since))
            sources.push_back(source);
    }
    if (!sources.empty() && has_unseen_writer(reader, true)) sources.clear();
    return sources;
}

std::vector<const ServedGroup*> DomainFacts::competing_groups(const ServedGroup& group,
                                                              const LateReader& reader) const {
    std::vector<const ServedGroup*> found;
    for (const ServedGroup* other : context_.groups.of_topic(group.meta.key.topic)) {
        const GroupKey& key = other->meta.key;
        if (key.type != group.meta.key.type || key.keyed != group.meta.key.keyed) continue;
        if (other == &group || other->state != ServedGroup::State::open ||
            matches(*other, reader.data))
            found.push_back(other);
    }
    return found;
}

std::vector<Guid> DomainFacts::rivals_of(const ServedGroup& group,
                                         const Guid& source,
                                         const LateReader& reader) const {
    std::vector<Guid> rivals;
    for (const ServedGroup* competing : competing_groups(group, reader)) {
        for (const Guid& author : competing->authors) {
            if (author != source && !is_foreign(*competing, from_.publishers.of(author), reader))
                rivals.push_back(author);
        }
    }
    return rivals;
}

OrderedValue DomainFacts::frame_of(const Guid& author, const std::string& frame) const {
    return frame_value(author, from_.publishers.life_of(author), frame, from_.progress);
}

std::map<std::string, Guid> DomainFacts::newer_frames(const ServedGroup& group,
                                                      const Guid& source,
                                                      const std::set<std::string>& frames,
                                                      const LateReader& reader) const {
    OrderingRule rule = reader.rule;
    rule.is_per_writer = false;
    std::map<std::string, Guid> newer;
    for (const Guid& rival : rivals_of(group, source, reader)) {
        const Publisher& other = from_.publishers.of(rival);
        for (const std::string& frame : frames) {
            if (!other.frames.contains(frame)) continue;
            const Guid& newest = newer.contains(frame) ? newer.at(frame) : source;
            if (is_newer_frame(rule, frame_of(rival, frame), frame_of(newest, frame)))
                newer[frame] = rival;
        }
    }
    return newer;
}

std::set<std::string> DomainFacts::looping_frames(const ServedGroup& group,
                                                  const Guid& source,
                                                  std::map<std::string, std::string> parents,
                                                  const LateReader& reader) const {
    OrderingRule rule = reader.rule;
    rule.is_per_writer = false;
    std::map<std::string, OrderedValue> newest;  // by child frame
    for (const auto& [frame, parent] : parents)
        newest.emplace(frame, frame_of(source, frame));
    for (const Guid& rival : rivals_of(group, source, reader)) {
        for (const auto& [frame, parent] : from_.publishers.of(rival).parents) {
            const OrderedValue value = frame_of(rival, frame);
            if (newest.contains(frame) && !is_newer_frame(rule, value, newest.at(frame))) continue;
            newest.insert_or_assign(frame, value);
            parents[frame] = parent;
        }
    }
    std::set<std::string> looping =
        frames_that_close_loops(parents, [&](const std::string& frame, const std::string& other) {
            const OrderedValue& one = newest.at(frame);
            const OrderedValue& rival = newest.at(other);
            return one.is_live != rival.is_live ? rival.is_live
                                                : rival.order.is_newer_than(one.order);
        });
    std::erase_if(looping, [&](const auto& frame) { return newest.at(frame).id.writer != source; });
    return looping;
}

std::set<std::string> DomainFacts::frames_of(const Guid& source) const {
    std::set<std::string> frames;
    for (const auto& [frame, order] : from_.publishers.of(source).frames)
        frames.insert(frame);
    return frames;
}

bool DomainFacts::sends_key_hashes(const Guid& source) const {
    return from_.publishers.is_fastdds(source);
}

std::vector<Guid> DomainFacts::held_sources(const ServedGroup& group,
                                            const LateReader& reader) const {
    std::vector<Guid> held;
    if (hold_of(group.rule) == Duration{}) return held;
    for (const Guid& source : group.authors) {
        if (!from_.publishers.of(source).is_of_earlier_boot && !group.policy.is_cover()) continue;
        const WriterState known = writer_state(group, source, reader);
        if (!known.is_foreign && !known.is_withheld) held.push_back(source);
    }
    return held;
}

MonoTime DomainFacts::hold_until(const ServedGroup& group, const LateReader& reader) const {
    MonoTime until = MonoTime::min();
    for (const Guid& source : held_sources(group, reader))
        until = std::max(until, after(from_.publishers.of(source).held_since, hold_of(group.rule)));
    return until;
}

}  // namespace durability::service
