#include "fleet/protocol/versions.hpp"

#include "base/invariant.hpp"
#include "model/version_rotation.hpp"

#include <algorithm>
#include <utility>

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

Duration lifetime_of(const Entry& version) {
    constexpr std::uint64_t year = 365 * 86'400;
    return std::chrono::seconds{std::min(version.stood.value_or(year), year)};
}

void rotate_versions(Head& head, const std::string& topic, std::size_t depth) {
    std::vector<std::uint64_t> numbers;
    std::vector<Duration> lifetimes;
    for (const Entry& version : head.versions) {
        if (version.topic != topic) continue;
        numbers.push_back(version.number);
        lifetimes.push_back(lifetime_of(version));
    }
    const std::vector<bool> is_out = rotated_out(lifetimes, depth);
    for (std::size_t at = 0; at < numbers.size(); ++at) {
        if (is_out[at])
            drop_version(head, std::ranges::find(head.versions, numbers[at], &Entry::number));
    }
}

}  // namespace

std::uint64_t estimate_since(std::uint64_t published,
                             const Entry* replaced,
                             std::optional<Duration> age) {
    const std::uint64_t before = replaced == nullptr ? 0 : replaced->provenance.published;
    if (!age) return replaced == nullptr ? published : before;
    const auto seconds = static_cast<std::uint64_t>(*age / std::chrono::seconds{1});
    return std::max(before, published - std::min(published, seconds));
}

// After a step of the clock in either direction, the state counts as one that stood for long.
void end_state(Entry& replaced, const Entry* successor) {
    const std::uint64_t since = std::exchange(replaced.since, 0);
    const std::uint64_t end = successor == nullptr ? 0 : successor->provenance.published;
    if (since != 0 && end >= since) replaced.stood = end - since;
}

std::vector<Entry> add_version(Head& head, Entry replaced, std::size_t depth) {
    invariant(depth > 0 && replaced.number == 0, "a current state becomes a version");
    std::vector<Entry>& versions = head.versions;
    const std::string topic = replaced.topic;
    const auto repeated = std::ranges::find_if(versions, [&](const Entry& version) {
        return version.topic == topic && version.provenance.has_content_of(replaced.provenance);
    });
    if (repeated != versions.end()) {
        if (lifetime_of(*repeated) > lifetime_of(replaced)) replaced.stood = repeated->stood;
        drop_version(head, repeated);
    }
    replaced.number = ++head.last_number;
    versions.push_back(std::move(replaced));
    rotate_versions(head, topic, depth);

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
