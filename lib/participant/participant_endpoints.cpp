// Endpoints of ours: created and matched as the service decides. What arrives for them is routed in
// participant.cpp.
#include "security/security.hpp"

#include "base/invariant.hpp"
#include "discovery/peer_facts.hpp"
#include "model/rtps_time.hpp"
#include "participant/participant.hpp"

#include <algorithm>
#include <utility>

namespace durability::participant {
namespace {

constexpr Duration first_probe_delay = std::chrono::milliseconds{50};
constexpr Duration early_probe_delay = std::chrono::milliseconds{200};
constexpr int early_probes = 20;
constexpr Duration max_probe_delay = std::chrono::seconds{30};

// Fast DDS has ports for each participant, Cyclone DDS for each process.
bool may_share_ports(const discovery::ParticipantData& one,
                     const discovery::ParticipantData& other) {
    if (one.vendor != other.vendor || one.vendor == vendor::eprosima) return false;
    return one.vendor != vendor::eclipse ||
           discovery::process_of(one) == discovery::process_of(other);
}

bool have_same_port(const discovery::RemoteParticipant& one,
                    const discovery::RemoteParticipant& other) {
    if (one.user->locators.empty() || other.user->locators.empty() ||
        one.user->is_on_this_host != other.user->is_on_this_host)
        return false;
    const Locator& left = one.user->locators.front();
    const Locator& right = other.user->locators.front();
    if (left.is_multicast() || left.port != right.port) return false;
    if (!one.user->is_on_this_host) return left == right && !one.keeps_to_host;
    // Cyclone DDS binds its port on every address; Fast DDS may bind only those that it announces.
    const std::vector<Locator>& announced = one.data.default_unicast;
    return left == right || one.data.vendor == vendor::eclipse ||
           other.data.vendor == vendor::eclipse ||
           std::ranges::find_first_of(announced, other.data.default_unicast) != announced.end();
}

}  // namespace

void Participant::announce(const discovery::EndpointData& data,
                           discovery::Audience audience,
                           bool stays_on_host) {
    if (security_) {
        if (const auto secured = security_->endpoints().add_local(data))
            sedp_.announce(*secured, std::move(audience), stays_on_host);
        return;
    }
    if (options_.has_discovery_servers) announcer_.announce(data, audience, stays_on_host);
    sedp_.announce(data, std::move(audience), stays_on_host);
}

void Participant::add_reader(const discovery::EndpointData& data, discovery::Audience audience) {
    const EntityId id = data.guid.entity;
    IngestReader& reader = readers_[id];
    if (data.qos.reliability == ReliabilityKind::reliable) {
        rtps::ReaderOptions options;
        options.ack = rtps::AckPolicy::on_commit;
        options.limits = options_.reader_limits;
        options.first_count = options_.first_count;
        reader.reliable = std::make_unique<rtps::StatefulReader>(id, options, memory_);
    } else {
        reader.best_effort = std::make_unique<rtps::BestEffortReader>(id, memory_);
    }
    announce_change(data, std::move(audience));
}

void Participant::announce_change(const discovery::EndpointData& data,
                                  discovery::Audience audience) {
    const EntityId id = data.guid.entity;
    if (const auto reader = readers_.find(id); reader != readers_.end()) reader->second.data = data;
    if (!audience) return announce(data);
    announce(data, [this, id, includes = std::move(audience)](const GuidPrefix& peer) {
        return includes(peer) && !aliases_.is_hidden(id, peer);
    });
    for (const auto& [key, ids] : aliases_.all()) {
        if (key.reader == id) announce_aliases(key, {});
    }
}

void Participant::add_writer(const discovery::EndpointData& data) {
    invariant(!own_writer_, "what we say ourselves has one writer");
    rtps::WriterOptions options;
    is_own_writer_durable_ = data.qos.durability != DurabilityKind::volatile_;
    options.volatile_history = !is_own_writer_durable_;
    if (is_own_writer_durable_) options.first_number = options_.sedp.first_number;
    options.first_heartbeat_count = options_.first_count;
    own_writer_.emplace(data.guid.entity, options);
    announce(data);
}

void Participant::match_own_writer(const discovery::EndpointData& reader,
                                   MonoTime now,
                                   bool gets_alternative) {
    share_keys(own_writer_->id(), reader.guid);
    if (auto destination = destination_of(reader))
        own_writer_->match(reader.guid, std::move(destination), now, outbox_, gets_alternative);
}

void Participant::create_replay_writer(EntityId id) {
    replays_[id].writer = std::make_unique<rtps::ReplayWriter>(id, options_.first_count);
}

void Participant::announce_replay_writer(const discovery::EndpointData& data,
                                         bool stays_on_host,
                                         discovery::Audience audience) {
    const auto& liveliness = data.qos.liveliness;
    const bool by_topic =
        liveliness.kind == LivelinessKind::manual_by_topic && !liveliness.lease_duration.infinite();
    if (const auto replay = replays_.find(data.guid.entity); replay != replays_.end()) {
        // A third, so that one lost message does no harm.
        replay->second.writer->assert_liveliness_every(
            by_topic ? to_duration(liveliness.lease_duration) / 3 : infinite_duration);
    }
    announce(data, std::move(audience), stays_on_host);
}

void Participant::retract(EntityId id) {
    sedp_.retract(id);
    if (security_) security_->endpoints().remove_local(id);
    if (options_.has_discovery_servers) announcer_.retract(id);
    remove(id);
}

void Participant::remove(EntityId id) {
    const auto reader = readers_.find(id);
    std::erase_if(writers_, [&](const auto& entry) {
        if (reader == readers_.end() || entry.second.reader != &reader->second) return false;
        echoes_.erase(entry.first);
        return true;
    });
    for (auto& [writer, echo] : echoes_)
        std::erase(echo.readers, id);
    std::erase_if(echoes_, [](const auto& entry) { return entry.second.readers.empty(); });
    readers_.erase(id);
    replays_.erase(id);
    last_source_ = nullptr;
}

rtps::DestinationPtr Participant::destination_of(const discovery::EndpointData& endpoint) const {
    const discovery::RemoteParticipant* remote = spdp_.find(endpoint.guid.prefix);
    if (remote == nullptr) return nullptr;
    if (endpoint.unicast.empty()) return remote->user;
    // Locators of an endpoint override those of its participant (fact sheet 1.3).
    auto own = spdp_.choose(endpoint.unicast, {}, std::nullopt, remote->user->locators);
    if (own.empty() || own == remote->user->locators) return remote->user;
    auto destination = std::make_shared<rtps::Destination>(*remote->user);
    destination->is_stranger = false;  // of its own: nobody would tell it later
    destination->locators = std::move(own);
    return destination;
}

Participant::Reach Participant::reach(const discovery::EndpointData& endpoint) const {
    const auto destination = destination_of(endpoint);
    if (destination == nullptr) return Reach::unknown_participant;
    return destination->locators.empty() ? Reach::no_address : Reach::reachable;
}

// --- types ---

void Participant::look_up_types(const GuidPrefix& peer,
                                const std::vector<types::TypeId>& ids,
                                MonoTime now) {
    type_lookup_.look_up(peer, ids, now);
    collect_events();
}

bool Participant::offer_type(const types::TypeId& id,
                             Buffer object,
                             std::vector<types::TypeId> dependencies) {
    return type_lookup_.offer(id, std::move(object), std::move(dependencies));
}

// --- ingest ---

void Participant::match_writer(EntityId reader,
                               const discovery::EndpointData& writer,
                               const rtps::MatchOptions& options,
                               MonoTime now) {
    const auto entry = readers_.find(reader);
    auto destination = destination_of(writer);
    // The held samples of a participant that is gone are received, and answered nowhere.
    if (destination == nullptr && held_data_.has_data(writer.guid))
        destination = std::make_shared<rtps::Destination>(
            rtps::Destination{writer.guid.prefix, {}, writer.vendor});
    if (entry == readers_.end() || destination == nullptr) return;
    share_keys(reader, writer.guid);
    writers_[writer.guid].reader = &entry->second;
    if (entry->second.reliable) {
        entry->second.reliable->match(writer.guid, std::move(destination), options, now);
        touch(entry->second);
        tell_pause(writer.guid);
    } else {
        entry->second.best_effort->match(writer.guid, options.resume_after);
    }
}

void Participant::match_echo(EntityId reader, const discovery::EndpointData& writer) {
    const auto entry = readers_.find(reader);
    auto destination = destination_of(writer);
    if (entry == readers_.end() || !entry->second.reliable || destination == nullptr) return;
    if (const auto source = writers_.find(writer.guid);
        source != writers_.end() && source->second.reader == &entry->second)
        return;
    share_keys(reader, writer.guid);
    const auto [known, is_new] = echoes_.try_emplace(writer.guid);
    Echo& echo = known->second;
    if (is_new) echo.count = options_.first_count;
    echo.destination = std::move(destination);
    if (std::ranges::find(echo.readers, reader) == echo.readers.end())
        echo.readers.push_back(reader);
}

void Participant::answer_for_echoes(const Guid& writer, const wire::Heartbeat& heartbeat) {
    const auto known = echoes_.find(writer);
    if (known == echoes_.end() || heartbeat.last < SequenceNumber{0} ||
        heartbeat.last > max_sequence_number)
        return;
    const IngestReader* reader = reader_of(writer);
    // Never more than there is: a writer may count from the start again.
    SequenceNumber through = heartbeat.last;
    if (reader != nullptr && reader->reliable)
        through = std::min(through, reader->reliable->acknowledged(writer));
    if (!heartbeat.final || through != known->second.acknowledged)
        acknowledge(writer, known->second, through);
}

void Participant::acknowledge(const Guid& writer, Echo& echo, SequenceNumber through) {
    for (const EntityId reader : echo.readers) {
        wire::AckNack acknack;
        acknack.reader = reader;
        acknack.writer = writer.entity;
        acknack.state.base = next(through);
        acknack.count = echo.count;
        acknack.final = true;
        outbox_.acknack(echo.destination, acknack);
    }
    ++echo.count;
    echo.acknowledged = through;
}

void Participant::answer_refused(const Guid& writer, const wire::Heartbeat& heartbeat) {
    const auto refused = sedp_.unusable().find(writer);
    const discovery::RemoteParticipant* remote = spdp_.find(writer.prefix);
    if (refused == sedp_.unusable().end() || remote == nullptr || heartbeat.final ||
        heartbeat.last < SequenceNumber{0} || heartbeat.last > max_sequence_number)
        return;
    for (const auto& [id, reader] : readers_) {
        if (!reader.reliable || reader.data.topic != refused->second.topic) continue;
        wire::AckNack acknack;
        acknack.reader = id;
        acknack.writer = writer.entity;
        acknack.state.base = next(heartbeat.last);
        acknack.count = refused_count_;
        acknack.final = true;
        outbox_.acknack(remote->user, acknack);
    }
    ++refused_count_;
}

void Participant::unmatch_writer(const Guid& writer, bool may_return) {
    echoes_.erase(writer);
    held_data_.take(writer);
    const auto source = writers_.find(writer);
    if (source == writers_.end()) return;
    if (IngestReader* reader = reader_of(writer)) {
        if (reader->reliable && may_return) {
            reader->reliable->unmatch(writer);
        } else if (reader->reliable) {
            reader->reliable->unmatch(writer, samples_);
        } else {
            reader->best_effort->unmatch(writer);
        }
    }
    writers_.erase(source);
    probes_.erase(writer);
    last_source_ = nullptr;
}

void Participant::pause_writer(const Guid& writer, bool paused) {
    const auto source = writers_.find(writer);
    if (source == writers_.end()) return;
    source->second.paused = paused;
    tell_pause(writer);
}

void Participant::pause_ingest(bool paused) {
    paused_ = paused;
    for (const auto& [writer, source] : writers_)
        tell_pause(writer);
}

void Participant::tell_pause(const Guid& writer) {
    const Source* source = source_of(writer);
    if (source == nullptr || !source->reader->reliable) return;
    source->reader->reliable->pause(writer, paused_ || source->paused, last_input_);
}

void Participant::resume(const GuidPrefix& peer) {
    sedp_.resume(peer, last_input_);
    type_lookup_.resume(peer, last_input_);
    if (own_writer_) own_writer_->resume(peer, last_input_);
    for (const auto& [writer, source] : writers_) {
        if (writer.prefix != peer) continue;
        IngestReader* const reader = reader_of(writer);
        if (reader != nullptr && reader->reliable) reader->reliable->resume(writer, last_input_);
    }
}

void Participant::receive_again(const Guid& writer,
                                std::optional<SequenceNumber> after,
                                MonoTime now) {
    IngestReader* reader = reader_of(writer);
    if (reader != nullptr && reader->reliable) reader->reliable->receive_again(writer, after, now);
}

void Participant::limit_samples(const Guid& writer, std::uint64_t size) {
    IngestReader* reader = reader_of(writer);
    if (reader != nullptr && reader->reliable) reader->reliable->limit_samples(writer, size);
}

void Participant::committed(const Guid& writer, SequenceNumber through, MonoTime now) {
    last_input_ = now;
    IngestReader* reader = reader_of(writer);
    if (reader == nullptr || !reader->reliable) return;
    reader->reliable->committed(writer, through, now, outbox_);
    if (echoes_.empty()) return;
    const auto known = echoes_.find(writer);
    const SequenceNumber acknowledged = reader->reliable->acknowledged(writer);
    if (known != echoes_.end() && known->second.acknowledged != acknowledged)
        acknowledge(writer, known->second, acknowledged);
}

void Participant::repeat_probes(MonoTime now) {
    if (now < probes_due_) return;
    if (std::ranges::any_of(probes_,
                            [now](const auto& entry) { return entry.second.again <= now; }))
        end_probes_of_replaced();
    for (auto& [writer, probe] : probes_) {
        if (probe.again > now) continue;
        // Quickly at first: a living writer whose answers are lost is taken for dead.
        const bool is_early = ++probe.times <= early_probes;
        probe.delay = std::min(probe.delay * 2, is_early ? early_probe_delay : max_probe_delay);
        probe.again = after(now, probe.delay);
        IngestReader* reader = reader_of(writer);
        if (reader != nullptr && reader->reliable) ask(*reader, writer, now);
    }
    probes_due_ = MonoTime::max();
    for (const auto& [writer, probe] : probes_)
        probes_due_ = std::min(probes_due_, probe.again);
}

// Some writers say nothing once everything is acknowledged; their process answers all the same.
void Participant::ask(IngestReader& reader, const Guid& writer, MonoTime now) {
    if (const auto status = reader.reliable->status(writer);
        status && status->is_stalled_by_probe) {
        probes_.at(writer).asks_process = true;
        return sedp_.ask_for_writers(writer.prefix, now, outbox_);
    }
    reader.reliable->probe(writer, now, outbox_);
    sedp_.ask(writer.prefix, outbox_);
}

// The process has shown that it still announces these writers. Their probes stay for a HEARTBEAT.
void Participant::answer_probes_by_process(const GuidPrefix& process) {
    for (auto& [writer, probe] : probes_) {
        if (!probe.asks_process || writer.prefix != process || sedp_.lacks_writers_of(process))
            continue;
        const auto status = writer_status(writer);
        if (!status || sedp_.find_writer(writer) == nullptr) continue;
        probe.asks_process = false;
        probe.again = MonoTime::max();
        const SequenceRange held{std::max(status->announced_first, SequenceNumber{1}),
                                 std::max(status->announced_last, status->received)};
        events_.emplace_back(WriterAnswered{writer, held, true});
    }
}

// A younger process has the owner's port, so the owner has died and no ICMP error will say so.
bool Participant::replaced(const discovery::RemoteParticipant& owner) const {
    return std::ranges::any_of(spdp_.participants(), [&](const auto& entry) {
        const discovery::RemoteParticipant& other = entry.second;
        return other.admission != discovery::Admission::pending && other.heard > owner.heard &&
               other.found >= owner.found && have_same_port(owner, other) &&
               !may_share_ports(owner.data, other.data);
    });
}

void Participant::end_probes_of_replaced() {
    if (probes_.empty()) return;
    // replaced() walks all participants, so it is asked only where two have one port number.
    const auto port_of = [](const discovery::RemoteParticipant& remote) {
        return remote.user->locators.empty() ? 0U : remote.user->locators.front().port;
    };
    std::unordered_map<std::uint32_t, std::size_t> users;
    for (const auto& [prefix, remote] : spdp_.participants())
        ++users[port_of(remote)];
    for (auto probe = probes_.begin(); probe != probes_.end();) {
        const discovery::RemoteParticipant* owner = spdp_.find(probe->first.prefix);
        if (owner == nullptr || users[port_of(*owner)] < 2 || !replaced(*owner) ||
            may_have_exited(probe->first, probe->second)) {
            ++probe;
            continue;
        }
        events_.emplace_back(WriterSilent{probe->first});
        probe = probes_.erase(probe);
    }
}

void Participant::deny_restart(const Guid& writer, MonoTime now) {
    IngestReader* reader = reader_of(writer);
    if (reader != nullptr && reader->reliable) reader->reliable->deny_restart(writer, now, outbox_);
}

void Participant::probe_writer(const Guid& writer, MonoTime now) {
    IngestReader* reader = reader_of(writer);
    if (reader == nullptr || !reader->reliable) return;
    const discovery::EndpointData* data = sedp_.find_writer(writer);
    Probe& probe = probes_[writer];
    probe = Probe{data == nullptr ? nullptr : destination_of(*data),
                  after(now, first_probe_delay),
                  first_probe_delay,
                  0,
                  probe.refused};
    probes_due_ = std::min(probes_due_, probe.again);
    if (const discovery::RemoteParticipant* owner = spdp_.find(writer.prefix);
        owner != nullptr && replaced(*owner) && !may_have_exited(writer, probe)) {
        probes_.erase(writer);
        events_.emplace_back(WriterSilent{writer});
        return;
    }
    ask(*reader, writer, now);
}

std::optional<rtps::WriterStatus> Participant::writer_status(const Guid& writer) const {
    const auto matched = writers_.find(writer);
    if (matched == writers_.end()) return std::nullopt;
    const IngestReader& reader = *matched->second.reader;
    if (reader.reliable) {
        auto status = reader.reliable->status(writer);
        if (status) status->unreadable = matched->second.unreadable;
        return status;
    }
    const auto best_effort = reader.best_effort->status(writer);
    if (!best_effort) return std::nullopt;
    rtps::WriterStatus status;
    status.received = best_effort->last;
    status.committed = best_effort->last;
    status.samples = best_effort->received;
    status.lost = best_effort->lost;
    status.duplicates = best_effort->duplicates;
    status.unreadable = matched->second.unreadable;
    return status;
}

// --- replay ---

void Participant::touch(EntityId id, Replay& replay) {
    // The deadline takes a pass over all readers, too much for each ACKNACK.
    if (!std::exchange(replay.is_touched, true)) {
        touched_.push_back(id);
        deadlines_.set(id, MonoTime::max());
    }
    if (!replay.may_want_payloads) {
        replay.may_want_payloads = true;
        payload_wishes_.push_back(id);
    }
    while (auto completed = replay.writer->next_completed()) {
        events_.emplace_back(HistoryDelivered{id, completed->reader});
    }
}

void Participant::lose_process(const GuidPrefix& process) {
    for (auto& [id, replay] : replays_)
        replay.writer->lose_process(process);
}

void Participant::forget_process(const GuidPrefix& process, bool may_return) {
    for (auto& [id, replay] : replays_)
        replay.writer->forget_process(process, may_return);
}

void Participant::match_reader(EntityId replay_writer,
                               const discovery::EndpointData& reader,
                               const rtps::ReplayReaderTraits& traits) {
    const discovery::RemoteParticipant* owner = spdp_.find(reader.guid.prefix);
    auto destination = destination_of(reader);
    if (owner == nullptr || destination == nullptr) return;
    share_keys(replay_writer, reader.guid);
    rtps::ReplayReaderTraits with_durability = traits;
    with_durability.is_volatile = reader.qos.durability == DurabilityKind::volatile_;
    with_durability.only_nacks = reader.disable_positive_acks;
    with_durability.catches_up = reader.qos.durability == DurabilityKind::transient_local;
    replay(replay_writer)
        ->match(reader.guid,
                discovery::process_of(owner->data),
                std::move(destination),
                with_durability);
}

std::optional<Participant::PayloadRequest> Participant::next_payload_request() {
    while (!payload_wishes_.empty()) {
        const EntityId id = payload_wishes_.front();
        const auto replay = replays_.find(id);
        if (replay != replays_.end()) {
            if (auto read = replay->second.writer->next_read()) {
                // Another replay writer is next.
                payload_wishes_.pop_front();
                payload_wishes_.push_back(id);
                return PayloadRequest{
                    id, read->reader, std::move(read->arrivals), read->max_octets};
            }
            replay->second.may_want_payloads = false;
        }
        payload_wishes_.pop_front();
    }
    return std::nullopt;
}

void Participant::provide_payloads(EntityId replay_writer,
                                   const Guid& reader,
                                   std::vector<rtps::ReplaySample> samples,
                                   MonoTime now) {
    const auto replay = replays_.find(replay_writer);
    if (replay == replays_.end()) return;
    replay->second.writer->provide(reader, std::move(samples), now, outbox_);
    touch(replay_writer, replay->second);
}

const rtps::ReplayWriter* Participant::replay_writer(EntityId id) const {
    const auto replay = replays_.find(id);
    return replay == replays_.end() ? nullptr : replay->second.writer.get();
}

}  // namespace durability::participant
