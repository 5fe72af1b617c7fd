#include "participant/participant.hpp"

#include "security/security.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace durability::participant {
namespace {

wire::Header own_header(const GuidPrefix& prefix, VendorId vendor_id) {
    wire::Header header;
    header.version = ProtocolVersion{2, 5};
    header.vendor = vendor_id;
    header.prefix = prefix;
    return header;
}

// The participant's options with the counts and limits that its parts share.
discovery::SedpOptions sedp_options(const ParticipantOptions& options) {
    discovery::SedpOptions sedp = options.sedp;
    sedp.first_count = options.first_count;
    return sedp;
}

// `security` is where the participant will keep its Security.
ParticipantOptions with_security(ParticipantOptions options,
                                 const std::unique_ptr<security::Security>* security) {
    if (!options.security) return options;
    security::announce_security(*options.security->credentials, options.own);
    options.spdp.needs_admission = true;
    options.sedp.denial = [security](const discovery::EndpointData& remote) {
        return (*security)->endpoints().denial(remote);
    };
    return options;
}

discovery::TypeLookupOptions type_lookup_options(const ParticipantOptions& options) {
    discovery::TypeLookupOptions type_lookup = options.type_lookup;
    type_lookup.first_number = options.sedp.first_number;
    type_lookup.first_count = options.first_count;
    return type_lookup;
}

// Whether a HEARTBEAT answers a probe. A HEARTBEAT that skips missing samples may be forged, so the
// reader awaits a second one. An empty range that ends below a received sample predates the sample.
bool is_answer(const wire::Heartbeat& heartbeat, const rtps::WriterStatus& status) {
    const SequenceRange held{heartbeat.first, heartbeat.last};
    const bool is_overtaken =
        held.empty() && held.last < status.received && !status.numbering_restarted;
    return held.first <= next(status.received) && !is_overtaken;
}

}  // namespace

Participant::Participant(ParticipantOptions options)
    : prefix_(options.own.guid.prefix),
      options_(with_security(std::move(options), &security_)),
      outbox_(own_header(prefix_, vendor::own)),
      spdp_outbox_(own_header(prefix_, options_.spdp_header_vendor)),
      spdp_(options_.own, options_.spdp),
      sedp_(prefix_, sedp_options(options_)),
      type_lookup_(prefix_, type_lookup_options(options_)),
      announcer_(spdp_, options_.sedp.first_number, options_.first_count),
      memory_(std::make_shared<rtps::ReceiveMemory>(options_.reader_limits.fragments,
                                                    options_.reader_limits.reorder_bytes)) {
    outbox_.set_reader_ids(
        [this](EntityId reader, const GuidPrefix& peer) { return aliases_.ids_for(reader, peer); });
    if (!options_.security) return;
    security_ = std::make_unique<security::Security>(
        *std::exchange(options_.security, std::nullopt),
        sedp_options(options_),
        security::Security::Machines{spdp_, sedp_, outbox_, strangers_});
}

Participant::~Participant() = default;

void Participant::ignore(const GuidPrefix& prefix) {
    spdp_.ignore(prefix);
}

void Participant::restore_peer(const discovery::ParticipantData& peer,
                               MonoTime now,
                               std::vector<IpAddress> reaches_us_at,
                               discovery::Sighting sighting) {
    last_input_ = now;
    if (spdp_.restore(peer, now, std::move(reaches_us_at), std::move(sighting))) collect_events();
}

void Participant::start(MonoTime now) {
    spdp_.start(now, spdp_outbox_);
    collect_events();
    // Remembered peers are addressed at once: they will not speak first (fact sheet 12.3).
    sedp_.tick(now, outbox_);
    type_lookup_.tick(now, outbox_);
}

void Participant::set_locators(std::vector<Locator> metatraffic,
                               std::vector<Locator> user,
                               MonoTime now) {
    discovery::ParticipantData own = spdp_.own();
    own.metatraffic_unicast = std::move(metatraffic);
    own.default_unicast = std::move(user);
    spdp_.set_own(std::move(own), now);
    if (security_) security_->announce();
    announcer_.refresh();
}

void Participant::set_announce_to(std::vector<Locator> locators, MonoTime now) {
    spdp_.set_announce_to(std::move(locators), now);
    collect_events();
}

void Participant::drop_refused() {
    spdp_.drop_refused();
    collect_events();
}

void Participant::set_properties(discovery::Properties properties, MonoTime now) {
    discovery::ParticipantData own = spdp_.own();
    if (own.properties == properties) return;
    own.properties = std::move(properties);
    spdp_.set_own(std::move(own), now);
    if (security_) security_->announce();
}

void Participant::goodbye() {
    spdp_.goodbye(spdp_outbox_);
    announcer_.goodbye();
    if (security_) security_->goodbye(last_input_);
}

// --- receiving ---

// Of messages under our own prefix only what their sender says of itself is looked at.
void Participant::look_for_twin(wire::MessageReader& reader) {
    while (const auto submessage = reader.next()) {
        if (!*submessage) break;
        const auto* data = std::get_if<wire::Data>(&**submessage);
        if (data != nullptr && reader.state().source == prefix_) spdp_.on_own_prefix(*data);
    }
    collect_events();
}

void Participant::receive(ByteView datagram, const Locator& from, MonoTime now, IpAddress at) {
    ++counters_.datagrams;
    last_input_ = now;
    note_deadlines();
    wire::MessageReader reader(datagram);
    if (!reader.header()) {
        ++counters_.malformed;
        events_.emplace_back(MalformedDatagram{{}, reader.header().error()});
        return;
    }
    const GuidPrefix sender = reader.header()->prefix;
    if (security_) return receive_secured(*reader.header(), datagram, from, now, at);
    if (sender == prefix_) return look_for_twin(reader);
    if (spdp_.is_ignored(sender)) return;

    // Of the submessages so far; both change with INFO_* in the middle of a message.
    std::optional<std::pair<GuidPrefix, GuidPrefix>> renewed;
    while (auto submessage = reader.next()) {
        if (!*submessage) {
            ++counters_.malformed;
            events_.emplace_back(MalformedDatagram{sender, submessage->error()});
            break;
        }
        const wire::ReceiverState& state = reader.state();
        if (state.destination != unknown_prefix && state.destination != prefix_) continue;
        if (state.source == prefix_ || spdp_.is_ignored(state.source)) continue;
        if (const std::pair named{state.source, state.destination}; renewed != named) {
            renew(state, from, now, at);
            renewed = named;
        }
        if (options_.has_discovery_servers && announcer_.on(**submessage, state, now)) continue;
        dispatch(**submessage, state, from, now, at);
    }
    if (const auto& writer = reader.unreadable_writer()) {
        if (Source* const source = source_of(*writer)) ++source->unreadable;
    }
    credit(reader.state().source, datagram.size(), now);
    collect_events();
}

void Participant::renew(const wire::ReceiverState& state,
                        const Locator& from,
                        MonoTime now,
                        IpAddress at) {
    const bool names_us = state.destination == prefix_;
    spdp_.renew(state.source,
                now,
                names_us ? discovery::Addressed::us : discovery::Addressed::everybody,
                at,
                &from);
    if (names_us) spdp_.note_answer(state.source, from);
}

void Participant::credit(const GuidPrefix& source, std::size_t octets, MonoTime now) {
    const discovery::RemoteParticipant* remote = spdp_.find(source);
    if (remote == nullptr || !remote->metatraffic->is_stranger) return;
    for (const Locator& locator : remote->metatraffic->locators)
        strangers_.received(locator.ip(), octets, now);
}

bool Participant::may_go_out(rtps::Transmit& transmit) {
    std::erase_if(transmit.to, [&](const Locator& locator) { return spdp_.refuses(locator); });
    if (transmit.to.empty()) return false;
    if (transmit.receiver == unknown_prefix) return true;
    const discovery::RemoteParticipant* remote = spdp_.find(transmit.receiver);
    if (remote != nullptr && !remote->metatraffic->is_stranger) return true;
    std::erase_if(transmit.to, [&](const Locator& locator) {
        return !strangers_.take(locator.ip(), transmit.datagram.size());
    });
    return !transmit.to.empty();
}

void Participant::dispatch(const wire::Submessage& submessage,
                           const wire::ReceiverState& state,
                           const Locator& from,
                           MonoTime now,
                           IpAddress at) {
    liveliness_.on(submessage, state, now);
    if (const auto* data = std::get_if<wire::Data>(&submessage)) {
        on(*data, state, from, now, at);
    } else if (const auto* fragment = std::get_if<wire::DataFrag>(&submessage)) {
        on(*fragment, state, now);
    } else if (const auto* heartbeat = std::get_if<wire::Heartbeat>(&submessage)) {
        on(*heartbeat, state, now);
    } else if (const auto* acknack = std::get_if<wire::AckNack>(&submessage)) {
        on(*acknack, state, now);
    } else if (const auto* gap = std::get_if<wire::Gap>(&submessage)) {
        on(*gap, state, now);
    } else if (const auto* nack = std::get_if<wire::NackFrag>(&submessage)) {
        on(*nack, state, now);
    } else if (const auto* heartbeat_frag = std::get_if<wire::HeartbeatFrag>(&submessage)) {
        on(*heartbeat_frag, state, now);
    }
}

Participant::Source* Participant::source_of(const Guid& writer) {
    if (last_source_ == nullptr || last_source_->first != writer) {
        const auto matched = writers_.find(writer);
        if (matched == writers_.end()) return nullptr;
        last_source_ = &*matched;
    }
    touch(*last_source_->second.reader);
    return &last_source_->second;
}

Participant::IngestReader* Participant::reader_of(const Guid& writer) {
    const Source* source = source_of(writer);
    return source == nullptr ? nullptr : source->reader;
}

// Hands a sample, or a part of one, to a reader of either kind.
template <class Submessage>
void Participant::deliver(const Guid& writer,
                          const Submessage& data,
                          Timestamp timestamp,
                          MonoTime now) {
    const Source* source = source_of(writer);
    if (source == nullptr) {
        early_data_.note(writer, data.number);
        return held_data_.add(writer, data, timestamp);
    }
    if (paused_ || source->paused) return;
    const auto hand_to = [&](auto& reader) {
        if constexpr (std::is_same_v<Submessage, wire::Data>) {
            reader.on_data(writer, data, timestamp, now, samples_);
        } else {
            reader.on_data_frag(writer, data, timestamp, now, samples_);
        }
    };
    if (source->reader->reliable) {
        hand_to(*source->reader->reliable);
    } else {
        hand_to(*source->reader->best_effort);
    }
}

HeldData::Copies Participant::release_data(const Guid& writer, MonoTime now) {
    HeldData::Copies copies = held_data_.take(writer);
    IngestReader* const reader = reader_of(writer);
    if (reader == nullptr || !reader->reliable) return {};
    for (const HeldData::Copy& held : copies) {
        if (const auto* data = std::get_if<wire::Data>(&held.submessage)) {
            deliver(writer, *data, held.timestamp, now);
        } else if (const auto* fragment = std::get_if<wire::DataFrag>(&held.submessage)) {
            deliver(writer, *fragment, held.timestamp, now);
        } else if (const auto* gap = std::get_if<wire::Gap>(&held.submessage)) {
            reader->reliable->on_gap(writer, *gap, now, samples_);
        } else {
            // Only the reader gets this HEARTBEAT, which is too old to answer a probe.
            reader->reliable->on_heartbeat(
                writer, std::get<wire::Heartbeat>(held.submessage), now, outbox_, samples_);
        }
    }
    return copies;
}

template <class Submessage>
bool Participant::is_taken_by_discovery(const Submessage& submessage,
                                        const wire::ReceiverState& state,
                                        MonoTime now) {
    return submessage.writer.is_builtin() && (sedp_.on(submessage, state, now, outbox_) ||
                                              type_lookup_.on(submessage, state, now, outbox_));
}

void Participant::on(const wire::Data& data,
                     const wire::ReceiverState& state,
                     const Locator& from,
                     MonoTime now,
                     IpAddress at) {
    if (data.writer == entity::spdp_writer) {
        spdp_.on_data(state, from, data, now, spdp_outbox_, at);
        return;
    }
    if (is_taken_by_discovery(data, state, now)) return;
    deliver({state.source, data.writer}, data, state.timestamp, now);
}

void Participant::on(const wire::DataFrag& data_frag,
                     const wire::ReceiverState& state,
                     MonoTime now) {
    if (is_taken_by_discovery(data_frag, state, now)) return;
    deliver({state.source, data_frag.writer}, data_frag, state.timestamp, now);
}

void Participant::on(const wire::Heartbeat& heartbeat,
                     const wire::ReceiverState& state,
                     MonoTime now) {
    if (is_taken_by_discovery(heartbeat, state, now)) {
        if (discovery::Sedp::announces_writers(heartbeat.writer))
            answer_probes_by_process(state.source);
        return;
    }
    const Guid writer{state.source, heartbeat.writer};
    if (!echoes_.empty()) answer_for_echoes(writer, heartbeat);
    IngestReader* reader = reader_of(writer);
    if (reader == nullptr) {
        held_data_.add(writer, heartbeat);
        return answer_refused(writer, heartbeat);
    }
    if (!reader->reliable) return;
    note_alias_match(writer, heartbeat);
    reader->reliable->on_heartbeat(writer, heartbeat, now, outbox_, samples_);
    if (const auto probe = probes_.find(writer);
        probe != probes_.end() && is_answer(heartbeat, *reader->reliable->status(writer))) {
        probes_.erase(probe);
        events_.emplace_back(WriterAnswered{writer, {heartbeat.first, heartbeat.last}});
    }
    if (reader->reliable->numbering_restarted(writer)) {
        events_.emplace_back(NumberingRestarted{reader->reliable->id(), writer});
    }
}

void Participant::on(const wire::HeartbeatFrag& heartbeat_frag,
                     const wire::ReceiverState& state,
                     MonoTime now) {
    if (is_taken_by_discovery(heartbeat_frag, state, now)) return;
    const Guid writer{state.source, heartbeat_frag.writer};
    IngestReader* reader = reader_of(writer);
    if (reader != nullptr && reader->reliable) {
        reader->reliable->on_heartbeat_frag(writer, heartbeat_frag, now, outbox_);
    }
}

void Participant::on(const wire::Gap& gap, const wire::ReceiverState& state, MonoTime now) {
    if (is_taken_by_discovery(gap, state, now)) return;
    const Guid writer{state.source, gap.writer};
    IngestReader* reader = reader_of(writer);
    if (reader == nullptr) return held_data_.add(writer, gap);
    if (reader->reliable) reader->reliable->on_gap(writer, gap, now, samples_);
}

void Participant::on(const wire::AckNack& acknack, const wire::ReceiverState& state, MonoTime now) {
    if (is_taken_by_discovery(acknack, state, now)) {
        if (state.destination == prefix_ && sedp_.has_answered(state.source))
            spdp_.note_answer(state.source);
        return;
    }
    if (own_writer_ && acknack.writer == own_writer_->id()) {
        own_writer_->on_acknack({state.source, acknack.reader}, acknack, now, outbox_);
        return;
    }
    const auto replay = replays_.find(acknack.writer);
    if (replay == replays_.end()) return;
    const Guid reader{state.source, acknack.reader};
    if (!replay->second.writer->is_matched(reader)) return;
    events_.emplace_back(ReaderSpoke{acknack.writer, reader});
    replay->second.writer->on_acknack(reader, acknack, now, outbox_);
    touch(acknack.writer, replay->second);
}

void Participant::on(const wire::NackFrag& nack_frag,
                     const wire::ReceiverState& state,
                     MonoTime now) {
    if (is_taken_by_discovery(nack_frag, state, now)) return;
    if (own_writer_ && nack_frag.writer == own_writer_->id()) {
        own_writer_->on_nack_frag({state.source, nack_frag.reader}, nack_frag, now, outbox_);
        return;
    }
    const auto replay = replays_.find(nack_frag.writer);
    if (replay == replays_.end()) return;
    replay->second.writer->on_nack_frag({state.source, nack_frag.reader}, nack_frag, now, outbox_);
    touch(nack_frag.writer, replay->second);
}

void Participant::unreachable(const Locator& locator) {
    if (security_) {
        security_->peers().on_port_closed(locator);
        collect_events();
        // The writers of a peer that has said goodbye did not crash.
        std::erase_if(probes_, [this](const auto& entry) {
            return spdp_.find(entry.first.prefix) == nullptr;
        });
    }
    for (auto probe = probes_.begin(); probe != probes_.end();) {
        const rtps::DestinationPtr& destination = probe->second.destination;
        // An address that a local process still announces may belong to another host by now.
        if (destination == nullptr ||
            (destination->is_on_this_host && !spdp_.is_own_address(locator.ip())) ||
            std::ranges::find(destination->locators, locator) == destination->locators.end() ||
            may_have_exited(probe->first, probe->second)) {
            ++probe;
            continue;
        }
        events_.emplace_back(WriterSilent{probe->first});
        probe = probes_.erase(probe);
    }
}

// --- time and output ---

void Participant::tick(MonoTime now) {
    if (spdp_.next_deadline() <= now) spdp_.tick(now, spdp_outbox_);
    if (security_) {
        last_input_ = now;
        security_->tick(now);
    }
    collect_events();
    if (sedp_.next_deadline() <= now) sedp_.tick(now, outbox_);
    if (type_lookup_.next_deadline() <= now) type_lookup_.tick(now, outbox_);
    if (announcer_.next_deadline() <= now) announcer_.tick(now);
    note_deadlines();
    for (const EntityId id : deadlines_.take(now)) {
        if (const auto reader = readers_.find(id); reader != readers_.end()) {
            reader->second.reliable->tick(now, outbox_, samples_);
            touch(reader->second);
        } else if (const auto replay = replays_.find(id); replay != replays_.end()) {
            replay->second.writer->tick(now, outbox_);
            touch(id, replay->second);
        }
    }
    if (own_writer_ && own_writer_->next_deadline() <= now) own_writer_->tick(now, outbox_);
    repeat_probes(now);
    collect_events();
}

MonoTime Participant::next_deadline() const {
    MonoTime due = std::min({spdp_.next_deadline(),
                             sedp_.next_deadline(),
                             type_lookup_.next_deadline(),
                             announcer_.next_deadline(),
                             deadlines_.first()});
    for (const EntityId id : touched_) {
        const auto reader = readers_.find(id);
        if (reader != readers_.end()) due = std::min(due, reader->second.reliable->next_deadline());
        const auto replay = replays_.find(id);
        if (replay != replays_.end()) due = std::min(due, replay->second.writer->next_deadline());
    }
    if (!probes_.empty()) due = std::min(due, probes_due_);
    if (security_) due = std::min(due, security_->next_deadline());
    if (own_writer_) due = std::min(due, own_writer_->next_deadline());
    return due;
}

void Participant::touch(IngestReader& reader) {
    if (reader.is_touched || !reader.reliable) return;
    reader.is_touched = true;
    touched_.push_back(reader.reliable->id());
}

// Of readers that something was done with since the last time.
void Participant::note_deadlines() {
    for (const EntityId id : touched_) {
        if (const auto replay = replays_.find(id); replay != replays_.end()) {
            replay->second.is_touched = false;
            deadlines_.set(id, replay->second.writer->next_deadline());
        }
        const auto reader = readers_.find(id);
        if (reader == readers_.end()) continue;
        reader->second.is_touched = false;
        deadlines_.set(id, reader->second.reliable->next_deadline());
    }
    touched_.clear();
}

std::optional<rtps::Transmit> Participant::next_announcement() {
    while (auto transmit = spdp_outbox_.next_transmit()) {
        const discovery::RemoteParticipant* remote = spdp_.find(transmit->receiver);
        transmit->is_announcement = remote == nullptr || !spdp_.has_several_paths(*remote);
        if (may_go_out(*transmit)) return transmit;
    }
    return std::nullopt;
}

std::optional<rtps::Transmit> Participant::next_transmit() {
    note_deadlines();
    if (security_) return next_secured_transmit();
    // Discovery first: what is sent for endpoints a peer has not heard of is lost.
    if (auto transmit = next_announcement()) return transmit;
    while (auto transmit = outbox_.next_transmit()) {
        if (may_go_out(*transmit)) return transmit;
    }
    while (auto transmit = announcer_.next_transmit()) {
        if (may_go_out(*transmit)) return transmit;
    }
    return std::nullopt;
}

void Participant::collect_events() {
    while (auto event = spdp_.next_event()) {
        if (security_ && !security_->on_event(*event, last_input_)) continue;
        std::visit(
            [&](auto& found) {
                using T = std::decay_t<decltype(found)>;
                // Deadlines of the machines are in the future; they are driven by the next tick().
                if constexpr (std::is_same_v<T, discovery::ParticipantFound>) {
                    // It may have come and gone within one datagram.
                    const auto* remote = spdp_.find(found.data.guid.prefix);
                    if (remote != nullptr) {
                        sedp_.add_participant(found, remote->heard, outbox_);
                        type_lookup_.add_participant(found, remote->heard, outbox_);
                        end_probes_of_replaced();
                        retract_hidden_readers(found.data.guid.prefix);
                    }
                } else if constexpr (std::is_same_v<T, discovery::ParticipantChanged>) {
                    const auto* remote = spdp_.find(found.data.guid.prefix);
                    if (remote != nullptr) {
                        sedp_.change_participant(found.data, remote->heard, outbox_);
                        type_lookup_.change_participant(found.data, remote->heard, outbox_);
                    }
                } else if constexpr (std::is_same_v<T, discovery::ParticipantLost>) {
                    found.has_unnamed_writers |= sedp_.lacks_writers_of(found.prefix);
                    sedp_.remove_participant(found.prefix, found.reason);
                    type_lookup_.remove_participant(found.prefix);
                }
                if constexpr (std::is_same_v<T, discovery::ParticipantReturned>)
                    resume(found.prefix);
                else if constexpr (!std::is_same_v<T, discovery::UnprovenAnnouncement>)
                    events_.emplace_back(std::move(found));
            },
            *event);
    }
    while (auto event = sedp_.next_event()) {
        if (security_ && !security_->on_event(*event)) continue;
        if (const auto* lost = std::get_if<discovery::ReaderLost>(&*event); lost && own_writer_)
            own_writer_->unmatch(lost->guid);
        std::visit([&](auto& found) { events_.emplace_back(std::move(found)); }, *event);
    }
    while (auto event = type_lookup_.next_event()) {
        std::visit([&](auto& found) { events_.emplace_back(std::move(found)); }, *event);
    }
    if (security_) collect_security_events();
}

std::optional<ParticipantEvent> Participant::next_event() {
    if (events_.empty()) return std::nullopt;
    ParticipantEvent event = std::move(events_.front());
    events_.pop_front();
    return event;
}

std::int32_t Participant::last_count() const {
    return std::max(
        {outbox_.last_count(), announcer_.last_count(), security_ ? security_->last_count() : 0});
}

SequenceNumber Participant::last_builtin_number() const {
    return std::max({sedp_.last_number(),
                     type_lookup_.last_number(),
                     announcer_.last_number(),
                     is_own_writer_durable_ ? own_writer_->last() : SequenceNumber{0},
                     security_ ? security_->last_number() : SequenceNumber{0}});
}

}  // namespace durability::participant
