#include "participant/reader_aliases.hpp"

#include "discovery/peer_facts.hpp"

#include <algorithm>
#include <utility>

namespace durability::participant {

std::vector<EntityId> ReaderAliases::set(const Key& key, std::vector<EntityId> ids) {
    std::vector<EntityId> former = std::exchange(ids_[key], std::move(ids));
    if (ids_.at(key).empty()) ids_.erase(key);
    return former;
}

std::span<const EntityId> ReaderAliases::ids_for(EntityId reader, const GuidPrefix& peer) const {
    if (ids_.empty()) return {};
    const auto process = process_of(peer);
    const auto found = process ? ids_.find({reader, *process}) : ids_.end();
    if (found == ids_.end()) return {};
    return found->second;
}

bool ReaderAliases::is_hidden(EntityId reader, const GuidPrefix& peer) const {
    const std::span<const EntityId> ids = ids_for(reader, peer);
    return !ids.empty() && std::ranges::count(ids, reader) == 0;
}

std::optional<GuidPrefix> ReaderAliases::process_of(const GuidPrefix& peer) const {
    const discovery::RemoteParticipant* remote = spdp_.find(peer);
    if (remote == nullptr) return std::nullopt;
    return discovery::process_of(remote->data);
}

discovery::Audience ReaderAliases::participants_of(const GuidPrefix& process) const {
    return [this, process](const GuidPrefix& peer) { return process_of(peer) == process; };
}

}  // namespace durability::participant
