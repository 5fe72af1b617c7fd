#include "security/link/link_table.hpp"

#include <algorithm>
#include <utility>

namespace durability::security {
namespace {

constexpr std::string_view link_suffix = ".link";

}  // namespace

Link* LinkTable::find(const GuidPrefix& peer) const {
    const auto found = links_.find(peer);
    return found == links_.end() ? nullptr : found->second.get();
}

Link* LinkTable::edit(const GuidPrefix& peer) {
    Link* const link = find(peer);
    if (link != nullptr) edited_.insert(peer);
    return link;
}

std::unique_ptr<Link> LinkTable::put(std::unique_ptr<Link> link) {
    const GuidPrefix peer = link->data().guid.prefix;
    edited_.insert(peer);
    return std::exchange(links_[peer], std::move(link));
}

void LinkTable::erase(const GuidPrefix& peer) {
    edited_.insert(peer);
    links_.erase(peer);
    lost_.erase(peer);
}

std::vector<GuidPrefix> LinkTable::peers() const {
    std::vector<GuidPrefix> all;
    all.reserve(links_.size());
    for (const auto& [peer, link] : links_)
        all.push_back(peer);
    return all;
}

void LinkTable::expire(std::size_t max_lost, MonoTime now) {
    while (!lost_.empty()) {
        const auto [peer, expires] =
            *std::ranges::min_element(lost_, {}, [](const auto& entry) { return entry.second; });
        if (lost_.size() <= max_lost && now < expires) return;
        erase(peer);
    }
}

bool LinkTable::is_record(const std::string& name) {
    return name.ends_with(link_suffix);
}

void LinkTable::take_records(KeyRecords& records) {
    for (const GuidPrefix& peer : std::exchange(edited_, {})) {
        Link* const link = find(peer);
        auto record = link == nullptr ? std::optional(Buffer{}) : link->take_record();
        if (record) records[to_string(peer) + std::string(link_suffix)] = *std::move(record);
    }
}

}  // namespace durability::security
