// Who may take part in the domain, by address, and who was turned away. No I/O; belongs to the
// loop.
#pragma once

#include "base/time.hpp"
#include "model/access_list.hpp"
#include "service/core/context.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::service {

class AccessGate {
  public:
    // `own`: addresses of this machine.
    AccessGate(Context& context, std::vector<IpAddress> own);

    // The configuration, or the addresses, are others than before.
    void follow();
    void set_own_addresses(std::vector<IpAddress> own);
    // For network.reach: the subnets of this host, and the configured peers and discovery servers.
    void set_subnets(std::vector<Network> subnets);
    void set_named(const std::vector<Locator>& peers,
                   const std::vector<std::optional<Locator>>& servers);
    [[nodiscard]] const std::vector<IpAddress>& own_addresses() const { return own_; }
    [[nodiscard]] const AccessList& list() const { return list_; }

    // Of a datagram, before anything of it is read. One that is refused is counted, and its address
    // is told of: at once, and again each hour.
    [[nodiscard]] bool admits(const Locator& from, Now now);
    // Who was refused within the last minute, a sentence for each reason.
    [[nodiscard]] std::vector<std::string> remarks(MonoTime now) const;

  private:
    // Whoever forges addresses does not fill the memory.
    static constexpr std::size_t most_remembered = 64;
    struct Refused {
        MonoTime told{};
        MonoTime latest{};
        std::uint64_t datagrams{0};  // since it was told of
    };
    [[nodiscard]] std::string reason(IpAddress address) const;
    void tell(IpAddress address, std::uint64_t datagrams, std::string_view subject, Now now);

    Context& context_;
    std::vector<IpAddress> own_;
    ReachLimit limit_;
    AccessList list_;
    std::map<IpAddress, Refused> refused_;
};

}  // namespace durability::service
