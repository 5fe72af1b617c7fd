// Topic names in the output of durabilityctl: in suggested commands, and in tables.
#include "support/fake_daemon.hpp"
#include "support/prepared_store.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>

#include <sstream>

namespace shown_names_test {

using namespace durability;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;

ServiceStatus status_with(const std::string& name) {
    ServiceStatus status;
    TopicStatus& topic = status.domains.emplace_back().topics.emplace_back();
    topic.topic = name;
    topic.type = "nav_msgs::msg::dds_::OccupancyGrid_";
    topic.retained_samples = 1;
    topic.storage = StorageKind::memory;
    topic.state = TopicState::gone;
    return status;
}

std::string printed(const ServiceStatus& status, std::vector<std::string> words) {
    const FakeDaemon daemon([&](const control::Request& request) {
        if (request.command != control::Command::explain)
            return control::encode_reply(control::encode_data(request.command, status));
        Explanation explanation;
        explanation.topics.emplace_back().groups.emplace_back().topic = status.domains[0].topics[0];
        return control::encode_reply(control::encode_data(explanation));
    });
    words.insert(words.begin(), {"--socket", daemon.socket()});
    return run_tool(std::move(words)).output;
}

// The arguments, each as <word>, that bash finds in the command between `before` and `after`.
std::string split_by_shell(const std::string& text,
                           std::string_view before,
                           std::string_view after) {
    CAPTURE(text);
    REQUIRE(text.find(before) != std::string::npos);
    const std::size_t begin = text.find_first_not_of(" \n", text.find(before) + before.size());
    std::string command = text.substr(begin, text.find(after, begin) - begin);
    if (command.starts_with('\'')) command = command.substr(1, command.size() - 2);
    Process shell(
        {"bash",
         {"-c", "sudo() { \"$@\"; }; durabilityctl() { printf '<%s>' \"$@\"; echo; }; " + command},
         {}});
    REQUIRE(shell.wait(patience));
    return shell.output();
}

TEST_CASE("a shell reads the topic of a suggested command as one word") {
    const std::string name = GENERATE(as<std::string>{},
                                      "/map",
                                      "/a;date",
                                      "/a  b",
                                      "/it's",
                                      "/\"$HOME\"\\",
                                      "/$(date)`date`",
                                      "/*",
                                      "/{a,b}",
                                      "/größe",
                                      "/a\n'\x1b\xff",
                                      "~",
                                      "#a",
                                      "-x",
                                      "/" + std::string(500, ';'));
    CAPTURE(name);
    const std::string operand = (name == "-x" ? "<--><" : "<") + name + ">\n";
    ServiceStatus status = status_with(name.starts_with('/') ? "rt" + name : name);
    if (name.starts_with('/'))
        CHECK(split_by_shell(printed(status, {}), "across reboots:", "\n") == "<keep>" + operand);
    status.domains[0].topics[0].withheld = true;
    status.domains[0].topics[0].availability = Availability::crash_cover;
    if (name.starts_with('/')) {
        CHECK(split_by_shell(printed(status, {}), "anyway:", "\n") == "<keep>" + operand);
        CHECK(split_by_shell(printed(status, {"explain", "--", name}), "To do: run", " to serve") ==
              "<keep>" + operand);
    } else {
        CHECK_THAT(printed(status, {}), !Contains("durabilityctl keep"));
    }
    CHECK(split_by_shell(printed(status, {"readers", "--", name}), "served topic; ", " says why") ==
          "<explain>" + operand);
}

TEST_CASE("a shell reads the commands that errors suggest") {
    const ScratchFolder folder;
    const std::string state = folder.path("my state");
    prepare_store(state, folder.path("run"), 0, {"rt/$a"}, 1);
    const auto error_of = [&](std::vector<std::string> words) {
        words.insert(words.end(), {"--state-dir", state});
        return run_tool(std::move(words)).output;
    };
    for (const char* verb : {"purge", "compact", "instances"}) {
        CHECK(split_by_shell(error_of({verb, "/b"}), "; ", " lists") ==
              "<topics><--state-dir><" + state + ">\n");
    }
    CHECK(split_by_shell(error_of({"echo", "/$b"}), "running, ", " says") == "<explain></$b>\n");
    CHECK(split_by_shell(error_of({"writers", "/$b"}), "; ", " says") == "<explain></$b>\n");
    const std::string stranger = to_string(prepared_writer(7));
    CHECK(split_by_shell(error_of({"purge", "rt/$a", "--writer", stranger}), "; ", " lists") ==
          "<writers><rt/$a>\n");
}

TEST_CASE("/robot_description shares a row of 80 columns with its values") {
    ServiceStatus status = status_with("rt/robot_description");
    DomainStatus& domain = status.domains[0];
    TopicStatus& topic = domain.topics[0];
    topic.retained_bytes = GENERATE(20'000U, 1'048'000U);
    topic.unpublished = 12min;
    WriterStatus& writer = domain.writers.emplace_back();
    writer.topic = topic.topic;
    writer.retained_samples = 1;
    writer.retained_bytes = topic.retained_bytes;
    writer.owner.node = GENERATE("", "/robot_state_publisher");
    writer.owner.host = "warehouse-robot-0017.example.org";
    ReaderStatus& reader = domain.readers.emplace_back();
    reader.topic = topic.topic;
    reader.owner = writer.owner;
    reader.state = "replaying";
    CHECK_THAT(printed(status, {"writers"}),
               Contains(writer.owner.node.empty() ? ":00000000" : writer.owner.node));
    if (GENERATE(false, true)) {
        status.domains.emplace_back().domain = 7;
        CHECK_THAT(printed(status, {"topics"}), Contains("(domain 0)"));
    }
    for (const std::string verb : {"status", "topics", "writers", "readers"}) {
        const std::string text = printed(status, {verb});
        CAPTURE(text);
        int rows = 0;
        std::istringstream lines(text);
        for (std::string line; std::getline(lines, line);) {
            CHECK(line.size() <= 80);
            const bool has_last_cell = line.ends_with("no publisher") || line.ends_with("gone");
            if (line.starts_with("/robot_description ") && has_last_cell) ++rows;
        }
        CHECK(rows == 1);
    }
}

}  // namespace shown_names_test
