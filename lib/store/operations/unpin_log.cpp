#include "store/operations/unpin_log.hpp"

namespace durability::store {
namespace {

constexpr std::size_t most_unpinned = 2 * most_pins;
static_assert(most_unpinned * pin_id_digits <= max_record_value);

std::string pin_id_of(const StoredVersion& version) {
    return pin_id(version.topic, to_hex(version.summary.digest));
}

}  // namespace

std::vector<std::string> UnpinLog::unpinned() const {
    std::vector<std::string> ids;
    const auto record =
        records_.table().find({RecordKind::store, Buffer{letter_of(RecordType::unpinned)}});
    if (record == records_.table().end()) return ids;
    const std::string all(record->second.begin(), record->second.end());
    for (std::size_t at = 0; at + pin_id_digits <= all.size(); at += pin_id_digits)
        ids.push_back(all.substr(at, pin_id_digits));
    return ids;
}

void UnpinLog::note_change(const StoredVersion& version, Out& out) {
    if (version.is_damaged) return;
    const std::vector<std::string> before = unpinned();
    std::vector<std::string> ids = before;
    const std::string id = pin_id_of(version);
    std::erase(ids, id);
    if (!versions_.has_pin(version.topic, version.summary.digest)) ids.push_back(id);
    if (ids.size() > most_unpinned) ids.erase(ids.begin());
    if (ids == before) return;
    Buffer value;
    for (const std::string& one : ids)
        value.insert(value.end(), one.begin(), one.end());
    committer_.save_record(
        {0, RecordKind::store, Buffer{letter_of(RecordType::unpinned)}, std::move(value), true},
        out);
}

FeedPins UnpinLog::feed() const {
    FeedPins pins{{}, unpinned()};
    for (const auto& [topic, versions] : versions_.all()) {
        for (const StoredVersion& version : versions) {
            if (!version.is_readable_pin()) continue;
            pins.pinned.push_back(
                {version.topic, version.name.number, pin_id_of(version), version.stood()});
            // The file's name counts, even if the stored list of unpins still has the pin.
            std::erase(pins.unpinned, pins.pinned.back().id);
        }
    }
    return pins;
}

}  // namespace durability::store
