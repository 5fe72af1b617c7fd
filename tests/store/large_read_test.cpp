// A large sample is read in slices, while the store does other work.
#include "store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace large_read_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

constexpr std::size_t large = 5'000'001;

struct TwoTopics {
    FaultyFileSystem files;
    StoreWorld world{files};
    GroupHandle map{0};
    GroupHandle other{0};
    std::map<GroupHandle, Arrival> arrivals;

    TwoTopics() {
        REQUIRE(world.open());
        map = world.group(unkeyed_topic("map", keep_last(1)));
        other = world.group(unkeyed_topic("other", keep_last(1)));
        write(map, 1, large);
        write(other, 1, 100);
    }
    void write(GroupHandle group, std::int64_t number, std::size_t size) {
        world.append(group, writer_guid(1), number, payload_of(number, size));
        world.sync();
        arrivals[group] = world.kept(group).back().arrival;
    }
    void ask(std::uint64_t ticket, GroupHandle group) {
        world.store->execute(
            ReadSamples{
                .ticket = ticket, .group = group, .arrivals = {arrivals[group]}, .in_slices = true},
            world.out);
    }
    [[nodiscard]] const ReadSample* answer(std::uint64_t ticket) const {
        for (const Completion& one : world.out) {
            const auto* const read = std::get_if<SamplesRead>(&one);
            if (read != nullptr && read->ticket == ticket) return &read->samples.at(0);
        }
        return nullptr;
    }
};

}  // namespace

TEST_CASE_METHOD(TwoTopics, "other topics are answered while a large sample is read once for all") {
    const std::uint64_t before = files.bytes_read();
    ask(1, map);
    ask(2, map);
    world.store->do_slice(world.out);
    ask(3, other);
    CHECK(answer(1) == nullptr);
    CHECK(answer(3) != nullptr);
    CHECK(files.bytes_read() - before < large / 10);
    world.work();
    for (const std::uint64_t ticket : {1U, 2U}) {
        REQUIRE(answer(ticket) != nullptr);
        CHECK(std::ranges::equal(answer(ticket)->payload, payload_of(1, large)));
    }
    CHECK(files.bytes_read() - before < large + large / 10);
}

TEST_CASE_METHOD(TwoTopics, "a large sample does not wait for a larger one of another topic") {
    write(map, 2, 3 * large);
    write(other, 2, large);
    ask(1, map);
    ask(2, other);
    while (answer(2) == nullptr && world.store->work_due())
        world.store->do_slice(world.out);
    CHECK(answer(2) != nullptr);
    CHECK(answer(1) == nullptr);
}

TEST_CASE_METHOD(TwoTopics, "a large sample that is replaced while it is read is not answered") {
    ask(1, map);
    world.store->do_slice(world.out);
    world.append(map, writer_guid(1), 2, payload_of(2, large));
    world.work();
    REQUIRE(answer(1) != nullptr);
    CHECK_FALSE(answer(1)->retained);
}

TEST_CASE_METHOD(TwoTopics, "a large sample with a damaged last byte is not served") {
    for (const std::string& path : files.files()) {
        Buffer bytes = files.content(path).value();
        const Buffer payload = payload_of(1, large);
        const auto found = std::search(bytes.begin(), bytes.end(), payload.begin(), payload.end());
        if (found == bytes.end()) continue;
        const Buffer flipped{static_cast<std::uint8_t>(~payload.back())};
        const auto offset = static_cast<std::uint64_t>(found - bytes.begin()) + large - 1;
        REQUIRE(files.open(path, OpenMode::read_write).value()->write(offset, flipped));
    }
    ask(1, map);
    world.work();
    REQUIRE(answer(1) != nullptr);
    CHECK(answer(1)->is_unreadable);
    CHECK(answer(1)->payload.empty());
    CHECK(world.count(EventKind::ReplayWriteFailed) == 1);
}

}  // namespace large_read_test
