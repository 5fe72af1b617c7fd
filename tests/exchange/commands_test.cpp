// export, import and play on the command line, with the real daemon. tests/interop/mcap has the
// cases with DDS peers.
#include "robot.hpp"

#include "exchange/crc32.hpp"
#include "support/file_content.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace durability::test::commands_test {
namespace {

using namespace offline;
using Catch::Contains;
using Words = std::vector<std::string>;
using Payloads = std::vector<Buffer>;
namespace fs = std::filesystem;

TEST_CASE("import and export give equal bytes, with a daemon and without") {
    Content many("many", "Plain");
    for (std::uint64_t i = 0; i < 300; ++i)
        many.add(noise(i == 100 ? 5U << 20U : 8 + 100 * i, i));
    Content map = latched("rt/map", "floor 1");
    map.add(string_message("floor 2"));
    map.description.writers[0].node = "/map_server";
    map.description.writers[0].qos.emplace().history = History{HistoryKind::keep_last, 2};
    const std::vector<Content> topics{many, map};
    const auto check_file = [&](const std::string& path) {
        const std::vector<Content> read = topics_in(path);
        REQUIRE(read.size() == 2);
        CHECK((read[0].payloads() == many.payloads()));
        CHECK(read[1].payloads() == map.payloads());
        CHECK(read[0].samples[9].meta.source_timestamp == many.samples[9].meta.source_timestamp);
        CHECK(read[1].description.writers.at(0).node == "/map_server");
    };

    Robot first;
    first.start();
    const std::string file = first.file_with(topics);
    CHECK_THAT(succeeded(first.tool({"import", file, "--dry-run"})),
               Contains("/map: 2 samples, 32 B: would be imported"));
    CHECK(first.payloads("rt/map").empty());
    CHECK_THAT(succeeded(first.tool({"import", file, "--progress"})),
               Contains("import: ") && Contains("/map: 2 samples, 32 B: imported\n"));
    CHECK_THAT(succeeded(first.tool({"import", file})), Contains("32 B: already there"));
    const std::string live = first.folder.path("live.mcap");
    CHECK_THAT(succeeded(first.tool({"export", live, "--progress"})),
               Contains("export: ") && Contains("Exported 302 samples of 2 topics") &&
                   Contains("viewers cannot decode Plain"));
    check_file(live);
    first.stop();  // two daemons of one domain would exchange their samples

    Robot second;
    succeeded(run_tool({"import", live, "--state-dir", second.store(), "-d", "7", "--dry-run"}));
    CHECK_FALSE(fs::exists(second.store()));
    succeeded(run_tool({"import", live, "--state-dir", second.store(), "-d", "7"}));
    succeeded(run_tool({"export", second.folder.path("rest.mcap"), "--state-dir", second.store()}));
    check_file(second.folder.path("rest.mcap"));
    second.start();
    CHECK((second.payloads("many") == many.payloads()));
    CHECK(second.payloads("rt/map") == map.payloads());
    failed(75, run_tool({"import", live, "--state-dir", second.store()}));
}

TEST_CASE("a damaged file or a refused topic changes nothing") {
    Robot robot;
    robot.start();
    succeeded(robot.tool({"import", robot.file_with({latched("rt/a", "old")})}));

    Content last("rt/z");
    last.add(noise(50'000, 1));
    Buffer bytes = state_file_of({latched("rt/a", "new"), last});
    ++bytes[bytes.size() / 2];
    CHECK_THAT(failed(65, robot.tool({"import", robot.folder.write("bad.mcap", text_of(bytes))})),
               Contains("bad.mcap: damaged at offset ") && Contains("the chunk fails its CRC"));
    failed(69, robot.tool({"import", robot.folder.path("absent.mcap")}));

    const std::string file = robot.file_with({latched("rt/a", "new"), latched("rt/refused", "x")});
    CHECK_THAT(failed(78, robot.tool({"import", file})),
               Contains("/refused") && Contains("nothing was changed"));
    CHECK_THAT(failed(69, robot.tool({"import", file, "--topic", "/refuse"})),
               Contains("did you mean /refused?"));
    CHECK_THAT(failed(64, robot.tool({"import", file, "--at", "noon"})), Contains("--at noon"));
    CHECK_THAT(failed(69, robot.tool({"import", file, "--at", "@1"})), Contains("earliest state"));
    CHECK(robot.payloads("rt/a") == Payloads{string_message("old")});
    succeeded(robot.tool({"import", file, "--topic", "a"}));
    CHECK(robot.payloads("rt/a") == Payloads{string_message("new")});
}

TEST_CASE("a bad chunk changes nothing, also if the CRC of the file is right or absent") {
    Robot robot;
    robot.start();
    succeeded(robot.tool({"import", robot.file_with({latched("rt/a", "old")})}));
    Content middle("rt/m");
    middle.add(noise(20'000, 1));
    Content largest("rt/z");
    largest.add(noise(50'000, 2));
    const Buffer sound = state_file_of({latched("rt/a", "new"), middle, largest});
    // The end of the data section is the record in front of the summary.
    const std::size_t crc_at = ByteReader(ByteView(sound).last(28)).u64() - 4;
    for (const std::size_t changed : {10'000U, 50'000U}) {
        for (const bool has_crc : {true, false}) {
            CAPTURE(changed, has_crc);
            Buffer bytes = sound;
            ++bytes[changed];
            Buffer crc;
            ByteWriter(crc).u32(has_crc ? exchange::crc32(ByteView(bytes).first(crc_at - 9)) : 0);
            std::ranges::copy(crc, &bytes[crc_at]);
            exchange::MemorySource source(bytes);
            CHECK(exchange::StateFile::open_quickly(source).has_value() == has_crc);
            const std::string file = robot.folder.write("bad.mcap", text_of(bytes));
            CHECK_THAT(failed(65, robot.tool({"import", file})),
                       Contains("damaged at offset ") && Contains("the chunk fails its CRC"));
            CHECK(robot.payloads("rt/a") == Payloads{string_message("old")});
            CHECK(robot.payloads("rt/m").empty());
            CHECK(robot.payloads("rt/z").empty());
        }
    }
}

TEST_CASE("a velocity command or an unlatched topic is imported only by its name") {
    ForeignMcap bag;
    const auto add = [&](const std::string& topic, const char* durability, int depth) {
        const auto channel = bag.channel(topic, "std_msgs/msg/String", offering(durability, depth));
        for (const char* text : {"1", "2", "3"})
            bag.message(channel, 1, string_message(text));
    };
    add("/map", "1", 2);
    add("/r1/cmd_vel", "1", 1);
    add("/scan", "2", 10);
    const auto frames = bag.channel("/tf_static", "tf2_msgs/msg/TFMessage", offering("1"));
    bag.message(frames, 1, transforms({"laser"}, 1));
    bag.message(frames, 2, transforms({"camera"}, 2));
    Robot robot;
    robot.start();
    const std::string file = robot.folder.write("bag.mcap", text_of(bag.finish()));
    for (const Words& words : {Words{"import", file}, Words{"import", file, "--topic", "/*"}}) {
        CHECK_THAT(succeeded(robot.tool(words)),
                   Contains("/r1/cmd_vel is left out: it can move a robot") &&
                       Contains("not latched; to include it, add --topic /scan"));
    }
    succeeded(robot.tool(
        {"import", robot.file_with({latched("rt/r1/cmd_vel", "go"), latched("rt/b", "")})}));
    CHECK(robot.payloads("rt/map") == Payloads{string_message("2"), string_message("3")});
    CHECK(robot.payloads("rt/tf_static").size() == 2);
    CHECK(robot.payloads("rt/r1/cmd_vel").empty());
    CHECK(robot.payloads("rt/scan").empty());
    succeeded(robot.tool({"import", file, "--topic", "/r1/cmd_vel", "--topic", "/scan"}));
    CHECK(robot.payloads("rt/r1/cmd_vel") == Payloads{string_message("3")});
    CHECK(robot.payloads("rt/scan") == Payloads{string_message("3")});
}

TEST_CASE("export overwrites nothing unasked, and leaves nothing when it fails") {
    Robot robot;
    const std::string file = robot.folder.write("out/a.mcap", "precious");
    const std::string bag = robot.folder.path("out/bag");
    CHECK_THAT(failed(69, robot.tool({"export", file, "--force"})), Contains("--state-dir"));
    failed(69, robot.tool({"export", "--bag", bag}));
    robot.start();
    Content many("many", "Plain");
    many.add(noise(100'000, 1));
    succeeded(robot.tool({"import", robot.file_with({many, latched("rt/map", "floor")})}));
    CHECK_THAT(failed(75, robot.tool({"export", file})), Contains("--force replaces it"));
    failed(75, robot.tool({"export", "--bag", robot.folder.path("out")}));
    failed(64, robot.tool({"export"}));
    failed(64, robot.tool({"export", file, "--bag", bag}));
    failed(78, robot.tool({"export", "--bag", bag, "--topic", "many"}));
    // The kernel kills the program in the middle of its file.
    Process killed({"prlimit",
                    {"--fsize=20000",
                     "--core=0",
                     program_path("durabilityctl"),
                     "export",
                     file,
                     "--force",
                     "--socket",
                     robot.socket()},
                    {}});
    CHECK(killed.wait(patience).value_or(Ended{}).signal == SIGXFSZ);
    CHECK(content_of(file) == "precious");
    CHECK_FALSE(fs::exists(bag));

    succeeded(robot.tool({"export", file, "--force", "--topic", "/m*"}));
    CHECK(topics_in(file).size() == 1);
    CHECK_THAT(succeeded(robot.tool({"export", "--bag", bag + "/"})), Contains("many is left out"));
    CHECK_THAT(content_of(bag + "/metadata.yaml"), Contains("name: \"/map\"") && !Contains("many"));
    CHECK_THAT(succeeded(robot.tool({"import", bag})), Contains("already there"));
}

TEST_CASE("play refuses the daemon's domain, and leaves nothing behind") {
    Robot robot;
    robot.start();
    Content secret = latched("rt/secret", "x");
    secret.description.groups[0].key.protection.authorities = Buffer(32, 1);
    const std::string file = robot.file_with({latched("rt/map", "floor"), secret});
    CHECK_THAT(failed(75, robot.tool({"play", file, "--domain", "7"})),
               Contains("serves domain 7"));
    CHECK_THAT(failed(64, robot.tool({"play", file})), Contains("--domain"));

    const ScratchFolder temporary;
    for (const int signal : {SIGINT, SIGTERM, SIGKILL}) {
        CAPTURE(signal);
        Process play({program_path("durabilityctl"),
                      {"play", file, "--domain", "42", "--socket", robot.socket()},
                      {"TMPDIR=" + temporary.path().string()}});
        const std::string line = play.wait_line("Inspect it:", patience).value_or("");
        INFO(play.output());
        REQUIRE_FALSE(line.empty());
        CHECK_THAT(play.output(), Contains("/secret is left out"));
        const std::string socket = line.substr(line.rfind(' ') + 1);
        CHECK(succeeded(run_tool({"topics", "--names", "--socket", socket})) == "/map\n");
        const std::string status = succeeded(run_tool({"status", "--json", "--socket", socket}));
        const int pid = std::stoi(status.substr(status.find("\"pid\":") + 6));

        play.kill(signal);
        CHECK(play.wait(patience).value_or(Ended{1}).status == (signal == SIGKILL ? -1 : 0));
        const auto is_clean = [&] {
            return fs::is_empty(temporary.path()) && !fs::exists(fmt::format("/proc/{}", pid));
        };
        CHECK((signal == SIGKILL ? wait_until(is_clean, patience) : is_clean()));
    }
    CHECK(robot.payloads("rt/map").empty());
}

}  // namespace
}  // namespace durability::test::commands_test
