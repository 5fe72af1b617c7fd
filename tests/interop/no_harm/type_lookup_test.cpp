// Type lookup with ROS 2 nodes on Fast DDS 3. The cases are hidden, because other_release.sh has to
// provide that version.
#include "scenario.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::no_harm::type_lookup_test {
namespace {

void expect_known_type(Host& host, const std::string& topic) {
    std::string explanation;
    await(
        [&] {
            explanation = run_tool(host.world(), {"explain", topic});
            return explanation.find("its description is known") != std::string::npos ||
                   explanation.find("its description is not available") != std::string::npos;
        },
        "the type lookup for " + topic + " ends");
    expect(explanation.find("its description is known") != std::string::npos,
           "a known type:\n" + explanation);
}

// Fast DDS reuses the buffer of an acknowledged reply, and does not clear the padding in it. So the
// first replies of a node are clean, and a nested message takes several.
TEST_CASE("the types of Lyrical nodes become known without a warning", "[.][fastdds_3]") {
    if (!has_fastdds_3()) return test::skip_test("the peers use Fast DDS 2");
    run_once([](Site& site) {
        Host& robot = site.robot;
        robot.start_daemon();
        // This node lacks the types, so the daemon also hears the two nodes ask and answer.
        const Node bystander(robot, Vendor::fastdds, "bystander", {"lyrical"});
        Node talker(robot, Vendor::fastdds, "talker", {"lyrical"});
        for (const char* topic : {"/tf_static", "/robot_description", "/diagnostics"}) {
            talker.advertise(topic);
            expect_known_type(robot, topic);
            watch(2s);  // for the acknowledgements
        }
        for (const std::string& line : robot.world().daemon().lines())
            expect(line.find("MalformedMessage") == std::string::npos, "no warning: " + line);
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::type_lookup_test
