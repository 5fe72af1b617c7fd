// The complete type descriptions that are stored with a group, in an order in which they can be
// written as definitions. Pure.
#pragma once

#include "types/type_object.hpp"

#include "model/group.hpp"

#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace durability::state {

struct DescribedTypes {
    std::map<types::TypeId, types::TypeDescription> by_id;
    // Each type follows those that it uses, so the topic's type is the last.
    std::vector<types::TypeId> order;

    [[nodiscard]] const types::TypeDescription& root() const { return by_id.at(order.back()); }
    // With those of its base types in front.
    [[nodiscard]] std::vector<types::MemberDescription> members_of(
        const types::TypeDescription& structure) const;
    // What an alias stands for, through all aliases; any other reference is returned as it is.
    [[nodiscard]] const types::TypeReference& resolved(const types::TypeReference& type) const;
};

// How a primitive or string type is written; empty where the language lacks it.
struct PlainTypeNames {
    types::TypeKind kind{types::TypeKind::none};
    std::string_view idl{};
    std::string_view msg{};
};
[[nodiscard]] PlainTypeNames plain_type_names(types::TypeKind kind);

// Nothing if a description is missing or has no names, or if a name is no identifier.
[[nodiscard]] std::optional<DescribedTypes> described_types(const GroupMeta& group);

}  // namespace durability::state
