#include "service/replication/order_book.hpp"

#include "base/byte_writer.hpp"
#include "service/replication/sync_message.hpp"

#include <algorithm>

namespace durability::service {
namespace {

template <class Value>
void keep_last_sources(std::map<Guid, Value>& sources, std::size_t most) {
    while (sources.size() > most)
        sources.erase(sources.begin());
}

}  // namespace

void OrderBook::restore(const store::Record& record, Now now) {
    if (!has_type(record, store::RecordType::order)) return;
    const auto order = decode_order(record.value);
    if (!order) return;
    const Duration age = now.wall - WallTime{Duration{order->time_ns}};
    // If the clock was set back, the order's age is not known, and only its sources count.
    constexpr Duration long_ago = std::chrono::years{100};
    orders_[order->id] = {*order, now.mono - (age < Duration{} ? long_ago : age)};
    last_id_ = std::max(last_id_, order->id);
}

void OrderBook::add(Order order, MonoTime given, Now now) {
    if (order.pending.empty()) return;
    order.id = ++last_id_;
    order.time_ns = (now.wall - (now.mono - given)).time_since_epoch().count();
    keep_last_sources(order.sources, Order::most_sources);
    keep_last_sources(order.latched, Order::most_latched);
    save(orders_.emplace(last_id_, Entry{std::move(order), given}).first->second.order);
}

void OrderBook::save(const Order& order) {
    Buffer key{letter_of(store::RecordType::order)};
    ByteWriter(key).u64(order.id);
    if (!order.pending.empty())
        return context_.save(store::RecordKind::identity, std::move(key), encode(order));
    context_.erase(store::RecordKind::identity, std::move(key));
    orders_.erase(std::uint64_t{order.id});
}

void OrderBook::confirm(const std::string& member, std::uint64_t id) {
    const auto found = orders_.find(id);
    if (found != orders_.end() && found->second.order.pending.erase(member) != 0)
        save(found->second.order);
}

void OrderBook::keep_for(const std::set<std::string>& members) {
    for (auto at = orders_.begin(); at != orders_.end();) {
        Order& order = (at++)->second.order;
        if (std::erase_if(order.pending,
                          [&](const auto& name) { return !members.contains(name); }) != 0)
            save(order);
    }
}

std::uint64_t OrderBook::count_for(const std::string& member) const {
    return static_cast<std::uint64_t>(std::ranges::count_if(
        orders_, [&](const auto& entry) { return entry.second.order.pending.contains(member); }));
}

const OrderBook::Entry* OrderBook::first_for(const std::string& member) const {
    for (const auto& [id, entry] : orders_) {
        if (entry.order.pending.contains(member)) return &entry;
    }
    return nullptr;
}

bool OrderBook::concerns(const std::string& member, const std::string& topic) const {
    return std::ranges::any_of(orders_, [&](const auto& entry) {
        const Order& order = entry.second.order;
        return order.topic == topic && order.pending.contains(member);
    });
}

}  // namespace durability::service
