#include "discovery/sedp.hpp"

#include "base/invariant.hpp"
#include "discovery/departure.hpp"
#include "discovery/peer_facts.hpp"
#include "wire/parameter_id.hpp"
#include "wire/security_message.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace durability::discovery {
namespace {

// Last octet of the kind in a ParticipantMessageData (9.6.3.1).
constexpr std::uint8_t automatic_liveliness = 1;
constexpr std::uint8_t manual_liveliness = 2;

rtps::WriterOptions writer_options(const SedpOptions& options) {
    rtps::WriterOptions result;
    result.first_number = options.first_number;
    result.first_heartbeat_count = options.first_count;
    result.push_bytes = options.push_bytes;
    return result;
}

rtps::ReaderOptions reader_options(const SedpOptions& options) {
    rtps::ReaderOptions result;
    result.ack = rtps::AckPolicy::on_receipt;
    result.limits = options.reader_limits;
    result.first_count = options.first_count;
    // After a restart a living writer has to be met within the handover window, also where every
    // fifth datagram is lost.
    result.eager_preemptive = 20;
    result.preemptive_retries = 36;
    return result;
}

// The two low bits of a kind say whether there is a key; these say who defined the entity
// (9.3.1.2).
bool is_user_defined(EntityId id) {
    return (id.value & 0xc0U) == 0;
}

bool is_liveliness_writer(EntityId id) {
    return id == entity::participant_message_writer || id == wire::secure_entity::liveliness_writer;
}

rtps::Change endpoint_dispose(const Guid& guid) {
    rtps::Change change;
    change.payload_kind = PayloadKind::key;
    change.payload = encode_endpoint_key(guid);
    change.inline_qos = encode_departure(guid);
    change.dispose = true;
    return change;
}

}  // namespace

rtps::ReaderLimits default_sedp_reader_limits() {
    rtps::ReaderLimits limits;
    limits.fragments.sample_size = 256U << 10U;
    limits.fragments.fragments_per_sample = 1'024;
    limits.fragments.assemblies = 64;
    limits.fragments.assemblies_per_writer = 4;
    limits.fragments.bytes = 8U << 20U;
    limits.reorder_samples_per_writer = 2'048;
    limits.reorder_bytes = 16U << 20U;
    return limits;
}

Sedp::Sedp(GuidPrefix own, SedpOptions options)
    : own_(own),
      options_(std::move(options)),
      endpoints_(writer_options(options_), reader_options(options_)),
      table_(options_.max_writers, options_.max_readers),
      direct_(own, writer_options(options_)) {
    const auto add_announcements = [this](EntityId writer, EntityId reader, std::uint32_t bit) {
        announcements_.push_back({endpoints_.add_topic(writer, reader, bit), {}});
    };
    add_announcements(entity::publications_writer,
                      entity::publications_reader,
                      builtin_endpoint::publications_writer);
    add_announcements(entity::subscriptions_writer,
                      entity::subscriptions_reader,
                      builtin_endpoint::subscriptions_writer);
    messages_ = &endpoints_.add_topic(entity::participant_message_writer,
                                      entity::participant_message_reader,
                                      builtin_endpoint::participant_message_writer);
    if (!options_.denial) return;
    namespace secure = wire::secure_entity;
    add_announcements(secure::publications_writer,
                      secure::publications_reader,
                      builtin_endpoint::secure_publications_writer);
    add_announcements(secure::subscriptions_writer,
                      secure::subscriptions_reader,
                      builtin_endpoint::secure_subscriptions_writer);
    secure_messages_ = &endpoints_.add_topic(secure::liveliness_writer,
                                             secure::liveliness_reader,
                                             builtin_endpoint::secure_liveliness_writer);
}

void Sedp::add_participant(const ParticipantFound& found, MonoTime now, rtps::Outbox& outbox) {
    Remote remote;
    remote.vendor = found.data.vendor;
    remote.added = now;
    remote.destination = found.metatraffic;
    remote.process = process_of(found.data);
    remotes_.insert_or_assign(found.data.guid.prefix, remote);
    admit_anew(found.data.guid.prefix);
    endpoints_.add_participant(found, now, outbox);
}

void Sedp::change_participant(const ParticipantData& data, MonoTime now, rtps::Outbox& outbox) {
    const auto found = remotes_.find(data.guid.prefix);
    if (found == remotes_.end()) return;
    found->second.vendor = data.vendor;
    endpoints_.change_participant(data, now, outbox);
}

void Sedp::remove_participant(GuidPrefix prefix, LossReason reason) {
    const auto remote = remotes_.extract(prefix);
    if (remote.empty()) return;
    direct_.remove_participant(remote.mapped().process, prefix);
    endpoints_.remove_participant(prefix);
    for (auto& [id, local] : locals_) {
        if (local.recipients) local.recipients->erase(prefix);
    }
    table_.remove_all(prefix,
                      reason == LossReason::disposed ? LossReason::participant_disposed : reason,
                      events_);
}

// Clients of a discovery server exchange participant messages, but no SEDP. Of an authenticated
// participant only a protected answer counts.
void Sedp::ask(GuidPrefix prefix, rtps::Outbox& outbox) {
    const std::uint32_t has = endpoints_.endpoints_of(prefix);
    BuiltinTopic* chosen = messages_;
    for (const Announcements& announcements : announcements_) {
        BuiltinTopic& one = announcements.topic;
        if (announces_writers(one.writer.id()) && (has & one.writer_bit << 1U) != 0) chosen = &one;
    }
    BuiltinTopic& topic = *chosen;
    topic.writer.ask({prefix, topic.reader.id()}, outbox);
}

void Sedp::ask_missed(const rtps::DestinationPtr& metatraffic, rtps::Outbox& outbox) {
    BuiltinTopic& topic = announcements_[topic_of(entity::subscriptions_reader)].topic;
    topic.writer.ask_unmatched(topic.reader.id(), metatraffic, outbox);
}

void Sedp::ask_for_writers(GuidPrefix prefix, MonoTime now, rtps::Outbox& outbox) {
    for (const Announcements& one : announcements_) {
        const EntityId announcer = one.topic.writer.id();
        if (announces_writers(announcer)) one.topic.reader.probe({prefix, announcer}, now, outbox);
    }
    ask(prefix, outbox);
}

void Sedp::ask_for_readers(GuidPrefix prefix, MonoTime now, rtps::Outbox& outbox) {
    for (const Announcements& one : announcements_) {
        const EntityId announcer = one.topic.writer.id();
        if (!announces_writers(announcer)) one.topic.reader.probe({prefix, announcer}, now, outbox);
    }
    ask(prefix, outbox);
}

std::optional<DirectMessages::Receiver> Sedp::receiver_of(const GuidPrefix& prefix) const {
    std::optional<DirectMessages::Receiver> receiver;
    const std::uint32_t has = endpoints_.endpoints_of(prefix);
    for (const Announcements& one : announcements_) {
        const BuiltinTopic& topic = one.topic;
        if (announces_writers(topic.writer.id()) || (has & topic.writer_bit << 1U) == 0) continue;
        const Remote& remote = remotes_.at(prefix);
        receiver = {
            remote.process, {prefix, topic.reader.id()}, topic.writer.id(), remote.destination};
    }
    return receiver;
}

void Sedp::send_message(const GuidPrefix& to, Buffer text, MonoTime now, rtps::Outbox& outbox) {
    invariant(announcements_[topic_of(entity::subscriptions_reader)].live.empty(),
              "a participant with direct messages announces no readers");
    if (const auto receiver = receiver_of(to))
        direct_.send(*receiver, std::move(text), now, outbox);
}

const Buffer* Sedp::message_from(const GuidPrefix& prefix) const {
    const auto remote = remotes_.find(prefix);
    return remote == remotes_.end() || remote->second.message.empty() ? nullptr
                                                                      : &remote->second.message;
}

void Sedp::add_relayed(EndpointData data) {
    if (is_user_defined(data.guid.entity)) table_.put(std::move(data), events_);
}

void Sedp::refuse_relayed(UnusableEndpoint endpoint) {
    const Guid announcer{endpoint.guid.prefix,
                         announcements_[topic_of(endpoint.guid.entity)].topic.writer.id()};
    refuse(announcer, std::move(endpoint));
}

void Sedp::note_heard(const wire::ReceiverState& from, MonoTime now, rtps::Outbox& outbox) {
    if (from.destination != own_) return;
    const auto found = remotes_.find(from.source);
    if (found == remotes_.end() || std::exchange(found->second.knows_us, true)) return;
    // The repetitions after the match take care of the first moments.
    constexpr Duration still_repeating = std::chrono::milliseconds{6};
    if (now - found->second.added > still_repeating) endpoints_.repeat(from.source, now, outbox);
}

bool Sedp::admit(Local& local, const GuidPrefix& peer) {
    if (local.recipients->contains(peer) || !local.audience(peer)) return false;
    local.recipients->try_emplace(peer);
    return true;
}

void Sedp::admit_anew(const GuidPrefix& peer) {
    for (auto& [id, local] : locals_) {
        if (!local.recipients) continue;
        if (local.recipients->contains(peer) || local.audience(peer))
            (*local.recipients)[peer] = {};
    }
}

bool Sedp::is_told(const Local& local, const GuidPrefix& peer) const {
    const auto remote = remotes_.find(peer);
    if (remote == remotes_.end()) return false;
    if (local.stays_on_host && !remote->second.destination->is_on_this_host) return false;
    return !local.recipients || local.recipients->contains(peer);
}

// Participants that know the endpoint must also learn of its changes.
void Sedp::set_audience(Local& local, Audience audience) const {
    std::shared_ptr<rtps::Recipients> recipients;
    if (audience) {
        recipients = std::make_shared<rtps::Recipients>();
        const bool was_announced = local.number.value > 0;
        for (const auto& [peer, remote] : remotes_) {
            if ((was_announced && is_told(local, peer)) || audience(peer))
                recipients->try_emplace(peer);
        }
    }
    local.audience = std::move(audience);
    local.recipients = std::move(recipients);
}

// A participant that got a GAP for the announcement accepts it only under a new number.
void Sedp::refresh_audience(EntityId id) {
    const auto found = locals_.find(id);
    if (found == locals_.end() || !found->second.recipients) return;
    Local& local = found->second;
    bool has_grown = false;
    for (const auto& [peer, remote] : remotes_) {
        if (admit(local, peer) && is_told(local, peer)) has_grown = true;
    }
    if (!has_grown) return;
    Announcements& announcements = announcements_[topic_of(id, local.security_info)];
    announcements.live.erase(local.number);
    local.number = announcements.topic.writer.add(local.announcement);
    announcements.live.emplace(local.number, id);
}

SequenceNumber Sedp::announce(const EndpointData& data, Audience audience, bool stays_on_host) {
    rtps::Change change;
    change.payload = encode_endpoint(data);
    change.announces_endpoint = data.unicast.empty();
    change.instance = to_octets(data.guid);
    change.stays_on_host = stays_on_host;
    change.source_timestamp = data.created;
    // Fast DDS before 2.14 sends key hashes to no other reader; Cyclone DDS ignores a reader that
    // says so altogether (fact sheet 6.6).
    if (data.is_reader() && !data.expects_inline_qos) {
        EndpointData for_eprosima = data;
        for_eprosima.expects_inline_qos = true;
        change.vendor_payload =
            rtps::Change::VendorPayload{vendor::eprosima, encode_endpoint(for_eprosima)};
    }
    invariant(data.guid.prefix == own_, "an endpoint that is announced is one of ours");
    const EntityId id = data.guid.entity;
    Announcements& announcements = announcements_.at(topic_of(id, data.security_info));
    Local& local = locals_[id];
    local.security_info = data.security_info;
    const bool promised = !local.liveliness_lease.infinite();
    announcements.live.erase(local.number);
    set_audience(local, std::move(audience));
    local.stays_on_host = stays_on_host;
    change.recipients = local.recipients;
    local.announcement = local.recipients ? change : rtps::Change{};
    local.number = announcements.topic.writer.add(std::move(change));
    // MANUAL_BY_TOPIC is for the writer itself to say.
    const bool promises =
        data.is_writer() && data.qos.liveliness.kind != LivelinessKind::manual_by_topic;
    local.liveliness_lease = promises ? data.qos.liveliness.lease_duration : infinite_qos_duration;
    local.liveliness = data.qos.liveliness.kind;
    announcements.live.emplace(local.number, id);
    if (promised || !local.liveliness_lease.infinite()) schedule_liveliness();
    return local.number;
}

void Sedp::retract(EntityId id) {
    const Guid guid{own_, id};
    rtps::Change change = endpoint_dispose(guid);
    change.instance = to_octets(guid);
    const auto local = locals_.find(id);
    if (local == locals_.end()) {
        // An earlier run may have used either the plain topic or the secure one.
        for (std::size_t at = topic_of(id); at < announcements_.size(); at += 2)
            announcements_[at].topic.writer.add(change);
        return;
    }
    Announcements& announcements = announcements_[topic_of(id, local->second.security_info)];
    announcements.live.erase(local->second.number);
    const bool promised = !local->second.liveliness_lease.infinite();
    locals_.erase(local);
    if (promised) schedule_liveliness();
    announcements.topic.writer.add(std::move(change));
}

// The change names no instance, so the announcement stays in the history for the others.
void Sedp::retract_from(EntityId id, const Audience& peers) {
    const auto local = locals_.find(id);
    if (local == locals_.end() || !local->second.recipients) return;
    const auto recipients = std::make_shared<rtps::Recipients>();
    for (const auto& [peer, remote] : remotes_) {
        if (!peers(peer)) continue;
        recipients->try_emplace(peer);
        local->second.recipients->erase(peer);
    }
    if (recipients->empty()) return;
    rtps::Change change = endpoint_dispose({own_, id});
    change.recipients = recipients;
    announcements_[topic_of(id, local->second.security_info)].topic.writer.add(std::move(change));
}

bool Sedp::is_announced_to(const GuidPrefix& peer, EntityId id) const {
    const auto local = locals_.find(id);
    return local != locals_.end() && is_told(local->second, peer);
}

bool Sedp::acknowledged_by(GuidPrefix peer, EntityId id) const {
    const auto local = locals_.find(id);
    if (local == locals_.end()) return false;
    if (!is_told(local->second, peer)) return false;
    const auto& recipients = local->second.recipients;
    if (recipients && recipients->at(peer).has_contents) return true;
    const BuiltinTopic& topic = announcements_[topic_of(id, local->second.security_info)].topic;
    return topic.writer.acknowledged_by({peer, topic.reader.id()}, local->second.number);
}

bool Sedp::announces_writers(EntityId announcer) {
    return announcer == entity::publications_writer ||
           announcer == wire::secure_entity::publications_writer;
}

bool Sedp::lacks_writers_of(const GuidPrefix& prefix) const {
    return std::ranges::any_of(announcements_, [&](const Announcements& one) {
        const EntityId announcer = one.topic.writer.id();
        if (!announces_writers(announcer)) return false;
        const auto status = one.topic.reader.status({prefix, announcer});
        return status && (!status->heartbeat_seen || status->received < status->announced_last);
    });
}

bool Sedp::lacks_readers_of(const GuidPrefix& prefix) const {
    return std::ranges::any_of(announcements_, [&](const Announcements& one) {
        const EntityId announcer = one.topic.writer.id();
        if (announces_writers(announcer)) return false;
        const auto status = one.topic.reader.status({prefix, announcer});
        return status && status->received < status->announced_last;
    });
}

SequenceNumber Sedp::last_publication() const {
    SequenceNumber last{};
    for (const Announcements& one : announcements_) {
        if (announces_writers(one.topic.writer.id()))
            last = std::max(last, one.topic.writer.last());
    }
    return last;
}

bool Sedp::has_writers_of(const GuidPrefix& prefix, SequenceNumber last) const {
    return !lacks_writers_of(prefix) &&
           std::ranges::any_of(announcements_, [&](const Announcements& one) {
               const EntityId announcer = one.topic.writer.id();
               const auto status = one.topic.reader.status({prefix, announcer});
               return announces_writers(announcer) && status && status->received >= last;
           });
}

const EndpointData* Sedp::find_writer(const Guid& guid) const {
    const auto found = table_.writers().find(guid);
    return found == table_.writers().end() ? nullptr : &found->second;
}

const EndpointData* Sedp::find_reader(const Guid& guid) const {
    const auto found = table_.readers().find(guid);
    return found == table_.readers().end() ? nullptr : &found->second;
}

void Sedp::tick(MonoTime now, rtps::Outbox& outbox) {
    assert_liveliness(now);
    endpoints_.tick_writers(now, outbox);
    endpoints_.tick_readers(now, outbox);
    direct_.tick(now, outbox);
    take_news(now);
}

MonoTime Sedp::next_deadline() const {
    const MonoTime deadline = std::min(endpoints_.next_deadline(), direct_.next_deadline());
    if (liveliness_period_ == infinite_duration) return deadline;
    if (!liveliness_sent_) return MonoTime::min();
    return std::min(deadline, after(*liveliness_sent_, liveliness_period_));
}

std::optional<SedpEvent> Sedp::next_event() {
    if (events_.empty()) return std::nullopt;
    SedpEvent event = std::move(events_.front());
    events_.pop_front();
    return event;
}

// A participant that restarted has just been sent GAPs for what its earlier run had received.
void Sedp::announce_again_to(const GuidPrefix& peer) {
    for (auto& [id, local] : locals_) {
        if (local.recipients && local.recipients->erase(peer) != 0) refresh_audience(id);
    }
}

void Sedp::take_news(MonoTime now) {
    for (const rtps::ReceivedSample& sample : endpoints_.take_samples())
        take_sample(sample);
    for (const GuidPrefix& prefix : endpoints_.take_restarted()) {
        table_.remove_all(prefix, LossReason::participant_restarted, events_);
        Remote& remote = remotes_.at(prefix);
        remote = {.vendor = remote.vendor,
                  .added = now,
                  .destination = remote.destination,
                  .process = remote.process};
        announce_again_to(prefix);
    }
    take_acknowledgements();
}

void Sedp::take_sample(const rtps::ReceivedSample& sample) {
    // A liveliness message did its work by arriving: any message renews the lease (fact sheet 1.4).
    if (sample.irrelevant || is_liveliness_writer(sample.writer.entity)) return;
    const auto remote = remotes_.find(sample.writer.prefix);
    if (remote == remotes_.end()) return;
    const auto qos = wire::decode_inline_qos(sample.inline_qos, sample.order);
    if (!qos) {
        report_malformed(sample.writer, qos.error());
        return;
    }
    if (qos->has_unknown_must_understand) return;
    if (is_departure(*qos)) {
        take_departure(sample, *qos);
    } else if (sample.payload_kind == PayloadKind::data) {
        take_announcement(sample, remote->second);
    }
}

// An endpoint is announced, changed and removed by its own participant only.
void Sedp::take_departure(const rtps::ReceivedSample& sample, const wire::InlineQos& qos) {
    const auto guid =
        departed_guid(qos, sample.payload_kind, sample.payload.view(), wire::pid::endpoint_guid);
    if (!guid) {
        report_malformed(sample.writer, guid.error());
        return;
    }
    const bool of_a_writer = announces_writers(sample.writer.entity);
    if (guid->prefix != sample.writer.prefix || guid->entity.is_writer() != of_a_writer) return;
    if (may_change(sample.writer, *guid)) table_.remove(*guid, LossReason::disposed, events_);
}

bool Sedp::may_change(const Guid& announcer, const Guid& endpoint) const {
    if (!options_.denial || wire::secure_entity::needs_authentication(announcer.entity))
        return true;
    const EndpointData* known = find(endpoint);
    return known == nullptr || !known->security_info.has(SecurityInfo::discovery_protected);
}

void Sedp::take_announcement(const rtps::ReceivedSample& sample, Remote& remote) {
    auto data = decode_endpoint(sample.payload.view(), options_.string_limits, remote.vendor);
    const bool of_a_writer = announces_writers(sample.writer.entity);
    if (!data) {
        refuse(sample.writer, std::move(data.error()));
        return;
    }
    if (data->guid.prefix != sample.writer.prefix || data->is_writer() != of_a_writer) {
        report_malformed(sample.writer, wire::DecodeError::bad_parameter);
        return;
    }
    if (data->topic == message_topic) {
        const auto channel = receiver_of(data->guid.prefix);
        if (channel && channel->writer == sample.writer.entity)
            remote.message = std::move(data->qos.user_data);
        return;
    }
    // Built-in endpoints of the standard and of vendors are nobody's topics.
    if (!is_user_defined(data->guid.entity) || !may_change(sample.writer, data->guid)) return;
    if (wire::secure_entity::needs_authentication(sample.writer.entity))
        data->security_info.attributes = SecurityInfo::discovery_protected;
    if (auto denied = options_.denial ? options_.denial(*data) : std::nullopt) {
        table_.remove(data->guid, LossReason::disposed, events_);
        table_.note_unusable(*std::move(denied));
        return;
    }
    const EndpointData* known = find(data->guid);
    if (peer_facts(data->vendor).dates_endpoints)
        data->created = known == nullptr ? sample.source_timestamp : known->created;
    table_.put(std::move(*data), events_);
}

void Sedp::refuse(const Guid& announcer, UnusableEndpoint endpoint) {
    MalformedAnnouncement event{announcer, endpoint.error, endpoint.parameter};
    const bool of_a_writer = announces_writers(announcer.entity);
    if (endpoint.guid.prefix == announcer.prefix && is_user_defined(endpoint.guid.entity) &&
        (of_a_writer ? endpoint.guid.entity.is_writer() : endpoint.guid.entity.is_reader())) {
        event.endpoint = endpoint.guid;
        event.topic = endpoint.topic;
        table_.note_unusable(std::move(endpoint));
    }
    events_.emplace_back(std::move(event));
}

void Sedp::take_acknowledgements() {
    for (std::size_t at = 0; at < announcements_.size(); ++at) {
        while (const auto acked = announcements_[at].topic.writer.next_event()) {
            if (const auto remote = remotes_.find(acked->reader.prefix); remote != remotes_.end())
                report_acknowledged(announcements_[at], remote->second.acked.at(at), *acked);
        }
    }
    for (BuiltinTopic* topic : {messages_, secure_messages_}) {
        while (topic != nullptr && topic->writer.next_event()) {
            // Nobody waits for these.
        }
    }
}

void Sedp::report_acknowledged(const Announcements& announcements,
                               SequenceNumber& reported,
                               const rtps::AckedUpTo& acked) {
    auto entry = announcements.live.upper_bound(reported);
    for (; entry != announcements.live.end() && entry->first <= acked.number; ++entry) {
        const auto local = locals_.find(entry->second);
        if (!invariant(local != locals_.end(), "an endpoint is announced while it exists"))
            continue;
        if (!is_told(local->second, acked.reader.prefix)) continue;
        const auto& recipients = local->second.recipients;
        if (recipients && std::exchange(recipients->at(acked.reader.prefix).has_contents, true))
            continue;
        events_.push_back(LocalAcknowledged{acked.reader.prefix, entry->second});
    }
    reported = std::max(reported, acked.number);
}

void Sedp::report_malformed(const Guid& writer, wire::DecodeError error) {
    events_.push_back(MalformedAnnouncement{writer, error});
}

// A third of the shortest lease, so that one lost message does no harm.
void Sedp::schedule_liveliness() {
    Duration shortest = infinite_duration;
    for (const auto& [id, local] : locals_) {
        shortest = std::min(shortest, to_duration(local.liveliness_lease));
    }
    constexpr Duration busiest = std::chrono::milliseconds{10};
    liveliness_period_ =
        shortest == infinite_duration ? infinite_duration : std::max(shortest / 3, busiest);
}

void Sedp::assert_liveliness(MonoTime now) {
    if (liveliness_period_ == infinite_duration) return;
    if (liveliness_sent_ && after(*liveliness_sent_, liveliness_period_) > now) return;
    liveliness_sent_ = now;
    for (const LivelinessKind kind :
         {LivelinessKind::automatic, LivelinessKind::manual_by_participant}) {
        for (const bool is_secure : {false, true}) {
            const bool promised = std::ranges::any_of(locals_, [&](const auto& entry) {
                const Local& local = entry.second;
                return local.liveliness == kind && !local.liveliness_lease.infinite() &&
                       local.security_info.has(SecurityInfo::liveliness_protected) == is_secure;
            });
            if (promised) assert_liveliness(kind, is_secure ? *secure_messages_ : *messages_);
        }
    }
}

void Sedp::assert_liveliness(LivelinessKind kind, BuiltinTopic& topic) {
    const std::uint8_t octet =
        kind == LivelinessKind::automatic ? automatic_liveliness : manual_liveliness;
    // ParticipantMessageData (9.6.3.1): CDR_LE, prefix, kind, one octet of nothing.
    Buffer message{0x00, 0x01, 0x00, 0x00};
    message.insert(message.end(), own_.octets.begin(), own_.octets.end());
    const std::array<std::uint8_t, 12> kind_and_data{0, 0, 0, octet, 1, 0, 0, 0, 0, 0, 0, 0};
    message.insert(message.end(), kind_and_data.begin(), kind_and_data.end());

    rtps::Change change;
    change.payload = std::move(message);
    change.instance = to_octets(Guid{own_, EntityId{octet}});  // the key is prefix and kind
    topic.writer.add(std::move(change));
}

}  // namespace durability::discovery
