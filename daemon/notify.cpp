#include "daemon/notify.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>
#include <systemd/sd-daemon.h>

#include <cstdlib>
#include <utility>

namespace durability::daemon {

Notifier::Notifier() {
    constexpr std::size_t room_for_every_kind = 64U << 10U;
    if (std::getenv("NOTIFY_SOCKET") != nullptr)
        output_.emplace("durab-notify", room_for_every_kind);
}

// A manager that cannot be told is not worth failing for: it will notice by its own time-outs.
void Notifier::tell(std::string state) {
    if (!output_) return;
    const std::size_t bytes = state.size();
    std::string kind = state.substr(0, state.find('='));
    output_->post({[state = std::move(state)] { return ::sd_notify(0, state.c_str()) >= 0; },
                   bytes,
                   std::move(kind)});
}

void Notifier::ready() {
    tell("READY=1");
}
void Notifier::reloading() {
    // The time is what a manager of version 253 or later tells this reload from another one by.
    const auto now =
        std::chrono::duration_cast<std::chrono::microseconds>(system_now().mono.time_since_epoch());
    tell(fmt::format("RELOADING=1\nMONOTONIC_USEC={}", now.count()));
}
void Notifier::stopping() {
    tell("STOPPING=1");
}
void Notifier::status(std::string_view line) {
    tell(fmt::format("STATUS={}", line));
}
std::optional<std::chrono::nanoseconds> watchdog_interval() {
    std::uint64_t microseconds = 0;
    // Neither may it be 0 nor anything that no clock reaches.
    constexpr std::uint64_t longest = 86'400ULL * 1'000'000 * 365;
    if (::sd_watchdog_enabled(0, &microseconds) <= 0 || microseconds == 0 || microseconds > longest)
        return std::nullopt;
    return std::chrono::microseconds(microseconds);
}
void Notifier::watchdog() {
    tell("WATCHDOG=1");
}
void Notifier::extend_startup(std::chrono::seconds more) {
    tell(fmt::format("EXTEND_TIMEOUT_USEC={}", std::chrono::microseconds(more).count()));
}

}  // namespace durability::daemon
