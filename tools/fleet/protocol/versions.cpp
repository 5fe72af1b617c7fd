#include "fleet/protocol/versions.hpp"

#include "base/invariant.hpp"

#include <algorithm>

namespace durability::fleet {
namespace {

using Position = std::vector<Entry>::iterator;

// The share of largest_head that versions may take, which is about 900 of them.
constexpr std::size_t versions_budget = 400'000;

std::size_t encoded_size(const std::vector<Entry>& versions) {
    constexpr std::size_t fixed_members = 400;
    std::size_t size = 0;
    for (const Entry& version : versions)
        size += fixed_members + version.topic.size() + version.provenance.source.size();
    return size;
}

const Entry& drop_version(Head& head, Position version) {
    head.spent.push_back(std::move(*version));
    head.versions.erase(version);
    return head.spent.back();
}

// The oldest version that is not the newest of its topic, or the end.
Position oldest_spare(std::vector<Entry>& versions) {
    for (auto version = versions.begin(); version != versions.end(); ++version) {
        if (std::ranges::find(std::next(version), versions.end(), version->topic, &Entry::topic) !=
            versions.end())
            return version;
    }
    return versions.end();
}

}  // namespace

std::vector<Entry> add_version(Head& head, Entry replaced, std::size_t depth) {
    invariant(depth > 0 && replaced.number == 0, "a current state becomes a version");
    std::vector<Entry>& versions = head.versions;
    const std::string topic = replaced.topic;
    const auto repeated = std::ranges::find_if(versions, [&](const Entry& version) {
        return version.topic == topic && version.provenance.has_content_of(replaced.provenance);
    });
    if (repeated != versions.end()) drop_version(head, repeated);
    replaced.number = ++head.last_number;
    versions.push_back(std::move(replaced));
    while (static_cast<std::size_t>(std::ranges::count(versions, topic, &Entry::topic)) > depth)
        drop_version(head, std::ranges::find(versions, topic, &Entry::topic));

    std::vector<Entry> dropped;
    while (encoded_size(versions) > versions_budget) {
        const auto spare = oldest_spare(versions);
        dropped.push_back(drop_version(head, spare == versions.end() ? versions.begin() : spare));
    }
    return dropped;
}

std::vector<Entry> drop_versions_for_space(Head& head, std::uint64_t bytes) {
    std::vector<Entry> dropped;
    for (std::uint64_t freed = 0; freed < bytes; freed += dropped.back().size) {
        const auto spare = oldest_spare(head.versions);
        if (spare == head.versions.end()) break;
        dropped.push_back(drop_version(head, spare));
    }
    return dropped;
}

}  // namespace durability::fleet
