#include "store/recovery/fallback_records.hpp"

#include "model/publisher.hpp"
#include "store/log/salvage.hpp"
#include "store/recovery/record_salvage.hpp"

#include <algorithm>
#include <map>
#include <tuple>

namespace durability::store {
namespace {

std::map<Guid, Publisher> publishers_in(const RecordFile::Table& records) {
    std::map<Guid, Publisher> publishers;
    for (const auto& [key, value] : records) {
        const auto writer = source_of_key(RecordType::publisher, key.second);
        if (key.first != RecordKind::identity || !writer) continue;
        if (auto publisher = decode_publisher(value)) publishers[*writer] = *std::move(publisher);
    }
    return publishers;
}

// The table has the record in any case, and a failure shows in the next sync.
void save_publisher(RecordFile& records,
                    RecordType type,
                    const Guid& writer,
                    const Publisher& one) {
    std::ignore = records.set(RecordKind::identity, source_key(type, writer), encode(one));
}

Publisher without_cover(Publisher publisher) {
    if (publisher.cover_end == Publisher::CoverEnd::none)
        publisher.cover_end = Publisher::CoverEnd::replaced;
    return publisher;
}

// The service decides between an older publisher's record and one that it has made since, as after
// a repair. It has counted the frames of tf_static from zero again, so its own move up.
void merge_publishers(const RecordFile::Table& older, RecordFile& fallback) {
    std::uint64_t last_frame = 0;
    for (const auto& [writer, publisher] : publishers_in(older)) {
        for (const auto& [frame, order] : publisher.frames)
            last_frame = std::max(last_frame, order.received);
        save_publisher(fallback, RecordType::repaired, writer, without_cover(publisher));
    }
    for (auto& [writer, publisher] : publishers_in(fallback.table())) {
        for (auto& [frame, order] : publisher.frames)
            order.received += order.received == 0 ? 0 : last_frame;
        save_publisher(fallback, RecordType::publisher, writer, publisher);
    }
}

// The daemon's identity, peers, readers and launches are those of the fallback.
bool outlasts_fallback(const RecordFile::Key& key) {
    const auto type = record_type(key.first, key.second);
    return key.first == RecordKind::store || type == RecordType::adoption ||
           (survives_salvage(key.first, key.second) && type != RecordType::publisher);
}

Result<RecordFile::Table> intact_records(FileSystem& files, const std::string& path) {
    const auto file = files.open(path, OpenMode::read_only);
    RecordFile::Table table;
    const auto read = file ? salvage(**file, record_sink(table)) : tl::unexpected(file.error());
    if (!read && read.error().code != Errc::not_found) return tl::unexpected(read.error());
    return table;
}

}  // namespace

void begin_fallback_records(FileSystem& files, const std::string& path, RecordFile& fallback) {
    for (const auto& [key, value] : intact_records(files, path).value_or(RecordFile::Table{})) {
        const auto type = record_type(key.first, key.second);
        if (type == RecordType::store_id || type == RecordType::arrival_ceiling)
            std::ignore = fallback.set(key.first, key.second, value);
    }
}

Status merge_older_records(FileSystem& files, const std::string& path, RecordFile& fallback) {
    const auto older = intact_records(files, path);
    if (!older) return tl::unexpected(older.error());
    fallback.defer_to_rewrite();
    for (const auto& [key, value] : *older) {
        if (outlasts_fallback(key) && !fallback.table().contains(key))
            std::ignore = fallback.set(key.first, key.second, value);
    }
    merge_publishers(*older, fallback);
    return fallback.sync();
}

void end_crash_cover(RecordFile& records, const Guid& writer) {
    const auto record =
        records.table().find({RecordKind::identity, source_key(RecordType::publisher, writer)});
    if (record == records.table().end()) return;
    if (const auto publisher = decode_publisher(record->second))
        save_publisher(records, RecordType::publisher, writer, without_cover(*publisher));
}

}  // namespace durability::store
