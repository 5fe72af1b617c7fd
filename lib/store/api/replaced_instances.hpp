// The instances in which the store has replaced or discarded a writer's value for that of another
// writer. The writer itself may still send such a value to a reader. A plain value, of one run.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace durability::store {

class ReplacedInstances {
  public:
    // Beyond this number, any instance counts as replaced.
    static constexpr std::size_t most_named = 1'024;

    // See instance_number(). 0, which is unknown, stands for any instance.
    void add(std::uint64_t instance) {
        if (contains(instance)) return;
        if (instance == 0 || named_.size() == most_named) return add_any();
        named_.insert(std::ranges::lower_bound(named_, instance), instance);
    }
    void add(const ReplacedInstances& other) {
        if (other.has_any_) add_any();
        for (const std::uint64_t instance : other.named_)
            add(instance);
    }
    void add_any() { has_any_ = true; }

    [[nodiscard]] bool empty() const { return !has_any_ && named_.empty(); }
    [[nodiscard]] bool contains(std::uint64_t instance) const {
        return std::ranges::binary_search(named_, instance);
    }
    [[nodiscard]] bool may_contain(std::uint64_t instance) const {
        return has_any_ || contains(instance);
    }

  private:
    std::vector<std::uint64_t> named_;  // ascending
    bool has_any_{false};
};

}  // namespace durability::store
