// feed, get and put on the control socket: refusals, broken connections, and a killed daemon.
#include "content.hpp"

#include "control/client.hpp"

#include <catch2/catch.hpp>

#include <future>

namespace durability::interop::transfer::socket_test {
namespace {

using enum PutOutcome::Kind;
using Catch::Contains;

constexpr std::string_view rules =
    "  - {topic: /log, storage: disk, contract: {history: keep_all, max_samples: 100000}}\n"
    "  - {topic: /map, storage: disk}\n"
    "  - {topic: /covered, storage: memory, after: crash}\n"
    "  - {topic: /never, serve: never}\n";

struct Daemon {
    Daemon() { world.start_daemon(); }
    [[nodiscard]] bool has_put_folder() const {
        const std::filesystem::directory_iterator entries(world.state_directory() /
                                                          std::to_string(world.domain()));
        return std::any_of(begin(entries), end(entries), [](const auto& entry) {
            return entry.path().filename().string().starts_with("put-");
        });
    }
    World world{rules, "limits: {sample_size: 6MiB}\n"};
};

TEST_CASE_METHOD(Daemon, "large and small samples come back as they were put, also after a kill") {
    Words values(20'000, "small");
    values[7] = std::string(5'000'000, 'a');
    values.back() = std::string(300'000, 'z');
    Content content = latched("/log", values);
    content.description.writers.front().node = "/logger";
    const PutOutcome outcome = put_as(stored, world, content);
    world.kill_daemon();
    world.start_daemon();
    const Content back = get(world, "/log");
    CHECK((back.payloads == content.payloads));
    CHECK(back.description.revision == outcome.revision);
    CHECK(back.description.writers.at(0).node == "/logger");
    CHECK(back.samples.back().meta.source_timestamp ==
          content.samples.back().meta.source_timestamp);
    put_as(same, world, back);
    CHECK(get(world, "/map").samples.empty());
}

TEST_CASE_METHOD(Daemon, "the feed waits for a change, and lists a topic that no rule serves") {
    const Feed empty = control::feed(address_of(world)).value();
    CHECK(empty.topics.empty());
    auto waiting = std::async(std::launch::async,
                              [&] { return control::feed(address_of(world), empty.state); });
    const PutOutcome outcome = put_as(stored, world, latched("/map", {"a"}));
    const Feed changed = waiting.get().value();
    REQUIRE(changed.topics.size() == 1);
    CHECK(changed.topics[0] == FeedTopic{"rt/map", outcome.revision, 12});
    CHECK(changed.store == empty.store);
    world.stop_daemon();
    world.configure("", "");
    world.start_daemon();
    CHECK(control::feed(address_of(world)) == changed);
    CHECK(control::feed({address_of(world).socket_path, 231}).error().code == Errc::not_found);
}

TEST_CASE_METHOD(Daemon, "a refusal names the fix, and changes nothing") {
    const PutOutcome before = put_as(stored, world, latched("/map", {"a"}));
    const auto refusal = [&](const Content& content, Errc code) {
        const auto outcome = put(world, content);
        REQUIRE_FALSE(outcome);
        CHECK(outcome.error().code == code);
        return outcome.error().text();
    };
    CHECK_THAT(refusal(latched("/other", {"a"}), Errc::configuration),
               Contains("durabilityctl keep /other"));
    CHECK_THAT(refusal(latched("/covered", {"a"}), Errc::configuration),
               Contains("crash cover") && Contains("durabilityctl keep /covered"));
    CHECK_THAT(refusal(latched("/never", {"a"}), Errc::configuration), Contains("serve: never"));
    CHECK_THAT(
        refusal(latched("/map", Words(4, std::string(7'000'000, 'a'))), Errc::resource_limit),
        Contains("limits.sample_size"));
    Content other_representation = latched("/map", {"b"});
    other_representation.payloads[0][1] = 7;
    CHECK_THAT(refusal(other_representation, Errc::invalid_argument), Contains("representation"));
    Content no_writer = latched("/map", {"b"});
    no_writer.samples[0].writer = 1;
    refusal(no_writer, Errc::invalid_argument);
    CHECK(put(world, latched("/map", {"b"}), {.dry_run = true}).value().kind == stored);
    const Feed feed = control::feed(address_of(world)).value();
    REQUIRE(feed.topics.size() == 1);
    CHECK(feed.topics[0].revision == before.revision);
    CHECK_FALSE(has_put_folder());
    CHECK_FALSE(control::ask(address_of(world).socket_path, {control::Command::commit}));
}

TEST_CASE_METHOD(Daemon, "a put without its commit changes nothing") {
    const Content before = latched("/map", {"a"});
    put_as(stored, world, before);
    const Content large = latched("/map", {std::string(3'000'000, 'b')});
    auto upload = control::Put::begin(address_of(world), large.description, {}).value();
    REQUIRE(upload->add({.payload = large.payloads[0]}));
    REQUIRE(test::wait_until([&] { return has_put_folder(); }, patience));
    CHECK(get(world, "/map").payloads == before.payloads);
    if (GENERATE(true, false)) {
        upload.reset();
    } else {
        world.kill_daemon();
        CHECK(upload->commit().error().code == Errc::unavailable);
        world.start_daemon();
    }
    CHECK(test::wait_until([&] { return !has_put_folder(); }, patience));
    CHECK(get(world, "/map").payloads == before.payloads);
}

TEST_CASE_METHOD(Daemon, "a fifth put at a time is asked to try again") {
    const Content content = latched("/map", {"a"});
    std::vector<std::unique_ptr<control::Put>> open(4);
    for (auto& one : open)
        one = control::Put::begin(address_of(world), content.description, {}).value();
    CHECK(put(world, content).error().code == Errc::unavailable);
    open.pop_back();
    CHECK(test::wait_until([&] { return put(world, content).has_value(); }, patience));
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::transfer::socket_test
