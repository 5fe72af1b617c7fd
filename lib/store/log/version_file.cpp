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
constexpr std::uint32_t format_with_link = 9;
constexpr std::string_view link_suffix = ".payload";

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

std::string payload_link_of(std::string_view version) {
    return fmt::format("{}{}", version.substr(0, version.rfind('.')), link_suffix);
}

std::optional<VersionName> parse_payload_link(std::string_view name) {
    if (!name.ends_with(link_suffix)) return std::nullopt;
    name.remove_suffix(link_suffix.size());
    return parse_version_name(fmt::format("{}.version", name));
}

Buffer encode_version_front(const VersionSummary& summary,
                            const TopicDescription& description,
                            bool has_link) {
    Buffer front;
    encode_file_header({.type = FileType::version,
                        .version = has_link ? format_with_link : common_format,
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

Status VersionWriter::add(const StoredPayload& linked) {
    Buffer body;
    ByteWriter out(body);
    out.u64(linked.offset);
    out.u64(linked.left);
    out.u32(linked.crc);
    out.u32(linked.expected_crc);
    return add_frame(FrameKind::linked, body);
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
    if (auto done = reader->read_front(files); !done) return tl::unexpected(done.error());
    return reader;
}

Status VersionReader::read_front(FileSystem& files) {
    const auto size = file_->size();
    const auto front = size ? read_header(*file_) : tl::unexpected(size.error());
    if (!front) return tl::unexpected(front.error());
    if (front->verdict == HeaderVerdict::newer)
        return fail(Errc::version, fmt::format("read {}: written by a newer version", path_));
    size_ = *size;
    if (front->verdict != HeaderVerdict::good || front->header.type != FileType::version)
        return damaged(0);
    if (front->header.version >= format_with_link) {
        if (auto done = open_link(files); !done) return done;
    }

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

Status VersionReader::open_link(FileSystem& files) {
    auto link = files.open(payload_link_of(path_), OpenMode::read_only);
    // Beside a daemon, the version may just have been removed. Its file goes first.
    if (!link && link.error().code == Errc::not_found && file_->has_name())
        return fail(Errc::corrupt, link.error().text());
    const auto size = link ? (*link)->size() : tl::unexpected(link.error());
    if (!size) return tl::unexpected(size.error());
    link_ = *std::move(link);
    linked_size_ = *size;
    return {};
}

Status VersionReader::read(Buffer& piece) {
    if (linked_.left > 0) return read_linked(piece);
    const std::uint64_t at = offset_;
    const auto kind = read_frame(offset_, piece);
    if (!kind) return tl::unexpected(kind.error());
    if (*kind == FrameKind::content) return {};
    ByteReader in(piece);
    linked_ = {in.u64(), in.u64(), in.u32(), in.u32()};
    return *kind == FrameKind::linked && link_ && in.ok() ? read_linked(piece) : damaged(at);
}

Status VersionReader::read_linked(Buffer& piece) {
    piece.clear();
    const auto is_sound = linked_.read_piece(*link_, piece);
    if (!is_sound) return tl::unexpected(is_sound.error());
    if (*is_sound) return {};
    return fail(Errc::corrupt,
                fmt::format("read {}: the version is damaged", payload_link_of(path_)));
}

Status VersionReader::read_frame(std::uint64_t& offset, FrameKind kind, Buffer& body) const {
    const std::uint64_t at = offset;
    const auto found = read_frame(offset, body);
    if (!found) return tl::unexpected(found.error());
    return *found == kind ? Status{} : damaged(at);
}

Result<FrameKind> VersionReader::read_frame(std::uint64_t& offset, Buffer& body) const {
    std::array<std::uint8_t, frame_header_size> bytes{};
    if (const auto got = file_->read(offset, bytes); !got) return tl::unexpected(got.error());
    FrameHeader header;
    if (!decode_frame_header(bytes.data(), 0, header) ||
        header.payload_length > largest_version_frame ||
        offset + frame_size(header.payload_length) > size_)
        return damaged(offset);
    body.resize(header.payload_length);
    const auto got = file_->read(offset + frame_header_size, body);
    if (!got) return tl::unexpected(got.error());
    if (crc32c(body) != header.body_crc) return damaged(offset);
    offset += frame_size(header.payload_length);
    return header.kind;
}

tl::unexpected<Error> VersionReader::damaged(std::uint64_t offset) const {
    return fail(Errc::corrupt,
                fmt::format("read {}: the version is damaged at offset {}", path_, offset));
}

Status check_version(FileSystem& files, const std::string& path) {
    const auto reader = VersionReader::open(files, path);
    Status done = reader.map([](const auto& /*open*/) {});
    for (Buffer piece; done && !(*reader)->at_end();)
        done = (*reader)->read(piece);
    return done;
}

}  // namespace durability::store
