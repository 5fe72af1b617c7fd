// Writes an indexed MCAP file: zstd chunks with CRC-32, message indexes and a
// summary. It reads no clock, so equal calls give equal bytes. It does not copy large messages.
#pragma once

#include "exchange/compression.hpp"
#include "exchange/mcap_records.hpp"
#include "exchange/stream.hpp"

#include <cstdint>
#include <initializer_list>
#include <limits>
#include <map>
#include <string_view>

namespace durability::exchange {

// After an error the file is unusable. Errors: those of the sink; resource_limit (MCAP has 65,535
// ids for schemas and for channels).
class McapWriter {
  public:
    McapWriter(Sink& sink, std::string_view profile, std::string_view library);

    // Equal schemas share an id. Ids start at 1.
    Result<std::uint16_t> add_schema(const Schema& schema);
    Result<std::uint16_t> add_channel(const Channel& channel);
    Status add_message(const MessageHeader& header, ByteView data);
    // Whether a message of this size would end the open chunk.
    [[nodiscard]] bool would_end_chunk(std::size_t message_size) const;
    // A private record, made of these parts. The open chunk comes after it in the file.
    Status add_private(Opcode opcode, std::initializer_list<ByteView> parts);
    // Ends the open chunk, if there is one.
    Status end_chunk() { return write_chunk({}); }
    // Writes the summary and the footer.
    Status finish();

  private:
    struct TimeRange {
        std::uint64_t first{std::numeric_limits<std::uint64_t>::max()};
        std::uint64_t last{0};
        void add(std::uint64_t time);
        void put(ByteWriter& out) const;
    };
    struct OpenChunk {
        Buffer records;
        std::map<std::uint16_t, Buffer> indexes;  // by channel: times and offsets
        TimeRange times;
    };
    struct Summary {
        std::map<Schema, std::uint16_t> schema_ids;
        Buffer schemas;  // these three hold encoded records
        Buffer channels;
        Buffer chunk_indexes;
        std::map<std::uint16_t, std::uint64_t> message_counts;  // of every channel
        std::uint32_t chunk_count{0};
        TimeRange times;
        [[nodiscard]] Buffer statistics() const;
    };

    [[nodiscard]] std::uint64_t position() const { return written_ + pending_.size(); }
    // Writes what is pending, and then `bytes`.
    Status write(ByteView bytes);
    // `tail` follows the records of the open chunk.
    Status write_chunk(ByteView tail);
    void index_chunk(std::uint64_t start, std::uint64_t compressed, std::uint64_t uncompressed);

    Sink& sink_;
    Buffer pending_;  // small records, until the next write()
    std::uint64_t written_{0};
    std::uint32_t crc_{0};  // of what was written
    OpenChunk chunk_;
    Compressor compressor_;
    Summary summary_;
};

}  // namespace durability::exchange
