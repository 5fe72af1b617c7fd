// Acknowledgements and requests: what they say, when they are sent, and when they stop.
#include "fixture.hpp"

#include <catch2/catch.hpp>

namespace stateful_reader_ack_test {

using namespace durability;
using namespace durability::test;

TEST_CASE("only what is committed is acknowledged, and what is received is not asked for") {
    ReaderUnderTest r;
    for (const std::int64_t number : {1, 2, 3, 5})
        r.data(number);
    r.heartbeat(1, 6);
    const Sent before = r.sent();
    REQUIRE(before.acknacks.size() == 1);
    CHECK(before.acknacks[0].state.base == sn(1));
    CHECK(members(before.acknacks[0].state) == std::vector<std::int64_t>{4, 6});
    CHECK_FALSE(before.acknacks[0].final);

    r.commit(2);
    const Sent after_commit = r.sent();
    REQUIRE(after_commit.acknacks.size() == 1);
    CHECK(after_commit.acknacks[0].state.base == sn(3));
}

TEST_CASE("no more can be committed than was received, and no commit is told twice") {
    ReaderUnderTest r;
    r.data(1);
    r.data(2);
    r.commit(1'000);
    r.commit(1'000);
    r.commit(1);

    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    CHECK(sent.acknacks[0].state.base == sn(3));
    CHECK(sent.acknacks[0].final);
}

TEST_CASE("a reader that acknowledges on receipt needs no commit") {
    ReaderUnderTest r({.ack = rtps::AckPolicy::on_receipt});
    r.data(1);
    r.data(2);
    r.heartbeat(1, 2);

    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    CHECK(sent.acknacks[0].state.base == sn(3));
    CHECK(sent.acknacks[0].final);
}

TEST_CASE("a HEARTBEAT is answered at once, a final one only when something is missing") {
    ReaderUnderTest r;
    r.data(1);
    r.heartbeat(1, 1, true);
    CHECK(r.sent().acknacks.empty());
    r.heartbeat(1, 1);
    CHECK(r.sent().acknacks.size() == 1);
    r.heartbeat(1, 2, true);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    CHECK(members(sent.acknacks[0].state) == std::vector<std::int64_t>{2});
}

TEST_CASE(
    "HEARTBEATs that can only be answered the same way within a millisecond get one answer more") {
    ReaderUnderTest r;
    r.data(1);
    for (int i = 0; i < 50; ++i)
        r.heartbeat(1, 1);
    CHECK(r.sent().acknacks.size() == 1);
    r.run_until(r.now + 2ms);
    CHECK(r.sent().acknacks.size() == 1);
    r.run_until(r.now + 1s);
    CHECK(r.sent().acknacks.empty());
}

TEST_CASE(
    "requests go no further than the last number announced and 256 behind the acknowledged ones") {
    ReaderUnderTest r;
    r.heartbeat(1, 1'000'000'000'000);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    const auto asked = members(sent.acknacks[0].state);
    REQUIRE(asked.size() == 256);
    CHECK(asked.front() == 1);
    CHECK(asked.back() == 256);
}

TEST_CASE(
    "when all that was asked for has come, the next window is asked for without a HEARTBEAT") {
    ReaderUnderTest r({.ack = rtps::AckPolicy::on_receipt});
    r.heartbeat(1, 300);
    CHECK(r.sent().acknacks.size() == 1);
    for (std::int64_t number = 1; number <= 256; ++number)
        r.data(number);
    CHECK(r.reader.next_deadline() <= r.now);
    r.run_until(r.now);

    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    const auto asked = members(sent.acknacks[0].state);
    CHECK(asked.front() == 257);
    CHECK(asked.back() == 300);
}

TEST_CASE("what is missing far behind uncommitted samples is asked for when commits reach it") {
    ReaderUnderTest r;
    for (std::int64_t number = 1; number <= 1'000; ++number)
        r.data(number);
    r.heartbeat(1, 1'001);
    const Sent first = r.sent();
    REQUIRE(first.acknacks.size() == 1);
    CHECK(first.acknacks[0].state.num_bits == 0);
    r.commit(900);
    const Sent second = r.sent();
    REQUIRE(second.acknacks.size() == 1);
    CHECK(second.acknacks[0].state.base == sn(901));
    CHECK(members(second.acknacks[0].state) == std::vector<std::int64_t>{1'001});
}

TEST_CASE("the same number is not asked for again within ten milliseconds, a new one is") {
    ReaderUnderTest r;
    r.heartbeat(1, 1);
    CHECK(members(r.sent().acknacks.at(0).state) == std::vector<std::int64_t>{1});
    r.now += 2ms;
    r.heartbeat(1, 2);
    CHECK(members(r.sent().acknacks.at(0).state) == std::vector<std::int64_t>{2});
    r.now += 15ms;
    r.heartbeat(1, 2);
    CHECK(members(r.sent().acknacks.at(0).state) == std::vector<std::int64_t>{1, 2});
}

TEST_CASE(
    "unanswered requests are repeated more and more slowly, end, and begin again with a "
    "HEARTBEAT") {
    ReaderUnderTest r;
    r.heartbeat(1, 1);
    r.run_until(r.now + 1h);
    const std::size_t asked = r.sent().acknacks.size();
    CHECK(asked > 10);
    CHECK(asked <= 25);
    CHECK(r.reader.next_deadline() == MonoTime::max());

    r.heartbeat(1, 1);
    r.run_until(r.now + 1h);
    CHECK(r.sent().acknacks.size() > 10);
}

TEST_CASE("a lost ACKNACK or HEARTBEAT is made good by the repair timer") {
    ReaderUnderTest r;
    r.data(1);
    r.heartbeat(1, 2);
    (void)r.sent();  // lost
    r.run_until(r.now + 30ms);
    const Sent again = r.sent();
    REQUIRE_FALSE(again.acknacks.empty());
    CHECK(members(again.acknacks[0].state) == std::vector<std::int64_t>{2});
    r.data(2);
    CHECK(r.delivered() == "1 2");
    r.run_until(r.now + 1h);
    CHECK(r.sent().acknacks.empty());
}

TEST_CASE("pre-emptive ACKNACKs go on with back-off until the first HEARTBEAT") {
    ReaderUnderTest r;
    r.run_until(r.now + 100ms);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 4);  // at 0, 10, 30 and 70 ms
    for (const wire::AckNack& acknack : sent.acknacks) {
        CHECK(acknack.state.base == sn(1));
        CHECK(acknack.state.num_bits == 0);
        CHECK_FALSE(acknack.final);
        CHECK(acknack.count >= 1);
    }
    r.heartbeat(1, 0, true);
    r.run_until(r.now + 1h);
    CHECK(r.sent().empty());
}

TEST_CASE("pre-emptive ACKNACKs to a writer that never answers come to an end") {
    ReaderUnderTest r;
    r.run_until(r.now + 1h);
    CHECK(r.sent().acknacks.size() == 30);
    CHECK(r.reader.next_deadline() == MonoTime::max());
}

TEST_CASE("requests that an outage has used up start again when the writer is reachable") {
    ReaderUnderTest r;
    const bool has_announced = GENERATE(false, true);
    if (has_announced) r.heartbeat(1, 1);
    r.run_until(r.now + 1h);
    std::ignore = r.sent();
    REQUIRE(r.reader.next_deadline() == MonoTime::max());

    r.reader.resume(r.writer, r.now);
    r.run_until(r.now + 1h);
    CHECK(r.sent().acknacks.size() == (has_announced ? 20 : 30));
}

TEST_CASE(
    "a pre-emptive ACKNACK has base 0 for some, and both bases when they may know the reader") {
    const VendorId writers = GENERATE(vendor::eprosima, vendor::rti);
    ReaderUnderTest fresh({}, {}, writers);
    fresh.run_until(fresh.now + 15ms);
    const Sent to_fresh = fresh.sent();
    REQUIRE(to_fresh.acknacks.size() == 2);
    CHECK(to_fresh.acknacks[0].state.base == sn(0));
    CHECK(to_fresh.acknacks[1].state.base == sn(0));

    ReaderUnderTest returned({}, {.expects_resume = true}, writers);
    returned.run_until(returned.now + 15ms);
    const Sent to_returned = returned.sent();
    REQUIRE(to_returned.acknacks.size() == 2);
    CHECK(to_returned.acknacks[0].state.base == sn(0));
    CHECK(to_returned.acknacks[1].state.base == sn(1));
}

// Such a writer ignores requests for what the reader's earlier run has acknowledged, and sends no
// further HEARTBEAT. The one that came was caused by another reader.
TEST_CASE("a Fast DDS writer that falls silent after one HEARTBEAT is rewound, more than once") {
    const VendorId writers = GENERATE(vendor::eprosima, vendor::eclipse);
    ReaderUnderTest r({}, {.expects_resume = GENERATE(false, true)}, writers);
    r.heartbeat(1, 1);
    const auto rewinds_within = [&r](Duration time) {
        r.run_until(r.now + time);
        const Sent sent = r.sent();
        return std::ranges::count_if(sent.acknacks, [](const auto& acknack) {
            return acknack.state.base == sn(0) && !acknack.final;
        });
    };
    const bool is_fast_dds = writers == vendor::eprosima;
    CHECK(rewinds_within(200ms) == (is_fast_dds ? 1 : 0));
    CHECK(rewinds_within(1h) == (is_fast_dds ? 4 : 0));
    CHECK(r.reader.next_deadline() == MonoTime::max());
}

// Dust DDS and RustDDS say nothing to a reader that has everything.
TEST_CASE("a writer that knew the reader and stays silent is asked for its last sample once more") {
    ReaderUnderTest r({}, {.resume_after = sn(5)});
    r.run_until(r.now + 5s);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() > 8);
    CHECK(members(sent.acknacks[6].state).empty());
    CHECK(sent.acknacks[6].state.base == sn(6));
    CHECK(members(sent.acknacks[7].state) == std::vector<std::int64_t>{5});
    CHECK(members(sent.acknacks[8].state).empty());
}

TEST_CASE("counts begin where they are told to, grow with every message and are never 0") {
    ReaderUnderTest r({.first_count = -2});
    r.run_until(r.now + 15ms);
    r.heartbeat(1, 1);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 3);
    CHECK(sent.acknacks[0].count == -2);
    CHECK(sent.acknacks[1].count == -1);
    CHECK(sent.acknacks[2].count == 1);
}

// Fast DDS takes no count that is not above the last one of the reader it knows.
TEST_CASE("a writer that is matched anew hears counts above the old ones") {
    ReaderUnderTest r;
    for (int number = 1; number <= 5; ++number) {
        r.data(number);
        r.commit(number);
    }
    const std::int32_t last = r.sent().acknacks.back().count;
    const bool is_forgotten = GENERATE(true, false);
    if (is_forgotten) r.reader.unmatch(r.writer);
    r.reader.match(r.writer, destination(), {}, r.now);
    r.run_until(r.now + 15ms);
    const Sent sent = r.sent();
    REQUIRE_FALSE(sent.acknacks.empty());
    CHECK(sent.acknacks[0].count > last);
}

// It holds the reader for one that has everything (ReaderProxy::acked_changes_set()).
TEST_CASE("a Fast DDS writer that gives nothing again is asked from its beginning") {
    const VendorId writers = GENERATE(vendor::eprosima, vendor::eclipse);
    ReaderUnderTest r({}, {}, writers);
    r.heartbeat(1, 3);
    std::ignore = r.sent();
    int from_beginning = 0;
    for (int i = 0; i < 20; ++i) {
        r.run_until(r.now + 100ms);
        r.heartbeat(1, 3);
        for (const wire::AckNack& acknack : r.sent().acknacks)
            from_beginning += acknack.state.base == sn(0) ? 1 : 0;
    }
    CHECK(from_beginning == (writers == vendor::eprosima ? 2 : 0));
}

TEST_CASE("messages are addressed to the writer and its participant") {
    ReaderUnderTest r;
    r.heartbeat(1, 1);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    CHECK(sent.acknacks[0].reader == reader_entity);
    CHECK(sent.acknacks[0].writer == writer_entity);
    CHECK(sent.destinations[0] == prefix(1));
    CHECK(sent.to[0] == destination(1)->locators);
}

TEST_CASE("a sample that the writer still offers is awaited, however many requests are lost") {
    ReaderUnderTest r;
    r.data(2, bytes(8));
    for (int i = 0; i < 1'200; ++i) {
        r.heartbeat(1, 2);
        r.run_until(r.now + 100ms);
    }
    CHECK(r.delivered().empty());
    r.data(1);
    CHECK(r.delivered() == "1 2");
    CHECK(r.status().lost == 0);
}

TEST_CASE("silence of the writer is no reason to give anything up") {
    ReaderUnderTest r;
    r.heartbeat(1, 2);
    r.run_until(r.now + 24h);
    r.heartbeat(1, 2);
    r.run_until(r.now + 1s);
    CHECK(r.delivered().empty());
    r.data(1);
    CHECK(r.delivered() == "1");
}

TEST_CASE("a paused reader asks for nothing and gives nothing up, and has it all afterwards") {
    ReaderUnderTest r;
    r.data(1);
    r.commit(1);
    r.reader.pause(r.writer, true, r.now);
    std::ignore = r.sent();
    for (int i = 0; i < 80; ++i) {
        r.heartbeat(1, 3);
        r.run_until(r.now + 100ms);
    }
    for (const wire::AckNack& acknack : r.sent().acknacks) {
        CHECK(acknack.state.base == sn(2));
        CHECK(acknack.state.num_bits == 0);
    }
    CHECK(r.delivered() == "1");
    r.reader.pause(r.writer, false, r.now);
    r.run_until(r.now + 1ms);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    CHECK(members(sent.acknacks[0].state) == std::vector<std::int64_t>{2, 3});
    r.data(2);
    r.data(3);
    CHECK(r.delivered() == "2 3");
}

TEST_CASE("what is to be received again is asked for, whatever was delivered or held of it") {
    ReaderUnderTest r;
    for (const std::int64_t number : {1, 2, 3, 4, 6})
        r.data(number);
    r.heartbeat(1, 6);
    r.commit(1);
    CHECK(r.delivered() == "1 2 3 4");
    std::ignore = r.sent();

    r.reader.receive_again(r.writer, sn(2), r.now);
    CHECK(r.status().received == sn(2));
    CHECK(r.status().held == 0);
    r.run_until(r.now + 1ms);
    const Sent sent = r.sent();
    REQUIRE(sent.acknacks.size() == 1);
    CHECK(sent.acknacks[0].state.base == sn(2));
    CHECK(members(sent.acknacks[0].state) == std::vector<std::int64_t>{3, 4, 5, 6});
    // Not what is committed.
    r.commit(2);
    r.reader.receive_again(r.writer, sn(0), r.now);
    CHECK(r.status().received == sn(2));
    r.gap(3, 4);
    r.data(4);
    CHECK(r.delivered() == "[3-3] 4");
}
}  // namespace stateful_reader_ack_test
