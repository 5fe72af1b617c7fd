#include "wire/security_message.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "wire/cdr.hpp"

#include <algorithm>

namespace durability::wire {
namespace {

constexpr std::uint32_t max_tokens = 8;
constexpr std::uint32_t max_token_properties = 32;

void write_length(ByteWriter& out, std::size_t length) {
    out.align(4);
    out.u32(static_cast<std::uint32_t>(length));
}

void write_name(ByteWriter& out, std::string_view name) {
    write_length(out, name.size() + 1);
    out.bytes({reinterpret_cast<const std::uint8_t*>(name.data()), name.size()});
    out.u8(0);
}

void write_properties(ByteWriter& out, std::span<const BinaryProperty> properties) {
    write_length(out, properties.size());
    for (const BinaryProperty& property : properties) {
        write_name(out, property.name);
        write_length(out, property.value.size());
        out.bytes(property.value);
    }
}

void write_token(ByteWriter& out, const Token& token) {
    write_name(out, token.class_id);
    write_length(out, 0);
    write_properties(out, token.properties);
}

std::uint32_t read_length(ByteReader& in) {
    in.align(4);
    return in.u32();
}

Decoded<Token> read_token(ByteReader& in) {
    Token token{read_text(in)};
    const std::uint32_t texts = read_length(in);
    if (texts > max_token_properties) return decode_failure(DecodeError::over_limit);
    for (std::uint32_t i = 0; i < 2 * texts; ++i)
        in.skip(read_length(in));
    const std::uint32_t binaries = read_length(in);
    if (binaries > max_token_properties) return decode_failure(DecodeError::over_limit);
    for (std::uint32_t i = 0; i < binaries; ++i) {
        std::string name = read_text(in);
        const ByteView value = in.take(read_length(in));
        token.properties.push_back({std::move(name), Buffer(value.begin(), value.end())});
    }
    return token;
}

}  // namespace

ByteView Token::value_of(std::string_view name) const {
    const auto found = std::ranges::find(properties, name, &BinaryProperty::name);
    return found == properties.end() ? ByteView{} : ByteView(found->value);
}

Decoded<SecurityMessage> decode_security_message(ByteView payload) {
    const auto header = decode_encapsulation(payload);
    if (!header) return decode_failure(header.error());
    if (header->kind > encapsulation::cdr_le) return decode_failure(DecodeError::unsupported);
    ByteReader in(payload.subspan(encapsulation_size), header->order());
    SecurityMessage message;
    for (MessageIdentity* identity : {&message.identity, &message.related}) {
        identity->source = guid_from_octets(in.octets<16>());
        identity->number = in.i64();
    }
    for (Guid* guid : {&message.destination_participant,
                       &message.destination_endpoint,
                       &message.source_endpoint})
        *guid = guid_from_octets(in.octets<16>());
    message.class_id = read_text(in);
    const std::uint32_t tokens = read_length(in);
    if (tokens > max_tokens) return decode_failure(DecodeError::over_limit);
    for (std::uint32_t i = 0; i < tokens; ++i) {
        auto token = read_token(in);
        if (!token) return decode_failure(token.error());
        message.tokens.push_back(*std::move(token));
    }
    if (!in.ok()) return decode_failure(DecodeError::truncated);
    return message;
}

Buffer encode_security_message(const SecurityMessage& message) {
    Buffer payload;
    encode_encapsulation(payload, {encapsulation::cdr_le, 0});
    ByteWriter out(payload);
    for (const MessageIdentity& identity : {message.identity, message.related}) {
        out.bytes(to_octets(identity.source));
        out.i64(identity.number);
    }
    for (const Guid& guid :
         {message.destination_participant, message.destination_endpoint, message.source_endpoint})
        out.bytes(to_octets(guid));
    write_name(out, message.class_id);
    write_length(out, message.tokens.size());
    for (const Token& token : message.tokens)
        write_token(out, token);
    out.align(4);
    return payload;
}

Buffer encode_token(const Token& token) {
    Buffer value;
    ByteWriter out(value);
    write_token(out, token);
    return value;
}

Buffer encode_for_signature(std::span<const BinaryProperty> properties) {
    Buffer value;
    ByteWriter out(value, std::endian::big);
    write_properties(out, properties);
    return value;
}

}  // namespace durability::wire
