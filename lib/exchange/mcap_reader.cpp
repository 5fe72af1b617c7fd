#include "exchange/mcap_reader.hpp"

#include "base/text.hpp"
#include "exchange/crc32.hpp"
#include "model/sample_decoder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace durability::exchange {
namespace {

constexpr std::size_t file_read_ahead = 128U << 10U;
constexpr std::string_view cut_short = "the file ends too early";
constexpr std::string_view zero_opcode = "a record has the opcode 0";
constexpr std::string_view no_data_crc = "the data section has no CRC";

// Records that are damage anywhere but directly in the data section.
bool is_data_structure(Opcode opcode) {
    return opcode == Opcode::header || opcode == Opcode::chunk || opcode == Opcode::data_end;
}

}  // namespace

McapReader::McapReader(Source& source, ReadLimits limits)
    : source_(source),
      limits_(limits),
      file_(file_read_ahead,
            [&source](std::uint64_t offset, std::span<std::uint8_t> out) {
                return source.read(offset, out);
            }),
      chunk_(file_) {
    file_.open(0, source.size());
}

tl::unexpected<Error> McapReader::bad_record(std::string_view what) const {
    return damaged(record_.place.offset, what);
}

tl::unexpected<Error> McapReader::cut_at(std::uint64_t offset) {
    cut_ = offset;
    return bad_record(cut_short);
}

Result<std::optional<Record>> McapReader::next() {
    auto record = next_record();
    if (record || !accepts_cut_ || !cut_) return record;
    section_ = Section::end;
    return std::optional<Record>();
}

Result<std::optional<Record>> McapReader::next_record() {
    if (section_ == Section::start) {
        if (auto started = read_start(); !started) return tl::unexpected(started.error());
    }
    while (section_ != Section::end) {
        Status done = input().skip(std::exchange(unread_, 0));
        if (done && chunk_.offset() && chunk_.records().remaining() == 0 && !chunk_.is_cut())
            done = chunk_.close();
        while (done && !chunk_.offset() && left_out_.contains(file_.position()))
            file_.open(left_out_.at(file_.position()), source_.size());
        if (done) done = read_prefix();
        if (!done) return tl::unexpected(done.error());
        const auto is_wanted = read_record();
        if (!is_wanted) return tl::unexpected(is_wanted.error());
        if (*is_wanted) return std::optional(record_);
    }
    return std::optional<Record>();
}

std::vector<IndexedChunk> McapReader::leave_out_chunks(
    const std::function<bool(const Channel&)>& is_wanted) {
    McapReader summary(source_, limits_);
    std::set<std::uint16_t> wanted;
    if (!summary.read_summary()) return {};
    for (const auto& [id, channel] : summary.channels_) {
        if (is_wanted(channel)) wanted.insert(id);
    }
    if (wanted.empty() || summary.chunks_.empty()) return {};
    // A chunk that is left out may define a channel of later ones.
    const auto is_described = [&](const IndexedChunk& chunk) {
        return !chunk.channels.empty() &&
               std::ranges::all_of(chunk.channels, [&](std::uint16_t id) {
                   return summary.channels_.contains(id);
               });
    };
    std::vector<IndexedChunk>& chunks = summary.chunks_;
    if (!std::ranges::all_of(chunks, is_described)) return {};
    chunks.erase(std::ranges::min_element(chunks, {}, &IndexedChunk::offset));
    std::erase_if(chunks, [&](const IndexedChunk& chunk) {
        return std::ranges::any_of(chunk.channels,
                                   [&](std::uint16_t id) { return wanted.contains(id); });
    });
    for (const IndexedChunk& chunk : chunks)
        left_out_[chunk.offset] = chunk.end;
    schemas_ = std::move(summary.schemas_);
    channels_ = std::move(summary.channels_);
    return std::move(chunks);
}

bool McapReader::read_summary() {
    constexpr std::uint64_t tail = footer_size + mcap_magic.size();
    constexpr std::uint64_t data_end_size = record_prefix_size + 4;
    if (source_.size() < tail) return false;
    file_.open(source_.size() - tail, source_.size());
    ByteReader footer(file_.take(footer_size).value_or(ByteView{}));
    summary_start_ = footer.u64();
    footer.skip(8);
    if (footer.u32() == 0 || summary_start_ < data_end_size || summary_start_ > source_.size())
        return false;
    file_.open(summary_start_ - data_end_size, source_.size());
    ByteReader data_end(file_.take(data_end_size).value_or(ByteView{}));
    if (Opcode{data_end.u8()} != Opcode::data_end || data_end.u64() != 4 || data_end.u32() != 0)
        return false;
    file_.restart_crc();
    section_ = Section::summary;
    pass_ = Pass::summary;
    return next_record().has_value();
}

Status McapReader::read_chunk_index() {
    const auto bytes = content();
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    IndexedChunk chunk{fields.u64(), fields.u64(), fields.u64()};
    chunk.end = chunk.offset + fields.u64();
    for (ByteReader map(fields.take(fields.u32())); map.ok() && map.remaining() > 0; map.skip(8))
        chunk.channels.push_back(map.u16());
    chunk.end += fields.u64();
    if (!fields.ok() || chunk.end <= chunk.offset || chunk.end > summary_start_)
        return bad_record("a chunk index is malformed");
    chunks_.push_back(std::move(chunk));
    return {};
}

Result<ByteView> McapReader::content() {
    if (record_.opcode == Opcode::message && unread_ > limits_.sample_size)
        return sample_too_large(unread_, limits_.sample_size);
    if (unread_ > limits_.record_size) {
        return bad_record(fmt::format("a record of {} exceeds the limit of {}",
                                      rounded_size(unread_),
                                      rounded_size(limits_.record_size)));
    }
    return input().take(std::exchange(unread_, 0));
}

Result<ByteView> McapReader::content_at(const Place& place) {
    section_ = Section::end;
    Status done = seek(place);
    if (done) done = read_prefix();
    if (!done) return tl::unexpected(done.error());
    auto bytes = content();
    if (!bytes || record_.opcode != Opcode::message) return bytes;
    return bytes->subspan(std::min(message_header_size, bytes->size()));
}

void McapReader::rewind(std::uint64_t offset) {
    chunk_.abandon();
    file_.open(offset, source_.size());
    section_ = Section::data;
    pass_ = Pass::repeated;
    unread_ = 0;
    total_size_ = 0;
}

Status McapReader::seek(const Place& place) {
    const bool is_ahead_in_chunk =
        chunk_.offset() == place.offset && chunk_.records().position() <= place.in_chunk;
    if (!is_ahead_in_chunk) {
        chunk_.abandon();
        const bool is_near =
            place.offset >= file_.position() && place.offset - file_.position() < file_read_ahead;
        if (!is_near) file_.open(place.offset, source_.size());
        Status done = file_.skip(place.offset - file_.position());
        if (!done || !place.is_chunked) return done;
        done = read_prefix();
        if (done) done = chunk_.open(record_.size);
        if (!done) return done;
    }
    BufferedInput& records = chunk_.records();
    return records.skip(std::min(place.in_chunk - records.position(), records.remaining()));
}

Status McapReader::read_start() {
    const auto magic = file_.take(std::min<std::uint64_t>(mcap_magic.size(), file_.remaining()));
    if (!magic) return tl::unexpected(magic.error());
    if (std::ranges::all_of(*magic, [](std::uint8_t byte) { return byte == 0; }))
        return read_zeros();
    if (!std::equal(magic->begin(), magic->end(), mcap_magic.begin()))
        return damaged(0, "this is not an MCAP file");
    if (auto read = read_prefix(); !read) return read;
    if (record_.opcode != Opcode::header) return bad_record("the header is missing");
    const auto bytes = content();
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    fields.skip(fields.u32());  // profile
    fields.skip(fields.u32());  // library
    if (!fields.ok()) return bad_record("the header is malformed");
    section_ = Section::data;
    return {};
}

Status McapReader::read_prefix() {
    BufferedInput& in = input();
    const auto chunk = chunk_.offset();
    record_.place = chunk ? Place{*chunk, static_cast<std::uint32_t>(in.position()), true}
                          : Place{in.position()};
    const auto too_long = [&] {
        return chunk && !chunk_.is_cut() ? bad_record("a record is longer than its chunk")
                                         : cut_at(source_.size());
    };
    if (in.remaining() < record_prefix_size) return too_long();
    if (!chunk) crc_before_record_ = file_.crc();
    const auto prefix = in.take(record_prefix_size);
    if (!prefix) return tl::unexpected(prefix.error());
    ByteReader fields(*prefix);
    record_.opcode = Opcode{fields.u8()};
    record_.size = fields.u64();
    if (record_.opcode == Opcode::invalid) return chunk ? bad_record(zero_opcode) : read_zeros();
    if (record_.size > in.remaining() &&
        (chunk || record_.opcode != Opcode::chunk || !accepts_cut_))
        return too_long();
    unread_ = record_.size;
    return {};
}

// After a power cut, the end of a file that had not reached the disk may read as zeros.
Status McapReader::read_zeros() {
    while (file_.remaining() > 0) {
        const auto bytes = file_.take(std::min<std::uint64_t>(file_.remaining(), file_read_ahead));
        if (!bytes) return tl::unexpected(bytes.error());
        if (std::ranges::any_of(*bytes, [](std::uint8_t byte) { return byte != 0; }))
            return bad_record(zero_opcode);
    }
    return cut_at(record_.place.offset);
}

Result<bool> McapReader::read_record() {
    const bool is_in_data = section_ == Section::data;
    if (auto done = is_in_data ? read_in_data() : read_in_summary(); !done)
        return tl::unexpected(done.error());
    if (record_.opcode == Opcode::message) return true;
    return is_in_data && !record_.place.is_chunked &&
           (record_.opcode == Opcode::metadata || record_.opcode >= Opcode::application);
}

Status McapReader::read_in_data() {
    const Opcode opcode = record_.opcode;
    if (opcode == Opcode::message) return read_message_header();
    if (opcode == Opcode::schema) return read_schema();
    if (opcode == Opcode::channel) return read_channel();
    if (record_.place.is_chunked) {
        if (is_data_structure(opcode) || opcode == Opcode::footer)
            return bad_record("the chunk holds a record that belongs outside");
        return {};
    }
    if (pass_ == Pass::repeated && (opcode == Opcode::data_end || opcode == Opcode::footer)) {
        section_ = Section::end;
        return {};
    }
    switch (opcode) {
        case Opcode::chunk:
            return pass_ == Pass::outline ? Status{} : read_chunk();
        case Opcode::attachment:
            return read_attachment();
        case Opcode::data_end:
            return read_data_end();
        case Opcode::footer:
            return pass_ == Pass::outline ? bad_record(no_data_crc) : read_footer();
        case Opcode::header:
            return bad_record("there is a second header");
        default:
            return {};
    }
}

Status McapReader::read_in_summary() {
    const Opcode opcode = record_.opcode;
    if (is_data_structure(opcode) || opcode == Opcode::message)
        return bad_record("there is data behind the end of the data section");
    switch (opcode) {
        case Opcode::schema:
            return read_schema();
        case Opcode::channel:
            return read_channel();
        case Opcode::chunk_index:
            return pass_ == Pass::summary ? read_chunk_index() : Status{};
        case Opcode::statistics:
            return read_statistics();
        case Opcode::footer:
            return read_footer();
        default:
            return {};
    }
}

Status McapReader::read_chunk() {
    if (!chunk_.has_fields(unread_)) return cut_at(source_.size());
    if (auto opened = chunk_.open(std::exchange(unread_, 0)); !opened) return opened;
    total_size_ += chunk_.records().remaining();
    if (total_size_ <= limits_.total_size) return {};
    return bad_record(fmt::format("the chunks decompress to more than the limit of {}",
                                  rounded_size(limits_.total_size)));
}

Status McapReader::read_message_header() {
    if (unread_ < message_header_size) return bad_record("a message is too short");
    const auto bytes = input().take(message_header_size);
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    record_.message = {fields.u16(), fields.u32(), fields.u64(), fields.u64()};
    unread_ -= message_header_size;
    record_.size = unread_;
    ++message_count_;
    if (channels_.contains(record_.message.channel_id)) return {};
    return bad_record(
        fmt::format("a message is on the unknown channel {}", record_.message.channel_id));
}

template <class Entry>
Status McapReader::enter(std::map<std::uint16_t, Entry>& catalog, std::uint16_t id, Entry entry) {
    if (const auto known = catalog.find(id); known != catalog.end()) {
        if (known->second == entry) return {};
        return bad_record(fmt::format("two different schemas or channels have the id {}", id));
    }
    catalog_size_ += record_.size;
    if (catalog_size_ > limits_.catalog_size) {
        return bad_record(fmt::format("schemas and channels exceed the limit of {}",
                                      rounded_size(limits_.catalog_size)));
    }
    catalog.emplace(id, std::move(entry));
    return {};
}

Status McapReader::read_schema() {
    if (unread_ > limits_.catalog_size) return bad_record("a schema is too large");
    const auto bytes = content();
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    const std::uint16_t id = fields.u16();
    Schema schema{read_sized_text(fields), read_sized_text(fields), read_sized_text(fields)};
    if (!fields.ok()) return bad_record("a schema is malformed");
    // The specification asks readers to ignore schema 0.
    return id == 0 ? Status{} : enter(schemas_, id, std::move(schema));
}

Status McapReader::read_channel() {
    if (unread_ > limits_.catalog_size) return bad_record("a channel is too large");
    const auto bytes = content();
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    const std::uint16_t id = fields.u16();
    Channel channel{
        fields.u16(), read_sized_text(fields), read_sized_text(fields), take_map(fields)};
    if (!fields.ok()) return bad_record("a channel is malformed");
    if (channel.schema_id != 0 && !schemas_.contains(channel.schema_id)) {
        // The summary may list a channel without messages before its schema.
        if (section_ == Section::summary && !channels_.contains(id)) return {};
        return bad_record(fmt::format("a channel has the unknown schema {}", channel.schema_id));
    }
    return enter(channels_, id, std::move(channel));
}

Status McapReader::read_attachment() {
    // Attachments can be huge and are not needed, so the fields are summed piece by piece.
    std::uint32_t crc = 0;
    const auto take = [&](std::uint64_t count) -> Result<ByteView> {
        if (count > unread_) return bad_record("an attachment is malformed");
        Result<ByteView> piece = ByteView{};
        for (unread_ -= count; piece && count > 0;) {
            const std::size_t size = std::min<std::uint64_t>(count, file_read_ahead);
            piece = file_.take(size);
            if (piece) crc = crc32(*piece, crc);
            count -= size;
        }
        return piece;
    };
    auto field = take(8 + 8);
    // Name, media type and data, each behind its length.
    for (const std::size_t width : {4U, 4U, 8U}) {
        if (field) field = take(width);
        if (field) field = take(width == 4 ? ByteReader(*field).u32() : ByteReader(*field).u64());
    }
    const std::uint32_t actual = crc;
    if (field) field = take(4);
    if (!field) return tl::unexpected(field.error());
    const std::uint32_t expected = ByteReader(*field).u32();
    if (expected != 0 && expected != actual) return bad_record("an attachment fails its CRC");
    ++attachment_count_;
    return {};
}

Status McapReader::read_data_end() {
    const auto bytes = content();
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    const std::uint32_t expected = fields.u32();
    if (!fields.ok()) return bad_record("the end of the data section is malformed");
    if (expected == 0 && pass_ == Pass::outline) return bad_record(no_data_crc);
    if (expected != 0 && expected != crc_before_record_)
        return bad_record("the data section that ends here fails its CRC");
    section_ = Section::summary;
    summary_start_ = file_.position();
    file_.restart_crc();
    return {};
}

Status McapReader::read_statistics() {
    const auto bytes = content();
    if (!bytes) return tl::unexpected(bytes.error());
    ByteReader fields(*bytes);
    const std::uint64_t count = fields.u64();
    if (!fields.ok()) return bad_record("the statistics are malformed");
    // In a file without checksums, only this shows that a damaged opcode hides a chunk.
    if (count == message_count_ || pass_ != Pass::whole || !left_out_.empty()) return {};
    return bad_record(fmt::format(
        "the statistics count {}, but the file has {}", counted(count, "message"), message_count_));
}

Status McapReader::read_footer() {
    if (unread_ != footer_size) return bad_record("the footer is malformed");
    if (file_.remaining() < footer_size + mcap_magic.size()) return cut_at(source_.size());
    unread_ = 0;
    const auto offsets = file_.take(8 + 8);
    if (!offsets) return tl::unexpected(offsets.error());
    const std::uint64_t summary_start = ByteReader(*offsets).u64();
    const std::uint32_t actual = file_.crc();
    const auto rest = file_.take(4 + mcap_magic.size());
    if (!rest) return tl::unexpected(rest.error());
    const std::uint32_t expected = ByteReader(*rest).u32();
    if (summary_start != 0 && summary_start != summary_start_)
        return bad_record("the footer does not point to the summary");
    if (section_ == Section::summary && expected != 0 && expected != actual)
        return damaged(summary_start_, "the summary fails its CRC");
    if (!std::ranges::equal(rest->last(mcap_magic.size()), mcap_magic))
        return damaged(file_.position() - mcap_magic.size(), "the closing magic is wrong");
    if (file_.remaining() > 0) return damaged(file_.position(), "bytes follow the end of the file");
    section_ = Section::end;
    return {};
}

}  // namespace durability::exchange
