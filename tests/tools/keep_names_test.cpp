// `keep` and `forget` against the real daemon, with names that shells, YAML or patterns treat
// specially.
#include "control/client.hpp"
#include "daemon/house.hpp"
#include "support/prepared_store.hpp"

#include <catch2/catch.hpp>

#include <filesystem>
#include <set>

namespace keep_names_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;
using Names = std::set<std::string>;

// A daemon without rules, whose store has one latched sample of each topic.
class Robot : public House {
  public:
    explicit Robot(const Names& topics) {
        std::filesystem::create_directory(path("conf.d"));
        for (const std::string& topic : topics) {
            prepare_store(path("state"),
                          path("run"),
                          0,
                          {.name = topic, .durability = DurabilityKind::transient_local},
                          1);
        }
        daemon_ = serving({"--config", write("durabilityd.yaml", "domains: [0]\n")});
    }
    // The output of a command that must succeed.
    std::string run(std::vector<std::string> words) const {
        words.insert(words.begin(), {"--socket", path("run/control.sock")});
        const Ran ran = run_tool(std::move(words));
        CAPTURE(ran.output);
        CHECK(ran.status == 0);
        return ran.output;
    }
    [[nodiscard]] Names served() const {
        const auto reply = control::ask<ServiceStatus>(
            path("run/control.sock"), control::Request{control::Command::topics}, patience);
        REQUIRE(reply);
        Names names;
        for (const TopicStatus& row : reply->data.domains.at(0).topics) {
            if (row.state != TopicState::stored) names.insert(row.topic);
        }
        return names;
    }

  private:
    std::unique_ptr<Process> daemon_;
};

// The name as the overview shows it.
std::string typed(const std::string& topic) {
    return topic.starts_with("rt/") ? topic.substr(2) : topic;
}

TEST_CASE("keep selects exactly the topic that has the name, and forget undoes it") {
    const std::string long_name = "rt/" + std::string(250, 'n');
    const Names topics = GENERATE_COPY(
        Names{"rt/*", "rt/a?", "rt/a[b]", "rt/ab", "*", "a[", "rt/a[*]", "rt/a*"},
        Names{"rt/a;date", "rt/a b", " a ", "it's", "q\"\\n", "a: #{b}", "-x", "--yes", "null"},
        Names{"rt/größe", "“地図”", "rt/3d", "rt//a/", "/slash", "rq/a b", "a\n\x1b", "a\xff"},
        Names{"rt/a/b", "rt/a.b", "rt/a%2eb", "a/b", "rt/dds-a/b", "rt/A/b"},
        Names{long_name + "1", long_name + "2", long_name.substr(0, 244), std::string(255, '*')});
    const Robot robot(topics);
    Names kept;
    for (const std::string& topic : topics) {
        CAPTURE(topic);
        CHECK_THAT(robot.run({"keep", "--", typed(topic)}),
                   Catch::EndsWith("and a reboot; 1 message kept now\n"));
        kept.insert(topic);
        REQUIRE(robot.served() == kept);
    }
    for (const std::string& topic : topics) {
        CAPTURE(topic);
        CHECK_THAT(robot.run({"forget", "--", typed(topic)}), Contains("is not kept"));
        kept.erase(topic);
        REQUIRE(robot.served() == kept);
    }
    CHECK(std::filesystem::is_empty(robot.path("conf.d")));
}

TEST_CASE("an unusual name can be explained, and moves from disk to memory") {
    const Robot robot({"rt/a b*"});
    robot.run({"keep", "/a b*"});
    CHECK_THAT(robot.run({"explain", "/a b*"}), Contains("1 sample kept (disk)"));
    robot.run({"keep", "--until-reboot", "/a b*"});
    CHECK_THAT(robot.run({"explain", "/a b*"}), Contains("1 sample kept (memory)"));
}

TEST_CASE("forget finds the rule of a topic that no longer exists") {
    const Names topics{"Square", "rt/a b", "rt/a*"};
    const Robot before(topics);
    for (const std::string& topic : topics)
        before.run({"keep", typed(topic)});
    const Robot after(Names{});
    std::filesystem::copy(before.path("conf.d"), after.path("conf.d"));
    for (const std::string& topic : topics)
        after.run({"forget", typed(topic)});
    CHECK(std::filesystem::is_empty(after.path("conf.d")));
}

TEST_CASE("the rule that explain suggests loads, and selects its topic") {
    const std::string topic = GENERATE("rq/a*", "rq/a: #\"b", "rt/a,b}/_action/status");
    const Robot robot({topic, "rq/ab"});
    const std::string text = robot.run({"explain", topic});
    CAPTURE(text);
    const std::size_t open = text.find("(topic: ");
    REQUIRE(open != std::string::npos);
    const std::string rule = text.substr(open + 1, text.find(')', open) - open - 1);
    robot.write("conf.d/own.yaml", "topics: [{" + rule + ", serve: transient_local}]\n");
    robot.run({"reload"});
    CHECK(robot.served() == Names{topic});
}

}  // namespace keep_names_test
