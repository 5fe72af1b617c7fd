#include "store/log/recent_file.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "store/log/folders.hpp"
#include "store/log/record_file.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

namespace durability::store {
namespace {

Buffer key_of(const RecentFile::Place& place) {
    Buffer key;
    ByteWriter writer(key);
    writer.bytes(place.group);
    writer.bytes(to_octets(place.log.writer));
    writer.u32(place.log.segment);
    writer.u32(place.salt);
    writer.u64(place.offset);
    return key;
}

}  // namespace

std::optional<RecentFile::Place> RecentFile::place_of(ByteView key) {
    ByteReader reader(key);
    Place place;
    place.group = reader.octets<16>();
    place.log.writer = guid_from_octets(reader.octets<16>());
    place.log.segment = reader.u32();
    place.salt = reader.u32();
    place.offset = reader.u64();
    if (!reader.ok() || reader.remaining() != 0) return std::nullopt;
    return place;
}

void RecentFile::open(FileSystem& files,
                      const std::string& folder,
                      std::uint64_t most,
                      bool is_kept) {
    files_ = &files;
    folder_ = folder;
    most_ = most;
    closed_ = is_kept_ = is_kept;
}

Status RecentFile::write(FileSystem& files, const Part& part) {
    File& file = *part.file;
    if (part.offset == 0) {
        // Under the old salt, the old commit frames would make a torn write look like damage.
        if (auto done = file.write(0, ByteView(part.frames).first(file_header_size)); !done)
            return done;
        if (auto done = part.new_in.empty() ? file.sync() : Status{}; !done) return done;
    }
    const std::size_t written = part.offset == 0 ? file_header_size : 0;
    if (auto done = file.write(part.offset + written, ByteView(part.frames).subspan(written));
        !done)
        return done;
    const std::uint64_t end = part.offset + part.frames.size();
    // Where octets are replaced a sync has less to write: the size of the file and the place of its
    // blocks are on the disk already.
    if (!part.new_in.empty() && end < least) {
        if (auto done = file.write(end, Buffer(least - end)); !done) return done;
    }
    if (auto done = file.sync(); !done) return done;
    if (!part.new_in.empty()) {
        if (auto done = files.sync_directory(part.new_in); !done) return done;
    }
    if (!file.has_name()) return fail(Errc::io, "recent.log was removed while in use");
    return file.write(end, part.commit);
}

bool RecentFile::is_full(std::size_t logs) const {
    // Each log is synced once in a while, so the more logs there are, the longer the while.
    constexpr std::uint64_t for_each_log = 16U << 10U;
    return closed_ || size_ >= std::min(most_, std::max(least, logs * for_each_log));
}

Status RecentFile::begin_part(Part& part) {
    if (!file_) {
        auto file = files_->open(join(folder_, layout::recent), OpenMode::create);
        if (!file) return tl::unexpected(std::move(file.error()));
        file_ = std::move(*file);
        part.new_in = folder_;
    }
    if (size_ == 0) {
        salt_ = new_salt();
        encode_file_header({.type = FileType::recent, .salt = salt_}, part.frames);
    }
    part.file = file_;
    part.offset = size_;
    return {};
}

void RecentFile::add(Part& part, const Place& place, ByteView octets) {
    encode_record(RecordKind::store, key_of(place), octets, part.frames);
}

void RecentFile::end_part(Part& part) {
    const bool is_first = size_ == 0;
    salt_frames(std::span(part.frames).subspan(is_first ? file_header_size : 0), salt_);
    size_ += part.frames.size();
    encode_commit({size_, size_}, part.commit);
    salt_frames(part.commit, salt_);
    size_ += part.commit.size();
}

void RecentFile::begin_anew() {
    size_ = 0;
    if (!closed_ || is_kept_) return;
    if (std::exchange(file_, nullptr)) std::ignore = files_->remove(join(folder_, layout::recent));
    closed_ = false;
}

}  // namespace durability::store
