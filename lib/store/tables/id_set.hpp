// A set of small ids that remembers the order of insertion.
#pragma once

#include <cstdint>
#include <vector>

namespace durability::store {

class IdSet {
  public:
    using Id = std::uint32_t;

    [[nodiscard]] bool contains(Id id) const { return id < members_.size() && members_[id] != 0; }
    // False if the id is a member already.
    bool insert(Id id) {
        if (contains(id)) return false;
        if (id >= members_.size()) members_.resize(std::size_t{id} + 1);
        members_[id] = 1;
        order_.push_back(id);
        return true;
    }
    // Takes linear time for a member.
    void erase(Id id) {
        if (!contains(id)) return;
        members_[id] = 0;
        std::erase(order_, id);
    }
    void clear() {
        for (const Id id : order_)
            members_[id] = 0;
        order_.clear();
    }
    [[nodiscard]] bool empty() const { return order_.empty(); }
    [[nodiscard]] const std::vector<Id>& order() const { return order_; }

  private:
    std::vector<std::uint8_t> members_;  // by id
    std::vector<Id> order_;
};

}  // namespace durability::store
