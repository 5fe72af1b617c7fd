#include "service/domain_service.hpp"

#include "base/invariant.hpp"
#include "service/clients/client_questions.hpp"
#include "service/ingest/ingest.hpp"
#include "service/peers/deaf_peers.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/replication.hpp"
#include "service/report/backup_watch.hpp"
#include "service/report/holds.hpp"
#include "service/ros/diagnostics_writer.hpp"
#include "service/rules/missed_names.hpp"
#include "service/topics/match_healer.hpp"
#include "service/topics/put_handler.hpp"
#include "service/topics/space_reclaimer.hpp"
#include "service/topics/stall_monitor.hpp"
#include "service/topics/topic_manager.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

ServiceAnnouncement announcement(const DomainOptions& domain, Side side, const Reserved& reserved) {
    ServiceAnnouncement said;
    said.role = side == Side::replay ? ServiceRole::replay : ServiceRole::ingest;
    said.priority = domain.config.replay.priority;
    said.host = domain.host_name;
    if (side == Side::replay) said.membership = membership_of(domain.config, domain.host_name);
    // Written ahead with each start.
    said.run = static_cast<std::uint64_t>(reserved.spdp_number.value);
    return said;
}

// How long peers may wait for all topics before they get those that are read already. Peers that
// knew an earlier run have a lease to go by, new ones nothing.
constexpr Duration loading_timeout = std::chrono::seconds{2};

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
               options_.limits,
               TopicAccess(options_.credentials)},
      gate_(context_, std::move(options_.own_addresses)),
      numbers_(context_, options_.records),
      peers_(context_, participants_) {
    gate_.set_named(options_.announce_to, options_.server_addresses);
    context_.has_new_identity = options_.sides[Side::replay].is_new;
    for (const Side side : {Side::ingest, Side::replay}) {
        const Reserved& reserved = numbers_.of(side);
        auto properties = to_properties(announcement(options_, side, reserved));
        participants_[side] = std::make_unique<participant::Participant>(
            participant_options(options_, side, reserved, std::move(properties), gate_.list()));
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
    secured_ = std::make_unique<SecuredPeers>(context_, participants_);
    servers_ = std::make_unique<DiscoveryServers>(context_, participants_, options_);
    graph_ = std::make_unique<RosGraph>(context_, ingest, replay, options_.host_name);
    publishers_ = std::make_unique<Publishers>(context_, options_.is_first_of_boot);
    SourceTable& sources = publishers_->sources();
    launches_ = std::make_unique<LaunchTable>(
        context_,
        LaunchTable::Parts{options_, ingest, *graph_, sources, publishers_->cover_ends()});
    cover_ = std::make_unique<CoverJudge>(groups_, sources, *launches_);
    ingest_ = std::make_unique<Ingest>(context_, ingest, *graph_, *publishers_);
    services_ = std::make_unique<PeerServices>(
        context_, replay, sources, announcement(options_, Side::replay, numbers_.of(Side::replay)));
    replay_ = std::make_unique<Replay>(context_,
                                       replay,
                                       ingest,
                                       *graph_,
                                       *publishers_,
                                       *launches_,
                                       *cover_,
                                       *services_,
                                       ended_processes_,
                                       rate);
    topics_ = std::make_unique<TopicManager>(
        context_, options_, phase_, replay, *ingest_, *replay_, *types_);
    const DomainParts parts{context_, ingest, replay, *ingest_, *replay_, *topics_, sources};
    replication_ = std::make_unique<Replication>(
        parts, announcement(options_, Side::replay, numbers_.of(Side::replay)));
    context_.peer_sync = replication_.get();
    questions_ = std::make_unique<ClientQuestions>(parts, *replication_, *services_);
    stalls_ = std::make_unique<StallMonitor>(
        context_,
        StallMonitor::Observed{ingest, replay, ingest_->gate(), replay_->deliveries(), sources});
    healer_ = std::make_unique<MatchHealer>(context_, ingest, *stalls_);
    deaf_ = std::make_unique<DeafPeers>(context_, ingest);
    reclaimer_ = std::make_unique<SpaceReclaimer>(
        context_, sources, publishers_->cover_ends(), *cover_, ingest_->gate());
    diagnostics_ = std::make_unique<DiagnosticsWriter>(context_, replay);
    backup_ = std::make_unique<BackupWatch>(context_, ingest_->recorder().copies());
}

DomainService::~DomainService() = default;

void DomainService::start(Now now) {
    phase_ = Phase::loading;
    const std::vector<store::Record> records = std::exchange(options_.records, {});
    for (const store::Record& record : records) {
        replay_->progress().restore(record, options_.sides[Side::replay].is_new, now.mono);
        entities_.restore(record);
        context_.access.restore(record);
        ingest_->restore(record);
        publishers_->sources().restore(record);
        launches_->restore(record);
        services_->restore(record);
        replication_->restore(record, now);
        peers_.restore(record, options_.sides[Side::ingest].is_new);
    }
    replication_->follow_config(now.mono);
    backup_->start(records, now.mono);
    retractions_.start(now.mono);
    healer_->start(now.mono);
    if (options_.is_first_of_boot) ingest_->losses().on_reboot(options_.groups);
    for (const store::Record& record : records)
        puts().restore(record);
    topics_->start(std::exchange(options_.groups, {}), !records.empty(), now);
    numbers_.extend(participants_);
    announce_due_ = after(now.mono, loading_timeout);
}

void DomainService::start_offline(Now now) {
    phase_ = Phase::offline;
    for (const store::Record& record : std::exchange(options_.records, {})) {
        context_.access.restore(record);
        publishers_->sources().restore(record);
    }
    topics_->start(std::exchange(options_.groups, {}), false, now);
}

void DomainService::set_own_addresses(std::vector<IpAddress> addresses, Now now) {
    // A local node may announce itself, and say goodbye, only on an interface that has gone.
    const auto is_gone = [&](IpAddress old) { return std::ranges::count(addresses, old) == 0; };
    if (std::ranges::any_of(own_addresses(), is_gone)) ingest_->on_deaf(now);
    gate_.set_own_addresses(std::move(addresses));
}

void DomainService::set_networks(const std::vector<Network>& networks,
                                 const std::vector<Network>& of_containers) {
    gate_.set_subnets(networks);
    for (const auto& participant : participants_)
        participant->set_networks(networks, of_containers);
}

// What returns has been announced to the machines; now the network hears of it.
void DomainService::announce(Now now) {
    phase_ = Phase::announced;
    announce_due_ = MonoTime::max();
    topics_->on_announced(now);
    replay_->facts().start(now);
    peers_.start(now.mono);
    services_->start(now);
    launches_->start(now.mono);
    diagnostics_->start();
    for (const auto& participant : participants_)
        participant->start(now.mono);
}

void DomainService::goodbye() {
    for (const auto& participant : participants_)
        participant->goodbye();
}

void DomainService::set_addresses(std::vector<Locator> announce_to,
                                  std::vector<std::optional<Locator>> server_addresses,
                                  MonoTime now) {
    options_.announce_to = std::move(announce_to);
    options_.server_addresses = std::move(server_addresses);
    if (phase_ == Phase::ended) return;
    gate_.set_named(options_.announce_to, options_.server_addresses);
    for (const auto& participant : participants_)
        participant->set_announce_to(options_.announce_to, now);
    servers_->set_addresses(options_.server_addresses);
}

std::vector<TopicEffect> DomainService::reload(Config next,
                                               Now now,
                                               std::span<const TopicRule> changed) {
    take_samples(now);
    ingest_->flush(now);
    const Config before = std::exchange(options_.config, std::move(next));
    services_->follow_config();
    replication_->follow_config(now.mono);
    publishers_->strangers().review_all();
    std::vector<TopicEffect> effects = topics_->reload(before, changed, now);
    start_sync(now);
    if (announced()) launches_->start(now.mono);
    for (const auto& [guid, writer] : participants_[Side::ingest]->sedp().writers())
        report_missed_name(context_, writer, now);
    if (access_of(before, options_.domain) != access_of(config(), options_.domain)) {
        gate_.follow();
        for (const auto& participant : participants_)
            participant->drop_refused();
    }
    return effects;
}

void DomainService::describe_type(const std::string& topic, TypeGiven given) {
    topics_->describe_type(topic, std::move(given));
}

PutHandler DomainService::puts() {
    return PutHandler(
        {context_, phase_, publishers_->sources(), *publishers_, *types_, *replay_, *topics_});
}

Result<std::uint64_t> DomainService::adopt(const std::string& topic, Now now) {
    if (phase_ == Phase::ended)
        return fail(Errc::unavailable, "the domain is restarting; try again");
    return topics_->adopt(topic, now);
}

Result<std::uint64_t> DomainService::dismiss(const std::string& topic, Now now) {
    if (const Status possible = check_order(); !possible) return tl::unexpected(possible.error());
    Order order{.is_purge = false, .topic = topic};
    for (const Loss* const loss : ingest_->losses().of_topic(topic)) {
        if (loss->is_gap()) store::raise_to(order.sources[loss->writer], {loss->last});
    }
    backup_->dismiss(topic, now.mono);
    const std::uint64_t count = ingest_->losses().dismiss(topic) +
                                ingest_->concerns().dismiss(topic) +
                                (services_->deferrals().dismiss(topic) ? 1U : 0U);
    if (count > 0) replication_->add_order(std::move(order), now.mono, now);
    return count;
}

Status DomainService::check_order() const {
    if (phase_ == Phase::ended)
        return fail(Errc::unavailable, "the domain is restarting; try again");
    return replication_->check_order();
}

Status DomainService::pass_on_purge(Order order, MonoTime given, Now now) {
    if (phase_ == Phase::ended) return check_order();
    const auto& groups = groups_.of_topic(order.topic);
    const bool is_shared =
        groups.empty() || std::ranges::any_of(groups, &ServedGroup::is_replicated);
    if (is_shared && !ingest_->recorder().copies().is_fleet_topic(order.topic))
        replication_->add_order(std::move(order), given, now);
    return {};
}

void DomainService::start_sync(Now now) {
    replication_->compare_all(now.mono);
}

void DomainService::start_hold(const std::string& topic, Now now) {
    if (!announced()) return;
    for (const ServedGroup* const group : groups_.of_topic(topic)) {
        for (const Guid& source : sources_with_hold(view(), *group))
            publishers_->holds().start(source, now.mono);
    }
}

void DomainService::probe_covered(Now now) {
    ingest_->probe_covered(now);
}

bool DomainService::look_for_crashes(MonoTime now) {
    return announced() && ingest_->look_for_crashes(now);
}

void DomainService::end(Now now) {
    if (announced()) {
        // The last samples are handed over however much the store has to do.
        context_.store_blocked = false;
        context_.peer_sync = &PeerSync::none();
        turn(now);
        replay_->on_stop(now.mono);
        ingest_->losses().save_details();
        servers_->goodbye(now.mono);
    }
    phase_ = Phase::ended;
    announce_due_ = MonoTime::max();
}

void DomainService::stop(Now now) {
    const bool was_announced = announced();
    end(now);
    if (!was_announced) return;
    ingest_->readers().withdraw_cover();
    healer_->drop_obsolete(now.mono);
    retractions_.flush(now.mono);
    participants_[Side::ingest]->tick(now.mono);
    numbers_.extend(participants_);
}

DomainOptions DomainService::successor() const {
    DomainOptions options;
    options.domain = options_.domain;
    options.config = options_.config;
    options.credentials = options_.credentials;
    options.announce_to = options_.announce_to;
    options.server_addresses = options_.server_addresses;
    options.random_seed = options_.random_seed;
    options.own_addresses = gate_.own_addresses();
    options.host_name = options_.host_name;
    options.find_process = options_.find_process;
    options.watch_process = options_.watch_process;
    options.control_group_of = options_.control_group_of;
    options.last_ticket = context_.last_ticket;
    options.given_types = topics_->given_types();
    options.limits = context_.limits;
    return options;
}

void DomainService::check_invariants() const {
    ingest_->gate().check_invariants();
    launches_->check_invariants();
    replay_->deliveries().check_invariants();
    topics_->check_invariants();
    if (announced()) numbers_.check_invariants(participants_);
}

std::uint64_t DomainService::activity() const {
    return ingest_->activity() + store_events_;
}

std::uint64_t DomainService::samples_taken() const {
    return ingest_->recorder().samples_taken();
}

store::Command* DomainService::front_command() {
    return commands_.empty() ? nullptr : &commands_.front();
}

void DomainService::pop_command() {
    commands_.pop_front();
}

DomainView DomainService::view() const {
    return {options_,
            groups_,
            topics_->dormant(),
            context_.limits,
            *participants_[Side::ingest],
            *participants_[Side::replay],
            gate_,
            *graph_,
            publishers_->sources(),
            *services_,
            *secured_,
            *servers_,
            *ingest_,
            *replay_,
            *stalls_,
            *deaf_,
            context_.access,
            *cover_,
            replay_->facts(),
            *launches_,
            *replication_,
            departed_};
}

}  // namespace durability::service
