// Makes the store's events. The store has no clock, so events carry the latest time that a
// command gave.
#pragma once

#include "store/api/commands.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::store {

using Out = std::vector<Completion>;
using Fields = std::vector<std::pair<std::string_view, std::string>>;

class Reporter {
  public:
    [[nodiscard]] Event event_of(EventKind kind, Fields fields) const {
        Event event;
        event.kind = kind;
        event.fields = std::move(fields);
        event.wall = now_.time_since_epoch();
        return event;
    }
    void report(Out& out, EventKind kind, Fields fields) const {
        out.push_back(StoreEvent{event_of(kind, std::move(fields))});
    }
    [[nodiscard]] WallTime now() const { return now_; }
    void set_time(WallTime now) { now_ = now; }
    void advance_to(WallTime now) { now_ = std::max(now_, now); }
    // See Store::set_time().
    [[nodiscard]] MonoTime mono() const { return mono_; }
    void set_mono(MonoTime now) { mono_ = now; }

  private:
    WallTime now_{};
    MonoTime mono_{};
};

}  // namespace durability::store
