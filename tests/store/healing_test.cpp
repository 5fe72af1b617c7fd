// A disk that refuses a call now and then: what was acknowledged stays, and what waits in memory
// finds its way to the disk, whatever goes on meanwhile.
#include "store_world.hpp"

#include "store/log/log_format.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>

namespace healing_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);

// Payloads for the numbers first to last.
std::vector<Buffer> row(std::int64_t first, std::int64_t last, std::size_t size = 300) {
    std::vector<Buffer> payloads;
    for (std::int64_t number = first; number <= last; ++number)
        payloads.push_back(payload_of(number, size));
    return payloads;
}

}  // namespace

TEST_CASE("a writer that begins while its topic is being healed is stored on the disk") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupMeta meta = unkeyed_topic("t", keep_all());
    GroupHandle topic = world.group(meta);
    world.append(topic, w1, 1, payload_of(1));
    world.sync();
    files.fail_at(files.calls() + 1, ENOSPC);
    world.append(topic, w1, 2, payload_of(2));
    REQUIRE(world.store->degraded());

    world.store->retry(world.out);
    SyncJob job = world.store->begin_sync(world.out);
    world.append(topic, w2, 1, payload_of(1));
    Store::run(job);
    world.store->end_sync(std::move(job), world.out);
    CHECK(world.count(EventKind::StoreRecovered) == 1);
    world.sync();
    CHECK(world.committed(topic, w1) == 2);
    CHECK(world.committed(topic, w2) == 1);
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    REQUIRE(world.open());
    CHECK(world.kept(world.group(meta)).size() == 3);
}

TEST_CASE("a store opens on a full disk, and goes on when there is room") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupMeta meta = unkeyed_topic("t", keep_all());
    GroupHandle topic = world.group(meta);
    world.append(topic, w1, 1, payload_of(1));
    world.sync();
    world.drop();
    files.restart(PowerCut::drop_unsynced);

    files.fail_all(Call::write, ENOSPC);
    REQUIRE(world.open());
    topic = world.group(meta);
    world.append(topic, w1, 2, payload_of(2));
    CHECK(world.kept(topic).size() == 2);
    CHECK(world.committed(topic, w1) == 1);

    files.fail_all(Call::write, {});
    CHECK(world.heal());
    CHECK(world.committed(topic, w1) == 2);
    REQUIRE(world.reopen());
    CHECK(world.kept(world.group(meta)).size() == 2);
}

TEST_CASE("a segment that begins amid a command says of no sample that it is known before it is") {
    for (std::uint64_t call = 1; call < 20; ++call) {
        INFO("killed at call " << call);
        FaultyFileSystem files;
        StoreWorld world(files);
        world.options.segment_bytes = 4096;
        REQUIRE(world.open());
        const GroupMeta meta = unkeyed_topic("t", keep_all());
        GroupHandle topic = world.group(meta);
        world.append_row(topic, w1, 1, row(1, 3));
        world.sync();
        files.power_off_at(files.calls() + call);
        world.append_row(topic, w1, 4, row(4, 20));
        world.drop();
        files.restart(PowerCut::keep_everything);
        REQUIRE(world.open());
        topic = world.group(meta);
        // The writer sends again what was not acknowledged.
        world.append_row(topic, w1, 4, row(4, 20));
        CHECK(world.kept(topic).size() == 20);
    }
}

TEST_CASE("what a slow disk has not taken yet is repeated once, not with every further sample") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.segment_bytes = 64U << 10U;
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    world.append(topic, w1, 1, payload_of(1));
    SyncJob slow = world.store->begin_sync(world.out);
    constexpr std::int64_t last = 200;
    for (std::int64_t number = 2; number <= last; ++number)
        world.append(topic, w1, number, payload_of(number, 1000));
    CHECK(world.store->status().use.uncommitted_bytes < 300'000);
    Store::run(slow);
    world.store->end_sync(std::move(slow), world.out);
    world.sync();
    CHECK(world.committed(topic, w1) == last);
    CHECK(world.store->status().use.uncommitted_bytes == 0);
    // Then a segment has its size again.
    for (std::int64_t number = last + 1; number <= last + 200; ++number) {
        world.append(topic, w1, number, payload_of(number, 1000));
        world.sync();
    }
    CHECK(std::ranges::count_if(files.files(), [](const std::string& path) {
              return path.find("-0000000") != std::string::npos;
          }) >= 5);
    REQUIRE(world.reopen());
    CHECK(world.kept(world.opened("t").handle).size() == last + 200);
}

TEST_CASE("what waited in memory comes to the disk with all that its segment says is known") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.segment_bytes = 4096;
    REQUIRE(world.open());
    const GroupMeta meta = unkeyed_topic("t", keep_all());
    GroupHandle topic = world.group(meta);
    world.append_row(topic, w1, 1, row(1, 3));
    world.sync();
    const auto segment = [&](std::string_view number) {
        const auto all = files.files();
        const auto found = std::ranges::find_if(
            all, [&](const std::string& path) { return path.ends_with(number); });
        return found == all.end() ? std::string() : *found;
    };
    std::int64_t last = 3;
    const auto send = [&] {
        ++last;
        world.append(topic, w1, last, payload_of(last, 300));
    };
    // The first segment is full, the next one cannot be made.
    while (files.content(segment("-00000001.log"))->size() < 4096)
        send();
    files.fail_at(files.calls() + 1, ENOSPC);
    send();
    REQUIRE(world.store->degraded());
    world.store->retry(world.out);
    const SyncJob job = world.store->begin_sync(world.out);
    // Of what is not synced the power cut leaves the new segment alone.
    const std::string path = segment("-00000002.log") + segment("-00000003.log");
    const Buffer content = files.content(path).value();
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    files.put(path, content);
    REQUIRE(world.open());
    topic = world.group(meta);
    world.append_row(topic, w1, 1, row(1, last));
    CHECK(world.kept(topic).size() == static_cast<std::size_t>(last));
}

TEST_CASE("a new log has its name on the disk before a younger one speaks about its samples") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.segment_bytes = 4096;
    REQUIRE(world.open());
    const GroupMeta meta = unkeyed_topic("t", keep_all());
    GroupHandle topic = world.group(meta);
    world.append(topic, w1, 1, payload_of(1));
    world.sync();
    world.append_row(topic, w2, 1, row(1, 15));
    // The topic is degraded when the new log is synced.
    files.fail_at(files.calls() + 1, ENOSPC);
    world.append(topic, w1, 2, payload_of(2));
    REQUIRE(world.store->degraded());
    world.run_job();
    world.append(topic, w2, 16, payload_of(16));
    world.store->retry(world.out);
    const SyncJob job = world.store->begin_sync(world.out);
    const std::string youngest = [&] {
        auto all = files.files();
        std::erase_if(all, [](const std::string& path) { return !path.ends_with(".log"); });
        std::erase(all, "disk/records.log");
        return all.back();
    }();
    const Buffer content = files.content(youngest).value();
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    files.put(youngest, content);
    REQUIRE(world.open());
    topic = world.group(meta);
    world.append_row(topic, w2, 1, row(1, 15));
    CHECK(std::ranges::count(world.kept(topic), w2, &Kept::writer) == 16);
}

TEST_CASE("what a job has made safe stays on the disk when a later write fails") {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        INFO("seed " << seed);
        FaultyFileSystem files;
        StoreWorld world(files);
        world.options.compaction_floor = 300;
        REQUIRE(world.open());
        const GroupMeta meta = unkeyed_topic("t", keep_last(2));
        const GroupHandle topic = world.group(meta);
        for (std::int64_t number = 1; number <= 8; ++number) {
            world.append(topic, w1, number, payload_of(number, 300));
            world.sync();
        }
        const auto compact = [&] {
            while (world.store->work_due())
                world.store->do_slice(world.out);
        };
        compact();
        // The second segment replaces what the first one has; the job removes that.
        world.append_row(topic, w1, 9, row(9, 10));
        world.store->execute(Sweep{wall_at(1'800'000'001), {}}, world.out);
        compact();
        SyncJob job = world.store->begin_sync(world.out);
        Store::run(job);
        files.fail_at(files.calls() + 1, ENOSPC);
        world.append(topic, w1, 11, payload_of(11, 300));
        world.store->end_sync(std::move(job), world.out);
        world.store->retry(world.out);
        job = world.store->begin_sync(world.out);
        world.drop();
        files.restart(PowerCut::mangle, seed);
        REQUIRE(world.open());
        CHECK(world.kept(world.group(meta)).size() == 2);
    }
}

TEST_CASE("a log that is rewritten when its sync fails serves its newest samples") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.compaction_floor = 300;
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(5)));
    world.append_row(topic, w1, 1, row(1, 10));
    world.sync();
    world.append_row(topic, w1, 11, row(11, 13));
    SyncJob job = world.store->begin_sync(world.out);
    world.store->execute(CompactGroup{1, topic}, world.out);
    while (world.store->work_due())
        world.store->do_slice(world.out);
    files.fail_at(files.calls() + 1, EIO);
    Store::run(job);
    world.store->end_sync(std::move(job), world.out);
    REQUIRE(world.store->degraded());
    CHECK(world.heal());
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{9, 10, 11, 12, 13});
    CHECK(world.count(EventKind::ReplayWriteFailed) == 0);
}

TEST_CASE(
    "more open logs than there may be: a sync that failed is not taken for one that did not") {
    constexpr std::size_t topics = 7;
    for (std::uint64_t call = 1; call <= topics; ++call) {
        INFO("sync " << call << " fails");
        FaultyFileSystem files;
        StoreWorld world(files);
        world.options.limits.open_files = 8;
        world.options.logs_to_back_up = 1000;
        REQUIRE(world.open());
        const auto find = [&] {
            std::vector<GroupHandle> found;
            for (std::size_t i = 0; i < topics; ++i)
                found.push_back(world.group(unkeyed_topic("t" + std::to_string(i), keep_all())));
            return found;
        };
        std::vector<GroupHandle> handles = find();
        const auto send = [&](const Guid& writer) {
            for (const GroupHandle handle : handles)
                world.append(handle, writer, 1, payload_of(1));
        };
        send(w1);
        SyncJob job = world.store->begin_sync(world.out);
        files.fail_at(files.calls() + call, EIO);
        Store::run(job);
        send(w2);
        world.store->end_sync(std::move(job), world.out);
        CHECK(world.heal());
        for (const GroupHandle handle : handles)
            CHECK(world.committed(handle, w1) == 1);
        world.drop();
        files.restart(PowerCut::drop_unsynced);
        REQUIRE(world.open());
        handles = find();
        for (const GroupHandle handle : handles)
            CHECK(world.kept(handle).size() == 2);
    }
}

TEST_CASE("segments of one writer are merged in arrival order, whichever has the older samples") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.segment_bytes = 4096;
    REQUIRE(world.open());
    const GroupMeta meta = unkeyed_topic("t", keep_all());
    GroupHandle topic = world.group(meta);
    std::vector<std::string> segments;
    for (std::int64_t number = 1; segments.size() < 3; ++number) {
        world.append(topic, w1, number, payload_of(number, 300));
        world.sync();
        segments = files.files();
        std::erase_if(segments, [](const std::string& path) {
            return path.find("-0000000") == std::string::npos;
        });
    }
    const auto before = world.kept(topic);
    REQUIRE(world.close());
    // The first two change places.
    Buffer first = files.content(segments[0]).value();
    Buffer second = files.content(segments[1]).value();
    const auto renumber = [](Buffer& log, std::uint32_t segment) {
        FileHeader header;
        REQUIRE(decode_file_header(log, header) == HeaderVerdict::good);
        header.segment = segment;
        Buffer front;
        encode_file_header(header, front);
        std::ranges::copy(front, log.begin());
    };
    renumber(first, 2);
    renumber(second, 1);
    files.put(segments[0], second);
    files.put(segments[1], first);
    REQUIRE(world.open());
    CHECK(world.kept(world.group(meta)) == before);
}

}  // namespace healing_test
