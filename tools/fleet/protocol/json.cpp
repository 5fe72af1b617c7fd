#include "fleet/protocol/json.hpp"

namespace durability::fleet {

Json parse_json(ByteView bytes) {
    constexpr int deepest = 16;
    bool is_too_deep = false;
    const auto keep = [&is_too_deep](int depth, Json::parse_event_t, const Json&) {
        is_too_deep = is_too_deep || depth > deepest;
        return !is_too_deep;
    };
    const auto* text = reinterpret_cast<const char*>(bytes.data());
    Json json = Json::parse(text, text + bytes.size(), keep, false);
    if (json.is_discarded() || is_too_deep) return {};
    return json;
}

std::string to_text(const Json& json) {
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

const Json& member_of(const Json& object, const char* key) {
    static const Json none;
    const auto found = object.find(key);
    return found == object.end() ? none : *found;
}

const Json::array_t& list_of(const Json& object, const char* key) {
    static const Json::array_t none;
    const Json& member = member_of(object, key);
    return member.is_array() ? member.get_ref<const Json::array_t&>() : none;
}

std::string text_of(const Json& object, const char* key) {
    const Json& member = member_of(object, key);
    return member.is_string() ? member.get<std::string>() : std::string();
}

std::uint64_t number_of(const Json& object, const char* key) {
    const Json& member = member_of(object, key);
    return member.is_number_unsigned() ? member.get<std::uint64_t>() : 0;
}

}  // namespace durability::fleet
