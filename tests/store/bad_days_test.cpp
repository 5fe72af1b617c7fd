// The store after trouble: unreadable files, a full disk, a wrong clock, a flipped bit.
#include "store_world.hpp"

#include "store/log/log_format.hpp"
#include "store/repair/repair.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>

namespace bad_days_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);
constexpr std::int64_t t0 = 1'800'000'000;
constexpr std::int64_t day = 86'400;
constexpr std::uint64_t kib = 1024;
using Numbers = std::vector<std::int64_t>;

struct Robot {
    void sweep(std::int64_t wall, std::int64_t uptime) {
        world.tell(Sweep{wall_at(wall), MonoTime{std::chrono::seconds{uptime}}});
        world.work();
    }

    void cut_power() {
        world.drop();
        files.restart(PowerCut::drop_unsynced);
        world.out.clear();
    }

    [[nodiscard]] std::string segment_of(const Guid& writer) const {
        const std::string name = log_name({writer, 1});
        for (const std::string& path : files.files()) {
            if (path.ends_with(name)) return path;
        }
        return {};
    }

    void flip(const std::string& path, std::size_t offset) {
        Buffer content = files.content(path).value();
        content.at(offset) ^= 1U;
        files.put(path, content);
    }

    // Returns the number of samples that went.
    Result<std::uint64_t> purge(const PurgeSamples& command) {
        world.out.clear();
        world.tell(command);
        world.work();
        for (const Completion& answer : world.out) {
            if (const auto* purged = std::get_if<SamplesPurged>(&answer)) return purged->samples;
        }
        return fail(Errc::internal, "no answer");
    }

    std::vector<Kept> kept(const std::string& topic = "t") {
        return world.kept(world.opened(topic).handle);
    }

    FaultyFileSystem files;
    StoreWorld world{files};
};

// 100 instances of w1 in a segment that the running store cannot read.
struct HiddenSegment : Robot {
    HiddenSegment() {
        REQUIRE(world.open());
        topic = world.group(meta);
        for (std::uint32_t i = 1; i <= 100; ++i)
            world.append(topic, w1, i, payload_of(i), key_of(i));
        if (GENERATE(false, true)) {
            // A checkpoint lists the samples.
            world.append(topic, writer_guid(9), 1, payload_of(1), key_of(900));
            REQUIRE(purge({1, topic, writer_guid(9), {}}) == 1U);
        }
        REQUIRE(world.close());
        path = segment_of(w1);
        const int reason = GENERATE(EACCES, EIO);
        files.make_unreadable(path, reason, reason == EIO);
        REQUIRE(world.open());
        topic = world.group(meta);
    }

    void cure() {
        REQUIRE(world.close());
        files.make_unreadable(path, 0, false);
        REQUIRE(world.open());
    }

    GroupMeta meta{keyed_topic("t", keep_last(1))};
    GroupHandle topic{0};
    std::string path;
};

// A KEEP_ALL topic has filled the disk down to the reserve, and more waits in memory.
struct FullDisk : Robot {
    static constexpr std::uint64_t reserve = 2048 * kib;

    FullDisk() {
        world.options.limits.reserve_disk = reserve;
        files.set_capacity("disk", 3 * reserve);
        REQUIRE(world.open(wall_at(t0)));
        Contract contract = keep_all();
        contract.max_age = std::chrono::hours{1};
        topic = world.group(unkeyed_topic("t", contract));
        sweep(t0, 100);
        while (!world.store->degraded())
            send();
        acknowledged = world.committed(topic, w1);
        for (int i = 0; i < 100; ++i)  // more than the reserve could take
            send();
        REQUIRE_FALSE(world.heal());
        REQUIRE(files.bytes_in("disk") > reserve);
    }

    void send() {
        ++sent;
        const Buffer payload = payload_of(sent, 32 * kib);
        world.append(topic, w1, sent, payload, {}, Lifecycle::data, wall_at(t0 + 10 * sent));
        world.sync();
    }

    GroupHandle topic{0};
    std::int64_t sent{0};
    std::int64_t acknowledged{0};
};

}  // namespace

TEST_CASE_METHOD(HiddenSegment, "a checkpoint does not take an unreadable segment for deleted") {
    world.append(topic, w2, 1, payload_of(1), key_of(500));
    REQUIRE(purge({1, topic, w2, {}}) == 1U);
    if (GENERATE(false, true)) REQUIRE(world.reopen());
    cure();
    CHECK(kept().size() == 100);
    CHECK(world.store->status().groups.at(0).damaged_files == 0);
}

TEST_CASE_METHOD(HiddenSegment, "a segment that is readable again brings back no replaced value") {
    world.append(topic, w2, 1, payload_of(1), key_of(7));
    world.append(topic, w2, 2, payload_of(2), key_of(500));
    REQUIRE(purge({1, topic, {}, key_of(500)}) == 1U);
    cure();
    REQUIRE(world.reopen());
    const std::vector<Kept> all = kept();
    CHECK(all.size() == 100);
    CHECK(std::ranges::count(all, 7, &Kept::number) == 0);
    CHECK(all.back().writer == w2);
}

TEST_CASE_METHOD(HiddenSegment, "a purge also applies to a segment that cannot be read") {
    const auto [command, left] = GENERATE_COPY(table<PurgeSamples, std::size_t>(
        {{{1, 0, {}, {}}, 0}, {{1, 0, w1, {}}, 0}, {{1, 0, {}, key_of(7)}, 99}}));
    REQUIRE(purge(command));
    cure();
    CHECK(kept().size() == left);
}

TEST_CASE_METHOD(FullDisk, "purge frees a disk that is full down to the reserve") {
    CHECK(purge({1, topic, {}, {}}) == static_cast<std::uint64_t>(sent));
    CHECK(files.bytes_in("disk") < 16 * kib);
    CHECK(world.heal());
    send();
    CHECK(world.committed(topic, w1) == sent);
    cut_power();
    REQUIRE(world.open());
    CHECK(numbers_of(kept()) == Numbers{sent});
}

TEST_CASE_METHOD(FullDisk, "max_age frees a disk that is full down to the reserve") {
    const std::uint64_t before = files.bytes_in("disk");
    const std::int64_t elapsed = 3600 + 10 * 60;  // the first 60 samples are too old
    sweep(t0 + elapsed, 100 + elapsed);
    CHECK(files.bytes_in("disk") < before - 50 * (32 * kib));
    cut_power();
    REQUIRE(world.open());
    const Numbers numbers = numbers_of(kept());
    CHECK(numbers.front() > 50);
    CHECK(numbers.front() <= 61);
    CHECK(numbers.back() == acknowledged);
    CHECK(std::ssize(numbers) == acknowledged - numbers.front() + 1);
    CHECK(world.opened("t").writers.at(0).last_safe.value == acknowledged);
}

TEST_CASE_METHOD(Robot, "compact frees a full disk, and keeps what unstored samples replace") {
    world.options.limits.reserve_disk = 1024 * kib;
    world.options.compaction_floor = 1024 * kib;
    files.set_capacity("disk", 2048 * kib);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(keyed_topic("t", keep_last(1)));
    std::int64_t sent = 0;
    const auto send = [&](std::int64_t instance) {
        ++sent;
        const KeyHash key = key_of(static_cast<std::uint32_t>(instance));
        world.append(topic, w1, sent, payload_of(sent, 8 * kib), key);
        world.sync();
    };
    for (int i = 0; i < 10; ++i)
        send(1);
    while (!world.store->degraded())
        send(sent);
    const std::int64_t acknowledged = world.committed(topic, w1);
    send(1);
    for (int i = 0; i < 200; ++i)
        send(sent);
    const std::uint64_t before = files.bytes_in("disk");
    world.tell(CompactGroup{1, topic});
    world.work();
    CHECK(files.bytes_in("disk") < before - 8 * (8 * kib));
    cut_power();
    REQUIRE(world.open());
    const Numbers numbers = numbers_of(kept());
    CHECK(numbers.front() == 10);
    CHECK(std::ssize(numbers) == acknowledged - 9);
}

TEST_CASE_METHOD(Robot, "two boots with a clock that is 30 days behind expire nothing early") {
    Contract contract = keep_all();
    (GENERATE(false, true) ? contract.max_age : contract.cleanup_delay) = std::chrono::days{7};
    constexpr std::int64_t behind = t0 - 30 * day;
    REQUIRE(world.open(wall_at(behind)));
    const GroupHandle topic = world.group(unkeyed_topic("t", contract));
    sweep(behind, 10);
    for (std::int64_t number = 1; number <= 5; ++number)
        world.append(topic, w1, number, payload_of(number), {}, {}, wall_at(behind + 5));
    sweep(t0 + 30, 40);
    world.tell(WriterGone{topic, w1, wall_at(t0 + 40)});
    cut_power();

    REQUIRE(world.open(wall_at(behind + 600)));
    sweep(behind + 600, 10);
    sweep(t0 + 630, 40);
    CHECK(kept().size() == 5);
    sweep(t0 + 7 * day, 7 * day - 590);
    CHECK(kept().size() == 5);
    sweep(t0 + 7 * day + 40, 7 * day - 550);
    CHECK(kept().empty());
}

TEST_CASE_METHOD(Robot, "a store starts on a full disk after a power cut with recent.log in use") {
    REQUIRE(world.open());
    const std::vector<std::string> topics{"a", "b", "c", "d", "e"};
    for (const std::string& topic : topics)
        world.group(unkeyed_topic(topic, keep_all()));
    const auto send = [&](std::int64_t number) {
        for (const std::string& topic : topics)
            world.append(world.opened(topic).handle, w1, number, payload_of(number));
        world.sync();
    };
    const auto check = [&](const Numbers& numbers) {
        for (const std::string& topic : topics)
            CHECK(numbers_of(kept(topic)) == numbers);
    };
    for (const std::int64_t number : {1, 2, 3})
        send(number);
    REQUIRE(files.content("disk/recent.log"));
    for (int start = 0; start < 2; ++start) {
        cut_power();
        files.set_capacity("disk", 0);
        REQUIRE(world.open());
        check({1, 2, 3});
    }
    send(4);
    files.set_capacity("disk", 1ULL << 40U);
    CHECK(world.heal());
    cut_power();
    REQUIRE(world.open());
    check({1, 2, 3, 4});
    CHECK(world.count(EventKind::CorruptLog) == 0);
    CHECK_FALSE(files.content("disk/recent.log"));
}

TEST_CASE_METHOD(Robot, "neither salvage nor repair keeps a retracted entity id") {
    const Record retracted{RecordKind::identity, {'D', 1, 3, 1, 0, 0}, {3, 1, 0, 0}};
    const Record displaced{
        RecordKind::identity, source_key(RecordType::displaced, writer_guid(1)), {1}};
    REQUIRE(world.open());
    for (const Record& record : {retracted, displaced})
        world.tell(SaveRecord{1, record.kind, record.key, record.value, true});
    world.drop();
    flip("disk/records.log", 0);
    REQUIRE(world.open());
    if (GENERATE(false, true)) {
        REQUIRE(world.close());
        REQUIRE(repair(files, {"disk"}, world.out).has_value());
        REQUIRE(world.open());
    }
    const std::vector<Record> records = world.store->records(RecordKind::identity);
    CHECK(std::ranges::count(records, displaced) == 1);
    CHECK(std::ranges::count(records, retracted) == 0);
}

TEST_CASE_METHOD(Robot, "a flipped bit in any record is damage, and costs no other publisher") {
    REQUIRE(world.open());
    for (const std::uint8_t node : Buffer{1, 2, 3})
        world.tell(SaveRecord{1,
                              RecordKind::identity,
                              source_key(RecordType::publisher, writer_guid(node)),
                              {node, node, node},
                              true});
    world.drop();
    const std::string path = "disk/records.log";
    const Buffer whole = files.content(path).value();
    const auto last = std::search_n(whole.begin(), whole.end(), 3, 3) - whole.begin();
    flip(path, GENERATE_COPY(as<std::size_t>{}, 0, file_header_size + 20, last));
    CHECK(verify(files, "disk").value().damaged == 1);

    REQUIRE(world.open());
    CHECK(world.count(EventKind::CorruptLog) == 1);
    CHECK(world.count(EventKind::TornTailTruncated) == 0);
    const auto is_publisher = [](const Record& record) { return record.key.at(0) == 'P'; };
    CHECK(std::ranges::count_if(world.store->records(RecordKind::identity), is_publisher) >= 2);
    REQUIRE(world.close());
    CHECK(verify(files, "disk").value().damaged == 1);
    CHECK_FALSE(repair(files, {"disk"}, world.out).value().remains());
    CHECK(verify(files, "disk").value().sound());
}

TEST_CASE_METHOD(Robot, "metadata that is restored from a segment evicts by no earlier contract") {
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(1)));
    world.append(topic, w1, 1, payload_of(1));
    world.sync();
    world.group(unkeyed_topic("t", keep_last(5)));
    if (GENERATE(false, true)) REQUIRE(world.reopen());
    for (const std::int64_t number : {2, 3, 4})
        world.append(topic, w1, number, payload_of(number));
    REQUIRE(world.close());
    const std::string segment = segment_of(w1);
    flip(segment.substr(0, segment.rfind('/')) + "/meta", file_header_size + 20);
    CHECK(verify(files, "disk").value().damaged == 1);
    REQUIRE(world.open());
    CHECK(numbers_of(kept()) == Numbers{1, 2, 3, 4});
}

}  // namespace bad_days_test
