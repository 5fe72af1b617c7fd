#include "store/tables/hidden_values.hpp"

#include "base/glob.hpp"
#include "store/tables/instances.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// Whether readers of one partition may match both groups.
bool may_share_readers(const GroupKey& one, const GroupKey& other) {
    const auto names_of = [](const GroupKey& key) {
        return key.partitions.empty() ? std::vector<std::string>{""} : key.partitions;
    };
    const auto may_match = [](const std::string& first, const std::string& second) {
        return first == second || glob_matches(first, second) || glob_matches(second, first);
    };
    const std::vector<std::string> names = names_of(one);
    return one.type == other.type && one.keyed == other.keyed &&
           std::ranges::find_first_of(names, names_of(other), may_match) != names.end();
}

bool awaits_members(const StoreContext& store, const Group& group, Arrival ending) {
    return store.options_.has_members && ending > group.released_through;
}

}  // namespace

bool holds_ending(const StoreContext& store, Group& group, Arrival ending) {
    if (!awaits_members(store, group, ending)) return false;
    group.held_through = std::max(group.held_through, ending);
    return true;
}

bool holds_dispose(const StoreContext& store,
                   Group& group,
                   const SampleIndex& index,
                   const SampleIndex::Entry& entry) {
    if (hides_value(store, group, index, entry)) {
        std::ignore = holds_ending(store, group, entry.arrival);
        return true;
    }
    if (store.options_.has_members && disposes(entry.flags) && entry.instance != SampleIndex::none)
        store.groups_.expired().add_dispose(
            group, index.instance(entry.instance).key, entry.source_timestamp);
    return false;
}

void report_held_disposes(Group& group, Out& out) {
    if (group.held_through != 0)
        out.push_back(DisposesHeld{group.handle, std::exchange(group.held_through, 0)});
}

bool hides_value(const StoreContext& store,
                 const Group& group,
                 const SampleIndex& index,
                 const SampleIndex::Entry& entry) {
    if (!disposes(entry.flags) || entry.instance == SampleIndex::none) return false;
    if (awaits_members(store, group, entry.arrival)) return true;
    const auto is_older_value = [&](const SampleIndex::Entry& one) {
        return holds_value(one.flags) &&
               (one.arrival < entry.arrival || one.source_timestamp < entry.source_timestamp);
    };
    return std::ranges::any_of(
        store.groups_.of_topic(group.meta.key.topic), [&](const Group* other) {
            if (other == &group || !may_share_readers(group.meta.key, other->meta.key))
                return false;
            const auto samples = samples_of_instance(*other, index.instance(entry.instance).key);
            return !is_disposed(samples) && std::ranges::any_of(samples, is_older_value);
        });
}

}  // namespace durability::store
