// The rules of durability-fleet(8), on a simulated stream.
#include "simulation.hpp"

#include <catch2/catch.hpp>

namespace durability::fleet::link_test {

using namespace std::chrono_literals;

// Three parts, which take half a second.
std::string large(char fill) {
    return std::string(2 * part_size + 100, fill);
}

// A robot that has sent its map, and a site whose map the robot has.
struct Fleet : Simulation {
    Member& site = add("site", {"site_*"});
    Member& robot = add("r1", {"map", "dock*"}, {"site_map"});

    Fleet() {
        site.daemon.publish("site_map", "site 1");
        robot.daemon.publish("map", "map 1");
        run_for(2s);
        REQUIRE(stored("r1", "map") == "map 1");
        REQUIRE(robot.daemon.value("site_map") == "site 1");
    }

    void upload_first_part(Member& member, const std::string& topic, char fill) {
        const std::uint64_t before = member.bytes_up;
        member.daemon.publish(topic, large(fill));
        REQUIRE(run_until([&] { return member.bytes_up > before + part_size; }));
    }
    // Compares outside of Catch2, which would print the values.
    [[nodiscard]] bool holds_large(char fill) const { return stored("r1", "map") == large(fill); }
};

TEST_CASE_METHOD(Fleet, "a new card restores, and sends nothing again") {
    robot.daemon.publish("dock", large('d'));
    run_for(3s);
    const std::uint64_t sent = robot.bytes_up;
    robot.wipe();
    run_for(3min);
    CHECK(robot.daemon.value("map") == "map 1");
    CHECK((robot.daemon.value("dock") == large('d')));
    CHECK(robot.daemon.value("site_map") == "site 1");
    CHECK(robot.bytes_up - sent < part_size);
    CHECK(head("r1").versions.empty());
}

TEST_CASE("the first backup of ten times as many small topics sends about ten times as much") {
    const auto bytes_for = [](int topics) {
        Simulation fleet;
        Member& robot = fleet.add("r1", {"*"});
        for (int topic = 0; topic < topics; ++topic)
            robot.daemon.publish("t" + std::to_string(topic), "value");
        REQUIRE(fleet.run_until([&] { return std::ssize(fleet.head("r1").topics) == topics; }));
        CHECK(fleet.stored("r1", "t7") == "value");
        return robot.bytes_up;
    };
    CHECK(bytes_for(200) <= 12 * bytes_for(20));
}

TEST_CASE_METHOD(Fleet, "a store that is replaced under a running link is no delete") {
    robot.daemon.topics.clear();
    robot.daemon.store = "second";
    check = [this] { REQUIRE(stored("r1", "map") == "map 1"); };
    run_for(3s);
    CHECK(robot.daemon.value("map") == "map 1");
}

TEST_CASE_METHOD(Fleet, "a restore gives way to a local publisher, and keeps the former state") {
    robot.wipe();
    robot.daemon.publish("map", "map 2");
    run_for(3s);
    CHECK(robot.daemon.value("map") == "map 2");
    CHECK(stored("r1", "map") == "map 2");
    robot.daemon.publish("map", "map 3");
    run_for(3s);
    CHECK(stored("r1", "map") == "map 3");
    CHECK(stored("r1", "map", true) == "map 1");
}

TEST_CASE_METHOD(Fleet,
                 "a refused restore is repeated without a new download, and deletes nothing") {
    robot.daemon.publish("map", large('a'));
    run_for(3s);
    robot.wipe();
    robot.daemon.refusal = Error{Errc::configuration, 0, "no rule keeps the topic"};
    run_for(3min);
    CHECK(holds_large('a'));
    CHECK_THAT(head("r1").report.problems,
               Catch::VectorContains(std::string("RestoreFailed map: no rule keeps the topic")));
    robot.daemon.refusal.reset();
    run_for(2min);
    CHECK((robot.daemon.value("map") == large('a')));
    CHECK(robot.bytes_down < 3 * part_size);
    CHECK(head("r1").report.problems.empty());
}

TEST_CASE_METHOD(Fleet, "a name without its slash reports the ROS 2 topic that it misses") {
    robot.daemon.publish("rt/map", "a namesake of a DDS topic");
    run_for(3s);
    CHECK(robot.count("TopicMissed") == 0);
    robot.daemon.publish("rt/dock", "dock 1");
    run_for(1min);
    CHECK(robot.count("TopicMissed") == 1);
    CHECK(head("r1").topics.size() == 1);
}

TEST_CASE_METHOD(Fleet, "deletes travel, in both directions") {
    robot.daemon.topics.erase("map");
    site.daemon.topics.erase("site_map");
    run_for(3s);
    CHECK(head("r1").topics.empty());
    CHECK(robot.daemon.topics.empty());
}

TEST_CASE_METHOD(Fleet, "a topic that is no longer selected stays in the stream") {
    site.policy.send = {};
    site.daemon.topics.clear();
    site.start();
    run_for(3s);
    CHECK(robot.daemon.value("site_map") == "site 1");
}

TEST_CASE_METHOD(Fleet, "a lost stream is filled again, and no robot loses its map meanwhile") {
    const bool is_site_new = GENERATE(false, true);
    stream = {};
    if (is_site_new) site.wipe();
    check = [this] { REQUIRE(robot.daemon.value("site_map") == "site 1"); };
    run_for(4min);
    CHECK(stored("r1", "map") == "map 1");
    CHECK(stored("site", "site_map") == (is_site_new ? "" : "site 1"));
    CHECK(robot.count("NameInUse") == 0);
}

TEST_CASE_METHOD(Fleet, "a server's backup brings no robot back to an older map") {
    const StreamContent backup = stream;
    site.daemon.publish("site_map", large('b'));
    run_for(3s);
    stream = backup;
    check = [this] { REQUIRE((robot.daemon.value("site_map") == large('b'))); };
    run_for(3min);
    CHECK((stored("site", "site_map") == large('b')));
}

TEST_CASE_METHOD(Fleet, "a lower count of the site is believed only after a minute") {
    const StreamContent old = stream;
    site.daemon.publish("site_map", "site 2");
    run_for(3s);
    site.stop();
    stream = old;
    robot.start();
    run_for(59s);
    CHECK(robot.daemon.value("site_map") == "site 2");
    run_for(2s);
    CHECK(robot.daemon.value("site_map") == "site 1");
}

TEST_CASE_METHOD(Fleet, "a lagging replica delays a robot, and damages nothing") {
    robot.lagging_replica = stream;
    robot.daemon.publish("map", "map 2");
    site.daemon.publish("site_map", "site 2");
    REQUIRE(run_until([this] { return stored("r1", "map") == "map 2"; }));
    robot.start();
    check = [this] { REQUIRE(stored("r1", "map") == "map 2"); };
    run_for(1s);
    robot.lagging_replica.reset();
    robot.start();
    run_for(3s);
    CHECK(robot.daemon.value("site_map") == "site 2");
    CHECK(robot.count("NameInUse") == 0);
}

TEST_CASE_METHOD(Fleet, "a damaged or volatile topic is restored, and never sent or deleted") {
    const bool is_damaged = GENERATE(false, true);
    FeedTopic& facts = robot.daemon.publish("map", "remains").facts;
    facts.is_damaged = is_damaged;
    facts.storage = is_damaged ? StorageKind::disk : StorageKind::memory;
    check = [this] { REQUIRE(stored("r1", "map") == "map 1"); };
    run_for(3s);
    CHECK(robot.count(is_damaged ? "TopicDamaged" : "NotOnDisk") == 1);
    robot.daemon.topics.erase("map");
    robot.start();
    run_for(3s);
    CHECK(robot.daemon.value("map") == "map 1");
}

TEST_CASE_METHOD(Fleet,
                 "of two computers with one name only one sends, until the other adopts it") {
    const bool is_copy = GENERATE(false, true);
    Member& other = copy_card(robot);
    is_copy ? other.start() : other.wipe();
    run_for(3s);
    robot.daemon.publish("map", "of the first", "a new node");
    other.daemon.publish("map", "of the second");
    run_for(2min);
    CHECK(robot.count("NameInUse") == 1);
    CHECK(other.count("NameInUse") == 0);
    CHECK(stored("r1", "map") == "of the second");

    site.daemon.publish("site_map", "site 2");
    run_for(3s);
    CHECK(robot.daemon.value("site_map") == "site 2");

    robot.link().adopt();
    run_for(2min);
    CHECK(stored("r1", "map") == "of the first");
    CHECK(stored("r1", "map", true) == "of the second");
    CHECK(other.count("NameInUse") == 1);
}

TEST_CASE_METHOD(Fleet, "an outdated copy of a card does not displace the original") {
    Member& copy = copy_card(robot);
    robot.daemon.publish("map", "map 2");
    run_for(3s);
    copy.start();
    run_for(2min);
    CHECK(copy.count("NameInUse") == 1);
    CHECK(robot.count("NameInUse") == 0);
    CHECK(stored("r1", "map") == "map 2");
}

TEST_CASE_METHOD(Fleet, "a card from an older image is shown to the site, and adopt restores") {
    // The image has the map as it was sent, with a later change, or from a restarted publisher.
    const int variant = GENERATE(0, 1, 2);
    if (variant == 1) robot.daemon.publish("map", "map 1, a moment later");
    Member& image = copy_card(robot);
    if (variant == 2) image.daemon.publish("map", "map 1", "restarted");
    // More runs than the server keeps versions of.
    for (const std::string run : {"2", "3", "4", "5", "6"}) {
        robot.daemon.publish("map", "map " + run, run);
        run_for(3s);
    }
    robot.stop();
    const auto has_notice = [this] {
        return is_rival_notice_for(stream.messages[rival_subject("r1")].bytes, head("r1"));
    };
    CHECK(!has_notice());
    image.start();
    run_for(3s);
    CHECK(has_notice());

    check = [this] { REQUIRE(stored("r1", "map") == "map 6"); };
    image.link().adopt();
    REQUIRE(run_until([&] { return !has_notice(); }));
    // A crash before the restore does not forget the adoption.
    REQUIRE(image.daemon.value("map") != "map 6");
    image.start();
    run_for(3s);
    CHECK(image.daemon.value("map") == "map 6");
}

TEST_CASE_METHOD(Fleet, "without a quorum a new card restores and receives, and sends later") {
    has_quorum = false;
    robot.wipe();
    run_for(3s);
    CHECK(robot.daemon.value("map") == "map 1");
    CHECK(robot.daemon.value("site_map") == "site 1");
    CHECK(robot.count("StreamReadOnly") == 1);
    robot.daemon.publish("map", "map 2");
    run_for(5min);
    has_quorum = true;
    run_for(40s);
    CHECK(stored("r1", "map") == "map 2");
    CHECK(head("r1").report.problems.empty());
}

TEST_CASE_METHOD(Fleet, "a robot does not claim the site's state after an import over it") {
    const auto import = [this](const std::string& value) {
        REQUIRE(robot.daemon.put("site_map", bytes_of(value), {}));
        run_for(3s);
    };
    import("site 0");
    CHECK(head("r1").report.received.empty());
    CHECK(robot.count("LocalChange") == 1);
    CHECK(robot.daemon.value("site_map") == "site 0");
    import("site 1");
    CHECK(head("r1").report.received.size() == 1);
    CHECK(head("r1").report.problems.empty());
}

TEST_CASE_METHOD(Fleet, "the head tells of an unsent change while there is one, and no longer") {
    robot.policy.max_rate = 64 * 1024;
    robot.start();
    upload_first_part(robot, "map", 'a');
    run_for(5s);
    CHECK(head("r1").unsent_seconds > 0);
    REQUIRE(run_until([this] { return holds_large('a'); }));
    CHECK(head("r1").unsent_seconds == 0);
}

TEST_CASE_METHOD(Fleet, "a card that is copied during an upload does not write into that upload") {
    robot.policy.max_rate = 16 * 1024;
    robot.start();
    upload_first_part(robot, "map", 'a');
    Member& copy = copy_card(robot);
    copy.policy.max_rate = UINT64_MAX;
    copy.daemon.publish("map", large('b'));
    copy.start();
    run_for(50s);
    CHECK(robot.count("NameInUse") == 1);
    CHECK(holds_large('b'));
}

TEST_CASE_METHOD(Fleet, "an upload goes on after a cut link, and a week's changes go once") {
    upload_first_part(robot, "map", 'a');
    robot.is_online = false;
    run_for(1min);
    CHECK(stored("r1", "map") == "map 1");
    robot.is_online = true;
    run_for(3s);
    CHECK(holds_large('a'));
    CHECK(robot.bytes_up < 3 * part_size);

    robot.is_online = false;
    for (const char fill : {'b', 'c', 'd'}) {
        robot.daemon.publish("map", large(fill));
        run_for(1min);
    }
    robot.is_online = true;
    run_for(3s);
    CHECK(holds_large('d'));
    CHECK(robot.count("TopicSent") == 3);
    CHECK(stream.bytes() < 3 * part_size);
}

TEST_CASE_METHOD(Fleet,
                 "a full stream keeps the old state, and gets the room of the attempt back") {
    max_bytes = part_size + part_size / 2;
    robot.daemon.publish("map", large('a'));
    REQUIRE(run_until([this] { return robot.count("SendFailed") == 1; }));
    run_for(500ms);
    CHECK(stream.bytes() < part_size / 2);
    CHECK(stored("r1", "map") == "map 1");
    run_for(2min);
    CHECK(head("r1").unsent_seconds >= 60);
    max_bytes = 0;
    Member& replacement = copy_card(robot);
    replacement.wipe();
    run_for(3s);
    CHECK(replacement.daemon.value("map") == "map 1");
    replacement.stop();
    max_bytes = UINT64_MAX;
    CHECK(run_until([this] { return robot.count("TopicSent") == 2; }));
    CHECK(holds_large('a'));
}

TEST_CASE_METHOD(Fleet, "a part that is lost during an upload or later is sent again") {
    upload_first_part(robot, "map", 'a');
    stream.messages.erase(part_subject("r1", head("r1").spent.back(), 0));
    REQUIRE(run_until([this] { return robot.count("TopicSent") == 2; }));
    CHECK(holds_large('a'));
    stream.messages.erase(part_subject("r1", head("r1").topics.front(), 1));
    robot.start();
    run_for(3s);
    CHECK(robot.count("PartLost") == 1);
    CHECK(holds_large('a'));
}

TEST_CASE_METHOD(Fleet, "a changed part or an unreadable head changes nothing on a robot") {
    robot.stop();
    site.daemon.publish("site_map", "site 2");
    run_for(3s);
    site.stop();
    const bool is_head = GENERATE(false, true);
    const std::string subject =
        is_head ? head_subject("site") : part_subject("site", head("site").topics.front(), 0);
    stream.messages[subject].bytes.front() ^= 1U;
    robot.start();
    run_for(2min);
    CHECK(robot.daemon.value("site_map") == "site 1");
    CHECK(robot.count(is_head ? "SiteUnreadable" : "ReceiveFailed") == 1);
}

TEST_CASE_METHOD(Fleet, "the site's state does not displace a local publisher's newer one") {
    robot.daemon.publish("site_map", "local").has_live_publisher = true;
    robot.start();
    run_for(3s);
    CHECK(robot.count("LocalPublisher") == 1);
    CHECK(head("r1").report.received.empty());
    site.daemon.publish("site_map", "site 2");
    run_for(2min);
    CHECK(robot.daemon.value("site_map") == "local");
    CHECK(head("r1").report.received.empty());
    robot.daemon.topics["site_map"].has_live_publisher = false;
    run_for(2min);
    CHECK(robot.daemon.value("site_map") == "site 2");
    CHECK(head("r1").report.received.size() == 1);
}

TEST_CASE_METHOD(Fleet, "a delivery succeeds if a live publisher has brought its newest value") {
    const std::size_t received = robot.count("TopicReceived");
    robot.daemon.publish("site_map", "new").has_live_publisher = true;
    site.daemon.publish("site_map", "old, new");
    run_for(2min);
    CHECK(robot.count("TopicReceived") == received + 1);
    CHECK(head("r1").report.received.size() == 1);
    CHECK(head("r1").report.problems.empty());
    CHECK(robot.daemon.value("site_map") == "new");
    if (GENERATE(false, true)) robot.start();
    // The older sample must not follow the newer one when the publisher has ended.
    robot.daemon.topics["site_map"].has_live_publisher = false;
    run_for(2min);
    CHECK(robot.daemon.value("site_map") == "new");
    CHECK(robot.count("ReceiveFailed") == 0);
}

TEST_CASE_METHOD(Fleet, "a purged topic of the site is received again") {
    robot.daemon.topics.erase("site_map");
    run_for(3s);
    CHECK(robot.daemon.value("site_map") == "site 1");
}

TEST_CASE_METHOD(Fleet, "a secured topic needs the operator's consent and TLS") {
    robot.daemon.publish("dock", "secret").facts.is_protected = true;
    robot.daemon.publish("map", "secret").facts.is_protected = true;
    run_for(3s);
    // A bundle has the exact name in `send`.
    CHECK(stored("r1", "map") == "map 1");
    robot.policy.secured = {{"map"}};
    robot.start();
    run_for(3s);
    CHECK(stored("r1", "dock").empty());
    CHECK(stored("r1", "map") == "secret");
    robot.policy.is_encrypted = false;
    robot.daemon.publish("map", "second secret");
    robot.start();
    run_for(3s);
    CHECK(stored("r1", "map") == "secret");
}

TEST_CASE_METHOD(Fleet, "a confined topic goes to other hosts only by its exact name") {
    robot.daemon.publish("dock", "confined").is_confined = true;
    site.daemon.publish("site_map", "confined").is_confined = true;
    run_for(3s);
    CHECK(stored("r1", "dock") == "confined");
    CHECK(robot.daemon.value("site_map") == "site 1");
    site.policy.send = {{"site_map"}};
    site.start();
    run_for(3s);
    CHECK(robot.daemon.value("site_map") == "confined");
}

TEST_CASE_METHOD(Fleet, "a topic goes up no more often than 'every', and no faster than the rate") {
    for (int i = 0; i < 100; ++i) {
        robot.daemon.publish("map", std::to_string(i));
        run_for(100ms);
    }
    CHECK(robot.count("TopicSent") - 1 <= 11);
    CHECK(robot.count("TopicSent") - 1 >= 8);
    robot.daemon.publish("dock", std::string(8 * part_size, 'd'));
    run_for(1s);
    CHECK(robot.bytes_up < 6 * part_size);
}

// Values count upwards, so that a step back shows.
int version_of(const std::string& value) {
    return value.empty() ? 0 : std::stoi(value);
}

TEST_CASE("crashes and lost requests never tear a state or bring an older one back") {
    const int seed = GENERATE(range(1, 13));
    CAPTURE(seed);
    Simulation fleet(static_cast<std::uint64_t>(seed));
    Member& site = fleet.add("site", {"site_map"});
    Member& robot = fleet.add("r1", {"map"}, {"site_map"});
    site.percent_failing = robot.percent_failing = 10;
    std::map<std::string, int> newest;
    const auto note = [&newest](const std::string& where, const std::string& value) {
        REQUIRE(value != "torn");
        REQUIRE(version_of(value) >= std::exchange(newest[where], version_of(value)));
    };
    std::uint64_t checked = 0;
    fleet.check = [&] {
        note("received", robot.daemon.value("site_map"));
        if (std::exchange(checked, fleet.stream.sequence) == fleet.stream.sequence) return;
        note("robot", fleet.stored("r1", "map"));
        note("site", fleet.stored("site", "site_map"));
    };
    for (int version = 1; version <= 30; ++version) {
        Member& member = fleet.random() % 2 == 0 ? site : robot;
        const std::size_t padding = fleet.random() % 8 == 0 ? part_size : 0;
        member.daemon.publish(member.policy.send.patterns.front(),
                              std::to_string(version) + std::string(padding, ' '));
        fleet.run_for(std::chrono::milliseconds{fleet.random() % 2'000});
        if (fleet.random() % 4 == 0) member.start();
    }
    site.percent_failing = robot.percent_failing = 0;
    fleet.run_for(90s);
    CHECK(newest["robot"] == version_of(robot.daemon.value("map")));
    CHECK(newest["received"] == version_of(site.daemon.value("site_map")));
    CHECK(site.count("NameInUse") + robot.count("NameInUse") == 0);
    CHECK(fleet.head("r1").spent.empty());
}

}  // namespace durability::fleet::link_test
