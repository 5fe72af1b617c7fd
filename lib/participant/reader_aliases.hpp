// The entity ids under which a local reader appears to single remote processes. To its writers an
// alias is a reader of its own, with the same QoS. Here all of them are one reader with one state,
// so they request and acknowledge the same. Pure.
#pragma once

#include "discovery/sedp.hpp"
#include "discovery/spdp.hpp"

#include <compare>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace durability::participant {

class ReaderAliases {
  public:
    // By process, because the participants of a Cyclone DDS process share what they discover.
    struct Key {
        EntityId reader;
        GuidPrefix process;  // see discovery::process_of()
        friend auto operator<=>(const Key&, const Key&) = default;
    };

    explicit ReaderAliases(const discovery::Spdp& spdp) : spdp_(spdp) {}

    // `ids` is oldest first, and includes the reader's own unless that is hidden from the process.
    // Empty: the process gets the reader like any other. Returns the former ids.
    std::vector<EntityId> set(const Key& key, std::vector<EntityId> ids);
    [[nodiscard]] const std::map<Key, std::vector<EntityId>>& all() const { return ids_; }
    // Empty if the reader has no alias for the participant.
    [[nodiscard]] std::span<const EntityId> ids_for(EntityId reader, const GuidPrefix& peer) const;
    [[nodiscard]] bool is_hidden(EntityId reader, const GuidPrefix& peer) const;
    // Nothing if the participant is unknown.
    [[nodiscard]] std::optional<GuidPrefix> process_of(const GuidPrefix& peer) const;
    [[nodiscard]] discovery::Audience participants_of(const GuidPrefix& process) const;

  private:
    const discovery::Spdp& spdp_;
    std::map<Key, std::vector<EntityId>> ids_;
};

}  // namespace durability::participant
