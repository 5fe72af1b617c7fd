#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

namespace durability::exchange {

void put_prefix(ByteWriter& out, Opcode opcode, std::uint64_t length) {
    out.u8(static_cast<std::uint8_t>(opcode));
    out.u64(length);
}

StringMap take_map(ByteReader& in) {
    StringMap map;
    ByteReader entries(in.take(in.u32()));
    while (entries.ok() && entries.remaining() > 0) {
        std::string key = read_sized_text(entries);
        map[std::move(key)] = read_sized_text(entries);
    }
    if (!entries.ok()) in.set_failed();
    return map;
}

void append_record(Buffer& out, std::uint16_t id, const Schema& schema) {
    append_record(out, Opcode::schema, [&](ByteWriter& fields) {
        fields.u16(id);
        write_sized_text(fields, schema.name);
        write_sized_text(fields, schema.encoding);
        write_sized_text(fields, schema.data);
    });
}

void append_record(Buffer& out, std::uint16_t id, const Channel& channel) {
    append_record(out, Opcode::channel, [&](ByteWriter& fields) {
        fields.u16(id);
        fields.u16(channel.schema_id);
        write_sized_text(fields, channel.topic);
        write_sized_text(fields, channel.message_encoding);
        const std::size_t length_at = fields.size();
        fields.u32(0);
        for (const auto& [key, value] : channel.metadata) {
            write_sized_text(fields, key);
            write_sized_text(fields, value);
        }
        fields.patch_u32(length_at, static_cast<std::uint32_t>(fields.size() - length_at - 4));
    });
}

tl::unexpected<Error> damaged(std::uint64_t offset, std::string_view what) {
    return fail(Errc::corrupt, fmt::format("damaged at offset {}: {}", offset, what));
}

}  // namespace durability::exchange
