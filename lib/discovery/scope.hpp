// How a participant is discovered and reached. Participants whose scopes do not overlap never meet,
// so no history passes between them (rule H3 of lib/semantics.md). Pure.
#pragma once

#include "base/bytes.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace durability::discovery {

// Names a configured discovery server. Unlike its GUID prefix, the id survives its restarts.
using ServerId = std::uint32_t;

struct Scope {
    // The servers that have listed the participant. Empty: it uses simple discovery.
    std::vector<ServerId> servers{};
    // The transports on which the participant receives samples.
    bool has_udp{true};
    bool has_tcp{false};
    friend bool operator==(const Scope&, const Scope&) = default;
};

[[nodiscard]] bool overlap(const Scope& left, const Scope& right);

[[nodiscard]] Buffer encode(const Scope& scope);
[[nodiscard]] std::optional<Scope> decode_scope(ByteView bytes);

}  // namespace durability::discovery
