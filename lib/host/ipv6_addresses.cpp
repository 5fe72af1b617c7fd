#include "host/ipv6_addresses.hpp"

#include "host/netlink.hpp"

#include "base/byte_reader.hpp"

#include <linux/rtnetlink.h>
#include <sys/socket.h>

namespace durability::net {

std::vector<Ipv6Address> system_ipv6_addresses() {
    std::vector<Ipv6Address> addresses;
    for (const Buffer& message : dump_table(RTM_GETADDR, RTM_NEWADDR)) {
        ByteReader in(message, std::endian::native);
        if (in.u8() != AF_INET6) continue;
        in.skip(1);  // the prefix length
        const unsigned flags = in.u8();
        in.skip(1);  // the scope
        const int link = in.i32();
        const ByteView attributes = in.take(in.remaining());
        // On a point-to-point link, IFA_ADDRESS is the other end.
        ByteView value = find_attribute(attributes, IFA_LOCAL);
        if (value.empty()) value = find_attribute(attributes, IFA_ADDRESS);
        addresses.push_back(
            {IpAddress::v6(ByteReader(value).octets<16>()).in_zone(link),
             link,
             (flags & IFA_F_TENTATIVE) != 0,
             (flags & (IFA_F_TEMPORARY | IFA_F_DEPRECATED | IFA_F_DADFAILED)) != 0});
    }
    return addresses;
}

}  // namespace durability::net
