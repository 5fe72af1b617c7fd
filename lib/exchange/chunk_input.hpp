// The records inside a chunk, decompressed as they are read. Memory does not depend on the size
// of the chunk.
#pragma once

#include "exchange/buffered_input.hpp"
#include "exchange/compression.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace durability::exchange {

// Damage is reported with the offset of the chunk.
class ChunkInput {
  public:
    explicit ChunkInput(BufferedInput& file);
    ChunkInput(const ChunkInput&) = delete;
    ChunkInput& operator=(const ChunkInput&) = delete;

    // `file` must stand behind the prefix of a chunk record with `length` bytes of content. If the
    // file ends before the record, records() has what can be decompressed, and no CRC covers it.
    Status open(std::uint64_t length);
    // Whether the file has the fields that open() reads first.
    [[nodiscard]] bool has_fields(std::uint64_t length) const;
    // Whether the file ends inside the open chunk.
    [[nodiscard]] bool is_cut() const { return is_cut_; }
    // Checks size and CRC, and leaves `file` behind the record. All records must have been read.
    Status close();
    // Gives up the open chunk without reading its rest.
    void abandon() { offset_.reset(); }

    // Of the open chunk's record; nothing if none is open.
    [[nodiscard]] std::optional<std::uint64_t> offset() const { return offset_; }
    [[nodiscard]] BufferedInput& records() { return records_; }

  private:
    Status read_fields(std::uint64_t length);
    // How many bytes the data of a cut chunk decompresses to, up to `most`.
    Result<std::uint64_t> measure(std::uint64_t most);
    // Decompresses until `out` is full or the data ends; `out` is then what was not filled.
    Status decompress(std::span<std::uint8_t>& out);
    [[nodiscard]] tl::unexpected<Error> bad_chunk(std::string_view what) const;

    BufferedInput& file_;
    BufferedInput records_;
    std::optional<std::uint64_t> offset_;
    std::uint64_t data_end_{0};  // file offsets behind the compressed data and behind the record
    std::uint64_t record_end_{0};
    std::uint32_t expected_crc_{0};
    bool is_cut_{false};
    ByteView compressed_;  // taken from `file_`, not yet decompressed
    std::string format_;
    std::unique_ptr<Decompressor> decompressor_;
};

}  // namespace durability::exchange
