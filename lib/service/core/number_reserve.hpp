// Stores upper bounds of the participants' discovery sequence numbers and counts ahead of their
// use. Peers ignore a run that does not start above the previous one, even if that was killed.
#pragma once

#include "service/core/context.hpp"
#include "service/core/domain_options.hpp"

#include <span>

namespace durability::service {

class NumberReserve {
  public:
    NumberReserve(Context& context, std::span<const store::Record> records);

    [[nodiscard]] const Reserved& of(Side side) const { return reserved_[side]; }
    // Raises and stores each bound whose reserve is half used.
    void extend(const Participants& participants);
    void check_invariants(const Participants& participants) const;

  private:
    Context& context_;
    PerSide<Reserved> reserved_{};
};

}  // namespace durability::service
