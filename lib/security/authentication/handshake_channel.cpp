#include "security/authentication/handshake_channel.hpp"

#include <algorithm>
#include <memory>

namespace durability::security {
namespace {

constexpr std::uint16_t fragment_size = 8'192;
constexpr std::size_t smallest_peer_fragment = 256;

// An upper bound for the bytes of all datagrams of a message.
std::size_t size_on_wire(std::size_t payload) {
    constexpr std::size_t data_frag_header = 40;  // with padding
    return payload +
           (payload / fragment_size + 1) * (rtps::Outbox::datagram_overhead + data_frag_header);
}

rtps::FragmentSource handshake_source(const GuidPrefix& sender) {
    return {wire::secure_entity::handshake_reader, {sender, wire::secure_entity::handshake_writer}};
}

}  // namespace

HandshakeChannel::HandshakeChannel(const GuidPrefix& own,
                                   const HandshakeLimits& limits,
                                   discovery::StrangerBudget& strangers)
    : own_(own),
      max_size_(limits.size),
      strangers_(strangers),
      outbox_({{}, vendor::own, own}),
      fragments_({.sample_size = limits.size,
                  .fragments_per_sample = static_cast<std::uint32_t>(
                      std::max<std::size_t>(limits.size / smallest_peer_fragment, 1'024)),
                  .assemblies = limits.in_progress,
                  .assemblies_per_writer = 2,
                  .bytes = std::max<std::size_t>(limits.in_progress, 2) * limits.size,
                  .timeout = std::chrono::milliseconds{500}}) {}

std::optional<std::size_t> HandshakeChannel::excessive_size(
    const wire::Submessage& submessage) const {
    std::size_t size = 0;
    if (const auto* data = std::get_if<wire::Data>(&submessage)) size = data->payload.size();
    if (const auto* fragment = std::get_if<wire::DataFrag>(&submessage))
        size = fragment->sample_size;
    return size > max_size_ ? std::optional(size) : std::nullopt;
}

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

bool HandshakeChannel::send(const wire::SecurityMessage& message,
                            SequenceNumber number,
                            const rtps::DestinationPtr& destination) {
    const Buffer payload = wire::encode_security_message(message);
    const auto allowed = std::make_shared<rtps::Destination>(*destination);
    std::erase_if(allowed->locators, [&](const Locator& locator) {
        return destination->is_stranger &&
               !strangers_.take(locator.ip(), size_on_wire(payload.size()));
    });
    if (allowed->locators.empty()) return false;
    write(payload, number, allowed);
    return true;
}

void HandshakeChannel::write(ByteView payload,
                             SequenceNumber number,
                             const rtps::DestinationPtr& destination) {
    using wire::secure_entity::handshake_reader;
    using wire::secure_entity::handshake_writer;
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
