#include "service/replay/replay_mode.hpp"

#include "discovery/peer_facts.hpp"
#include "service/replay/late_reader.hpp"
#include "service/rules/topic_kind.hpp"

namespace durability::service {

OrderingRule ordering_for(const ServedGroup& group, const LateReader& reader) {
    using Kind = OrderingRule::Kind;
    const bool is_keep_last = group.meta.contract.history == ContractHistory::keep_last;
    OrderingRule rule;
    rule.is_per_writer = has_frames(group) || has_parts(group);
    rule.by_source_timestamp =
        reader.data.qos.destination_order == DestinationOrderKind::by_source_timestamp;
    // A reader that announces no history counts as KEEP_LAST, of an unknown depth.
    const History& history = reader.data.qos.history;
    if (is_keep_last || history.kind == HistoryKind::keep_last) rule.kind = Kind::log_to_newest;
    const bool keeps_latest_arrival = history == History{HistoryKind::keep_last, 1} &&
                                      !rule.by_source_timestamp &&
                                      discovery::peer_facts(reader.data.vendor).announces_depth;
    if (!is_history(group) || (keeps_latest_arrival && (is_keep_last || !rule.is_per_writer)))
        rule.kind = Kind::newest_only;
    if (group.policy.is_cover()) {
        rule.live_overrides = true;
    } else if (reader.is_daemon()) {
        rule.is_for_daemon = true;
    } else {
        rule.live_overrides = rule.is_one_map = is_kept_map(group);
    }
    return rule;
}

// Another daemon discovers a writer as soon as this one does.
bool has_windows(const ServedGroup& group, const LateReader& reader) {
    return !group.policy.is_cover() && !reader.is_daemon();
}

std::optional<Outage> outage_of(const ServedGroup& group,
                                const LateReader& reader,
                                const Reachability::Answer& answer) {
    using Silence = Reachability::Silence;
    if (!answer.silent_since) return std::nullopt;
    if (group.policy.is_cover()) {
        if (answer.silence != Silence::unreachable) return std::nullopt;
        // The link may have returned at any time after the last lost probe.
        return Outage{.since = *answer.silent_since, .until = answer.silent_until};
    }
    // Duplicates cannot harm another daemon, so a single lost probe counts.
    if (reader.is_daemon()) return Outage{*answer.silent_since};
    // A process on this machine has no link that could fail, and is only busy.
    const bool is_local = reader.location.is_on_this_machine();
    if (answer.silence < (is_local ? Silence::link_failure : Silence::short_outage))
        return std::nullopt;
    return Outage{*answer.silent_since - Timing::round_trip, answer.silence};
}

bool newest_value_wins(const ServedGroup& group) {
    return group.policy.is_cover() ||
           (group.meta.contract.history == ContractHistory::keep_last && !has_parts(group));
}

bool goes_by_frames(const ServedGroup& group) {
    return has_frames(group) && newest_value_wins(group);
}

}  // namespace durability::service
