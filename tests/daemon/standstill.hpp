// Stops one thread of another process, as a hung disk would.
#pragma once

#include "support/wait_until.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include <linux/futex.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

namespace durability::test {

// One thread of a process stands still from construction to destruction.
class Standstill {
  public:
    Standstill(pid_t process, const std::string& thread) {
        const std::string tasks = "/proc/" + std::to_string(process) + "/task";
        const auto find_thread = [&] {
            for (const auto& task : std::filesystem::directory_iterator(tasks)) {
                std::ifstream comm(task.path() / "comm");
                std::string name;
                std::getline(comm, name);
                if (name == thread) thread_ = std::stoi(task.path().filename().string());
            }
            return thread_ != 0;
        };
        // A thread gets its name only when it first runs.
        if (!wait_until(find_thread, patience)) throw std::runtime_error("no thread " + thread);
        if (::ptrace(PTRACE_SEIZE, thread_, nullptr, nullptr) != 0) return;
        held_ = true;
        interrupt();
        // A thread that is stopped while it holds a lock would stop the other threads too.
        for (int i = 0; i < 1'000 && !is_idle(tasks); ++i) {
            ::ptrace(PTRACE_CONT, thread_, nullptr, nullptr);
            std::this_thread::sleep_for(std::chrono::milliseconds{10});
            interrupt();
        }
    }
    ~Standstill() { end(); }
    Standstill(const Standstill&) = delete;
    Standstill& operator=(const Standstill&) = delete;
    [[nodiscard]] bool held() const { return held_; }
    // For a process that exits meanwhile: its parent sees the exit only after this returns true.
    [[nodiscard]] bool reap() {
        held_ = held_ && ::waitpid(thread_, nullptr, __WALL | WNOHANG) != thread_;
        return !held_;
    }
    void end() {
        if (std::exchange(held_, false)) ::ptrace(PTRACE_DETACH, thread_, nullptr, nullptr);
    }

  private:
    void interrupt() const {
        ::ptrace(PTRACE_INTERRUPT, thread_, nullptr, nullptr);
        ::waitpid(thread_, nullptr, __WALL);
    }
    // Whether the thread waits on a condition variable.
    [[nodiscard]] bool is_idle(const std::string& tasks) const {
        long call = -1;
        unsigned long address = 0;
        int operation = 0;
        std::ifstream(tasks + "/" + std::to_string(thread_) + "/syscall") >> call >> std::hex >>
            address >> operation;
        return call == SYS_futex && (operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
    }

    pid_t thread_{0};
    bool held_{false};
};

}  // namespace durability::test
