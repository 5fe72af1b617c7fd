#include "host/container_bridges.hpp"

#include <catch2/catch.hpp>

namespace container_bridges_test {

using namespace durability::net;

TEST_CASE("a bridge leads only to containers if all its ports are veth devices") {
    const std::vector<Link> links{{1, ""},
                                  {2, "bridge"},
                                  {3, "veth", 2},
                                  {4, "bridge"},
                                  {5, "bridge"},
                                  {6, "veth", 5},
                                  {7, GENERATE(as<std::string>{}, "", "tun", "vxlan", "vlan"), 5},
                                  {8, "veth"}};
    CHECK(container_bridges(links) == std::set{2, 4});
}

TEST_CASE("the kernel lists the loopback as a link without a kind or a master") {
    const std::vector<Link> links = system_links();
    REQUIRE_FALSE(links.empty());
    CHECK(links.front().index == 1);
    CHECK(links.front().kind.empty());
    CHECK(links.front().master == 0);
}

}  // namespace container_bridges_test
