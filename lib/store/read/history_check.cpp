#include "store/read/history_check.hpp"

#include "store/read/sample_reader.hpp"

#include <algorithm>

namespace durability::store {
namespace {

using CheckedGroups = std::vector<const Group*>;

CheckedGroups stored_groups(const StoreContext& store, const std::vector<GroupKey>& keys) {
    CheckedGroups groups;
    for (const GroupKey& key : keys) {
        if (const Group* const group = store.groups_.find(key)) groups.push_back(group);
    }
    return groups;
}

bool has_any_sample(const Group* group) {
    return std::ranges::any_of(group->histories,
                               [](const auto& history) { return history->index.size() > 0; });
}

bool has_unreadable_samples(const StoreContext& store, const Group& group) {
    const auto is_damaged = [&](LogId id) {
        return store.segments_[id].is_damaged() && store.segments_[id].live_frames > 0;
    };
    return !group.is_loaded() || group.damaged_files > 0 || group.unread.missing() > 0 ||
           std::ranges::any_of(segments_of(group), is_damaged);
}

// What decides the state of an instance: its last value or dispose.
struct InstanceEnd {
    Arrival arrival{0};
    bool is_alive{false};

    [[nodiscard]] bool overrides(const InstanceEnd& other) const {
        return arrival > other.arrival && (is_alive || other.is_alive);
    }
};
// By instance_number(). Samples whose key is not known share the number 0.
using InstanceEnds = std::unordered_map<std::uint64_t, InstanceEnd>;

InstanceEnds instance_ends(const StoreContext& store, const CheckedGroups& groups) {
    InstanceEnds ends;
    for (const Group* group : groups) {
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
            if ((!holds_value(entry.flags) && !disposes(entry.flags)) ||
                is_over(store, *group, index, entry, store.reporter_.now()))
                return;
            InstanceEnd& end =
                ends[entry.instance == SampleIndex::none
                         ? 0
                         : instance_number(index.is_keyed(), index.instance(entry.instance).key)];
            if (entry.arrival > end.arrival) end = {entry.arrival, !disposes(entry.flags)};
        });
    }
    return ends;
}

// Whether a reader of both would end in another state than one of `readable` alone.
bool changes_state(const StoreContext& store,
                   const CheckedGroups& unreadable,
                   const CheckedGroups& readable) {
    const InstanceEnds hidden = instance_ends(store, unreadable);
    if (hidden.empty()) return false;
    // A later sample replaces nothing in a log.
    if (std::ranges::any_of(unreadable, [](const Group* group) {
            return group->meta.contract.history == ContractHistory::keep_all &&
                   has_any_sample(group);
        }))
        return true;
    InstanceEnds seen = instance_ends(store, readable);
    return std::ranges::any_of(hidden, [&](const auto& entry) {
        const auto& [instance, end] = entry;
        return instance == 0 || end.overrides(seen[instance]);
    });
}

// Replay withholds such an instance's value, as it is not the newest.
bool replaces_instance(const StoreContext& store,
                       const CheckedGroups& unreadable,
                       const CheckedGroups& readable) {
    const InstanceEnds hidden = instance_ends(store, unreadable);
    if (hidden.empty()) return false;
    return std::ranges::any_of(instance_ends(store, readable), [&](const auto& entry) {
        const auto other = hidden.find(entry.first);
        return other != hidden.end() && other->second.overrides(entry.second);
    });
}

}  // namespace

HistoryChecked check_history(const StoreContext& store,
                             const CheckHistory& command,
                             bool has_unread_folders) {
    const CheckedGroups readable = stored_groups(store, command.readable);
    const CheckedGroups other_qos = stored_groups(store, command.other_qos);
    const CheckedGroups other_type = stored_groups(store, command.other_type);
    const auto is_damaged = [&](const Group* one) { return has_unreadable_samples(store, *one); };
    if (std::ranges::any_of(readable, is_damaged) || std::ranges::any_of(other_qos, is_damaged) ||
        changes_state(store, other_qos, readable) || replaces_instance(store, other_type, readable))
        return {command.ticket, false};
    // Once a program has written its own type, the other samples of other types are not its
    // history.
    const bool is_whole = std::ranges::any_of(readable, has_any_sample) ||
                          !(has_unread_folders || std::ranges::any_of(other_type, is_damaged) ||
                            std::ranges::any_of(other_type, has_any_sample));
    return {command.ticket,
            is_whole,
            command.seeks_values &&
                std::ranges::any_of(instance_ends(store, readable),
                                    [](const auto& entry) { return entry.second.is_alive; })};
}

}  // namespace durability::store
