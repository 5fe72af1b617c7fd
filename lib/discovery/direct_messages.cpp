#include "discovery/direct_messages.hpp"

#include <algorithm>

namespace durability::discovery {

namespace {

constexpr EntityId message_reader{0x00ffff04};  // below the ids that the service gives out
constexpr Duration longest_ask_interval = std::chrono::seconds{1};

rtps::Change announcement_with(const GuidPrefix& own, Buffer text) {
    const EndpointData data =
        message_endpoint({own, message_reader}, message_topic, std::move(text));
    rtps::Change change;
    change.payload = encode_endpoint(data);
    change.instance = to_octets(data.guid);
    return change;
}

}  // namespace

EndpointData message_endpoint(const Guid& guid, std::string_view topic, Buffer text) {
    EndpointData data;
    data.guid = guid;
    data.participant = {guid.prefix, entity::participant};
    data.vendor = vendor::own;
    data.topic = topic;
    data.type = "durabilityd::Message";
    data.qos.representations = {representation_xcdr1};
    data.qos.user_data = std::move(text);
    return data;
}

rtps::StatefulWriter DirectMessages::make_writer(EntityId id,
                                                 SequenceNumber first,
                                                 const rtps::Outbox& outbox) const {
    rtps::WriterOptions options = options_;
    options.first_number = std::max(first, options_.first_number);
    options.first_heartbeat_count =
        std::max(options_.first_heartbeat_count, outbox.last_count() + 1);
    return rtps::StatefulWriter(id, options);
}

DirectMessages::Stream* DirectMessages::join(const Receiver& receiver,
                                             MonoTime now,
                                             rtps::Outbox& outbox) {
    const auto found = streams_.find(receiver.process);
    if (found == streams_.end() || found->second.writer.id() != receiver.writer) return nullptr;
    Stream& stream = found->second;
    if (stream.readers.try_emplace(receiver.reader, receiver.destination).second)
        stream.writer.match(receiver.reader, receiver.destination, now, outbox);
    return &stream;
}

void DirectMessages::send(const Receiver& to, Buffer text, MonoTime now, rtps::Outbox& outbox) {
    if (join(to, now, outbox) == nullptr)
        streams_.insert_or_assign(to.process, Stream{make_writer(to.writer, {}, outbox)});
    Stream& stream = *join(to, now, outbox);
    stream.message = announcement_with(own_, std::move(text));
    if (stream.ask_again == MonoTime::max()) stream.writer.add(stream.message);
}

bool DirectMessages::on(const wire::AckNack& acknack,
                        const Receiver& from,
                        MonoTime now,
                        rtps::Outbox& outbox) {
    Stream* const stream = join(from, now, outbox);
    if (stream == nullptr) return false;
    const SequenceNumber expected = acknack.state.base;
    const bool is_first = stream->ask_again != MonoTime::max() && expected >= options_.first_number;
    if (expected < max_sequence_number && (is_first || expected > next(stream->writer.last()))) {
        stream->ask_again = MonoTime::max();
        stream->writer = make_writer(from.writer, expected, outbox);
        stream->writer.add(stream->message);
        for (const auto& [reader, destination] : stream->readers)
            stream->writer.match(reader, destination, now, outbox);
    } else {
        stream->writer.on_acknack(from.reader, acknack, now, outbox);
    }
    return true;
}

bool DirectMessages::on(const wire::NackFrag& nack,
                        const Receiver& from,
                        MonoTime now,
                        rtps::Outbox& outbox) {
    Stream* const stream = join(from, now, outbox);
    if (stream != nullptr) stream->writer.on_nack_frag(from.reader, nack, now, outbox);
    return stream != nullptr;
}

void DirectMessages::remove_participant(const GuidPrefix& process, const GuidPrefix& participant) {
    const auto found = streams_.find(process);
    if (found == streams_.end()) return;
    Stream& stream = found->second;
    std::erase_if(stream.readers, [&](const auto& entry) {
        if (entry.first.prefix == participant) stream.writer.unmatch(entry.first);
        return entry.first.prefix == participant;
    });
    if (stream.readers.empty()) streams_.erase(found);
}

void DirectMessages::tick(MonoTime now, rtps::Outbox& outbox) {
    for (auto& [process, stream] : streams_) {
        stream.writer.tick(now, outbox);
        if (now < stream.ask_again) continue;
        for (const auto& [reader, destination] : stream.readers)
            stream.writer.ask(reader, outbox);
        stream.ask_again = after(now, stream.ask_interval);
        stream.ask_interval = std::min(2 * stream.ask_interval, longest_ask_interval);
    }
}

MonoTime DirectMessages::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [process, stream] : streams_)
        due = std::min({due, stream.ask_again, stream.writer.next_deadline()});
    return due;
}

}  // namespace durability::discovery
