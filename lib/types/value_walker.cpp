#include "types/value_walker.hpp"

#include "types/member_header.hpp"
#include "types/message_definition.hpp"
#include "types/number.hpp"
#include "types/tagged_members.hpp"
#include "types/value_skip.hpp"
#include "types/wide_text.hpp"

#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

namespace durability::types {

namespace {

constexpr std::string_view ellipsis = "...";

std::int64_t signed_value(const ShapeNode& node, std::uint64_t value) {
    return with_sign(value, std::size_t{8} * node.width);
}

// By its name, where it has one.
Scalar enumerated(const ShapeNode& node, std::uint64_t value) {
    const std::int64_t number = signed_value(node, value);
    const auto literal = std::ranges::find(node.literals, number, &LiteralDescription::value);
    if (literal == node.literals.end() || literal->name.empty()) return number;
    return std::string_view(literal->name);
}

// How many octets the first `count` characters of a text have.
std::size_t length_of(std::string_view text, std::size_t count) {
    std::size_t length = 0;
    for (; count > 0 && length < text.size(); --count)
        length += std::max<std::size_t>(decode_utf8(text.substr(length)).length, 1);
    return length;
}

// The key of a map becomes the name of its value.
class KeyName final : public ValueSink {
  public:
    void begin_members() override {}
    void member(std::string_view) override {}
    void end_members() override {}
    void begin_elements() override {}
    void end_elements() override {}
    void scalar(const Scalar& value) override {
        if (!std::exchange(is_first_, false)) text_ += ',';
        std::visit([this](const auto& one) { add(one); }, value);
    }
    [[nodiscard]] const std::string& text() const { return text_; }

  private:
    void add(std::monostate) {}
    template <class T>
    void add(const T& value) {
        text_ += fmt::format("{}", value);
    }
    std::string text_;
    bool is_first_{true};
};

}  // namespace

Status ValueWalker::walk() {
    take(shape_.root);
    if (cursor_.ok()) return {};
    return fail(Errc::corrupt, std::move(problem_));
}

// "transforms[3].header.frame_id"
std::string ValueWalker::place() const {
    std::string text;
    for (const Step& step : path_) {
        if (step.name.empty()) {
            text += fmt::format("[{}]", step.element);
        } else {
            text += (text.empty() ? "" : ".") + std::string(step.name);
        }
    }
    return text.empty() ? "it" : text;
}

void ValueWalker::take_at(Step step, NodeIndex index) {
    path_.push_back(step);
    take(index);
    path_.pop_back();
}

void ValueWalker::take(NodeIndex index) {
    if (cursor_.step()) take_kind(shape_[index]);
    // The innermost value is the first to see it.
    if (!cursor_.ok() && problem_.empty()) {
        problem_ = fmt::format("{} is no value of its type, at octet {} of the payload",
                               place(),
                               cursor_.position() + 4);
    }
}

void ValueWalker::take_kind(const ShapeNode& node) {
    switch (node.kind) {
        case NodeKind::primitive:
            return take_primitive(node);
        case NodeKind::string:
            return take_text();
        case NodeKind::wide_string:
            return take_wide_text(node);
        case NodeKind::sequence:
        case NodeKind::array:
            return take_collection(node);
        case NodeKind::map:
            return take_map(node);
        case NodeKind::structure:
            return take_structure(node);
        case NodeKind::choice:
            return take_union(node);
    }
}

void ValueWalker::take_primitive(const ShapeNode& node) {
    cursor_.align(node.width);
    const std::uint8_t* octets = cursor_.take(node.width);
    if (octets == nullptr) return;
    const std::endian order = cursor_.order();
    if (node.meaning == Meaning::floating)
        return sink_->scalar(floating_of(octets, node.width, order));
    const std::uint64_t value = unsigned_of(octets, node.width, order);
    switch (node.meaning) {
        case Meaning::boolean:
            return sink_->scalar(value != 0);
        case Meaning::character:
        case Meaning::wide_character: {
            std::string text;
            append_utf8(text, static_cast<char32_t>(value));
            return sink_->scalar(std::string_view(text));
        }
        case Meaning::signed_integer:
            return sink_->scalar(signed_value(node, value));
        case Meaning::enumeration:
            return sink_->scalar(enumerated(node, value));
        case Meaning::flags:
            return take_flags(node, value);
        case Meaning::bit_fields:
            return take_bit_fields(node, value);
        case Meaning::octet:
        case Meaning::unsigned_integer:
        case Meaning::floating:
            return sink_->scalar(value);
    }
}

// The names of the bits that are set; of a bit without name its position.
void ValueWalker::take_flags(const ShapeNode& node, std::uint64_t value) {
    sink_->begin_elements();
    for (std::int64_t bit = 0; bit < 64; ++bit) {
        if ((value >> bit & 1U) == 0) continue;
        const auto literal = std::ranges::find(node.literals, bit, &LiteralDescription::value);
        const bool is_named = literal != node.literals.end() && !literal->name.empty();
        sink_->scalar(is_named ? Scalar(std::string_view(literal->name)) : Scalar(bit));
    }
    sink_->end_elements();
}

void ValueWalker::take_bit_fields(const ShapeNode& node, std::uint64_t value) {
    sink_->begin_members();
    for (const LiteralDescription& field : node.literals) {
        if (field.bits == 0 || field.value + field.bits > 64) continue;
        sink_->member(field.name.empty() ? fmt::format("bit_{}", field.value) : field.name);
        const std::uint64_t bits = value >> field.value & ~std::uint64_t{0} >> (64U - field.bits);
        sink_->scalar(field.is_signed ? Scalar(with_sign(bits, field.bits)) : Scalar(bits));
    }
    sink_->end_members();
}

// The length counts a terminating zero, which some leave out.
void ValueWalker::take_text() {
    const std::uint32_t length = cursor_.u32();
    const auto* octets = reinterpret_cast<const char*>(cursor_.take(length));
    if (octets == nullptr) return;
    std::string_view text(octets, length);
    if (text.ends_with('\0')) text.remove_suffix(1);
    tell_text(text);
}

void ValueWalker::take_wide_text(const ShapeNode& node) {
    const std::size_t size = wide_string_size(node, cursor_);
    const std::uint8_t* octets = cursor_.take(size);
    const std::size_t width = node.is_ros_text && !cursor_.is_version_2() ? 4 : 2;
    if (octets != nullptr) tell_text(utf8_of_wide(octets, size / width, width, cursor_.order()));
}

void ValueWalker::tell_text(std::string_view text) {
    const std::size_t length = longest_ == 0 ? text.size() : length_of(text, longest_);
    std::string told = valid_utf8(text.substr(0, length));
    if (length < text.size()) told += ellipsis;
    sink_->scalar(std::string_view(told));
}

void ValueWalker::take_collection(const ShapeNode& node) {
    const bool is_whole = has_delimiter(node, shape_[node.element], cursor_);
    const CdrCursor::Window outer = is_whole ? cursor_.enter(cursor_.u32()) : cursor_.window();
    if (node.kind == NodeKind::array) {
        take_elements(node, node.dimensions);
    } else {
        const std::uint32_t count = cursor_.u32();
        take_elements(node, {&count, 1});
    }
    if (is_whole) cursor_.leave(outer);
}

// An array of several dimensions is an array of arrays.
void ValueWalker::take_elements(const ShapeNode& node, std::span<const std::uint32_t> dimensions) {
    if (!cursor_.step()) return;
    const std::uint32_t count = dimensions.front();
    const auto inner = dimensions.subspan(1);
    const std::uint32_t told =
        longest_ == 0 ? count : static_cast<std::uint32_t>(std::min<std::size_t>(count, longest_));
    sink_->begin_elements();
    // A list that is cut short is walked, so that the error names its first missing element.
    const ShapeNode& element = shape_[node.element];
    const bool may_skip = inner.empty() && element.kind == NodeKind::primitive &&
                          element.meaning != Meaning::enumeration &&
                          std::size_t{told} * element.width <= cursor_.remaining();
    for (std::uint32_t i = 0; i < told && cursor_.ok(); ++i) {
        if ((may_skip && sink_->skips_numbers(told - i)) || (inner.empty() && sink_->is_full())) {
            skip_values(shape_, node.element, told - i, cursor_);
            break;
        }
        if (inner.empty()) {
            take_at({{}, i}, node.element);
        } else {
            path_.push_back({{}, i});
            take_elements(node, inner);
            path_.pop_back();
        }
    }
    if (told < count) {
        const std::uint64_t each =
            std::accumulate(inner.begin(), inner.end(), std::uint64_t{1}, std::multiplies<>());
        skip_values(shape_, node.element, each * (count - told), cursor_);
        sink_->scalar(ellipsis);
    }
    sink_->end_elements();
}

void ValueWalker::take_map(const ShapeNode& node) {
    const bool is_whole = cursor_.is_version_2() && node.header != CollectionHeader::absent;
    const CdrCursor::Window outer = is_whole ? cursor_.enter(cursor_.u32()) : cursor_.window();
    sink_->begin_members();
    const std::uint32_t count = cursor_.u32();
    for (std::uint32_t i = 0; i < count && cursor_.ok(); ++i) {
        KeyName name;
        ValueSink* const values = std::exchange(sink_, &name);
        take_at({{}, i}, node.map_key);
        sink_ = values;
        sink_->member(name.text());
        take_at({{}, i}, node.element);
    }
    sink_->end_members();
    if (is_whole) cursor_.leave(outer);
}

bool ValueWalker::is_delimited(const ShapeNode& node) const {
    return cursor_.is_version_2() && node.extensibility != Extensibility::closed;
}

void ValueWalker::take_structure(const ShapeNode& node) {
    const bool is_whole = is_delimited(node);
    const CdrCursor::Window outer = is_whole ? cursor_.enter(cursor_.u32()) : cursor_.window();
    sink_->begin_members();
    if (node.extensibility == Extensibility::mutable_members) {
        take_tagged(node);
    } else {
        take_in_order(node);
    }
    sink_->end_members();
    if (is_whole) cursor_.leave(outer);
}

// Whether an older version of the type, without the member, has ended.
bool ValueWalker::ends_before(const ShapeMember& member) const {
    if (cursor_.remaining() > 0) return false;
    CdrCursor ahead = cursor_;
    skip_member(shape_, member, ahead);
    return !ahead.ok();
}

void ValueWalker::take_in_order(const ShapeNode& node) {
    for (const ShapeMember& member : node.members) {
        if (!cursor_.ok() || (is_delimited(node) && ends_before(member))) return;
        if (member.name == empty_message_member) {
            skip_member(shape_, member, cursor_);
        } else {
            take_member(member);
        }
    }
}

void ValueWalker::take_member(const ShapeMember& member) {
    sink_->member(member.name);
    if (member.is_optional) return take_optional(member);
    take_at({member.name}, member.node);
}

void ValueWalker::take_optional(const ShapeMember& member) {
    if (cursor_.is_version_2()) {
        if (cursor_.u8() == 0) return sink_->scalar({});
        return take_at({member.name}, member.node);
    }
    const auto header = read_parameter_header(cursor_);
    if (!header || header->size == 0) return sink_->scalar({});
    const CdrCursor::Window outer = cursor_.enter(header->size);
    cursor_.set_origin();
    take_at({member.name}, member.node);
    cursor_.leave(outer);
}

// Members have a header each; those that have none are without a value.
void ValueWalker::take_tagged(const ShapeNode& node) {
    std::vector<std::uint32_t> all(node.members.size());
    std::iota(all.begin(), all.end(), 0U);
    const std::vector<MemberPlace> places = find_tagged_members(node, all, true, cursor_);
    const CdrCursor::Window window = cursor_.window();
    const std::size_t end = cursor_.position();
    for (std::size_t i = 0; i < places.size() && cursor_.step(); ++i) {
        const ShapeMember& member = node.members[i];
        sink_->member(member.name);
        if (!places[i].is_found) {
            sink_->scalar({});
            continue;
        }
        cursor_.restore(places[i].window, places[i].position);
        take_at({member.name}, member.node);
    }
    if (cursor_.ok()) cursor_.restore(window, end);
}

void ValueWalker::take_union(const ShapeNode& node) {
    const bool is_whole = is_delimited(node);
    const CdrCursor::Window outer = is_whole ? cursor_.enter(cursor_.u32()) : cursor_.window();
    sink_->begin_members();
    if (node.extensibility == Extensibility::mutable_members) {
        take_tagged_union(node);
    } else {
        take_selected(node, take_discriminator(node));
    }
    sink_->end_members();
    if (is_whole) cursor_.leave(outer);
}

std::uint64_t ValueWalker::take_discriminator(const ShapeNode& node) {
    constexpr std::string_view name = "$discriminator";
    const ShapeNode& discriminator = shape_[node.element];
    CdrCursor ahead = cursor_;
    ahead.align(discriminator.width);
    const std::uint8_t* octets = ahead.take(discriminator.width);
    sink_->member(name);
    take_at({name}, node.element);
    return octets == nullptr ? 0 : unsigned_of(octets, discriminator.width, cursor_.order());
}

void ValueWalker::take_selected(const ShapeNode& node, std::uint64_t discriminator) {
    const ShapeMember* member = selected_member(node, discriminator, shape_[node.element].width);
    if (member != nullptr && cursor_.ok()) take_member(*member);
}

// The discriminator, then the member it selects, with a header each.
void ValueWalker::take_tagged_union(const ShapeNode& node) {
    const bool is_list = !cursor_.is_version_2();
    std::uint64_t discriminator = 0;
    for (std::uint32_t i = 0; cursor_.ok() && (is_list || cursor_.remaining() > 0); ++i) {
        const auto header = is_list ? read_parameter_header(cursor_) : read_member_header(cursor_);
        if (!header) return;
        const CdrCursor::Window outer = cursor_.enter(header->size);
        if (is_list) cursor_.set_origin();
        if (i == 0) discriminator = take_discriminator(node);
        if (i == 1) take_selected(node, discriminator);
        cursor_.leave(outer);
    }
}

}  // namespace durability::types
