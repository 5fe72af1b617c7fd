// Schemas in the encoding "omgidl": type descriptions written as IDL. Pure.
#pragma once

#include "state/schema/described_types.hpp"

#include <optional>
#include <string>

namespace durability::state {

// Aliases are resolved where IDL allows it, base types are flattened, and bitmasks and bitsets
// become integers, because viewers read no more. The encoding of values stays the same. Nothing for
// a kind of type that IDL cannot name.
[[nodiscard]] std::optional<std::string> idl_schema(const DescribedTypes& described);

}  // namespace durability::state
