#include "store/log/log_file.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <tuple>

namespace durability::store {
namespace {

// A commit frame costs 32 bytes; at most one for so many bytes of log. What is safe but not yet
// vouched for is still recovered as long as it is whole, and idle logs are vouched for completely.
constexpr std::uint64_t commit_spacing = 1024;
// The most memory that a log keeps for its next batch.
constexpr std::size_t largest_reserve = 4U << 20U;

}  // namespace

Status write_again(File& file, std::uint64_t from, std::uint64_t end) {
    constexpr std::uint64_t most = 1U << 20U;
    Buffer part;
    while (from < end) {
        part.resize(std::min(most, end - from));
        const auto got = file.read(from, part);
        if (!got) return tl::unexpected(got.error());
        if (auto done = file.write(from, ByteView(part).first(*got)); !done || *got == 0)
            return done;
        from += *got;
    }
    return {};
}

LogFile::LogFile(std::string folder, LogName name, Safety safety)
    : folder_(std::move(folder)),
      name_(name),
      path_(join(folder_, log_name(name))),
      safety_(safety) {}

void LogFile::adopt(std::uint32_t salt, std::uint64_t size, std::uint64_t covered) {
    salt_ = salt;
    written_ = size_ = safe_ = synced_ = size;
    backed_ = 0;
    covered_ = std::min(covered, size);
    exists_ = named_ = is_as_found_ = true;
}

Status LogFile::hold_tail(File& found) {
    invariant(is_as_found_, "only a file that was found has a tail of unknown durability");
    failed_ = true;
    // The file header is no frame, so it is a part of its own.
    const std::uint64_t first_frame = std::max<std::uint64_t>(covered_, file_header_size);
    std::vector<Pending> tail;
    for (const auto& [from, end] : {std::pair(covered_, first_frame), {first_frame, size_}}) {
        if (from == end) continue;
        Buffer& bytes = tail.emplace_back(Pending{from, Buffer(end - from)}).bytes;
        const auto got = found.read(from, bytes);
        if (!got) return tl::unexpected(got.error());
        if (*got != bytes.size()) return fail(Errc::io, "read " + path_, EIO);
    }
    pending_ = std::move(tail);
    pending_bytes_ = size_ - covered_;
    safe_ = synced_ = covered_;
    holds_tail_ = true;
    return {};
}

Status LogFile::sync_tail(FileSystem& files, const std::string& store_folder) {
    invariant(holds_tail_, "there is a tail to be synced");
    auto opened = files.open(path_, OpenMode::read_write);
    // Nobody can write such a file, but anybody may sync it.
    const bool is_protected =
        !opened && (opened.error().sys_errno == EACCES || opened.error().sys_errno == EPERM);
    if (is_protected) opened = files.open(path_, OpenMode::read_only);
    if (!opened) return tl::unexpected(std::move(opened.error()));
    Status done{};
    for (const Pending& part : pending_) {
        if (done && !is_protected) done = (*opened)->write(part.offset, part.bytes);
    }
    if (done) done = (*opened)->sync();
    if (done) done = files.sync_directory(store_folder);
    if (done) done = files.sync_directory(folder_);
    if (!done) return done;
    failed_ = holds_tail_ = false;
    on_synced(size_);
    return {};
}

void LogFile::adopt_synced(std::uint32_t salt, std::uint64_t size, std::uint64_t covered) {
    adopt(salt, size, covered);
    patch.reset();
    was_synced_ = true;
    failed_ = unsynced_ = is_as_found_ = holds_tail_ = false;
    pending_.clear();
    pending_bytes_ = 0;
}

void LogFile::go_on_in(const std::string& folder, Safety safety) {
    folder_ = folder;
    path_ = join(folder_, log_name(name_));
    safety_ = safety;
    file.reset();
    if (exists_) adopt_synced(salt_, size_, covered_);
}

void LogFile::adopt_written(std::uint32_t salt, std::uint64_t front, Buffer content) {
    salt_ = salt;
    front_ = front;
    written_ = size_ = front + content.size();
    exists_ = unsynced_ = true;
    if (safety_ == Safety::synced) {
        pending_bytes_ = content.size();
        if (!content.empty()) pending_.push_back({front, std::move(content)});
        return;
    }
    safe_ = size_;
    unsynced_ = safety_ == Safety::none;
}

Buffer& LogFile::batch() {
    // What was written is kept until it is safe, so each batch begins with a buffer of its own.
    // Busy writers fill the next one much as the last.
    if (batch_.capacity() == 0) batch_.reserve(last_batch_);
    if (batch_.empty() && safety_ != Safety::none && safe_ >= covered_ + commit_spacing &&
        !failed_) {
        encode_commit({size_, safe_}, batch_);
        covered_ = safe_;
    }
    return batch_;
}

bool LogFile::add_commit_frame() {
    // A commit frame by itself needs no other to vouch for it.
    const std::uint64_t vouched = safety_ == Safety::none ? durable() : safe_;
    if (failed_ || patch || !batch_.empty() || vouched <= covered_ + commit_frame_size)
        return false;
    encode_commit({size_, vouched}, batch_);
    covered_ = vouched;
    return true;
}

Status LogFile::write_batch() {
    if (batch_.empty()) return {};
    salt_frames(batch_, salt_);
    last_batch_ = batch_.size() > largest_reserve ? 0 : batch_.size();
    const std::uint64_t offset = size_;
    size_ += batch_.size();
    Status done{};
    if (!failed_) {
        if (!file) done = fail(Errc::internal, "write " + path_ + ": not open");
        // Nothing vouches for the last commit frame: a hole in its place would be damage once there
        // is something behind it.
        if (done && is_as_found_ && written_ <= covered_ + commit_frame_size)
            done = write_again(*file, covered_, written_);
        if (done) done = file->write(offset, batch_);
        is_as_found_ = is_as_found_ && !done;
        if (done) {
            written_ = size_;
            unsynced_ = unsynced_ || safety_ != Safety::written;
        } else {
            // Half a frame must not stay: what follows it later would not be found. When cutting
            // fails too, the next start sees a torn tail, and nothing is appended here before.
            if (file) std::ignore = file->truncate(written_);
            failed_ = true;
        }
    }
    const bool keep = failed_ || safety_ == Safety::synced;
    if (keep) {
        pending_bytes_ += batch_.size();
        pending_.push_back({offset, std::exchange(batch_, Buffer{})});
    } else {
        safe_ = written_;
        batch_.clear();
        if (batch_.capacity() > largest_reserve) batch_ = Buffer{};
    }
    return done;
}

void LogFile::on_synced(std::uint64_t length) {
    assert(length <= written_);
    was_synced_ = true;
    if (length == written_) unsynced_ = false;
    safe_ = std::max(safe_, length);
    synced_ = std::max(synced_, length);
    const auto first_kept = std::find_if(
        pending_.begin(), pending_.end(), [this](const Pending& p) { return p.offset >= safe_; });
    for (auto at = pending_.begin(); at != first_kept; ++at)
        pending_bytes_ -= at->bytes.size();
    pending_.erase(pending_.begin(), first_kept);
}

void LogFile::on_backed(std::uint64_t length) {
    assert(length <= written_);
    backed_ = std::max(backed_, length);
}

std::span<const LogFile::Pending> LogFile::unbacked() const {
    const auto first = std::ranges::lower_bound(pending_, backed_, {}, &Pending::offset);
    assert(first == pending_.end() || first->offset == std::max(pending_begin(), backed_));
    return std::span(pending_).subspan(static_cast<std::size_t>(first - pending_.begin()));
}

Result<std::size_t> LogFile::read(std::uint64_t offset, std::span<std::uint8_t> out) {
    // A failed log is read from the file only as far as that is known to be good.
    const std::uint64_t in_file = failed_ ? safe_ : written_;
    if (offset < in_file || pending_.empty()) {
        if (!file) return fail(Errc::internal, "read " + path_ + ": not open");
        const std::uint64_t left = offset < in_file ? in_file - offset : 0;
        return file->read(offset, out.first(std::min<std::uint64_t>(out.size(), left)));
    }
    std::size_t done = 0;
    for (const Pending& part : pending_) {
        const std::uint64_t at = offset + done;
        if (at < part.offset || at >= part.offset + part.bytes.size()) continue;
        const ByteView rest = ByteView(part.bytes).subspan(at - part.offset);
        const std::size_t count = std::min(out.size() - done, rest.size());
        std::copy_n(rest.data(), count, out.data() + done);
        done += count;
    }
    return done;
}

void LogFile::give_up_pending() {
    // Cutting is a courtesy: frames that stay are recognised by their arrival number at the next
    // start.
    if (file && written_ != safe_) std::ignore = file->truncate(safe_);
    front_ = std::min(front_, safe_);
    written_ = size_ = safe_;
    backed_ = 0;
    pending_.clear();
    pending_bytes_ = 0;
    failed_ = unsynced_ = holds_tail_ = false;
}

}  // namespace durability::store
