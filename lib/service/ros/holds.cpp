#include "service/ros/holds.hpp"

#include "model/map_topics.hpp"
#include "model/put_writer.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {

void Holds::start(const Guid& source, MonoTime now) {
    if (sources_.of(source).held_since == MonoTime::max())
        sources_.amend(source, [&](Publisher& publisher) { publisher.held_since = now; });
}

void Holds::end(const ServedGroup& group) {
    sources_.changes().topics.insert(group.meta.key.topic);
    for (const Guid& source : group.authors) {
        if (sources_.of(source).is_of_earlier_boot)
            sources_.amend(source, [](Publisher& old) { old.held_since = MonoTime::min(); });
    }
}

void Holds::on_group_opened(const ServedGroup& group, const store::OpenedGroup& stored) {
    const auto is_published = [this](const store::KnownWriter& writer) {
        return writer.newest_value != 0 && !is_put_writer(writer.source_writer) &&
               !sources_.of(writer.source_writer).is_imported;
    };
    if (is_map(group.meta.key) && std::ranges::none_of(stored.writers, is_published)) end(group);
}

void Holds::on_first_write(const ServedGroup& group) {
    // One node's transforms or part say nothing about those of the others.
    if (has_frames(group) || (has_parts(group) && restart_replaces(group))) return;
    end(group);
}

}  // namespace durability::service
