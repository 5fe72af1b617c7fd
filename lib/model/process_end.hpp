// How the process of a local publisher has ended, as the kernel reports it. A plain value.
#pragma once

#include "base/bytes.hpp"

#include <cstdint>
#include <string>

namespace durability {

struct ProcessEnd {
    // The numbers are stored.
    enum class Kind : std::uint8_t {
        none = 0,     // the process is not known to have ended together with the publisher
        unknown = 1,  // the process has ended, and its exit status is not available
        exited = 2,
        signaled = 3,
    };
    Kind kind{Kind::none};
    std::uint8_t number{0};        // the exit status, or the signal
    bool follows_launcher{false};  // the leader of its process group had ended just before

    // Whether the process has finished its work, or was told to stop. False without evidence.
    [[nodiscard]] bool is_intended() const;
    // Whether the process has reported an error by its exit status.
    [[nodiscard]] bool is_error_exit() const { return kind == Kind::exited && !is_intended(); }
    friend bool operator==(const ProcessEnd&, const ProcessEnd&) = default;
};

// "SIGTERM", or "signal 40" for a signal without a name.
[[nodiscard]] std::string signal_name(int number);

[[nodiscard]] Buffer encode(const ProcessEnd& end);
// Kind::none for bytes of another kind.
[[nodiscard]] ProcessEnd decode_process_end(ByteView value);

}  // namespace durability
