#include "types/encoding.hpp"

#include "wire/cdr.hpp"

namespace durability::types {

namespace {

Extensibility extensibility_of(std::uint16_t kind) {
    namespace kinds = wire::encapsulation;
    const unsigned big_endian = kind & 0xfffeU;
    if (big_endian == kinds::d_cdr2_be) return Extensibility::appendable;
    const bool is_list = big_endian == kinds::pl_cdr_be || big_endian == kinds::pl_cdr2_be;
    return is_list ? Extensibility::mutable_members : Extensibility::closed;
}

}  // namespace

std::optional<Encoding> decode_encoding(ByteView payload) {
    const auto header = wire::decode_encapsulation(payload);
    if (!header) return std::nullopt;
    const auto representation = wire::representation_of(header->kind);
    if (!representation) return std::nullopt;
    Encoding encoding;
    encoding.version = *representation == 2 ? CdrVersion::xcdr2 : CdrVersion::xcdr1;
    encoding.order = header->order();
    encoding.extensibility = extensibility_of(header->kind);
    // Padding fills up to a multiple of four. OpenDDS also declares padding that it does not send.
    encoding.padding = payload.size() % 4 == 0 ? header->options & 3U : 0;
    encoding.body = payload.subspan(wire::encapsulation_size);
    return encoding;
}

bool is_encoding_of(const Shape& shape, const Encoding& encoding) {
    const Extensibility root = shape[shape.root].extensibility;
    if (shape.is_layout) return encoding.extensibility != Extensibility::mutable_members;
    if (encoding.extensibility == root) return true;
    return encoding.version == CdrVersion::xcdr1 && root == Extensibility::appendable &&
           encoding.extensibility == Extensibility::closed;
}

}  // namespace durability::types
