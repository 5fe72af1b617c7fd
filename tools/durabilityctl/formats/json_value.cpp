#include "durabilityctl/formats/json_value.hpp"

#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

namespace durability::ctl {
namespace {

std::string json_of(std::monostate) {
    return "null";
}
std::string json_of(double value) {
    if (!std::isfinite(value)) return "null";
    std::string text = fmt::format("{}", value);
    if (text.find_first_of(".e") == std::string::npos) text += ".0";
    return text;
}
std::string json_of(std::string_view value) {
    return json_text(value);
}
template <class T>
std::string json_of(const T& value) {
    return fmt::format("{}", value);
}

}  // namespace

std::string json_text(std::string_view text) {
    std::string quoted = "\"";
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        const std::size_t length = std::max<std::size_t>(c.length, 1);
        if (c.value == '"' || c.value == '\\') {
            quoted += '\\';
            quoted += text.front();
        } else if (!is_harmless(c.value)) {
            quoted += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(c.value));
        } else {
            quoted += text.substr(0, length);
        }
        text.remove_prefix(length);
    }
    return quoted + '"';
}

void JsonValue::separate() {
    write_(std::exchange(before_, {}));
    if (!is_first_) write_(",");
    is_first_ = false;
}

void JsonValue::begin(std::string_view bracket) {
    separate();
    write_(bracket);
    is_first_ = true;
}

void JsonValue::end(std::string_view bracket) {
    write_(bracket);
    is_first_ = false;
}

void JsonValue::member(std::string_view name) {
    separate();
    write_(json_text(name));
    write_(":");
    is_first_ = true;
}

void JsonValue::scalar(const types::Scalar& value) {
    separate();
    write_(std::visit([](const auto& one) { return json_of(one); }, value));
}

}  // namespace durability::ctl
