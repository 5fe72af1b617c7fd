#include "store/log/record_file.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "store/log/folders.hpp"
#include "store/log/log_file.hpp"

#include <span>
#include <tuple>
#include <utility>

namespace durability::store {
namespace {

constexpr std::uint64_t rewrite_floor = 256U << 10U;
// Identity, addresses, what readers have had: small things. The bound keeps a damaged length from
// costing memory.
constexpr std::uint64_t max_record_body = 1U << 20U;

std::uint64_t size_of(const RecordFile::Key& key, const Buffer& value) {
    return frame_size(8 + key.second.size() + value.size());
}

bool is_announced_id(const RecordFile::Key& key) {
    const auto type = record_type(key.first, key.second);
    return type == RecordType::participant || type == RecordType::entity;
}

}  // namespace

OnFrame record_sink(RecordFile::Table& table) {
    return [&table](std::uint64_t, const FrameHeader& header, ByteView body) {
        const auto entry = decode_record(header, body);
        if (!entry) return header.kind == FrameKind::commit;
        table.erase({entry->kind, entry->key});
        if (header.kind == FrameKind::record) table[{entry->kind, entry->key}] = entry->value;
        return true;
    };
}

void encode_record(RecordKind kind, ByteView key, std::optional<ByteView> value, Buffer& out) {
    Buffer body;
    ByteWriter writer(body);
    writer.u8(static_cast<std::uint8_t>(kind));
    writer.zeros(3);
    writer.u32(static_cast<std::uint32_t>(key.size()));
    writer.bytes(key);
    if (value) writer.bytes(*value);
    encode_frame(value ? FrameKind::record : FrameKind::record_erased, 0, body, out);
}

std::optional<Record> decode_record(const FrameHeader& header, ByteView body) {
    if (header.kind != FrameKind::record && header.kind != FrameKind::record_erased)
        return std::nullopt;
    ByteReader in(body);
    const auto kind = static_cast<RecordKind>(in.u8());
    in.skip(3);
    const ByteView key = in.take(in.u32());
    const ByteView value = in.rest();
    if (!in.ok()) return std::nullopt;
    return Record{kind, Buffer(key.begin(), key.end()), Buffer(value.begin(), value.end())};
}

Result<ScanResult> RecordFile::open(FileSystem& files, const std::string& folder) {
    files_ = &files;
    folder_ = folder;
    broken_ = true;
    Table table;
    auto scan = scan_path(files, path(), record_sink(table));
    if (!scan) return scan;
    // The file gets its name only when it is complete.
    if (scan->verdict == TailVerdict::torn && !scan->header_read)
        scan->verdict = TailVerdict::damaged;
    const bool is_torn = scan->verdict == TailVerdict::torn;
    if (!is_torn && scan->verdict != TailVerdict::clean) return scan;
    table_ = std::move(table);
    for (const auto& [key, value] : table_)
        live_ += size_of(key, value);
    salt_ = scan->header.salt;
    size_ = scan->good_end;
    // A file of an older format does not grow any more, and neither does one that takes no writes.
    if (scan->header.version < common_format || salt_ == 0) return scan;
    file_ = files.open(path(), OpenMode::read_write).value_or(nullptr);
    if (!file_ || (is_torn && !file_->truncate(size_))) return scan;
    // What is read may lie in the page cache only, and others will rely on it.
    broken_ = !write_again(*file_, scan->covered, size_) || !file_->sync();
    if (size_ > scan->covered + commit_frame_size) on_synced(size_);
    return scan;
}

void RecordFile::guard_identity(std::string marker) {
    marker_ = std::move(marker);
    has_marker_ = files_->open(marker_, OpenMode::read_only).has_value();
    if (!has_marker_) return;
    for (const auto& [key, value] : table_) {
        if (record_type(key.first, key.second) == RecordType::participant)
            std::ignore = set(key.first, key.second, {});
    }
    if (!broken_) remove_marker();
}

void RecordFile::create_marker() {
    if (!has_marker_ && !marker_.empty())
        has_marker_ = files_->open(marker_, OpenMode::create).has_value();
}

void RecordFile::remove_marker() {
    if (has_marker_) has_marker_ = !files_->remove(marker_);
}

void RecordFile::on_synced(std::uint64_t size) {
    dirty_ = dirty_ && size != size_;
    if (broken_) return;
    Buffer frame;
    encode_commit({size_, size}, frame);
    salt_frames(frame, salt_);
    if (file_->write(size_, frame)) {
        size_ += frame.size();
    } else {
        broken_ = !file_->truncate(size_);
    }
}

Status RecordFile::set(RecordKind kind, Buffer key, Buffer value) {
    // What is longer would be taken for damage when it is read again.
    if (8 + key.size() + value.size() > max_record_body || value.size() > max_record_value) {
        return fail(Errc::invalid_argument,
                    "record of " + std::to_string(value.size()) +
                        " octets: " + std::to_string(max_record_value) + " are possible");
    }
    Key name{kind, std::move(key)};
    const auto at = table_.find(name);
    if (at != table_.end() && at->second == value) return {};
    if (at != table_.end()) live_ -= size_of(name, at->second);
    live_ += size_of(name, value);
    Buffer frame;
    encode_record(kind, name.second, ByteView(value), frame);
    const bool is_id = is_announced_id(name);
    table_.insert_or_assign(std::move(name), std::move(value));
    Status written = write(std::move(frame));
    if (broken_ && is_id) create_marker();
    return written;
}

Status RecordFile::erase(RecordKind kind, const Buffer& key) {
    const Key name{kind, key};
    const auto at = table_.find(name);
    if (at == table_.end()) return {};
    live_ -= size_of(name, at->second);
    Buffer frame;
    encode_record(kind, key, std::nullopt, frame);
    table_.erase(at);
    return write(std::move(frame));
}

Status RecordFile::write(Buffer frame) {
    if (rewriting_) since_.insert(since_.end(), frame.begin(), frame.end());
    if (broken_) return {};
    salt_frames(frame, salt_);
    auto done = file_->write(size_, frame);
    if (!done) {
        std::ignore = file_->truncate(size_);
        broken_ = true;
        return done;
    }
    size_ += frame.size();
    dirty_ = true;
    return {};
}

bool RecordFile::rewrite_due() const {
    return !held_ && !rewriting_ && (broken_ || size_ > 4 * live_ + rewrite_floor);
}

Buffer RecordFile::begin_rewrite() {
    rewriting_ = true;
    since_.clear();
    new_salt_ = new_salt();
    Buffer content;
    encode_file_header({.type = FileType::records, .salt = new_salt_}, content);
    for (const auto& [key, value] : table_)
        encode_record(key.first, key.second, ByteView(value), content);
    encode_commit({content.size(), content.size()}, content);
    salt_frames(std::span(content).subspan(file_header_size), new_salt_);
    new_size_ = content.size();
    return content;
}

void RecordFile::end_rewrite(const Status& outcome) {
    held_ = !outcome;
    std::ignore = adopt_rewrite(outcome);  // else the next job rewrites the file again
}

Status RecordFile::adopt_rewrite(const Status& outcome) {
    rewriting_ = false;
    // Whether the old file or the new one has the name now: neither is to be appended to.
    broken_ = true;
    if (!outcome) return outcome;
    auto file = files_->open(path(), OpenMode::read_write);
    if (!file) return tl::unexpected(std::move(file.error()));
    dirty_ = !since_.empty();
    salt_frames(since_, new_salt_);
    if (auto done = dirty_ ? (*file)->write(new_size_, since_) : Status{}; !done) return done;
    file_ = std::move(*file);
    salt_ = new_salt_;
    size_ = new_size_ + since_.size();
    broken_ = held_ = false;
    remove_marker();
    return {};
}

Status RecordFile::rewrite() {
    return adopt_rewrite(replace_file(*files_, folder_, layout::records, begin_rewrite(), true));
}

Status RecordFile::sync() {
    if (broken_ || (dirty_ && !file_->sync())) return rewrite();
    if (dirty_) on_synced(size_);
    return {};
}

}  // namespace durability::store
