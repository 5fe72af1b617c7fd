// Configuration and store on a loop-mounted ext4, whose power is cut by the shutdown ioctl.
#include "../harness.hpp"

#include "support/loop_disk.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <random>
#include <thread>

namespace durability::interop::ext4_test {
namespace {

namespace fs = std::filesystem;
using Catch::Contains;

class Robot {
  public:
    Robot() {
        fs::create_directory(world.directory() / "conf.d");
        fs::copy_file(packaged_rules(), world.directory() / "conf.d/zz-ros2.yaml");
        fs::create_directory(world.state_directory());
        world.configure("", "");
        disk_.sync();
        boot();
    }
    Robot(const Robot&) = delete;
    Robot& operator=(const Robot&) = delete;
    ~Robot() {
        if (world.has_daemon()) world.kill_daemon();
    }

    // The writers end with the power.
    void cut_power(const std::vector<test::Process*>& writers = {}) {
        disk_.cut_power();
        for (test::Process* writer : writers)
            meet(*writer, Fate::killed);
        world.kill_daemon();
        disk_.remount();
        boot();
    }

    // A writer whose samples are acknowledged.
    [[nodiscard]] std::unique_ptr<test::Process> publish(const Words& options) const {
        Words all{"--wait-matched", "1", "--size", "3000"};
        all.insert(all.end(), options.begin(), options.end());
        auto writer = world.publisher(Vendor::cyclone, all);
        REQUIRE(not_acknowledged(*writer) == "");
        return writer;
    }

    [[nodiscard]] Summary read_latched(const std::string& topic) const {
        const auto reader = world.subscriber(
            Vendor::fastdds,
            {"--topic", topic, "--durability", "transient_local", "--expect", "1"});
        return summaries(*reader).at(0);
    }

    World world;

  private:
    void boot() {
        fs::remove_all(world.directory() / "run");
        fs::create_directory(world.directory() / "run");
        world.start_daemon();
    }

    test::LoopDisk disk_{world.directory()};
};

void write_acknowledged(test::Process& writer, int count) {
    const std::size_t from = writer.line_count();
    writer.write_line(fmt::format("write {}", count));
    writer.write_line("wait_acks");
    REQUIRE(writer.wait_line("ACKED ", patience, from));
}

}  // namespace

TEST_CASE("what keep and forget have confirmed survives a power cut", "[slow]") {
    if (const std::string why = test::LoopDisk::obstacle(); !why.empty())
        return test::skip_test(why);
    Robot robot;
    REQUIRE_THAT(run_tool(robot.world, {"keep", "/map"}), Contains("will be kept"));
    const auto server =
        robot.publish({"--topic", "rt/map", "--durability", "transient_local", "--count", "1"});
    robot.cut_power({server.get()});
    CHECK(robot.read_latched("rt/map").highest == 1);
    REQUIRE_THAT(run_tool(robot.world, {"forget", "/map"}), Contains("only a crash"));
    robot.cut_power();
    CHECK_FALSE(fs::exists(robot.world.directory() / "conf.d/keep-map.yaml"));
}

TEST_CASE("a power cut leaves the last flushed value of a topic with a flush interval", "[slow]") {
    if (const std::string why = test::LoopDisk::obstacle(); !why.empty())
        return test::skip_test(why);
    Robot robot;
    REQUIRE_THAT(run_tool(robot.world, {"keep", "--flush", "1h", "/pose"}), Contains("be kept"));
    const auto localizer =
        robot.publish({"--topic", "rt/pose", "--durability", "transient_local", "--count", "1"});
    write_acknowledged(*localizer, 4);
    robot.world.stop_daemon();
    robot.world.start_daemon();
    write_acknowledged(*localizer, 1);
    write_acknowledged(*localizer, 4);
    robot.cut_power({localizer.get()});
    const std::uint64_t found = robot.read_latched("rt/pose").highest;
    // The first value of a run goes to the disk at once.
    CHECK((found == 5 || found == 6));
}

TEST_CASE("power cuts amid the writes of several topics lose nothing that was acknowledged",
          "[slow]") {
    if (const std::string why = test::LoopDisk::obstacle(); !why.empty())
        return test::skip_test(why);
    Robot robot;
    std::mt19937 random(GENERATE(1U, 2U));
    constexpr int acknowledged = 40;
    std::vector<std::string> topics;
    for (int round = 0; round < 5; ++round) {
        std::vector<std::unique_ptr<test::Process>> writers;
        std::vector<test::Process*> running;
        for (int i = 0; i < 4; ++i) {
            const std::string& topic = topics.emplace_back(fmt::format("log_{}_{}", round, i));
            writers.push_back(robot.publish({"--topic",
                                             topic,
                                             "--durability",
                                             "persistent",
                                             "--durability-service",
                                             "keep_all",
                                             "--count",
                                             "1",
                                             "--rate",
                                             "500"}));
            running.push_back(writers.back().get());
        }
        for (test::Process* writer : running) {
            write_acknowledged(*writer, acknowledged - 1);
            writer->write_line("write 500");
        }
        std::this_thread::sleep_for(std::chrono::milliseconds{random() % 100});
        robot.cut_power(running);
        CHECK_THAT(robot.world.daemon().output(), !Contains("CorruptLog"));
    }
    for (const std::string& topic : topics) {
        const std::uint64_t kept = kept_samples(robot.world, topic);
        CHECK(kept >= acknowledged);
        const auto reader = robot.world.subscriber(
            Vendor::cyclone,
            {"--topic", topic, "--durability", "persistent", "--expect", std::to_string(kept)});
        CHECK(flaws(*reader, kept) == "");
    }
}

}  // namespace durability::interop::ext4_test
