// How much may be sent to addresses that only an announcement names. Whoever forges one can name
// the address of somebody else, so an address gets a small multiple of what came in its name, and
// then nothing until more comes. Pure; not thread-safe.
#pragma once

#include "base/time.hpp"
#include "model/ip_address.hpp"

#include <cstddef>
#include <cstdint>
#include <map>

namespace durability::discovery {

class StrangerBudget {
  public:
    // A multicast announcement is heard by both participants of a daemon, and each answers:
    // together they send ten times as much.
    static constexpr std::size_t octets_for_each = 5;
    static constexpr std::size_t most_addresses = 1'024;

    // A datagram of so many octets came in the name of that address.
    void received(IpAddress address, std::size_t octets, MonoTime now);
    // Whether so many octets may be sent there; they are then taken as sent.
    [[nodiscard]] bool take(IpAddress address, std::size_t octets);

    [[nodiscard]] std::size_t addresses() const { return left_.size(); }

  private:
    struct Left {
        std::size_t octets{0};
        MonoTime received{};  // last
    };
    std::map<IpAddress, Left> left_;
};

}  // namespace durability::discovery
