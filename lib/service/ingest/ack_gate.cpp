#include "service/ingest/ack_gate.hpp"

#include "base/invariant.hpp"
#include "service/core/timing.hpp"

#include <algorithm>

namespace durability::service {

void AckGate::add_writer(const Guid& writer, MonoTime appeared) {
    writers_[writer].new_until = after(appeared, Timing::first_acknowledgement);
    drop_delayed(writer);
}

void AckGate::remove_writer(const Guid& writer) {
    writers_.erase(writer);
    drop_delayed(writer);
}

void AckGate::end_first_delay(const Guid& writer) {
    if (writers_.contains(writer)) writers_.at(writer).new_until = MonoTime::min();
    if (delayed_.contains(writer)) due_.set(writer, MonoTime::min());
}

void AckGate::drop_delayed(const Guid& writer) {
    delayed_.erase(writer);
    due_.set(writer, MonoTime::max());
    blocked_.erase(writer);
}

bool AckGate::may_acknowledge(const Guid& writer, SequenceNumber through, MonoTime now) {
    const auto known = writers_.find(writer);
    if (known == writers_.end() || (now >= known->second.new_until && !must_wait_(writer)))
        return true;
    if (delayed_.insert_or_assign(writer, through).second)
        due_.set(writer, known->second.new_until);
    return false;
}

std::vector<std::pair<Guid, SequenceNumber>> AckGate::release(MonoTime now) {
    for (const Guid& writer : due_.take(now))
        blocked_.insert(writer);
    std::vector<std::pair<Guid, SequenceNumber>> released;
    std::erase_if(blocked_, [&](const Guid& writer) {
        if (must_wait_(writer)) return false;
        released.emplace_back(writer, delayed_.extract(writer).mapped());
        return true;
    });
    return released;
}

MonoTime AckGate::next_deadline() const {
    return std::ranges::all_of(blocked_, std::cref(must_wait_)) ? due_.first() : MonoTime::min();
}

bool AckGate::set_exhausted_limit(const Guid& writer, std::string_view limit) {
    const auto known = writers_.find(writer);
    return known != writers_.end() && std::exchange(known->second.exhausted_limit, limit) != limit;
}

bool AckGate::set_backlog_full(GroupHandle group, bool is_full) {
    return is_full ? full_backlogs_.insert(group).second : full_backlogs_.erase(group) != 0;
}

std::string_view AckGate::exhausted_limit(const Guid& writer) const {
    const auto known = writers_.find(writer);
    return known == writers_.end() ? std::string_view{} : known->second.exhausted_limit;
}

bool AckGate::is_paused(GroupHandle group, const Guid& writer) const {
    return full_backlogs_.contains(group) || !exhausted_limit(writer).empty();
}

void AckGate::check_invariants() const {
    for (const auto& [writer, through] : delayed_)
        invariant(writers_.contains(writer), "only a known writer has a delayed acknowledgement");
}

}  // namespace durability::service
