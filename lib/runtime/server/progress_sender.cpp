#include "runtime/server/progress_sender.hpp"

#include "control/protocol.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

namespace durability::runtime {

bool ProgressSender::send(boost::asio::local::stream_protocol::socket& socket) {
    const std::uint64_t before = std::exchange(seen_, traffic_());
    // A domain that restarts begins to count again.
    if (seen_ <= before) return false;
    constexpr std::uint64_t most_spaces = 4'096;
    const std::string spaces(
        std::clamp<std::uint64_t>((seen_ - before) / control::bytes_per_space, 1, most_spaces),
        ' ');
    // A client whose buffer is full has spaces to read already.
    boost::system::error_code ignored;
    std::ignore = socket.non_blocking(true, ignored);
    socket.write_some(boost::asio::buffer(spaces), ignored);
    return true;
}

}  // namespace durability::runtime
