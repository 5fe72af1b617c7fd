#include "store/log/version_file.hpp"

#include "base/byte_strings.hpp"
#include "base/crc32c.hpp"
#include "base/strings.hpp"
#include "store/log/log_scan.hpp"

#include <fmt/format.h>

#include <utility>

namespace durability::store {
namespace {

constexpr std::uint64_t version_end_size = frame_size(16);
// A description that a get can carry.
constexpr std::uint32_t largest_version_frame = 16U << 20U;
constexpr std::uint32_t version_of_crash_flag = 1;

}  // namespace

TopicHash hash_of_topic(std::string_view topic) {
    return md5(bytes_of(topic));
}

std::string version_file_name(const VersionName& name) {
    return fmt::format(
        "{}-{}.{}", to_hex(name.topic), name.number, name.is_pinned ? "pinned" : "version");
}

std::optional<VersionName> parse_version_name(std::string_view name) {
    constexpr std::size_t digits = 32;
    constexpr std::uint64_t greatest = std::uint64_t{1} << 53U;  // exact in JSON
    const auto topic = parse_group_folder(name.substr(0, digits));
    if (!topic || name.size() <= digits) return std::nullopt;
    const std::string_view number = split(name.substr(digits + 1), ".").front();
    const VersionName parsed{
        *topic, parse_integer<std::uint64_t>(number).value_or(0), name.ends_with(".pinned")};
    if (parsed.number == 0 || parsed.number > greatest || version_file_name(parsed) != name)
        return std::nullopt;
    return parsed;
}

bool is_unfinished_version(std::string_view name) {
    return name.ends_with(layout::temporary_suffix) &&
           parse_version_name(name.substr(0, name.size() - layout::temporary_suffix.size()));
}

Buffer encode_version_front(const VersionSummary& summary, const TopicDescription& description) {
    Buffer front;
    encode_file_header({.type = FileType::version,
                        .compatible_flags = summary.is_of_crash ? version_of_crash_flag : 0,
                        .incompatible_flags = description.is_protected() ? protected_flag : 0,
                        .group = hash_of_topic(description.topic)},
                       front);
    Buffer body;
    ByteWriter out(body);
    out.i64(summary.written.time_since_epoch().count());
    out.u64(summary.saved_in);
    out.i64(summary.saved.time_since_epoch().count());
    out.bytes(summary.digest);
    out.bytes(summary.put.octets);
    out.bytes(summary.put_digest);
    out.u32(static_cast<std::uint32_t>(summary.sources.size()));
    for (const std::string& source : summary.sources)
        write_sized_text(out, source);
    out.i64(summary.lifetime.count());
    encode_frame(FrameKind::version, 0, body, front);
    body.clear();
    encode_description(description, body);
    encode_frame(FrameKind::content, 0, body, front);
    return front;
}

Result<VersionWriter> VersionWriter::create(FileSystem& files,
                                            const std::string& path,
                                            ByteView front) {
    auto file = files.open(path, OpenMode::create);
    if (!file) return tl::unexpected(file.error());
    VersionWriter writer;
    writer.file_ = *std::move(file);
    writer.size_ = front.size();
    if (auto done = writer.replace_front(front); !done) return tl::unexpected(done.error());
    return writer;
}

Status VersionWriter::add(ByteView piece) {
    return add_frame(FrameKind::content, piece);
}

Status VersionWriter::replace_front(ByteView front) {
    return file_->write(0, front);
}

Status VersionWriter::end(const Revision& revision) {
    Buffer body;
    ByteWriter out(body);
    out.u64(revision.newest);
    out.u64(revision.samples);
    Status done = add_frame(FrameKind::checkpoint_end, body);
    file_.reset();
    return done;
}

Status VersionWriter::copy_piece(ContentStream& content) {
    if (content.at_end()) return end(content.description().revision);
    Buffer piece;
    const Status done = content.read(piece);
    return done ? add(piece) : done;
}

Status VersionWriter::add_frame(FrameKind kind, ByteView body) {
    Buffer frame;
    encode_frame(kind, 0, body, frame);
    return file_->write(std::exchange(size_, size_ + frame.size()), frame);
}

Result<std::shared_ptr<VersionReader>> VersionReader::open(FileSystem& files,
                                                           const std::string& path) {
    auto file = files.open(path, OpenMode::read_only);
    if (!file) return tl::unexpected(file.error());
    auto reader = std::make_shared<VersionReader>();
    reader->path_ = path;
    reader->file_ = *std::move(file);
    if (auto done = reader->read_front(); !done) return tl::unexpected(done.error());
    return reader;
}

Status VersionReader::read_front() {
    const auto size = file_->size();
    const auto front = size ? read_header(*file_) : tl::unexpected(size.error());
    if (!front) return tl::unexpected(front.error());
    if (front->verdict == HeaderVerdict::newer)
        return fail(Errc::version, fmt::format("read {}: written by a newer version", path_));
    size_ = *size;
    if (front->verdict != HeaderVerdict::good || front->header.type != FileType::version)
        return damaged(0);

    Buffer body;
    if (auto done = read_frame(offset_, FrameKind::version, body); !done) return done;
    ByteReader in(body);
    summary_ = {WallTime{Duration{in.i64()}},
                in.u64(),
                WallTime{Duration{in.i64()}},
                in.octets<16>(),
                {in.octets<12>()},
                in.octets<16>()};
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left)
        summary_.sources.push_back(read_sized_text(in));
    if (in.remaining() >= sizeof(std::int64_t)) summary_.lifetime = Duration{in.i64()};
    if (!in.ok()) return damaged(file_header_size);
    summary_.is_of_crash = (front->header.compatible_flags & version_of_crash_flag) != 0;

    const std::uint64_t description_at = offset_;
    if (auto done = read_frame(offset_, FrameKind::content, body); !done) return done;
    auto description = decode_description(body);
    if (!description || hash_of_topic(description->topic) != front->header.group)
        return damaged(description_at);
    description_ = *std::move(description);

    content_end_ = size_ - version_end_size;
    std::uint64_t end = content_end_;
    return end < offset_ ? damaged(offset_) : read_frame(end, FrameKind::checkpoint_end, body);
}

Status VersionReader::read(Buffer& piece) {
    return read_frame(offset_, FrameKind::content, piece);
}

Status VersionReader::read_frame(std::uint64_t& offset, FrameKind kind, Buffer& body) const {
    std::array<std::uint8_t, frame_header_size> bytes{};
    if (const auto got = file_->read(offset, bytes); !got) return tl::unexpected(got.error());
    FrameHeader header;
    if (!decode_frame_header(bytes.data(), 0, header) || header.kind != kind ||
        header.payload_length > largest_version_frame ||
        offset + frame_size(header.payload_length) > size_)
        return damaged(offset);
    body.resize(header.payload_length);
    const auto got = file_->read(offset + frame_header_size, body);
    if (!got) return tl::unexpected(got.error());
    if (crc32c(body) != header.body_crc) return damaged(offset);
    offset += frame_size(header.payload_length);
    return {};
}

tl::unexpected<Error> VersionReader::damaged(std::uint64_t offset) const {
    return fail(Errc::corrupt,
                fmt::format("read {}: the version is damaged at offset {}", path_, offset));
}

}  // namespace durability::store
