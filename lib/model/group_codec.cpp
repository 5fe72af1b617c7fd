#include "model/group_codec.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/time.hpp"

namespace durability {
namespace {

// MetaEncoder and MetaDecoder have the same calls, so that one list of fields serves both.
class MetaEncoder : public ByteWriter {
  public:
    using ByteWriter::ByteWriter;

    template <class E>
    void enumeration(E value, E /*last*/) {
        u8(static_cast<std::uint8_t>(value));
    }
    void flag(bool value) { u8(value ? 1 : 0); }
    void nanoseconds(Duration value) { i64(value.count()); }
    // A string or a Buffer.
    void octets(const auto& value) {
        u32(static_cast<std::uint32_t>(value.size()));
        bytes({reinterpret_cast<const std::uint8_t*>(value.data()), value.size()});
    }
    void list(const auto& values, auto fields) {
        u32(static_cast<std::uint32_t>(values.size()));
        for (const auto& value : values)
            fields(value);
    }
    template <class T>
    void optional(const std::optional<T>& value, auto fields) {
        flag(value.has_value());
        const T written = value.value_or(T{});
        fields(written);
    }
    // Whether a field follows that older files lack.
    static bool has_more(bool is_written = true) { return is_written; }
};

class MetaDecoder {
  public:
    explicit MetaDecoder(ByteView bytes) : in_(bytes) {}

    void i16(std::int16_t& value) { value = in_.i16(); }
    void i32(std::int32_t& value) { value = in_.i32(); }
    void u32(std::uint32_t& value) { value = in_.u32(); }
    void u64(std::uint64_t& value) { value = in_.u64(); }
    // Marks the input unusable when the value is not one of the enumeration.
    template <class E>
    void enumeration(E& value, E last) {
        const std::uint8_t raw = in_.u8();
        if (raw > static_cast<std::uint8_t>(last)) in_.set_failed();
        value = static_cast<E>(raw);
    }
    void flag(bool& value) { enumeration(value, true); }
    void nanoseconds(Duration& value) { value = Duration{in_.i64()}; }
    void octets(auto& value) {
        const ByteView view = in_.take(in_.u32());
        value.assign(view.begin(), view.end());
    }
    void list(auto& values, auto fields) {
        const std::uint32_t count = in_.u32();
        // Each element takes some bytes, so a false count ends with the input.
        for (std::uint32_t i = 0; i < count && in_.ok(); ++i)
            fields(values.emplace_back());
    }
    void optional(auto& value, auto fields) {
        bool is_set = false;
        flag(is_set);
        fields(value.emplace());
        if (!is_set) value.reset();
    }
    [[nodiscard]] bool has_more(bool /*is_written*/ = true) const { return in_.remaining() != 0; }
    [[nodiscard]] bool ok() const { return in_.ok(); }

  private:
    ByteReader in_;
};

void duration_fields(auto& io, auto& duration) {
    io.i32(duration.seconds);
    io.u32(duration.fraction);
}

void history_fields(auto& io, auto& history, auto& limits) {
    io.enumeration(history.kind, HistoryKind::keep_all);
    io.i32(history.depth);
    io.i32(limits.max_samples);
    io.i32(limits.max_instances);
    io.i32(limits.max_samples_per_instance);
}

void presentation_fields(auto& io, auto& presentation) {
    io.enumeration(presentation.access_scope, PresentationScope::group);
    io.flag(presentation.coherent_access);
    io.flag(presentation.ordered_access);
}

void key_fields(auto& io, auto& key) {
    io.octets(key.topic);
    io.octets(key.type);
    io.flag(key.keyed);
    io.list(key.partitions, [&](auto& partition) { io.octets(partition); });
    io.i16(key.representation);
    io.enumeration(key.durability, DurabilityKind::persistent);
    io.enumeration(key.ownership, OwnershipKind::exclusive);
    presentation_fields(io, key.presentation);
}

void qos_fields(auto& io, auto& qos) {
    io.enumeration(qos.durability, DurabilityKind::persistent);
    io.optional(qos.durability_service, [&](auto& service) {
        duration_fields(io, service.service_cleanup_delay);
        history_fields(io, service.history, service.limits);
    });
    io.enumeration(qos.reliability, ReliabilityKind::reliable);
    duration_fields(io, qos.max_blocking_time);
    history_fields(io, qos.history, qos.resource_limits);
    io.enumeration(qos.ownership, OwnershipKind::exclusive);
    io.i32(qos.ownership_strength);
    io.enumeration(qos.liveliness.kind, LivelinessKind::manual_by_topic);
    duration_fields(io, qos.liveliness.lease_duration);
    duration_fields(io, qos.deadline);
    duration_fields(io, qos.latency_budget);
    duration_fields(io, qos.lifespan);
    io.enumeration(qos.destination_order, DestinationOrderKind::by_source_timestamp);
    presentation_fields(io, qos.presentation);
    io.list(qos.partitions, [&](auto& partition) { io.octets(partition); });
    duration_fields(io, qos.time_based_filter);
    io.i32(qos.transport_priority);
    io.octets(qos.user_data);
    io.octets(qos.group_data);
    io.octets(qos.topic_data);
    io.list(qos.representations, [&](auto& id) { io.i16(id); });
    io.flag(qos.force_type_validation);
    io.octets(qos.type_information);
}

void protection_fields(auto& io, auto& protection) {
    io.octets(protection.authorities);
    io.flag(protection.authenticated_only);
    io.flag(protection.read_control);
    io.flag(protection.write_control);
    io.enumeration(protection.message, ProtectionKind::encrypt);
    io.enumeration(protection.submessage, ProtectionKind::encrypt);
    io.enumeration(protection.payload, ProtectionKind::encrypt);
    io.flag(protection.origin_authentication);
}

void meta_fields(auto& io, auto& meta) {
    key_fields(io, meta.key);
    io.enumeration(meta.contract.history, ContractHistory::keep_all);
    io.enumeration(meta.contract.scope, ContractScope::node);
    io.u64(meta.contract.depth);
    io.u64(meta.contract.max_samples);
    io.u64(meta.contract.max_instances);
    io.u64(meta.contract.max_samples_per_instance);
    io.nanoseconds(meta.contract.cleanup_delay);
    io.enumeration(meta.contract_source, ContractSource::daemon_default);
    io.enumeration(meta.storage, StorageKind::memory);
    qos_fields(io, meta.qos);

    // Older files end at one of these checks. The fields that they lack count as not set.
    if (!io.has_more()) return;
    io.u64(meta.contract.max_bytes);
    io.nanoseconds(meta.contract.max_age);
    if (!io.has_more()) return;
    io.list(meta.type_objects, [&](auto& object) { io.octets(object); });
    io.octets(meta.key.type_hash);
    if (io.has_more()) io.flag(meta.key.stays_on_host);
    const bool needs_format_8 = !meta.definition.text.empty();
    const bool needs_format_5 = meta.contract.cleanup != ContractCleanup::ended ||
                                meta.disable_positive_acks || needs_format_8;
    const bool has_protection = needs_format_5 || !meta.key.protection.is_off();
    if (io.has_more(has_protection || !meta.key.offer.empty())) io.octets(meta.key.offer);
    if (io.has_more(has_protection)) protection_fields(io, meta.key.protection);
    if (!io.has_more(needs_format_5)) return;
    io.enumeration(meta.contract.cleanup, ContractCleanup::disposed);
    io.flag(meta.disable_positive_acks);
    if (!io.has_more(needs_format_8)) return;
    io.octets(meta.definition.encoding);
    io.octets(meta.definition.text);
}

}  // namespace

void encode_group_key(const GroupKey& key, Buffer& out) {
    MetaEncoder encoder(out);
    key_fields(encoder, key);
    // An offer or a protection comes with the fields before it, so that no field is mistaken for
    // another.
    const bool has_offer = !key.offer.empty() || !key.protection.is_off();
    if (has_offer || !key.type_hash.empty()) encoder.octets(key.type_hash);
    if (has_offer || key.stays_on_host) encoder.flag(key.stays_on_host);
    if (has_offer) encoder.octets(key.offer);
    if (!key.protection.is_off()) protection_fields(encoder, key.protection);
}

void encode_group_meta(const GroupMeta& meta, Buffer& out) {
    MetaEncoder encoder(out);
    meta_fields(encoder, meta);
}

std::optional<GroupMeta> decode_group_meta(ByteView bytes) {
    MetaDecoder decoder(bytes);
    GroupMeta meta;
    meta_fields(decoder, meta);
    if (!decoder.ok()) return std::nullopt;
    if (meta.key.protection.is_off() && meta.key.protection != Protection{}) return std::nullopt;
    return meta;
}

}  // namespace durability
