// Serves `feed`, `get` and `put`. A get or put takes its connection over from the control server,
// and is not slowed by that server's reply rate. Bounded: connections, pieces in flight, idle time.
// Belongs to the loop thread.
#pragma once

#include "base/time.hpp"
#include "base/unique_fd.hpp"
#include "control/commands.hpp"
#include "runtime/runtime.hpp"

#include <chrono>
#include <memory>
#include <set>
#include <string>

namespace durability::runtime {

class TransferSession;

class TransferServer {
  public:
    static constexpr std::size_t max_sessions = 16;
    // How often, and for how long, the store is asked on behalf of a client that knows the state.
    static constexpr std::chrono::milliseconds feed_period{200};
    static constexpr std::chrono::milliseconds feed_wait{5'000};

    explicit TransferServer(Runtime& runtime) : runtime_(runtime) {}
    TransferServer(const TransferServer&) = delete;
    TransferServer& operator=(const TransferServer&) = delete;
    ~TransferServer() { close(); }

    void feed(const control::Request& request, control::Respond<Feed> answer);
    // `input` was read behind the request's line.
    void take(const control::Request& request, UniqueFd socket, std::string input);
    // Ends all connections. A put that was not committed changes nothing.
    void close();

  private:
    struct FeedWait;
    void look(const std::shared_ptr<FeedWait>& wait, Duration delay);

    Runtime& runtime_;
    std::set<std::shared_ptr<TransferSession>> sessions_;
    MonoTime last_feed_{MonoTime::min()};
    // Handlers that the loop runs after close() do nothing.
    std::shared_ptr<bool> is_open_{std::make_shared<bool>(true)};
};

}  // namespace durability::runtime
