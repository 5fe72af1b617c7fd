// When the daemon returns freed memory to the system. The library leaves that to its program.
#pragma once

#include "net/asio.hpp"

#include <boost/asio/steady_timer.hpp>

#include <memory>

namespace durability::daemon {

// Keeps a few megabytes of freed memory for the next batch of samples.
void keep_freed_memory();

// Releases free pages periodically. Otherwise the heap stays as large as at the largest launch.
class HeapTrimmer {
  public:
    explicit HeapTrimmer(boost::asio::io_context& loop);

  private:
    std::shared_ptr<boost::asio::steady_timer> timer_;
};

}  // namespace durability::daemon
