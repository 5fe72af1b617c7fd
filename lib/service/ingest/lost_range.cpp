#include "service/ingest/lost_range.hpp"

#include "discovery/peer_facts.hpp"

namespace durability::service {

std::optional<Loss> loss_of(const GroupMeta& group,
                            const SourceWriter& writer,
                            const SkippedRange& skipped) {
    const discovery::EndpointData& data = writer.data;
    const auto [first, last] = skipped.numbers;
    // Other vendors also send a GAP for samples that are filtered, or directed to other readers.
    if (skipped.is_gap && data.vendor != vendor::eclipse && data.vendor != vendor::eprosima)
        return std::nullopt;
    const bool is_start = !writer.has_written;
    // A TRANSIENT_LOCAL writer asks for no more than its own history.
    if (is_start && data.qos.durability == DurabilityKind::transient_local && !writer.is_resumed)
        return std::nullopt;
    Loss loss{.cause = Loss::Cause::short_history,
              .samples = static_cast<std::uint64_t>(last.value - first.value + 1),
              .last = last};
    const bool may_be_replaced =
        data.qos.history.kind == HistoryKind::keep_last && last < skipped.announced_last;
    const bool was_matched = (writer.is_resumed && !skipped.may_be_new_match) ||
                             skipped.first_sent.value_or(next(last)) <= first;
    if (is_start && discovery::forgets_acknowledged(data.vendor, data.qos.durability) &&
        (!may_be_replaced || !was_matched || writer.was_refused)) {
        loss.cause = Loss::Cause::before_match;
        return loss;
    }
    const bool is_needed = group.contract.history == ContractHistory::keep_all ||
                           !group.key.keyed || data.qos.reliability == ReliabilityKind::best_effort;
    return is_needed ? std::optional(loss) : std::nullopt;
}

}  // namespace durability::service
