// Checked access to JSON from the server or from a file.
#pragma once

#include "base/byte_strings.hpp"
#include "base/bytes.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace durability::fleet {

using Json = nlohmann::json;

// Null if the bytes are not JSON, or are nested deeper than any document of this program.
[[nodiscard]] Json parse_json(ByteView bytes);
[[nodiscard]] std::string to_text(const Json& json);

// Each returns an empty value if the member is missing or has another type.
[[nodiscard]] const Json& member_of(const Json& object, const char* key);
[[nodiscard]] const Json::array_t& list_of(const Json& object, const char* key);
[[nodiscard]] std::string text_of(const Json& object, const char* key);
[[nodiscard]] std::uint64_t number_of(const Json& object, const char* key);

}  // namespace durability::fleet
