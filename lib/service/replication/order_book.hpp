// The orders that other members have not carried out yet. Owns them and their records. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/replication/order.hpp"

#include <map>
#include <set>
#include <string>

namespace durability::service {

class OrderBook {
  public:
    // Beyond so many, an operator's purge or dismissal is refused.
    static constexpr std::size_t most = 1'000;
    struct Entry {
        Order order;
        MonoTime given{};
    };

    explicit OrderBook(Context& context) : context_(context) {}

    // Ignores records of other types.
    void restore(const store::Record& record, Now now);
    // Gives the order its id and time. Does nothing if no member is pending.
    void add(Order order, MonoTime given, Now now);
    void confirm(const std::string& member, std::uint64_t id);
    // The orders wait only for these members from now on.
    void keep_for(const std::set<std::string>& members);

    [[nodiscard]] bool is_full() const { return orders_.size() >= most; }
    [[nodiscard]] std::uint64_t count_for(const std::string& member) const;
    // Null: none waits for the member.
    [[nodiscard]] const Entry* first_for(const std::string& member) const;
    // Whether the member may still have what an order has removed of the topic.
    [[nodiscard]] bool concerns(const std::string& member, const std::string& topic) const;

  private:
    // Erases the order if no member is pending.
    void save(const Order& order);

    Context& context_;
    std::map<std::uint64_t, Entry> orders_;  // by id
    std::uint64_t last_id_{0};
};

}  // namespace durability::service
