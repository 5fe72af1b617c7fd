// When a Fast DDS reader on this host gets a large sample in large fragments.
#include "replay_fixture.hpp"

#include <catch2/catch.hpp>

namespace durability::test::large_fragments_test {
namespace {

struct MapReplay : ReplayUnderTest {
    Guid reader = reader_of(2);

    void start() {
        rtps::Destination local = *destination(2);
        local.vendor = vendor::eprosima;
        local.is_on_this_host = true;
        writer.match(reader, reader.prefix, std::make_shared<rtps::Destination>(local), {});
        contents[1] = bytes(2'000'000, 1);
        writer.prepare({{.reader = reader, .owed = {{1, 1}}, .largest_payload = 2'000'000}});
        writer.begin(reader, now);
        serve_reads();
    }

    std::size_t longest_datagram() {
        std::size_t longest = 0;
        while (const auto transmit = out.next_transmit())
            longest = std::max(longest, transmit->datagram.size());
        return longest;
    }
};

}  // namespace

TEST_CASE("large fragments: only a request for the probed sample proves large datagrams") {
    const bool takes_them = GENERATE(true, false);
    MapReplay replay;
    replay.start();
    for (int answers = 0; replay.writer.status(replay.reader)->samples_sent == 0; ++answers) {
        REQUIRE(answers < 10);
        CHECK(replay.longest_datagram() > rtps::replay_pace::large_fragment + 500);
        takes_them&& answers == 2 ? replay.acknack(replay.reader, 1, {1})
                                  : replay.acknack(replay.reader, 1);
    }
    const Sent sent = replay.sent();
    CHECK(sent.data_frags.at(0).fragment_size == (takes_them ? 62'400 : 1'016));
}

TEST_CASE("large fragments: no later match or run uses their number again") {
    MapReplay replay;
    for (const std::int64_t number : {1, 2}) {
        replay.start();
        replay.acknack(replay.reader, number, {number});
        const Sent sent = replay.sent();
        CHECK(sent.data_frags.at(0).number == sn(number));
        CHECK(replay.writer.numbers(replay.reader.prefix)->runs().empty());
        replay.writer.unmatch(replay.reader);
    }
}

}  // namespace durability::test::large_fragments_test
