// Which local processes count as started together, and their record in the store.
#include "service/cover/launch_member.hpp"

#include <catch2/catch.hpp>

namespace launch_member_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;

LaunchMember member(std::uint8_t process) {
    LaunchMember result;
    result.process.octets[0] = process;
    result.node = "/slam";
    return result;
}

TEST_CASE("an address or a control group separates processes that start at once") {
    LaunchMember one = member(1);
    LaunchMember other = member(2);
    one.control_group = 7;
    bool is_together = true;
    SECTION("one control group is unknown") {}
    SECTION("the same control group") {
        other.control_group = 7;
    }
    SECTION("another control group") {
        other.control_group = 8;
        is_together = false;
    }
    SECTION("another address") {
        other.container = "172.17.0.3";
        is_together = false;
    }
    CHECK(started_together(one, other) == is_together);
    CHECK(is_respawn(one, other) == is_together);
}

TEST_CASE("a launch record keeps its members, and that of 0.9.0 knows of no clean companion") {
    LaunchMember stored = member(1);
    stored.has_companions = true;
    stored.companions_left = MonoTime{5s};
    stored.control_group = 7;
    stored.container = "172.17.0.3";
    CHECK(decode_launch_member(encode(stored)) == stored);

    stored.container.clear();
    stored.control_group = 0;
    stored.companions_left = MonoTime{};
    Buffer released = encode(stored);
    while (released.back() == 0)
        released.pop_back();
    stored.companions_left = MonoTime::max();
    CHECK(decode_launch_member(released) == stored);
}

}  // namespace launch_member_test
