// The network bridges of this host that lead only to containers, as Docker's default one does.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

namespace durability::net {

struct Link {
    int index{0};
    std::string kind;  // "bridge", "veth"; empty for a physical device
    int master{0};     // the bridge that it is a port of; 0: none
};

// All links of this network namespace. Empty if the kernel does not list them completely.
[[nodiscard]] std::vector<Link> system_links();

// The indexes of the bridges whose ports are all veth devices. Any other port may lead to another
// machine, physical or virtual. Pure.
[[nodiscard]] std::set<int> container_bridges(std::span<const Link> links);

}  // namespace durability::net
