// Carries out one order of another member, and waits until its effect is durable. No I/O.
#pragma once

#include "service/replication/order.hpp"
#include "service/replication/parts.hpp"

#include <set>

namespace durability::service {

class OrderRun {
  public:
    // `given`: the order's time.
    OrderRun(const DomainParts& parts, Order order, MonoTime given)
        : parts_(parts), order_(std::move(order)), given_(given) {}

    // Starts the order, and again after the store has refused it. Returns whether it is done.
    [[nodiscard]] bool step(Now now);
    // Ignores the tickets of others.
    void on_answer(std::uint64_t ticket, bool has_succeeded);
    [[nodiscard]] std::uint64_t id() const { return order_.id; }

  private:
    void purge(WallTime given);
    [[nodiscard]] std::uint64_t new_ticket();

    DomainParts parts_;
    Order order_;
    MonoTime given_;
    std::set<std::uint64_t> tickets_;  // that the store has not answered
    bool is_due_{true};
    MonoTime next_attempt_{MonoTime::min()};
};

}  // namespace durability::service
