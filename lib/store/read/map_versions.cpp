#include "store/read/map_versions.hpp"

#include "store/read/version_list.hpp"

#include <algorithm>

namespace durability::store {

std::vector<MapVersion> list_map_versions(const StoreContext& store, const VersionTable& versions) {
    std::vector<MapVersion> result;
    for (const auto& [hash, all] : versions.all()) {
        const auto map = std::ranges::find_if(
            all, [](const StoredVersion& one) { return !one.map_type.empty(); });
        if (map == all.end()) continue;
        const VersionList list = list_versions(store, versions, map->topic);
        for (const StoredVersion* const version : list.kept) {
            result.push_back(
                {map->topic, version->map_type, shown_version(*version), version->summary.saved});
            result.back().version.is_current = std::ranges::count(list.current, version) > 0;
            result.back().is_replaced_by_put = version->summary.put != GuidPrefix{};
            if (version->writers.size() == 1) result.back().writer = *version->writers.begin();
        }
    }
    return result;
}

}  // namespace durability::store
