#include "types/message_definition.hpp"

#include "types/definition_text.hpp"

#include "base/md5.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::types {

namespace {

// Far above what packages have.
constexpr std::size_t max_definitions = 1'000;
constexpr std::size_t max_fields = 10'000;
constexpr std::string_view blanks = " \t";

constexpr auto field_types = std::to_array<std::pair<std::string_view, TypeKind>>({
    {"bool", TypeKind::boolean},
    {"byte", TypeKind::byte},
    {"char", TypeKind::uint8},
    {"int8", TypeKind::int8},
    {"uint8", TypeKind::uint8},
    {"int16", TypeKind::int16},
    {"uint16", TypeKind::uint16},
    {"int32", TypeKind::int32},
    {"uint32", TypeKind::uint32},
    {"int64", TypeKind::int64},
    {"uint64", TypeKind::uint64},
    {"float32", TypeKind::float32},
    {"float64", TypeKind::float64},
    {"string", TypeKind::string8},
    {"wstring", TypeKind::string16},
});

// The first word of a line, which loses it.
std::string_view take_word(std::string_view& line) {
    const std::string_view word = line.substr(0, line.find_first_of(blanks));
    line = trimmed(line.substr(word.size()));
    return word;
}

bool is_name(std::string_view text) {
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    return !text.empty() && is_letter(text.front()) && std::ranges::all_of(text, [&](char c) {
        return is_letter(c) || (c >= '0' && c <= '9') || c == '_';
    });
}

std::optional<std::uint32_t> positive(std::string_view digits) {
    const auto number = parse_integer<std::uint32_t>(digits);
    return number == 0U ? std::nullopt : number;
}

// One definition, line by line.
class DefinitionReader {
  public:
    explicit DefinitionReader(const std::string& type)
        : type_(type), package_(type.substr(0, type.find('/'))) {
        description_.kind = TypeKind::structure;
        description_.extensibility = Extensibility::closed;
    }

    Status read(std::string_view text) {
        while (!text.empty()) {
            ++line_;
            const std::string_view line = text.substr(0, text.find('\n'));
            text.remove_prefix(std::min(text.size(), line.size() + 1));
            if (auto done = read_line(trimmed(line.substr(0, line.find('#')))); !done) return done;
        }
        if (description_.members.empty())
            add(std::string(empty_message_member), plain(TypeKind::uint8), false);
        return {};
    }

    // Names of the messages it is made of.
    std::vector<std::string> uses;
    [[nodiscard]] TypeDescription take() { return std::move(description_); }

  private:
    Status read_line(std::string_view line) {
        constexpr std::string_view optional = "@optional";
        if (line.starts_with(optional)) {
            is_optional_ = true;
            line = trimmed(line.substr(optional.size()));
        }
        if (line.empty()) return {};
        const std::string_view type = take_word(line);
        if (line.find('=') != std::string_view::npos) return {};  // a constant
        const std::string_view name = take_word(line);
        if (!is_name(name)) return wrong(name, "a name of a field was expected");
        auto reference = field_type(type);
        if (!reference) return wrong(type, "a type was expected");
        if (description_.members.size() >= max_fields)
            return fail(Errc::resource_limit, fmt::format("{} has too many fields", type_));
        add(std::string(name), std::move(*reference), std::exchange(is_optional_, false));
        return {};
    }

    tl::unexpected<Error> wrong(std::string_view text, std::string_view expected) const {
        return fail(
            Errc::invalid_argument,
            fmt::format("{}, line {}: {} at '{}'", type_, line_, expected, printable(text)));
    }

    void add(std::string name, TypeReference type, bool is_optional) {
        MemberDescription member;
        member.id = static_cast<std::uint32_t>(description_.members.size());
        member.name = std::move(name);
        member.type = std::move(type);
        member.is_optional = is_optional;
        description_.members.push_back(std::move(member));
    }

    static TypeReference plain(TypeKind kind) {
        TypeReference reference;
        reference.kind = kind;
        return reference;
    }

    // "float64[36]", "string<=10[]", "geometry_msgs/Point[<=4]"
    std::optional<TypeReference> field_type(std::string_view text) {
        if (!text.ends_with(']')) return element_type(text);
        const std::size_t open = text.rfind('[');
        if (open == std::string_view::npos) return std::nullopt;
        std::string_view size = text.substr(open + 1, text.size() - open - 2);
        auto element = element_type(text.substr(0, open));
        if (!element) return std::nullopt;
        const bool has_size = !size.empty();
        const bool is_array = has_size && !size.starts_with("<=");
        TypeReference collection = plain(is_array ? TypeKind::array : TypeKind::sequence);
        if (has_size && !is_array) size.remove_prefix(2);
        const auto number = positive(size);
        if (has_size && !number) return std::nullopt;
        if (is_array) {
            collection.dimensions = {*number};
        } else {
            collection.bound = number.value_or(0);
        }
        collection.parts.push_back(std::move(*element));
        return collection;
    }

    std::optional<TypeReference> element_type(std::string_view text) {
        const std::size_t bound = text.find("<=");
        const std::string_view name = text.substr(0, bound);
        for (const auto& [known, kind] : field_types) {
            if (name != known) continue;
            TypeReference reference = plain(kind);
            if (bound == std::string_view::npos) return reference;
            const bool is_text = kind == TypeKind::string8 || kind == TypeKind::string16;
            const auto number = positive(text.substr(bound + 2));
            if (!is_text || !number) return std::nullopt;
            reference.bound = *number;
            return reference;
        }
        return message_type(text);
    }

    // Without a package it is of the same one.
    std::optional<TypeReference> message_type(std::string_view text) {
        const std::size_t slash = text.find('/');
        const bool is_full = slash != std::string_view::npos;
        const std::string_view package = is_full ? text.substr(0, slash) : package_;
        const std::string_view name = is_full ? text.substr(slash + 1) : text;
        if (!is_name(package) || !is_name(name)) return std::nullopt;
        uses.push_back(fmt::format("{}/msg/{}", package, name));
        TypeReference reference = plain(TypeKind::complete_hash);
        reference.id = id_of_definition(uses.back());
        return reference;
    }

    const std::string& type_;
    std::string package_;
    TypeDescription description_;
    std::size_t line_{0};
    bool is_optional_{false};
};

// "Header" alone may mean the one that everybody uses.
Result<std::string> find_text(const std::string& type, const FindDefinition& find) {
    auto text = find(type);
    if (text || !type.ends_with("/msg/Header")) return text;
    auto common = find("std_msgs/msg/Header");
    return common ? common : text;
}

}  // namespace

TypeId id_of_definition(const std::string& type) {
    const auto digest = md5({reinterpret_cast<const std::uint8_t*>(type.data()), type.size()});
    TypeId id;
    id.kind = TypeIdKind::complete;
    std::copy_n(digest.begin(), id.hash.size(), id.hash.begin());
    return id;
}

Result<std::map<TypeId, TypeDescription>> read_definitions(const std::string& type,
                                                           const FindDefinition& find) {
    std::map<TypeId, TypeDescription> known;
    std::vector<std::string> open{type};
    while (!open.empty()) {
        const std::string next = std::move(open.back());
        open.pop_back();
        const TypeId id = id_of_definition(next);
        if (known.contains(id)) continue;
        if (known.size() >= max_definitions)
            return fail(Errc::resource_limit, fmt::format("{} is made of too many types", type));
        const auto text = find_text(next, find);
        if (!text) return tl::unexpected(text.error());
        DefinitionReader reader(next);
        if (auto read = reader.read(normalized_definition(*text)); !read)
            return tl::unexpected(read.error());
        known.emplace(id, reader.take());
        open.insert(open.end(), reader.uses.begin(), reader.uses.end());
    }
    return known;
}

}  // namespace durability::types
