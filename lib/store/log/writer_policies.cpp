#include "store/log/writer_policies.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "store/log/log_format.hpp"

#include <utility>

namespace durability::store {

QosDuration WriterPolicies::lifespan_at(Arrival arrival, QosDuration current) const {
    const auto found = std::ranges::lower_bound(earlier_, arrival, {}, &EarlierLifespan::through);
    return found == earlier_.end() ? current : found->lifespan;
}

void WriterPolicies::set(const WriterQos& qos, std::span<const Arrival> retained) {
    const QosDuration current = qos_.value_or(qos).lifespan;
    std::vector<EarlierLifespan> earlier;
    for (const Arrival arrival : retained) {
        const QosDuration lifespan = lifespan_at(arrival, current);
        if (!earlier.empty() && earlier.back().lifespan == lifespan) earlier.pop_back();
        earlier.push_back({arrival, lifespan});
    }
    if (!earlier.empty() && earlier.back().lifespan == qos.lifespan) earlier.pop_back();
    earlier_ = std::move(earlier);
    qos_ = qos;
}

std::int32_t WriterPolicies::strength(const GroupMeta& group) const {
    return qos_ ? qos_->ownership_strength : group.qos.ownership_strength;
}

bool WriterPolicies::can_expire(const GroupMeta& group) const {
    return !earlier_.empty() || !(qos_ ? qos_->lifespan : group.qos.lifespan).infinite();
}

WallTime WriterPolicies::end_of_lifespan(const GroupMeta& group,
                                         Arrival arrival,
                                         Timestamp written) const {
    const QosDuration lifespan = lifespan_at(arrival, qos_ ? qos_->lifespan : group.qos.lifespan);
    if (lifespan.infinite() || !written.valid()) return WallTime::max();
    return to_wall_time(written) + to_duration(lifespan);
}

bool WriterPolicies::is_expired(const GroupMeta& group,
                                Arrival arrival,
                                Timestamp written,
                                WallTime now) const {
    const WallTime end = end_of_lifespan(group, arrival, written);
    return end != WallTime::max() && now >= end;
}

void WriterPolicies::encode(Buffer& out) const {
    if (!qos_) return;
    const auto history = qos_->history.value_or(durability::History{});
    Buffer body;
    ByteWriter writer(body);
    writer.i32(qos_->lifespan.seconds);
    writer.u32(qos_->lifespan.fraction);
    writer.i32(qos_->ownership_strength);
    writer.u8(qos_->history ? 1 : 0);
    writer.u8(static_cast<std::uint8_t>(history.kind));
    writer.zeros(2);
    writer.i32(history.depth);
    writer.u32(static_cast<std::uint32_t>(earlier_.size()));
    for (const EarlierLifespan& one : earlier_) {
        writer.u64(one.through);
        writer.i32(one.lifespan.seconds);
        writer.u32(one.lifespan.fraction);
    }
    encode_frame(FrameKind::writer_qos, 0, body, out);
}

std::optional<WriterPolicies> WriterPolicies::decode(ByteView body) {
    ByteReader in(body);
    WriterPolicies result;
    WriterQos& qos = result.qos_.emplace();
    qos.lifespan = {in.i32(), in.u32()};
    qos.ownership_strength = in.i32();
    const std::uint8_t has_history = in.u8();
    const std::uint8_t kind = in.u8();
    in.skip(2);
    const std::int32_t depth = in.i32();
    const std::uint64_t count = in.u32();
    if (!in.ok() || has_history > 1 || kind > 1 || in.remaining() != count * 16)
        return std::nullopt;
    if (has_history == 1) qos.history = durability::History{static_cast<HistoryKind>(kind), depth};
    for (std::uint64_t i = 0; i < count; ++i)
        result.earlier_.push_back({in.u64(), {in.i32(), in.u32()}});
    if (!std::ranges::is_sorted(result.earlier_, {}, &EarlierLifespan::through))
        return std::nullopt;
    return result;
}

}  // namespace durability::store
