// Runs the commands that durabilityctl and the daemon suggest, as they are printed.
#include "console.hpp"

#include "support/file_content.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <set>

namespace durability::interop::no_harm::suggestions_test {
namespace {

void follow(const Console& console, const std::string& text, std::size_t count) {
    const Words commands = commands_in(text);
    expect(commands.size() == count, fmt::format("{} commands in: {}", count, text));
    for (const std::string& command : commands)
        console.type(command);
}

TEST_CASE("the commands in the warnings about wear end them", "[quick]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        console.restart_after("mount -t tmpfs none run");
        std::vector<std::unique_ptr<test::Process>> writers;
        for (const auto& [topic, history] :
             {std::pair{"map", "keep_last:1"}, {"log", "keep_all"}}) {
            console.type(fmt::format("durabilityctl keep /{}", topic));
            writers.push_back(site.robot.publisher(Vendor::cyclone,
                                                   {"--topic",
                                                    fmt::format("rt/{}", topic),
                                                    "--durability",
                                                    "persistent",
                                                    "--durability-service",
                                                    history,
                                                    "--size",
                                                    "20000",
                                                    "--rate",
                                                    "4",
                                                    "--count",
                                                    "1000"}));
        }
        const std::string warnings = console.await_text(
            "durabilityctl | grep -v 'across reboots' >said; cat said; echo warnings=$(grep -c ' "
            "writes ' said)",
            "warnings=2");
        expect_text(warnings, "--flush");
        expect_text(warnings, "--until-reboot");
        follow(console, warnings, 2);
        expect_text(console.type("durabilityctl"), "wears out", false);
    });
}

TEST_CASE("the commands for a withheld and for a covered map keep them", "[cpu:5]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        latch_and_end(
            site.robot, {site.robot, Vendor::cyclone, "slam"}, "/map", "floor", Fate::ended);
        Node planner(site.robot, Vendor::cyclone, "planner");
        planner.latch_acknowledged("/task", "go");
        planner.latch_acknowledged("/upstairs/map", "attic");
        console.await_text("durabilityctl", "Withheld");
        follow(console, console.run("durabilityctl").output, 2);
        planner.end(Fate::ended);
        site.robot.reboot();
        expect_late_subscribers(site.robot,
                                {{"/map", {"floor"}}, {"/upstairs/map", {"attic"}}, {"/task", {}}});
    });
}

TEST_CASE("setup names what stays in the old domain, and its commands move the map and the pin") {
    run_once([](Site& site) {
        const Console console(site.robot);
        console.type("durabilityctl keep /map");
        const auto publish = [&](const std::string& number) {
            const auto slam = site.robot.publisher(Vendor::cyclone,
                                                   {"--topic",
                                                    "rt/map",
                                                    "--node",
                                                    "slam",
                                                    "--durability",
                                                    "transient_local",
                                                    "--history",
                                                    "keep_last:1",
                                                    "--autodispose",
                                                    "no",
                                                    "--count",
                                                    "1",
                                                    "--start-seq",
                                                    number});
            expect(not_acknowledged(*slam).empty(), "the daemon stores the map");
            meet(*slam, Fate::ended);
            site.robot.await_live_writers("/map", 0);
        };
        const auto expect_map = [&](std::uint64_t number) {
            const auto reader = site.robot.subscriber(Vendor::cyclone,
                                                      {"--domain",
                                                       "7",
                                                       "--topic",
                                                       "rt/map",
                                                       "--durability",
                                                       "transient_local",
                                                       "--expect",
                                                       "1"});
            expect(summaries(*reader).at(0).highest == number,
                   fmt::format("map {} in domain 7", number));
        };
        publish("10");
        console.type("durabilityctl pin /map");
        publish("20");
        site.robot.world().stop_daemon();
        expect_text(console.type("sudo ROS_DOMAIN_ID=7 durabilityctl setup --yes"),
                    "is not served in domain 7: /map (with 1 pin)");

        const auto daemon = console.start("exec durabilityd");
        const std::string overview = console.await_text("durabilityctl", "topics of domain 0");
        follow(console, console.run(commands_in(overview).back()).output, 5);
        expect_map(20);
        expect_text(console.type("durabilityctl history /map"), "pinned");
        console.type("durabilityctl rollback /map 1");
        expect_map(10);
        expect_text(console.type("rm -r state/0; durabilityctl"), "domain 0", false);
    });
}

// Without the breaks between adjacent string literals.
std::string joined_literals(std::string source) {
    for (auto at = source.find("\"\n"); at != std::string::npos; at = source.find("\"\n", at + 1)) {
        const auto next = source.find_first_not_of(' ', at + 2);
        if (next != std::string::npos && source[next] == '"') source.erase(at, next + 1 - at);
    }
    return source;
}

// The arguments of each suggestion that needs nothing but a topic to be complete.
void collect_suggestions(const std::string& source, std::set<std::string>& found) {
    struct Form {
        std::string opening;
        char closing;
        std::string operand;
    };
    for (const Form& form : {Form{"'{ctl} ", '\'', ""},
                             Form{"ctl_command(\"", '"', " TOPIC"},
                             Form{".command(\"", '"', " TOPIC"},
                             Form{"command_for(\"", '"', " TOPIC"}}) {
        for (auto at = source.find(form.opening); at != std::string::npos;
             at = source.find(form.opening, at)) {
            at += form.opening.size();
            const std::string words = source.substr(at, source.find(form.closing, at) - at);
            if (words.find('{') == std::string::npos && !words.ends_with(' '))
                found.insert(words + form.operand);
        }
    }
}

TEST_CASE("each command in a message of the sources is accepted") {
    std::set<std::string> suggestions;
    for (const char* folder : {"lib", "daemon", "tools/durabilityctl", "tools/fleet/protocol"}) {
        for (const auto& file :
             std::filesystem::recursive_directory_iterator(test::source_path(folder))) {
            if (!file.path().string().ends_with("pp")) continue;
            const std::string source = joined_literals(test::content_of(file.path()));
            CAPTURE(file.path());
            CHECK(source.find("\"sudo \" +") == std::string::npos);
            collect_suggestions(source, suggestions);
        }
    }
    REQUIRE(suggestions.size() >= 15);
    run_once([&](Site& site) {
        const Console console(site.robot);
        for (const std::string& arguments : suggestions) {
            // Without its cause a command may have nothing to do, but 64 is a usage error.
            const test::Ran ran = console.run("sudo durabilityctl " + arguments);
            expect(ran.status == 0 || (ran.status > 64 && ran.status <= 78),
                   fmt::format("`{}` is accepted, but: {} {}", arguments, ran.status, ran.output));
        }
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::suggestions_test
