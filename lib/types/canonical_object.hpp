// The form of a TypeObject that its id is the hash of: little-endian, with
// zeros as padding. A TypeLookup reply may have the other byte order, and any padding. Fast DDS 3
// leaves the bytes of an earlier reply there (rtps-interop.md, 6.7).
#pragma once

#include "base/bytes.hpp"

namespace durability::types {

// `object` is a TypeObject in XCDR2 with its DHEADER, which shows the byte order. The result has
// the same size. Parts that are unknown or damaged are copied, so the caller must check the hash.
[[nodiscard]] Buffer canonical_type_object(ByteView object);

}  // namespace durability::types
