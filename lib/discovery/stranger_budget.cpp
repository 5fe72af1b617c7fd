#include "discovery/stranger_budget.hpp"

#include <algorithm>

namespace durability::discovery {

void StrangerBudget::received(IpAddress address, std::size_t octets, MonoTime now) {
    // An address that is forgotten loses what it was still allowed, and gains nothing.
    if (left_.size() >= most_addresses && !left_.contains(address)) {
        left_.erase(std::ranges::min_element(
            left_, {}, [](const auto& entry) { return entry.second.received; }));
    }
    Left& left = left_[address];
    left.octets += octets * octets_for_each;
    left.received = now;
}

bool StrangerBudget::take(IpAddress address, std::size_t octets) {
    const auto known = left_.find(address);
    if (known == left_.end() || known->second.octets < octets) return false;
    known->second.octets -= octets;
    return true;
}

}  // namespace durability::discovery
