#include "service/ingest/sample_verdict.hpp"

#include "wire/cdr.hpp"
#include "wire/inline_qos.hpp"

#include <optional>

namespace durability::service {

SampleVerdict judge_sample(const rtps::ReceivedSample& sample,
                           const Guid& source,
                           const GroupKey& group,
                           const GuidPrefix& receiver) {
    using Kind = SampleVerdict::Kind;
    SampleMeta meta;
    std::optional<SetName> set;
    std::optional<std::int32_t> strength;
    meta.id = {source, sample.number};
    meta.source_timestamp = sample.source_timestamp;
    meta.payload_kind = sample.payload_kind;

    if (!sample.inline_qos.empty()) {
        const auto qos = wire::decode_inline_qos(sample.inline_qos, sample.order, receiver);
        if (!qos || qos->has_unknown_must_understand) return {Kind::malformed, meta, set};
        if (qos->original_writer) meta.id = *qos->original_writer;
        if (group.keyed && qos->key_hash) meta.key = InstanceKey{*qos->key_hash};
        meta.related = qos->related;
        strength = qos->ownership_strength;
        set = set_name(qos->coherent_set, qos->group_coherent_set);
        meta.lifecycle = qos->lifecycle();
        if ((qos->status_info & wire::status_filtered) != 0 || qos->is_for_others)
            return {Kind::skip, meta, set};
    }
    // A key without a status registers an instance (OpenDDS); nothing at all ends a coherent set.
    if (meta.lifecycle == Lifecycle::data && meta.payload_kind != PayloadKind::data) {
        if (meta.payload_kind == PayloadKind::none) set.reset();
        return {Kind::skip, meta, set};
    }
    if (meta.payload_kind == PayloadKind::none) return {Kind::store, meta, set, strength};

    const auto encapsulation = wire::decode_encapsulation(sample.payload.view());
    if (!encapsulation) return {Kind::malformed, meta, set};
    // Bytes in another representation than announced would reach readers that cannot read them, and
    // a Fast DDS 2.9 process aborts on them.
    const auto representation = wire::representation_of(encapsulation->kind);
    const bool is_expected = representation == group.representation;
    return {is_expected ? Kind::store : Kind::foreign_representation, meta, set, strength};
}

}  // namespace durability::service
