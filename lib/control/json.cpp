#include "control/json.hpp"

#include "base/bytes.hpp"
#include "base/text.hpp"

namespace durability::control {

std::string to_text(const Json& json) {
    // Names were checked to be UTF-8; replacing is the last resort for texts that were not names.
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

void put_name(Json& json, const char* key, const std::string& text) {
    if (is_utf8(text)) {
        json[key] = text;
        return;
    }
    json[key] = printable(text, text.size() * 4);
    const std::span octets(reinterpret_cast<const std::uint8_t*>(text.data()), text.size());
    json[std::string(key) + "_hex"] = to_hex(octets);
}

}  // namespace durability::control
