// A hot standby under EXCLUSIVE ownership: the store changes owner when a reader does.
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <csignal>
#include <thread>

namespace durability::interop::state::standby_test {
namespace {

Words exclusive() {
    return {"--type", "keyed", "--ownership", "exclusive"};
}

Words lease(const std::string& kind, const std::string& milliseconds = "2000") {
    return {"--liveliness", kind, "--liveliness-lease", milliseconds};
}

// The primary has written the values 1 and 2 to the keys 1 and 2. The standby counts from 100.
struct Plant : World {
    Plant(Vendor vendor, const Words& qos) {
        start_daemon();
        const Words writer =
            exclusive() + qos +
            Words{"--topic", "table", "--durability", "transient", "--autodispose", "no"};
        standby = publish(
            *this,
            vendor,
            writer + Words{"--ownership-strength", "1", "--start-seq", "99", "--ops", "w9"});
        primary =
            publish(*this, vendor, writer + Words{"--ownership-strength", "2", "--ops", "w1 w2"});
    }
    void check_stored(const std::string& table) const {
        for (const Peer* writer : {&standby, &primary}) {
            if (!(*writer)->wait(0s)) meet(**writer, Fate::killed);
        }
        const Peer reader = join(*this, Vendor::cyclone, "table", exclusive());
        std::map<std::uint32_t, Values> values = leave_when_served(*this, *reader, "table").values;
        INFO(reader->output() << daemon().output());
        REQUIRE((!values[1].empty() && !values[2].empty()));
        CHECK(std::to_string(values[1].back()) + " " + std::to_string(values[2].back()) == table);
    }

    Peer standby;
    Peer primary;
};

// A lease or a deadline of 2 s ends by nothing but the passing of time.
void outlast_lease() {
    std::this_thread::sleep_for(2500ms);
}

TEST_CASE("a standby that writes as soon as a reader misses the killed primary takes over") {
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    CAPTURE(name(vendor));
    const Plant plant(vendor, lease("automatic"));
    const Peer present = join(plant, Vendor::cyclone, "table", exclusive() + lease("automatic"));
    REQUIRE(present->wait_line("alive=3 not_alive=0", patience));
    // The primary keeps its instances by its assertions alone.
    outlast_lease();
    operate(*plant.standby, "w2");
    const std::size_t before = present->line_count();
    meet(*plant.primary, Fate::killed);
    REQUIRE(present->wait_line("not_alive=1", patience, before));
    operate(*plant.standby, "w1");
    meet(*present, Fate::ended);
    plant.check_stored("101 2");
}

TEST_CASE("a primary that stops asserting its liveliness regains only what it writes again") {
    const bool restarts = GENERATE(false, true);
    CAPTURE(restarts);
    Plant plant(restarts ? Vendor::fastdds : Vendor::cyclone,
                lease(restarts ? "manual_by_topic" : "manual_by_participant"));
    outlast_lease();
    operate(*plant.standby, "w2");
    if (restarts) {
        plant.stop_daemon();
        plant.start_daemon();
        check_output(plant, {"topics", "--json"}, {R"("publishers":2)"});
    }
    operate(*plant.primary, "w2");
    write_unacknowledged(*plant.standby, "w1 w2");
    operate(*plant.primary, "w3");
    operate(*plant.standby, "");
    plant.check_stored("101 3");
}

TEST_CASE("ownership that has ended while the daemon was down passes to the standby") {
    const Words qos = GENERATE(lease("manual_by_topic"), Words{"--deadline", "2000"});
    CAPTURE(qos);
    Plant plant(Vendor::cyclone, qos);
    plant.stop_daemon();
    write_unacknowledged(*plant.primary, "w1 w2");
    write_unacknowledged(*plant.standby, "w2");
    outlast_lease();
    write_unacknowledged(*plant.standby, "w1");
    plant.start_daemon();
    operate(*plant.standby, "");
    operate(*plant.primary, "");
    plant.check_stored("101 4");
}

TEST_CASE("an unregister in a long backlog hands over only for the standby's later samples") {
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    CAPTURE(name(vendor));
    Plant plant(vendor, {"--size", "8", "--large-backlog"});
    plant.kill_daemon();
    write_unacknowledged(*plant.standby, "w2");
    write_unacknowledged(*plant.primary, "270*w1 u1 u2");
    write_unacknowledged(*plant.standby, "w1");
    plant.start_daemon();
    operate(*plant.standby, "");
    operate(*plant.primary, "");
    plant.check_stored("101 2");
}

TEST_CASE("a live primary keeps its instances while the daemon is paused or down") {
    Plant plant(Vendor::cyclone, lease("automatic"));
    plant.daemon().kill(SIGSTOP);
    write_unacknowledged(*plant.standby, "w1");
    outlast_lease();
    plant.daemon().kill(SIGCONT);
    operate(*plant.standby, "");
    plant.stop_daemon();
    write_unacknowledged(*plant.standby, "w2");
    plant.start_daemon();
    operate(*plant.standby, "");
    plant.check_stored("1 2");
}

}  // namespace
}  // namespace durability::interop::state::standby_test
