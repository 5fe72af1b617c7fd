#include "service/replay/replay_sample.hpp"

#include "types/topic_keys.hpp"

#include "base/invariant.hpp"
#include "discovery/peer_facts.hpp"
#include "wire/inline_qos.hpp"

#include <utility>

namespace durability::service {

namespace {

std::optional<Buffer> key_of(const store::ReadSample& sample, const types::KeyPlan& plan) {
    auto key = types::serialized_key(plan, sample.meta.payload_kind, sample.payload);
    if (!key) key = types::serialized_key(plan, sample.sibling_kind, sample.sibling);
    if (!key && sample.meta.key) key = plan.key_of_hash(sample.meta.key->hash);
    return key;
}

// The payload with the key that an operation came without.
std::optional<Buffer> key_payload_of(const store::ReadSample& sample, const ServedGroup& group) {
    const std::int16_t representation = group.meta.key.representation;
    if (const auto& plan = group.types.key_plan) {
        if (const auto key = key_of(sample, *plan)) return plan->key_payload(*key, representation);
    } else if (const auto& reader_plan = group.types.reader_plan; reader_plan && sample.meta.key) {
        // It need not be what the writer means; that both name the same hash proves it here.
        const auto key = key_of(sample, *reader_plan);
        if (key && reader_plan->identify(*key).hash == sample.meta.key->hash)
            return reader_plan->key_payload(*key, representation);
    }
    return std::nullopt;
}

// The key hash that goes with a payload of this kind. For the reader a living writer's samples must
// be of the same instance.
std::optional<KeyHash> key_hash_of(const store::ReadSample& sample,
                                   const ServedGroup& group,
                                   PayloadKind payload,
                                   SampleForm form) {
    using types::under_protection;
    if (!sample.meta.key) return std::nullopt;
    const auto& plan = group.types.key_plan;
    // Payload encryption, which changes the hash of a short key, was switched on or off since.
    const bool is_stale =
        under_protection({}, group.meta.key.protection) != under_protection({}, group.protection);
    // Writers of Fast DDS tell the hash of every sample, and readers keep to it (fact sheet 6.6).
    if (!is_stale && (!plan || form.is_from_fastdds)) return sample.meta.key->hash;
    // The writer told none: the reader makes it of the payload, by its own rule.
    if (payload == PayloadKind::data) return std::nullopt;
    const auto key =
        plan && (form.is_to_fastdds_3 || is_stale) ? key_of(sample, *plan) : std::nullopt;
    if (!plan || !key) return sample.meta.key->hash;
    const types::HashRule rule =
        form.is_to_fastdds_3 ? types::fastdds_3_hash_rule : types::HashRule{};
    return plan->key_hash_by(*key, under_protection(rule, group.protection));
}

// An operation in the form in which the reader's vendor finds the right instance (fact sheet 6.8).
// False when there is none: it would end another instance than the one that is meant.
bool shape_operation(const store::ReadSample& sample,
                     const ServedGroup& group,
                     VendorId vendor,
                     SampleForm form,
                     rtps::ReplaySample& replay) {
    using discovery::DisposeForm;
    if (sample.meta.payload_kind == PayloadKind::data) return true;
    if (discovery::peer_facts(vendor).dispose_form == DisposeForm::key_hash_only) {
        // Fast DDS takes a short key for the instance handle itself.
        replay.payload_kind = PayloadKind::none;
        replay.payload = {};
        return sample.meta.key.has_value();
    }
    if (sample.meta.payload_kind == PayloadKind::key) return true;

    // It came with a key hash alone, which Cyclone DDS understands for short keys only.
    if (auto key = key_payload_of(sample, group)) {
        auto own = std::make_shared<std::vector<Buffer>>();
        own->push_back(std::move(*key));
        replay.payload_kind = PayloadKind::key;
        replay.payload = own->back();
        replay.bytes = std::move(own);
        return true;
    }
    // Another daemon has the values with their hashes too, and would store a payload as a value.
    if (form.is_to_daemon && !group.types.key_plan) return true;
    // Else another payload of the instance: the one form that asks for no knowledge of the key.
    replay.payload_kind = sample.sibling_kind;
    replay.payload = sample.sibling;
    return true;
}

}  // namespace

Timestamp vary_timestamp(Timestamp original, unsigned variant) {
    constexpr std::uint64_t per_second = 1'000'000'000;
    constexpr unsigned fractions = 4;  // of a nanosecond, at least
    invariant(variant < fractions, "a variant stays within its nanosecond");
    const std::uint64_t nanosecond = (original.fraction * per_second) >> 32U;
    // The greatest fraction stands for an infinite or invalid time.
    if (variant == 0 || nanosecond == per_second - 1) return original;
    const std::uint64_t first = ((nanosecond << 32U) + per_second - 1) / per_second;
    return {original.seconds,
            static_cast<std::uint32_t>(first + (original.fraction - first + variant) % fractions)};
}

rtps::ReplaySample to_replay(const store::ReadSample& sample,
                             const std::shared_ptr<const std::vector<Buffer>>& bytes,
                             const ServedGroup& group,
                             VendorId vendor,
                             SampleForm form) {
    rtps::ReplaySample replay;
    replay.arrival = sample.arrival;
    replay.available = sample.retained;
    if (!sample.retained) return replay;
    replay.payload_kind = sample.meta.payload_kind;
    replay.payload = sample.payload;
    replay.bytes = bytes;
    replay.source_timestamp = sample.meta.source_timestamp;
    if (!sample.meta.coherent_set)
        replay.instance = store::instance_number(group.meta.key.keyed, sample.meta.key);
    if (sample.meta.coherent_set)
        replay.coherent_set = SampleId{sample.meta.id.writer, *sample.meta.coherent_set};
    if (sample.meta.lifecycle != Lifecycle::data &&
        !shape_operation(sample, group, vendor, form, replay)) {
        replay.available = false;
        return replay;
    }

    wire::InlineQos qos;
    qos.key_hash = key_hash_of(sample, group, replay.payload_kind, form);
    qos.status_info = static_cast<std::uint32_t>(sample.meta.lifecycle);
    if (!form.omits_original_writer) qos.original_writer = sample.meta.id;
    qos.related = sample.meta.related;
    if (form.is_to_daemon) qos.ownership_strength = sample.strength;
    wire::encode_inline_qos(replay.inline_qos, qos);
    return replay;
}

}  // namespace durability::service
