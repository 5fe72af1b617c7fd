#include "security/transform/envelope.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

#include <algorithm>
#include <limits>

namespace durability::security {
namespace {

constexpr std::size_t crypto_header_size = 20;
constexpr std::size_t crypto_footer_size = 20;  // without receiver-specific tags
constexpr std::size_t receiver_tag_size = 20;

bool is_encrypted(Transformation transformation) {
    return protection_by(transformation) == ProtectionKind::encrypt;
}

std::optional<Envelope> read_crypto_header(ByteReader& in) {
    const std::uint32_t kind = in.u32();
    Envelope envelope;
    envelope.key_id = in.u32();
    envelope.nonce = in.octets<sizeof(Nonce)>();
    if (!in.ok() || kind == 0 || kind > static_cast<std::uint32_t>(Transformation::aes256_gcm))
        return std::nullopt;
    envelope.transformation = static_cast<Transformation>(kind);
    return envelope;
}

// The cipher text in a sequence of frames that must be one SEC_BODY.
std::optional<ByteView> cipher_text_in(ByteView frames) {
    const auto frame = wire::take_frame(frames);
    if (!frame || frame->id != wire::submessage_id::secured_body || !frames.empty())
        return std::nullopt;
    ByteReader in(frame->body, std::endian::big);
    const ByteView text = in.take(in.u32());
    return in.ok() ? std::optional(text) : std::nullopt;
}

void write_frame_header(Buffer& out, std::uint8_t id, std::size_t body_size) {
    ByteWriter writer(out);
    writer.u8(id);
    writer.u8(wire::submessage_flag::little_endian);
    writer.u16(static_cast<std::uint16_t>(body_size));
}

void write_crypto_header(const Sealing& sealing, Buffer& out) {
    ByteWriter writer(out, std::endian::big);
    writer.u32(static_cast<std::uint32_t>(sealing.key.transformation()));
    writer.u32(sealing.key.id());
    writer.bytes(sealing.nonce);
}

std::optional<Tag> write_crypto_body(const Sealing& sealing, ByteView clear, Buffer& out) {
    Gcm& cipher = sealing.key.cipher_for(sealing.nonce);
    ByteWriter writer(out, std::endian::big);
    if (!is_encrypted(sealing.key.transformation())) {
        writer.bytes(clear);
        return cipher.seal(sealing.nonce, clear, nullptr);
    }
    writer.u32(static_cast<std::uint32_t>(clear.size()));
    writer.zeros(clear.size());
    return cipher.seal(sealing.nonce, clear, out.data() + out.size() - clear.size());
}

bool write_crypto_footer(const Sealing& sealing, const Tag& tag, Buffer& out) {
    ByteWriter writer(out, std::endian::big);
    writer.bytes(tag);
    writer.u32(static_cast<std::uint32_t>(sealing.receivers.size()));
    for (SessionKey* receiver : sealing.receivers) {
        const auto own_tag = receiver->cipher_for(sealing.nonce).seal(sealing.nonce, tag, nullptr);
        if (!own_tag) return false;
        writer.u32(receiver->id());
        writer.bytes(*own_tag);
    }
    return true;
}

}  // namespace

std::optional<Envelope> take_envelope(const wire::Frame& prefix, ByteView& rest) {
    ByteReader header(prefix.body, std::endian::big);
    auto envelope = read_crypto_header(header);
    const ByteView start = rest;
    // The id of each postfix follows that of its prefix.
    auto postfix = wire::take_frame(rest);
    while (postfix && postfix->id != prefix.id + 1)
        postfix = wire::take_frame(rest);
    if (!envelope || !postfix) return std::nullopt;
    envelope->body = start.first(start.size() - rest.size() - postfix->whole().size());
    if (is_encrypted(envelope->transformation)) {
        const auto text = cipher_text_in(envelope->body);
        if (!text) return std::nullopt;
        envelope->body = *text;
    }
    ByteReader footer(postfix->body, std::endian::big);
    envelope->tag = footer.octets<sizeof(Tag)>();
    envelope->receiver_tags = footer.take(footer.u32() * receiver_tag_size);
    return footer.ok() ? envelope : std::nullopt;
}

std::optional<Envelope> read_payload_envelope(ByteView payload, std::size_t padding) {
    ByteReader in(payload, std::endian::big);
    auto envelope = read_crypto_header(in);
    if (!envelope || in.remaining() < crypto_footer_size + padding) return std::nullopt;
    envelope->body = in.take(is_encrypted(envelope->transformation)
                                 ? in.u32()
                                 : in.remaining() - crypto_footer_size - padding);
    envelope->tag = in.octets<sizeof(Tag)>();
    // A payload has no receiver-specific tags, so only their count and the padding follow.
    const ByteView tail = in.rest();
    if (!in.ok() || std::ranges::any_of(tail, [](auto octet) { return octet != 0; }))
        return std::nullopt;
    return envelope;
}

std::optional<ByteView> open_envelope(const Envelope& envelope,
                                      SessionKey& key,
                                      std::uint8_t* space) {
    if (envelope.transformation != key.transformation()) return std::nullopt;
    std::uint8_t* const out = is_encrypted(envelope.transformation) ? space : nullptr;
    if (!key.cipher_for(envelope.nonce).open(envelope.nonce, envelope.body, out, envelope.tag))
        return std::nullopt;
    return out == nullptr ? envelope.body : ByteView(out, envelope.body.size());
}

std::optional<bool> check_receiver_tag(const Envelope& envelope, SessionKey& key) {
    ByteReader in(envelope.receiver_tags, std::endian::big);
    while (in.remaining() >= receiver_tag_size) {
        const std::uint32_t id = in.u32();
        const Tag tag = in.octets<sizeof(Tag)>();
        if (id == key.id())
            return key.cipher_for(envelope.nonce).open(envelope.nonce, envelope.tag, nullptr, tag);
    }
    return std::nullopt;
}

bool seal_frames(std::uint8_t prefix_id, const Sealing& sealing, ByteView clear, Buffer& out) {
    if (clear.size() + frames_overhead(sealing.receivers.size()) >
        std::numeric_limits<std::uint16_t>::max())
        return false;
    write_frame_header(out, prefix_id, crypto_header_size);
    write_crypto_header(sealing, out);
    if (is_encrypted(sealing.key.transformation()))
        write_frame_header(out, wire::submessage_id::secured_body, 4 + clear.size());
    const auto tag = write_crypto_body(sealing, clear, out);
    write_frame_header(out,
                       static_cast<std::uint8_t>(prefix_id + 1),
                       crypto_footer_size + receiver_tag_size * sealing.receivers.size());
    return tag && write_crypto_footer(sealing, *tag, out);
}

bool seal_payload(const Sealing& sealing, ByteView clear, Buffer& out) {
    write_crypto_header(sealing, out);
    const auto tag = write_crypto_body(sealing, clear, out);
    return tag && write_crypto_footer(sealing, *tag, out);
}

}  // namespace durability::security
