#include "discovery/builtin_endpoints.hpp"

#include <algorithm>
#include <utility>

namespace durability::discovery {
namespace {

constexpr std::uint32_t reader_bit(const BuiltinTopic& topic) {
    return topic.writer_bit << 1U;
}

}  // namespace

BuiltinEndpoints::BuiltinEndpoints(rtps::WriterOptions writer_options,
                                   rtps::ReaderOptions reader_options)
    : writer_options_(writer_options), reader_options_(reader_options) {}

BuiltinTopic& BuiltinEndpoints::add_topic(EntityId writer,
                                          EntityId reader,
                                          std::uint32_t writer_bit) {
    is_secured_ = is_secured_ || (writer_bit & builtin_endpoint::security) != 0;
    return topics_.emplace_back(writer, reader, writer_bit, writer_options_, reader_options_);
}

void BuiltinEndpoints::add_participant(const ParticipantFound& found,
                                       MonoTime now,
                                       rtps::Outbox& outbox) {
    const Remote remote{found.metatraffic, found.data.builtin_endpoints, found.returning};
    remotes_.insert_or_assign(found.data.guid.prefix, remote);
    match(found.data.guid.prefix, remote, remote.endpoints, now, outbox);
}

void BuiltinEndpoints::change_participant(const ParticipantData& data,
                                          MonoTime now,
                                          rtps::Outbox& outbox) {
    const auto found = remotes_.find(data.guid.prefix);
    if (found == remotes_.end()) return;
    const std::uint32_t before = std::exchange(found->second.endpoints, data.builtin_endpoints);
    unmatch(data.guid.prefix, before & ~data.builtin_endpoints);
    match(data.guid.prefix, found->second, data.builtin_endpoints & ~before, now, outbox);
}

void BuiltinEndpoints::remove_participant(GuidPrefix prefix) {
    const auto found = remotes_.find(prefix);
    if (found == remotes_.end()) return;
    unmatch(prefix, found->second.endpoints);
    remotes_.erase(found);
}

std::uint32_t BuiltinEndpoints::endpoints_of(GuidPrefix prefix) const {
    const auto found = remotes_.find(prefix);
    return found == remotes_.end() ? 0 : found->second.endpoints;
}

void BuiltinEndpoints::repeat(GuidPrefix prefix, MonoTime now, rtps::Outbox& outbox) {
    const auto found = remotes_.find(prefix);
    if (found == remotes_.end()) return;
    for (BuiltinTopic& topic : topics_) {
        const Guid reader{prefix, topic.reader.id()};
        if (!topic.writer.matched(reader)) continue;
        if (topic.writer.acknowledged_by(reader, topic.writer.last())) continue;
        topic.writer.match(reader, found->second.destination, now, outbox);
    }
}

void BuiltinEndpoints::resume(GuidPrefix prefix, MonoTime now) {
    for (BuiltinTopic& topic : topics_) {
        topic.reader.resume({prefix, topic.writer.id()}, now);
        topic.writer.resume(prefix, now);
    }
}

void BuiltinEndpoints::match(GuidPrefix prefix,
                             const Remote& remote,
                             std::uint32_t endpoints,
                             MonoTime now,
                             rtps::Outbox& outbox) {
    for (BuiltinTopic& topic : topics_) {
        if ((endpoints & reader_bit(topic)) != 0)
            topic.writer.match({prefix, topic.reader.id()}, remote.destination, now, outbox);
    }
    // Of a participant from before a restart we ask for everything again: what it said meanwhile,
    // and what the earlier run forgot with its memory (fact sheet 12.3).
    rtps::MatchOptions options;
    options.expects_resume = remote.returning;
    for (BuiltinTopic& topic : topics_) {
        if ((endpoints & topic.writer_bit) != 0)
            topic.reader.match({prefix, topic.writer.id()}, remote.destination, options, now);
    }
}

void BuiltinEndpoints::unmatch(GuidPrefix prefix, std::uint32_t endpoints) {
    for (BuiltinTopic& topic : topics_) {
        if ((endpoints & reader_bit(topic)) != 0) topic.writer.unmatch({prefix, topic.reader.id()});
        if ((endpoints & topic.writer_bit) != 0) topic.reader.unmatch({prefix, topic.writer.id()});
    }
}

bool BuiltinEndpoints::concerns(EntityId reader, EntityId writer) const {
    return (reader == entity::unknown || reader.is_builtin()) &&
           std::ranges::any_of(
               topics_, [&](const BuiltinTopic& topic) { return topic.writer.id() == writer; });
}

// Null when the writer is of one topic and the reader of another.
BuiltinTopic* BuiltinEndpoints::topic_of(EntityId reader, EntityId writer) {
    const auto found = std::ranges::find_if(topics_, [&](const BuiltinTopic& topic) {
        return topic.writer.id() == writer &&
               (reader == entity::unknown || reader == topic.reader.id());
    });
    return found == topics_.end() ? nullptr : &*found;
}

void BuiltinEndpoints::on(const wire::Data& data,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& /*outbox*/) {
    if (BuiltinTopic* const topic = topic_of(data.reader, data.writer))
        topic->reader.on_data({from.source, data.writer}, data, from.timestamp, now, received_);
}

void BuiltinEndpoints::on(const wire::DataFrag& data_frag,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& /*outbox*/) {
    if (BuiltinTopic* const topic = topic_of(data_frag.reader, data_frag.writer)) {
        topic->reader.on_data_frag(
            {from.source, data_frag.writer}, data_frag, from.timestamp, now, received_);
    }
}

void BuiltinEndpoints::on(const wire::Gap& gap,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& /*outbox*/) {
    if (BuiltinTopic* const topic = topic_of(gap.reader, gap.writer))
        topic->reader.on_gap({from.source, gap.writer}, gap, now, received_);
}

void BuiltinEndpoints::on(const wire::Heartbeat& heartbeat,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& outbox) {
    BuiltinTopic* const topic = topic_of(heartbeat.reader, heartbeat.writer);
    if (topic == nullptr) return;
    const Guid writer{from.source, heartbeat.writer};
    topic->reader.on_heartbeat(writer, heartbeat, now, outbox, received_);
    if (!topic->reader.numbering_restarted(writer)) return;
    const Remote& remote = remotes_.at(from.source);
    // Anybody may have sent this HEARTBEAT in the name of an authenticated participant.
    if ((remote.endpoints & builtin_endpoint::secure_publications_writer) != 0 &&
        (topic->writer_bit & builtin_endpoint::security) == 0 && is_secured_)
        return;
    unmatch(from.source, remote.endpoints);
    match(from.source, remote, remote.endpoints, now, outbox);
    restarted_.push_back(from.source);
}

void BuiltinEndpoints::on(const wire::HeartbeatFrag& heartbeat_frag,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& outbox) {
    if (BuiltinTopic* const topic = topic_of(heartbeat_frag.reader, heartbeat_frag.writer)) {
        topic->reader.on_heartbeat_frag(
            {from.source, heartbeat_frag.writer}, heartbeat_frag, now, outbox);
    }
}

void BuiltinEndpoints::on(const wire::AckNack& acknack,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& outbox) {
    if (BuiltinTopic* const topic = topic_of(acknack.reader, acknack.writer))
        topic->writer.on_acknack({from.source, acknack.reader}, acknack, now, outbox);
}

void BuiltinEndpoints::on(const wire::NackFrag& nack_frag,
                          const wire::ReceiverState& from,
                          MonoTime now,
                          rtps::Outbox& outbox) {
    if (BuiltinTopic* const topic = topic_of(nack_frag.reader, nack_frag.writer))
        topic->writer.on_nack_frag({from.source, nack_frag.reader}, nack_frag, now, outbox);
}

bool BuiltinEndpoints::has_answered(GuidPrefix prefix) const {
    return std::ranges::any_of(topics_, [prefix](const BuiltinTopic& topic) {
        return topic.writer.has_answered({prefix, topic.reader.id()});
    });
}

SequenceNumber BuiltinEndpoints::last_number() const {
    SequenceNumber last{0};
    for (const BuiltinTopic& topic : topics_)
        last = std::max(last, topic.writer.last());
    return last;
}

void BuiltinEndpoints::tick_readers(MonoTime now, rtps::Outbox& outbox) {
    for (BuiltinTopic& topic : topics_)
        topic.reader.tick(now, outbox, received_);
}

void BuiltinEndpoints::tick_writers(MonoTime now, rtps::Outbox& outbox) {
    for (BuiltinTopic& topic : topics_)
        topic.writer.tick(now, outbox);
}

MonoTime BuiltinEndpoints::next_deadline() const {
    MonoTime deadline = MonoTime::max();
    for (const BuiltinTopic& topic : topics_)
        deadline = std::min({deadline, topic.writer.next_deadline(), topic.reader.next_deadline()});
    return deadline;
}

std::vector<rtps::ReceivedSample> BuiltinEndpoints::take_samples() {
    return std::exchange(received_, {});
}

std::vector<GuidPrefix> BuiltinEndpoints::take_restarted() {
    return std::exchange(restarted_, {});
}

}  // namespace durability::discovery
