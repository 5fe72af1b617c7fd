// Runs writes that can block, in order, on a thread of their own. The caller never waits for the
// receiver: at the size limit the oldest queued writes are dropped and counted. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>

namespace durability::daemon {

class OutputThread {
  public:
    struct Write {
        std::function<bool()> run;  // false: the write failed, and counts as dropped
        std::size_t bytes{0};
        // In a queue that is half full, a write with a key replaces the oldest one with that key.
        std::string key{};
    };
    // Gets the number of writes that were dropped since the last call.
    using ResumeHandler = std::function<void(std::uint64_t)>;

    OutputThread(const char* name, std::size_t most_bytes);
    OutputThread(const OutputThread&) = delete;
    OutputThread& operator=(const OutputThread&) = delete;
    // Finishes the queued writes. Gives up when one takes 2 s, or all take 5 s.
    ~OutputThread();

    void post(Write write);
    [[nodiscard]] std::uint64_t dropped() const;
    // The handler runs on the output thread when writes succeed again after a drop, and must not
    // call this object. The previous handler is not called after this function returns.
    void on_resume(ResumeHandler handler);

  private:
    struct Queue;
    std::shared_ptr<Queue> queue_;  // shared with the thread, which may outlive this object
    std::thread thread_;
};

}  // namespace durability::daemon
