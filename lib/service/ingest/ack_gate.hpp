// Every reason to delay the acknowledgement of a durable sample, or to pause a writer. A paused
// writer's samples are not received, so a reliable writer keeps them. Pure.
#pragma once

#include "base/deadlines.hpp"
#include "base/time.hpp"
#include "model/group.hpp"
#include "model/guid.hpp"
#include "model/sequence_number.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

class AckGate {
  public:
    // `must_wait`: whether the writer may be the only one that can describe its samples' keys, or
    // has yet to learn that a sample is not stored.
    explicit AckGate(std::function<bool(const Guid&)> must_wait)
        : must_wait_(std::move(must_wait)) {}

    // Also when the writer restarts its numbers: a delayed acknowledgement is dropped.
    void add_writer(const Guid& writer, MonoTime appeared);
    void remove_writer(const Guid& writer);
    // The writer needs no time to discover its readers.
    void end_first_delay(const Guid& writer);

    // --- delays: a writer may exit, or forget a sample, once it is acknowledged

    // The writer's samples are durable up to `through`. False: release() returns them later.
    [[nodiscard]] bool may_acknowledge(const Guid& writer, SequenceNumber through, MonoTime now);
    [[nodiscard]] std::vector<std::pair<Guid, SequenceNumber>> release(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

    // --- backpressure; each setter returns whether the state changed

    // `limit` is the option that leaves no free space for the writer. Empty: there is space.
    bool set_exhausted_limit(const Guid& writer, std::string_view limit);
    bool set_backlog_full(GroupHandle group, bool is_full);
    bool set_queue_full(bool is_full) { return std::exchange(is_queue_full_, is_full) != is_full; }
    [[nodiscard]] std::string_view exhausted_limit(const Guid& writer) const;
    [[nodiscard]] bool is_paused(GroupHandle group, const Guid& writer) const;

    void check_invariants() const;

  private:
    struct Writer {
        MonoTime new_until{MonoTime::min()};
        std::string exhausted_limit;
    };
    void drop_delayed(const Guid& writer);

    std::function<bool(const Guid&)> must_wait_;
    std::map<Guid, Writer> writers_;
    std::map<Guid, SequenceNumber> delayed_;
    Deadlines<Guid> due_;     // of `delayed_`, the end of each first delay
    std::set<Guid> blocked_;  // of `delayed_`, the writers that only `must_wait_` delays
    std::set<GroupHandle> full_backlogs_;
    bool is_queue_full_{false};
};

}  // namespace durability::service
