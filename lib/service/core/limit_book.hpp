// How near a domain came to its limits since the start: the most that was used, and what was
// refused. Outlives the participants, as the limits do.
#pragma once

#include "durability/event.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace durability::service {

// How much there is of what a limit bounds. The store says the same of its own.
struct LimitUse {
    std::string_view limit;  // "limits.matches"
    std::uint64_t used{0};
};
using LimitUses = std::array<LimitUse, 10>;

class LimitBook {
  public:
    // An event that names a limit says that the limit refused something.
    void note(const Event& event);
    void count_refusal(std::string_view limit, std::uint64_t times = 1);
    void note(const LimitUses& uses);

    [[nodiscard]] std::uint64_t refused(std::string_view limit) const;
    // In the order of the uses.
    [[nodiscard]] std::uint64_t highest(std::size_t index) const { return highest_[index]; }

  private:
    std::map<std::string, std::uint64_t, std::less<>> refused_;
    std::array<std::uint64_t, std::tuple_size_v<LimitUses>> highest_{};
};

}  // namespace durability::service
