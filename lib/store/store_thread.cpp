#include "store/store_thread.hpp"

#include "base/bounded_queue.hpp"
#include "base/pulse.hpp"

#include <condition_variable>
#include <future>
#include <mutex>
#include <optional>
#include <thread>
#include <tuple>
#include <utility>

#include <pthread.h>

namespace durability::store {
namespace {

using SteadyTime = std::chrono::steady_clock::time_point;

// The layer's one exception to "time is an argument": these threads wait, and nothing they decide
// depends on what time it is.
SteadyTime steady_now() {
    return std::chrono::steady_clock::now();
}

MonoTime to_mono(SteadyTime time) {
    return MonoTime{time.time_since_epoch()};
}

// Idle for this long: pending commit frames are written.
constexpr auto idle_after = std::chrono::milliseconds{200};
// And so often while other topics keep the store busy.
constexpr auto commit_frames_every = std::chrono::seconds{1};

// Enough for a gigabyte from the page cache.
constexpr auto indexing_at_stop = std::chrono::seconds{1};

void name_thread(const char* name) {
    std::ignore = ::pthread_setname_np(::pthread_self(), name);
}

// Hands one job at a time to the sync thread and back.
class SyncLane {
  public:
    // From the store thread: the lane must be free.
    void put(SyncJob job) {
        {
            const std::lock_guard lock(mutex_);
            job_ = std::move(job);
        }
        changed_.notify_all();
    }
    void close() {
        {
            const std::lock_guard lock(mutex_);
            closed_ = true;
        }
        changed_.notify_all();
    }
    // The sync thread's whole life. `finish` takes a job that is done.
    template <class Finish>
    void serve(Finish finish) {
        std::unique_lock lock(mutex_);
        while (true) {
            changed_.wait(lock, [this] { return closed_ || job_.has_value(); });
            if (!job_) return;
            SyncJob job = std::move(*job_);
            job_.reset();
            lock.unlock();
            const SteadyTime begun = steady_now();
            Store::run(job);
            const auto took = steady_now() - begun;
            finish(std::move(job));
            lock.lock();
            times_.add(took);
        }
    }
    // From the sync thread, for the store thread.
    void leave_done(SyncJob job) {
        {
            const std::lock_guard lock(mutex_);
            done_ = std::move(job);
        }
        changed_.notify_all();
    }
    [[nodiscard]] std::optional<SyncJob> take_done() {
        const std::lock_guard lock(mutex_);
        return std::exchange(done_, std::nullopt);
    }
    [[nodiscard]] DurationHistogram times() const {
        const std::lock_guard lock(mutex_);
        return times_;
    }
    // Waits for the job in the lane.
    [[nodiscard]] SyncJob wait_done() {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return done_.has_value(); });
        return *std::exchange(done_, std::nullopt);
    }

  private:
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    DurationHistogram times_;
    std::optional<SyncJob> job_;
    std::optional<SyncJob> done_;
    bool closed_{false};
};

// What travels in the queue: a command, or a knock: by the sync thread, or by who asks for the
// pulse.
using Message = std::optional<Command>;

// Appends that follow each other in the queue become one, so that each log is written once.
void merge_appends(std::vector<Message>& messages) {
    constexpr std::size_t most_bytes = 512U << 10U;
    AppendBatch* merged = nullptr;
    for (Message& message : messages) {
        if (!message) continue;
        auto* const append = std::get_if<Append>(&*message);
        if (append && merged && merged->bytes() + append->batch.bytes() <= most_bytes) {
            merged->extend(std::move(append->batch));
            message.reset();
        } else {
            merged = append ? &append->batch : nullptr;
        }
    }
}

}  // namespace

// Shared by the owner and, when the disk hangs at stop, by the threads that outlive it.
struct StoreThread::Impl {
    Impl(std::unique_ptr<Store> the_store,
         StoreThreadOptions the_options,
         std::function<void(std::vector<Completion>)> the_deliver)
        : options(std::move(the_options)),
          queue(options.queue_items, options.queue_bytes),
          store(std::move(the_store)),
          deliver(std::move(the_deliver)) {}

    void run();
    void turn(std::vector<Message> messages);
    void take_job();
    void end_job(SyncJob job);
    void start_job();
    void finish(SyncJob job);
    void watch_job(SteadyTime now);
    void hand_over();
    [[nodiscard]] SteadyTime next_look() const;

    StoreThreadOptions options;
    BoundedQueue<Message> queue;
    SyncLane lane;
    Pulse pulse;

    // Who holds it has the store, and all down to `comes_round`. The store thread leaves it while
    // it waits for commands. Then the sync thread says itself what is safe: a thread that has to be
    // woken first is a good part of the time until an acknowledgement.
    std::mutex turn_mutex;
    std::unique_ptr<Store> store;
    std::function<void(std::vector<Completion>)> deliver;
    std::vector<Completion> out;
    bool syncing{false};
    SteadyTime job_begun{};
    SteadyTime job_moved{};  // when the job was last seen to make progress
    std::uint64_t synced_bytes{0};
    bool job_is_slow{false};
    bool job_is_stuck{false};
    bool was_busy{false};  // appended to since the last idle moment
    SteadyTime last_append{};
    SteadyTime last_idle{};
    SteadyTime next_interval{};
    SteadyTime next_retry{};
    bool came_round{false};    // the store thread did, since the job began
    SteadyTime comes_round{};  // when it does, whatever comes

    // Between the store thread and stop().
    std::promise<void> finishing;
    std::future<void> finished{finishing.get_future()};
    bool joined{false};
    std::jthread store_thread;
    std::jthread sync_thread;
};

std::unique_ptr<StoreThread> StoreThread::start(
    std::unique_ptr<Store> store,
    StoreThreadOptions options,
    std::function<void(std::vector<Completion>)> deliver) {
    auto impl = std::make_shared<Impl>(std::move(store), std::move(options), std::move(deliver));
    impl->sync_thread = std::jthread([impl] {
        name_thread("durab-sync");
        if (impl->options.on_start) impl->options.on_start(StoreThreadRole::sync);
        impl->lane.serve([&](SyncJob job) { impl->finish(std::move(job)); });
    });
    impl->store_thread = std::jthread([impl] {
        name_thread("durab-store");
        if (impl->options.on_start) impl->options.on_start(StoreThreadRole::store);
        impl->run();
        impl->lane.close();
        impl->finishing.set_value();
    });
    return std::unique_ptr<StoreThread>(new StoreThread(std::move(impl)));
}

StoreThread::StoreThread(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

StoreThread::~StoreThread() {
    stop();
}

bool StoreThread::submit(Command& command) {
    if (auto* const append = std::get_if<Append>(&command)) {
        const std::size_t weight = append->batch.bytes();
        Message message(std::move(command));
        if (impl_->queue.try_push(message, weight)) return true;
        command = std::move(*message);
        return false;
    }
    if (impl_->queue.closed()) return false;
    return impl_->queue.push_always(Message(std::move(command)));
}

bool StoreThread::submit_last(Command& command) {
    return impl_->queue.push_always(Message(std::move(command)));
}

void StoreThread::ask_pulse() {
    if (impl_->joined) return;
    impl_->pulse.ask();
    std::ignore = impl_->queue.push_always(std::nullopt);
}

bool StoreThread::has_pulse() const {
    return impl_->joined || impl_->pulse.answered();
}

DurationHistogram StoreThread::sync_times() const {
    return impl_->lane.times();
}

std::size_t StoreThread::queue_depth() const {
    return impl_->queue.size();
}

bool StoreThread::stop() {
    Impl& impl = *impl_;
    if (impl.joined) return true;
    impl.queue.close();
    if (impl.finished.wait_for(impl.options.stop_timeout) == std::future_status::timeout) {
        // Somebody waits in the kernel for a disk that does not answer; joining would wait with
        // him.
        impl.store_thread.detach();
        impl.sync_thread.detach();
        impl.joined = true;
        return false;
    }
    impl.store_thread.join();
    impl.sync_thread.join();
    impl.joined = true;
    return true;
}

void StoreThread::Impl::hand_over() {
    if (out.empty()) return;
    deliver(std::exchange(out, {}));
}

SteadyTime StoreThread::Impl::next_look() const {
    const SteadyTime now = steady_now();
    if (store->work_due()) return now;
    // So often at least it is seen that the folders are in their place.
    SteadyTime next = now + std::chrono::seconds{5};
    if (was_busy) next = std::min(next, last_append + idle_after);
    if (was_busy && options.sync == SyncPolicy::interval) next = std::min(next, next_interval);
    if (const MonoTime flush = store->next_flush(); flush < to_mono(next))
        next = SteadyTime{std::max(flush, to_mono(now)).time_since_epoch()};
    if (store->degraded()) next = std::min(next, next_retry);
    if (syncing && !job_is_slow) next = std::min(next, job_begun + options.slow_after);
    if (syncing && !job_is_stuck) next = std::min(next, job_moved + options.stuck_after);
    return next;
}

void StoreThread::Impl::turn(std::vector<Message> messages) {
    came_round = true;
    store->set_time(to_mono(steady_now()));
    merge_appends(messages);
    for (Message& message : messages) {
        if (!message) continue;
        if (std::holds_alternative<Append>(*message)) {
            if (!std::exchange(was_busy, true)) last_idle = steady_now();
            last_append = steady_now();
        }
        const bool durable_at_once = !std::holds_alternative<Append>(*message);
        store->execute(std::move(*message), out);
        // Answers are not held back by the appends behind them.
        if (durable_at_once) hand_over();
    }
    // Whatever the disk does: memory topics, and what counts as safe once it is written.
    store->settle(out);
    take_job();
    const SteadyTime now = steady_now();
    watch_job(now);
    if (store->degraded() && now >= next_retry) {
        store->retry(out);
        next_retry = now + options.retry_interval;
    }
    if (was_busy && (now >= last_append + idle_after || now >= last_idle + commit_frames_every)) {
        was_busy = now < last_append + idle_after;
        last_idle = now;
        store->idle(out);
    }
    start_job();
    hand_over();
    // Slices for a moment, then whatever came meanwhile; more of them when there is too much to be
    // given back.
    constexpr int most_moments = 64;
    for (int moment = 0; store->work_due() && moment < most_moments; ++moment) {
        const SteadyTime end = steady_now() + std::chrono::milliseconds{1};
        do {
            store->do_slice(out);
        } while (store->work_due() && steady_now() < end);
        store->settle(out);
        start_job();
        hand_over();
        if (!store->is_crowded()) break;
    }
}

void StoreThread::Impl::take_job() {
    if (!syncing) return;
    if (auto done = lane.take_done()) end_job(std::move(*done));
}

void StoreThread::Impl::end_job(SyncJob job) {
    syncing = false;
    // A slow sync ends after the idle moment, and leaves more for the commit frames to cover.
    if (!std::exchange(was_busy, true)) last_idle = last_append = steady_now();
    store->end_sync(std::move(job), out);
}

void StoreThread::Impl::start_job() {
    if (syncing) return;
    const SteadyTime now = steady_now();
    const bool due = options.sync == SyncPolicy::interval && now >= next_interval;
    if (due) next_interval = now + options.sync_interval;
    SyncJob job = store->begin_sync(out, due);
    if (job.empty()) return;
    syncing = true;
    job_begun = job_moved = now;
    job_is_slow = job_is_stuck = came_round = false;
    lane.put(std::move(job));
}

// On the sync thread.
void StoreThread::Impl::finish(SyncJob job) {
    std::unique_lock lock(turn_mutex, std::try_to_lock);
    if (lock && !came_round) {
        end_job(std::move(job));
        hand_over();
        start_job();  // what the end of a job leaves to the next
        hand_over();
        if (next_look() < comes_round) queue.push_always(std::nullopt);
        return;
    }
    // The store thread is at work, or has to begin a job with what came meanwhile.
    if (lock) lock.unlock();
    lane.leave_done(std::move(job));
    queue.push_always(std::nullopt);
}

void StoreThread::Impl::watch_job(SteadyTime now) {
    if (!syncing) return;
    if (const std::uint64_t synced = options.meter->synced;
        std::exchange(synced_bytes, synced) != synced && !job_is_stuck)
        job_moved = now;
    const bool slow = now >= job_begun + options.slow_after;
    const bool stuck = now >= job_moved + options.stuck_after;
    if (slow || stuck) store->on_slow_disk(stuck && !job_is_stuck, out);
    job_is_slow = slow;
    job_is_stuck = stuck;
}

void StoreThread::Impl::run() {
    SteadyTime next{};
    while (true) {
        std::optional<std::vector<Message>> messages = queue.pop_all_until(next);
        pulse.answer();
        const bool ending = !messages;
        const std::lock_guard lock(turn_mutex);
        turn(std::move(messages).value_or(std::vector<Message>{}));
        next = comes_round = next_look();
        if (!ending) continue;
        // What is being synced is waited for; stop() bounds how long.
        if (syncing) end_job(lane.wait_done());
        const Status closed = store->close(out);
        if (!closed) {
            StoreEvent degraded;
            degraded.event.kind = EventKind::StoreDegraded;
            degraded.event.fields = {{"reason", closed.error().text()}};
            out.push_back(std::move(degraded));
        }
        const SteadyTime indexed = steady_now() + indexing_at_stop;
        while (steady_now() < indexed && store->index_after_close(out)) {
        }
        hand_over();
        store.reset();
        return;
    }
}

}  // namespace durability::store
