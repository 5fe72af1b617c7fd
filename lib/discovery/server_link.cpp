#include "discovery/server_link.hpp"

#include "base/sha256.hpp"
#include "discovery/departure.hpp"
#include "discovery/sedp.hpp"
#include "wire/parameter_id.hpp"

#include <algorithm>
#include <utility>

namespace durability::discovery {
namespace {

// Short, because the server keeps its changes for a link that was killed until the lease ends.
constexpr QosDuration link_lease{10, 0};
constexpr Duration endpoint_batch_time = std::chrono::milliseconds{50};
constexpr std::size_t max_held_endpoints = 4'096;

rtps::ReaderOptions link_reader_options() {
    rtps::ReaderOptions options;
    options.ack = rtps::AckPolicy::on_receipt;
    options.limits = default_sedp_reader_limits();
    return options;
}

ParticipantData link_participant(const ParticipantData& host) {
    ParticipantData own = host;
    own.server_role = ServerRole::super_client;
    own.builtin_endpoints = builtin_endpoint::discovery;
    own.lease = link_lease;
    own.entity_name = "durabilityd discovery";
    own.properties.clear();
    return own;
}

}  // namespace

ServerLink::ServerLink(const ParticipantData& host, ServerLinkOptions options)
    : host_(host), options_(std::move(options)) {}

void ServerLink::begin_session(const Locator& server) {
    const auto hash = sha256(options_.seed);
    options_.seed.assign(hash.begin(), hash.end());
    GuidPrefix own = host_.guid.prefix;
    constexpr std::size_t vendor_size = 2;
    std::copy_n(hash.begin(), own.octets.size() - vendor_size, own.octets.begin() + vendor_size);
    session_.emplace(ServerSession::Options{own, server});
    port_ = {};
}

void ServerLink::set_address(const Locator& server) {
    if (has_ended_ || address() == server) return;
    lose("its name has another address now");
    begin_session(server);
}

std::optional<Locator> ServerLink::address() const {
    if (!session_) return std::nullopt;
    return session_->options().server;
}

void ServerLink::connect(const GuidPrefix& server, MonoTime now) {
    server_ = server;
    for (std::size_t topic = 0; topic < readers_.size(); ++topic) {
        readers_[topic] = std::make_unique<rtps::StatefulReader>(server_topics[topic].reader,
                                                                 link_reader_options());
        readers_[topic]->match(
            {server, server_topics[topic].writer}, session_->destination(), {}, now);
    }
    events_.emplace_back(ServerFound{server});
}

void ServerLink::lose(std::string_view reason) {
    if (!server_) return;
    release_endpoints();
    events_.emplace_back(ServerLost{reason, std::exchange(clients_, {})});
    server_.reset();
    server_data_.reset();
    readers_ = {};
    begin_session(*address());
}

void ServerLink::on_refused(const Locator& locator) {
    if (address() != locator) return;
    port_.on_refused();
    lose("its port is closed");
}

void ServerLink::goodbye(MonoTime now) {
    if (server_) session_->goodbye(now);
    has_ended_ = true;
}

void ServerLink::receive(ByteView datagram, MonoTime now) {
    if (!session_ || has_ended_) return;
    wire::MessageReader reader(datagram);
    if (!reader.header() || (server_ && reader.header()->prefix != *server_)) return;
    const GuidPrefix own = session_->options().own;
    while (const auto submessage = reader.next()) {
        if (!*submessage) break;
        const wire::ReceiverState& state = reader.state();
        // Only the server has been told the link's GUID. Its source address is no evidence: it may
        // have several.
        if (!server_ && state.destination != own) return;
        if (!server_) connect(reader.header()->prefix, now);
        if (state.destination == own || state.destination == unknown_prefix)
            dispatch(**submessage, state.timestamp, now);
        take_samples(now);
        if (!server_) return;
    }
}

void ServerLink::dispatch(const wire::Submessage& submessage, Timestamp timestamp, MonoTime now) {
    if (const auto* acknack = std::get_if<wire::AckNack>(&submessage))
        return session_->on_acknack(*acknack, now);
    const Guid writer{*server_, writer_of(submessage)};
    const auto topic = server_topic_of(writer.entity);
    if (!topic) return;
    rtps::StatefulReader& reader = *readers_[*topic];
    if (const auto* data = std::get_if<wire::Data>(&submessage)) {
        reader.on_data(writer, *data, timestamp, now, samples_);
    } else if (const auto* fragment = std::get_if<wire::DataFrag>(&submessage)) {
        reader.on_data_frag(writer, *fragment, timestamp, now, samples_);
    } else if (const auto* gap = std::get_if<wire::Gap>(&submessage)) {
        reader.on_gap(writer, *gap, now, samples_);
    } else if (const auto* heartbeat = std::get_if<wire::Heartbeat>(&submessage)) {
        reader.on_heartbeat(writer, *heartbeat, now, session_->outbox(), samples_);
    }
}

void ServerLink::take_samples(MonoTime now) {
    for (const rtps::ReceivedSample& sample : std::exchange(samples_, {})) {
        if (server_ && !sample.irrelevant) take_sample(sample, now);
    }
}

void ServerLink::take_sample(const rtps::ReceivedSample& sample, MonoTime now) {
    const auto qos = wire::decode_inline_qos(sample.inline_qos, sample.order);
    if (!qos) {
        events_.emplace_back(MalformedAnnouncement{sample.writer, qos.error()});
    } else if (is_departure(*qos)) {
        take_departure(sample, *qos);
    } else if (sample.writer.entity == entity::spdp_writer) {
        take_participant(sample);
    } else {
        take_endpoint(sample, now);
    }
}

void ServerLink::take_participant(const rtps::ReceivedSample& sample) {
    auto data = decode_participant(sample.payload.view(), options_.string_limits, vendor::eprosima);
    if (!data) {
        events_.emplace_back(MalformedAnnouncement{sample.writer, data.error()});
    } else if (data->guid.prefix == *server_) {
        server_data_ = std::move(*data);
    } else {
        list_client(std::move(*data));
    }
}

void ServerLink::list_client(ParticipantData data) {
    const bool is_new = !clients_.contains(data.guid.prefix);
    if (clients_.size() < options_.max_clients) clients_.insert(data.guid.prefix);
    events_.emplace_back(ClientListed{std::move(data), is_new});
}

void ServerLink::take_endpoint(const rtps::ReceivedSample& sample, MonoTime now) {
    auto data = decode_endpoint(sample.payload.view(), options_.string_limits, vendor::eprosima);
    if (!data) {
        events_.emplace_back(std::move(data.error()));
        return;
    }
    if (server_data_ && data->guid.prefix == *server_)
        list_client(*std::exchange(server_data_, std::nullopt));
    const std::pair order{data->is_reader(), data->guid};
    held_.insert_or_assign(order, std::move(*data));
    held_until_ = std::min(held_until_, after(now, endpoint_batch_time));
    if (held_.size() >= max_held_endpoints) release_endpoints();
}

void ServerLink::release_endpoints() {
    for (auto& [order, endpoint] : std::exchange(held_, {}))
        events_.emplace_back(std::move(endpoint));
    held_until_ = MonoTime::max();
}

void ServerLink::take_departure(const rtps::ReceivedSample& sample, const wire::InlineQos& qos) {
    const bool is_participant = sample.writer.entity == entity::spdp_writer;
    const auto guid =
        departed_guid(qos,
                      sample.payload_kind,
                      sample.payload.view(),
                      is_participant ? wire::pid::participant_guid : wire::pid::endpoint_guid);
    if (!guid) {
        events_.emplace_back(MalformedAnnouncement{sample.writer, guid.error()});
        return;
    }
    release_endpoints();
    if (!is_participant) {
        events_.emplace_back(EndpointLeft{*guid});
        return;
    }
    // A client's goodbye keeps its identity. An expired lease is the server's own sample.
    const bool has_expired = qos.related && qos.related->id.writer.prefix != guid->prefix;
    clients_.erase(guid->prefix);
    events_.emplace_back(
        ClientLeft{guid->prefix, has_expired ? LossReason::lease_expired : LossReason::disposed});
    if (guid->prefix == *server_) lose("it has shut down");
}

void ServerLink::tick(MonoTime now) {
    if (!session_ || has_ended_ || now < next_deadline()) return;
    if (is_probing() && port_.tick(now)) session_->probe();
    if (is_probing()) return;
    if (now >= held_until_) release_endpoints();
    session_->set_participant(link_participant(host_));
    session_->tick(now);
    if (!server_) return;
    for (const auto& reader : readers_)
        reader->tick(now, session_->outbox(), samples_);
    take_samples(now);
    if (session_->is_silent()) lose("it does not answer");
}

MonoTime ServerLink::next_deadline() const {
    if (!session_ || has_ended_) return MonoTime::max();
    if (is_probing()) return port_.next_deadline();
    MonoTime due = std::min(session_->next_deadline(), held_until_);
    for (const auto& reader : readers_) {
        if (reader) due = std::min(due, reader->next_deadline());
    }
    return due;
}

std::optional<ServerEvent> ServerLink::next_event() {
    if (events_.empty()) return std::nullopt;
    ServerEvent event = std::move(events_.front());
    events_.pop_front();
    return event;
}

std::optional<rtps::Transmit> ServerLink::next_transmit() {
    if (!session_) return std::nullopt;
    return session_->outbox().next_transmit();
}

}  // namespace durability::discovery
