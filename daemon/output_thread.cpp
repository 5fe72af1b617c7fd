#include "daemon/output_thread.hpp"

#include "base/clock.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <deque>
#include <mutex>
#include <utility>

#include <pthread.h>

namespace durability::daemon {
namespace {

constexpr auto longest_final_write = std::chrono::seconds{2};
constexpr auto longest_final_flush = std::chrono::seconds{5};

std::size_t memory_of(const OutputThread::Write& write) {
    return sizeof write + write.bytes;
}

// The thread inherits a full signal mask, so no signal interrupts a write, or ends the process
// through a thread that is left behind.
std::thread thread_without_signals(std::function<void()> body) {
    sigset_t all;
    sigset_t before;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &before);
    std::thread thread(std::move(body));
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    return thread;
}

}  // namespace

struct OutputThread::Queue {
    explicit Queue(std::size_t limit) : most_bytes(limit) {}

    Write take(const std::deque<Write>::iterator& position) {
        Write write = std::move(*position);
        writes.erase(position);
        bytes -= memory_of(write);
        return write;
    }

    void run() {
        std::unique_lock lock(mutex);
        while (true) {
            changed.wait(lock, [this] { return closed || !writes.empty(); });
            if (writes.empty()) break;
            const Write write = take(writes.begin());
            lock.unlock();
            const bool written = write.run();
            lock.lock();
            ++attempted;
            if (!written) ++dropped;
            // A report that is queued while the queue is nearly full would cause the next drop.
            if (written && dropped > reported && bytes <= most_bytes / 2 && on_resume)
                on_resume(dropped - std::exchange(reported, dropped));
            changed.notify_all();
        }
        finished = true;
        changed.notify_all();
    }

    const std::size_t most_bytes;
    std::mutex mutex;  // guards the members below
    std::condition_variable changed;
    std::deque<Write> writes;
    std::size_t bytes{0};
    std::uint64_t attempted{0};
    std::uint64_t dropped{0};
    std::uint64_t reported{0};
    ResumeHandler on_resume;
    bool closed{false};
    bool finished{false};
};

OutputThread::OutputThread(const char* name, std::size_t most_bytes)
    : queue_(std::make_shared<Queue>(most_bytes)),
      thread_(thread_without_signals([queue = queue_] { queue->run(); })) {
    ::pthread_setname_np(thread_.native_handle(), name);
}

OutputThread::~OutputThread() {
    Queue& queue = *queue_;
    std::unique_lock lock(queue.mutex);
    queue.closed = true;
    queue.on_resume = nullptr;
    queue.changed.notify_all();
    const MonoTime end = system_now().mono + longest_final_flush;
    while (!queue.finished) {
        const auto longest = std::min<Duration>(end - system_now().mono, longest_final_write);
        const auto has_progressed = [&queue, before = queue.attempted] {
            return queue.finished || queue.attempted != before;
        };
        if (longest <= Duration::zero() || !queue.changed.wait_for(lock, longest, has_progressed))
            break;
    }
    const bool finished = queue.finished;
    queue.writes.clear();
    lock.unlock();
    if (finished) {
        thread_.join();
    } else {
        thread_.detach();
    }
}

void OutputThread::post(Write write) {
    Queue& queue = *queue_;
    const std::lock_guard lock(queue.mutex);
    if (!write.key.empty() && queue.bytes > queue.most_bytes / 2) {
        const auto outdated = std::ranges::find(queue.writes, write.key, &Write::key);
        if (outdated != queue.writes.end()) queue.take(outdated);
    }
    while (!queue.writes.empty() && queue.bytes + memory_of(write) > queue.most_bytes) {
        queue.take(queue.writes.begin());
        ++queue.dropped;
    }
    queue.bytes += memory_of(write);
    queue.writes.push_back(std::move(write));
    queue.changed.notify_all();
}

std::uint64_t OutputThread::dropped() const {
    const std::lock_guard lock(queue_->mutex);
    return queue_->dropped;
}

void OutputThread::on_resume(ResumeHandler handler) {
    const std::lock_guard lock(queue_->mutex);
    queue_->on_resume = std::move(handler);
}

}  // namespace durability::daemon
