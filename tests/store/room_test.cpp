// The limits over all topics: what counts, what is refused, and what comes again.
#include "store_world.hpp"

#include <catch2/catch.hpp>

namespace room_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);

void append_once(StoreWorld& world, GroupHandle group, std::int64_t number, const Buffer& payload) {
    Append command;
    SampleMeta meta;
    meta.id = {w1, SequenceNumber{number}};
    meta.payload_kind = PayloadKind::data;
    command.batch.add(
        group, w1, meta.id.number, meta, {}, Payload::borrowed(payload), /*comes_once=*/true);
    world.store->execute(std::move(command), world.out);
}

GroupMeta in_memory(GroupMeta meta) {
    meta.storage = StorageKind::memory;
    return meta;
}

}  // namespace

TEST_CASE("samples that were replaced take no room from those that are kept") {
    const auto storage = GENERATE(StorageKind::disk, StorageKind::memory);
    constexpr std::uint64_t limit = 640'000;
    constexpr int topics = 20;
    constexpr int rounds = 30;
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_bytes_disk = world.options.limits.total_bytes_memory = limit;
    REQUIRE(world.open());
    std::vector<GroupHandle> groups;
    for (int i = 0; i < topics; ++i) {
        GroupMeta meta = unkeyed_topic(std::to_string(i), keep_last(1));
        meta.storage = storage;
        groups.push_back(world.group(meta));
    }
    // 200 kB are alive, and 6 MB are written.
    for (int number = 1; number <= rounds; ++number) {
        for (const GroupHandle group : groups)
            world.append(group, w1, number, payload_of(number, 10'000));
        world.work();
        const StoreStatus status = world.store->status();
        CHECK(status.disk_bytes + status.memory_bytes < limit + limit / 4);
    }
    for (const GroupHandle group : groups) {
        CHECK(world.committed(group, w1) == rounds);
        CHECK(numbers_of(world.kept(group)) == std::vector<std::int64_t>{rounds});
    }
    CHECK(world.count(EventKind::SampleRejected) == 0);
    CHECK(world.room_for(w1) == nullptr);
}

TEST_CASE("what there is no room for is not acknowledged, and stored when there is") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_bytes_disk = 64'000;
    REQUIRE(world.open());
    const GroupHandle all = world.group(unkeyed_topic("all", keep_all()));
    const GroupHandle last = world.group(unkeyed_topic("last", keep_last(1)));
    world.append(last, w2, 1, payload_of(1, 10'000));
    for (int number = 1; number <= 8; ++number)
        world.append(all, w1, number, payload_of(number, 10'000));
    world.sync();
    CHECK(numbers_of(world.kept(all)) == std::vector<std::int64_t>{1, 2, 3, 4, 5});
    CHECK(world.committed(all, w1) == 5);
    REQUIRE(world.room_for(w1) != nullptr);
    CHECK_FALSE(world.room_for(w1)->is_there);
    CHECK(world.room_for(w1)->from == SequenceNumber{6});
    CHECK(world.room_for(w1)->limit == "limits.total_bytes_disk");
    CHECK(world.count(EventKind::SampleRejected) == 0);

    // What replaces an older sample is taken, also when it is larger.
    world.append(last, w2, 2, payload_of(2, 15'000));
    CHECK(numbers_of(world.kept(last)) == std::vector<std::int64_t>{2});
    // Nothing overtakes what is missing, even if there were room for it.
    world.append(all, w1, 9, payload_of(9, 8));
    CHECK(world.kept(all).size() == 5);

    world.out.clear();
    world.tell(Sweep{wall_at(1'800'000'100), {}});
    CHECK(world.room_for(w1) == nullptr);
    SECTION("the limit is raised") {
        Limits more = world.options.limits;
        more.total_bytes_disk = 200'000;
        world.reload(more);
    }
    SECTION("an operator makes room") {
        world.tell(PurgeSamples{7, last, {}, {}});
    }
    REQUIRE(world.room_for(w1) != nullptr);
    CHECK(world.room_for(w1)->is_there);
    // Said once; what was on its way is still passed over.
    world.out.clear();
    world.tell(Sweep{wall_at(1'800'000'200), {}});
    CHECK(world.room_for(w1) == nullptr);
    world.append(all, w1, 10, payload_of(10, 8));
    CHECK(world.kept(all).size() == 5);

    world.begin_again(all, w1);
    world.append(all, w1, 6, payload_of(6, 10'000));
    world.sync();
    CHECK(numbers_of(world.kept(all)) == std::vector<std::int64_t>{1, 2, 3, 4, 5, 6});
    CHECK(world.committed(all, w1) == 6);
}

TEST_CASE("a sample that cannot come again, or would fill the store alone, is refused for good") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_bytes_disk = 64'000;
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    world.append(topic, w1, 1, payload_of(1, 70'000));
    world.append(topic, w1, 2, payload_of(2, 50'000));
    append_once(world, topic, 3, payload_of(3, 50'000));
    append_once(world, topic, 4, payload_of(4, 1'000));
    world.sync();
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{2, 4});
    CHECK(world.committed(topic, w1) == 4);
    CHECK(world.count(EventKind::SampleRejected) == 2);
    CHECK(world.room_for(w1) == nullptr);
}

TEST_CASE("in a full store instances still end, and a contract refuses what it always refuses") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_samples = 2;
    REQUIRE(world.open());
    const GroupHandle topic = world.group(keyed_topic("t", keep_all(2)));
    world.append(topic, w1, 1, payload_of(1), key_of(1));
    world.append(topic, w1, 2, payload_of(2), key_of(2));
    world.append(topic, w1, 3, {}, key_of(1), Lifecycle::dispose);
    world.append(topic, w1, 4, {}, key_of(9), Lifecycle::dispose);  // nothing is kept of it
    world.append(topic, w1, 5, payload_of(5), key_of(2));           // above max_samples
    world.sync();
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{1, 2, 3});
    CHECK(world.committed(topic, w1) == 5);
    CHECK(world.room_for(w1) == nullptr);
    REQUIRE(world.find(EventKind::SampleRejected) != nullptr);
    CHECK(StoreWorld::field(*world.find(EventKind::SampleRejected), "limit") == "max_samples");
}

TEST_CASE("samples that replace smaller ones stay near the limit") {
    FaultyFileSystem files;
    StoreWorld world(files);
    constexpr std::uint64_t limit = 80'000;
    world.options.limits.total_bytes_disk = limit;
    REQUIRE(world.open());
    const GroupHandle topic = world.group(keyed_topic("t", keep_last(1)));
    constexpr int instances = 50;
    for (int i = 1; i <= instances; ++i)
        world.append(topic, w1, i, payload_of(i), key_of(static_cast<std::uint32_t>(i)));
    for (int i = 1; i <= instances; ++i)
        world.append(
            topic, w1, instances + i, payload_of(i, 10'000), key_of(static_cast<std::uint32_t>(i)));
    world.sync();
    CHECK(world.store->status().use.bytes_disk > limit / 2);
    CHECK(world.store->status().use.bytes_disk <= limit + limit / 8);
    CHECK(world.kept(topic).size() == instances);
    REQUIRE(world.room_for(w1) != nullptr);
    CHECK(world.room_for(w1)->limit == "limits.total_bytes_disk");
}

TEST_CASE("a large sample in memory that was replaced takes no room") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_bytes_memory = 20'000'000;
    REQUIRE(world.open());
    constexpr std::size_t size = 2'000'000;
    constexpr int topics = 3;
    std::vector<GroupHandle> groups;
    for (int i = 0; i < topics; ++i)
        groups.push_back(world.group(in_memory(unkeyed_topic(std::to_string(i), keep_last(1)))));
    for (int number = 1; number <= 5; ++number) {
        for (const GroupHandle group : groups) {
            world.append(group, w1, number, payload_of(number, size));
            world.work();
            CHECK(files.total_bytes() < topics * size + 100'000);
        }
    }
    for (const GroupHandle group : groups)
        CHECK(world.committed(group, w1) == 5);
}

TEST_CASE("topics in memory leave room on their file system, and stay current") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.compaction_floor = 10'000;
    std::uint64_t disk_size = 1'600'000;
    const auto append = [&](GroupHandle group, const Guid& writer, int number) {
        files.set_free_bytes(disk_size - files.total_bytes());
        world.append(group, writer, number, payload_of(number, 100'000));
        CHECK(files.total_bytes() < disk_size - disk_size / 16);
        world.work();
    };
    REQUIRE(world.open());
    std::vector<GroupHandle> groups;
    constexpr std::uint8_t topics = 16;
    for (std::uint8_t i = 0; i < topics; ++i) {
        groups.push_back(world.group(in_memory(unkeyed_topic(std::to_string(i), keep_last(1)))));
        append(groups.back(), writer_guid(i), 1);
    }
    const Guid last = writer_guid(topics - 1);
    REQUIRE(world.room_for(last) != nullptr);
    CHECK(world.room_for(last)->limit == "the size of store.runtime_directory");
    // What was stored once goes on.
    for (int number = 2; number < 6; ++number) {
        for (std::uint8_t i = 0; i < topics / 2; ++i)
            append(groups[i], writer_guid(i), number);
    }
    for (std::uint8_t i = 0; i < topics / 2; ++i)
        CHECK(world.committed(groups[i], writer_guid(i)) == 5);
    CHECK(world.count(EventKind::StoreDegraded) == 0);
    CHECK(world.count(EventKind::SampleRejected) == 0);

    disk_size *= 2;
    files.set_free_bytes(disk_size - files.total_bytes());
    world.tell(Sweep{wall_at(1'800'000'100), {}});
    CHECK(world.room_for(last)->is_there);
}

TEST_CASE("on a nearly full disk topics stay current in the room of what they replace") {
    FaultyFileSystem files;
    StoreWorld world(files);
    const std::uint64_t disk_size = world.options.limits.reserve_disk + 600'000;
    const auto note_use = [&] { files.set_free_bytes(disk_size - files.total_bytes()); };
    note_use();
    REQUIRE(world.open());
    std::vector<GroupHandle> groups;
    for (int i = 0; i < 20; ++i)
        groups.push_back(world.group(unkeyed_topic(std::to_string(i), keep_last(1))));
    constexpr int rounds = 50;
    const auto append = [&](int number) {
        for (const GroupHandle group : groups) {
            world.append(group, w1, number, payload_of(number, 5'000));
            note_use();
        }
        world.sync();
    };
    for (int number = 1; number <= rounds; ++number) {
        append(number);
        world.work();
        note_use();
    }
    CHECK(world.count(EventKind::StoreDegraded) == 0);
    for (const GroupHandle group : groups)
        CHECK(world.committed(group, w1) == rounds);

    // Somebody else takes the rest.
    append(rounds + 1);
    files.set_free_bytes(world.options.limits.reserve_disk);
    world.tell(Sweep{wall_at(1'800'000'100), {}});
    world.append(groups.front(), w1, rounds + 2, payload_of(1, 5'000));
    REQUIRE(world.store->degraded());
    CHECK(world.heal());
    CHECK(world.committed(groups.front(), w1) == rounds + 2);
}

}  // namespace room_test
