#include "state/schema/idl_schema.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>

namespace durability::state {
namespace {

class IdlWriter {
  public:
    explicit IdlWriter(const DescribedTypes& described) : described_(described) {}

    // Inside the modules that the type's name has.
    std::string definition(const types::TypeDescription& type) {
        std::string before;
        std::string after;
        std::string_view name = type.name;
        for (std::size_t end = 0; (end = name.find("::")) != std::string_view::npos;) {
            if (end > 0) before += fmt::format("module {} {{\n", name.substr(0, end));
            if (end > 0) after += "};\n";
            name.remove_prefix(end + 2);
        }
        return before + body(type, name) + after;
    }

    [[nodiscard]] bool is_complete() const { return is_complete_; }

  private:
    std::string body(const types::TypeDescription& type, std::string_view name) {
        switch (type.kind) {
            case types::TypeKind::structure:
                return structure(type, name);
            case types::TypeKind::choice:
                return choice(type, name);
            case types::TypeKind::enumeration:
                return enumeration(type, name);
            case types::TypeKind::alias:
                return fmt::format("typedef {};\n", declaration(type.related, name));
            case types::TypeKind::bitmask:
            case types::TypeKind::bitset:
                return fmt::format(
                    "typedef uint{} {};\n", std::bit_ceil(std::clamp(type.bits, 8U, 64U)), name);
            default:
                is_complete_ = false;
                return {};
        }
    }

    static std::string_view extensibility(const types::TypeDescription& type) {
        constexpr std::array names{"@final", "@appendable", "@mutable"};
        return names.at(static_cast<std::size_t>(type.extensibility));
    }

    static std::string id_of(const types::TypeDescription& type,
                             const types::MemberDescription& member) {
        const bool is_sent =
            type.extensibility == types::Extensibility::mutable_members || member.is_optional;
        return is_sent ? fmt::format("@id({}) ", member.id) : "";
    }

    std::string structure(const types::TypeDescription& type, std::string_view name) {
        std::string text = fmt::format("{} struct {} {{\n", extensibility(type), name);
        for (const types::MemberDescription& member : described_.members_of(type)) {
            text += fmt::format("  {}{}{}{};\n",
                                id_of(type, member),
                                member.is_key ? "@key " : "",
                                member.is_optional ? "@optional " : "",
                                declaration(member.type, member.name));
        }
        return text + "};\n";
    }

    std::string choice(const types::TypeDescription& type, std::string_view name) {
        std::string text = fmt::format(
            "{} union {} switch ({}) {{\n", extensibility(type), name, type_name(type.related));
        for (const types::MemberDescription& member : type.members) {
            text += " ";
            for (const std::int32_t value : member.labels)
                text += fmt::format(" case {}:", label(type.related, value));
            text += fmt::format("{} {}{};\n",
                                member.is_default ? " default:" : "",
                                id_of(type, member),
                                declaration(member.type, member.name));
        }
        return text + "};\n";
    }

    std::string label(const types::TypeReference& discriminator, std::int32_t value) {
        const types::TypeReference& type = described_.resolved(discriminator);
        if (type.kind == types::TypeKind::boolean) return value != 0 ? "TRUE" : "FALSE";
        if (!type.is_hash()) return std::to_string(value);
        const types::TypeDescription& values = described_.by_id.at(type.id);
        const auto literal =
            std::ranges::find(values.literals, value, &types::LiteralDescription::value);
        if (values.kind != types::TypeKind::enumeration || literal == values.literals.end())
            return std::to_string(value);
        // An enumerator belongs to the module around its type.
        return values.name.substr(0, values.name.find_last_of(':') + 1) + literal->name;
    }

    static std::string enumeration(const types::TypeDescription& type, std::string_view name) {
        std::string text = type.bits == 32 ? "" : fmt::format("@bit_bound({}) ", type.bits);
        text += fmt::format("enum {} {{", name);
        std::int64_t implied = 0;
        for (const types::LiteralDescription& literal : type.literals) {
            text += &literal == type.literals.data() ? "\n  " : ",\n  ";
            if (literal.value != implied) text += fmt::format("@value({}) ", literal.value);
            text += literal.name;
            implied = literal.value + 1;
        }
        return text + "\n};\n";
    }

    // "long name[2][3]"
    std::string declaration(const types::TypeReference& reference, std::string_view name) {
        const types::TypeReference* type = &described_.resolved(reference);
        std::string dimensions;
        if (type->kind == types::TypeKind::array) {
            for (const std::uint32_t count : type->dimensions)
                dimensions += fmt::format("[{}]", count);
            type = &type->parts.front();
        }
        return fmt::format("{} {}{}", type_name(*type), name, dimensions);
    }

    std::string type_name(const types::TypeReference& type) {
        if (type.is_hash()) return described_.by_id.at(type.id).name;
        const std::string bound = type.bound == 0 ? "" : fmt::format(", {}", type.bound);
        if (type.kind == types::TypeKind::sequence)
            return fmt::format("sequence<{}{} >", type_name(type.parts.front()), bound);
        if (type.kind == types::TypeKind::map) {
            return fmt::format("map<{}, {}{} >",
                               type_name(type.parts.back()),
                               type_name(type.parts.front()),
                               bound);
        }
        const std::string_view name = plain_type_names(type.kind).idl;
        if (name.empty()) is_complete_ = false;
        return type.bound == 0 ? std::string(name) : fmt::format("{}<{}>", name, type.bound);
    }

    const DescribedTypes& described_;
    bool is_complete_{true};
};

}  // namespace

std::optional<std::string> idl_schema(const DescribedTypes& described) {
    IdlWriter writer(described);
    std::string text;
    for (const types::TypeId& id : described.order)
        text += writer.definition(described.by_id.at(id));
    return writer.is_complete() ? std::optional(std::move(text)) : std::nullopt;
}

}  // namespace durability::state
