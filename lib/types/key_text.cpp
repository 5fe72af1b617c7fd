#include "types/key_text.hpp"

#include "types/cdr_cursor.hpp"
#include "types/number.hpp"
#include "types/wide_text.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace durability::types {

namespace {

// Keys of more parts than this are cut; the line is for a person.
constexpr std::size_t max_shown_elements = 64;
constexpr std::size_t max_text = 256;

std::uint64_t number_of(const std::uint8_t* octets, std::size_t width) {
    return unsigned_of(octets, width, std::endian::big);
}

std::string floating_text(const std::uint8_t* octets, std::size_t width) {
    if (width == 4)
        return fmt::format("{}",
                           std::bit_cast<float>(static_cast<std::uint32_t>(number_of(octets, 4))));
    if (width == 8) return fmt::format("{}", std::bit_cast<double>(number_of(octets, 8)));
    return to_hex(ByteView(octets, width));
}

std::string literal_text(const ShapeNode& node, const std::uint8_t* octets) {
    const std::int64_t value = signed_of(octets, node.width, std::endian::big);
    for (const LiteralDescription& literal : node.literals)
        if (literal.value == value && !literal.name.empty()) return printable(literal.name);
    return fmt::format("{}", value);
}

std::string quoted_key(std::string_view text) {
    return fmt::format("\"{}\"", printable(text, max_text));
}

std::string primitive_text(const ShapeNode& node, const std::uint8_t* octets) {
    switch (node.meaning) {
        case Meaning::boolean:
            return *octets == 0 ? "false" : "true";
        case Meaning::character:
            return fmt::format("'{}'", printable({reinterpret_cast<const char*>(octets), 1}));
        case Meaning::wide_character:
            return fmt::format("{:#06x}", number_of(octets, node.width));
        case Meaning::octet:
        case Meaning::unsigned_integer:
            return fmt::format("{}", number_of(octets, node.width));
        case Meaning::signed_integer:
            return fmt::format("{}", signed_of(octets, node.width, std::endian::big));
        case Meaning::floating:
            return floating_text(octets, node.width);
        case Meaning::enumeration:
            return literal_text(node, octets);
        case Meaning::flags:
        case Meaning::bit_fields:
            return fmt::format("{:#x}", number_of(octets, node.width));
    }
    return {};
}

// Reads the serialized key, which was made by a plan of the same shape.
class KeyText {
  public:
    KeyText(const Shape& shape, ByteView key)
        : shape_(shape), cursor_(key, std::endian::big, CdrVersion::xcdr1) {}

    std::string text() {
        add_structure(shape_[shape_.root], std::string(), false);
        return cursor_.ok() ? std::move(text_) : "(no key of the type)";
    }

  private:
    void add(NodeIndex index, const std::string& name, bool is_whole) {
        if (!cursor_.step()) return;
        const ShapeNode& node = shape_[index];
        if (node.kind == NodeKind::structure) return add_structure(node, name, is_whole);
        if (!text_.empty() && text_.back() != '[' && text_.back() != '{') text_ += ", ";
        if (!name.empty()) text_ += name + '=';
        add_value(node);
    }

    void add_structure(const ShapeNode& node, const std::string& prefix, bool is_whole) {
        const auto add_member = [&](const ShapeMember& member) {
            const bool is_nested = !prefix.empty() && !member.name.empty();
            add(member.node,
                is_nested ? prefix + '.' + printable(member.name) : printable(member.name),
                is_whole);
        };
        if (is_whole) {
            for (const ShapeMember& member : node.members)
                add_member(member);
        } else {
            for (const std::uint32_t i : node.keys)
                add_member(node.members[i]);
        }
    }

    void add_value(const ShapeNode& node) {
        switch (node.kind) {
            case NodeKind::primitive:
                return add_primitive(node);
            case NodeKind::string:
                return add_text(1);
            case NodeKind::wide_string:
                return add_text(2);
            case NodeKind::sequence:
                return add_elements(node, cursor_.u32());
            case NodeKind::array:
                return add_elements(node, node.count);
            case NodeKind::structure:
            case NodeKind::choice:
            case NodeKind::map:
                return cursor_.set_failed();
        }
    }

    void add_primitive(const ShapeNode& node) {
        cursor_.align(node.width);
        const std::uint8_t* octets = cursor_.take(node.width);
        if (octets != nullptr) text_ += primitive_text(node, octets);
    }

    void add_text(std::size_t width) {
        const std::uint32_t length = cursor_.u32();
        const std::uint8_t* octets = cursor_.take(length);
        if (octets == nullptr || length == 0) return text_ += "\"\"", void();
        text_ +=
            quoted_key(width == 2 ? utf8_of_wide(octets, length / 2, 2, std::endian::big)
                                  : std::string(reinterpret_cast<const char*>(octets), length - 1));
    }

    void add_elements(const ShapeNode& node, std::uint32_t count) {
        const ShapeNode& element = shape_[node.element];
        if (element.kind == NodeKind::primitive && element.meaning == Meaning::octet) {
            const std::uint8_t* octets = cursor_.take(count);
            if (octets == nullptr) return;
            const std::size_t shown = std::min<std::size_t>(count, max_text);
            text_ += to_hex(ByteView(octets, shown));
            if (shown < count) text_ += "...";
            return;
        }
        text_ += '[';
        for (std::uint32_t i = 0; i < count && cursor_.ok(); ++i)
            add_element(node.element, element, i);
        text_ += ']';
    }

    void add_element(NodeIndex index, const ShapeNode& element, std::uint32_t number) {
        const std::size_t length = text_.size();
        if (element.kind == NodeKind::structure) {
            if (number != 0) text_ += ", ";
            text_ += '{';
            add_structure(element, std::string(), true);
            text_ += '}';
        } else {
            add(index, std::string(), true);
        }
        if (number == max_shown_elements) text_.replace(length, std::string::npos, ", ...");
        if (number > max_shown_elements) text_.resize(length);
    }

    const Shape& shape_;
    CdrCursor cursor_;
    std::string text_;
};

}  // namespace

std::string describe_key(const Shape& shape, ByteView serialized_key) {
    return KeyText(shape, serialized_key).text();
}

}  // namespace durability::types
