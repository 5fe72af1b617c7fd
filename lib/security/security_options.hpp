// What a secured participant starts from.
#pragma once

#include "security/authentication/credentials.hpp"
#include "security/authentication/notice.hpp"
#include "security/transform/own_secret.hpp"

#include "model/guid.hpp"

#include <memory>

namespace durability::security {

struct SecurityLimits {
    std::size_t handshakes{64};
    std::size_t replay_window{1'024};
    std::size_t lost_peers{1'000};          // whose keys are kept
    std::size_t handshake_size{1U << 20U};  // bytes
};

// What must survive a restart for peers to go on without a handshake.
struct StoredKeys {
    OwnSecret secret;      // its prefix is the participant's
    KeyRecords records{};  // of the run before, if that had the same secret
};

struct SecurityOptions {
    std::shared_ptr<const Credentials> credentials;
    StoredKeys keys;
    SecurityLimits limits{};
};

}  // namespace durability::security
