#include "store/read/version_list.hpp"

#include "model/version_rotation.hpp"
#include "store/read/purge_choice.hpp"

#include <algorithm>

namespace durability::store {
namespace {

std::set<Guid> retained_writers(const std::vector<Group*>& groups) {
    std::set<Guid> writers;
    for (const Group* const group : groups) {
        for (const SourceWriter& writer : group->writers) {
            if (writer.retained > 0) writers.insert(writer.guid);
        }
    }
    return writers;
}

// The greatest of the groups' limits; none until one of them has been opened.
std::uint64_t limit_of_topic(const VersionTable& versions, const std::vector<Group*>& groups) {
    std::optional<std::uint64_t> limit;
    for (const Group* const group : groups)
        limit = std::max(limit, versions.limit_of(*group));
    return limit.value_or(unlimited);
}

// Whether all retained samples are those of the put that replaced the version.
bool is_put_of(const VersionSummary& summary, const std::set<Guid>& writers) {
    const auto is_its = [&](const Guid& writer) { return writer.prefix == summary.put; };
    return !writers.empty() && std::ranges::all_of(writers, is_its);
}

// The epoch if the sample's frame cannot be read.
WallTime time_of_arrival(SegmentTable& segments,
                         const std::vector<Group*>& groups,
                         Arrival arrival) {
    for (const Group* const group : groups) {
        for (const auto& history : group->histories) {
            const SampleIndex& index = history->index;
            const auto at = index.lower_bound(arrival);
            if (at == index.end_position() || index.at(at).arrival != arrival) continue;
            if (const auto received = time_of_reception(segments, index.at(at))) return *received;
        }
    }
    return {};
}

// A file that is damaged at its front names its topic only by a hash. Empty: no other file helps.
std::string topic_of(const StoreContext& store, const VersionTable::Versions& versions) {
    for (const StoredVersion& version : versions) {
        if (!version.topic.empty()) return version.topic;
    }
    for (const auto& group : store.groups_) {
        const std::string& topic = group->meta.key.topic;
        if (hash_of_topic(topic) == versions.front().name.topic) return topic;
    }
    return {};
}

// `rotating`: those of `list.kept` that need a place, newest first.
void apply_rotation(std::vector<const StoredVersion*> rotating,
                    std::uint64_t places,
                    VersionList& list) {
    std::ranges::reverse(rotating);
    std::vector<Duration> lifetimes;
    lifetimes.reserve(rotating.size());
    for (const StoredVersion* const version : rotating)
        lifetimes.push_back(version->summary.lifetime);
    const std::vector<bool> is_out = rotated_out(lifetimes, places);
    for (std::size_t at = 0; at < rotating.size(); ++at) {
        if (!is_out[at]) continue;
        std::erase(list.kept, rotating[at]);
        list.surplus.push_back(rotating[at]);
    }
}

}  // namespace

VersionList list_versions(const StoreContext& store,
                          const VersionTable& versions,
                          const std::string& topic) {
    const std::vector<Group*> groups = groups_of_topic(store.groups_, topic);
    const Revision revision = state_of_topic(store, topic).revision;
    const std::set<Guid> writers = retained_writers(groups);
    // A version that a reboot deletes displaces none on disk.
    ByStorage<std::vector<const StoredVersion*>> rotating;
    VersionList list;
    ByStorage<std::set<Digest>> newer;
    std::optional<Digest> current_digest;
    const VersionTable::Versions& all = versions.of(topic);
    for (auto at = all.rbegin(); at != all.rend(); ++at) {
        const StoredVersion& version = *at;
        if (!version.is_saved) continue;
        if (is_put_of(version.summary, writers)) current_digest = version.summary.put_digest;
        const bool is_whole = !version.is_damaged;
        const bool is_not_replaced = is_whole && version.revision == revision;
        // The version that a rollback has brought back takes no other version's place.
        const bool is_restored = is_whole && current_digest == version.summary.digest;
        const bool is_repeated =
            is_whole && !newer[version.storage].insert(version.summary.digest).second;
        // A file that could not be read may be whole, behind an I/O error.
        bool is_kept = version.name.is_pinned || !is_whole;
        if (!is_kept && !is_not_replaced && !is_repeated) {
            is_kept = true;
            if (!is_restored) rotating[version.storage].push_back(&version);
        }
        // A version that goes does not stand in for an older one with its content.
        if (!is_kept && is_not_replaced && !is_repeated)
            newer[version.storage].erase(version.summary.digest);
        (is_kept ? list.kept : list.surplus).push_back(&version);
        if (is_kept && (is_not_replaced || is_restored)) list.current.push_back(&version);
    }
    apply_rotation(std::move(rotating.disk), limit_of_topic(versions, groups), list);
    apply_rotation(std::move(rotating.memory), limit_of_topic(versions, groups), list);
    return list;
}

TopicVersion shown_version(const StoredVersion& version) {
    return {.number = version.name.number,
            .written = version.summary.written,
            .sources = version.summary.sources,
            .samples = version.revision.samples,
            .payload_bytes = version.payload_bytes,
            .is_pinned = version.name.is_pinned,
            .is_damaged = version.is_damaged,
            .is_in_memory = version.storage == StorageKind::memory,
            .is_of_crash = version.summary.is_of_crash,
            .stood = version.stood()};
}

TopicHistory history_of_topic(const StoreContext& store,
                              const RecordFile::Table& records,
                              const VersionTable& versions,
                              const std::string& topic) {
    const std::vector<Group*> groups = groups_of_topic(store.groups_, topic);
    const FeedTopic state = state_of_topic(store, topic);
    TopicHistory history{.topic = topic};
    history.is_stored =
        state.revision.samples > 0 || std::ranges::any_of(groups, &Group::has_folder);
    history.current = {.written = time_of_arrival(store.segments_, groups, state.revision.newest),
                       .sources = source_names(records, retained_writers(groups)),
                       .samples = state.revision.samples,
                       .payload_bytes = state.payload_bytes,
                       .is_current = true,
                       .is_damaged = state.is_damaged};
    const VersionList list = list_versions(store, versions, topic);
    for (const StoredVersion* const version : list.kept) {
        history.versions.push_back(shown_version(*version));
        history.versions.back().is_current = std::ranges::count(list.current, version) > 0;
    }
    return history;
}

std::vector<DamagedVersion> list_damaged_versions(const StoreContext& store,
                                                  const VersionTable& versions) {
    std::vector<DamagedVersion> damaged;
    for (const auto& [hash, all] : versions.all()) {
        for (const StoredVersion& version : all) {
            if (!version.is_damaged) continue;
            damaged.push_back({topic_of(store, all),
                               version.name.number,
                               versions.path_of(version),
                               version.name.is_pinned,
                               version.is_corrupt});
        }
    }
    return damaged;
}

std::vector<std::string> source_names(const RecordFile::Table& records,
                                      const std::set<Guid>& writers) {
    constexpr std::size_t most_names = 100;
    std::set<std::string> names;
    for (const Guid& writer : writers) {
        const Publisher publisher = find_publisher(records, writer).value_or(Publisher{});
        const bool is_node = publisher.origin != Publisher::Origin::put && !publisher.node.empty();
        const std::string& name = is_node ? publisher.node : publisher.program;
        names.insert(name.empty() ? to_string(writer) : name);
        if (names.size() == most_names) break;
    }
    return {names.begin(), names.end()};
}

}  // namespace durability::store
