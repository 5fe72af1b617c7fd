#include "exchange/ros_channel.hpp"

#include "base/utf8.hpp"
#include "exchange/state_format.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace durability::exchange {
namespace {

constexpr std::string_view hash_field = "typehash=";

bool is_type_hash(std::string_view text) {
    constexpr std::string_view prefix = "RIHS01_";
    return text.size() == prefix.size() + 64 && text.starts_with(prefix) &&
           is_lower_hex(text.substr(prefix.size()));
}

std::string type_hash_in(const Buffer& user_data) {
    const std::string text(user_data.begin(), user_data.end());
    const std::size_t field = text.find(hash_field);
    if (field == std::string::npos) return {};
    const std::size_t begin = field + hash_field.size();
    std::string hash = text.substr(begin, text.find(';', begin) - begin);
    return is_type_hash(hash) ? hash : std::string();
}

// In numbers and with all nine members, because Humble reads no other form.
std::string latched_profile(std::uint64_t depth) {
    return fmt::format(
        "- history: 1\n"
        "  depth: {0}\n"
        "  reliability: 1\n"
        "  durability: 1\n"
        "  deadline: {1}\n"
        "  lifespan: {1}\n"
        "  liveliness: 1\n"
        "  liveliness_lease_duration: {1}\n"
        "  avoid_ros_namespace_conventions: false",
        std::clamp<std::uint64_t>(depth, 1, std::numeric_limits<std::int32_t>::max()),
        "{sec: 9223372036, nsec: 854775807}");
}

}  // namespace

bool is_ros_topic(std::string_view topic, std::string_view type) {
    return ros_topic_of_dds(topic) && ros_type_of_dds(type);
}

Schema empty_schema(const GroupKey& key) {
    if (auto type = ros_type_of_dds(key.type)) return {std::move(*type), "ros2msg", {}};
    return {valid_utf8(key.type), {}, {}};
}

Channel channel_of(const GroupMeta& group, std::uint64_t depth) {
    Channel channel;
    channel.topic = valid_utf8(ros_topic_of_dds(group.key.topic).value_or(group.key.topic));
    channel.message_encoding = "cdr";
    channel.metadata.emplace(qos_key, latched_profile(depth));
    if (std::string hash = type_hash_in(group.qos.user_data); !hash.empty())
        channel.metadata.emplace(type_hash_key, std::move(hash));
    return channel;
}

Buffer user_data_with_type_hash(std::string_view hash) {
    if (!is_type_hash(hash)) return {};
    const std::string text = fmt::format("{}{};", hash_field, hash);
    return {text.begin(), text.end()};
}

}  // namespace durability::exchange
