#include "service/core/entity_ids.hpp"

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
    if (record.kind != store::RecordKind::identity || key.size() <= 2 || key[0] != 'e') return;
    if (const auto id = decode_entity(record.value); id && key[1] < side_count)
        restore(static_cast<Side>(key[1]), std::string(key.begin() + 2, key.end()), *id);
}

EntityIds::Given EntityIds::claim(Side side, const std::string& description, EntityKind kind) {
    Table& table = tables_[side];
    const auto known = table.known.find(description);
    if (known != table.known.end()) return {known->second, false};
    // Sixteen million numbers against a few thousand endpoints: there is always a free one.
    while (table.used.contains(table.next))
        table.next = table.next == max_number ? 1 : table.next + 1;
    const EntityId id{(table.next << 8U) | static_cast<std::uint32_t>(kind)};
    table.used.insert(table.next);
    table.known.emplace(description, id);
    return {id, true};
}

void EntityIds::retire(Side side, const std::string& description) {
    tables_[side].known.erase(description);
}

}  // namespace durability::service
