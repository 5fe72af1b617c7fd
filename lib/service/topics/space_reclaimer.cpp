#include "service/topics/space_reclaimer.hpp"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

namespace durability::service {

void SpaceReclaimer::on_room(const store::WriterRoom& room) {
    if (room.is_there) return;
    paused_[room.writer] = false;
    next_look_ = MonoTime::min();
}

void SpaceReclaimer::tick(Now now) {
    std::erase_if(paused_, [this](const auto& entry) {
        return context_.groups.of_writer(entry.first) == nullptr ||
               gate_.exhausted_limit(entry.first).empty();
    });
    if (paused_.empty()) batch_ = 1;
    if (paused_.empty() || purges_ > 0 || now.mono < next_look_) return;
    for (auto& [writer, is_reported] : paused_) {
        const ServedGroup& group = *context_.groups.of_writer(writer);
        const std::string_view limit = gate_.exhausted_limit(writer);
        if (purge_for(group, limit)) return;
        if (std::exchange(is_reported, true)) continue;
        context_.report(context_.domain_event(EventKind::IngestStalled,
                                              {{"topic", group.meta.key.topic},
                                               {"writer", to_string(writer)},
                                               {"limit", std::string(limit)}}),
                        group.meta.key.topic,
                        now);
    }
    // A publisher may end meanwhile. The search visits every group, so it is not made in each turn.
    next_look_ = after(now.mono, Timing::progress);
}

bool SpaceReclaimer::purge_for(const ServedGroup& group, std::string_view limit) {
    if (limit == store::quota_without_rule) return false;
    const bool counts_any_storage = limit == "limits.total_samples";
    std::vector<std::tuple<MonoTime, Guid, ServedGroup*>> withheld;
    for (const auto& [key, other] : context_.groups.all()) {
        if (!other->policy.is_cover() || other->state != ServedGroup::State::open ||
            (!counts_any_storage && other->meta.storage != group.meta.storage))
            continue;
        for (const Guid& source : other->authors) {
            if (cover_.is_spent(*other, source))
                withheld.emplace_back(sources_.of(source).ended_at, source, other.get());
        }
    }
    if (withheld.empty()) return false;
    std::ranges::sort(withheld);
    withheld.resize(std::min(withheld.size(), batch_));
    for (const auto& [ended, source, owner] : withheld) {
        context_.commands.emplace_back(store::PurgeSamples{0, owner->handle, source, {}});
        cover_ends_.give_up(*owner, source);
    }
    purges_ = withheld.size();
    batch_ = 2 * withheld.size();
    return true;
}

}  // namespace durability::service
