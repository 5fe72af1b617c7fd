#include "discovery/type_lookup.hpp"

#include <cstring>
#include <tuple>
#include <utility>

namespace durability::discovery {
namespace {

rtps::WriterOptions writer_options(const TypeLookupOptions& options) {
    rtps::WriterOptions result;
    result.first_number = options.first_number;
    result.first_heartbeat_count = options.first_count;
    result.max_changes = options.max_unacknowledged;
    // Applications wait for what is told here.
    result.max_heartbeat_interval = std::chrono::milliseconds{500};
    result.volatile_history = true;
    return result;
}

rtps::ReaderOptions reader_options(const TypeLookupOptions& options) {
    rtps::ReaderOptions result;
    result.ack = rtps::AckPolicy::on_receipt;
    result.limits = options.reader_limits;
    result.first_count = options.first_count;
    return result;
}

// Cyclone DDS sends each reply to everybody, and says nothing in it that tells whose request it is
// about but the number (fact sheet 6.7). So our numbers begin with what only our GUID has.
std::int64_t first_request(const GuidPrefix& own, SequenceNumber first_number) {
    std::uint32_t tag = 0;
    std::memcpy(&tag, own.octets.data() + 8, 4);
    const std::uint64_t high = std::uint64_t{tag & 0x7fffffffU} << 32U;
    return static_cast<std::int64_t>(high | static_cast<std::uint32_t>(first_number.value));
}

// Peers send us also what they ask and tell each other. That may be valid and yet unsupported here:
// the encoding of Fast DDS 2, or the identifier of a recursive type.
void report_unreadable(const Guid& writer,
                       wire::DecodeError error,
                       std::deque<TypeLookupEvent>& events) {
    if (error != wire::DecodeError::unsupported)
        events.emplace_back(MalformedAnnouncement{writer, error});
}

}  // namespace

rtps::ReaderLimits default_type_lookup_reader_limits() {
    rtps::ReaderLimits limits;
    limits.fragments.sample_size = 1U << 20U;
    limits.fragments.fragments_per_sample = 1'024;
    limits.fragments.assemblies = 16;
    limits.fragments.assemblies_per_writer = 2;
    limits.fragments.bytes = 8U << 20U;
    limits.reorder_samples_per_writer = 64;
    limits.reorder_bytes = 4U << 20U;
    return limits;
}

TypeLookup::TypeLookup(GuidPrefix own, TypeLookupOptions options)
    : own_(own),
      options_(options),
      endpoints_(writer_options(options), reader_options(options)),
      requests_(endpoints_.add_topic(entity::type_request_writer,
                                     entity::type_request_reader,
                                     builtin_endpoint::type_request_writer)),
      replies_(endpoints_.add_topic(entity::type_reply_writer,
                                    entity::type_reply_reader,
                                    builtin_endpoint::type_reply_writer)),
      queries_(options.queries, first_request(own, options.first_number)),
      answers_(options.answers) {}

void TypeLookup::add_participant(const ParticipantFound& found,
                                 MonoTime now,
                                 rtps::Outbox& outbox) {
    remove_participant(found.data.guid.prefix);
    endpoints_.add_participant(found, now, outbox);
}

void TypeLookup::change_participant(const ParticipantData& data,
                                    MonoTime now,
                                    rtps::Outbox& outbox) {
    endpoints_.change_participant(data, now, outbox);
}

void TypeLookup::remove_participant(GuidPrefix prefix) {
    endpoints_.remove_participant(prefix);
    answers_.forget(prefix);
    queries_.give_up(prefix, events_);
}

void TypeLookup::look_up(GuidPrefix peer, const std::vector<types::TypeId>& ids, MonoTime now) {
    constexpr std::uint32_t service =
        builtin_endpoint::type_request_reader | builtin_endpoint::type_reply_writer;
    if ((endpoints_.endpoints_of(peer) & service) != service) {
        if (!ids.empty()) events_.emplace_back(TypesUnavailable{peer, ids});
        return;
    }
    queries_.ask(peer, ids, now, events_);
}

bool TypeLookup::offer(const types::TypeId& id,
                       Buffer object,
                       std::vector<types::TypeId> dependencies) {
    return answers_.offer(id, std::move(object), std::move(dependencies));
}

void TypeLookup::tick(MonoTime now, rtps::Outbox& outbox) {
    endpoints_.tick_readers(now, outbox);
    take_news();
    send_requests(now);
    send_replies(now);
    endpoints_.tick_writers(now, outbox);
}

MonoTime TypeLookup::next_deadline() const {
    return std::min(
        {queries_.next_deadline(), answers_.next_deadline(), endpoints_.next_deadline()});
}

std::optional<TypeLookupEvent> TypeLookup::next_event() {
    if (events_.empty()) return std::nullopt;
    TypeLookupEvent event = std::move(events_.front());
    events_.pop_front();
    return event;
}

void TypeLookup::send_requests(MonoTime now) {
    while (auto query = queries_.next_request(now, events_)) {
        TypeLookupRequest request;
        request.identity = {to_octets(Guid{own_, entity::type_request_writer}), query->number};
        request.instance_name = type_lookup_instance(query->peer);
        request.ids = std::move(query->ids);

        rtps::Change change;
        change.payload = encode_type_lookup_request(request);
        change.only_for = query->peer;
        // A repetition replaces what it repeats.
        change.instance.emplace();
        std::memcpy(change.instance->data(), &query->number, sizeof(query->number));
        requests_.writer.add(std::move(change));
    }
}

void TypeLookup::send_replies(MonoTime now) {
    while (auto answer = answers_.next_answer(now)) {
        for (Buffer& reply : answer->replies) {
            rtps::Change change;
            change.payload = std::move(reply);
            change.only_for = answer->peer;
            replies_.writer.add(std::move(change));
        }
    }
}

void TypeLookup::take_news() {
    for (const rtps::ReceivedSample& sample : endpoints_.take_samples()) {
        if (sample.irrelevant || sample.payload_kind != PayloadKind::data) continue;
        if (sample.writer.entity == entity::type_request_writer) {
            take_request(sample);
        } else {
            take_reply(sample);
        }
    }
    // Of a peer that counts from 1 again the same is wanted as before.
    std::ignore = endpoints_.take_restarted();
    for (BuiltinTopic* topic : {&requests_, &replies_}) {
        while (topic->writer.next_event()) {
            // Nobody waits for acknowledgements.
        }
    }
}

void TypeLookup::take_request(const rtps::ReceivedSample& sample) {
    auto request = decode_type_lookup_request(sample.payload.view(), options_.message_limits);
    if (!request) return report_unreadable(sample.writer, request.error(), events_);
    if (!concerns_instance(request->instance_name, own_)) return;
    answers_.take(sample.writer.prefix, std::move(*request));
}

void TypeLookup::take_reply(const rtps::ReceivedSample& sample) {
    const auto reply = decode_type_lookup_reply(sample.payload.view(), options_.message_limits);
    if (!reply) return report_unreadable(sample.writer, reply.error(), events_);
    queries_.take(sample.writer, *reply, events_);
}

}  // namespace durability::discovery
