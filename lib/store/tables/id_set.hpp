// A set of small ids that remembers the order of insertion.
#pragma once

#include <cstdint>
#include <utility>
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
    // Takes constant time, because the id stays in order(). remove() takes it out there too.
    void erase(Id id) {
        if (contains(id)) members_[id] = 0;
    }
    void remove(Id id) {
        erase(id);
        std::erase(order_, id);
    }
    void clear() {
        for (const Id id : order_)
            erase(id);
        order_.clear();
    }
    [[nodiscard]] bool empty() const { return order_.empty(); }
    [[nodiscard]] const std::vector<Id>& order() const { return order_; }
    // The ids stay members: the caller erases or requeues each.
    [[nodiscard]] std::vector<Id> take_order() { return std::exchange(order_, {}); }
    void requeue(Id id) { order_.push_back(id); }

  private:
    std::vector<std::uint8_t> members_;  // by id
    std::vector<Id> order_;
};

}  // namespace durability::store
