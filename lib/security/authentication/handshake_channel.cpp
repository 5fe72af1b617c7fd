#include "security/authentication/handshake_channel.hpp"

#include <algorithm>

namespace durability::security {
namespace {

rtps::FragmentSource handshake_source(const GuidPrefix& sender) {
    return {wire::secure_entity::handshake_reader, {sender, wire::secure_entity::handshake_writer}};
}

}  // namespace

HandshakeChannel::HandshakeChannel(const GuidPrefix& own, std::size_t max_handshakes)
    : own_(own),
      outbox_({{}, vendor::own, own}),
      fragments_({.sample_size = max_message,
                  .fragments_per_sample = 1'024,
                  .assemblies = max_handshakes,
                  .assemblies_per_writer = 2,
                  .bytes = std::max<std::size_t>(max_handshakes, 2) * max_message,
                  .timeout = std::chrono::milliseconds{500}}) {}

std::optional<wire::SecurityMessage> HandshakeChannel::receive(const GuidPrefix& sender,
                                                               const wire::Submessage& submessage,
                                                               MonoTime now) {
    Payload payload;
    if (const auto* data = std::get_if<wire::Data>(&submessage)) {
        payload = Payload::borrowed(data->payload);
    } else if (const auto* fragment = std::get_if<wire::DataFrag>(&submessage)) {
        // Nothing is repaired here, so a later message ends the assembly of an earlier one.
        fragments_.erase_through(handshake_source(sender), previous(fragment->number));
        auto result = fragments_.add(handshake_source(sender), *fragment, invalid_timestamp, now);
        if (result.sample) payload = std::move(result.sample->payload);
    }
    auto message = wire::decode_security_message(payload.view());
    if (!message || message->identity.source.prefix != sender ||
        message->destination_participant.prefix != own_ || message->tokens.size() != 1)
        return std::nullopt;
    return *std::move(message);
}

void HandshakeChannel::forget(const GuidPrefix& sender) {
    fragments_.erase(handshake_source(sender));
}

void HandshakeChannel::send(const wire::SecurityMessage& message,
                            SequenceNumber number,
                            const rtps::DestinationPtr& destination) {
    using wire::secure_entity::handshake_reader;
    using wire::secure_entity::handshake_writer;
    constexpr std::uint16_t fragment_size = 8'192;
    const Buffer encoded = wire::encode_security_message(message);
    const ByteView payload = encoded;
    if (payload.size() <= fragment_size) {
        outbox_.data(destination,
                     {handshake_reader, handshake_writer, number, {}, payload, PayloadKind::data},
                     invalid_timestamp);
        return;
    }
    wire::DataFragFields fields;
    fields.reader = handshake_reader;
    fields.writer = handshake_writer;
    fields.number = number;
    fields.fragment_size = fragment_size;
    fields.sample_size = static_cast<std::uint32_t>(payload.size());
    for (std::size_t at = 0; at < payload.size(); at += fragment_size, ++fields.first.value) {
        fields.payload =
            payload.subspan(at, std::min<std::size_t>(fragment_size, payload.size() - at));
        outbox_.data_frag(destination, fields, invalid_timestamp);
    }
}

}  // namespace durability::security
