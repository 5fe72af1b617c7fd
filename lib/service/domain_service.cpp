#include "service/domain_service.hpp"

#include "base/invariant.hpp"
#include "config/deprecated.hpp"
#include "model/rtps_time.hpp"
#include "service/contract_resolver.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace durability::service {
namespace {

// Numbers and counts are written ahead by this much, so that they need not be written with every
// message. SEDP numbers cost a Fast DDS peer time per skipped one (fact sheet 12.2), the others
// cost nothing.
constexpr std::int64_t sedp_reserve = 256;
constexpr std::int64_t spdp_reserve = 100'000;
constexpr std::int32_t count_reserve = 100'000;

wire::StringLimits string_limits(const Limits& limits) {
    wire::StringLimits result;
    result.partitions = limits.partitions_per_endpoint;
    const config::LegacyLimits legacy = config::legacy_limits(limits);
    result.partition_length = legacy.partition_length;
    result.string_length = legacy.string_length;
    return result;
}

rtps::ReaderLimits reader_limits(const Limits& limits) {
    rtps::ReaderLimits result;
    result.fragments.sample_size = limits.sample_size;
    // The last quarter is for coherent sets.
    result.fragments.bytes = limits.buffers / 2;
    result.reorder_bytes = limits.buffers / 4;
    const config::LegacyLimits legacy = config::legacy_limits(limits);
    result.fragments.fragments_per_sample = legacy.fragments_per_sample;
    result.fragments.assemblies = legacy.assemblies;
    result.reorder_samples_per_writer = legacy.reorder_samples_per_writer;
    result.repair_retries = legacy.repair_retries;
    return result;
}

ServiceAnnouncement announcement(const DomainOptions& domain, Side side, const Reserved& reserved) {
    ServiceAnnouncement said;
    said.role = side == Side::replay ? ServiceRole::replay : ServiceRole::ingest;
    said.priority = domain.config.replay.priority;
    said.host = domain.host_name;
    // Written ahead with each start.
    said.run = static_cast<std::uint64_t>(reserved.spdp_number.value);
    return said;
}

participant::ParticipantOptions participant_options(const DomainOptions& domain,
                                                    Side side,
                                                    const Reserved& reserved,
                                                    const AccessList& access) {
    const DomainOptions::SideOptions& own = domain.sides[side];
    const Limits& limits = domain.config.limits;
    participant::ParticipantOptions options;
    options.own.guid = {own.identity.prefix, entity::participant};
    options.own.vendor = vendor::own;
    options.own.metatraffic_unicast = own.metatraffic;
    options.own.default_unicast = own.user;
    options.own.builtin_endpoints = discovery::builtin_endpoint::own;
    options.own.lease = to_qos_duration(domain.config.network_lease);
    options.own.domain_id = domain.domain;
    options.own.domain_tag = access_of(domain.config, domain.domain).tag;
    options.own.entity_name = fmt::format("durabilityd {} {}", name(side), domain.host_name);
    options.own.properties = to_properties(announcement(domain, side, reserved));
    options.spdp.announce_to = domain.announce_to;
    options.spdp.broadcasts = domain.broadcasts;
    options.spdp.access = &access;
    options.spdp.first_number = next(reserved.spdp_number);
    options.spdp.max_participants = limits.remote_participants;
    options.spdp.string_limits = string_limits(limits);
    options.sedp.first_number = next(reserved.sedp_number);
    options.sedp.max_writers = limits.remote_writers;
    options.sedp.max_readers = limits.remote_readers;
    options.sedp.string_limits = string_limits(limits);
    if (domain.config.compatibility.spdp_vendor == SpdpVendor::cyclonedds) {
        options.spdp_header_vendor = vendor::eclipse;
    }
    options.type_lookup.queries.max_pending = limits.type_lookups;
    options.reader_limits = reader_limits(limits);
    options.first_count = reserved.count + 1;
    return options;
}

// How long peers may wait for all topics before they get those that are read already. Peers that
// knew an earlier run have a lease to go by, new ones nothing.
constexpr Duration patience_with_store = std::chrono::seconds{2};

}  // namespace

DomainService::DomainService(DomainOptions options, EventLog& events, RateLimit& rate)
    : options_(std::move(options)),
      context_{options_.config,
               options_.domain,
               events,
               commands_,
               entities_,
               groups_,
               options_.last_ticket,
               false,
               options_.limits},
      gate_(context_, std::move(options_.own_addresses)),
      given_types_(std::move(options_.given_types)) {
    for (const store::Record& record : options_.records) {
        if (record.kind != store::RecordKind::counter || record.key.size() != 2) continue;
        const auto reserved = decode_reserved(record.value);
        if (reserved && record.key[1] < side_count)
            reserved_[static_cast<Side>(record.key[1])] = *reserved;
    }
    for (const Side side : {Side::ingest, Side::replay}) {
        participants_[side] = std::make_unique<participant::Participant>(
            participant_options(options_, side, reserved_[side], gate_.list()));
    }
    const GuidPrefix& ingest_prefix = options_.sides[Side::ingest].identity.prefix;
    const GuidPrefix& replay_prefix = options_.sides[Side::replay].identity.prefix;
    invariant(ingest_prefix != replay_prefix,
              "the two participants of a domain have prefixes of their own");
    participant::Participant& ingest = *participants_[Side::ingest];
    participant::Participant& replay = *participants_[Side::replay];
    ingest.ignore(replay_prefix);
    replay.ignore(ingest_prefix);
    types_ = std::make_unique<GroupTypes>(context_, ingest, replay);
    secured_ = std::make_unique<SecuredPeers>(context_, ingest);
    graph_ = std::make_unique<RosGraph>(context_, ingest, replay);
    publishers_ = std::make_unique<PublisherTable>(context_, options_.is_first_of_boot);
    ingest_ = std::make_unique<Ingest>(context_, ingest, *graph_, *publishers_);
    services_ = std::make_unique<PeerServices>(
        context_, replay, announcement(options_, Side::replay, reserved_[Side::replay]));
    replay_ = std::make_unique<Replay>(
        context_, replay, WriterView(ingest), *publishers_, *services_, rate);
}

DomainService::~DomainService() = default;

// --- start ---

void DomainService::start(Now now) {
    started_ = true;
    // Without an earlier run there is nobody to be met again.
    const bool has_run_before = !options_.records.empty() || !options_.groups.empty();
    if (has_run_before) absent_due_ = after(now.mono, options_.config.network_lease);
    restore_records(options_.records, now);
    for (store::OpenedGroup& stored : options_.groups)
        dormant_.emplace(stored.meta.key, std::move(stored.meta));
    open_dormant(now);
    open_exact_rules(now);
    options_.records.clear();
    options_.groups.clear();
    reserve_numbers();
    announce_due_ = after(now.mono, patience_with_store);
}

void DomainService::set_locators(Side side,
                                 std::vector<Locator> metatraffic,
                                 std::vector<Locator> user,
                                 Now now) {
    participants_[side]->set_locators(std::move(metatraffic), std::move(user), now.mono);
}

void DomainService::set_broadcasts(const std::vector<std::uint32_t>& broadcasts) {
    for (const auto& participant : participants_)
        participant->set_broadcasts(broadcasts);
}

void DomainService::set_own_addresses(std::vector<std::uint32_t> addresses) {
    gate_.set_own_addresses(std::move(addresses));
}

void DomainService::restore_records(const std::vector<store::Record>& records, Now now) {
    const bool new_replay = options_.sides[Side::replay].is_new;
    for (const store::Record& record : records) {
        if (record.kind == store::RecordKind::readers) {
            if (auto numbers = decode_numbers(record.key, record.value)) {
                if (new_replay) {
                    context_.erase(record.kind, record.key);
                } else {
                    replay_->progress().restore(std::move(*numbers));
                }
            } else if (auto covered = decode_covered(record.key, record.value)) {
                replay_->progress().restore(*std::move(covered), now.mono);
            }
        } else if (record.kind == store::RecordKind::identity && record.key.size() > 2 &&
                   record.key[0] == 'e') {
            const auto id = decode_entity(record.value);
            if (!id || record.key[1] >= side_count) continue;
            entities_.restore(static_cast<Side>(record.key[1]),
                              std::string(record.key.begin() + 2, record.key.end()),
                              *id);
        } else if (ingest_->restore(record) || publishers_->restore(record) ||
                   services_->restore(record.kind, record.key)) {
            continue;
        } else if (record.kind == store::RecordKind::peer) {
            auto peer = decode_peer(record.value, string_limits(options_.config.limits));
            if (peer) peers_.push_back(*std::move(peer));
        }
    }
    replay_->progress().migrate(records, now.mono);
}

// What returns has been announced to the machines; now the network hears of it.
void DomainService::announce(Now now) {
    announced_ = true;
    announce_due_ = MonoTime::max();
    // Nobody's lease is known to run longer than ours for peers that live; those that come later
    // are taken back from their retirement.
    if (absent_due_ != MonoTime::max())
        absent_due_ = after(now.mono, options_.config.network_lease);
    replay_->facts().start(now.mono);
    // Where they reached participants that are gone says nothing of these.
    if (options_.sides[Side::ingest].is_new) {
        for (RememberedPeer& peer : peers_)
            peer.reaches_us_at.clear();
    }
    for (const auto& participant : participants_) {
        for (const RememberedPeer& peer : peers_)
            participant->restore_peer(peer.data, now.mono, peer.reaches_us_at, peer.sighting);
    }
    peers_.clear();
    services_->start(now);
    for (const auto& participant : participants_)
        participant->start(now.mono);
}

void DomainService::goodbye() {
    for (const auto& participant : participants_)
        participant->goodbye();
}

// --- input ---

void DomainService::receive(
    Side side, ByteView datagram, const Locator& from, Now now, std::uint32_t at) {
    if (ended_ || !gate_.admits(from, now)) return;
    participants_[side]->receive(datagram, from, now.mono, at);
    // Samples borrow from the datagram, so they are taken before it goes; events first, because a
    // writer is known before its samples.
    drain_events(side, now);
    if (side == Side::ingest) take_samples(now);
}

void DomainService::take_samples(Now now) {
    ingest_->take_samples(now);
    for (const LiveSample& live : ingest_->recorder().take_live())
        replay_->on_live(live, now);
}

void DomainService::on_writers_admitted(const std::vector<discovery::EndpointData>& writers,
                                        Now now) {
    for (const discovery::EndpointData& writer : writers) {
        note_type_of(writer, now);
        replay_->on_writer_found(writer.guid, now);
    }
}

void DomainService::on_writer_lost(const discovery::WriterLost& lost, Now now) {
    using discovery::LossReason;
    const bool has_exited =
        lost.reason == LossReason::disposed || lost.reason == LossReason::participant_disposed;
    const bool has_expired =
        lost.reason == LossReason::lease_expired && lost.guid.prefix == lost_source_.prefix;
    const auto ended =
        ingest_->on_writer_lost(lost.guid,
                                has_exited ? Publisher::End::exit : Publisher::End::crash,
                                has_expired ? lost_source_.heard : now.mono,
                                now);
    if (ended) replay_->on_writer_ended(*ended, now);
}

void DomainService::settle_publishers(Now now) {
    for (const Guid& endpoint : graph_->take_news())
        ingest_->writers().on_described(endpoint);
    // While the store takes no more, a successor's samples have not been submitted.
    if (context_.store_blocked) return;
    const PublisherTable::Changes changes = publishers_->settle();
    for (const Guid& writer : changes.probes)
        participants_[Side::ingest]->probe_writer(writer, now.mono);
    for (const std::string& topic : changes.topics)
        replay_->on_publishers_changed(topic);
}

// Under EXCLUSIVE ownership a weaker writer's samples wait for the stored owner to return. They
// must be in the store when late readers stop waiting for that owner.
void DomainService::retire_absent_owners(Now now) {
    owners_due_ = MonoTime::max();
    for (const auto& [key, group] : groups_.all()) {
        if (key.ownership != OwnershipKind::exclusive) continue;
        const MonoTime until = replay_->facts().returning_until(*group);
        if (now.mono >= until) {
            ingest_->writers().retire_absent(*group, now);
        } else {
            owners_due_ = std::min(owners_due_, until);
        }
    }
}

void DomainService::send_probes(Now now) {
    std::set<Guid> probed;
    for (const ProbeWriter& probe : replay_->take_probes()) {
        if (probed.insert(probe.writer).second)
            participants_[Side::ingest]->probe_writer(probe.writer, now.mono);
        if (probe.delays_acknowledgements)
            ingest_->gate().delay_for_late_reader(probe.writer, now.mono);
    }
}

void DomainService::announce_settled(Now now) {
    while (const auto handle = types_->next_settled()) {
        if (ServedGroup* group = groups_.find(*handle)) replay_->announce(*group, now);
    }
}

void DomainService::note_type_of(const discovery::EndpointData& writer, Now now) {
    ServedGroup* group = groups_.of_writer(writer.guid);
    if (group == nullptr || group->state != ServedGroup::State::open) return;
    types_->on_writer_found(*group, writer, now);
    announce_settled(now);
}

void DomainService::unreachable(Side side, const Locator& locator, Now now) {
    participants_[side]->unreachable(locator);
    drain_events(side, now);
}

void DomainService::complete(store::Completion completion, Now now) {
    // Of what the store still has to say only events concern more than these participants.
    if (ended_ && !std::holds_alternative<store::StoreEvent>(completion)) return;
    if (auto* committed = std::get_if<store::Committed>(&completion)) {
        replay_->on_committed(*committed, now);
        ingest_->on_committed(*committed, now);
    } else if (const auto* resumed = std::get_if<store::WriterResumed>(&completion)) {
        // Late readers may wait for its answer.
        if (const auto* writer = ingest_->writers().on_resumed(*resumed, now))
            replay_->on_writer_found(writer->guid, now);
    } else if (auto* listed = std::get_if<store::SamplesListed>(&completion)) {
        replay_->on_listed(*listed, now);
    } else if (auto* read = std::get_if<store::SamplesRead>(&completion)) {
        replay_->on_read(*read, now);
    } else if (auto* saved = std::get_if<store::RecordSaved>(&completion)) {
        replay_->on_record_saved(*saved, now);
    } else if (auto* opened = std::get_if<store::GroupOpened>(&completion)) {
        if (opened->result) replay_->progress().note_arrivals(opened->last_arrival, now.mono);
        if (ServedGroup* group = ingest_->on_group_opened(*opened, now)) {
            // Participants that take the place of others go on with what those served.
            const bool goes_on = group->origin == ServedGroup::Origin::store && !serving_ &&
                                 options_.last_ticket != 0;
            if (!goes_on) ingest_->opener().report_served(*group, now);
            give_type(*group);
            dormant_.erase(group->meta.key);
            // Its writers that lived when it was last served, and are not met by then, have ended.
            if (!opened->result->writers.empty())
                absent_due_ = after(now.mono, options_.config.network_lease);
            if (group->meta.key.ownership == OwnershipKind::exclusive) owners_due_ = now.mono;
            replay_->open(*group, now);
            types_->on_group_opened(*group, now);
        }
        announce_settled(now);
    } else if (auto* empty = std::get_if<store::EmptyGroups>(&completion)) {
        let_go(*empty, now);
    } else if (const auto* forgotten = std::get_if<store::WriterForgotten>(&completion)) {
        ingest_->writers().on_forgotten(*forgotten);
    } else if (auto* kept = std::get_if<store::GroupKept>(&completion)) {
        take_back(*kept, now);
    } else if (auto* backlog = std::get_if<store::GroupBacklog>(&completion)) {
        ingest_->on_backlog(*backlog, now);
    } else if (auto* room = std::get_if<store::WriterRoom>(&completion)) {
        ingest_->on_room(*room, now);
    } else if (auto* event = std::get_if<store::StoreEvent>(&completion)) {
        const EventKind kind = event->event.kind;
        ++store_events_;
        // What is found wrong with the files at the start is named file by file.
        if (!serving_) return context_.events.report_always(std::move(event->event), now);
        context_.report(std::move(event->event), name(kind), now);
    }
}

void DomainService::drain_events(Side side, Now now) {
    participant::Participant& participant = *participants_[side];
    while (const auto event = participant.next_event()) {
        on_common_event(*event, side, now);
        if (side == Side::ingest) {
            on_ingest_event(*event, now);
        } else {
            on_replay_event(*event, now);
        }
    }
}

void DomainService::on_ingest_event(const participant::ParticipantEvent& event, Now now) {
    if (const auto* found = std::get_if<discovery::WriterFound>(&event)) {
        report_ignored_policies(found->data, now);
        graph_->on_writer_found(found->data, now);
        ingest_->on_writer_found(found->data, now);
        if (ingest_->admission().refused().contains(found->data.guid)) retract_for(found->data);
        note_type_of(found->data, now);
        replay_->on_writer_found(found->data.guid, now);
    } else if (const auto* changed = std::get_if<discovery::WriterChanged>(&event)) {
        report_ignored_policies(changed->data, now);
        ingest_->on_writer_changed(changed->data, now);
        note_type_of(changed->data, now);
    } else if (const auto* lost = std::get_if<discovery::WriterLost>(&event)) {
        on_writer_lost(*lost, now);
    } else if (const auto* reader = std::get_if<discovery::ReaderFound>(&event)) {
        graph_->on_reader_found(reader->data, now);
    } else if (const auto* answered = std::get_if<participant::WriterAnswered>(&event)) {
        ingest_->writers().on_answered(answered->writer);
        replay_->on_writer_answered(answered->writer, answered->held, now);
    } else if (const auto* silent = std::get_if<participant::WriterSilent>(&event)) {
        if (const auto ended = ingest_->writers().on_port_closed(silent->writer))
            replay_->on_writer_ended(*ended, now);
    } else if (const auto* restarted = std::get_if<participant::NumberingRestarted>(&event)) {
        take_samples(now);
        ingest_->writers().on_numbering_restarted(restarted->writer, now);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        secured_->on_participant_found(peer->data, now);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        ingest_->on_participant_changed(moved->data.guid.prefix, now);
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        lost_source_ = *gone;
        replay_->wake_waiting();
        graph_->on_participant_lost(gone->prefix);
        secured_->on_participant_lost(gone->prefix);
    }
}

void DomainService::on_replay_event(const participant::ParticipantEvent& event, Now now) {
    if (const auto* found = std::get_if<discovery::ReaderFound>(&event)) {
        for (ServedGroup* group : groups_.of_topic(found->data.topic)) {
            const bool is_open =
                group->state == ServedGroup::State::open &&
                !is_service(
                    *participants_[Side::replay], found->data.guid.prefix, ServiceRole::ingest);
            if (is_open && replay_->facts().matches(*group, found->data))
                types_->on_reader_found(*group, found->data, now);
        }
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        services_->on_participant_lost(gone->prefix, gone->reason, now);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        services_->on_participant(peer->data, now);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        services_->on_participant(moved->data, now);
    } else if (std::holds_alternative<discovery::ParticipantReachesUs>(event)) {
        services_->on_acquaintance(now);
    } else if (const auto* writer = std::get_if<discovery::WriterFound>(&event)) {
        services_->on_writer_found(writer->data);
    } else if (const auto* ended = std::get_if<discovery::WriterLost>(&event)) {
        services_->on_writer_lost(ended->guid);
    }
    replay_->on_event(event, now);
    send_probes(now);
}

void DomainService::turn(Now now) {
    if (ended_) return;
    if (started_ && !serving_ && !is_starting()) {
        serving_ = true;
        retract_unowned(now);
        if (!announced_) announce(now);
    }
    if (now.mono >= announce_due_) announce(now);
    for (const Side side : {Side::ingest, Side::replay}) {
        participant::Participant& participant = *participants_[side];
        if (!announced_) continue;
        if (participant.next_deadline() <= now.mono) participant.tick(now.mono);
        drain_events(side, now);
    }
    take_samples(now);
    on_writers_admitted(ingest_->admit_waiting(now), now);
    for (const auto& [group, writer] : ingest_->recorder().take_keyless())
        types_->on_keyless_sample(*group, writer, now);
    ingest_->flush(now);
    for (const CopiedSource& copied : ingest_->recorder().take_copied()) {
        if (const ServedGroup* group = groups_.find(copied.group))
            ingest_->writers().retire(*group, copied.source, now);
        replay_->on_copied(copied);
    }
    if (ingest_->opener().tick(now)) serve_all(now);
    graph_->tick(now);
    if (now.mono >= types_->next_deadline()) replay_->wake_waiting();
    types_->tick(now);
    announce_settled(now);
    ingest_->send_delayed_acknowledgements(now);
    if (announced_ && now.mono >= owners_due_) retire_absent_owners(now);
    if (now.mono >= absent_due_) {
        absent_due_ = MonoTime::max();
        for (const auto& [key, group] : groups_.all())
            ingest_->writers().retire_absent(*group, now);
        // What is stored and not served may be served again, and then it counts who wrote it.
        if (dormant_.empty() && !is_starting()) ingest_->writers().forget_unknown();
        retract_unowned(now);
    }
    settle_publishers(now);
    if (services_->tick(now)) replay_->wake_waiting();
    secured_->tick(now);
    replay_->tick(now);
    send_probes(now);
    drain_events(Side::ingest, now);
    drain_events(Side::replay, now);
    reserve_numbers();
    note_limits(now);
    costly_invariant(
        [this] {
            return std::ranges::all_of(groups_.all(), [](const auto& entry) {
                const ServedGroup& group = *entry.second;
                return group.state != ServedGroup::State::opening || group.ticket != 0;
            });
        },
        "the store has been asked for each group that is being opened, and has not answered");
}

void DomainService::check_invariants() const {
    ingest_->gate().check_invariants();
    replay_->deliveries().check_invariants();
}

// --- output ---

std::uint64_t DomainService::activity() const {
    return ingest_->activity() + store_events_;
}

std::uint64_t DomainService::samples_taken() const {
    return ingest_->recorder().samples_taken();
}

MonoTime DomainService::next_deadline() const {
    if (!announced_) return announce_due_;
    if (publishers_->is_unsettled() && !context_.store_blocked) return MonoTime::min();
    MonoTime due = std::min({ingest_->next_deadline(),
                             graph_->next_deadline(),
                             replay_->next_deadline(),
                             types_->next_deadline(),
                             services_->next_deadline(),
                             secured_->next_deadline(),
                             owners_due_,
                             absent_due_});
    for (const auto& participant : participants_)
        due = std::min(due, participant->next_deadline());
    return due;
}

std::optional<rtps::Transmit> DomainService::next_transmit(Side side) {
    return participants_[side]->next_transmit();
}

store::Command* DomainService::front_command() {
    return commands_.empty() ? nullptr : &commands_.front();
}

void DomainService::pop_command() {
    commands_.pop_front();
}

// The next run has to start above every number this one uses (fact sheet 12.3), also if it is
// killed.
void DomainService::reserve_numbers() {
    if (!started_) return;
    for (const Side side : {Side::ingest, Side::replay}) {
        const participant::Participant& participant = *participants_[side];
        Reserved& reserved = reserved_[side];
        const std::int64_t sedp = participant.last_builtin_number().value;
        const std::int64_t spdp = participant.spdp().last_number().value;
        const std::int32_t count = participant.last_count();
        const bool sedp_low = sedp + sedp_reserve / 2 > reserved.sedp_number.value;
        const bool spdp_low = spdp + spdp_reserve / 2 > reserved.spdp_number.value;
        const bool count_low = count > reserved.count - count_reserve / 2;
        if (!sedp_low && !spdp_low && !count_low) continue;
        if (sedp_low) reserved.sedp_number = SequenceNumber{sedp + sedp_reserve};
        if (spdp_low) reserved.spdp_number = SequenceNumber{spdp + spdp_reserve};
        if (count_low) {
            constexpr std::int32_t most = std::numeric_limits<std::int32_t>::max() - count_reserve;
            reserved.count = std::min(std::max(count, reserved.count), most) + count_reserve;
        }
        context_.save(store::RecordKind::counter, counter_key(side), encode(reserved));
    }
}

}  // namespace durability::service
