#include "service/core/topic_access.hpp"

#include "base/byte_writer.hpp"
#include "base/quoting.hpp"
#include "base/sha256.hpp"
#include "model/group_codec.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

namespace durability::service {
namespace {

Buffer adoption_key(const GroupKey& key) {
    Buffer encoded;
    encode_group_key(key, encoded);
    Buffer record_key{letter_of(store::RecordType::adoption)};
    ByteWriter(record_key).bytes(sha256(encoded));
    return record_key;
}

}  // namespace

std::string_view protection_conflict(const Protection& recorded, const Protection& current) {
    if (recorded.is_off() && !current.is_off()) return "without DDS Security, which is on now";
    if (current.is_off() && !recorded.is_off()) return "with DDS Security, which is off now";
    if (recorded.authorities != current.authorities) return "under other certificate authorities";
    if (current.write_control && !recorded.write_control)
        return "without write access control, which the governance demands now";
    const bool is_weaker = (recorded.authenticated_only && !current.authenticated_only) ||
                           (recorded.read_control && !current.read_control) ||
                           (recorded.write_control && !current.write_control) ||
                           (recorded.origin_authentication && !current.origin_authentication) ||
                           current.message < recorded.message ||
                           current.submessage < recorded.submessage ||
                           current.payload < recorded.payload;
    return is_weaker ? "under stricter protection than the governance gives now" : "";
}

void TopicAccess::restore(const store::Record& record) {
    if (!has_type(record, store::RecordType::adoption)) return;
    if (const auto meta = decode_group_meta(record.value))
        adopted_[record.key] = meta->key.protection;
}

Protection TopicAccess::protection_of(const std::string& topic) const {
    return credentials_ ? credentials_->protection_of(topic) : Protection{};
}

std::optional<security::Refusal> TopicAccess::denial(const GroupKey& key) const {
    if (!credentials_) return std::nullopt;
    for (const auto action : {security::Action::subscribe, security::Action::publish}) {
        if (auto denied =
                credentials_->denial(&credentials_->own(), action, key.topic, key.partitions))
            return denied;
    }
    return std::nullopt;
}

std::optional<security::Refusal> TopicAccess::withholding(const GroupKey& key) const {
    const Protection current = protection_of(key.topic);
    const std::string_view conflict = protection_conflict(key.protection, current);
    if (conflict.empty()) return std::nullopt;
    const auto adopted = adopted_.find(adoption_key(key));
    if (adopted != adopted_.end() && protection_conflict(adopted->second, current).empty())
        return std::nullopt;
    const std::string name = ros_topic_of_dds(key.topic).value_or(key.topic);
    return security::Refusal{
        fmt::format("its samples are withheld, because they were recorded {}", conflict),
        fmt::format("restore the earlier security settings, or run {} to serve the samples anyway",
                    cited(ctl_command("adopt", name)))};
}

std::optional<security::Refusal> TopicAccess::obstacle(const GroupKey& key) const {
    auto denied = denial(key);
    return denied ? std::move(denied) : withholding(key);
}

store::SaveRecord TopicAccess::adopt(const GroupKey& key) {
    store::SaveRecord record{0, store::RecordKind::identity, adoption_key(key), {}, true};
    GroupMeta carrier;
    carrier.key.protection = adopted_[record.key] = protection_of(key.topic);
    encode_group_meta(carrier, record.value);
    return record;
}

std::optional<store::EraseRecord> TopicAccess::forget_adoption(const GroupKey& key) {
    if (adopted_.empty()) return std::nullopt;
    Buffer record_key = adoption_key(key);
    if (adopted_.erase(record_key) == 0) return std::nullopt;
    return store::EraseRecord{store::RecordKind::identity, std::move(record_key)};
}

}  // namespace durability::service
