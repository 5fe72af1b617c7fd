// The instances in which the store has replaced or discarded a writer's value for that of another
// writer. The writer itself may still send such a value to a reader. A plain value, of one run.
#pragma once

#include "model/rtps_time.hpp"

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
    void add(std::uint64_t instance, WallTime written = WallTime::max()) {
        const auto at = std::ranges::lower_bound(named_, instance, {}, &Entry::instance);
        if (at != named_.end() && at->instance == instance) {
            at->written = std::max(at->written, written);
        } else if (instance == 0 || named_.size() == most_named) {
            add_any();
        } else {
            named_.insert(at, {instance, written});
        }
    }
    void add(std::uint64_t instance, Timestamp written) {
        add(instance, written.valid() ? to_wall_time(written) : WallTime::max());
    }
    void add(const ReplacedInstances& other) {
        if (other.has_any_) add_any();
        for (const Entry& entry : other.named_)
            add(entry.instance, entry.written);
    }
    void add_any() { has_any_ = true; }

    [[nodiscard]] bool empty() const { return !has_any_ && named_.empty(); }
    [[nodiscard]] bool contains(std::uint64_t instance) const {
        return std::ranges::binary_search(named_, instance, {}, &Entry::instance);
    }
    // The source timestamp of the instance's last replaced value. max(): not known.
    [[nodiscard]] WallTime written(std::uint64_t instance) const {
        const auto at = std::ranges::lower_bound(named_, instance, {}, &Entry::instance);
        return at != named_.end() && at->instance == instance ? at->written : WallTime::max();
    }
    [[nodiscard]] bool may_contain(std::uint64_t instance) const {
        return has_any_ || contains(instance);
    }

  private:
    struct Entry {
        std::uint64_t instance{0};
        WallTime written;
    };

    std::vector<Entry> named_;  // ascending
    bool has_any_{false};
};

}  // namespace durability::store
