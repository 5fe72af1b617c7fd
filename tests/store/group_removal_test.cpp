// A group that nobody needs goes, and its folder with it: all of it or nothing, whenever the power
// goes; and never one that has something to keep.
#include "store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace group_removal_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);

template <class Kind>
std::size_t count_of(const std::vector<Completion>& out) {
    return static_cast<std::size_t>(std::ranges::count_if(
        out, [](const Completion& one) { return std::holds_alternative<Kind>(one); }));
}

// A run begins with a sweep, from which on the store knows how time passes.
void start_clock(StoreWorld& world) {
    world.tell(Sweep{wall_at(1'800'000'001), MonoTime{std::chrono::seconds{1}}});
}

// The keys that the last sweep named.
std::vector<GroupKey> found_empty(StoreWorld& world) {
    world.out.clear();
    world.tell(Sweep{wall_at(1'800'000'100), MonoTime{std::chrono::seconds{100}}});
    for (const Completion& one : world.out) {
        if (const auto* empty = std::get_if<EmptyGroups>(&one)) return empty->keys;
    }
    return {};
}

GroupMeta passing_topic(const std::string& name) {
    GroupMeta meta = unkeyed_topic(name, keep_all());
    meta.contract.cleanup_delay = std::chrono::seconds{10};
    return meta;
}

}  // namespace

TEST_CASE("a group is empty when its samples have expired, and goes when it is told to") {
    for (const StorageKind storage : {StorageKind::disk, StorageKind::memory}) {
        CAPTURE(static_cast<int>(storage));
        FaultyFileSystem files;
        StoreWorld world(files);
        REQUIRE(world.open());
        start_clock(world);
        const auto before = files.files();
        GroupMeta meta = passing_topic("session");
        meta.storage = storage;
        const GroupHandle topic = world.group(meta);
        CHECK(found_empty(world) == std::vector{meta.key});  // nobody has written yet
        world.append(topic, w1, 1, payload_of(1));
        world.sync();
        CHECK(found_empty(world).empty());
        world.tell(WriterGone{topic, w1, wall_at(1'800'000'000)});
        // Its history expires with this sweep, and the group is reported when the files are gone.
        CHECK(found_empty(world) == std::vector{meta.key});

        world.tell(RemoveGroup{meta.key});
        CHECK(count_of<GroupKept>(world.out) == 0);
        CHECK(world.store->groups().empty());
        CHECK(files.files() == before);
        // Its handle is nobody's from now on.
        const GroupHandle other = world.group(passing_topic("another"));
        CHECK(other != topic);
        world.append(topic, w1, 2, payload_of(2));
        CHECK(world.kept(topic).empty());
        CHECK(world.kept(other).empty());
        world.append(other, w1, 2, payload_of(2));
        REQUIRE(world.reopen());
        CHECK(world.store->groups().size() == 1);
    }
}

TEST_CASE("a group to which something came in the last moment stays") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupMeta meta = passing_topic("session");
    const GroupHandle topic = world.group(meta);
    world.append(topic, w1, 1, payload_of(1));
    world.tell(RemoveGroup{meta.key});
    CHECK(count_of<GroupKept>(world.out) == 1);
    CHECK(world.kept(topic).size() == 1);
}

TEST_CASE("a group that is opened while it goes begins anew") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupMeta meta = passing_topic("session");
    const GroupHandle topic = world.group(meta);
    world.store->execute(RemoveGroup{meta.key}, world.out);
    const GroupHandle again = world.group(meta);
    REQUIRE(again != ~GroupHandle{0});
    CHECK(again != topic);
    world.append(again, w1, 1, payload_of(1));
    world.sync();
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    REQUIRE(world.open());
    CHECK(world.kept(world.opened("session").handle).size() == 1);
}

TEST_CASE("wherever the power goes while a group does, no sample comes back and nothing is left") {
    for (std::uint64_t call = 1;; ++call) {
        CAPTURE(call);
        FaultyFileSystem files;
        StoreWorld world(files);
        REQUIRE(world.open());
        const auto before = files.files();
        GroupMeta meta = passing_topic("session");
        meta.contract = keep_last(1);
        meta.contract.cleanup_delay = infinite_duration;
        const GroupHandle topic = world.group(meta);
        for (int number = 1; number <= 5; ++number)
            world.append(topic, w1, number, payload_of(number));
        world.sync();
        world.tell(WriterGone{topic, w1, wall_at(1'800'000'000)});
        world.tell(PurgeSamples{1, topic, {}, {}});
        REQUIRE(found_empty(world) == std::vector{meta.key});
        const std::uint64_t begun = files.calls();
        files.power_off_at(begun + call);
        world.tell(RemoveGroup{meta.key});
        const bool is_last = files.calls() < begun + call;
        world.drop();
        files.restart(PowerCut::mangle, call);
        REQUIRE(world.open());
        for (const OpenedGroup& group : world.store->groups())
            CHECK(world.kept(group.handle).empty());
        if (!world.store->groups().empty()) {
            REQUIRE(found_empty(world) == std::vector{meta.key});
            world.tell(RemoveGroup{meta.key});
        }
        CHECK(world.store->groups().empty());
        CHECK(files.files() == before);
        if (is_last) break;
        REQUIRE(call < 200);
    }
}

TEST_CASE("a group whose folder cannot be changed stays, and is in order when the disk is") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    start_clock(world);
    const GroupMeta meta = passing_topic("session");
    const GroupHandle passing = world.group(meta);
    world.append(passing, w1, 1, payload_of(1));
    world.sync();
    world.tell(WriterGone{passing, w1, wall_at(1'800'000'000)});
    std::ignore = found_empty(world);
    REQUIRE(found_empty(world) == std::vector{meta.key});
    files.fail_all(Call::sync_directory, EIO);
    world.tell(RemoveGroup{meta.key});
    CHECK(count_of<GroupKept>(world.out) == 1);
    files.fail_all(Call::sync_directory, {});
    CHECK(world.heal());
    const GroupHandle topic = world.group(meta);
    REQUIRE(topic != ~GroupHandle{0});
    world.append(topic, w1, 1, payload_of(1));
    world.sync();
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    REQUIRE(world.open());
    CHECK(world.kept(world.opened("session").handle).size() == 1);
}

}  // namespace group_removal_test
