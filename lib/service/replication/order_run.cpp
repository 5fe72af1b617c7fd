#include "service/replication/order_run.hpp"

#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"

#include <algorithm>

namespace durability::service {

std::uint64_t OrderRun::new_ticket() {
    return *tickets_.insert(parts_.context.next_ticket()).first;
}

bool OrderRun::step(Now now) {
    if (!tickets_.empty()) return false;
    if (!is_due_) return true;
    const auto is_unready = [](const ServedGroup* group) {
        return group->state != ServedGroup::State::open;
    };
    if (now.mono < next_attempt_ || parts_.context.store_blocked ||
        std::ranges::any_of(parts_.context.groups.of_topic(order_.topic), is_unready))
        return false;
    is_due_ = false;
    next_attempt_ = after(now.mono, Timing::progress);
    const WallTime given = now.wall - (now.mono - given_);
    // The state of a fleet's topic is this robot's own.
    const bool is_shared = !parts_.ingest.recorder().copies().is_fleet_topic(order_.topic);
    if (is_shared && order_.is_purge) purge(given);
    if (!order_.is_purge) parts_.ingest.concerns().dismiss(order_.topic);
    const bool is_whole = !order_.writer && !order_.instance && !order_.only_old_types;
    if (is_whole && (is_shared || !order_.is_purge))
        parts_.ingest.losses().dismiss_earlier(order_.topic, given, order_.sources);
    parts_.context.commands.emplace_back(store::SyncRecords{new_ticket()});
    return false;
}

void OrderRun::purge(WallTime given) {
    parts_.ingest.recorder().submit();
    const store::PurgeBound bound{
        given, parts_.replay.progress().arrival_at(given_), order_.sources, order_.only_old_types};
    // Versions are those of all groups, also of one that stays on this host.
    bool purges_versions = !order_.only_old_types;
    for (const ServedGroup* const group : parts_.context.groups.of_topic(order_.topic)) {
        purges_versions = purges_versions && group->is_replicated();
        if (!group->is_replicated()) continue;
        parts_.context.commands.emplace_back(store::PurgeSamples{new_ticket(),
                                                                 group->handle,
                                                                 order_.writer,
                                                                 order_.instance,
                                                                 order_.latched,
                                                                 false,
                                                                 bound});
    }
    if (!purges_versions) return;
    parts_.context.commands.emplace_back(store::AskVersions{new_ticket(),
                                                            order_.topic,
                                                            store::AskVersions::Action::purge,
                                                            0,
                                                            order_.writer,
                                                            order_.instance,
                                                            false,
                                                            order_.purges_pins,
                                                            given});
}

void OrderRun::on_answer(std::uint64_t ticket, bool has_succeeded) {
    if (tickets_.erase(ticket) != 0 && !has_succeeded) is_due_ = true;
}

}  // namespace durability::service
