#include "service/core/entity_ids.hpp"

#include "base/byte_writer.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

constexpr std::uint32_t number_of(EntityId id) {
    return id.value >> 8U;
}
constexpr std::uint32_t max_number = 0x00ffffffU;

}  // namespace

void EntityIds::restore(Side side, const std::string& description, EntityId id) {
    Table& table = tables_[side];
    table.known[description] = id;
    table.used.insert(number_of(id));
}

void EntityIds::restore(const store::Record& record) {
    const Buffer& key = record.key;  // see entity_key()
    if (record.kind != store::RecordKind::identity || key.size() < 2 || key[1] >= side_count)
        return;
    const auto side = static_cast<Side>(key[1]);
    const auto id = decode_entity(record.value);
    if (!id) return;
    if (has_type(record, store::RecordType::entity)) {
        restore(side, std::string(key.begin() + 2, key.end()), *id);
    } else if (has_type(record, store::RecordType::next_entity)) {
        tables_[side].next = std::max(number_of(*id), first_number);
    } else if (key == retracted_key(side, *id)) {
        tables_[side].retracted.insert(*id);
        tables_[side].used.insert(number_of(*id));
    }
}

EntityIds::Given EntityIds::claim(Side side, const std::string& description, EntityKind kind) {
    Table& table = tables_[side];
    const auto known = table.known.find(description);
    if (known != table.known.end()) return {known->second, false};
    // Sixteen million numbers against a few thousand endpoints: there is always a free one.
    std::uint32_t number = 0;
    do {
        number =
            std::exchange(table.next, table.next == max_number ? first_number : table.next + 1);
    } while (!table.used.insert(number).second);
    const EntityId id{(number << 8U) | static_cast<std::uint32_t>(kind)};
    table.known.emplace(description, id);
    return {id, true};
}

void EntityIds::retire(Side side, const std::string& description) {
    tables_[side].known.erase(description);
}

bool EntityIds::retract(Side side, EntityId id) {
    Table& table = tables_[side];
    if (!table.retracted.insert(id).second) return false;
    table.newly_retracted.push_back(id);
    // The id may be of an earlier run, and have been given out after the last next_id_record().
    if (number_of(id) >= table.next && number_of(id) < max_number) table.next = number_of(id) + 1;
    return true;
}

std::vector<EntityId> EntityIds::take_retracted(Side side) {
    return std::exchange(tables_[side].newly_retracted, {});
}

Buffer EntityIds::retracted_key(Side side, EntityId id) {
    Buffer key{letter_of(store::RecordType::retracted_entity), static_cast<std::uint8_t>(side)};
    ByteWriter(key).u32(id.value);
    return key;
}

store::SaveRecord EntityIds::next_id_record(Side side, std::uint64_t ticket) const {
    return {ticket,
            store::RecordKind::identity,
            {letter_of(store::RecordType::next_entity), static_cast<std::uint8_t>(side)},
            encode(EntityId{tables_[side].next << 8U}),
            false};
}

}  // namespace durability::service
