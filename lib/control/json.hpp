// The JSON type of the control socket, and the encoding of names in it.
#pragma once

#include <nlohmann/json.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace durability::control {

// Objects keep the order in which members were written, so that output is stable and readable.
using Json = nlohmann::ordered_json;

// One line, without its end.
[[nodiscard]] std::string to_text(const Json& json);
// Names from the network may hold any bytes, but JSON strings may not. A name that is not UTF-8 is
// written escaped, and exactly in a second member KEY_hex.
void put_name(Json& json, const char* key, const std::string& text);
}  // namespace durability::control
