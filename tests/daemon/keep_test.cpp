// `durabilityctl keep` and `forget` beside rules that somebody else wrote.
#include "house.hpp"
#include "standstill.hpp"

#include "support/file_content.hpp"
#include "support/prepared_store.hpp"
#include "support/skip.hpp"

#include <filesystem>
#include <fstream>

#include <unistd.h>

namespace keep_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

namespace {

// A daemon with the rules of the package, and a store that has /map and /camera/info.
class Robot : public House {
  public:
    Robot() {
        std::filesystem::create_directory(path("conf.d"));
        write("durabilityd.yaml", "limits: { total_bytes_memory: 64KiB }\n");
        std::filesystem::copy_file(source_path("config/conf.d/zz-ros2.yaml"),
                                   path("conf.d/zz-ros2.yaml"));
        for (const char* topic : {"rt/map", "rt/camera/info"})
            prepare_store(path("state"),
                          path("run"),
                          0,
                          {.name = topic, .durability = DurabilityKind::transient_local},
                          1);
        prepare_store(path("state"), path("run"), 0, {"rt/large"}, 1, false, 100'000);
        daemon_ = serving({"--config", path("durabilityd.yaml")});
    }
    void write(const std::string& name, const std::string& text) const {
        std::ofstream(path(name)) << text;
    }
    [[nodiscard]] Ran run(std::vector<std::string> words) const {
        words.insert(words.end(), {"--socket", path("run/control.sock")});
        return run_tool(std::move(words));
    }
    [[nodiscard]] bool has_rule(const std::string& name) const {
        return std::filesystem::exists(path("conf.d/keep-" + name + ".yaml"));
    }
    [[nodiscard]] Process& daemon() const { return *daemon_; }

  private:
    std::unique_ptr<Process> daemon_;
};

}  // namespace

TEST_CASE("keep names the rule that decides in place of its own, which it takes back") {
    const Robot robot;
    robot.write("conf.d/10-camera.yaml", "topics:\n  - topic: \"/camera/*\"\n    serve: never\n");
    // One is stored from before, nobody has seen the other.
    for (const std::string topic : {"info", "depth"}) {
        const Ran keep = robot.run({"keep", "/camera/" + topic});
        CHECK(keep.status == 78);
        CHECK_THAT(keep.output, Contains("10-camera.yaml:2 decides") && Contains("does not keep"));
        CHECK_FALSE(robot.has_rule("camera." + topic));
    }
}

TEST_CASE("keep suggests a similar topic for a name that does not exist") {
    const Robot robot;
    const Ran typo = robot.run({"keep", "/mpa"});
    CHECK(typo.status == 0);
    CHECK_THAT(typo.output,
               Contains("did you mean /map?") && Contains("sudo durabilityctl forget /mpa"));
    for (const std::string name : {"/map", "/dock_poses", "/camera/*"})
        CHECK_THAT(robot.run({"keep", name}).output, !Contains("did you mean"));
}

TEST_CASE("every command names a pending restart, until the file is as before") {
    const Robot robot;
    const std::vector<std::vector<std::string>> commands{{"status"},
                                                         {"status", "--json"},
                                                         {"topics"},
                                                         {"writers"},
                                                         {"readers"},
                                                         {"metrics"},
                                                         {"explain", "/map"},
                                                         {"explain", "/unknown"},
                                                         {"show", "/map"},
                                                         {"events"},
                                                         {"limits"},
                                                         {"echo", "/map"},
                                                         {"dump", "/map"},
                                                         {"instances", "/map"},
                                                         {"export", robot.path("all.mcap")},
                                                         {"import", robot.path("all.mcap")},
                                                         {"keep", "/map"},
                                                         {"forget", "/map"},
                                                         {"adopt", "/map"},
                                                         {"purge", "/map", "--dry-run"},
                                                         {"compact"},
                                                         {"verify"},
                                                         {"reload"}};
    const std::string before = content_of(robot.path("durabilityd.yaml"));
    robot.write("durabilityd.yaml", before + "domains: [7]\n");
    for (const auto& command : commands) {
        CAPTURE(command);
        CHECK_THAT(robot.run(command).output,
                   Contains("needs a restart to apply a change of domains") &&
                       Contains("sudo systemctl restart durabilityd"));
    }
    CHECK_THAT(robot.run({"status", "--json"}).output,
               Contains(R"("restart_pending":["domains"])"));
    // An option that a reload applies needs no restart.
    robot.write("durabilityd.yaml", before + "log: { level: debug }\n");
    for (const auto& command : commands)
        CHECK_THAT(robot.run(command).output, !Contains("needs a restart"));
}

TEST_CASE("keep finds the rule that a topic has already") {
    const Robot robot;
    robot.write("conf.d/own.yaml", "topics:\n  - topic: /map\n    storage: disk\n");
    const Ran kept = robot.run({"keep", "/map"});
    CHECK(kept.status == 0);
    CHECK_THAT(kept.output,
               Contains("/map survives its node and a reboot; 1 message kept now") &&
                   Contains("own.yaml:2 says so"));
    const Ran other = robot.run({"keep", "--until-reboot", "/map"});
    CHECK(other.status == 78);
    CHECK_THAT(other.output, Contains("own.yaml:2 decides") && Contains("keeps it on disk"));
    CHECK_FALSE(robot.has_rule("map"));
}

TEST_CASE("keep changes where a topic is kept, and nothing else that its rules say") {
    const Robot robot;
    robot.write("conf.d/own.yaml",
                "topics:\n"
                "  - { topic: \"/m*\", type: Map, storage: memory, contract: { depth: 4321 } }\n"
                "  - { topic: \"/o*\", storage: memory, hold: 3s, contract: { max_age: 7d } }\n");
    for (const char* command : {"keep", "keep", "forget"}) {
        const Ran ran = robot.run({command, "/map"});
        CAPTURE(ran.output);
        REQUIRE(ran.status == 0);
        CHECK_THAT(robot.run({"show", "/map"}).output, Contains("4321"));
    }
    REQUIRE(robot.run({"keep", "/other"}).status == 0);
    CHECK(content_of(robot.path("conf.d/keep-other.yaml")) ==
          "# Made by `sudo durabilityctl keep /other`; `sudo durabilityctl forget /other` removes "
          "it.\n"
          "topics:\n"
          "  - topic: \"/other\"\n"
          "    serve: transient_local\n"
          "    storage: disk\n"
          "    hold: 3s\n"
          "    contract:\n"
          "      max_age: 7d\n");
}

TEST_CASE("keep --flush sets the interval, which stays until it is set to zero") {
    const Robot robot;
    const auto rule = [&] { return content_of(robot.path("conf.d/keep-map.yaml")); };
    CHECK(robot.run({"keep", "--flush", "60s", "/map"}).output ==
          "/map survives its node and a reboot; 1 message kept now; a power cut loses at most its "
          "last 1min\n");
    REQUIRE(robot.run({"keep", "/map"}).status == 0);
    CHECK_THAT(rule(), Contains("    flush: 1min\n"));
    CHECK_THAT(robot.run({"topics", "--json"}).output, Contains(R"("flush_ns":60000000000)"));
    CHECK_THAT(robot.run({"show", "/map"}).output, Contains("flush"));
    REQUIRE(robot.run({"keep", "--flush", "0s", "/map"}).status == 0);
    CHECK_THAT(rule(), !Contains("flush:"));
    CHECK_THAT(robot.run({"topics", "--json"}).output, !Contains("flush_ns"));
}

TEST_CASE("keep --flush changes nothing where it cannot apply, and says why") {
    const Robot robot;
    for (const char* wrong : {"60", "-1s", "2d", "infinite", ""})
        CHECK(robot.run({"keep", std::string("--flush=") + wrong, "/map"}).status == 64);
    CHECK(robot.run({"keep", "--flush", "1s", "--until-reboot", "/map"}).status == 64);
    const auto [rule, reason] = GENERATE(table<std::string, std::string>(
        {{"topics: [{topic: /map, storage: disk}]\n", "write flush: 1min there"},
         {"topics: [{topic: /m*, storage: disk, contract: {history: keep_all}}]\n",
          "applies only to"}}));
    robot.write("conf.d/own.yaml", rule);
    const Ran keep = robot.run({"keep", "--flush", "60s", "/map"});
    CHECK(keep.status == 78);
    CHECK_THAT(keep.output, Contains(reason));
    CHECK_FALSE(robot.has_rule("map"));
}

TEST_CASE("keep --hold sets the hold, which stays until it is set again") {
    const Robot robot;
    const auto rule = [&] { return content_of(robot.path("conf.d/keep-map.yaml")); };
    for (const char* wrong : {"5", "-1s", "2h", "infinite", ""})
        CHECK(robot.run({"keep", std::string("--hold=") + wrong, "/map"}).status == 64);
    CHECK(robot.run({"keep", "--hold", "1s", "--until-reboot", "/map"}).status == 64);
    CHECK_THAT(robot.run({"keep", "--hold", "30s", "/map"}).output, Contains("waits up to 30s"));
    REQUIRE(robot.run({"keep", "/map"}).status == 0);
    CHECK_THAT(rule(), Contains("    hold: 30s\n"));
    REQUIRE(robot.run({"keep", "--hold", "0s", "/map"}).status == 0);
    CHECK_THAT(rule(), Contains("    hold: 0s\n") && !Contains("30s"));

    REQUIRE(robot.run({"forget", "/map"}).status == 0);
    robot.write("conf.d/own.yaml", "topics: [{topic: /map, storage: disk}]\n");
    const Ran keep = robot.run({"keep", "--hold", "0s", "/map"});
    CHECK(keep.status == 78);
    CHECK_THAT(keep.output, Contains("write hold: 0s there"));
}

TEST_CASE("keep says when a topic has no room where it is to be kept") {
    const Robot robot;
    const Ran keep = robot.run({"keep", "--until-reboot", "/large"});
    CHECK(keep.status == 74);
    CHECK_THAT(keep.output,
               Contains("/large") && Contains("stays on disk") && Contains("free space"));
    CHECK(robot.has_rule("large"));
}

TEST_CASE("keep waits for a disk that takes several seconds for one sync") {
    const Robot robot;
    REQUIRE(robot.run({"keep", "/map"}).status == 0);
    Standstill slow_disk(robot.daemon().pid(), "durab-sync");
    if (!slow_disk.held()) return skip_test("a process may not trace another here");
    Process keep({program_path("durabilityctl"),
                  {"keep", "--until-reboot", "/map", "--socket", robot.path("run/control.sock")},
                  {}});
    REQUIRE(robot.daemon().wait_line("event=StoreDegraded", patience));
    CHECK_FALSE(keep.wait(std::chrono::seconds{1}));
    slow_disk.end();
    CHECK(exit_of(keep) == 0);
    CHECK_THAT(keep.output(), Contains("/map survives its node, until the next reboot"));
}

TEST_CASE("keep takes a pattern, and says what is kept by it") {
    const Robot robot;
    const std::string pattern = GENERATE("/cam*/info", "/[abc]amera/info");
    const Ran in_memory = robot.run({"keep", "--until-reboot", pattern});
    CHECK(in_memory.status == 74);
    CHECK_THAT(
        in_memory.output,
        Contains("/camera/info stays on disk") && Contains("keep --until-reboot /camera/info"));
    CHECK(robot.run({"keep", pattern}).output ==
          pattern + " survives its node and a reboot; 1 message kept now\n");
    CHECK_THAT(robot.run({"keep", "/robot*/map"}).output, Contains("will be kept as soon as"));
}

TEST_CASE("keep and forget say when the file system of the rules cannot be written") {
    if (::geteuid() != 0) return skip_test("only root can mount");
    const Robot robot;
    REQUIRE(robot.run({"keep", "/map"}).status == 0);
    for (const char* command : {"keep", "forget"}) {
        // The file system is read-only for this process alone.
        Process tool({"unshare",
                      {"--mount",
                       "sh",
                       "-c",
                       "mount --bind \"$1\" \"$1\" && mount -o remount,bind,ro \"$1\" && "
                       "exec \"$0\" \"$3\" /map --socket \"$2\"",
                       program_path("durabilityctl"),
                       robot.path("conf.d"),
                       robot.path("run/control.sock"),
                       command},
                      {}});
        CHECK(exit_of(tool) == 77);
        CHECK_THAT(tool.output(),
                   Contains("Read-only file system; the file system has to be writable") &&
                       !Contains("sudo"));
    }
    CHECK(robot.has_rule("map"));
}

TEST_CASE("forget says which rule counts from then on") {
    const Robot robot;
    CHECK(robot.run({"keep", "/map"}).output ==
          "/map survives its node and a reboot; 1 message kept now\n");
    const Ran forget = robot.run({"forget", "/map"});
    CHECK(forget.status == 0);
    CHECK_THAT(forget.output,
               Contains("/map survives only a crash of its node") && Contains("zz-ros2.yaml:"));
    const Ran again = robot.run({"forget", "/map"});
    CHECK(again.status == 69);
    CHECK_THAT(again.output, Contains("there is no rule") && Contains("zz-ros2.yaml:"));
    // A costmap is kept by nobody.
    CHECK(robot.run({"forget", "/costmap"}).status == 69);
}

TEST_CASE("what was kept on disk stays there where its rule is missing, until somebody moves it") {
    // As after a new installation, or on another robot.
    const Robot robot;
    // Any reload leaves it alone.
    CHECK(robot.run({"keep", "/camera/info"}).status == 0);
    CHECK_THAT(robot.run({"show", "/map"}).output, Contains("only a rule with its exact name"));
    const Ran forget = robot.run({"forget", "/map"});
    CHECK(forget.status == 69);
    CHECK_THAT(forget.output,
               Contains("still kept on disk") && Contains("keep --until-reboot /map"));
    CHECK_THAT(robot.run({"keep", "--until-reboot", "/map"}).output,
               Contains("until the next reboot; 1 message"));
    CHECK_THAT(robot.run({"forget", "/map"}).output, Contains("/map survives only a crash"));
}

TEST_CASE("forget changes nothing while another rule has a mistake") {
    const Robot robot;
    REQUIRE(robot.run({"keep", "/map"}).status == 0);
    const std::string rule = content_of(robot.path("conf.d/keep-map.yaml"));
    robot.write("conf.d/own.yaml", "topics:\n  - topci: /scan\n");
    const Ran forget = robot.run({"forget", "/map"});
    CHECK(forget.status == 78);
    CHECK_THAT(forget.output, Contains("own.yaml:2") && Contains("previous rules stay in effect"));
    REQUIRE(robot.has_rule("map"));
    CHECK(content_of(robot.path("conf.d/keep-map.yaml")) == rule);
}

TEST_CASE("keep requests a topic, whatever the packaged rules say of it") {
    const Robot robot;
    const bool until_reboot = GENERATE(false, true);
    for (const std::string name : {"map", "robot_description", "cloud_map"}) {
        const Ran keep = until_reboot ? robot.run({"keep", "--until-reboot", "/" + name})
                                      : robot.run({"keep", "/" + name});
        CAPTURE(name, until_reboot, keep.output);
        CHECK(keep.status == 0);
        REQUIRE(robot.has_rule(name));
        CHECK_THAT(content_of(robot.path("conf.d/keep-" + name + ".yaml")),
                   !Contains("after:") && !Contains("hold:"));
    }
}

TEST_CASE("keep fails where an earlier rule leaves a topic with crash cover only") {
    const Robot robot;
    robot.write("conf.d/10-own.yaml", "topics: [{topic: /map, storage: memory, after: crash}]\n");
    const Ran keep = robot.run({"keep", "--until-reboot", "/map"});
    CHECK(keep.status == 78);
    CHECK_THAT(keep.output, Contains("10-own.yaml:1 decides") && Contains("only after a crash"));
    CHECK_FALSE(robot.has_rule("map"));
}

}  // namespace keep_test
