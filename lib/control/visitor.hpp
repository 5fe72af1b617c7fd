// Converts between structs and JSON. One function lists a struct's members for both directions:
//
//     void fields(const Visitor& v, Pin& pin) {
//         v.required("id", pin.id);
//         v.field("size", pin.size);
//         v.optional("damaged", pin.is_damaged);
//     }
//
// Argument-dependent lookup must find that function, so it is in this namespace or the struct's,
// and `static` instead of in an unnamed namespace. A *format* is any callable of the same
// signature; it gives one member another representation than its type has.
//
// A reader ignores unknown members, and leaves the value of a missing member as it is. So a
// document may gain members. A fields() may normalize its value in
// either direction, so encoders work on a copy.
#pragma once

#include "control/json.hpp"
#include "durability/error.hpp"

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::control {

class Visitor;

// The default format: the fields() of the value's type.
struct ByType {
    template <class T>
    void operator()(const Visitor& v, T& value) const {
        fields(v, value);
    }
};

// A position in a JSON document, and a direction. The direction is not a template parameter, so
// that each fields() is compiled once.
class Visitor {
  public:
    using Visit = std::function<void(const Visitor&)>;

    [[nodiscard]] static Json write(const Visit& visit);
    // Error: corrupt, for a value of the wrong type, a missing required member, or check().
    [[nodiscard]] static Status read(const Json& json, const Visit& visit);

    [[nodiscard]] bool is_reading() const { return output_ == nullptr; }
    // A visitor that skips values of the wrong type, here and below, instead of failing.
    [[nodiscard]] Visitor lenient() const { return {input_, output_, true}; }

    // --- members of an object

    template <class T, class Format = ByType>
    void field(const char* key, T& value, Format format = {}) const {
        if (is_reading() && !has(key)) return;
        format(member(key), value);
    }
    // Reading fails if the member is missing.
    template <class T, class Format = ByType>
    void required(const char* key, T& value, Format format = {}) const {
        format(member(key), value);
    }
    // `is_written` has no effect on reading.
    template <class T, class Format = ByType>
    void field_if(bool is_written, const char* key, T& value, Format format = {}) const {
        if (is_written || is_reading()) field(key, value, format);
    }
    // Not written if the value is empty, zero or false.
    template <class T, class Format = ByType>
    void optional(const char* key, T& value, Format format = {}) const {
        if constexpr (requires { value.empty(); }) {
            field_if(!value.empty(), key, value, format);
        } else {
            field_if(value != T{}, key, value, format);
        }
    }
    template <class T, class Format = ByType>
    void optional(const char* key, std::optional<T>& value, Format format = {}) const {
        if (T* const present = group(key, value)) field(key, *present, format);
    }
    // For an optional struct whose members lie directly in this object; `key` is one of them.
    // Returns the struct to visit, or null if it is absent.
    template <class T>
    [[nodiscard]] T* group(const char* key, std::optional<T>& value) const {
        if (is_reading() && !has(key)) return nullptr;
        if (is_reading() && !value) value = T{};
        return value ? &*value : nullptr;
    }
    // A string of arbitrary bytes; see put_name().
    void name(const char* key, std::string& value) const;
    void optional_name(const char* key, std::string& value) const;
    // A member that is written, but not read back.
    void output(const char* key, Json value) const;
    // Sets what a missing member reads as, where that is not the struct's default.
    template <class T>
    void assume(T& value, const T& fallback) const {
        if (is_reading()) value = fallback;
    }

    // --- the value itself, for formats

    void scalar(bool& value) const;
    void scalar(std::int64_t& value) const;
    void scalar(std::uint64_t& value) const;
    void scalar(std::string& value) const;
    // A writer writes `written` and returns nothing. A reader returns the string that it finds.
    [[nodiscard]] std::optional<std::string> text(std::string_view written) const;
    // A value as the string `written`. Reading fails with `reason` if `parse` returns nothing.
    template <class T, class Parse>
    void parsed(T& value, std::string_view written, Parse parse, const char* reason) const {
        const auto found = text(written);
        const std::optional<T> result = found ? parse(*found) : value;
        check(result.has_value(), reason);
        if (result) value = *result;
    }
    // An enum or bool as `words[value]`. An unknown word leaves the value, and returns false.
    template <class T>
    bool word(T& value, std::span<const std::string_view> words) const {
        auto index = static_cast<std::size_t>(value);
        const bool is_known = word_index(index, words);
        value = static_cast<T>(index);
        return is_known;
    }
    template <class T, class Format = ByType>
    void list(std::vector<T>& values, Format format = {}) const {
        const std::size_t size = array(values.size());
        if (is_reading()) values.clear();
        for (std::size_t i = 0; i < size; ++i)
            format(element(i), is_reading() ? values.emplace_back() : values[i]);
    }
    // A writer makes an array of `size` elements. Both directions return the array's size.
    [[nodiscard]] std::size_t array(std::size_t size) const;
    [[nodiscard]] Visitor element(std::size_t index) const;
    // Makes the read fail with `reason` unless `is_valid`. A writer checks nothing.
    void check(bool is_valid, const char* reason) const;
    // The value that is being read, or what has been written so far.
    [[nodiscard]] const Json& json() const { return *input_; }
    // Replaces the value. A reader does nothing.
    void set(Json value) const;

  private:
    Visitor(const Json* input, Json* output, bool is_lenient)
        : input_(input), output_(output), is_lenient_(is_lenient) {}

    [[nodiscard]] bool has(const char* key) const;
    // A writer's result is valid until the next member is added.
    [[nodiscard]] Visitor member(const char* key) const;
    template <class T>
    void convert(T& value, bool has_its_type) const;
    bool word_index(std::size_t& index, std::span<const std::string_view> words) const;

    const Json* input_;
    Json* output_;  // the same node, or null in a reader
    bool is_lenient_;
};

void fields(const Visitor& v, bool& value);
void fields(const Visitor& v, std::string& value);
void fields(const Visitor& v, std::chrono::nanoseconds& value);

template <std::integral T>
void fields(const Visitor& v, T& value) {
    std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t> wide = value;
    v.scalar(wide);
    value = static_cast<T>(wide);
}

template <class T>
void fields(const Visitor& v, std::vector<T>& values) {
    v.list(values);
}

// --- formats

// A value of the wrong type counts as missing.
inline constexpr auto or_default = [](const Visitor& v, auto& value) {
    fields(v.lenient(), value);
};

template <class Format>
auto each(Format format) {
    return [format](const Visitor& v, auto& values) { v.list(values, format); };
}

// A list of names, each in an object with the one member `key`.
inline auto names_in(const char* key) {
    return each([key](const Visitor& v, std::string& value) { v.name(key, value); });
}

// An enum with the values 0 to `Last`, by their name(). An unknown name, such as a newer release
// may write, leaves the value and returns false.
template <auto Last>
bool enum_up_to(const Visitor& v, decltype(Last)& value) {
    const auto text = v.text(name(value));
    for (int i = 0; text && i <= static_cast<int>(Last); ++i) {
        if (name(static_cast<decltype(Last)>(i)) != *text) continue;
        value = static_cast<decltype(Last)>(i);
        return true;
    }
    return !text;
}

}  // namespace durability::control
