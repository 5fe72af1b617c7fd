// Reads an MCAP file front to back and checks its structure and every checksum that it has. It
// needs no index, but can use one to leave out chunks. Memory is bounded by the largest record
// whose content is asked for.
#pragma once

#include "exchange/buffered_input.hpp"
#include "exchange/chunk_input.hpp"
#include "exchange/mcap_records.hpp"
#include "exchange/stream.hpp"

#include <compare>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <vector>

namespace durability::exchange {

struct ReadLimits {
    // Of content that is read into memory.
    std::uint64_t record_size{1U << 30U};
    // Of all schemas and channels together.
    std::uint64_t catalog_size{32U << 20U};
    // Of all chunks together, decompressed. One chunk has at most 4 GiB.
    std::uint64_t total_size{std::numeric_limits<std::uint64_t>::max()};
    // Of a message that is read into memory: limits.sample_size.
    std::uint64_t sample_size{std::numeric_limits<std::uint64_t>::max()};
};

// Where the content of a record lies.
struct Place {
    std::uint64_t offset{0};    // in the file: of the record, or of the chunk around it
    std::uint32_t in_chunk{0};  // of the record among the chunk's records
    bool is_chunked{false};
    friend auto operator<=>(const Place&, const Place&) = default;
};

// A message, a metadata record, or a private record outside chunks.
struct Record {
    Opcode opcode{Opcode::invalid};
    Place place;
    std::uint64_t size{0};  // of the content; of a message without its header
    MessageHeader message;
};

// A chunk with its message indexes, as the summary describes it.
struct IndexedChunk {
    std::uint64_t first_time{0};  // log times
    std::uint64_t last_time{0};
    std::uint64_t offset{0};
    std::uint64_t end{0};
    std::vector<std::uint16_t> channels{};  // empty: not known
};

// Errors: corrupt (with the offset), and those of the source. After an error the reader is
// unusable. A chunk's CRC is checked after its last record, so nothing that was read is certain
// before next() has reported the end.
class McapReader {
  public:
    explicit McapReader(Source& source, ReadLimits limits = {});

    // Before the first next(): chunks are passed over until rewind(). Only the CRC of the data
    // section then covers them, so a file without one counts as damaged.
    void skip_chunks() { pass_ = Pass::outline; }

    // Before the first next(): leaves out the chunks behind the first one that have no wanted
    // topic, and returns them. It leaves out none if no topic is wanted, if the summary is missing
    // or has no valid CRC, or if the data section has a CRC.
    std::vector<IndexedChunk> leave_out_chunks(
        const std::function<bool(const Channel&)>& is_wanted);

    // Before the first next(): a file that ends early, or in zeros, is read up to its last whole
    // message, also inside a chunk.
    void accept_cut() { accepts_cut_ = true; }
    // Where the data of such a file ends; nothing if it is complete, or not read to its end.
    [[nodiscard]] std::optional<std::uint64_t> cut() const { return cut_; }

    // Nothing at the end of a sound file.
    Result<std::optional<Record>> next();
    // The content of the record that next() gave; at most once for each. Valid until the next call.
    Result<ByteView> content();

    // For a file that was checked before, possibly by another reader: the content of a record that
    // next() gave. Ascending places cost one pass over their chunks.
    Result<ByteView> content_at(const Place& place);
    // After the end of the file: makes next() give records again, from one outside chunks on, up
    // to the end of the data section.
    void rewind(std::uint64_t offset);

    // Those that were read so far.
    [[nodiscard]] const std::map<std::uint16_t, Schema>& schemas() const { return schemas_; }
    [[nodiscard]] const std::map<std::uint16_t, Channel>& channels() const { return channels_; }
    [[nodiscard]] std::uint64_t attachment_count() const { return attachment_count_; }
    // How much of the file was read.
    [[nodiscard]] std::uint64_t position() const { return file_.position(); }

  private:
    enum class Section : std::uint8_t {
        start,
        data,
        summary,
        end
    };
    enum class Pass : std::uint8_t {
        whole,
        outline,  // without the content of chunks
        summary,  // in read_summary()
        repeated  // after rewind()
    };
    [[nodiscard]] BufferedInput& input() { return chunk_.offset() ? chunk_.records() : file_; }
    [[nodiscard]] tl::unexpected<Error> bad_record(std::string_view what) const;

    // Notes where the file is cut short, and returns the error for that.
    [[nodiscard]] tl::unexpected<Error> cut_at(std::uint64_t offset);
    Result<std::optional<Record>> next_record();
    Status read_zeros();
    Status read_start();
    // Reads opcode and length of the record at input() into `record_`.
    Status read_prefix();
    // Whether the record is one for the caller.
    Result<bool> read_record();
    Status read_in_data();
    Status read_in_summary();
    Status read_chunk();
    Status read_message_header();
    Status read_schema();
    Status read_channel();
    template <class Entry>
    Status enter(std::map<std::uint16_t, Entry>& catalog, std::uint16_t id, Entry entry);
    Status read_attachment();
    Status read_data_end();
    Status read_statistics();
    Status read_chunk_index();
    // Reads nothing but the summary. False: that cannot be relied on.
    [[nodiscard]] bool read_summary();
    Status read_footer();
    Status seek(const Place& place);

    Source& source_;
    ReadLimits limits_;
    BufferedInput file_;
    ChunkInput chunk_;
    Section section_{Section::start};
    Pass pass_{Pass::whole};
    bool accepts_cut_{false};
    std::optional<std::uint64_t> cut_;
    Record record_;
    std::uint64_t unread_{0};             // of the content of `record_`
    std::uint32_t crc_before_record_{0};  // of the file's section
    std::uint64_t summary_start_{0};
    std::uint64_t message_count_{0};
    std::uint64_t attachment_count_{0};
    std::uint64_t catalog_size_{0};
    std::uint64_t total_size_{0};
    std::vector<IndexedChunk> chunks_;                 // read by read_summary()
    std::map<std::uint64_t, std::uint64_t> left_out_;  // from an offset to an end
    std::map<std::uint16_t, Schema> schemas_;
    std::map<std::uint16_t, Channel> channels_;
};

}  // namespace durability::exchange
