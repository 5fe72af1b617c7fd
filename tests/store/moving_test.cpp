// A topic whose rule names the other storage: it goes there as it is, and nobody notices.
#include "store_world.hpp"

#include "store/api/store_status.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>
#include <string>
#include <tuple>
#include <vector>

namespace moving_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid living = writer_guid(1);
const Guid gone = writer_guid(2);

GroupMeta topic_in(StorageKind storage) {
    GroupMeta meta = keyed_topic("t", keep_last(2));
    meta.storage = storage;
    return meta;
}

StorageKind other_than(StorageKind storage) {
    return storage == StorageKind::disk ? StorageKind::memory : StorageKind::disk;
}

StorageKind place_of(const StoreWorld& world, std::size_t group) {
    return world.store->status().groups.at(group).meta.storage;
}

int has_topic(const FaultyFileSystem& files, std::string_view folder) {
    const bool has = std::ranges::any_of(files.files(), [&](const std::string& path) {
        return path.starts_with(folder) && path.ends_with("/meta");
    });
    return has ? 1 : 0;
}

}  // namespace

TEST_CASE("a topic moves to the storage that is named, with its writers and what is kept of them") {
    const StorageKind from = GENERATE(StorageKind::memory, StorageKind::disk);
    const StorageKind to = other_than(from);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle before = world.group(topic_in(from));
    for (int number = 1; number <= 3; ++number) {
        world.append(before, living, number, payload_of(number), key_of(1));
        world.append(before, gone, number, payload_of(10 + number), key_of(2));
    }
    world.tell(WriterGone{before, gone, wall_at(1'800'000'001)});
    const auto was = world.kept(before);
    REQUIRE(was.size() == 4);

    const GroupHandle after = world.group(topic_in(to));
    world.work();
    CHECK(after == before);
    CHECK(world.kept(after) == was);
    CHECK(has_topic(files, "disk") == (to == StorageKind::disk ? 1 : 0));
    CHECK(has_topic(files, "mem") == (to == StorageKind::memory ? 1 : 0));
    // The writer goes on, and the next start finds one topic.
    world.append(after, living, 4, payload_of(4), key_of(1));
    world.sync();
    CHECK(world.committed(after, living) == 4);
    REQUIRE(world.reopen());
    const OpenedGroup topic = world.opened("t");
    CHECK(topic.meta.storage == to);
    REQUIRE(topic.writers.size() == 2);
    for (const KnownWriter& writer : topic.writers)
        CHECK(writer.retired == (writer.source_writer == gone));
    CHECK(numbers_of(world.kept(topic.handle)) == std::vector<std::int64_t>{2, 3, 3, 4});
}

TEST_CASE("a writer of a moved topic is not asked for what had been replaced") {
    const StorageKind from = GENERATE(StorageKind::memory, StorageKind::disk);
    const StorageKind to = other_than(from);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    GroupMeta meta = unkeyed_topic("t", keep_last(1));
    meta.storage = from;
    const GroupHandle before = world.group(meta);
    world.append(before, living, 1, payload_of(1));
    world.append(before, gone, 1, payload_of(2));
    meta.storage = to;
    std::ignore = world.group(meta);
    world.work();
    if (GENERATE(false, true)) REQUIRE(world.reopen());
    const OpenedGroup after = world.opened("t");
    CHECK(after.meta.storage == to);
    REQUIRE(after.writers.size() == 2);
    for (const KnownWriter& writer : after.writers)
        CHECK(writer.last_safe.value == 1);
    world.append(after.handle, living, 1, payload_of(1));
    REQUIRE(world.kept(after.handle).size() == 1);
    CHECK(world.kept(after.handle)[0].writer == gone);
}

TEST_CASE("the date of a writer that has ended moves with its topic") {
    constexpr std::int64_t ended = 1'800'000'000;
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(ended)));
    GroupMeta meta = topic_in(StorageKind::memory);
    meta.contract.cleanup_delay = std::chrono::seconds{600};
    const GroupHandle before = world.group(meta);
    world.append(before, gone, 1, payload_of(1), key_of(1));
    world.tell(WriterGone{before, gone, wall_at(ended)});
    world.tell(Sweep{wall_at(ended + 500), {}});
    meta.storage = StorageKind::disk;
    meta.contract.cleanup_delay = std::chrono::seconds{700};
    const GroupHandle after = world.group(meta);
    CHECK(world.store->status().use.retired_writers == 1);
    world.tell(Sweep{wall_at(ended + 699), {}});
    CHECK(world.kept(after).size() == 1);
    world.tell(Sweep{wall_at(ended + 700), {}});
    CHECK(world.kept(after).empty());
}

TEST_CASE("a topic stays where it is until the other place has room for it") {
    FaultyFileSystem files;
    StoreWorld world(files);
    const bool is_limit = GENERATE(true, false);
    Limits& limits = world.options.limits;
    const Limits usual = limits;
    if (is_limit) {
        limits.total_bytes_disk = 300;
    } else {
        files.set_free_bytes(limits.reserve_disk + 100);
    }
    REQUIRE(world.open());
    const GroupHandle topic = world.group(topic_in(StorageKind::memory));
    for (int number = 1; number <= 2; ++number)
        world.append(topic, living, number, payload_of(number, 200), key_of(1));
    CHECK(world.kept(world.group(topic_in(StorageKind::disk))).size() == 2);
    world.tell(Sweep{wall_at(1'800'000'001), {}});
    CHECK(place_of(world, 0) == StorageKind::memory);
    // Said once, and shown for as long as it holds.
    CHECK(world.count(EventKind::ResourceLimit) == 1);
    const TopicStatus held_up = topic_status(world.store->status().groups[0]);
    CHECK(held_up.state == TopicState::full);
    CHECK_THAT(held_up.reason,
               Catch::Contains("belongs on disk, and stays in memory: limits.") &&
                   Catch::Contains(is_limit ? "total_bytes_disk" : "reserve_disk"));

    files.set_free_bytes(1U << 30U);
    if (is_limit) {
        world.tell(Reconfigure{usual, {}, {}});
    } else {
        world.tell(Sweep{wall_at(1'800'000'002), {}});
    }
    CHECK(world.kept(topic).size() == 2);
    CHECK(place_of(world, 0) == StorageKind::disk);
    CHECK(topic_status(world.store->status().groups[0]).reason.empty());
}

TEST_CASE("a topic without samples begins where it belongs by now") {
    const StorageKind from = GENERATE(StorageKind::memory, StorageKind::disk);
    const StorageKind to = other_than(from);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(topic_in(from));
    REQUIRE(world.group(topic_in(to)) == topic);
    world.append(topic, living, 1, payload_of(1), key_of(1));
    world.sync();
    CHECK(has_topic(files, "disk") == (to == StorageKind::disk ? 1 : 0));
    CHECK(has_topic(files, "mem") == (to == StorageKind::memory ? 1 : 0));
    // And after it has gone, once more.
    world.tell(PurgeSamples{1, topic, {}, {}});
    world.tell(WriterGone{topic, living, wall_at(1'800'000'001)});
    world.tell(RemoveGroup{topic_in(to).key});
    CHECK(has_topic(files, "disk") + has_topic(files, "mem") == 0);
    const GroupHandle again = world.group(topic_in(from));
    REQUIRE(again != ~GroupHandle{0});
    CHECK(again != topic);
}

TEST_CASE("topics that do not all have room in the other place stay as a whole, or go") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_bytes_memory = 2'000;
    REQUIRE(world.open());
    const auto topic = [](int number, StorageKind storage) {
        GroupMeta meta = unkeyed_topic("t" + std::to_string(number), keep_all());
        meta.storage = storage;
        return meta;
    };
    std::vector<GroupHandle> groups;
    for (int i = 0; i < 4; ++i) {
        groups.push_back(world.group(topic(i, StorageKind::disk)));
        for (int number = 1; number <= 3; ++number)
            world.append(groups.back(), living, number, payload_of(number, 200));
    }
    // What is there is not refused by a limit that was lowered since.
    Limits few = world.options.limits;
    few.total_samples = 1;
    world.reload(few);
    for (int i = 0; i < 4; ++i)
        std::ignore = world.group(topic(i, StorageKind::memory));
    world.work();
    int moved = 0;
    for (std::size_t i = 0; i < 4; ++i) {
        CHECK(world.kept(groups[i]).size() == 3);
        moved += place_of(world, i) == StorageKind::memory ? 1 : 0;
    }
    CHECK(moved == 2);
}

TEST_CASE("a contract that becomes smaller with the move takes what it takes without one") {
    const bool keeps_all = GENERATE(true, false);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    GroupMeta meta = unkeyed_topic("t", keep_all());
    const GroupHandle topic = world.group(meta);
    for (int number = 1; number <= 5; ++number)
        world.append(topic, living, number, payload_of(number));
    meta.storage = StorageKind::memory;
    meta.contract = keeps_all ? keep_all(3) : keep_last(3);
    std::ignore = world.group(meta);
    const std::vector<std::int64_t> newest{3, 4, 5};
    const std::vector<std::int64_t> all{1, 2, 3, 4, 5};
    CHECK(numbers_of(world.kept(topic)) == (keeps_all ? all : newest));
    CHECK(place_of(world, 0) == StorageKind::memory);
}

TEST_CASE("what arrives while a topic moves is kept, and acknowledged when it is there") {
    const StorageKind from = GENERATE(StorageKind::memory, StorageKind::disk);
    const StorageKind to = other_than(from);
    const bool is_called_back = GENERATE(false, true);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    GroupMeta meta = unkeyed_topic("t", keep_all());
    meta.storage = from;
    const GroupHandle topic = world.group(meta);
    const GroupHandle other = world.group(unkeyed_topic("other", keep_all()));
    constexpr std::size_t large = 700'000;  // some parts
    for (int number = 1; number <= 5; ++number)
        world.append(topic, living, number, payload_of(number, large));
    world.sync();
    const auto tell_storage = [&](StorageKind storage) {
        meta.storage = storage;
        world.store->execute(OpenGroup{1, meta}, world.out);
    };
    tell_storage(to);
    std::int64_t number = 5;
    int jobs = 0;
    for (; world.run_job(); ++jobs) {
        if (jobs == 2 && is_called_back) tell_storage(from);
        if (jobs > 4) continue;
        ++number;
        world.append(topic, living, number, payload_of(number));
        world.append(other, living, number, payload_of(number));
        CHECK(numbers_of(world.kept(topic)).size() == static_cast<std::size_t>(number));
        // Others go on meanwhile.
        if (jobs > 0) CHECK(world.committed(other, living) == number - 1);
    }
    CHECK(jobs > 4);
    CHECK(world.committed(topic, living) == number);
    CHECK(place_of(world, topic) == (is_called_back ? from : to));
    CHECK(world.count(EventKind::StoreDegraded) + world.count(EventKind::StoreRecovered) == 0);
    const auto kept = world.kept(topic);
    CHECK(kept.size() == static_cast<std::size_t>(number));
    REQUIRE(world.reopen());
    CHECK(world.kept(world.opened("t").handle) == kept);
    CHECK(world.opened("t").meta.storage == (is_called_back ? from : to));
}

// Of the disk a power cut leaves what was synced, of the memory nothing.
TEST_CASE("a topic is there as a whole wherever a move ends before its time") {
    const StorageKind from = GENERATE(StorageKind::memory, StorageKind::disk);
    const bool is_killed = GENERATE(true, false);
    bool is_done = false;
    for (std::uint64_t call = 1; !is_done; ++call) {
        CAPTURE(from, is_killed, call);
        FaultyFileSystem files;
        StoreWorld world(files);
        REQUIRE(world.open());
        const GroupHandle topic = world.group(topic_in(from));
        for (int number = 1; number <= 3; ++number) {
            world.append(topic, living, number, payload_of(number), key_of(1));
            world.append(topic, gone, number, payload_of(10 + number), key_of(2));
        }
        world.sync();
        const auto was = world.kept(topic);
        const std::uint64_t before = files.calls();
        files.power_off_at(before + call);
        std::ignore = world.group(topic_in(other_than(from)));
        world.sync();
        is_done = files.calls() < before + call;
        world.drop();
        files.restart(is_killed ? PowerCut::keep_everything : PowerCut::mangle, call);
        if (!is_killed) {
            for (const std::string& path : files.files()) {
                if (path.starts_with("mem/")) std::ignore = files.remove(path);
            }
        }
        REQUIRE(world.open());
        const GroupHandle after = world.opened("t").handle;
        // While it was in memory, the power took it.
        const bool is_gone = after == ~GroupHandle{0};
        if (is_killed || (is_done && from == StorageKind::memory)) REQUIRE_FALSE(is_gone);
        if (!is_gone) REQUIRE(world.kept(after) == was);
        REQUIRE(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
        // And one of the two folders has it.
        CHECK(has_topic(files, "disk") + has_topic(files, "mem") == (is_gone ? 0 : 1));
    }
}

TEST_CASE("a topic stays where it is when the other place does not take it, and goes later") {
    const StorageKind from = GENERATE(StorageKind::memory, StorageKind::disk);
    bool is_done = false;
    for (std::uint64_t call = 1; !is_done; ++call) {
        CAPTURE(from, call);
        FaultyFileSystem files;
        StoreWorld world(files);
        REQUIRE(world.open());
        const GroupHandle topic = world.group(topic_in(from));
        for (int number = 1; number <= 3; ++number)
            world.append(topic, living, number, payload_of(number), key_of(1));
        world.sync();
        const auto was = world.kept(topic);
        const std::uint64_t before = files.calls();
        files.fail_at(before + call, ENOSPC);
        world.store->execute(OpenGroup{1, topic_in(other_than(from))}, world.out);
        world.sync();
        is_done = files.calls() < before + call;
        files.fail_at(0, 0);
        REQUIRE(world.kept(topic) == was);
        world.append(topic, living, 4, payload_of(4), key_of(1));
        world.heal();
        world.tell(Sweep{wall_at(1'800'000'001), {}});
        REQUIRE(world.committed(topic, living) == 4);
        REQUIRE(place_of(world, topic) == other_than(from));
        CHECK(has_topic(files, "disk") != has_topic(files, "mem"));
        CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{3, 4});
    }
}

}  // namespace moving_test
