// The ports and sockets of one domain: two unicast ports for each of the two participants, one
// multicast socket for both. With network.ipv6, each port has a second socket. Loop thread.
#pragma once

#include "host/interfaces.hpp"

#include "discovery/local_probes.hpp"
#include "durability/config.hpp"
#include "durability/error.hpp"
#include "model/locator.hpp"
#include "net/udp_socket.hpp"
#include "runtime/host_resolver.hpp"
#include "service/core/identity.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace durability::runtime {

struct SideSockets {
    std::unique_ptr<net::UdpSocket> metatraffic;
    std::unique_ptr<net::UdpSocket> user;
    // At the same ports; null without IPv6.
    std::unique_ptr<net::UdpSocket> metatraffic_v6;
    std::unique_ptr<net::UdpSocket> user_v6;
    std::string moved;  // why it has not the ports of an earlier run, where it has not
};

struct DomainSockets {
    service::PerSide<SideSockets> sides;
    std::unique_ptr<net::UdpSocket> multicast;     // null where multicast is off
    std::unique_ptr<net::UdpSocket> multicast_v6;  // null also without IPv6
    std::vector<net::Interface> interfaces;        // those in use; none while there is no network
    std::uint16_t port_base{0};
    bool has_ipv6{false};  // network.ipv6 is set, and the kernel has IPv6

    [[nodiscard]] std::vector<Locator> metatraffic_locators(service::Side side) const;
    [[nodiscard]] std::vector<Locator> user_locators(service::Side side) const;
    // The discovery ports of the domain that other participants on this host have open. If the
    // kernel does not tell, all ports that nodes without multicast may use.
    [[nodiscard]] std::vector<discovery::LocalSocket> local_discovery_sockets(
        std::uint32_t domain) const;
    [[nodiscard]] bool has_ports_of(service::Side side,
                                    const service::ParticipantIdentity& identity) const;
};

// Binds what the domain needs. `stored` are the identities of an earlier run: their ports are taken
// again if they are free, since peers do not learn new ones (fact sheet 12.3). Else the first
// free participant index above those that nodes probe. Stored ports are also given up after a
// change of the port base, if nodes probe them, and at boot if other daemons do not probe them.
// That no interface is up, or none of those that are
// wanted, is no error: one may come. Errors: unavailable (port named), io.
[[nodiscard]] Result<DomainSockets> open_sockets(
    boost::asio::io_context& context,
    const Config::Network& network,
    std::uint32_t domain,
    const service::PerSide<std::optional<service::ParticipantIdentity>>& stored,
    bool is_first_of_boot);

// Where to announce: the multicast group, and the configured peers (without a port the first
// participant indexes are tried). Names that are not in `hosts` are left out. Errors:
// invalid_argument.
[[nodiscard]] Result<std::vector<Locator>> announce_locators(const Config::Network& network,
                                                             std::uint32_t domain,
                                                             std::uint16_t port_base,
                                                             const ResolvedHosts& hosts = {});
// See service::DomainOptions::server_addresses.
[[nodiscard]] std::vector<std::optional<Locator>> server_locators(const Config::Network& network,
                                                                  const ResolvedHosts& hosts);

}  // namespace durability::runtime
