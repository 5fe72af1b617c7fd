#include "service/core/endpoint_names.hpp"

#include "base/md5.hpp"
#include "model/group_codec.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace durability::service {

std::string reader_name(const GroupKey& key, ReliabilityKind reliability) {
    return fmt::format("{}\x1f{}\x1f{}\x1f{}\x1f{}\x1f{}",
                       key.topic,
                       key.type,
                       key.keyed ? "keyed" : "unkeyed",
                       static_cast<int>(key.ownership),
                       name(reliability),
                       fmt::join(key.partitions, "\x1e"));
}

std::string reader_name_apart(const std::string& shared, DurabilityKind durability) {
    return fmt::format("{}\x1f{}", shared, name(durability));
}

std::string writer_name(const GroupKey& key) {
    std::string text = fmt::format("{}\x1f{}\x1f{}\x1f{}\x1f{}\x1f{}\x1f{}{}{}\x1f{}",
                                   key.topic,
                                   key.type,
                                   key.keyed ? "keyed" : "unkeyed",
                                   static_cast<int>(key.ownership),
                                   key.representation,
                                   name(key.durability),
                                   static_cast<int>(key.presentation.access_scope),
                                   key.presentation.coherent_access ? "c" : "-",
                                   key.presentation.ordered_access ? "o" : "-",
                                   fmt::join(key.partitions, "\x1e"));
    if (!key.type_hash.empty()) text += "\x1f" + to_hex(key.type_hash);
    if (key.stays_on_host) text += "\x1fhost";
    if (!key.offer.empty()) text += "\x1fqos" + to_hex(key.offer);
    if (!key.protection.is_off()) {
        Buffer encoded;
        encode_group_key(key, encoded);
        text += "\x1fprotected" + to_hex(md5(encoded));
    }
    return text;
}

std::vector<std::string> endpoint_names(Side side, const GroupKey& key) {
    if (side == Side::replay) return {writer_name(key)};
    std::vector<std::string> names;
    const auto add_readers = [&names](const GroupKey& read) {
        for (const ReliabilityKind reliability :
             {ReliabilityKind::reliable, ReliabilityKind::best_effort}) {
            names.push_back(reader_name(read, reliability));
            names.push_back(reader_name_apart(names.back(), read.durability));
        }
    };
    add_readers(key);
    if (auto channel = buffer_channel_of(key.topic)) {
        GroupKey of_channel = key;
        of_channel.topic = *std::move(channel);
        add_readers(of_channel);
    }
    return names;
}

}  // namespace durability::service
