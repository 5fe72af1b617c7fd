// The server's storage and a robot's card, as a release left them.
#include "interop/upgrade/released.hpp"

#include "computer.hpp"
#include "interop/json_members.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <filesystem>
#include <regex>

namespace durability::interop::released_fleet_test {

namespace fs = std::filesystem;
using nlohmann::json;

namespace {

Lines recorded(const std::string& release, std::string_view prefix) {
    return released_lines(release + "/fleet-state.txt", prefix);
}

// Restarts the server on the recorded storage, and leaves the robot's files in `card`.
void unpack(NatsServers& servers, const std::string& release) {
    servers.kill(0);
    servers.erase_storage(0);
    const std::string archive =
        test::source_path("tests/released/" + release + "/fleet-state.tar.gz");
    need_success({"tar", {"-xzf", archive, "--no-same-owner", "-C", servers.path("")}, {}});
    fs::rename(servers.path("disk"), servers.path("storage-0"));
    servers.start(0);
}

json ask_server(const NatsServers& servers, Words words) {
    words.emplace_back("--json");
    const test::Ran ran = servers.run(std::move(words));
    INFO(ran.output);
    REQUIRE(ran.status == 0);
    return json::parse(ran.output);
}

Lines states_on_server(const NatsServers& servers) {
    Lines lines;
    for (const char* member : {"r17", "site"}) {
        const json history = ask_server(servers, {"history", member});
        for (const json& topic : history.at("topics")) {
            const std::string prefix =
                fmt::format("server {} {}", member, topic.value("topic", ""));
            lines.insert(fmt::format("{} number=None is_pinned=None sha256={}",
                                     prefix,
                                     topic.at("current").value("sha256", "")));
            for (const json& version : topic.at("versions"))
                lines.insert(fmt::format("{} number={} is_pinned={} sha256={}",
                                         prefix,
                                         version.at("number").dump(),
                                         version.at("is_pinned") == true ? "True" : "False",
                                         version.value("sha256", "")));
        }
    }
    return lines;
}

// The recorded `served /map [5]`, in the notation of store-*.txt.
Lines recorded_maps(const std::string& release) {
    const std::regex map(R"(served (\S+) \[(\d+)\])");
    Lines lines;
    for (const std::string& line : recorded(release, "served "))
        lines.insert(std::regex_replace(line, map, "served rt$1 1 0:$2 disposed=[]"));
    return lines;
}

// The first 12 bytes of each pinned map: the encapsulation header and the map's number.
Lines pinned_maps(const World& world) {
    const json history = json::parse(ask_daemon(world, {"history", "/map"}));
    Lines lines;
    for (const json& version : history.at("histories").at(0).at("versions")) {
        if (version.at("pinned") != true) continue;
        const std::string dump =
            run_tool(world, {"dump", "/map", "--version", version.at("number").dump()});
        lines.insert(fmt::format("pin /map {:.24}", json::parse(dump).value("payload", "")));
    }
    return lines;
}

Lines missing_from(const std::set<std::string>& found, Lines expected) {
    std::erase_if(expected, [&](const std::string& line) { return found.contains(line); });
    return expected;
}

}  // namespace

TEST_CASE("the fleet's stream of a release is listed whole", "[servers]") {
    const std::string release = GENERATE("8b536544", "bcd11f60");
    CAPTURE(release);
    NatsServers servers(1, "r17");
    unpack(servers, release);
    CHECK(states_on_server(servers) == recorded(release, "server "));
    auto members = json_members("json `status` ", ask_server(servers, {"status"}));
    members.merge(json_members("json `history` ", ask_server(servers, {"history", "r17"})));
    for (const char* prefix : {"json `status` ", "json `history` "})
        CHECK(missing_from(members, recorded(release, prefix)) == Lines{});
}

TEST_CASE("a robot of a release has its maps and its pin, with its card or a new one",
          "[servers]") {
    const bool has_new_card = GENERATE(false, true);
    CAPTURE(has_new_card);
    const std::string release = GENERATE("8b536544", "bcd11f60");
    CAPTURE(release);
    NatsServers servers(1, "r17");
    unpack(servers, release);
    if (has_new_card) {
        fs::remove_all(servers.path("card/state"));
        fs::remove_all(servers.path("card/fleet"));
    }
    const auto world = std::make_shared<World>(0, "", "");
    fs::copy(servers.path("card"),
             world->directory(),
             fs::copy_options::recursive | fs::copy_options::overwrite_existing);
    world->start_daemon();
    Computer robot(servers, "r17", world);
    const json last_heard = status_of(servers, "r17").at("last_heard");
    robot.start_link();
    robot.await(has_new_card ? "event=PinRestored" : "event=LinkUp");
    REQUIRE(test::wait_until(
        [&] {
            const json status = status_of(servers, "r17");
            return status.at("last_heard") != last_heard && status.at("up_to_date") == true;
        },
        patience));
    check_served(*world, recorded_maps(release));
    CHECK(pinned_maps(*world) == recorded(release, "pin "));
    CHECK(states_on_server(servers) == recorded(release, "server "));
    if (release == "bcd11f60") {
        const std::string prefix = "json `durabilityctl status` ";
        const auto is_reported = [&] {
            const auto members = json_members(prefix, json::parse(ask_daemon(*world, {"status"})));
            return missing_from(members, recorded(release, prefix)).empty();
        };
        CHECK(test::wait_until(is_reported, patience));
    }
    for (const char* event : {"LedgerDamaged", "NameInUse", "TopicSent", "PinSent", "PinDeleted"}) {
        CAPTURE(event);
        CHECK_FALSE(robot.has_said(event));
    }
    for (const char* event : {"TopicRestored", "TopicReceived", "PinRestored"}) {
        CAPTURE(event);
        CHECK(robot.has_said(event) == has_new_card);
    }
}

}  // namespace durability::interop::released_fleet_test
