// Reads all pins after a start and then once a day, in slices, so that damage shows while the
// operator or the fleet's server can still replace a pin.
#pragma once

#include "store/tables/version_table.hpp"

#include <deque>

namespace durability::store {

class PinScrubber {
  public:
    PinScrubber(FileSystem& files, VersionTable& versions) : files_(files), versions_(versions) {}

    // Begins a pass if one is due.
    void on_sweep(MonoTime now);
    [[nodiscard]] bool work_due() const { return !unread_.empty(); }
    // Reads one piece of a pin, which is less than a megabyte.
    void do_slice();

  private:
    FileSystem& files_;
    VersionTable& versions_;
    MonoTime next_pass_{MonoTime::min()};
    std::deque<std::pair<std::string, std::uint64_t>> unread_;  // topic and number
    std::shared_ptr<VersionReader> reader_;                     // of the first in `unread_`
};

}  // namespace durability::store
