// The QoS that the store keeps for one writer (rule H5 of lib/semantics.md), and its frame
// (LOG-FORMAT.md, section 7). For a writer without stored QoS the group's QoS holds.
#pragma once

#include "store/api/commands.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <vector>

namespace durability::store {

class WriterPolicies {
  public:
    [[nodiscard]] const std::optional<WriterQos>& qos() const { return qos_; }
    // `retained` are the writer's retained samples, ascending; they keep their LIFESPAN. The first
    // QoS of a writer also applies to the samples that were stored without one.
    void set(const WriterQos& qos, std::span<const Arrival> retained);

    // The group's contract with the writer's own history, if it has one.
    [[nodiscard]] Contract contract(const GroupMeta& group) const {
        Contract result = group.contract;
        if (!qos_ || !qos_->history) return result;
        const bool keeps_all = qos_->history->kind == HistoryKind::keep_all;
        result.history = keeps_all ? ContractHistory::keep_all : ContractHistory::keep_last;
        result.depth = static_cast<std::uint64_t>(std::max(1, qos_->history->depth));
        return result;
    }
    [[nodiscard]] std::int32_t strength(const GroupMeta& group) const;
    // Whether any sample of the writer can have a finite LIFESPAN.
    [[nodiscard]] bool can_expire(const GroupMeta& group) const;
    [[nodiscard]] bool is_expired(const GroupMeta& group,
                                  Arrival arrival,
                                  Timestamp written,
                                  WallTime now) const;
    // max(): never.
    [[nodiscard]] WallTime end_of_lifespan(const GroupMeta& group,
                                           Arrival arrival,
                                           Timestamp written) const;

    // Appends a writer QoS frame, or nothing for a writer without stored QoS.
    void encode(Buffer& out) const;
    [[nodiscard]] static std::optional<WriterPolicies> decode(ByteView body);

  private:
    struct EarlierLifespan {
        Arrival through{0};
        QosDuration lifespan;
    };
    [[nodiscard]] QosDuration lifespan_at(Arrival arrival, QosDuration current) const;

    std::optional<WriterQos> qos_;
    std::vector<EarlierLifespan> earlier_;  // ascending
};

}  // namespace durability::store
