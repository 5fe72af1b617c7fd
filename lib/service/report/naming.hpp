// A node's name may arrive after its first sample. Until then the topic holds that sample beside
// the one of the node's earlier run, and must not be taken for a state of its own. No I/O.
#pragma once

#include "service/core/source_table.hpp"
#include "service/report/report.hpp"

#include <algorithm>
#include <chrono>
#include <string>

namespace durability::service {

// Until when such a name is awaited on the topic. min(): none is.
[[nodiscard]] inline MonoTime name_awaited_until(const DomainView& view, const std::string& topic) {
    constexpr Duration timeout = std::chrono::seconds{2};
    bool has_ended_node = false;
    MonoTime until = MonoTime::min();
    for (const ServedGroup* group : view.groups.of_topic(topic)) {
        for (const Guid& source : group->authors) {
            const PublisherLife& life = view.sources.life_of(source);
            if (!life.publisher.is_live()) {
                has_ended_node = has_ended_node || !life.publisher.node.empty();
            } else if (life.publisher.node.empty() && life.first_write) {
                until = std::max(until, after(*life.first_write, timeout));
            }
        }
    }
    return has_ended_node ? until : MonoTime::min();
}

}  // namespace durability::service
