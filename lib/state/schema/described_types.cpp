#include "state/schema/described_types.hpp"

#include "types/topic_keys.hpp"

#include <algorithm>
#include <array>

namespace durability::state {
namespace {

constexpr std::size_t deepest_nesting = 64;

// Names come from the network, and become part of a definition.
bool is_scoped_name(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '_' || c == ':';
    });
}

bool has_plain_names(const types::TypeDescription& type) {
    const auto is_named = [](const auto& part) { return is_scoped_name(part.name); };
    return is_named(type) && std::ranges::all_of(type.members, is_named) &&
           (type.kind != types::TypeKind::enumeration ||
            std::ranges::all_of(type.literals, is_named));
}

bool collect_types(const types::TypeLibrary& library,
                   const types::TypeId& id,
                   std::size_t depth,
                   DescribedTypes& found) {
    if (found.by_id.contains(id)) return true;
    const Buffer* const object = library.find(id);
    if (object == nullptr || depth > deepest_nesting) return false;
    auto type = types::decode_type_object(*object);
    if (!type || !has_plain_names(*type)) return false;
    for (const types::TypeId& used : types::references_of(*type)) {
        if (!collect_types(library, used, depth + 1, found)) return false;
    }
    found.by_id.emplace(id, std::move(*type));
    found.order.push_back(id);
    return true;
}

}  // namespace

PlainTypeNames plain_type_names(types::TypeKind kind) {
    using types::TypeKind;
    static constexpr auto all = std::to_array<PlainTypeNames>({
        {TypeKind::boolean, "boolean", "bool"},
        {TypeKind::byte, "octet", "uint8"},
        {TypeKind::int8, "int8", "int8"},
        {TypeKind::uint8, "uint8", "uint8"},
        {TypeKind::int16, "short", "int16"},
        {TypeKind::uint16, "unsigned short", "uint16"},
        {TypeKind::int32, "long", "int32"},
        {TypeKind::uint32, "unsigned long", "uint32"},
        {TypeKind::int64, "long long", "int64"},
        {TypeKind::uint64, "unsigned long long", "uint64"},
        {TypeKind::float32, "float", "float32"},
        {TypeKind::float64, "double", "float64"},
        {TypeKind::float128, "long double", ""},
        {TypeKind::char8, "char", "char"},
        {TypeKind::char16, "wchar", ""},
        {TypeKind::string8, "string", "string"},
        {TypeKind::string16, "wstring", "wstring"},
    });
    const auto* const found = std::ranges::find(all, kind, &PlainTypeNames::kind);
    return found == all.end() ? PlainTypeNames{} : *found;
}

const types::TypeReference& DescribedTypes::resolved(const types::TypeReference& type) const {
    if (!type.is_hash()) return type;
    const types::TypeDescription& target = by_id.at(type.id);
    return target.kind == types::TypeKind::alias ? resolved(target.related) : type;
}

std::vector<types::MemberDescription> DescribedTypes::members_of(
    const types::TypeDescription& structure) const {
    std::vector<types::MemberDescription> members;
    if (const auto& base = resolved(structure.related); base.is_hash())
        members = members_of(by_id.at(base.id));
    members.insert(members.end(), structure.members.begin(), structure.members.end());
    return members;
}

std::optional<DescribedTypes> described_types(const GroupMeta& group) {
    const auto id = types::described_type(group);
    DescribedTypes found;
    if (!id || !collect_types(types::library_of(group), *id, 0, found)) return std::nullopt;
    return found;
}

}  // namespace durability::state
