#include "store/recovery/record_salvage.hpp"

#include "store/log/salvage.hpp"

namespace durability::store {

void salvage_records(FileSystem& files, const std::string& path, RecordFile& records) {
    const auto file = files.open(path, OpenMode::read_only);
    RecordFile::Table table;
    if (!file || !salvage(**file, record_sink(table))) return;
    for (auto& [key, value] : table) {
        if (survives_salvage(key.first, key.second))
            std::ignore = records.set(key.first, key.second, std::move(value));
    }
}

void note_lost_records(RecordFile& records) {
    std::ignore = records.set(RecordKind::identity, {letter_of(RecordType::records_lost)}, {1});
}

bool has_lost_records(const RecordFile& records) {
    return records.table().contains({RecordKind::identity, {letter_of(RecordType::records_lost)}});
}

}  // namespace durability::store
