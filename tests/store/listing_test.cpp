// ListSamples with runs, against the listing of single samples.
#include "store_world.hpp"

#include "model/rtps_time.hpp"
#include "support/faulty_file_system.hpp"

#include <catch2/catch.hpp>

#include <random>
#include <tuple>
#include <vector>

namespace listing_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

// What all samples of a run have in common, and the arrival number.
using Line = std::tuple<Arrival, Guid, std::int64_t, Lifecycle, bool>;

struct Listing {
    std::vector<Line> lines;
    std::size_t entries{0};
};

Listing list_in_pages(StoreWorld& world, ListSamples command) {
    Listing listing;
    for (bool more = true; more;) {
        std::vector<Completion> answer;
        world.store->execute(command, answer);
        const auto& page = std::get<SamplesListed>(answer.at(0));
        REQUIRE(page.samples.size() <= command.max_entries);
        for (const ListedSample& one : page.samples) {
            REQUIRE(one.run <= command.max_run);
            for (Arrival arrival = one.arrival; arrival <= one.last_arrival(); ++arrival)
                listing.lines.emplace_back(
                    arrival,
                    one.id.writer,
                    one.id.number.value + static_cast<std::int64_t>(arrival - one.arrival),
                    one.lifecycle,
                    one.is_expired);
            command.from = one.last_arrival() + 1;
        }
        listing.entries += page.samples.size();
        more = page.more;
    }
    return listing;
}

}  // namespace

TEST_CASE("runs list the same samples as single entries do") {
    std::mt19937 random(GENERATE(range(1U, 21U)));
    const auto one_in = [&](unsigned count) { return random() % count == 0; };
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(1'000)));
    // The depth leaves evicted entries between the retained ones.
    Contract contract = keep_last(60);
    contract.scope = one_in(2) ? ContractScope::topic : ContractScope::writer;
    GroupMeta meta = keyed_topic("t", contract);
    meta.qos.lifespan = QosDuration{100, 0};
    const GroupHandle topic = world.group(meta);
    const GroupHandle other = world.group(unkeyed_topic("other", keep_last(1)));
    std::uint8_t writer = 1;
    for (int number = 1; number <= 400; ++number) {
        if (one_in(15)) writer = writer == 1 ? 2 : 1;
        if (one_in(15)) world.append(other, writer_guid(3), number, payload_of(number));
        const Lifecycle lifecycle = one_in(30) ? Lifecycle::dispose : Lifecycle::data;
        world.append(topic,
                     writer_guid(writer),
                     number,
                     payload_of(number),
                     key_of(one_in(10) ? 1 : 2),
                     lifecycle,
                     wall_at(one_in(20) ? 1'000 : 1'100));
    }
    const auto pick = [&](unsigned count) { return random() % count; };
    ListSamples command{.group = topic,
                        .from = pick(200),
                        .to = 400 + pick(40),
                        .max_entries = 1 + pick(20),
                        .now = wall_at(1'150)};
    const Listing singly = list_in_pages(world, command);
    command.max_run = 2 + static_cast<std::uint32_t>(pick(30));
    const Listing in_runs = list_in_pages(world, command);
    CHECK(in_runs.lines == singly.lines);
    CHECK(in_runs.entries < singly.entries);
}

}  // namespace listing_test
