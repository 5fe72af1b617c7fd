// What DDS Security reports to the service, and hands over to be stored.
#pragma once

#include "security/access_control/refusal.hpp"

#include "base/bytes.hpp"
#include "model/guid.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <string>

namespace durability::security {

struct Notice {
    enum class Kind : std::uint8_t {
        unavailable,  // the own credentials are not valid now, and the participant is silent
        available,
        expiring,
        authentication_failed,
        access_denied,
        message_rejected,
        message_excused,  // rejected too, but a stock peer sends such messages
        limit_reached
    };
    Kind kind{};
    Refusal refusal{};
    Guid subject{};  // the participant or endpoint that it is about
    // With access_denied the topic, with limit_reached the option, with expiring a file or nothing.
    std::string name{};
};
using Notices = std::deque<Notice>;

// What a restart needs of each peer, by name. The values hold secrets; an empty one is a removal.
using KeyRecords = std::map<std::string, Buffer>;

}  // namespace durability::security
