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

}  // namespace

bool hides_value(const GroupTable& groups,
                 const Group& group,
                 const SampleIndex& index,
                 const SampleIndex::Entry& entry) {
    if (!disposes(entry.flags) || entry.instance == SampleIndex::none) return false;
    const auto is_older_value = [&](const SampleIndex::Entry& one) {
        return holds_value(one.flags) &&
               (one.arrival < entry.arrival || one.source_timestamp < entry.source_timestamp);
    };
    return std::ranges::any_of(groups.of_topic(group.meta.key.topic), [&](const Group* other) {
        if (other == &group || !may_share_readers(group.meta.key, other->meta.key)) return false;
        const auto samples = samples_of_instance(*other, index.instance(entry.instance).key);
        return !is_disposed(samples) && std::ranges::any_of(samples, is_older_value);
    });
}

}  // namespace durability::store
