// The examples of durabilityd-troubleshooting(7): each is brought about with real peers on a fresh
// installation, and what the guide prints is what the programs say.
#include "harness.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <regex>
#include <sstream>

namespace durability::interop::manual_test {
namespace {

using Catch::Contains;
using test::Process;

// Without the spaces that indent and align.
std::string squeezed(const std::string& text) {
    std::istringstream words(text);
    std::string result;
    for (std::string word; words >> word;)
        result += (result.empty() ? "" : " ") + word;
    return result;
}

// What the manual prints below a command.
struct Quote {
    std::string command;
    Words lines;
};

std::vector<Quote> quotes(const std::string& example) {
    std::ifstream guide(test::source_path("man/durabilityd-troubleshooting.7.md"));
    const std::string marker = "<!-- example: " + example + " -->";
    std::vector<Quote> found;
    bool is_inside = false;
    for (std::string line; std::getline(guide, line);) {
        if (line == marker || line == "```") is_inside = line == marker;
        if (!is_inside) continue;
        if (line.starts_with("$ ")) {
            found.push_back({line.substr(2), {}});
        } else if (!found.empty()) {
            found.back().lines.push_back(squeezed(line));
        }
    }
    return found;
}

// What the programs said, each as the manual would name the command.
class Said {
  public:
    void add(const std::string& command, const std::string& output) {
        outputs_.emplace_back(command, output);
    }

    // Whether somebody who did as the manual says saw these lines.
    [[nodiscard]] bool covers(const Quote& quote) const {
        return std::ranges::any_of(outputs_, [&](const auto& output) {
            return output.first == quote.command && shows(output.second, quote.lines);
        });
    }

    // For messages.
    [[nodiscard]] std::string of(const std::string& command) const {
        std::string text;
        for (const auto& [asked, output] : outputs_) {
            if (asked == command) text += output;
        }
        return text;
    }

  private:
    // The manual leaves lines out and breaks long ones. What it has in the place of "..." differs.
    static bool shows(const std::string& output, const Words& quoted) {
        std::string rest = fmt::format("{}", fmt::join(quoted, " "));
        std::istringstream lines(output);
        for (std::string line; std::getline(lines, line);) {
            line = squeezed(line);
            if (line.empty()) continue;
            if (const auto taken = matched(line, rest)) {
                rest.erase(0, std::min(*taken + 1, rest.size()));
                if (rest.empty()) return true;
            }
        }
        return false;
    }

    // How much of what is quoted this line of output is.
    static std::optional<std::size_t> matched(const std::string& line, const std::string& quoted) {
        if (quoted.find("...") == std::string::npos) {
            const bool whole = quoted.starts_with(line) &&
                               (quoted.size() == line.size() || quoted[line.size()] == ' ');
            return whole ? std::optional(line.size()) : std::nullopt;
        }
        static const std::regex special(R"([.^$|()\[\]{}*+?\\])");
        std::string pattern = std::regex_replace(quoted, special, R"(\$&)");
        pattern = std::regex_replace(pattern, std::regex(R"(\\\.\\\.\\\.)"), ".*");
        return std::regex_search(line, std::regex(pattern)) ? std::optional(quoted.size())
                                                            : std::nullopt;
    }

    std::vector<std::pair<std::string, std::string>> outputs_;
};

void replace_all(std::string& text, const std::string& what, const std::string& with) {
    for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + with.size()))
        text.replace(at, what.size(), with);
}

// The paths of an installed daemon in place of those of the test.
std::string as_installed(const World& world, std::string text) {
    replace_all(text, world.state_directory(), "/var/lib/durabilityd");
    replace_all(text, world.directory(), "/etc/durabilityd");
    return text;
}

std::unique_ptr<Process> writer(const World& world,
                                const std::string& topic,
                                const std::string& durability,
                                const Words& more = {}) {
    Words options{"--topic", topic, "--durability", durability, "--count", "3"};
    options.insert(options.end(), {"--wait-matched", "0", "--timeout", "120"});
    options.insert(options.end(), more.begin(), more.end());
    return world.publisher(Vendor::cyclone, options);
}

std::unique_ptr<Process> reader(const World& world,
                                const std::string& topic,
                                const std::string& durability,
                                const Words& more = {}) {
    Words options{"--topic", topic, "--durability", durability, "--stay", "--quiet"};
    options.insert(options.end(), {"--timeout", "120"});
    options.insert(options.end(), more.begin(), more.end());
    return world.subscriber(Vendor::cyclone, options);
}

// Asks until all that is awaited is said, or patience ends.
void explain(const World& world, Said& said, const std::string& topic, const Words& awaited) {
    const std::string text = run_tool_until(world, {"explain", topic}, awaited);
    said.add("durabilityctl explain " + topic, as_installed(world, text));
}

// Fast DDS 2 refuses these writers without a persistence plugin; Fast DDS 3 creates them.
void try_what_fast_dds_refuses(const World& world) {
    for (const std::string durability : {"persistent", "transient"}) {
        CAPTURE(durability);
        const std::string topic = has_fastdds_3() ? durability : "refused";
        Words words{"pub", "--domain", std::to_string(world.domain()), "--topic", topic};
        words.insert(words.end(), {"--durability", durability, "--count", "1"});
        Process program({test::program_path("peer_fastdds"), words, {}});
        if (has_fastdds_3()) {
            CHECK(program.wait_line("MATCHED 1", patience));
            continue;
        }
        const auto ended = program.wait(patience);
        REQUIRE(ended.has_value());
        CHECK(ended->status == 4);
    }
    CHECK_THAT(run_tool(world, {"explain", "refused"}), Contains("has no writer and no reader"));
}

void start_in_vain(const World& world, Said& said) {
    const auto second = world.launch_daemon();
    REQUIRE(second->wait(patience).has_value());
    std::string output = as_installed(world, second->output());
    replace_all(output, fmt::format("/{}/lease", world.domain()), "/0/lease");
    said.add("durabilityd",
             std::regex_replace(output, std::regex("process [0-9]+"), "process 812"));
}

std::string checked(const World& world, const std::string& rules, const Words& more) {
    world.configure(rules, "");
    Words words{"--config", "durabilityd.yaml", "--check-config"};
    words.insert(words.end(), more.begin(), more.end());
    const std::string go = fmt::format("cd '{}' && exec \"$0\" \"$@\"", world.directory().string());
    words.insert(words.begin(), {"-c", go, test::program_path("durabilityd")});
    Process daemon({"sh", words, {}});
    REQUIRE(daemon.wait(patience).has_value());
    return daemon.output();
}

void check_example(const std::string& name, const Said& said) {
    const auto printed = quotes(name);
    REQUIRE_FALSE(printed.empty());
    for (const Quote& quote : printed) {
        INFO("$ " << quote.command << '\n' << fmt::format("{}", fmt::join(quote.lines, "\n")));
        INFO("said:\n" << said.of(quote.command));
        CHECK(said.covers(quote));
    }
}

TEST_CASE("what the manual prints for those in trouble is what the programs say",
          "[manual][docs]") {
    Said said;
    World world;
    std::filesystem::copy(test::source_path("config/conf.d"), world.directory() / "conf.d");

    SECTION("a volatile reader") {
        world.start_daemon();
        const auto kept = writer(world, "status", "transient");
        const auto plain = reader(world, "status", "volatile");
        explain(world, said, "status", {"requests VOLATILE"});
        check_example("trouble-volatile", said);
    }
    SECTION("readers that do not match") {
        world.start_daemon();
        const Words left{"--partition", "left"};
        const auto parts = writer(world, "parts", "transient", left);
        const auto elsewhere = reader(world, "parts", "transient_local", {"--partition", "right"});
        const auto stronger = reader(world, "parts", "persistent", left);
        const auto newer = reader(
            world, "parts", "transient", {"--partition", "left", "--representation", "xcdr2"});
        explain(world, said, "parts", {"durability: ", "partition: ", "representation: "});
        check_example("trouble-partition", said);
    }
    SECTION("a second reader of a process") {
        world.start_daemon();
        const auto again = writer(world, "again", "transient", {"--wait-matched", "1"});
        REQUIRE(not_acknowledged(*again) == "");
        const auto process =
            reader(world,
                   "again",
                   "transient",
                   {"--expect", "1", "--readers", "2", "--one-by-one", "--reader-delay", "100"});
        explain(world, said, "again", {"was served before"});
        check_example("trouble-second-reader", said);
    }
    SECTION("a topic without a rule") {
        world.start_daemon();
        const auto settings = writer(world, "Settings", "transient_local");
        explain(world, said, "Settings", {"let the writer offer TRANSIENT"});
        check_example("trouble-no-rule", said);
    }
    SECTION("the log of ROS 2") {
        world.start_daemon();
        const auto log = writer(world, "rt/rosout", "transient_local");
        explain(world, said, "/rosout", {"is the log of ROS 2"});
        check_example("trouble-log", said);
    }
    SECTION("a misspelled topic") {
        world.start_daemon();
        const auto map = writer(world, "rt/map", "transient_local");
        explain(world, said, "/nap", {"did you mean"});
        check_example("trouble-typo", said);
    }
    SECTION("a writer that has written before the daemon is there") {
        const auto early = writer(world, "late", "transient", {"--durability-service", "keep_all"});
        REQUIRE(early->wait_line("WRITTEN", patience));
        world.start_daemon();
        explain(world, said, "late", {"Served in group 1"});
        check_example("trouble-early-writer", said);
    }
    SECTION("a full disk") {
        // More than any disk has.
        world.configure("  - { topic: /map, storage: disk }\n",
                        "limits: { reserve_disk: 1000TiB }\n");
        world.start_daemon();
        const auto map = writer(world, "rt/map", "transient_local");
        explain(world, said, "/map", {"to the disk fails"});
        said.add("durabilityctl events", run_tool(world, {"events"}));
        check_example("trouble-full-disk", said);
    }
    SECTION("the order of the rules") {
        std::string good = checked(world, "  - { topic: /map }\n", {});
        replace_all(good, "# durabilityd.yaml", "# /etc/durabilityd/durabilityd.yaml");
        said.add("durabilityd --check-config", good);
        check_example("trouble-rule-order", said);
    }
    SECTION("a wrong option") {
        said.add("durabilityd --check-config --quiet",
                 checked(world, "  - { topic: /map, hold: 10 }\n", {"--quiet"}));
        check_example("trouble-bad-option", said);
    }
    SECTION("a second daemon") {
        world.start_daemon();
        start_in_vain(world, said);
        check_example("trouble-second-daemon", said);
    }
    SECTION("writers that are not recorded") {
        world.configure("  - { topic: secret, serve: never }\n", "");
        world.start_daemon();
        const auto live = writer(world, "live", "volatile");
        explain(world, said, "live", {"nothing to keep"});
        CHECK_THAT(said.of("durabilityctl explain live"), Contains("offers VOLATILE"));
        const auto secret = writer(world, "secret", "transient");
        explain(world, said, "secret", {"serve: never"});
        CHECK_THAT(said.of("durabilityctl explain secret"), Contains("serve: never"));
        try_what_fast_dds_refuses(world);
    }
    if (world.has_daemon()) world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::manual_test
