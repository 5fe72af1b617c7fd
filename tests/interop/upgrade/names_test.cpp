// The JSON members, metrics, event fields and exit statuses of the last release are still there.
#include "interop/json_members.hpp"
#include "released.hpp"

#include "control/client.hpp"
#include "support/file_content.hpp"
#include "support/places.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <regex>

namespace names_test {

using namespace durability;
using namespace durability::interop;
using nlohmann::json;

namespace {

// What the programs of this build show, as lines of names.txt.
class Observed {
  public:
    Observed(const World& world, const Lines& expected) : world_(world), expected_(expected) {}

    void add(std::string line) { lines_.insert(std::move(line)); }

    // Runs durabilityctl; `label` is the command as names.txt has it.
    void run(const std::string& label) {
        Words words = split_words(label.substr(0, label.find(" without a daemon")));
        if (words.back() == "--state-dir") {
            words.push_back(world_.state_directory().string());
        } else if (!label.starts_with("--")) {
            words.insert(words.end(), {"--socket", socket()});
        }
        const std::string prefix = fmt::format("json `{}` ", label);
        const bool has_json = std::ranges::any_of(
            expected_, [&](const auto& line) { return line.starts_with(prefix); });
        if (has_json && words.front() != "dump") words.emplace_back("--json");
        if (words.front() == "purge") words.emplace_back("--yes");
        test::Process tool({test::program_path("durabilityctl"), words, {}});
        add(fmt::format("exit `{}` {}", label, tool.wait(patience).value_or(test::Ended{}).status));
        for (const std::string& line : tool.lines()) {
            add(fmt::format("line `{}` {}", label, line));
            if (line.starts_with('{')) add_members(prefix, json::parse(line));
            if (line.starts_with("durabilityd_")) add_metric(line);
        }
    }

    void ask_socket() {
        for (const auto& [name, command] : {std::pair{"topics", control::Command::topics},
                                            std::pair{"feed", control::Command::feed}}) {
            const auto reply = control::exchange(socket(), {command}, patience);
            REQUIRE(reply);
            add_members(fmt::format("socket `{}` ", name), json::parse(*reply));
        }
    }

    void add_events(const Words& log) {
        for (const std::string& line : log) {
            std::string event;
            for (const std::string& word : split_words(line)) {
                const auto equals = word.find('=');
                if (word.starts_with("event=")) event = word.substr(equals + 1);
                if (equals != std::string::npos)
                    add(fmt::format("event {} {}", event, word.substr(0, equals)));
            }
        }
    }

    // Each expected command and flag that a help text lists, and the ids of the journal's catalog.
    void add_help_and_catalog() {
        std::map<Words, std::string> helps;
        const std::string catalog =
            test::content_of(test::source_path("systemd/durabilityd.catalog"));
        for (const std::string& line : expected_) {
            const Words words = split_words(line);
            if (words[0] == "journal" &&
                catalog.find(fmt::format("# {}\n-- {}\n", words[1], words[2])) != std::string::npos)
                add(line);
            if (words[0] != "command" && words[0] != "flag") continue;
            const auto [help, is_new] = helps.try_emplace({words.begin() + 1, words.end() - 1});
            if (is_new) {
                Words arguments(words.begin() + 2, words.end() - 1);
                arguments.emplace_back("--help");
                help->second = test::run_program(words[1], arguments, patience).output;
            }
            if (std::regex_search(help->second, std::regex("[\\s[]" + words.back() + "[\\s,=\\]]")))
                add(line);
        }
    }

    [[nodiscard]] std::string missing() const {
        std::set<std::string> result(expected_.begin(), expected_.end());
        std::erase_if(result, [&](const std::string& line) { return lines_.contains(line); });
        return fmt::format("{}", fmt::join(result, "\n"));
    }

  private:
    [[nodiscard]] std::string socket() const {
        return (world_.directory() / "run/control.sock").string();
    }

    void add_members(const std::string& path, const json& value) {
        lines_.merge(json_members(path, value));
    }

    void add_metric(const std::string& line) {
        Words labels;
        for (auto end = line.find("=\""); end != std::string::npos;
             end = line.find("=\"", end + 1)) {
            const auto begin = line.find_last_of("{,", end) + 1;
            labels.push_back(line.substr(begin, end - begin));
        }
        add(fmt::format(
            "metric {}{{{}}}", line.substr(0, line.find_first_of("{ ")), fmt::join(labels, ",")));
    }

    const World& world_;
    const Lines& expected_;
    std::set<std::string> lines_;
};

enum class Stage {
    reading,
    removing,
    syncing,
    stopping,
    offline
};

std::set<std::string> commands_of(const Lines& names, Stage stage) {
    const auto stage_of = [](const std::string& command) {
        if (command.ends_with("--state-dir") || command.ends_with("without a daemon"))
            return Stage::offline;
        if (command.starts_with("sync")) return Stage::syncing;
        if (command.starts_with("stop")) return Stage::stopping;
        const bool removes = command.starts_with("purge") || command.starts_with("dismiss") ||
                             command.starts_with("forget");
        return removes ? Stage::removing : Stage::reading;
    };
    std::set<std::string> commands;
    for (const std::string& line : names) {
        if (!line.starts_with("exit ")) continue;
        const auto begin = line.find('`') + 1;
        const std::string command = line.substr(begin, line.rfind('`') - begin);
        if (command != "the daemon" && stage_of(command) == stage) commands.insert(command);
    }
    return commands;
}

}  // namespace

TEST_CASE("every output name of the last release is still there") {
    Lines names = released_lines("bcd11f60/names.txt");
    names.merge(released_lines("bcd11f60/inherited/names.txt"));
    ReleasedWorld world("bcd11f60/store-sigterm");
    std::filesystem::create_directory(world.directory() / "conf.d");  // for `keep`
    // The release had these limits by default, and without one the JSON value is "unlimited".
    world.configure("",
                    std::regex_replace(released_config("bcd11f60"),
                                       std::regex("default_contract: \\{"),
                                       "$& max_samples: 10000, max_instances: 10000,"));
    // The store has each writer's end as a monotonic time, and `ended_ns` is omitted for a time in
    // the future. A year is more than the uptime of the machine that recorded the store.
    world.start_daemon_with({"unshare", "--time", "--monotonic", "31536000"});
    world.start_daemon();
    const auto publisher =
        publish(world,
                Vendor::cyclone,
                "--topic live --type keyed --count 3 --durability-service keep_all");
    const auto subscriber = world.subscriber(
        Vendor::cyclone,
        split_words("--topic live --type keyed --durability transient_local --stay"));
    REQUIRE(await_served(world, "live", 1));

    Observed observed(world, names);
    const auto run = [&](Stage stage) {
        for (const std::string& command : commands_of(names, stage))
            observed.run(command);
    };
    run(Stage::reading);
    observed.ask_socket();
    run(Stage::removing);
    observed.add(fmt::format("kept after `purge live` {}", kept_samples(world, "live")));
    // The other daemon keeps only one topic, and is away at first.
    World other(world.domain(),
                "  - { topic: keyed, serve: transient_local }\n  - { topic: '*', serve: never }\n",
                "");
    observed.add_events(world.daemon().lines());
    world.stop_daemon();
    make_members(world, other);
    world.start_daemon();
    observed.run("sync --timeout 100ms");
    other.start_daemon();
    observed.run("sync --timeout 30s");
    observed.run("status");
    run(Stage::stopping);
    observed.add(fmt::format("exit `the daemon` {}",
                             world.daemon().wait(patience).value_or(test::Ended{}).status));
    observed.add_events(world.daemon().lines());
    run(Stage::offline);
    observed.add_help_and_catalog();
    CHECK(observed.missing() == "");
}

}  // namespace names_test
