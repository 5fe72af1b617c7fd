// Why DDS Security refuses a participant, an endpoint or a file, in words for an operator.
#pragma once

#include <string>

namespace durability::security {

// Neither text has a full stop. Names from the network are made printable.
struct Refusal {
    std::string reason;
    std::string cure;
    friend bool operator==(const Refusal&, const Refusal&) = default;
};

}  // namespace durability::security
