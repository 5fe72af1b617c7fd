// Reads the kernel's tables of links, addresses and sockets; see rtnetlink(7) and sock_diag(7).
#pragma once

#include "base/bytes.hpp"

#include <cstdint>
#include <vector>

namespace durability::net {

// The payloads of the messages that answer a request such as RTM_GETLINK. Empty if the kernel does
// not list the table completely.
[[nodiscard]] std::vector<Buffer> dump_table(std::uint16_t request_type, std::uint16_t answer_type);
// The same for any netlink protocol. `filter` is the body of the request.
[[nodiscard]] std::vector<Buffer> dump_table(int protocol,
                                             std::uint16_t request_type,
                                             ByteView filter,
                                             std::uint16_t answer_type);

// Empty if there is no attribute of that type.
[[nodiscard]] ByteView find_attribute(ByteView attributes, std::uint16_t wanted);

}  // namespace durability::net
