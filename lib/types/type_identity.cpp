#include "types/type_identity.hpp"

#include "types/type_information.hpp"

#include <algorithm>

namespace durability::types {
namespace {

bool are_known_and_differ(const Buffer& one, const Buffer& other) {
    return !one.empty() && !other.empty() && one != other;
}

}  // namespace

Buffer type_hash_of(const EndpointQos& qos) {
    const auto information = decode_type_information(qos.type_information);
    if (!information || !information->minimal) return {};
    return {information->minimal->hash.begin(), information->minimal->hash.end()};
}

bool have_other_type_id(const EndpointQos& one, const EndpointQos& other) {
    return are_known_and_differ(type_hash_of(one), type_hash_of(other));
}

Buffer type_hash_in(const Buffer& user_data) {
    constexpr std::string_view entry = "typehash=";
    const auto begin = std::search(user_data.begin(), user_data.end(), entry.begin(), entry.end());
    const auto end = std::find(begin, user_data.end(), ';');
    return end == user_data.end() ? Buffer{} : Buffer(begin, end + 1);
}

bool have_other_type_hash(const EndpointQos& one, const EndpointQos& other) {
    return are_known_and_differ(type_hash_in(one.user_data), type_hash_in(other.user_data));
}

bool have_other_type(const GroupMeta& one, const GroupMeta& other) {
    return one.key.type != other.key.type || one.key.keyed != other.key.keyed ||
           have_other_type_id(one.qos, other.qos) || have_other_type_hash(one.qos, other.qos);
}

}  // namespace durability::types
