#include "discovery/join_policy.hpp"

#include <catch2/catch.hpp>

#include <vector>

namespace join_policy_test {

using durability::discovery::GroupLink;
using durability::discovery::JoinPolicy;
using Links = std::vector<GroupLink>;
using Joined = std::set<int>;

constexpr GroupLink wired{2};
constexpr GroupLink wireless{3};
constexpr GroupLink bridge{4, true};

constexpr GroupLink with_nodes(GroupLink link) {
    link.has_local_members = true;
    return link;
}

TEST_CASE("the only network is joined, whatever it is") {
    CHECK(JoinPolicy().choose(Links{wired}) == Joined{2});
    CHECK(JoinPolicy().choose(Links{bridge}) == Joined{4});
}

TEST_CASE("a bridge for containers is never joined beside another network") {
    CHECK(JoinPolicy().choose(Links{wired, wireless, bridge}) == Joined{2, 3});
    CHECK(JoinPolicy().choose(Links{with_nodes(wired), with_nodes(bridge)}) == Joined{2});
    CHECK(JoinPolicy().choose(Links{wired, with_nodes(bridge)}).empty());
}

TEST_CASE("the networks of the local nodes are joined, also between two of their runs") {
    JoinPolicy policy;
    CHECK(policy.choose(Links{with_nodes(wired), wireless}) == Joined{2});
    CHECK(policy.choose(Links{wired, wireless}) == Joined{2});
    CHECK(policy.choose(Links{with_nodes(wired), with_nodes(wireless)}) == Joined{2, 3});
    CHECK(policy.choose(Links{wired, with_nodes(wireless)}) == Joined{3});
    // The interface that the nodes used is gone.
    CHECK(policy.choose(Links{wired, GroupLink{5}}) == Joined{2, 5});
}

}  // namespace join_policy_test
