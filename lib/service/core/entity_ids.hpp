// Entity ids of our endpoints, the same in every run: peers recognise an endpoint that returns by
// it (semantics.md, section 7a). Pure; what is new is told, so that it can be stored.
#pragma once

#include "model/guid.hpp"
#include "service/core/identity.hpp"
#include "store/api/commands.hpp"

#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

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
    // The next endpoint of this description gets another id.
    void retire(Side side, const std::string& description);

    // The endpoint has ended; see Retractions. False if that is known already.
    bool retract(Side side, EntityId id);
    [[nodiscard]] const std::set<EntityId>& retracted(Side side) const {
        return tables_[side].retracted;
    }
    // The ids that retract() was given since the last call.
    [[nodiscard]] std::vector<EntityId> take_retracted(Side side);
    void forget_retracted(Side side, EntityId id) { tables_[side].retracted.erase(id); }
    [[nodiscard]] static Buffer retracted_key(Side side, EntityId id);
    // The record that makes the next run continue behind all ids that were given out so far.
    [[nodiscard]] store::SaveRecord next_id_record(Side side, std::uint64_t ticket) const;

  private:
    // Above the numbers that a store from before 0.9.0 has used without keeping a record of them.
    static constexpr std::uint32_t first_number = 0x010000;
    struct Table {
        std::map<std::string, EntityId> known;
        std::unordered_set<std::uint32_t> used;  // the three octets that are not the kind
        std::uint32_t next{first_number};
        std::set<EntityId> retracted;
        std::vector<EntityId> newly_retracted;
    };
    PerSide<Table> tables_;
};

}  // namespace durability::service
