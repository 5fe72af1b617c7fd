// What a change of addresses asks for: nothing, new addresses for the same participants, or new
// participants. And what tells one machine from another.
#include "runtime/network_change.hpp"

#include "runtime/machine_id.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace network_change_test {

using namespace durability;
using net::Interface;
using runtime::NetworkChange;

namespace {

const Interface loopback{"lo", 1, 0x7f000001U, 0xff000000U, true, true};
const Interface wired{"eth0", 2, 0x0a000007U, 0xffffff00U, false, true};
const Interface wired_elsewhere{"eth0", 2, 0x0a000009U, 0xffffff00U, false, true};
const Interface wired_again{"eth0", 7, 0x0a000007U, 0xffffff00U, false, true};
const Interface wireless{"wlan0", 3, 0xc0a80105U, 0xffffff00U, false, true};
const Interface wireless_too{"wlan0", 3, 0x0a000008U, 0xffffff00U, false, true};
const Interface bridge{"docker0", 4, 0xac110001U, 0xffff0000U, false, true};
const Interface other_bridge{"br-1a2b", 5, 0xac120001U, 0xffff0000U, false, true};

// A peer in the network of `wired`, and in that of `wireless`.
constexpr std::uint32_t near_wired = 0x0a000032U;
constexpr std::uint32_t near_wireless = 0xc0a80132U;

using List = std::vector<Interface>;

// One participant through a sequence of states of the machine; what each step asked for.
struct Life {
    explicit Life(List up) : used(choose(up)) { known = runtime::with_addresses({}, used); }
    static List choose(const List& up) { return net::select_interfaces(up, {}); }
    // A peer at that address sends to those of ours.
    void meet(IpAddress at, std::vector<IpAddress> reaches_us_at) {
        peers.push_back({{at}, std::move(reaches_us_at)});
    }
    NetworkChange becomes(const List& up) {
        const List chosen = choose(up);
        const NetworkChange change = runtime::judge_change(known, used, up, chosen, peers);
        if (change == NetworkChange::replaced) {
            // Peers meet the new participants where these are.
            known.clear();
            for (service::PeerRoute& peer : peers)
                peer.reaches_us_at = {chosen.front().address};
        }
        used = chosen;
        known = runtime::with_addresses(known, chosen);
        return change;
    }
    List used;
    std::vector<IpAddress> known;
    std::vector<service::PeerRoute> peers;
};

}  // namespace

TEST_CASE("an interface that comes is announced, one that goes is not waited for") {
    Life life({loopback});
    life.meet(0x7f000001U, {loopback.address});
    CHECK(life.becomes({loopback}) == NetworkChange::none);
    CHECK(life.becomes({loopback, wired}) == NetworkChange::extended);
    life.meet(near_wired, {wired.address});
    CHECK(life.becomes({loopback, wired, wireless}) == NetworkChange::extended);
    CHECK(life.becomes({loopback, wired, wireless}) == NetworkChange::none);
    CHECK(life.becomes({loopback, wired}) == NetworkChange::extended);
    CHECK(life.becomes({loopback, wired, wireless}) == NetworkChange::extended);
}

TEST_CASE("a start without any network is followed by the first one") {
    Life life({});
    CHECK(life.becomes({}) == NetworkChange::none);
    CHECK(life.becomes({wired}) == NetworkChange::extended);
    life.meet(near_wired, {wired.address});
    CHECK(life.becomes({}) == NetworkChange::extended);
    CHECK(life.becomes({wired}) == NetworkChange::extended);
}

TEST_CASE("a cable that is pulled and put back changes nothing but the addresses in use") {
    for (const bool with_bridge : {false, true}) {
        CAPTURE(with_bridge);
        const List pulled = with_bridge ? List{loopback, bridge} : List{loopback};
        List whole = pulled;
        whole.push_back(wired);
        Life life(whole);
        life.meet(near_wired, {wired.address});
        CHECK(life.becomes(pulled) == NetworkChange::extended);
        CHECK(life.becomes(whole) == NetworkChange::extended);
    }
}

TEST_CASE("another address instead of one that peers send to needs other participants") {
    for (const bool with_bridge : {false, true}) {
        CAPTURE(with_bridge);
        const auto up = [&](List interfaces) {
            if (with_bridge) interfaces.insert(interfaces.begin(), {loopback, bridge});
            return interfaces;
        };
        Life life(up({wired}));
        life.meet(near_wired, {wired.address});
        CHECK(life.becomes(up({wired_elsewhere})) == NetworkChange::replaced);
        life.peers[0].reaches_us_at = {wired_elsewhere.address};
        CHECK(life.becomes(up({wired_elsewhere})) == NetworkChange::none);
        // Also when they are not seen at the same time.
        CHECK(life.becomes(up({})) == NetworkChange::extended);
        CHECK(life.becomes(up({wired})) == NetworkChange::replaced);
    }
}

TEST_CASE("an interface that no peer uses may come, go and change as it likes") {
    Life life({loopback, wired, bridge});
    life.meet(near_wired, {wired.address});
    // Found and not heard from at an address of ours yet.
    life.meet(near_wired + 1, {});
    for (int i = 0; i < 3; ++i) {
        CHECK(life.becomes({loopback, wired}) == NetworkChange::extended);
        CHECK(life.becomes({loopback, wired, other_bridge}) == NetworkChange::extended);
        CHECK(life.becomes({loopback, wired, bridge}) == NetworkChange::extended);
    }
}

TEST_CASE("a peer that was only just found may have been told any of our addresses") {
    Life life({loopback, wired, bridge});
    life.meet(near_wired, {});
    CHECK(life.becomes({loopback, bridge}) == NetworkChange::extended);
    Life other({loopback, wired});
    other.meet(near_wired, {});
    CHECK(other.becomes({loopback, wired_elsewhere}) == NetworkChange::replaced);
    // Nobody is there to be lost.
    Life alone({loopback, wired});
    CHECK(alone.becomes({loopback, wired_elsewhere}) == NetworkChange::extended);
}

TEST_CASE("peers of one network are not forgotten because those of another one are reached") {
    Life life({loopback, wired, wireless});
    life.meet(near_wired, {wired.address});
    life.meet(near_wireless, {wireless.address});
    CHECK(life.becomes({loopback, wired_elsewhere, wireless}) == NetworkChange::replaced);
}

TEST_CASE("a peer that can be reached over another interface of its network finds us there") {
    Life life({loopback, wired, wireless_too});
    life.meet(near_wired, {wired.address});
    CHECK(life.becomes({loopback, wireless_too}) == NetworkChange::replaced);
    life.peers[0].reaches_us_at = {wireless_too.address};
    CHECK(life.becomes({loopback, wireless_too, wired}) == NetworkChange::extended);
    // One that sends to both does not send everything to each, unless it is on this host.
    life.peers[0].reaches_us_at = {loopback.address, wireless_too.address, wired.address};
    CHECK(life.becomes({loopback, wired}) == NetworkChange::extended);
    CHECK(life.becomes({loopback, wireless_too, wired}) == NetworkChange::extended);
    life.peers[0].reaches_us_at = {wireless_too.address, wired.address};
    CHECK(life.becomes({loopback, wired}) == NetworkChange::replaced);
}

TEST_CASE("a peer behind a router that the other uplink leads to, too, finds us there") {
    constexpr std::uint32_t behind_router = 0x0a090005U;
    Life life({loopback, wired, wireless});
    life.meet(behind_router, {wired.address});
    life.peers[0].reached_from = wireless.address;
    SECTION("the cable is pulled") {
        CHECK(life.becomes({loopback, wireless}) == NetworkChange::replaced);
        // From now on the cable may come and go.
        CHECK(life.becomes({loopback, wired, wireless}) == NetworkChange::extended);
        CHECK(life.becomes({loopback, wireless}) == NetworkChange::extended);
    }
    SECTION("no route leads there") {
        life.peers[0].reached_from = 0;
        CHECK(life.becomes({loopback, wireless}) == NetworkChange::extended);
    }
    SECTION("a peer at the cable itself is not behind the default route") {
        life.peers[0].at = {near_wired};
        CHECK(life.becomes({loopback, wireless}) == NetworkChange::extended);
        CHECK(life.becomes({loopback, wireless}) == NetworkChange::none);
    }
}

TEST_CASE("an interface that was made anew is joined again, under the same identity") {
    Life life({loopback, wired});
    life.meet(near_wired, {wired.address});
    CHECK(life.becomes({loopback, wired_again}) == NetworkChange::extended);
    CHECK(life.used == List{wired_again, loopback});
}

TEST_CASE("a known address that is up but not used any more has not gone") {
    Life life({loopback});
    life.meet(0x7f000001U, {loopback.address});
    CHECK(life.becomes({loopback, wired}) == NetworkChange::extended);
    CHECK(life.becomes({loopback}) == NetworkChange::extended);
}

TEST_CASE("loopback is no address that a machine is known by") {
    CHECK(runtime::with_addresses({}, List{loopback}).empty());
    CHECK(runtime::with_addresses({}, List{loopback, wired}) == std::vector{wired.address});
}

namespace {

// Of a machine with these files on its disk.
Buffer id_of(const test::ScratchFolder& machine) {
    return runtime::machine_id(machine.path());
}

const std::string one_id = "0123456789abcdef0123456789abcdef\n";
const std::string other_id = "fedcba9876543210fedcba9876543210\n";

}  // namespace

TEST_CASE("a machine is told from others by its id, and by its board where that was copied") {
    const test::ScratchFolder machine;
    machine.write("etc/machine-id", one_id);
    machine.write("proc/sys/kernel/random/boot_id", "first boot");
    const Buffer id = id_of(machine);
    CHECK(id.size() == 16);
    machine.write("proc/sys/kernel/random/boot_id", "second boot");
    CHECK(id_of(machine) == id);
    machine.write("sys/firmware/devicetree/base/serial-number", "10000000a1b2c3d4");
    CHECK(id_of(machine) != id);
    machine.write("etc/machine-id", other_id);
    CHECK(id_of(machine) != id);
}

TEST_CASE("where there is no machine id, as in containers, it lasts until the next boot") {
    const std::string text = GENERATE(std::string(), std::string("uninitialized\n"));
    const test::ScratchFolder machine;
    if (!text.empty()) machine.write("etc/machine-id", text);
    machine.write("proc/sys/kernel/random/boot_id", "first");
    const Buffer id = id_of(machine);
    CHECK(id_of(machine) == id);
    machine.write("proc/sys/kernel/random/boot_id", "second");
    CHECK(id_of(machine) != id);
}

}  // namespace network_change_test
