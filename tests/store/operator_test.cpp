// What an operator asks of a store: purge and compact.
#include "store_world.hpp"

#include "store/repair/repair.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>

namespace operator_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);

// Number of samples taken out; fails the test when the store refused.
std::uint64_t purge(StoreWorld& world, const PurgeSamples& command) {
    world.store->execute(command, world.out);
    world.sync();
    for (auto at = world.out.rbegin(); at != world.out.rend(); ++at) {
        const auto* answer = std::get_if<SamplesPurged>(&*at);
        if (answer == nullptr || answer->ticket != command.ticket) continue;
        REQUIRE(answer->samples);
        return *answer->samples;
    }
    FAIL("not answered");
    return 0;
}

std::uint64_t compact(StoreWorld& world, GroupHandle group) {
    world.store->execute(CompactGroup{77, group}, world.out);
    for (auto at = world.out.rbegin(); at != world.out.rend(); ++at) {
        const auto* answer = std::get_if<CompactionBegun>(&*at);
        if (answer == nullptr) continue;
        REQUIRE(answer->logs);
        return *answer->logs;
    }
    FAIL("not answered");
    return 0;
}

std::vector<std::pair<Guid, std::int64_t>> names_of(const std::vector<Kept>& kept) {
    std::vector<std::pair<Guid, std::int64_t>> names;
    for (const Kept& one : kept)
        names.emplace_back(one.writer, one.number);
    return names;
}

}  // namespace

TEST_CASE("purge takes out what it names, for good, and asks no writer for it again") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.compaction_floor = 1U << 20U;
    REQUIRE(world.open());
    const auto scope = GENERATE(ContractScope::topic, ContractScope::writer);
    Contract contract = keep_last(100);
    contract.scope = scope;
    GroupHandle topic = world.group(keyed_topic("t", contract));
    for (int i = 1; i <= 6; ++i) {
        world.append(topic, w1, i, payload_of(i), key_of(static_cast<std::uint32_t>(i % 2)));
        world.append(topic, w2, i, payload_of(i), key_of(static_cast<std::uint32_t>(i % 2)));
    }
    world.sync();

    SECTION("one instance of one writer") {
        CHECK(purge(world, {5, topic, w1, key_of(1)}) == 3);
        CHECK(world.kept(topic).size() == 9);
    }
    SECTION("one instance") {
        CHECK(purge(world, {5, topic, {}, key_of(0)}) == 6);
        for (const Kept& one : world.kept(topic))
            CHECK(one.number % 2 == 1);
    }
    SECTION("one writer") {
        CHECK(purge(world, {5, topic, w2, {}}) == 6);
        for (const Kept& one : world.kept(topic))
            CHECK(one.writer == w1);
    }
    SECTION("everything") {
        CHECK(purge(world, {5, topic, {}, {}}) == 12);
        CHECK(world.kept(topic).empty());
    }
    SECTION("nothing: unknown writer, unknown instance") {
        CHECK(purge(world, {5, topic, writer_guid(9), {}}) == 0);
        CHECK(purge(world, {5, topic, {}, key_of(7)}) == 0);
        CHECK(world.kept(topic).size() == 12);
    }
    const auto expected = names_of(world.kept(topic));
    for (int i = 1; i <= 6; ++i)
        world.append(topic, w1, i, payload_of(i), key_of(static_cast<std::uint32_t>(i % 2)));
    CHECK(names_of(world.kept(topic)) == expected);

    // The power goes at once: it stays purged.
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    REQUIRE(world.open());
    topic = world.opened("t").handle;
    CHECK(names_of(world.kept(topic)) == expected);
    world.store->execute(Sweep{wall_at(1'800'000'001), {}}, world.out);
    world.sync();
    world.work();
    CHECK(names_of(world.kept(topic)) == expected);
}

TEST_CASE("what was purged with its topic does not come back from files set aside before") {
    const bool has_more = GENERATE(true, false);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    for (int i = 1; i <= 5; ++i)
        world.append(topic, w1, i, payload_of(i, 40));
    REQUIRE(world.close());
    const auto paths = files.files();
    const auto log = std::ranges::find_if(
        paths, [](const std::string& path) { return path.ends_with("-00000001.log"); });
    REQUIRE(log != paths.end());
    Buffer content = *files.content(*log);
    content.at(500) ^= 1U;
    files.put(*log, content);
    // An earlier one that was dealt with stays as it is.
    files.put(*log + ".corrupt.repaired", Buffer{1});

    REQUIRE(world.open());
    topic = world.opened("t").handle;
    if (has_more) world.append(topic, w2, 1, payload_of(99));
    world.sync();
    CHECK(world.store->status().groups[0].damaged_files == 1);
    CHECK(purge(world, {5, topic, w2, {}}) == (has_more ? 1U : 0U));
    CHECK(world.store->status().groups[0].damaged_files == 1);
    CHECK(purge(world, {6, topic, {}, {}}) == 0);
    CHECK(world.store->status().groups[0].damaged_files == 0);
    CHECK(files.content(*log + ".corrupt.repaired") == Buffer{1});
    CHECK(files.content(*log + ".corrupt.repaired-2") == content);
    REQUIRE(world.close());

    std::vector<Completion> out;
    const auto report = repair(files, {"disk", false}, out);
    REQUIRE(report);
    CHECK(report->files.empty());
    REQUIRE(world.open());
    CHECK(world.kept(world.opened("t").handle).empty());
}

TEST_CASE("purged bytes leave the disk although they are few") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(100)));
    for (int i = 1; i <= 20; ++i)
        world.append(topic, w1, i, payload_of(i, 1000));
    world.sync();
    const std::uint64_t before = world.store->status().disk_bytes;
    CHECK(purge(world, {5, topic, {}, {}}) == 20);
    world.store->execute(Sweep{wall_at(1'800'000'001), {}}, world.out);
    for (int rounds = 0; rounds < 5; ++rounds) {
        world.work();
        world.sync();
    }
    CHECK(world.store->status().disk_bytes + 20'000 <= before);
    CHECK(world.store->status().groups[0].compacting == 0);
}

TEST_CASE("what is purged while its log is rewritten leaves the disk too") {
    constexpr std::size_t size = 700'000;  // a slice copies two
    const int slices = GENERATE(1, 2, 3);
    CAPTURE(slices);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(keyed_topic("t", keep_all()));
    for (std::uint32_t i = 1; i <= 4; ++i)
        world.append(topic, w1, i, payload_of(i, size), key_of(i));
    world.sync();
    CHECK(purge(world, {5, topic, {}, key_of(4)}) == 1);
    for (int i = 0; i < slices && world.store->work_due(); ++i) {
        if (i > 0) world.sync();
        world.store->do_slice(world.out);
    }
    CHECK(purge(world, {6, topic, {}, key_of(1)}) == 1);
    world.work();
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{2, 3});
    CHECK(files.total_bytes() < 3 * size);
}

TEST_CASE("compact rewrites what a floor would have left, and changes nothing that is kept") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(5)));
    for (int i = 1; i <= 50; ++i)
        world.append(topic, w1, i, payload_of(i, 500));
    world.sync();
    world.work();
    const auto kept = world.kept(topic);
    REQUIRE(kept.size() == 5);
    CHECK(world.store->status().groups[0].dead_bytes > 20'000);
    CHECK(compact(world, topic) == 1);
    CHECK(world.store->status().groups[0].compacting == 1);
    for (int rounds = 0; rounds < 5; ++rounds) {
        world.work();
        world.sync();
    }
    CHECK(world.store->status().groups[0].compacting == 0);
    CHECK(world.store->status().groups[0].dead_bytes == 0);
    CHECK(world.kept(topic) == kept);
    CHECK(compact(world, topic) == 0);
    for (int i = 1; i <= 51; ++i)
        world.append(topic, w1, i, payload_of(i, 500));
    world.sync();
    REQUIRE(world.reopen());
    CHECK(world.kept(world.opened("t").handle).back().number == 51);
    CHECK(world.kept(world.opened("t").handle).size() == 5);
}

TEST_CASE("purge and compact of a group that is not there, or whose disk refuses, are refused") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(5)));
    world.append(topic, w1, 1, payload_of(1));
    world.sync();
    world.out.clear();
    world.store->execute(PurgeSamples{1, 99, {}, {}}, world.out);
    world.store->execute(CompactGroup{2, 99}, world.out);
    REQUIRE(world.out.size() == 2);
    CHECK(std::get<SamplesPurged>(world.out[0]).samples.error().code == Errc::not_found);
    CHECK(std::get<CompactionBegun>(world.out[1]).logs.error().code == Errc::not_found);

    files.fail_all(Call::sync, EIO);
    world.append(topic, w1, 2, payload_of(2));
    world.sync();
    REQUIRE(world.store->degraded());
    world.out.clear();
    world.store->execute(PurgeSamples{3, topic, {}, {}}, world.out);
    REQUIRE(world.out.size() == 1);
    CHECK(std::get<SamplesPurged>(world.out[0]).samples.error().code == Errc::unavailable);
    CHECK(world.kept(topic).size() == 2);
}

}  // namespace operator_test
