// How a writer's first samples arrived after its match. Late ones are its backlog, or come from a
// clock that is behind. Backlogs arrive in the order of discovery, which says nothing of their age.
#pragma once

#include "base/time.hpp"
#include "model/sample.hpp"

#include <chrono>

namespace durability::service {

class FirstSamples {
  public:
    void note(SequenceNumber number, WallTime written, bool is_late, MonoTime now) {
        if (began_ == MonoTime::max()) {
            began_ = now;
            first_number_ = number;
            has_backlog_ = is_late;
        }
        last_arrived_ = now;
        last_written_ = written;
        last_number_ = number;
    }

    // Before note(), for a late sample from another host. If nothing has arrived since the sample
    // was written, an outage explains its delay, and another backlog begins.
    void note_delay(Duration delay, MonoTime now) {
        if (began_ == MonoTime::max() || now - delay < last_arrived_) return;
        began_ = now;
        has_backlog_ = true;
    }

    [[nodiscard]] bool empty() const { return began_ == MonoTime::max(); }
    [[nodiscard]] SequenceNumber first_number() const { return first_number_; }
    [[nodiscard]] SequenceNumber last_number() const { return last_number_; }
    [[nodiscard]] MonoTime last_arrived() const { return last_arrived_; }
    [[nodiscard]] WallTime last_written() const { return last_written_; }
    // Whether the last sample can be part of a backlog.
    [[nodiscard]] bool is_catching_up() const {
        return has_backlog_ && last_arrived_ < after(began_, longest_backlog);
    }
    // Whether the writer's host cannot have rebooted between `heard` and the last sample.
    [[nodiscard]] bool is_in_same_boot(MonoTime heard) const {
        return last_arrived_ < after(heard, shortest_reboot);
    }
    // Whether another writer has a later timestamp than the last sample here, and that is better
    // evidence than the order of arrival. `opened`: when the daemon began to serve their group.
    [[nodiscard]] bool yields_to(const FirstSamples& other,
                                 bool share_host,
                                 MonoTime opened) const {
        if (!is_catching_up() || other.last_written_ <= last_written_) return false;
        if (share_host) return is_in_same_boot(other.last_arrived_);
        return last_arrived_ < after(opened, start_of_group);
    }

  private:
    // Includes one repair by a periodic HEARTBEAT.
    static constexpr Duration longest_backlog = std::chrono::seconds{4};
    // A writer seems live for a lease, also if its host has rebooted with an earlier time.
    static constexpr Duration shortest_reboot = std::chrono::seconds{10};
    // Short, because a live value from a clock that is behind can lose during this time.
    static constexpr Duration start_of_group = std::chrono::milliseconds{800};

    MonoTime began_{MonoTime::max()};
    MonoTime last_arrived_{};
    WallTime last_written_{WallTime::min()};
    SequenceNumber first_number_;
    SequenceNumber last_number_;
    bool has_backlog_{false};
};

}  // namespace durability::service
