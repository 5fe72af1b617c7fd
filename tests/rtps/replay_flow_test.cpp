// Flow control of replay: ranges that Cyclone DDS requests, readers on this host, and the datagram
// limits of other vendors.
#include "replay_fixture.hpp"

#include <catch2/catch.hpp>

namespace replay_flow_test {

using namespace durability;
using namespace durability::test;
namespace pace = rtps::replay_pace;

namespace {

const Guid reader = ReplayUnderTest::reader_of(1);
constexpr VendorId dust_dds{0x0114};

struct Flow : ReplayUnderTest {
    // A TRANSIENT_LOCAL reader. One of Cyclone DDS is told the whole range at once.
    explicit Flow(VendorId vendor, bool is_local = false, bool is_tcp = false) {
        rtps::Destination to = *destination(1, vendor);
        to.is_on_this_host = is_local;
        if (is_tcp) to.locators = {Locator::tcp_v4(0x7f000001U, 40'000, 7'411)};
        writer.match(reader,
                     reader.prefix,
                     std::make_shared<const rtps::Destination>(to),
                     {.shares_position = vendor == vendor::eclipse, .catches_up = true});
    }
    void request(std::int64_t first, std::int64_t numbers) {
        wire::AckNack message{reader.entity, writer_entity, {}, ++count, true};
        message.state.base = sn(first);
        for (std::int64_t number = first; number < first + numbers; ++number)
            message.state.insert(sn(number));
        writer.on_acknack(reader, message, now, out);
    }
    void request_fragments(std::int64_t number, std::uint32_t first, std::uint32_t fragments) {
        wire::NackFrag message{reader.entity, writer_entity, sn(number), {}, ++count};
        message.state.base = FragmentNumber{first};
        for (std::uint32_t fragment = first; fragment < first + fragments; ++fragment)
            message.state.insert(FragmentNumber{fragment});
        writer.on_nack_frag(reader, message, now, out);
    }
    Sent sent_within(Duration duration) {
        serve_reads();
        run(duration);
        return sent();
    }
};

std::size_t largest(const Sent& sent) {
    return std::ranges::max(sent.datagrams, {}, &Buffer::size).size();
}

std::size_t fragment_octets(const Sent& sent) {
    std::size_t sum = 0;
    for (const wire::DataFrag& fragment : sent.data_frags)
        sum += fragment.payload.size();
    return sum;
}

std::uint32_t next_fragment(const Sent& sent) {
    return sent.data_frags.back().first.value + sent.data_frags.back().count;
}

}  // namespace

TEST_CASE("a range that Cyclone DDS requests is sent whole, once, and nothing beyond it") {
    Flow flow(vendor::eclipse);
    flow.begin(reader, 1, 1'000, 1'300);
    const Sent window = flow.sent_within(0s);
    REQUIRE(window.data.size() < 128);
    CHECK(window.heartbeats.back().last == sn(1'000));

    // The answer to the first HEARTBEAT also names the samples that are in flight.
    flow.request(1, 256);
    const Sent rest = flow.sent_within(15ms);
    REQUIRE_FALSE(rest.data.empty());
    CHECK(rest.data.front().number == next(window.data.back().number));
    CHECK(rest.data.back().number == sn(257));
    CHECK(window.data.size() + rest.data.size() == 257);
    CHECK(largest(rest) > rtps::Outbox::max_packet);
    CHECK(rest.order.back() == 'H');
}

TEST_CASE("requested samples are lost if later ones arrived, or if they are overdue") {
    Flow flow(vendor::eclipse);
    flow.begin(reader, 1, 30, 1'000);
    REQUIRE(flow.sent_within(0s).data.size() == 30);
    flow.acknack(reader, 3, {3, 28, 29, 30});
    CHECK(numbers(flow.sent_within(0s)) == "3");
    flow.run(100ms);
    flow.acknack(reader, 3, {3, 28, 29, 30});
    CHECK(numbers(flow.sent_within(0s)) == "3 28 29 30");
}

TEST_CASE("Cyclone DDS is polled inside a fragmented sample, so that its request stays short") {
    const std::size_t size = GENERATE(2'000U, 16'384U, 300'000U);
    CAPTURE(size);
    const auto fragments = static_cast<std::uint32_t>((size + 1'343) / 1'344);
    const auto samples = static_cast<std::int64_t>(3'000'000 / size);
    Flow flow(vendor::eclipse);
    flow.begin(reader, 1, static_cast<Arrival>(samples), size);
    std::size_t octets = 0;
    for (;;) {
        const Sent burst = flow.sent_within(10ms);
        REQUIRE_FALSE(burst.data_frags.empty());
        CHECK(burst.order.back() == 'H');
        CHECK(fragment_octets(burst) < pace::window + size + pace::max_datagram);
        octets += fragment_octets(burst);
        const std::int64_t last = burst.data_frags.back().number.value;
        if (last == samples) break;
        const std::uint32_t missing = next_fragment(burst);
        REQUIRE(missing <= fragments);
        flow.request(last, 0);
        flow.request_fragments(last, missing, fragments - missing + 1);
    }
    CHECK(octets + fragment_octets(flow.sent_within(10ms)) ==
          static_cast<std::size_t>(samples) * size);
}

TEST_CASE("a request for many large samples holds a bounded amount in flight") {
    Flow flow(vendor::eclipse);
    flow.begin(reader, 1, 128, 100'000);
    flow.request(1, 128);
    const std::size_t octets = fragment_octets(flow.sent_within(60s));
    CHECK(octets > pace::requested_window - 100'000);
    CHECK(octets < pace::requested_window + 100'000);
}

TEST_CASE("a reader on this host gets a large sample in large datagrams, once it has answered") {
    constexpr std::size_t size = 6'000'000;
    Flow flow(vendor::eprosima, true);
    flow.begin(reader, 1, 1, size);
    const Sent window = flow.sent_within(10ms);
    CHECK(largest(window) > 60'000);
    CHECK(fragment_octets(window) < pace::window + rtps::Outbox::max_local_datagram);
    CHECK(window.order.back() == 'H');

    flow.request_fragments(1, next_fragment(window), 256);
    const Sent rest = flow.sent_within(15ms);
    CHECK(fragment_octets(window) + fragment_octets(rest) == size);
    CHECK(rest.heartbeats.size() >= size / pace::poll_octets);

    // A lost datagram is repaired with one datagram.
    flow.request_fragments(1, 1'000, 61);
    const Sent repair = flow.sent_within(0s);
    REQUIRE(repair.data_frags.size() == 1);
    CHECK(repair.data_frags.front().first.value == 1'000);
    CHECK(repair.data_frags.front().count == 61);
}

TEST_CASE("a reader behind TCP has a larger window") {
    const bool is_tcp = GENERATE(false, true);
    Flow flow(vendor::eprosima, false, is_tcp);
    flow.begin(reader, 1, 2'000, 988);  // 1 KiB with the submessage header
    CHECK(flow.sent_within(1s).data.size() == (is_tcp ? 1'024 : 128));
}

TEST_CASE("the pace halves after an overflow, within its bounds, and recovers") {
    const auto time_per_burst = [](rtps::Pacer& pacer, MonoTime now) {
        pacer.spend(2 * pace::paced_octets, now);
        CHECK_FALSE(pacer.allows(now));
        return (pacer.next_burst() - now) / 2;
    };
    rtps::Pacer local(true);
    CHECK(time_per_burst(local, at(1s)) == pace::local_interval);
    local.slow_down();
    CHECK(time_per_burst(local, at(2s)) == 2 * pace::local_interval);
    for (int overflows = 0; overflows < 10; ++overflows)
        local.slow_down();
    CHECK(time_per_burst(local, at(3s)) == pace::pace_interval);
    for (int answers = 0; answers < 10; ++answers)
        local.speed_up();
    CHECK(time_per_burst(local, at(4s)) == pace::local_interval);

    rtps::Pacer remote(false);
    remote.speed_up();
    CHECK(time_per_burst(remote, at(1s)) == pace::pace_interval / 2);
    remote.speed_up();
    remote.speed_up();
    CHECK(time_per_burst(remote, at(2s)) == pace::gigabit_interval);
}

TEST_CASE("a Fast DDS reader that truncates datagrams gets repairs of at most 1200 octets") {
    const std::size_t size = GENERATE(1'100U, 1'128U, 1'132U, 1'344U, 30'000U, 2'000'000U);
    const bool is_local = GENERATE(false, true);
    CAPTURE(size, is_local);
    Flow flow(vendor::eprosima, is_local);
    flow.begin(reader, 1, 1, size);
    std::ignore = flow.sent_within(100ms);
    // The short last datagram of a large sample gets through.
    if (size > 1'000'000) {
        flow.request_fragments(1, 1, 256);
    } else {
        flow.request(1, 1);
    }
    const Sent repair = flow.sent_within(10ms);
    CHECK(repair.data.size() + repair.data_frags.size() > 0);
    CHECK(largest(repair) <= 1'200);
}

TEST_CASE("a reader of an unknown vendor gets one fragment per submessage") {
    const std::size_t size = GENERATE(3'000U, 100'000U, 2'000'000U);
    Flow flow(dust_dds, GENERATE(false, true));
    flow.begin(reader, 1, 1, size);
    const Sent sent = flow.sent_within(200ms);
    CHECK(fragment_octets(sent) == size);
    CHECK(std::ranges::all_of(sent.data_frags, [](const auto& one) { return one.count == 1; }));
    CHECK(largest(sent) > rtps::Outbox::max_packet);
}

}  // namespace replay_flow_test
