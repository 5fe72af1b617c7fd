#include "store/index/ownership.hpp"

#include <algorithm>
#include <utility>

namespace durability::store {
namespace {

bool outranks(const Guid& one, const Guid& other, const Ownership::StrengthOf& strength_of) {
    if (one == other) return false;
    const std::int64_t lead = strength_of(one) - strength_of(other);
    return lead == 0 ? one < other : lead > 0;
}

}  // namespace

InstanceKey Ownership::known_key(const InstanceKey& instance) const {
    const auto first = claims_.lower_bound({instance.hash, 0});
    const bool matches = first != claims_.end() && first->first.hash == instance.hash &&
                         (first->first.tag == 0 || instance.tag == 0);
    return matches ? first->first : instance;
}

Ownership::Standing Ownership::standing(const InstanceKey& instance,
                                        const Claim& claim,
                                        Duration deadline,
                                        const StrengthOf& strength_of) const {
    Standing result = Standing::owner;
    const auto found = claims_.find(known_key(instance));
    if (found == claims_.end()) return result;
    for (const Claim& other : found->second) {
        if (deadline != infinite_duration && other.written < claim.written - deadline) continue;
        if (has_lapsed(other, claim.written)) continue;
        if (!outranks(other.writer, claim.writer, strength_of)) continue;
        if (!unconfirmed_.contains(other.writer)) return Standing::outranked;
        result = Standing::undecided;
    }
    return result;
}

void Ownership::add(const InstanceKey& instance, const Claim& claim) {
    std::vector<Claim>& claims = claims_[known_key(instance)];
    std::erase_if(claims, [&](const Claim& other) { return other.writer == claim.writer; });
    claims.push_back(claim);
    const auto lapse = lapses_.find(claim.writer);
    if (lapse != lapses_.end() && claim.written <= lapse->second.noticed)
        lapse->second.last_claim = std::max(lapse->second.last_claim, claim.written);
}

void Ownership::add_copy(const InstanceKey& instance, const Claim& claim) {
    const auto dropped = dropped_until_.find(claim.writer);
    if (dropped == dropped_until_.end() || claim.written > dropped->second) add(instance, claim);
}

void Ownership::lapse(const Guid& writer, WallTime noticed, Duration lease, WallTime seen_alive) {
    Lapse& lapse = lapses_[writer] = {noticed, lease, std::min(seen_alive, noticed) - lease};
    for (auto& entry : claims_) {
        for (Claim& claim : entry.second) {
            if (claim.writer != writer) continue;
            // The wall clock may have been set back.
            claim.written = std::min(claim.written, noticed - lease);
            lapse.last_claim = std::max(lapse.last_claim, claim.written);
        }
    }
}

bool Ownership::has_lapsed(const Claim& claim, WallTime at) const {
    const auto found = lapses_.find(claim.writer);
    return found != lapses_.end() && claim.written <= found->second.noticed &&
           found->second.last_claim <= at - found->second.lease;
}

void Ownership::drop_lapsed() {
    for (const auto& [writer, lapse] : std::exchange(lapses_, {}))
        drop_until(writer, lapse.noticed);
}

void Ownership::drop_until(const Guid& writer, WallTime last) {
    dropped_until_[writer] = last;
    drop_if([&](const Claim& claim) { return claim.writer == writer && claim.written <= last; });
}

void Ownership::drop_claims(const InstanceKey& instance,
                            const std::function<bool(const Claim&)>& lapsed) {
    const auto found = claims_.find(known_key(instance));
    if (found == claims_.end()) return;
    std::erase_if(found->second, lapsed);
    if (found->second.empty()) claims_.erase(found);
}

void Ownership::drop_stronger(const InstanceKey& instance,
                              const Claim& owner,
                              const StrengthOf& strength_of) {
    drop_claims(instance, [&](const Claim& claim) {
        return claim.written <= owner.written && outranks(claim.writer, owner.writer, strength_of);
    });
}

void Ownership::unregister(const InstanceKey& instance, const Guid& writer) {
    drop_claims(instance, [&](const Claim& claim) { return claim.writer == writer; });
}

void Ownership::drop_writers(const std::function<bool(const Guid&)>& is_gone) {
    drop_if([&](const Claim& claim) { return is_gone(claim.writer); });
    std::erase_if(dropped_until_, [&](const auto& entry) { return is_gone(entry.first); });
}

void Ownership::drop_if(const std::function<bool(const Claim&)>& has_ended) {
    for (auto& entry : claims_)
        std::erase_if(entry.second, has_ended);
    std::erase_if(claims_, [](const auto& entry) { return entry.second.empty(); });
}

void Ownership::drop_instances(const std::function<bool(const InstanceKey&)>& is_unused) {
    std::erase_if(claims_, [&](const auto& entry) { return is_unused(entry.first); });
}

void Ownership::drop_unconfirmed() {
    drop_writers([this](const Guid& writer) { return unconfirmed_.contains(writer); });
    unconfirmed_.clear();
}

}  // namespace durability::store
