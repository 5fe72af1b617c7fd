#include "exchange/mcap_writer.hpp"

#include "exchange/crc32.hpp"

#include <algorithm>

namespace durability::exchange {
namespace {

// A chunk ends when it has this many bytes. A message of this size is compressed where it lies.
constexpr std::size_t chunk_size = 2U << 20U;
constexpr std::size_t most_ids = std::numeric_limits<std::uint16_t>::max();
// The fields of a chunk record in front of its data.
constexpr std::size_t chunk_fields_size = 8 + 8 + 8 + 4 + 4 + zstd_name.size() + 8;

void put_offsets(ByteWriter& out, const std::map<std::uint16_t, std::uint64_t>& by_channel) {
    out.u32(static_cast<std::uint32_t>(by_channel.size() * (2 + 8)));
    for (const auto& [channel, value] : by_channel) {
        out.u16(channel);
        out.u64(value);
    }
}

}  // namespace

void McapWriter::TimeRange::add(std::uint64_t time) {
    first = std::min(first, time);
    last = std::max(last, time);
}

void McapWriter::TimeRange::put(ByteWriter& out) const {
    out.u64(std::min(first, last));  // both 0 without messages
    out.u64(last);
}

Buffer McapWriter::Summary::statistics() const {
    std::uint64_t messages = 0;
    for (const auto& [channel, count] : message_counts)
        messages += count;
    Buffer record;
    append_record(record, Opcode::statistics, [&](ByteWriter& out) {
        out.u64(messages);
        out.u16(static_cast<std::uint16_t>(schema_ids.size()));
        out.u32(static_cast<std::uint32_t>(message_counts.size()));
        out.u32(0);  // attachments
        out.u32(0);  // metadata records
        out.u32(chunk_count);
        times.put(out);
        put_offsets(out, message_counts);
    });
    return record;
}

McapWriter::McapWriter(Sink& sink, std::string_view profile, std::string_view library)
    : sink_(sink), pending_(mcap_magic.begin(), mcap_magic.end()) {
    append_record(pending_, Opcode::header, [&](ByteWriter& out) {
        write_sized_text(out, profile);
        write_sized_text(out, library);
    });
}

Result<std::uint16_t> McapWriter::add_schema(const Schema& schema) {
    auto& ids = summary_.schema_ids;
    if (const auto known = ids.find(schema); known != ids.end()) return known->second;
    if (ids.size() == most_ids)
        return fail(Errc::resource_limit, "an MCAP file holds at most 65,535 types");
    const auto id = static_cast<std::uint16_t>(ids.size() + 1);
    ids.emplace(schema, id);
    append_record(chunk_.records, id, schema);
    append_record(summary_.schemas, id, schema);
    return id;
}

Result<std::uint16_t> McapWriter::add_channel(const Channel& channel) {
    if (summary_.message_counts.size() == most_ids)
        return fail(Errc::resource_limit, "an MCAP file holds at most 65,535 topics");
    const auto id = static_cast<std::uint16_t>(summary_.message_counts.size() + 1);
    summary_.message_counts[id] = 0;
    append_record(chunk_.records, id, channel);
    append_record(summary_.channels, id, channel);
    return id;
}

Status McapWriter::add_message(const MessageHeader& header, ByteView data) {
    ByteWriter index(chunk_.indexes[header.channel_id]);
    index.u64(header.log_time);
    index.u64(chunk_.records.size());
    chunk_.times.add(header.log_time);
    summary_.times.add(header.log_time);
    ++summary_.message_counts[header.channel_id];

    ByteWriter out(chunk_.records);
    put_prefix(out, Opcode::message, message_header_size + data.size());
    out.u16(header.channel_id);
    out.u32(header.sequence);
    out.u64(header.log_time);
    out.u64(header.publish_time);
    if (data.size() >= chunk_size) return write_chunk(data);
    out.bytes(data);
    return chunk_.records.size() >= chunk_size ? write_chunk({}) : Status{};
}

bool McapWriter::would_end_chunk(std::size_t message_size) const {
    return chunk_.records.size() + record_prefix_size + message_header_size + message_size >=
           chunk_size;
}

Status McapWriter::add_private(Opcode opcode, std::initializer_list<ByteView> parts) {
    std::uint64_t size = 0;
    for (const ByteView part : parts)
        size += part.size();
    ByteWriter out(pending_);
    put_prefix(out, opcode, size);
    for (const ByteView part : parts) {
        if (auto written = write(part); !written) return written;
    }
    return {};
}

Status McapWriter::write(ByteView bytes) {
    for (const ByteView part : {ByteView(pending_), bytes}) {
        if (part.empty()) continue;
        if (auto written = sink_.write(part); !written) return written;
        crc_ = crc32(part, crc_);
        written_ += part.size();
    }
    pending_.clear();
    return {};
}

Status McapWriter::write_chunk(ByteView tail) {
    if (chunk_.records.empty()) return {};
    const std::uint64_t uncompressed = chunk_.records.size() + tail.size();
    const std::uint32_t records_crc = crc32(tail, crc32(chunk_.records));
    const auto front = [&](std::uint64_t compressed) {
        Buffer fields;
        ByteWriter out(fields);
        put_prefix(out, Opcode::chunk, chunk_fields_size + compressed);
        chunk_.times.put(out);
        out.u64(uncompressed);
        out.u32(records_crc);
        write_sized_text(out, zstd_name);
        out.u64(compressed);
        return fields;
    };
    // The compressed size precedes the data, and is filled in afterwards.
    const std::uint64_t start = position();
    const std::uint32_t crc_before = crc32(pending_, crc_);
    Status done = write(front(0));
    const std::uint64_t data_start = position();
    crc_ = 0;
    if (done)
        done = compressor_.compress(
            chunk_.records, tail, [this](ByteView piece) { return write(piece); });
    if (!done) return done;
    const std::uint64_t compressed = position() - data_start;
    const Buffer fields = front(compressed);
    if (auto written = sink_.overwrite(start, fields); !written) return written;
    crc_ = crc32_combine(crc32(fields, crc_before), crc_, compressed);

    index_chunk(start, compressed, uncompressed);
    chunk_.records.clear();
    chunk_.indexes.clear();
    chunk_.times = {};
    return {};
}

void McapWriter::index_chunk(std::uint64_t start,
                             std::uint64_t compressed,
                             std::uint64_t uncompressed) {
    const std::uint64_t end = position();
    std::map<std::uint16_t, std::uint64_t> index_offsets;
    for (const auto& index : chunk_.indexes) {
        index_offsets[index.first] = position();
        append_record(pending_, Opcode::message_index, [&](ByteWriter& out) {
            out.u16(index.first);
            out.u32(static_cast<std::uint32_t>(index.second.size()));
            out.bytes(index.second);
        });
    }
    ++summary_.chunk_count;
    append_record(summary_.chunk_indexes, Opcode::chunk_index, [&](ByteWriter& out) {
        chunk_.times.put(out);
        out.u64(start);
        out.u64(end - start);
        put_offsets(out, index_offsets);
        out.u64(position() - end);
        write_sized_text(out, zstd_name);
        out.u64(compressed);
        out.u64(uncompressed);
    });
}

Status McapWriter::finish() {
    if (auto ended = end_chunk(); !ended) return ended;
    const std::uint32_t data_crc = crc32(pending_, crc_);
    append_record(pending_, Opcode::data_end, [&](ByteWriter& out) { out.u32(data_crc); });

    const std::uint64_t summary_start = position();
    Buffer summary;
    Buffer offsets;
    const auto add_group = [&](Opcode opcode, const Buffer& records) {
        if (records.empty()) return;
        append_record(offsets, Opcode::summary_offset, [&](ByteWriter& out) {
            out.u8(static_cast<std::uint8_t>(opcode));
            out.u64(summary_start + summary.size());
            out.u64(records.size());
        });
        ByteWriter(summary).bytes(records);
    };
    add_group(Opcode::schema, summary_.schemas);
    add_group(Opcode::channel, summary_.channels);
    add_group(Opcode::statistics, summary_.statistics());
    add_group(Opcode::chunk_index, summary_.chunk_indexes);

    const std::uint64_t offsets_start = summary_start + summary.size();
    ByteWriter out(summary);
    out.bytes(offsets);
    put_prefix(out, Opcode::footer, footer_size);
    out.u64(summary_start);
    out.u64(offsets_start);
    out.u32(crc32(summary));
    out.bytes(mcap_magic);
    return write(summary);
}

}  // namespace durability::exchange
