#include "service/replay/writer_history.hpp"

#include "discovery/peer_facts.hpp"

#include <algorithm>

namespace durability::service {

// For late readers a Cyclone DDS writer keeps the history of its DURABILITY_SERVICE.
std::optional<WriterDepth> depth_of(const discovery::EndpointData& writer) {
    if (!discovery::peer_facts(writer.vendor).announces_depth) return WriterDepth{};
    const History history =
        writer.qos.durability == DurabilityKind::transient_local
            ? writer.qos.durability_service.value_or(DurabilityServiceQos{}).history
            : writer.qos.history;
    if (history.kind == HistoryKind::keep_all) return std::nullopt;
    return WriterDepth{static_cast<std::size_t>(std::max(history.depth, 1)), true};
}

bool keeps_too_little(const SourceWriter& writer, const OrderingRule& rule) {
    return !rule.drops_older() && depth_of(writer.data);
}

bool may_keep_history(const ServedGroup& group, const Guid& source) {
    return !discovery::forgets_acknowledged(discovery::vendor_of(source.prefix),
                                            group.meta.key.durability);
}

}  // namespace durability::service
