// Why DDS Security refuses a participant, an endpoint or a file, in words for an operator.
#pragma once

#include <string>
#include <string_view>

namespace durability::security {

// Neither text has a full stop. Names from the network are made printable.
struct Refusal {
    std::string reason;
    std::string cure;
    friend bool operator==(const Refusal&, const Refusal&) = default;
};

// SROS 2 keeps a certificate that exists, and gives a new enclave a grant for all topics.
inline constexpr std::string_view cure_renew_enclave =
    "renew the enclave: remove cert.pem and key.pem, run 'ros2 security create_enclave', apply the "
    "policy again with 'ros2 security create_permission', copy the enclave again, and restart; see "
    "durabilityd-security(7)";

}  // namespace durability::security
