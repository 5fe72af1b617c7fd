#include "model/process_end.hpp"

#include "base/byte_reader.hpp"

#include <fmt/format.h>

#include <csignal>
#include <cstring>

namespace durability {
namespace {

// SIGPIPE ends a node that logs after its launcher has closed the pipe.
bool is_stop_signal(int number) {
    return number == SIGINT || number == SIGTERM || number == SIGHUP || number == SIGPIPE;
}

}  // namespace

bool ProcessEnd::is_intended() const {
    // By convention, a program that handles a signal exits with this number plus the signal's.
    constexpr int after_signal = 128;
    if (follows_launcher) return true;
    if (kind == Kind::exited) return number == 0 || is_stop_signal(number - after_signal);
    return kind == Kind::signaled && is_stop_signal(number);
}

std::string signal_name(int number) {
    const char* const abbreviation = ::sigabbrev_np(number);
    return abbreviation == nullptr ? fmt::format("signal {}", number)
                                   : fmt::format("SIG{}", abbreviation);
}

Buffer encode(const ProcessEnd& end) {
    return {static_cast<std::uint8_t>(end.kind),
            end.number,
            static_cast<std::uint8_t>(end.follows_launcher)};
}

ProcessEnd decode_process_end(ByteView value) {
    ByteReader in(value);
    const ProcessEnd end{static_cast<ProcessEnd::Kind>(in.u8()), in.u8(), in.u8() != 0};
    return in.ok() && end.kind <= ProcessEnd::Kind::signaled ? end : ProcessEnd{};
}

}  // namespace durability
