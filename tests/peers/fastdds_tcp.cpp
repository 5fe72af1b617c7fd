#include "fastdds_tcp.hpp"

#include "fastdds_release.hpp"
#include "output.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>
#ifdef PEER_FASTDDS_3
#include <fastdds/rtps/transport/TCPv4TransportDescriptor.hpp>
#include <fastdds/utils/IPLocator.hpp>
#else
#include <fastdds/rtps/transport/TCPv4TransportDescriptor.h>
#include <fastrtps/utils/IPLocator.h>
#endif

namespace peer {
namespace {

// Fast DDS 2.9 cannot choose a port by itself.
std::uint16_t free_tcp_port() {
    const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ::sockaddr_in address{};
    address.sin_family = AF_INET;
    ::socklen_t length = sizeof address;
    auto* generic = reinterpret_cast<::sockaddr*>(&address);
    if (::bind(fd, generic, length) != 0 || ::getsockname(fd, generic, &length) != 0)
        fail(exit_middleware, "no free TCP port");
    ::close(fd);
    return ntohs(address.sin_port);
}

rtps::Locator_t ipv4_locator(std::int32_t kind, const std::string& address, std::uint16_t port) {
    rtps::Locator_t locator;
    locator.kind = kind;
    locator.port = port;
    rtps::IPLocator::setIPv4(locator, address);
    return locator;
}

}  // namespace

void add_tcp(const Options& options, dds::DomainParticipantQos& qos) {
    const std::uint16_t port = free_tcp_port();
    auto tcp = std::make_shared<eprosima::fastdds::rtps::TCPv4TransportDescriptor>();
    tcp->add_listener_port(port);
    tcp->calculate_crc = tcp->check_crc = false;
    tcp->enable_tcp_nodelay = true;
    qos.transport().user_transports.push_back(tcp);

    std::string address = options.address;
    if (address.empty()) address = options.loopback ? "127.0.0.1" : "0.0.0.0";
    const rtps::Locator_t listening = ipv4_locator(LOCATOR_KIND_TCPv4, address, port);
    qos.wire_protocol().default_unicast_locator_list.push_back(listening);
    auto& builtin = qos.wire_protocol().builtin;
    if (options.transport == Transport::easy_mode) {
        builtin.metatrafficUnicastLocatorList.push_back(
            ipv4_locator(LOCATOR_KIND_UDPv4, "127.0.0.1", 0));
        return;
    }
    builtin.metatrafficUnicastLocatorList.push_back(listening);
    builtin.metatrafficMulticastLocatorList.push_back(
        ipv4_locator(LOCATOR_KIND_UDPv4, "239.255.0.1", 0));
}

}  // namespace peer
