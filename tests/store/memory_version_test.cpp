// A map in memory has its versions there, and they follow it to the disk.
#include "upload.hpp"

#include "store/read/snapshot.hpp"

#include <catch2/catch.hpp>

namespace memory_version_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

using Runs = std::vector<int>;

// Each run of the node publishes one map, and succeeds the run before it.
struct CoveredMap {
    CoveredMap() {
        meta.contract.scope = ContractScope::node;
        meta.storage = StorageKind::memory;
        world.options.versions = 3;
        restart(PowerCut::keep_everything);
    }
    void move_to(StorageKind storage) {
        meta.storage = storage;
        world.store->execute(OpenGroup{1, meta, {}, 3}, world.out);
        world.work();
        group = world.opened("rt/map").handle;
    }
    void restart(PowerCut cut) {
        world.drop();
        files.restart(cut);
        for (const std::string& path : files.files()) {
            if (cut != PowerCut::keep_everything && path.starts_with("mem/"))
                REQUIRE(files.remove(path));
        }
        world.out.clear();
        REQUIRE(world.open());
        move_to(meta.storage);
    }
    void publish() {
        ++run;
        world.append(group, writer_guid(run), 1, payload_of(run, size));
        world.work();
    }
    void succeed() {
        const Guid old = writer_guid(static_cast<std::uint8_t>(run - 1));
        world.store->execute(SaveVersion{group, old, {writer_guid(run)}, true}, world.out);
        world.store->execute(PurgeSamples{0, group, old, {}}, world.out);
        world.store->settle(world.out);
        world.work();
    }
    void respawn(int times) {
        for (int i = 0; i < times; ++i) {
            publish();
            succeed();
        }
    }
    // The runs whose maps are versions in that storage, newest first.
    Runs versions(StorageKind storage) {
        world.store->check_invariants();
        world.tell(AskVersions{1, "rt/map"});
        const TopicHistory history = last_result<VersionsAnswered>(world).value();
        Runs runs;
        for (const TopicVersion& version : history.versions) {
            if (version.is_in_memory != (storage == StorageKind::memory)) continue;
            world.tell(ReadContent{1, "rt/map", nullptr, version.number});
            SnapshotContent content(last_result<ContentRead>(world).value().snapshot);
            const auto samples = read_all(content).value();
            runs.push_back(run);
            while (runs.back() > 0 && samples != std::vector<Buffer>{payload_of(runs.back(), size)})
                --runs.back();
        }
        return runs;
    }
    Runs in_memory() { return versions(StorageKind::memory); }
    Runs on_disk() { return versions(StorageKind::disk); }

    static constexpr std::size_t size = 20'000;
    FaultyFileSystem files;
    StoreWorld world{files};
    GroupMeta meta = unkeyed_topic("rt/map", keep_last(1));
    GroupHandle group{0};
    std::uint8_t run{0};
};

}  // namespace

TEST_CASE_METHOD(CoveredMap,
                 "versions in memory are bounded, and give way to samples",
                 "[rescue]") {
    if (GENERATE(true, false)) {
        world.options.limits.total_bytes_memory = 5 * size;
    } else {
        files.set_capacity("mem", 8 * size);
    }
    restart(PowerCut::keep_everything);
    respawn(6);
    CHECK(in_memory() == Runs{5, 4});
    GroupMeta other = unkeyed_topic("other", keep_last(1));
    other.storage = StorageKind::memory;
    const GroupHandle handle = world.group(other);
    world.append(handle, writer_guid(99), 1, payload_of(0, 7 * size / 2));
    world.work();
    CHECK(world.committed(handle, writer_guid(99)) == 1);
    CHECK(in_memory().empty());
}

TEST_CASE("a kill while a version is saved in memory or moved loses none", "[rescue]") {
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(call);
        CoveredMap map;
        map.respawn(2);
        map.publish();
        const std::uint64_t end = map.files.calls() + call;
        map.files.power_off_at(end);
        map.succeed();
        map.move_to(StorageKind::disk);
        was_complete = map.files.calls() < end;
        map.restart(was_complete ? PowerCut::drop_unsynced : PowerCut::keep_everything);
        map.succeed();
        REQUIRE(map.in_memory().empty());
        REQUIRE(map.on_disk() == Runs{2, 1});
    }
}

TEST_CASE_METHOD(CoveredMap, "a version stays in memory until the disk has space", "[rescue]") {
    respawn(2);
    Limits small;
    small.total_bytes_disk = 3 * size / 2;
    world.reload(small);
    move_to(StorageKind::disk);
    CHECK(in_memory() == Runs{1});
    world.reload({});
    CHECK(on_disk() == Runs{1});
}

TEST_CASE_METHOD(CoveredMap, "versions in memory displace none on disk", "[rescue]") {
    move_to(StorageKind::disk);
    respawn(2);
    move_to(StorageKind::memory);
    respawn(5);
    CHECK(in_memory() == Runs{6, 5, 4});
    restart(PowerCut::drop_unsynced);
    CHECK(in_memory().empty());
    CHECK(on_disk() == Runs{1});
}

TEST_CASE_METHOD(CoveredMap, "a version in memory whose number is taken gets another", "[rescue]") {
    respawn(2);
    world.options.memory_directory = "elsewhere";
    meta.storage = StorageKind::disk;
    restart(PowerCut::keep_everything);
    respawn(2);
    world.options.memory_directory = "mem";
    restart(PowerCut::keep_everything);
    CHECK(on_disk() == Runs{1, 3});
}

}  // namespace memory_version_test
