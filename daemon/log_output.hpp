// The two destinations of the log: standard error and the journal's socket. Either can block.
#pragma once

#include "daemon/output_thread.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace durability::daemon {

// How much of the log waits in memory for a destination that does not keep up.
inline constexpr std::size_t log_queue_bytes = 1U << 20U;

// `text` ends with a line feed.
[[nodiscard]] OutputThread::Write stderr_write(std::string text);
// Each field is "NAME=value".
[[nodiscard]] OutputThread::Write journal_write(std::vector<std::string> fields);

}  // namespace durability::daemon
