// Written-out scenarios in which the judge would excuse a worse result than the daemon achieves.
#include "oracle/scenario_text.hpp"
#include "sim/oracle_player.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace oracle_exact_test {

// The operations that the daemon sends the last reader, with an x for each autodispose.
std::string replayed(const std::string& scenario) {
    const durability::test::Enclaves enclaves;
    const oracle::Outcome outcome = play_scenario(oracle::parse_scenario(scenario), enclaves);
    std::string text;
    for (const oracle::Sample& sample : outcome.readers.back().samples) {
        if (sample.sender != oracle::Sender::daemon) continue;
        if (!text.empty()) text += ' ';
        text += std::to_string(sample.operation) + (sample.is_autodispose ? "x" : "");
    }
    return text;
}

TEST_CASE("a reader gets the autodisposes of the instances that it has from the daemon") {
    CHECK(replayed(R"(
        topic keys=2
        0 w0 starts transient autodispose
        1 w0 writes 1 2
        5 r0 starts fast_dds
        12 w0 exits)") == "0 1 0x 1x");
}

TEST_CASE("a resend does not revive what a reader had from the history of a crashed writer") {
    CHECK(replayed(R"(
        topic keys=1 keep_all rule
        0 w0 starts autodispose
        1 w0 writes 1 1
        5 r0 starts keep_all
        5.011 w0 crashes)") == "0 1 1x");
}

TEST_CASE("an autodisposing writer behind the reader's link is not taken for ended") {
    CHECK(replayed(R"(
        topic keys=1 keep_all rule
        world two_hosts
        0 r0 starts remote keep_all
        0.5 w0 starts remote autodispose
        2 w0 writes 1 1
        2.209 link drops
        33.339 link returns)") == "0");
}

TEST_CASE("a log is not resent to a KEEP_LAST reader into a link that has just failed") {
    CHECK(replayed(R"(
        topic keep_all
        world two_hosts seed=38859865
        0 w0 starts fast_dds transient depth=10
        0.254 w0 writes 0 0 0
        30.085 w0 writes 0 0 0 0 0 every=0.010
        30.126 r0 starts fast_dds transient_local depth=1 remote
        30.136 w0 writes 0 0 every=0.010
        33.037 w0 writes 0
        33.047 link drops
        38.753 w1 starts cyclone transient depth=1 remote
        39.249 w1 writes 0
        47.138 link returns)") == "");
}

TEST_CASE("a reader that is found long after its creation waits for the writers of its host") {
    CHECK(replayed(R"(
        topic depth=1
        world two_hosts
        0 w0 starts transient
        1 w0 writes 0
        2 w0 exits
        3 link drops
        5 r0 starts remote
        6.092 w1 starts transient remote
        10 w1 writes 0
        24.731 link returns)")
              .empty());
}

TEST_CASE("a writer that had expired before the reader started was not cut off with it") {
    CHECK(replayed(R"(
        topic depth=5
        world two_hosts
        4.836 w0 starts persistent remote
        5.275 w0 writes 0
        23.399 w0 crashes
        23.707 w1 starts persistent remote program=w0
        23.922 w1 writes 0
        24.512 w1 exits
        34.957 r0 starts fast_dds remote
        35.381 link drops
        57.232 link returns)") == "0 1");
}

TEST_CASE("a waiting reader gets no value over that of a matched writer that has ended unseen") {
    CHECK(replayed(R"(
        topic depth=1
        3.329 w0 starts fast_dds transient
        3.723 w0 writes 0
        3.735 w0 crashes
        3.797 w1 starts transient
        4.742 r0 starts
        6.560 daemon stops
        6.888 w1 writes 0
        6.894 w1 crashes
        6.898 daemon starts)")
              .empty());
}

TEST_CASE("a reader that had seemed confined gets the value of another host") {
    CHECK(replayed(R"(
        topic depth=1 rule
        world two_hosts
        0 w0 starts remote
        1 w0 writes 0
        2 w0 exits
        3 daemon stops
        5 r0 starts fast_dds
        9.198 daemon starts)") == "0");
}

TEST_CASE("a sibling that cannot get its history does not block a resend") {
    CHECK(replayed(R"(
        topic depth=1 rule
        world two_hosts link_delay=0.030
        0.500 w0 starts cyclone transient
        1.000 w0 writes 0
        2.000 r0 starts cyclone remote
        10.000 r1 starts cyclone remote transient process=r0
        15.000 w1 starts cyclone transient
        15.005 w1 writes 0)") == "1");
}

TEST_CASE("beside a VOLATILE sibling, a history itself ends with the newest value") {
    CHECK(replayed(R"(
        topic keys=3 keep_all
        0 w0 starts fast_dds transient
        0.003 w0 writes 1
        0.412 r0 starts volatile
        0.812 w0 disposes 1
        4.681 w0 writes 1
        55.447 r1 starts keep_all process=r0)") == "0 1 2");
}

TEST_CASE("a standby's sample moves behind a later owner's, which keeps its claim at a restart") {
    CHECK(replayed(R"(
        topic keep_all exclusive
        world two_hosts seed=550166563
        30.180 daemon stops
        30.468 w0 starts fast_dds transient strength=21
        30.855 w0 writes 0
        72.246 daemon starts
        72.620 w1 starts cyclone transient strength=43
        72.830 w1 writes 0
        80 daemon crashes
        80.1 daemon starts
        90 w0 writes 0
        91 w0 exits
        92 w1 exits
        100 r0 starts keep_all)") == "0 1");
}

TEST_CASE("values that have crossed are replayed with the newest last, and once") {
    const std::string second = GENERATE("transient", "persistent");
    CHECK(replayed(R"(
        topic keys=2 depth=5
        world two_hosts link_delay=0.005 seed=623696585
        0.326 w0 starts cyclone transient remote
        38.567 w1 starts fast_dds )" +
                   second + R"( remote
        38.570 w1 writes 2
        38.585 w0 writes 2 1
        40 w0 exits
        41 w1 exits
        70 r0 starts depth=5)") == "2 0 1");
}

TEST_CASE("the value that a backlog has passed over outlasts a crash of the daemon") {
    CHECK(replayed(R"(
        topic depth=2 rule
        world two_hosts seed=115731047
        7.710 w0 starts remote lifespan=3600
        8.161 w0 writes 0
        8.549 link drops
        41.512 w1 starts depth=10 remote
        41.964 w1 writes 0 0
        42.100 w0 writes 0
        42.153 daemon stops
        42.154 daemon starts
        42.327 link returns
        50 w0 exits
        51 w1 exits
        52 daemon crashes
        53 daemon starts
        80 r0 starts depth=5)") == "2 3");
}

TEST_CASE("a restart does not make the daemon repeat an instance that it has never sent") {
    CHECK(replayed(R"(
        topic keys=3 depth=1
        world reordering seed=125314332 until=56.116
        9.847 r0 starts cyclone transient_local depth=1
        9.859 w0 starts fast_dds transient depth=1
        10.453 w1 starts fast_dds transient depth=1
        10.836 w1 writes 1
        10.926 w1 exits
        11.004 w2 starts fast_dds transient depth=1 program=w1
        11.008 w2 writes 2
        11.097 daemon crashes
        11.098 daemon starts
        11.104 w0 writes 2
        11.112 w0 exits)") == "0");
}

TEST_CASE("the first value of a new writer is repeated once behind a replay that it has crossed") {
    CHECK(replayed(R"(
        topic keep_all rule
        world reordering seed=15
        0.000 r0 starts fast_dds transient_local depth=10
        5.000 w0 starts cyclone persistent
        5.034 w0 writes 0
        5.042 w0 exits
        5.109 w1 starts cyclone persistent
        5.121 w1 writes 0
        5.417 w1 exits
        5.420 w2 starts cyclone persistent
        5.451 w2 writes 0
        5.657 w2 exits
        5.735 w3 starts cyclone persistent
        5.770 w3 writes 0
        5.846 w3 exits
        5.877 w4 starts cyclone persistent
        5.904 w4 writes 0
        5.991 w4 exits
        6.016 w5 starts cyclone persistent
        6.030 w5 writes 0
        6.288 w5 exits)") == "0 2 3 4 5");
}

}  // namespace oracle_exact_test
