// Who may take part in a domain, by address and by domain tag.
#include "sim/forgeries.hpp"
#include "sim/world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace access_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

namespace {

std::string address_of(const Application& application) {
    return to_string(IpNetwork{application.locator().ip(), 32});
}

Event last_refusal(const SimDaemon& daemon) {
    const auto events = daemon.events();
    const auto found = std::find_if(events.rbegin(), events.rend(), [](const Event& event) {
        return event.kind == EventKind::PeerRefused;
    });
    REQUIRE(found != events.rend());
    return *found;
}

}  // namespace

TEST_CASE("who may not take part is neither heard nor spoken to, and told of once") {
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    const bool by_deny = GENERATE(true, false);
    World world;
    Application& friendly = world.start_application(vendor);
    Application& foe = world.start_application(vendor);
    world.config.access.emplace_back();
    if (by_deny) {
        world.config.access[0].deny = {address_of(foe)};
    } else {
        world.config.access[0].allow = {address_of(friendly)};
    }
    world.start_daemon();
    ModelWriter& unheard = world.create_writer(foe, {.topic = "unheard"});
    const AppReader& unserved = world.create_reader(foe, {});
    ModelWriter& writer = world.create_writer(friendly, {});
    world.run(1s);
    world.write(unheard, 5);
    world.write(writer, 5);
    REQUIRE(world.run_until_kept(writer));
    world.run(60s);
    CHECK(unheard.kept().empty());
    CHECK(world.daemon().status().topics.size() == 1);
    CHECK(world.sent_to(foe.locator()).datagrams == 0);
    // What it has comes from the living writer.
    CHECK(unserved.count() == 5);

    CHECK(world.daemon().events_of(EventKind::PeerRefused) == 1);
    CHECK_THAT(
        to_line(last_refusal(world.daemon())),
        Contains("domain=0 address=" + address_of(foe)) &&
            Contains(by_deny ? "access[].deny: " + address_of(foe) : "not in access[].allow") &&
            Contains("durabilityctl reload"));
    const auto remarks = world.daemon().explain("unheard").remarks;
    REQUIRE(remarks.size() == 1);
    CHECK_THAT(remarks[0], Contains(address_of(foe) + " are ignored"));
    CHECK(world.daemon().status().hidden.empty());
    world.run(1h);
    CHECK(world.daemon().events_of(EventKind::PeerRefused) == 2);
}

TEST_CASE("a machine is shut out by a reload, and let in again by another one") {
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor);
    ModelWriter& writer = world.write_history(talker, 5);
    REQUIRE(world.daemon().status().participants == 1);

    world.config.access = {{0, {}, {address_of(talker)}, ""}};
    std::ignore = world.reload();
    CHECK(world.daemon().status().participants == 0);
    const auto before = world.sent_to(talker.locator()).datagrams;
    world.write(writer, 5);
    world.run(60s);
    CHECK(writer.kept().size() == 5);
    CHECK(world.sent_to(talker.locator()).datagrams == before);
    // Nobody else is there: then it is the first thing to look at.
    REQUIRE(world.daemon().status().hidden.size() == 1);
    CHECK_THAT(world.daemon().status().hidden[0], Contains(address_of(talker)));

    world.config.access.clear();
    std::ignore = world.reload();
    CHECK(world.run_until_kept(writer, 40s));
    CHECK(world.daemon().status().hidden.empty());
    const AppReader& reader = world.create_reader(world.start_application(vendor), {});
    CHECK(world.run_until([&] { return reader.numbers_of(writer.guid()) == numbers(1, 10); }, 5s));
}

TEST_CASE("an announcement does not have the daemon speak to a refused address") {
    const Locator third = Locator::udp_v4(0x0a0000f0U, 7410);
    World world;
    world.config.access = {{std::nullopt, {}, {"10.0.0.240"}, ""}};
    world.start_daemon();
    world.forge(announcement(made_up_participant(1, third)));
    world.run(10s);
    CHECK(world.daemon().status().participants == 0);
    CHECK(world.sent_to(third).datagrams == 0);
}

TEST_CASE("participants with another domain tag are not served, and the tags are named") {
    World world;
    world.config.access = {{0, {}, {}, "hall 3"}};
    world.start_daemon();
    discovery::ParticipantData peer = made_up_participant(1, Locator::udp_v4(0x0a0000f0U, 7410));
    const auto hidden = [&] { return world.daemon().status().hidden; };
    SECTION("another one") {
        peer.domain_tag = "hall 4";
        world.forge(announcement(peer));
        world.run(1s);
        REQUIRE(hidden().size() == 1);
        CHECK_THAT(hidden()[0],
                   Contains(to_string(peer.guid.prefix)) &&
                       Contains("has the domain tag 'hall 4'") &&
                       Contains("the daemon has the domain tag 'hall 3'"));
        CHECK(world.daemon().status().participants == 0);
    }
    SECTION("none") {
        world.forge(announcement(peer));
        world.run(1s);
        REQUIRE(hidden().size() == 1);
        CHECK_THAT(hidden()[0], Contains("has no domain tag"));
    }
    SECTION("the same") {
        peer.domain_tag = "hall 3";
        world.forge(announcement(peer));
        world.run(1s);
        CHECK(hidden().empty());
        CHECK(world.daemon().status().participants == 1);
    }
}

}  // namespace access_test
