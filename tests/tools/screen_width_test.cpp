// Text for people fits a terminal of 80 columns, and wraps only between words.
#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/commands/options.hpp"
#include "durabilityctl/formats/wrapping.hpp"

#include "support/fake_daemon.hpp"
#include "support/file_content.hpp"
#include "support/run_tool.hpp"
#include "tools/sample_daemon.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <random>
#include <sstream>

namespace screen_width_test {

using namespace durability;
using namespace durability::test;
using Words = std::vector<std::string>;

Words long_lines(const std::string& text) {
    Words found;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (line.size() > 80) found.push_back(line);
    }
    return found;
}

Words words_of(const std::string& text) {
    std::istringstream in(text);
    return {std::istream_iterator<std::string>(in), {}};
}

std::string printed(const std::string& program, const Words& arguments) {
    const Ran ran = run_program(program, arguments, patience);
    INFO(ran.output);
    REQUIRE(ran.status == 0);
    return ran.output;
}

TEST_CASE("the help fits the screen, and has every option of each command") {
    CHECK(long_lines(printed("durabilityd", {"--help"})).empty());
    CHECK(long_lines(printed("durabilityctl", {"--help"})).empty());
    for (const ctl::Command& command : ctl::commands()) {
        const std::string help = printed("durabilityctl", {std::string(command.name), "--help"});
        CAPTURE(help);
        CHECK(long_lines(help).empty());
        for (const std::string& option : words_of(std::string(command.options))) {
            CHECK(std::ranges::count(ctl::command_options(), option, &ctl::CommandOption::name) ==
                  1);
            CHECK_THAT(help, Catch::Contains("--" + option));
        }
    }
}

TEST_CASE("the overview and explain fit the screen") {
    const FakeDaemon daemon(sample_answer);
    CHECK(long_lines(printed("durabilityctl", {"--socket", daemon.socket()})) == Words{});
    CHECK(long_lines(printed("durabilityctl", {"explain", "/map", "--socket", daemon.socket()})) ==
          Words{});
}

TEST_CASE("the shipped configuration and units fit the screen") {
    for (const char* const folder : {"config", "systemd"}) {
        for (const auto& file :
             std::filesystem::recursive_directory_iterator(source_path(folder))) {
            if (file.is_regular_file()) CHECK(long_lines(content_of(file)) == Words{});
        }
    }
}

TEST_CASE("wrapping keeps every word, and never breaks a suggested command") {
    std::mt19937 random(GENERATE(range(1U, 200U)));
    const std::string command = "'sudo durabilityctl keep /a/long/name'";
    std::string text = "    ";
    for (int word = 0; word < 60; ++word) {
        text += random() % 20 == 0 ? command : std::string(1 + random() % 30, 'w');
        text += ' ';
    }
    const std::string lines = ctl::wrapped_lines(text + command);
    CAPTURE(lines);
    CHECK(long_lines(lines).empty());
    CHECK(words_of(lines) == words_of(text + command));
    for (auto at = lines.find("'sudo"); at != std::string::npos; at = lines.find("'sudo", at + 1))
        CHECK(lines.substr(at, command.size()) == command);
}

}  // namespace screen_width_test
