// The member's PinList in the stream: the only code of a link that reads and writes it. It also
// empties the list's spent places, and checks that the pins' parts are there.
#pragma once

#include "fleet/protocol/ownership.hpp"
#include "fleet/protocol/pin_list.hpp"

#include <vector>

namespace durability::fleet {

[[nodiscard]] LinkEvent pin_event(std::string_view name, Severity severity, const Entry& pin);

class PinRecord {
  public:
    PinRecord(Context& context, Ownership& ownership) : context_(context), ownership_(ownership) {}

    // `upload` is the place that is being written, or null.
    Due step(const Entry* upload, MonoTime now);
    // The head was read anew, so the list may have changed too.
    void read_again();

    // The stream's pins are known. That is enough to restore.
    [[nodiscard]] bool is_known() const { return is_read_ && ownership_.has_head(); }
    [[nodiscard]] bool may_write(MonoTime now) const {
        return is_known() && ownership_.is_owner() && now >= write_due_;
    }
    [[nodiscard]] const PinList& list() const { return list_; }
    [[nodiscard]] std::uint64_t next_number() const;
    [[nodiscard]] bool has_lost_part(const Pin& pin) const;

    // False: the server refused, and nothing has changed.
    Result<bool> write(PinList next, MonoTime now);

  private:
    Status read(MonoTime now);
    Status empty_next_part(const Entry& place, MonoTime now);
    Status check_next_part();

    Context& context_;
    Ownership& ownership_;
    PinList list_;
    std::uint64_t sequence_{0};  // of list_ in the stream
    bool is_read_{false};
    bool is_confirmed_{false};  // this link has written list_, so it is no replica's outdated copy
    MonoTime read_due_{};
    MonoTime write_due_{};
    MonoTime check_due_{};
    Entry emptying_;
    std::size_t emptied_parts_{0};
    std::vector<Entry> to_check_;
    std::size_t checked_parts_{0};  // of the last in to_check_
    std::vector<Entry> lost_;
};

}  // namespace durability::fleet
