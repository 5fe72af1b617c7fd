#include "state/schema/ros_schema.hpp"

#include "types/definition_text.hpp"

#include "base/strings.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

namespace durability::state {
namespace {

// "pkg/Type" for "pkg/msg/Type"
std::string short_ros_name(const std::string& type) {
    return type.substr(0, type.find('/')) + type.substr(type.rfind('/'));
}

void append_definition(std::string& schema, const std::string& type, std::string_view text) {
    if (!schema.empty()) schema += fmt::format("{:=<80}\nMSG: {}\n", "", short_ros_name(type));
    schema += text;
    if (!text.ends_with('\n')) schema += '\n';
}

std::optional<std::string> msg_element(const DescribedTypes& described,
                                       const types::TypeReference& type) {
    if (type.is_hash()) {
        const auto name = ros_type_of_dds(described.by_id.at(type.id).name);
        return name ? std::optional(short_ros_name(*name)) : std::nullopt;
    }
    const std::string_view name = plain_type_names(type.kind).msg;
    if (name.empty()) return std::nullopt;
    return type.bound == 0 ? std::string(name) : fmt::format("{}<={}", name, type.bound);
}

std::optional<std::string> msg_field_type(const DescribedTypes& described,
                                          const types::TypeReference& reference) {
    const types::TypeReference& type = described.resolved(reference);
    const bool is_array = type.kind == types::TypeKind::array && type.dimensions.size() == 1;
    if (!is_array && type.kind != types::TypeKind::sequence) return msg_element(described, type);
    const auto element = msg_element(described, described.resolved(type.parts.front()));
    if (!element) return std::nullopt;
    if (is_array) return fmt::format("{}[{}]", *element, type.dimensions.front());
    return type.bound == 0 ? *element + "[]" : fmt::format("{}[<={}]", *element, type.bound);
}

std::optional<std::string> msg_text(const DescribedTypes& described,
                                    const types::TypeDescription& type) {
    if (type.kind != types::TypeKind::structure ||
        type.extensibility == types::Extensibility::mutable_members)
        return std::nullopt;
    std::string text;
    for (const types::MemberDescription& member : described.members_of(type)) {
        const auto field = msg_field_type(described, member.type);
        if (!field || member.is_optional) return std::nullopt;
        // Some generators append an underscore to every member; a .msg file forbids that.
        std::string_view name = member.name;
        if (name.size() > 1 && name.ends_with('_')) name.remove_suffix(1);
        text += fmt::format("{} {}\n", *field, name);
    }
    return text;
}

}  // namespace

Result<std::string> ros_schema(const std::string& type, const types::FindDefinition& find) {
    std::string schema;
    std::set<std::string> written;
    // The parser asks for the type first, and then for each type that it uses.
    const auto read = types::read_definitions(type, [&](const std::string& name) {
        auto text = find(name);
        if (text && written.insert(name).second)
            append_definition(schema, name, types::normalized_definition(*text));
        return text;
    });
    if (!read) return tl::unexpected(read.error());
    return schema;
}

std::optional<std::string> ros_schema(const DescribedTypes& described) {
    std::string schema;
    for (auto id = described.order.rbegin(); id != described.order.rend(); ++id) {
        const types::TypeDescription& type = described.by_id.at(*id);
        if (type.kind == types::TypeKind::alias) continue;
        const auto name = ros_type_of_dds(type.name);
        const auto text = msg_text(described, type);
        if (!text || (!name && !schema.empty())) return std::nullopt;
        append_definition(schema, name.value_or(""), *text);
    }
    return schema;
}

types::FindDefinition definitions_in(const std::string& type, std::string_view schema) {
    constexpr std::string_view heading = "MSG: ";
    // Recorders write "pkg/Type" or "pkg/msg/Type".
    const auto key_of = [](std::string_view name) {
        const std::string trimmed(name.substr(0, name.find_last_not_of(" \r") + 1));
        return trimmed.find('/') == std::string::npos ? trimmed : short_ros_name(trimmed);
    };
    std::map<std::string, std::string> texts;
    std::string* text = &texts[key_of(type)];
    while (!schema.empty()) {
        const std::string_view line = schema.substr(0, schema.find('\n'));
        schema.remove_prefix(std::min(schema.size(), line.size() + 1));
        if (line.starts_with(heading)) {
            text = &texts[key_of(line.substr(heading.size()))];
            text->clear();
        } else if (!line.starts_with("===")) {
            text->append(line) += '\n';
        }
    }
    return [texts = std::move(texts), key_of](const std::string& name) -> Result<std::string> {
        const auto found = texts.find(key_of(name));
        if (found != texts.end()) return found->second;
        return fail(Errc::not_found, fmt::format("the imported definition lacks {}", name));
    };
}

}  // namespace durability::state
