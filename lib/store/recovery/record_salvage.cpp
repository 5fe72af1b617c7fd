#include "store/recovery/record_salvage.hpp"

#include "store/log/salvage.hpp"

namespace durability::store {

bool stands_alone(const RecordFile::Key& key) {
    if (key.second.empty()) return false;
    if (key.first == RecordKind::store) return key.second == Buffer{'i'};
    // Publishers in their three forms, their scopes, IPv6 parts and marks, losses, and the fleet's
    // topics and backup.
    constexpr std::string_view about_samples = "PQnS6IDMLFB";
    return key.first == RecordKind::identity &&
           about_samples.find(static_cast<char>(key.second.front())) != std::string_view::npos;
}

void salvage_records(FileSystem& files, const std::string& path, RecordFile& records) {
    const auto file = files.open(path, OpenMode::read_only);
    RecordFile::Table table;
    if (!file || !salvage(**file, record_sink(table))) return;
    for (auto& [key, value] : table) {
        if (stands_alone(key)) std::ignore = records.set(key.first, key.second, std::move(value));
    }
}

void note_lost_records(RecordFile& records) {
    std::ignore = records.set(RecordKind::identity, {records_lost_key}, {1});
}

bool has_lost_records(const RecordFile& records) {
    return records.table().contains({RecordKind::identity, {records_lost_key}});
}

}  // namespace durability::store
