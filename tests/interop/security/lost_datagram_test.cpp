// Stock peers whose handshake, discovery or match suffers from lost datagrams.
#include "secured_world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <thread>

namespace durability::interop::lost_datagram_test {
namespace {

// Matches `size` octets at an offset into the RTPS message.
std::string octets(int offset, int size, std::string_view value) {
    constexpr int udp_header = 8;
    return fmt::format("@th,{},{} {} ", 8 * (udp_header + offset), 8 * size, value);
}

const std::string from_daemon = octets(6, 2, "0x017f");

// Drops the matching datagrams while it exists.
class Loss {
  public:
    Loss(std::string name, const std::string& match) : name_(std::move(name)) {
        nft(
            fmt::format("add table ip faults; add counter ip faults {0};"
                        "add chain ip faults {0} {{ type filter hook prerouting priority 0; }};"
                        "add rule ip faults {0} ip protocol udp {1} counter name {0} drop",
                        name_,
                        match));
    }
    Loss(const Loss&) = delete;
    Loss& operator=(const Loss&) = delete;
    ~Loss() { nft(fmt::format("flush chain ip faults {0}; delete counter ip faults {0}", name_)); }

    [[nodiscard]] bool occurs(std::uint64_t bytes = 1) const {
        return test::wait_until([&] { return counted_bytes(name_) >= bytes; }, patience);
    }

  private:
    std::string name_;
};

// Cyclone DDS packs its Final with other submessages. So all that it addresses to the daemon is
// lost, but for the long Request, until a few key messages show that it has finished the handshake.
template <class Start>
ProcessPtr start_without_final(const Start& start) {
    const std::string directed = octets(6, 2, "0x0110") + octets(20, 1, "0x0e");
    const Loss keys("key_messages", directed + octets(36, 1, "0x31"));
    const Loss finals("finals", directed + octets(36, 1, "!= 0x31") + "udp length < 3000");
    ProcessPtr peer = start();
    REQUIRE(keys.occurs(500));
    return peer;
}

// The writers no longer hear the daemon's first reader, whose id is at the offset, and one sample
// of each is lost. The Cyclone DDS writer keeps that sample only for this reader.
void check_healing(World& world, int reader_offset, const Words& security) {
    world.start_daemon();
    const auto start = [&](Vendor vendor, const char* durability) {
        Words options{"--topic",
                      "latched_orders",
                      "--durability",
                      durability,
                      "--count",
                      "2",
                      "--size",
                      "1200",
                      "--timeout",
                      "60"};
        options.insert(options.end(), security.begin(), security.end());
        auto writer = world.publisher(vendor, options);
        REQUIRE(not_acknowledged(*writer) == "");
        return writer;
    };
    const std::array writers{start(Vendor::cyclone, "transient"),
                             start(Vendor::fastdds, "transient_local")};
    const auto write = [&] {
        for (const ProcessPtr& writer : writers)
            writer->write_line("write 1\nwait_acks");
    };
    const auto require_acknowledged = [&](int count) {
        for (const ProcessPtr& writer : writers) {
            const bool is_done =
                writer->wait_line(fmt::format("ACKED {}", count), patience).has_value();
            INFO(writer->output() << world.daemon().output());
            REQUIRE(is_done);
        }
        CHECK(kept_samples(world, "latched_orders") ==
              writers.size() * static_cast<std::size_t>(count));
    };
    const Loss requests("requests", from_daemon + octets(reader_offset, 4, "0x01000004"));
    {
        const Loss samples("samples", "udp length > 1200 " + octets(6, 2, "!= 0x017f"));
        write();
        const auto is_stalled = [](const std::string& line) {
            return line.find("event=WriterStalled") != std::string::npos;
        };
        REQUIRE(test::wait_until(
            [&] { return std::ranges::count_if(world.daemon().lines(), is_stalled) == 2; },
            patience));
    }
    REQUIRE(requests.occurs());
    require_acknowledged(3);

    world.kill_daemon();
    write();
    world.start_daemon();
    require_acknowledged(4);
    for (const ProcessPtr& writer : writers)
        CHECK_THAT(writer->output(), Catch::Contains("MATCHED 2") && !Catch::Contains("MATCHED 0"));
}

}  // namespace

TEST_CASE("a stalled match with stock writers is healed, and stays so after a restart",
          "[lost][cpu:5]") {
    World world(serve_latched);
    check_healing(world, 40, {});  // behind INFO_DST and the header of the ACKNACK
}

TEST_CASE("a stalled match with secured stock writers is healed", "[lost][cpu:5]") {
    SecuredWorld world;
    // The key id in the first SEC_PREFIX is the id of the reader.
    check_healing(world, 92, {"--enclave", world.keystore.folder(lower_enclave)});
}

TEST_CASE("a Cyclone DDS peer whose last handshake message is lost is recorded and served",
          "[lost]") {
    const std::string protection = GENERATE("SIGN", "ENCRYPT_WITH_ORIGIN_AUTHENTICATION", "NONE");
    CAPTURE(protection);
    const Node node{Vendor::cyclone, lower_enclave};
    SecuredWorld world({.discovery = protection, .message = protection});
    world.start_daemon();
    const auto writer = start_without_final([&] {
        return world.writer(node, node.topic(), {"--count", "3"});
    });
    REQUIRE(not_acknowledged(*writer) == "");
    meet(*writer, Fate::ended);
    const auto reader = start_without_final([&] {
        return world.reader(node, node.topic(), {"--expect", "3", "--quiet"});
    });
    CHECK(flaws(*reader, 3) == "");
    CHECK_THAT(world.daemon().output(), !Catch::Contains("AuthenticationFailed"));
}

// Fast DDS 2.9 drops what follows a HEARTBEAT for secure SPDP in its datagram. The HEARTBEATs that
// repair the loss are due together with those only by chance, so a pause of the daemon aligns them.
TEST_CASE("a secured Fast DDS writer is matched after the reader's announcement was lost",
          "[lost]") {
    const Node node{Vendor::fastdds, lower_enclave};
    SecuredWorld world;
    world.start_daemon();
    ProcessPtr writer;
    {
        // Signed messages that are long enough for an announcement.
        std::string match = from_daemon + octets(20, 1, "0x33") + "udp length > 460 ";
        // Fast DDS 3 announces no writer until it has the secure SPDP message, which has this key
        // id.
        if (has_fastdds_3()) match += octets(92, 4, "!= 0xff0101c2");
        const Loss announcements("announcements", match);
        writer = world.writer(node, node.topic(), {"--count", "3"});
        world.event("ServedFromDiscovery");
        std::this_thread::sleep_for(2s);  // both intervals grow to their maximum
        REQUIRE_THAT(writer->output(), !Catch::Contains("MATCHED"));
        world.daemon().kill(SIGSTOP);
        std::this_thread::sleep_for(2100ms);
    }
    world.daemon().kill(SIGCONT);
    const std::string complaint = not_acknowledged(*writer);
    INFO(world.daemon().output());
    REQUIRE(complaint == "");
    CHECK(kept_samples(world, node.topic()) == 3);
}

}  // namespace durability::interop::lost_datagram_test
