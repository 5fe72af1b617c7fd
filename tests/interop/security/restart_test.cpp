// No stock peer authenticates a GUID twice. So a restarted daemon needs its session keys, or new
// GUIDs.
#include "secured_world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::secured_restart_test {
namespace {

std::vector<Node> nodes_of(Vendor vendor) {
    return {{vendor, lower_enclave}, {vendor, higher_enclave}};
}

void await_line(const SecuredWorld& world, test::Process& peer, const std::string& text) {
    if (!peer.wait_line(text, patience))
        FAIL("no '" << text << "':\n" << peer.output() << world.daemon().output());
}

void take_down(SecuredWorld& world, bool kill) {
    kill ? world.kill_daemon() : world.stop_daemon();
}

void writers_stay_through_restarts(Vendor vendor) {
    SecuredWorld world;
    world.start_daemon();
    const std::vector<Node> nodes = nodes_of(vendor);
    const std::array writers{world.writer(nodes[0], nodes[0].topic(), {"--count", "5"}),
                             world.writer(nodes[1], nodes[1].topic(), {"--count", "5"})};
    std::uint32_t written = 5;
    for (const bool kill : {true, false, true}) {
        for (const auto& writer : writers)
            await_line(world, *writer, fmt::format("ACKED {}", written));
        take_down(world, kill);
        for (const auto& writer : writers) {
            writer->write_line("write 5");
            writer->write_line("wait_acks");
        }
        written += 5;
        world.start_daemon();
    }
    for (const auto& writer : writers) {
        await_line(world, *writer, fmt::format("ACKED {}", written));
        CHECK_FALSE(lost_a_match(writer->lines()));
        meet(*writer, Fate::ended);
    }
    CHECK(world.late_flaws(nodes, nodes, written) == "");
}

// The replay is slow, so that both restarts fall into it.
void readers_stay_through_restarts(Vendor vendor) {
    constexpr std::uint32_t count = 100;
    SecuredWorld world;
    world.secure("replay: { max_rate: 256KiB }\n");
    world.start_daemon();
    const std::vector<Node> nodes = nodes_of(vendor);
    world.record(nodes, count, {"--size", "8000"});
    const std::array readers{world.reader(nodes[0], nodes[0].topic(), {"--stay"}),
                             world.reader(nodes[1], nodes[1].topic(), {"--stay"})};
    for (const bool kill : {true, false}) {
        for (const auto& reader : readers)
            await_line(world, *reader, kill ? " seq=1 " : " seq=50 ");
        take_down(world, kill);
        world.start_daemon();
    }
    for (const auto& reader : readers) {
        await_line(world, *reader, fmt::format(" seq={} ", count));
        CHECK_FALSE(lost_a_match(reader->lines()));
    }
    for (const Node& node : nodes)
        CHECK(await_served(world, node.topic(), 1));
    for (const auto& reader : readers) {
        reader->write_line("exit");
        CHECK(flaws(*reader, count) == "");
    }
}

void peers_stay_through_a_reboot(Vendor vendor) {
    SecuredWorld world;
    world.start_daemon();
    const std::vector<Node> nodes = nodes_of(vendor);
    world.record({nodes[0]}, 5);
    const auto reader = world.reader(nodes[0], nodes[0].topic(), {"--stay"});
    const auto writer = world.writer(nodes[1], nodes[1].topic(), {"--count", "5"});
    await_line(world, *reader, " seq=5 ");
    await_line(world, *writer, "ACKED 5");
    REQUIRE(await_served(world, nodes[0].topic(), 1));

    world.stop_daemon();
    std::filesystem::remove_all(world.directory() / "run");
    std::filesystem::create_directory(world.directory() / "run");
    writer->write_line("write 5");
    world.start_daemon();
    const bool is_recorded =
        test::wait_until([&] { return kept_samples(world, nodes[1].topic()) == 10; }, patience);
    INFO(world.daemon().output());
    REQUIRE(is_recorded);
    meet(*writer, Fate::ended);
    CHECK(await_served(world, nodes[0].topic(), 1));
    CHECK(world.late_flaws({nodes[0]}, {nodes[1]}, 10) == "");
    reader->write_line("exit");
    CHECK(flaws(*reader, 5) == "");
}

}  // namespace

TEST_CASE("secured Cyclone DDS writers lose nothing in restarts", "[restart]") {
    writers_stay_through_restarts(Vendor::cyclone);
}

TEST_CASE("secured Fast DDS writers lose nothing in restarts", "[restart]") {
    writers_stay_through_restarts(Vendor::fastdds);
}

TEST_CASE("secured Cyclone DDS readers get each sample once across restarts", "[restart]") {
    readers_stay_through_restarts(Vendor::cyclone);
}

TEST_CASE("secured Fast DDS readers get each sample once across restarts", "[restart]") {
    readers_stay_through_restarts(Vendor::fastdds);
}

TEST_CASE("secured Cyclone DDS peers meet a daemon that lost its key files", "[restart]") {
    peers_stay_through_a_reboot(Vendor::cyclone);
}

TEST_CASE("secured Fast DDS peers meet a daemon that lost its key files", "[restart]") {
    peers_stay_through_a_reboot(Vendor::fastdds);
}

}  // namespace durability::interop::secured_restart_test
