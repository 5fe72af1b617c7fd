// What a flush interval spares the disk, and what the store says that a topic writes.
#include "upload.hpp"

#include <catch2/catch.hpp>

namespace flush_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using namespace std::chrono_literals;

namespace {

const Guid w1 = writer_guid(1);
using Numbers = std::vector<std::int64_t>;

struct Robot {
    void start(Duration flush, const Contract& contract = keep_last(1)) {
        REQUIRE(world.open());
        world.store->set_time(now);
        topic = world.group(unkeyed_topic("t", contract), flush);
    }

    // One sample a second.
    void publish(int count, std::size_t size = 100) {
        for (int i = 0; i < count; ++i) {
            world.out.clear();
            world.store->set_time(now += 1s);
            ++sent;
            world.append(topic, w1, sent, payload_of(sent, size));
            world.work();
            REQUIRE(world.committed(topic, w1) == sent);
        }
    }

    Numbers after_power_cut() {
        world.drop();
        files.restart(PowerCut::drop_unsynced);
        files.wipe("mem");
        REQUIRE(world.open());
        return numbers_of(world.kept(world.opened("t").handle));
    }

    [[nodiscard]] GroupStatus status() const { return world.store->status().groups.at(0); }

    FaultyFileSystem files;
    StoreWorld world{files};
    GroupHandle topic{0};
    MonoTime now{100s};
    std::int64_t sent{0};
};

}  // namespace

TEST_CASE_METHOD(Robot, "a topic with a flush interval is synced once in each interval") {
    start(60s);
    publish(1);
    const std::uint64_t syncs = files.calls(Call::sync) + files.calls(Call::sync_directory);
    publish(630);
    CHECK(files.calls(Call::sync) + files.calls(Call::sync_directory) == syncs + 10);
    CHECK(after_power_cut() == Numbers{601});
}

TEST_CASE_METHOD(Robot, "a put leaves the flush interval as it is") {
    start(60s);
    REQUIRE(Upload(world, 7, {unkeyed_topic("t", keep_last(1))}).add({payload_of(0)}).commit());
    publish(2);
    const std::uint64_t syncs = files.calls(Call::sync);
    publish(50);
    CHECK(files.calls(Call::sync) <= syncs + 1);
}

TEST_CASE_METHOD(Robot, "the end of the publisher or of the store flushes the newest value") {
    start(1h);
    publish(5);
    if (GENERATE(false, true)) {
        world.tell(WriterGone{topic, w1, wall_at(1'800'000'000)});
    } else {
        REQUIRE(world.close());
    }
    CHECK(after_power_cut() == Numbers{5});
}

TEST_CASE_METHOD(Robot, "a flush interval does not apply to a KEEP_ALL topic") {
    start(1h, keep_all());
    publish(3);
    CHECK(after_power_cut() == Numbers{1, 2, 3});
}

TEST_CASE_METHOD(Robot, "the write buffer stays small, and a full one falls back on the disk") {
    constexpr std::size_t size = 200'000;
    start(1h);
    publish(50, size);
    CHECK(files.bytes_in("mem") < 10 * size);
    if (GENERATE(false, true)) {
        Limits limits;
        limits.total_bytes_memory = size;
        world.reload(limits);
        publish(1, size);
        CHECK(world.count(EventKind::ResourceLimit) == 1);
    } else {
        // Another program fills the file system.
        files.set_capacity("mem", 0);
        world.append(topic, w1, 51, payload_of(51, size));
        world.work();
        CHECK(world.heal());
        CHECK(world.committed(topic, w1) == 51);
    }
    CHECK(after_power_cut() == Numbers{51});
}

TEST_CASE_METHOD(Robot, "a topic's daily writes are extrapolated only from steady publishing") {
    constexpr double size = 100'000;
    const bool has_flush = GENERATE(false, true);
    start(has_flush ? 10s : 0s);
    publish(1, 100'000);
    CHECK(static_cast<double>(status().disk_written_per_day) < 3 * size);
    publish(300, 100'000);
    const double values = has_flush ? 8'640 : 86'400;
    CHECK(static_cast<double>(status().disk_written_per_day) ==
          Approx(1.25 * values * size).epsilon(0.2));
    world.store->set_time(now + 26h);
    CHECK(status().disk_written_per_day == 0);
}

}  // namespace flush_test
