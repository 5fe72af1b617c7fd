#include "security/link/key_channel.hpp"

#include "security/crypto/octets.hpp"

namespace durability::security {
namespace {

rtps::ReaderOptions key_reader_options(std::int32_t first_count) {
    rtps::ReaderOptions options{.ack = rtps::AckPolicy::on_receipt, .first_count = first_count};
    // A token has a few hundred octets.
    options.limits.fragments = {.sample_size = 8'192, .assemblies = 4, .bytes = 64U << 10U};
    options.limits.reorder_bytes = 1U << 20U;
    options.limits.reorder_samples_per_writer = 1'024;
    return options;
}

}  // namespace

KeyChannel::Endpoints::Endpoints(const GuidPrefix& peer,
                                 SequenceNumber first_number,
                                 std::int32_t first_count)
    : remote_writer{peer, wire::secure_entity::key_writer},
      remote_reader{peer, wire::secure_entity::key_reader},
      writer(wire::secure_entity::key_writer,
             {.first_number = first_number,
              .first_heartbeat_count = first_count,
              .max_changes = std::numeric_limits<std::size_t>::max(),
              .repeat_after = {std::chrono::milliseconds{10},
                               std::chrono::milliseconds{30},
                               std::chrono::milliseconds{60}},
              .heartbeat_interval = std::chrono::milliseconds{20},
              .max_heartbeat_interval = std::chrono::milliseconds{500},
              .heartbeat_retries = std::numeric_limits<std::uint32_t>::max(),
              .volatile_history = true}),
      reader(wire::secure_entity::key_reader, key_reader_options(first_count)) {}

void KeyChannel::connect(const rtps::DestinationPtr& destination,
                         std::int32_t first_count,
                         MonoTime now,
                         rtps::Outbox& outbox) {
    endpoints_ = std::make_unique<Endpoints>(destination->prefix, next(acknowledged_), first_count);
    endpoints_->writer.match(endpoints_->remote_reader, destination, now, outbox);
    endpoints_->reader.match(
        endpoints_->remote_writer, destination, {received_, received_.value > 0}, now);
    for (const Buffer& payload : unacknowledged_)
        add_to_writer(payload);
}

void KeyChannel::add_to_writer(const Buffer& payload) {
    rtps::Change change;
    change.payload = payload;
    endpoints_->writer.add(std::move(change));
}

SequenceNumber KeyChannel::send(wire::SecurityMessage message) {
    message.identity.number =
        acknowledged_.value + static_cast<std::int64_t>(unacknowledged_.size()) + 1;
    unacknowledged_.push_back(wire::encode_security_message(message));
    if (endpoints_) add_to_writer(unacknowledged_.back());
    return {message.identity.number};
}

void KeyChannel::ask(rtps::Outbox& outbox) {
    if (endpoints_) endpoints_->writer.ask(endpoints_->remote_reader, outbox);
}

std::vector<wire::SecurityMessage> KeyChannel::receive(const wire::Submessage& submessage,
                                                       MonoTime now,
                                                       rtps::Outbox& outbox) {
    if (!endpoints_) return {};
    rtps::StatefulReader& reader = endpoints_->reader;
    const Guid& writer = endpoints_->remote_writer;
    std::vector<rtps::ReceivedSample> samples;
    if (const auto* data = std::get_if<wire::Data>(&submessage)) {
        reader.on_data(writer, *data, invalid_timestamp, now, samples);
    } else if (const auto* fragment = std::get_if<wire::DataFrag>(&submessage)) {
        reader.on_data_frag(writer, *fragment, invalid_timestamp, now, samples);
    } else if (const auto* heartbeat = std::get_if<wire::Heartbeat>(&submessage)) {
        reader.on_heartbeat(writer, *heartbeat, now, outbox, samples);
        // A peer cannot number from the start again without a new handshake.
        if (reader.numbering_restarted(writer)) reader.deny_restart(writer, now, outbox);
    } else if (const auto* gap = std::get_if<wire::Gap>(&submessage)) {
        reader.on_gap(writer, *gap, now, samples);
    } else if (const auto* acknack = std::get_if<wire::AckNack>(&submessage)) {
        endpoints_->writer.on_acknack(endpoints_->remote_reader, *acknack, now, outbox);
    }
    while (const auto acked = endpoints_->writer.next_event()) {
        for (; acknowledged_ < acked->number; ++acknowledged_)
            unacknowledged_.pop_front();
    }
    return deliver(samples);
}

std::vector<wire::SecurityMessage> KeyChannel::tick(MonoTime now, rtps::Outbox& outbox) {
    if (!endpoints_) return {};
    std::vector<rtps::ReceivedSample> samples;
    endpoints_->writer.tick(now, outbox);
    endpoints_->reader.tick(now, outbox, samples);
    return deliver(samples);
}

MonoTime KeyChannel::next_deadline() const {
    if (!endpoints_) return MonoTime::max();
    return std::min(endpoints_->writer.next_deadline(), endpoints_->reader.next_deadline());
}

std::vector<wire::SecurityMessage> KeyChannel::deliver(
    const std::vector<rtps::ReceivedSample>& samples) {
    std::vector<wire::SecurityMessage> messages;
    for (const rtps::ReceivedSample& sample : samples) {
        received_ = sample.number;
        if (auto message = wire::decode_security_message(sample.payload.view()))
            messages.push_back(*std::move(message));
    }
    return messages;
}

void KeyChannel::write(ByteWriter& out) const {
    out.i64(received_.value);
    out.i64(acknowledged_.value);
    out.u32(static_cast<std::uint32_t>(unacknowledged_.size()));
    for (const Buffer& payload : unacknowledged_)
        write_sized(out, payload);
}

void KeyChannel::read(ByteReader& in) {
    constexpr std::uint64_t highest = 1ULL << 62U;
    for (SequenceNumber* number : {&received_, &acknowledged_}) {
        const std::uint64_t value = in.u64();
        if (value > highest) return in.set_failed();
        number->value = static_cast<std::int64_t>(value);
    }
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left)
        unacknowledged_.push_back(read_sized(in));
}

}  // namespace durability::security
