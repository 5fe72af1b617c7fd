// What `durabilityctl echo` prints of samples that stock writers wrote: by the descriptions that
// Cyclone DDS gives of its types, and by message definitions where nobody describes the type.
#include "instances.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>

namespace durability::interop::echo_test {
namespace {

using Catch::Contains;
using test::Process;

TEST_CASE("values of every type that Cyclone DDS describes are printed by name", "[echo]") {
    World world;
    world.start_daemon();
    for (const KeyType& type : key_types) {
        CAPTURE(type.name);
        const std::string topic = fmt::format("echo_{}", type.name);
        Operator writer(world, Vendor::cyclone, topic, type.name, {"--autodispose", "no"});
        writer.wait_matched(1);
        writer.run("w1 w2 w3 d3");
        writer.wait_acknowledged();
        writer.meet(Fate::ended);
        const std::string text = run_tool(world, {"echo", topic});
        CHECK_THAT(text,
                   Contains("\nseq: 1\n") && Contains("\nseq: 2\n") && !Contains("seq: 3") &&
                       !Contains("member_") && !Contains("hexadecimal"));
    }
    CHECK_THAT(
        run_tool(world, {"echo", "echo_MiddleKey", "--json"}),
        Contains("\"value\":{\"text\":\"xxxxxx459a\",\"numbers\":[],\"colors\":[\"RED\"],\"id\":"
                 "769,\"seq\":1,\"blob\":[208,169,58]}}\n"));
    world.stop_daemon();
}

TEST_CASE("a message is printed as long as a late reader would get it", "[echo]") {
    World world;
    world.start_daemon();
    Operator writer(world, Vendor::cyclone, "echo_brief", "IntKey", {"--lifespan", "8000"});
    writer.wait_matched(1);
    writer.run("w1");
    writer.wait_acknowledged();
    CHECK_THAT(run_tool(world, {"echo", "echo_brief"}), Contains("\nseq: 1\n"));
    const std::string later =
        run_tool_until(world, {"echo", "echo_brief"}, {"echo_brief: no message is kept now"});
    CHECK_THAT(later, Contains("no message is kept now") && !Contains("seq"));
    world.stop_daemon();
}

TEST_CASE("a message that nobody describes is printed by its installed definition", "[echo]") {
    World world("  - { topic: /*, storage: memory }\n");
    world.start_daemon();
    const auto node = world.publisher(Vendor::fastdds,
                                      {"--topic",
                                       "rt/thing",
                                       "--type-name",
                                       "my_msgs::msg::dds_::Thing_",
                                       "--type-information",
                                       "no",
                                       "--durability",
                                       "transient_local",
                                       "--history",
                                       "keep_last:1",
                                       "--count",
                                       "1",
                                       "--size",
                                       "300",
                                       "--node",
                                       "thinker"});
    CHECK(not_acknowledged(*node) == "");
    CHECK_THAT(run_tool_until(world, {"writers"}, {"/thinker"}), Contains("/thinker"));
    meet(*node, Fate::killed);
    CHECK_THAT(run_tool(world, {"echo", "/thing"}),
               Contains("# from /thinker, ") &&
                   Contains("my_msgs/msg/Thing is not installed here. To do: install my_msgs") &&
                   Contains("\n'000100000000000001000000"));

    const std::filesystem::path folder = world.directory() / "install/share/my_msgs/msg";
    std::filesystem::create_directories(folder);
    std::ofstream(folder / "Thing.msg") << "uint32 id\nuint32 seq\nuint8[] payload\n";
    const auto echo = [&](const std::string& option) {
        Process tool({test::program_path("durabilityctl"),
                      {"echo",
                       "/thing",
                       option,
                       "--socket",
                       (world.directory() / "run/control.sock").string()},
                      {"AMENT_PREFIX_PATH=/nowhere:" + (world.directory() / "install").string()}});
        return tool.wait(patience) ? tool.output() : "durabilityctl does not end";
    };
    const std::string text = echo("--utc");
    CHECK_THAT(text, Contains("\nid: 0\nseq: 1\npayload:\n- ") && Contains("\n- '...'\n---\n"));
    CHECK(std::ranges::count(text, '\n') == 1 + 3 + 128 + 2);
    CHECK(std::ranges::count(echo("-f"), '\n') == 1 + 3 + 300 + 1);
    CHECK_THAT(echo("--json"), Contains("\"node\":\"/thinker\",\"value\":{\"id\":0,\"seq\":1,"));
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::echo_test
