// The windows, datagram sizes and intervals of replay, as measured in fact sheet 12.5.
#pragma once

#include "base/time.hpp"

#include <cstddef>

namespace durability::rtps::replay_pace {

inline constexpr std::size_t window = 128U * 1024U;  // octets sent and not acknowledged
// The same bound for samples that a reader has requested and must have before it answers again.
inline constexpr std::size_t requested_window = 1024U * 1024U;
// And for TCP, whose own flow control protects the reader's buffer.
inline constexpr std::size_t tcp_window = 1024U * 1024U;
inline constexpr std::size_t read_ahead = 128U * 1024U;
inline constexpr std::size_t max_samples_read = 2'048;  // at once, however small they are
inline constexpr std::size_t max_datagram = 14U * 1024U;

// Beyond the window, `paced_octets` go out per interval: see Pacer.
inline constexpr std::size_t paced_octets = 48U * 1024U;
inline constexpr Duration pace_interval = std::chrono::milliseconds{1};
inline constexpr Duration local_interval = std::chrono::microseconds{90};
inline constexpr Duration gigabit_interval = std::chrono::microseconds{425};
// For a reader that has passed the DatagramProbe. One fits a datagram, with all headers.
inline constexpr std::size_t large_fragment = 62'400;
// A reader gets a HEARTBEAT after so many octets of one sample.
inline constexpr std::size_t poll_octets = 1024U * 1024U;

inline constexpr Duration repair_interval = std::chrono::milliseconds{20};  // of the same number
inline constexpr Duration first_heartbeat_delay = std::chrono::milliseconds{20};
inline constexpr Duration max_heartbeat_delay = std::chrono::seconds{3};

}  // namespace durability::rtps::replay_pace
