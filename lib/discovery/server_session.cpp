#include "discovery/server_session.hpp"

#include "wire/inline_qos.hpp"
#include "wire/parameter_id.hpp"

#include <algorithm>
#include <utility>

namespace durability::discovery {
namespace {

constexpr std::size_t participants_topic = 0;
constexpr Duration server_heartbeat_period = std::chrono::seconds{1};
constexpr Duration server_retry_period = std::chrono::milliseconds{250};
constexpr int server_retries = 12;

std::size_t topic_of_endpoint(EntityId endpoint) {
    return endpoint.is_writer() ? 1 : 2;
}

// Messages go to the server's own port and name no receiver, so its prefix is not needed.
Guid server_reader(std::size_t topic) {
    return {unknown_prefix, server_topics[topic].reader};
}

rtps::StatefulWriter session_writer(std::size_t topic, const ServerSession::Options& session) {
    rtps::WriterOptions options;
    options.first_number = session.first_number;
    options.first_heartbeat_count = session.first_count;
    // ServerSession::tick() repeats the participant's announcement itself.
    if (topic == participants_topic) options.repeat_after.fill(2 * server_heartbeat_period);
    return rtps::StatefulWriter(server_topics[topic].writer, options);
}

// A server drops a sample that does not name its own identity. Fast DDS 2.9 reads only the
// vendor-specific parameter.
Buffer identifying_qos(const SampleId& identity, const Guid& subject, bool is_dispose) {
    Buffer list;
    wire::InlineQos standard;
    standard.related = RelatedSample{wire::pid::related_sample_identity, identity};
    wire::encode_inline_qos(list, standard);
    constexpr std::size_t sentinel_size = 4;
    list.resize(list.size() - sentinel_size);

    wire::InlineQos rest;
    rest.related = RelatedSample{wire::pid::eprosima_related_sample_identity, identity};
    rest.key_hash = to_octets(subject);
    if (is_dispose) rest.status_info = wire::status_disposed | wire::status_unregistered;
    wire::encode_inline_qos(list, rest);
    return list;
}

}  // namespace

std::optional<std::size_t> server_topic_of(EntityId writer) {
    const auto* found = std::ranges::find(server_topics, writer, &ServerTopic::writer);
    if (found == server_topics.end()) return std::nullopt;
    return static_cast<std::size_t>(found - server_topics.begin());
}

EntityId writer_of(const wire::Submessage& submessage) {
    return std::visit([](const auto& one) { return one.writer; }, submessage);
}

ServerSession::ServerSession(const Options& options)
    : options_(options),
      destination_(std::make_shared<rtps::Destination>(
          rtps::Destination{unknown_prefix, {options.server}, vendor::eprosima})),
      outbox_(wire::Header{ProtocolVersion{2, 5}, vendor::eprosima, options.own}),
      writers_{session_writer(0, options), session_writer(1, options), session_writer(2, options)},
      acknack_count_(options.first_count) {}

// An empty payload makes a dispose.
void ServerSession::add(std::size_t topic, const Guid& subject, Buffer payload) {
    rtps::StatefulWriter& writer = writers_[topic];
    rtps::Change change;
    change.dispose = payload.empty();
    change.payload_kind = change.dispose ? PayloadKind::none : PayloadKind::data;
    change.payload = std::move(payload);
    change.instance = to_octets(subject);
    change.inline_qos = identifying_qos(
        {{options_.own, writer.id()}, next(writer.last())}, subject, change.dispose);
    writer.add(std::move(change));
}

void ServerSession::set_participant(ParticipantData own) {
    own.guid = {options_.own, entity::participant};
    own.vendor = vendor::eprosima;
    // The server passes each change on to all clients, so the properties that change are left out.
    std::erase_if(own.properties,
                  [](const auto& property) { return property.first != own_role_property; });
    if (own == own_) return;
    own_ = std::move(own);
    add(participants_topic, own_.guid, encode_participant(own_));
}

void ServerSession::announce(EndpointData endpoint) {
    // A server of Fast DDS 3 would hold the endpoint back until it has looked the type up.
    endpoint.qos.type_information.clear();
    endpoint.expects_inline_qos = endpoint.is_reader();
    add(topic_of_endpoint(endpoint.guid.entity), endpoint.guid, encode_endpoint(endpoint));
}

void ServerSession::dispose(EntityId endpoint) {
    add(topic_of_endpoint(endpoint), {options_.own, endpoint}, {});
}

void ServerSession::goodbye(MonoTime now) {
    add(participants_topic, own_.guid, {});
    writers_[participants_topic].tick(now, outbox_);
}

void ServerSession::ask() {
    writers_[participants_topic].ask(server_reader(participants_topic), outbox_);
}

void ServerSession::probe() {
    wire::Heartbeat heartbeat;
    heartbeat.reader = server_topics[participants_topic].reader;
    heartbeat.writer = server_topics[participants_topic].writer;
    heartbeat.final = true;
    outbox_.heartbeat(destination_, heartbeat);
}

void ServerSession::match(std::size_t topic, MonoTime now) {
    writers_[topic].match(server_reader(topic), destination_, now, outbox_);
}

void ServerSession::on_acknack(const wire::AckNack& acknack, MonoTime now) {
    const auto topic = server_topic_of(acknack.writer);
    if (!topic) return;
    // The server has readers for the endpoints only once it knows the participant.
    if (std::exchange(answered_, now) == MonoTime::min()) {
        for (std::size_t other = participants_topic + 1; other < writers_.size(); ++other)
            match(other, now);
    }
    unanswered_ = 0;
    writers_[*topic].on_acknack(server_reader(*topic), acknack, now, outbox_);
    while (writers_[*topic].next_event()) {
        // Nothing waits for acknowledgements.
    }
}

void ServerSession::on_nack_frag(const wire::NackFrag& nack_frag, MonoTime now) {
    if (const auto topic = server_topic_of(nack_frag.writer))
        writers_[*topic].on_nack_frag(server_reader(*topic), nack_frag, now, outbox_);
}

void ServerSession::acknowledge(const wire::Heartbeat& heartbeat) {
    const auto topic = server_topic_of(heartbeat.writer);
    if (!topic || heartbeat.final || heartbeat.last >= max_sequence_number) return;
    wire::AckNack acknack;
    acknack.reader = server_topics[*topic].reader;
    acknack.writer = heartbeat.writer;
    acknack.state.base = next(heartbeat.last);
    acknack.count = acknack_count_++;
    acknack.final = true;
    outbox_.acknack(destination_, acknack);
}

bool ServerSession::is_silent() const {
    return unanswered_ > server_retries;
}

MonoTime ServerSession::next_heartbeat() const {
    const bool is_retrying = unanswered_ > 0 && !is_silent();
    return after(asked_, is_retrying ? server_retry_period : server_heartbeat_period);
}

void ServerSession::tick(MonoTime now) {
    if (now >= next_heartbeat()) {
        asked_ = now;
        unanswered_ = std::min(unanswered_, server_retries) + 1;
        if (answered_ == MonoTime::min()) {
            match(participants_topic, now);
        } else {
            ask();
        }
    }
    for (rtps::StatefulWriter& writer : writers_)
        writer.tick(now, outbox_);
}

MonoTime ServerSession::next_deadline() const {
    MonoTime due = next_heartbeat();
    for (const rtps::StatefulWriter& writer : writers_)
        due = std::min(due, writer.next_deadline());
    return due;
}

SequenceNumber ServerSession::last_number() const {
    return std::max({writers_[0].last(), writers_[1].last(), writers_[2].last()});
}

std::int32_t ServerSession::last_count() const {
    return std::max(outbox_.last_count(), options_.first_count - 1);
}

}  // namespace durability::discovery
