#include "fleet/nats/call_timeout.hpp"

#include "base/clock.hpp"

#include <csignal>

#include <unistd.h>

namespace durability::fleet {

CallTimeout::CallTimeout(Duration limit) : deadline_(system_now().mono + limit) {
    // Without SA_RESTART, a handler that does nothing ends the system call.
    struct sigaction action {};
    action.sa_handler = [](int) {};
    ::sigaction(SIGALRM, &action, nullptr);
    sigevent event{};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = SIGALRM;
    event._sigev_un._tid = ::gettid();
    timer_t timer{};
    if (::timer_create(CLOCK_MONOTONIC, &event, &timer) != 0) return;
    timer_ = timer;
    // The signal is repeated, because one can come between two system calls.
    itimerspec times{};
    times.it_value.tv_sec = std::chrono::ceil<std::chrono::seconds>(limit).count();
    times.it_interval.tv_nsec = 100'000'000;
    ::timer_settime(timer, 0, &times, nullptr);
}

CallTimeout::~CallTimeout() {
    if (timer_) ::timer_delete(*timer_);
}

bool CallTimeout::has_expired() const {
    return system_now().mono >= deadline_;
}

}  // namespace durability::fleet
