// The bits of the first octet of a stored Location. Every release ignores those it does not know.
#pragma once

#include <cstdint>

namespace durability::location_flag {

inline constexpr std::uint8_t local = 1;
inline constexpr std::uint8_t confined = 2;
inline constexpr std::uint8_t loopback = 4;
inline constexpr std::uint8_t unicast = 8;
inline constexpr std::uint8_t container = 16;
inline constexpr std::uint8_t cover_continues = 32;  // only read: the record's cover end is void

}  // namespace durability::location_flag
