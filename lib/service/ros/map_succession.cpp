#include "service/ros/map_succession.hpp"

#include <algorithm>

namespace durability::service {
namespace {

bool can_stand_in(const PublisherLife& later, const Publisher& old) {
    const Publisher& next = later.publisher;
    if (next.origin != Publisher::Origin::discovered || old.origin == Publisher::Origin::lost)
        return false;
    if (old.origin == Publisher::Origin::put) return next.location.is_local;
    if (old.location.is_on_this_machine()) return reaches_readers_of(next, old);
    // If only the link was down, `old` returns and does not send its map to the daemon again.
    if (old.end != Publisher::End::exit && !old.is_of_earlier_boot)
        return reaches_readers_of(next, old) && later.ended == MonoTime::min() &&
               later.returned <= old.ended_at;
    return reaches_readers_of(next, old) || (next.location.is_local && !next.location.is_confined &&
                                             next.location.scope == old.location.scope);
}

}  // namespace

bool has_outlived(const PublisherLife& later, const PublisherLife& earlier) {
    return !earlier.publisher.is_live() && earlier.publisher.origin != Publisher::Origin::copied &&
           later.answer_order > earlier.end_order;
}

bool has_answered_instead(const PublisherLife& later, const PublisherLife& silent) {
    return silent.probe_order != 0 && later.answer_order > silent.probe_order;
}

bool is_map_replaced(const PublisherLife& earlier, std::span<const PublisherLife* const> others) {
    if (earlier.publisher.is_live()) return false;
    return std::ranges::any_of(others, [&](const PublisherLife* other) {
        const bool is_survivor = other->publisher.is_live() && has_outlived(*other, earlier);
        return (is_survivor || follows(earlier, *other)) && can_stand_in(*other, earlier.publisher);
    });
}

bool must_prove_life(const PublisherLife& life, std::span<const PublisherLife* const> others) {
    return life.publisher.is_live() && std::ranges::any_of(others, [&](const PublisherLife* other) {
               return !other->publisher.is_live() && other->end_order >= life.answer_order;
           });
}

}  // namespace durability::service
