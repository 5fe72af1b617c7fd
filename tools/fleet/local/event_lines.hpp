// Events as lines on standard error, in the form of the daemon's: event=Name key=value ...
#pragma once

#include "fleet/protocol/ports.hpp"

namespace durability::fleet {

class EventLines final : public Reporter {
  public:
    EventLines();

    void report(const LinkEvent& event) override;

  private:
    bool is_journal_;  // each line then begins with its priority
};

}  // namespace durability::fleet
