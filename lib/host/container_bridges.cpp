#include "host/container_bridges.hpp"

#include "host/netlink.hpp"

#include "base/byte_reader.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

#include <linux/rtnetlink.h>

namespace durability::net {
namespace {

Link decode_link(ByteView message) {
    ByteReader in(message, std::endian::native);
    Link link;
    in.skip(offsetof(::ifinfomsg, ifi_index));
    link.index = in.i32();
    in.skip(sizeof(::ifinfomsg) - offsetof(::ifinfomsg, ifi_flags));
    const ByteView attributes = in.take(in.remaining());
    link.master = ByteReader(find_attribute(attributes, IFLA_MASTER), std::endian::native).i32();
    const ByteView kind = find_attribute(find_attribute(attributes, IFLA_LINKINFO), IFLA_INFO_KIND);
    link.kind.assign(kind.begin(), std::ranges::find(kind, 0));
    return link;
}

}  // namespace

std::vector<Link> system_links() {
    std::vector<Link> links;
    for (const Buffer& message : dump_table(RTM_GETLINK, RTM_NEWLINK))
        links.push_back(decode_link(message));
    return links;
}

std::set<int> container_bridges(std::span<const Link> links) {
    std::set<int> bridges;
    for (const Link& link : links) {
        if (link.kind == "bridge") bridges.insert(link.index);
    }
    for (const Link& link : links) {
        if (link.kind != "veth") bridges.erase(link.master);
    }
    return bridges;
}

}  // namespace durability::net
