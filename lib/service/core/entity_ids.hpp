// Entity ids of our endpoints, the same in every run: peers recognise an endpoint that returns by
// it (semantics.md, section 7a). Pure; what is new is told, so that it can be stored.
#pragma once

#include "model/guid.hpp"
#include "service/core/identity.hpp"
#include "store/api/commands.hpp"

#include <map>
#include <string>
#include <unordered_set>

namespace durability::service {

class EntityIds {
  public:
    // An id given out by an earlier run.
    void restore(Side side, const std::string& description, EntityId id);
    // The same from its record. Ignores records of other kinds.
    void restore(const store::Record& record);

    struct Given {
        EntityId id;
        bool is_new{false};  // to be stored before peers hear of it
    };
    // The id of the endpoint that `description` names; the kind is part of the id
    // (RTPS 2.5, 9.3.1.2).
    Given claim(Side side, const std::string& description, EntityKind kind);

    // All that were given out, in this run or an earlier one, and not retired, by description.
    [[nodiscard]] const std::map<std::string, EntityId>& all(Side side) const {
        return tables_[side].known;
    }
    // Peers were told that this endpoint is gone, and not all of them may have heard: one of the
    // same description gets another id, and nobody this one, as long as the daemon runs.
    void retire(Side side, const std::string& description);

  private:
    struct Table {
        std::map<std::string, EntityId> known;
        std::unordered_set<std::uint32_t> used;  // the three octets that are not the kind
        std::uint32_t next{1};
    };
    PerSide<Table> tables_;
};

}  // namespace durability::service
