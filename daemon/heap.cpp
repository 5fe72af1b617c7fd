#include "daemon/heap.hpp"

#include <chrono>
#include <tuple>

#include <malloc.h>

namespace durability::daemon {
namespace {

constexpr auto trim_interval = std::chrono::seconds{15};

void schedule_trim(const std::shared_ptr<boost::asio::steady_timer>& timer) {
    timer->expires_after(trim_interval);
    timer->async_wait([weak = std::weak_ptr(timer)](const boost::system::error_code& error) {
        const auto running = weak.lock();
        if (error || !running) return;
        std::ignore = ::malloc_trim(0);
        schedule_trim(running);
    });
}

}  // namespace

// Every batch of samples is allocated by one thread and freed by another a moment later. By default
// glibc gives the end of the heap back each time and faults it in again with the next batch, which
// interrupts every processor for the page tables: a fifth of the store thread's time.
void keep_freed_memory() {
    constexpr int kept = 8 * 1'024 * 1'024;
    constexpr int own_mapping =
        4 * 1'024 * 1'024;  // larger blocks, such as those of an index, go back at once
    std::ignore = ::mallopt(M_TRIM_THRESHOLD, kept);
    std::ignore = ::mallopt(M_MMAP_THRESHOLD, own_mapping);
}

HeapTrimmer::HeapTrimmer(boost::asio::io_context& loop)
    : timer_(std::make_shared<boost::asio::steady_timer>(loop)) {
    schedule_trim(timer_);
}

}  // namespace durability::daemon
