// Concatenation of the byte strings that keys are made from.
#pragma once

#include "base/byte_strings.hpp"
#include "base/bytes.hpp"

#include <initializer_list>
#include <string_view>

namespace durability::security {

[[nodiscard]] inline Buffer joined(std::initializer_list<ByteView> parts) {
    Buffer all;
    for (const ByteView part : parts)
        all.insert(all.end(), part.begin(), part.end());
    return all;
}

}  // namespace durability::security
