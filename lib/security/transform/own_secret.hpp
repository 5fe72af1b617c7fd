// The secret from which a participant derives all of its keys, and its record for the next run.
#pragma once

#include "security/authentication/credentials.hpp"

#include "model/guid.hpp"

#include <optional>

namespace durability::security {

// It belongs to one GUID prefix: stock peers accept no other keys from a participant that they
// know.
struct OwnSecret {
    GuidPrefix prefix;
    Buffer fingerprint;  // of the credentials that peers have seen
    Buffer key;
    std::uint32_t first_session{0};  // of the run that made the secret
    // Each run must take the next one, and store it before it sends anything.
    std::uint32_t session{0};
    std::uint64_t first_counter{0};  // random in each run; not stored
};
// With a new prefix that fits the certificate. Nothing if the system has no entropy.
[[nodiscard]] std::optional<OwnSecret> new_secret(const Credentials& credentials);
[[nodiscard]] Buffer encode_secret(const OwnSecret& secret);
// The secret for the run after the one that stored it; nothing if `stored` is damaged.
[[nodiscard]] std::optional<OwnSecret> next_secret(ByteView stored);

}  // namespace durability::security
