#include "types/canonical_object.hpp"

#include "types/type_reference.hpp"

#include "base/byte_reader.hpp"

#include <algorithm>
#include <span>

namespace durability::types {
namespace {

// Walks XCDR2 in place. It clears the padding that it passes, and makes numbers little-endian.
// A read beyond the innermost DHEADER gives 0, and ends the walk of that value.
class RewritingCursor {
  public:
    RewritingCursor(std::span<std::uint8_t> bytes, bool is_big_endian)
        : rest_(bytes), is_big_endian_(is_big_endian) {}

    [[nodiscard]] bool at_end() const { return rest_.empty(); }
    void skip(std::size_t count) { take(count); }
    void skip_rest() { take(rest_.size()); }

    // Returns the low 32 bits.
    std::uint32_t number(std::size_t width) {
        const std::size_t alignment = std::min<std::size_t>(width, 4);
        std::ranges::fill(take((alignment - position_ % alignment) % alignment), 0);
        const std::span<std::uint8_t> octets = take(width);
        if (octets.size() < width) return 0;
        if (is_big_endian_) std::ranges::reverse(octets);
        std::uint32_t value = 0;
        for (std::size_t i = 0; i < alignment; ++i)
            value |= std::uint32_t{octets[i]} << (8 * i);
        return value;
    }
    std::uint32_t u8() { return number(1); }
    std::uint32_t u16() { return number(2); }
    std::uint32_t u32() { return number(4); }
    void string() { skip(u32()); }
    void numbers(std::size_t width) {
        counted([&] { number(width); });
    }

    template <class Walk>
    void delimited(Walk walk) {
        const std::size_t announced = u32();
        const std::size_t size = std::min(announced, rest_.size());
        const std::span<std::uint8_t> following = rest_.subspan(size);
        rest_ = rest_.first(size);
        walk();
        skip_rest();
        rest_ = following;
    }
    // A sequence of appendable structures.
    template <class Walk>
    void sequence(Walk walk_element) {
        delimited([&] { counted([&] { delimited(walk_element); }); });
    }
    template <class Walk>
    void optional(Walk walk) {
        if (u8() != 0) walk();
    }

  private:
    std::span<std::uint8_t> take(std::size_t count) {
        const std::span<std::uint8_t> taken = rest_.first(std::min(count, rest_.size()));
        rest_ = rest_.subspan(taken.size());
        position_ += taken.size();
        return taken;
    }
    template <class Walk>
    void counted(Walk walk_element) {
        for (std::uint32_t left = u32(); left > 0 && !at_end(); --left)
            walk_element();
    }

    std::span<std::uint8_t> rest_;
    std::size_t position_{0};
    bool is_big_endian_;
};

// Visits every member of a TypeObject, in the order of XTypes 1.3, annex B. Unlike
// decode_type_object(), it also enters the annotations.
class ObjectWalker {
  public:
    explicit ObjectWalker(RewritingCursor cursor) : in_(cursor) {}

    void walk() {
        in_.delimited([this] {
            is_complete_ = kind() == TypeKind::complete_hash;
            type(kind());
        });
    }

  private:
    static constexpr std::size_t name_hash_size = 4;
    static constexpr unsigned deepest_identifier = 16;

    TypeKind kind() { return static_cast<TypeKind>(in_.u8()); }
    void flags() { in_.u16(); }

    void type(TypeKind type_kind) {
        switch (type_kind) {
            case TypeKind::alias:
                return alias();
            case TypeKind::annotation:
                return annotation();
            case TypeKind::structure:
                return structure();
            case TypeKind::choice:
                return choice();
            case TypeKind::enumeration:
                return enumeration();
            case TypeKind::bitmask:
                return in_.delimited([this] { bitmask(); });
            case TypeKind::bitset:
                return in_.delimited([this] { bitset(); });
            case TypeKind::array:
                return is_complete_ ? in_.delimited([this] { array(); }) : array();
            case TypeKind::sequence:
                return collection();
            case TypeKind::map:
                collection();
                return element();
            default:
                return;
        }
    }

    void alias() {
        flags();
        in_.delimited([this] { type_detail(); });
        element();
    }
    void annotation() {
        flags();
        in_.delimited([this] { in_.string(); });
        in_.sequence([this] {
            flags();
            identifier();
            member_name();
            parameter_value();
        });
    }
    void structure() {
        flags();
        in_.delimited([this] {
            identifier();
            type_detail();
        });
        in_.sequence([this] {
            member();
            member_detail();
        });
    }
    void choice() {
        flags();
        in_.delimited([this] { type_detail(); });
        in_.delimited([this] {
            flags();
            identifier();
            type_annotations();
        });
        in_.sequence([this] {
            member();
            in_.numbers(4);  // the labels
            member_detail();
        });
    }
    void enumeration() {
        enumerated_header();
        in_.sequence([this] {
            in_.delimited([this] {
                in_.u32();  // the value
                flags();
            });
            member_detail();
        });
    }
    void bitmask() {
        enumerated_header();
        in_.sequence([this] {
            in_.u16();  // the position
            flags();
            member_detail();
        });
    }
    void bitset() {
        flags();
        in_.delimited([this] { type_detail(); });
        in_.sequence([this] {
            in_.u16();  // the position
            flags();
            in_.skip(2);  // the number of bits, and the type that holds them
            member_detail();
        });
    }
    void array() {
        flags();
        in_.delimited([this] {
            in_.numbers(4);  // the dimensions
            type_detail();
        });
        element();
    }
    // A sequence, or a map up to its key.
    void collection() {
        flags();
        in_.delimited([this] {
            in_.u32();  // the bound
            in_.optional([this] { type_detail(); });
        });
        element();
    }

    void enumerated_header() {
        flags();
        in_.delimited([this] {
            in_.u16();  // the number of bits
            type_detail();
        });
    }
    void member() {
        in_.u32();  // the id
        flags();
        identifier();
    }
    // The element or key of a collection, or the body of an alias.
    void element() {
        in_.delimited([this] {
            flags();
            identifier();
            member_annotations();
        });
    }

    void type_detail() {
        if (!is_complete_) return;
        type_annotations();
        in_.string();
    }
    void member_detail() {
        member_name();
        member_annotations();
    }
    void member_name() { is_complete_ ? in_.string() : in_.skip(name_hash_size); }

    void type_annotations() {
        annotations([this] {
            in_.optional([this] {
                // The placement, language and text of @verbatim.
                in_.string();
                in_.string();
                in_.string();
            });
        });
    }
    void member_annotations() {
        annotations([this] {
            in_.optional([this] { in_.string(); });       // @unit
            in_.optional([this] { parameter_value(); });  // @min
            in_.optional([this] { parameter_value(); });  // @max
            in_.optional([this] { in_.string(); });       // @hashid
        });
    }
    template <class Walk>
    void annotations(Walk walk_builtin) {
        if (!is_complete_) return;
        in_.optional([&] { in_.delimited(walk_builtin); });
        in_.optional([this] { in_.sequence([this] { custom_annotation(); }); });
    }
    void custom_annotation() {
        identifier();
        in_.optional([this] {
            in_.sequence([this] {
                in_.skip(name_hash_size);
                parameter_value();
            });
        });
    }
    void parameter_value() {
        const TypeKind value_kind = kind();
        if (const std::size_t width = width_of(value_kind); width != 0) {
            in_.number(width);
        } else if (value_kind == TypeKind::string8) {
            in_.string();
        } else if (value_kind == TypeKind::string16) {
            // Vendors count either characters or bytes. No member follows a wide string.
            in_.u32();
            while (!in_.at_end())
                in_.u16();
        } else {
            in_.delimited([] {});
        }
    }
    // 0 for what is not a number.
    static std::size_t width_of(TypeKind value_kind) {
        switch (value_kind) {
            case TypeKind::boolean:
            case TypeKind::byte:
            case TypeKind::int8:
            case TypeKind::uint8:
            case TypeKind::char8:
                return 1;
            case TypeKind::int16:
            case TypeKind::uint16:
            case TypeKind::char16:
                return 2;
            case TypeKind::int32:
            case TypeKind::uint32:
            case TypeKind::float32:
            case TypeKind::enumeration:
                return 4;
            case TypeKind::int64:
            case TypeKind::uint64:
            case TypeKind::float64:
                return 8;
            case TypeKind::float128:
                return 16;
            default:
                return 0;
        }
    }

    void identifier(unsigned depth = 0) {
        if (depth > deepest_identifier) return in_.skip_rest();
        const TypeKind id_kind = kind();
        // The kinds with a bound come in pairs, and the large one is odd.
        const std::size_t bound_width = (static_cast<unsigned>(id_kind) & 1U) != 0 ? 4 : 1;
        switch (id_kind) {
            case TypeKind::string8_small:
            case TypeKind::string8_large:
            case TypeKind::string16_small:
            case TypeKind::string16_large:
                in_.number(bound_width);
                return;
            case TypeKind::sequence_small:
            case TypeKind::sequence_large:
                plain_header();
                in_.number(bound_width);
                return identifier(depth + 1);
            case TypeKind::array_small:
            case TypeKind::array_large:
                plain_header();
                in_.numbers(bound_width);
                return identifier(depth + 1);
            case TypeKind::map_small:
            case TypeKind::map_large:
                plain_header();
                in_.number(bound_width);
                identifier(depth + 1);
                flags();
                return identifier(depth + 1);
            case TypeKind::minimal_hash:
            case TypeKind::complete_hash:
                return hash();
            case TypeKind::strongly_connected:
                return in_.delimited([this] { component(); });
            default:
                if (id_kind > TypeKind::char16) in_.delimited([] {});
        }
    }
    void plain_header() {
        kind();
        flags();
    }
    void hash() { in_.skip(TypeId{}.hash.size()); }
    void component() {
        kind();
        hash();
        in_.u32();  // the number of types
        in_.u32();  // the index among them
    }

    RewritingCursor in_;
    bool is_complete_{false};
};

}  // namespace

Buffer canonical_type_object(ByteView object) {
    ByteReader header(object);
    const std::size_t little_endian_size = header.u32();
    Buffer result(object.begin(), object.end());
    ObjectWalker(RewritingCursor(result, little_endian_size != header.remaining())).walk();
    return result;
}

}  // namespace durability::types
