// A topic's state leaves the store as a snapshot, and is replaced whole or not at all.
#include "upload.hpp"

#include "store/log/log_format.hpp"
#include "store/read/snapshot.hpp"
#include "store/store_reader.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>

namespace put_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

using Kind = PutOutcome::Kind;
using Payloads = std::vector<Buffer>;

Payloads payloads(std::int64_t first, std::int64_t count, std::size_t size = 24) {
    Payloads all;
    for (std::int64_t i = 0; i < count; ++i)
        all.push_back(payload_of(first + i, size));
    return all;
}

// Null for an empty topic.
std::shared_ptr<ContentStream> snapshot_of(StoreWorld& world) {
    world.store->execute(ReadContent{1, "t", nullptr}, world.out);
    const auto first = last_result<ContentRead>(world);
    REQUIRE(first);
    return first->snapshot;
}

Payloads content_of(StoreWorld& world) {
    world.store->check_invariants();
    const auto snapshot = snapshot_of(world);
    if (!snapshot) return {};
    SnapshotContent content(snapshot);
    return read_all(content).value();
}

Feed feed_of(StoreWorld& world) {
    world.store->execute(ListTopics{1}, world.out);
    return last_result<TopicsListed>(world).value();
}

GroupMeta in_partition(std::string name, StorageKind storage = StorageKind::disk) {
    GroupMeta meta = unkeyed_topic("t", keep_all());
    meta.key.partitions = {std::move(name)};
    meta.storage = storage;
    return meta;
}

bool has_put_files(const FaultyFileSystem& files) {
    return std::ranges::any_of(files.files(), [](const std::string& path) {
        return path.find("/put-") != std::string::npos;
    });
}

struct Fixture {
    Fixture() {
        world.options.segment_bytes = 4'096;
        REQUIRE(world.open());
    }
    GroupHandle record(const GroupMeta& meta, const Payloads& samples, std::uint8_t writer = 1) {
        const GroupHandle group = world.group(meta);
        world.append_row(group, writer_guid(writer), 1, samples);
        world.sync();
        return group;
    }
    // Also after a restart.
    void expect(const Payloads& samples) {
        CHECK(content_of(world) == samples);
        REQUIRE(world.reopen());
        CHECK(content_of(world) == samples);
        CHECK_FALSE(has_put_files(files));
        CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
    }

    FaultyFileSystem files;
    StoreWorld world{files};
    GroupMeta all = unkeyed_topic("t", keep_all());
};

// A put over three groups: one is emptied, one replaced, and one is new.
struct Crash : Fixture {
    explicit Crash(StorageKind third) : groups{in_partition("b"), in_partition("c", third)} {
        record(in_partition("a"), payloads(1, 2));
        record(in_partition("b"), payloads(3, 2), 2);
    }
    Result<Kind> put() { return Upload(world, 7, groups).add(after).commit(); }

    std::vector<GroupMeta> groups;
    Payloads before = payloads(1, 4);
    Payloads after = payloads(100, 8, 1'500);
};

}  // namespace

TEST_CASE_METHOD(Fixture, "a put replaces the samples of all groups, wherever its pieces end") {
    const std::size_t piece_size = GENERATE(7U, 1'000U, 1'000'000U);
    record(in_partition("a"), payloads(1, 3));
    record(in_partition("b"), payloads(4, 3), 2);
    const Payloads samples = payloads(100, 40, 301);
    CHECK(Upload(world, 7, {in_partition("b"), in_partition("c", StorageKind::memory)})
              .add(samples, piece_size)
              .commit() == Kind::stored);
    expect(samples);
    CHECK(Upload(world, 8, {}).commit() == Kind::stored);
    expect({});
    CHECK(feed_of(world).topics.empty());
}

TEST_CASE_METHOD(Fixture, "samples of every size come back from a store and from its reader") {
    Payloads samples;
    for (const std::size_t size : {4U, 131'071U, 131'073U, 5U, 262'090U, 262'145U, 2'500'003U, 9U})
        samples.push_back(payload_of(static_cast<std::int64_t>(size), size));
    world.options.segment_bytes = 64U << 20U;
    REQUIRE(world.reopen());
    CHECK(Upload(world, 7, {all}).add(samples, 1U << 20U).commit() == Kind::stored);
    expect(samples);
    const auto reader = StoreReader::open(files, "disk", "mem", {}, world.out);
    REQUIRE(reader);
    CHECK(read_all(*(*reader)->content("t")) == samples);
    CHECK(read_all(*(*reader)->content("other")) == Payloads{});
}

TEST_CASE_METHOD(Fixture, "a snapshot keeps its content while the topic is replaced") {
    const Payloads old = payloads(1, 6, 400'000);
    record(all, old);
    SnapshotContent content(snapshot_of(world));
    CHECK(Upload(world, 7, {all}).add(payloads(9, 1)).commit() == Kind::stored);
    CHECK(files.total_bytes() < 400'000);
    CHECK(content.description().revision.samples == 6);
    CHECK(read_all(content) == old);
}

TEST_CASE_METHOD(Fixture, "a snapshot hands out no damaged sample") {
    const std::size_t size = GENERATE(100U, 1'500'000U);
    record(all, payloads(1, 1, size));
    for (const std::string& path : files.files()) {
        if (!path.ends_with("00000001.log")) continue;
        const Buffer bytes = files.content(path).value();
        const Buffer payload = payload_of(1, size);
        const auto at = std::search(bytes.begin(), bytes.end(), payload.begin(), payload.end());
        const auto offset = static_cast<std::uint64_t>(at - bytes.begin());
        REQUIRE(files.open(path, OpenMode::read_write).value()->write(offset, Buffer{0xff}));
    }
    SnapshotContent content(snapshot_of(world));
    const auto sample = content.next();
    REQUIRE_FALSE(sample);
    CHECK(sample.error().code == Errc::corrupt);
}

TEST_CASE_METHOD(Fixture, "equal content changes nothing, and one other byte does") {
    Payloads samples = payloads(1, 5, 500'000);
    CHECK(Upload(world, 7, {all}).add(samples, 1U << 20U).commit() == Kind::stored);
    const Feed first = feed_of(world);
    CHECK(Upload(world, 8, {all}).add(samples, 1U << 20U).commit() == Kind::same);
    REQUIRE(world.reopen());
    CHECK(feed_of(world) == first);
    CHECK(first.store.size() == 32);
    samples.back().back() ^= 1U;
    CHECK(Upload(world, 9, {all}).add(samples, 1U << 20U).commit() == Kind::stored);
    CHECK(feed_of(world).topics.at(0).revision != first.topics.at(0).revision);
    CHECK(world.opened("t").writers.size() == 1);
    expect(samples);
}

TEST_CASE_METHOD(Fixture, "restore replaces what was put, and gives way to what was recorded") {
    CHECK(Upload(world, 7, {all}).add(payloads(1, 1)).commit() == Kind::stored);
    CHECK(Upload(world, 8, {all}, PutMode::restore).add(payloads(2, 1)).commit() == Kind::stored);
    CHECK_FALSE(feed_of(world).topics.at(0).has_local_writer);
    record(all, payloads(3, 1));
    CHECK(Upload(world, 9, {all}, PutMode::restore).add(payloads(9, 1)).commit() ==
          Kind::kept_local);
    expect(payloads(2, 2));
}

TEST_CASE_METHOD(Fixture, "the value of a live writer stays, and a put gets only other instances") {
    GroupMeta meta = keyed_topic("t", keep_last(1));
    meta.contract.scope = GENERATE(ContractScope::topic, ContractScope::node);
    const GroupHandle group = world.group(meta);
    world.append(group, writer_guid(1), 1, payload_of(50), key_of(0));
    world.append(group, writer_guid(2), 1, payload_of(51), key_of(5));
    CHECK(Upload(world, 7, {meta}).add(payloads(1, 1), 100, true).commit({writer_guid(1)}) ==
          Kind::kept_local);
    CHECK(content_of(world) == payloads(50, 2));
    CHECK(Upload(world, 8, {meta}).add(payloads(1, 2), 100, true).commit({writer_guid(1)}) ==
          Kind::stored);
    expect({payload_of(50), payload_of(2)});
}

TEST_CASE_METHOD(Fixture, "a value that is published during a put is not replaced by it") {
    const GroupMeta meta = unkeyed_topic("t", keep_last(1));
    const GroupHandle group = world.group(meta);
    Upload upload(world, 7, {meta});
    upload.add(payloads(1, 1));
    if (GENERATE(true, false)) {
        world.append(group, writer_guid(1), 1, payload_of(50));
        CHECK(upload.commit() == Kind::kept_local);
    } else {
        world.store->execute(CommitPut{1, 7}, world.out);
        SyncJob job = world.store->begin_sync(world.out);
        world.append(group, writer_guid(1), 1, payload_of(50));
        Store::run(job);
        world.store->end_sync(std::move(job), world.out);
        CHECK(last_result<PutAnswered>(world).value().has_changed);
    }
    expect(payloads(50, 1));
}

TEST_CASE_METHOD(Fixture, "a put waits for the removal of its purged topic, and makes it anew") {
    const GroupHandle group = record(all, payloads(1, 3));
    world.tell(WriterGone{group, writer_guid(1), wall_at(1'800'000'000)});
    world.tell(PurgeSamples{1, group, {}, {}});
    const bool is_removed_first = GENERATE(true, false);
    if (is_removed_first) {
        world.store->execute(RemoveGroup{all.key}, world.out);
        all.storage = StorageKind::memory;
    }
    Upload upload(world, 7, {all});
    upload.syncs = false;
    upload.add(payloads(100, 2));
    world.store->execute(RemoveGroup{all.key}, world.out);
    CHECK(upload.commit().value_or(Kind::same) == Kind::stored);
    CHECK(world.opened("t").meta.storage == all.storage);
    expect(payloads(100, 2));
}

TEST_CASE_METHOD(Fixture, "a put waits until its topic is loaded") {
    record(all, payloads(1, 3));
    world.options.load_later = true;
    REQUIRE(world.reopen());
    const PutMode mode = GENERATE(PutMode::replace, PutMode::restore);
    Upload upload(world, 7, {all}, mode);
    upload.add(payloads(100, 2));
    world.store->execute(CommitPut{1, 7}, world.out);
    world.sync();
    REQUIRE(world.store->work_due());
    world.work();
    const auto result = last_result<PutAnswered>(world);
    REQUIRE(result);
    CHECK(result->kind == (mode == PutMode::replace ? Kind::stored : Kind::kept_local));
    CHECK(content_of(world) == (mode == PutMode::replace ? payloads(100, 2) : payloads(1, 3)));
}

TEST_CASE_METHOD(Fixture, "KEEP_LAST keeps the newest samples of a put") {
    CHECK(Upload(world, 7, {unkeyed_topic("t", keep_last(2))}).add(payloads(1, 30, 999)).commit() ==
          Kind::stored);
    expect(payloads(29, 2, 999));
}

TEST_CASE_METHOD(Fixture, "a limit refuses a put by name, before any change") {
    const std::string limit = GENERATE("contract.max_samples",
                                       "limits.total_samples",
                                       "limits.total_bytes_disk",
                                       "limits.sample_size",
                                       "limits.retired_writers",
                                       "limits.reserve_disk");
    Limits limits;
    if (limit == "contract.max_samples") all.contract.max_samples = 5;
    if (limit == "limits.total_samples") limits.total_samples = 5;
    if (limit == "limits.total_bytes_disk") limits.total_bytes_disk = 2'000;
    if (limit == "limits.sample_size") limits.sample_size = 100;
    if (limit == "limits.retired_writers") limits.retired_writers = 0;
    record(all, payloads(1, 2));
    if (limit == "limits.reserve_disk") files.set_free_bytes(limits.reserve_disk + 1'000);
    world.reload(limits);
    world.tell(Sweep{wall_at(1'800'000'000)});
    const auto outcome = Upload(world, 7, {all}).add(payloads(10, 6, 500), 10'000).commit();
    REQUIRE_FALSE(outcome);
    CHECK_THAT(outcome.error().text(), Catch::Contains(limit));
    expect(payloads(1, 2));
}

TEST_CASE_METHOD(Fixture, "a put that is abandoned or ends amid a sample leaves no trace") {
    record(all, payloads(1, 2));
    Upload upload(world, 7, {all});
    upload.add(payloads(10, 20, 500));
    CHECK(has_put_files(files));
    if (GENERATE(true, false)) {
        world.tell(AbortPut{7});
    } else {
        world.tell(PutSamples{1, 7, Buffer{9, 0, 0}});
        CHECK(upload.commit().error().code == Errc::invalid_argument);
    }
    CHECK_FALSE(has_put_files(files));
    expect(payloads(1, 2));
}

TEST_CASE("a put is whole or absent after a power cut or a kill at any call") {
    const PowerCut cut =
        GENERATE(PowerCut::drop_unsynced, PowerCut::keep_everything, PowerCut::mangle);
    // Memory does not survive a power cut.
    const StorageKind third =
        cut == PowerCut::keep_everything ? StorageKind::memory : StorageKind::disk;
    std::set<Payloads> seen;
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(cut, call);
        Crash crash(third);
        const std::uint64_t end = crash.files.calls() + call;
        crash.files.power_off_at(end);
        const bool was_answered = crash.put() == Kind::stored;
        was_complete = crash.files.calls() < end;
        crash.world.drop();
        crash.files.restart(cut, call);
        crash.world.out.clear();
        REQUIRE(crash.world.open());
        const Payloads found = content_of(crash.world);
        REQUIRE((found == crash.after || (found == crash.before && !was_answered)));
        seen.insert(found);
        crash.expect(found);
    }
    CHECK(seen.size() == 2);
}

TEST_CASE("a put is whole or absent after an I/O error at any call") {
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(call);
        Crash crash(StorageKind::memory);
        const std::uint64_t failing = crash.files.calls() + call;
        crash.files.fail_at(failing, EIO);
        const bool was_answered = crash.put() == Kind::stored;
        was_complete = crash.files.calls() < failing;
        const bool is_lost = std::ranges::any_of(crash.world.out, [](const Completion& one) {
            return std::holds_alternative<StoreLost>(one);
        });
        crash.world.drop();
        crash.files.restart(PowerCut::keep_everything);
        REQUIRE(crash.world.open());
        const Payloads found = content_of(crash.world);
        if (was_answered) REQUIRE(found == crash.after);
        if (!was_answered) REQUIRE((found == crash.before || (is_lost && found == crash.after)));
    }
}

TEST_CASE_METHOD(Fixture,
                 "a protected group is marked in its files, and does not expire while withheld") {
    all.key.protection = {
        .authorities = Buffer(32, 7), .read_control = true, .payload = ProtectionKind::encrypt};
    all.contract.max_age = std::chrono::seconds{10};
    record(all, payloads(1, 2));
    REQUIRE(world.reopen());
    CHECK(world.opened("t").meta.key == all.key);
    CHECK(feed_of(world).topics.at(0).is_protected);
    std::size_t marked = 0;
    for (const std::string& path : files.files()) {
        FileHeader header;
        if (decode_file_header(files.content(path).value(), header) == HeaderVerdict::good)
            marked += header.incompatible_flags == protected_flag ? 1U : 0U;
    }
    CHECK(marked == 2);  // the segment and the metadata
    world.tell(WithholdGroup{all.key});
    world.tell(Sweep{wall_at(1'800'000'060)});
    CHECK(content_of(world) == payloads(1, 2));
    world.tell(WithholdGroup{all.key, false});
    world.tell(Sweep{wall_at(1'800'000'060)});
    CHECK(content_of(world).empty());
}

}  // namespace put_test
