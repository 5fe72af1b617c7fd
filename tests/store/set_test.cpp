// Coherent sets in the store: all of a set or nothing, whatever refuses, cuts or damages it.
#include "store_world.hpp"

#include "store/log/layout.hpp"
#include "store/log/log_format.hpp"
#include "store/repair/repair.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>

namespace set_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

using Member = StoreWorld::Member;
const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);

std::vector<Member> members(std::size_t count, std::size_t size = 24) {
    std::vector<Member> made;
    for (std::size_t i = 0; i < count; ++i)
        made.push_back({payload_of(100 + static_cast<std::int64_t>(i), size)});
    return made;
}

std::string numbers(const std::vector<Kept>& kept) {
    std::string text;
    for (const Kept& one : kept)
        text += (text.empty() ? "" : " ") + std::to_string(one.number);
    return text;
}

// The numbers of the sets that what is kept says it is of; 0 for none.
std::string sets_of(StoreWorld& world, GroupHandle group) {
    ReadSamples command;
    command.group = group;
    for (const Kept& one : world.kept(group))
        command.arrivals.push_back(one.arrival);
    world.out.clear();
    world.store->execute(std::move(command), world.out);
    std::string text;
    for (const Completion& item : world.out) {
        const auto* read = std::get_if<SamplesRead>(&item);
        if (read == nullptr) continue;
        for (const ReadSample& sample : read->samples)
            text += (text.empty() ? "" : " ") +
                    std::to_string(sample.meta.coherent_set.value_or(SequenceNumber{0}).value);
    }
    return text;
}

std::string log_of(const FaultyFileSystem& files, const Guid& writer) {
    for (const std::string& path : files.files()) {
        if (path.ends_with(log_name({writer, 1}))) return path;
    }
    return {};
}

// 1, 2, then the set 3 4 5, then 6, then the set 7 8.
const std::string whole = "1 2 3 4 5 6 7 8";
const std::set<std::string> beginnings{"", "1", "1 2", "1 2 3 4 5", "1 2 3 4 5 6", whole};

void prepare(FaultyFileSystem& files, bool clean) {
    StoreWorld world(files);
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    world.append(topic, w1, 1, payload_of(1));
    world.append(topic, w1, 2, payload_of(2));
    world.append_set(topic, w1, 3, members(3));
    world.append(topic, w1, 6, payload_of(6));
    world.append_set(topic, w1, 7, members(2));
    world.sync();
    if (clean) REQUIRE(world.close());
    world.drop();
    files.restart(PowerCut::keep_everything);
}

}  // namespace

TEST_CASE("a set is kept as such, over restarts and beside samples of others") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    world.append(topic, w2, 1, payload_of(1));
    world.append_set(topic, w1, 4, members(3));
    world.append(topic, w2, 2, payload_of(2));
    world.append_set(topic, w1, 8, members(1));
    world.sync();
    CHECK(world.committed(topic, w1) == 8);
    for (int round = 0; round < 2; ++round) {
        const auto kept = world.kept(topic);
        CHECK(numbers(kept) == "1 4 5 6 2 8");
        CHECK(sets_of(world, topic) == "0 4 4 4 0 8");
        CHECK(kept[3].arrival == kept[1].arrival + 2);
        REQUIRE(world.reopen());
        topic = world.opened("t").handle;
    }
    const auto report = verify(files, "disk");
    REQUIRE(report.has_value());
    CHECK(report->damaged == 0);
    CHECK(report->torn == 0);
    CHECK(report->samples == 6);
}

TEST_CASE("a log cut at any length holds no half of a set, and takes the next one") {
    FaultyFileSystem original;
    prepare(original, false);
    const std::string log = log_of(original, w1);
    const Buffer content = *original.content(log);
    std::set<std::string> seen;
    for (std::size_t length = 0; length <= content.size(); ++length) {
        CAPTURE(length);
        FaultyFileSystem files;
        prepare(files, false);
        files.put(log, Buffer(content.begin(), content.begin() + std::ptrdiff_t(length)));
        StoreWorld world(files);
        REQUIRE(world.open());
        GroupHandle topic = world.opened("t").handle;
        const std::string kept = numbers(world.kept(topic));
        REQUIRE(beginnings.contains(kept));
        seen.insert(kept);
        CHECK(world.count(EventKind::CorruptLog) == 0);
        world.append_set(topic, w1, 20, members(2));
        REQUIRE(world.reopen());
        topic = world.opened("t").handle;
        CHECK(numbers(world.kept(topic)) == kept + (kept.empty() ? "20 21" : " 20 21"));
    }
    CHECK(seen == beginnings);
}

TEST_CASE("whichever bit of a log is damaged, no half of a set is served") {
    for (const bool clean : {false, true}) {
        FaultyFileSystem original;
        prepare(original, clean);
        const std::string log = log_of(original, w1);
        const Buffer content = *original.content(log);
        std::map<std::string, Buffer> all;
        for (const std::string& path : original.files())
            all[path] = *original.content(path);
        for (std::size_t at = file_header_size; at < content.size(); ++at) {
            FaultyFileSystem files;
            std::ignore = files.make_directory("disk");
            for (const auto& [path, bytes] : all) {
                std::ignore = files.make_directory(path.substr(0, path.find_last_of('/')));
                files.put(path, bytes);
            }
            Buffer damaged = content;
            damaged[at] ^= static_cast<std::uint8_t>(1U << at % 8);
            files.put(log, damaged);
            StoreWorld world(files);
            CAPTURE(clean, at);
            if (!world.open()) continue;  // a bit of a kind: taken for a newer version
            const GroupHandle topic = world.opened("t").handle;
            const std::string kept =
                topic == ~GroupHandle{0} ? std::string() : numbers(world.kept(topic));
            REQUIRE(beginnings.contains(kept));
        }
    }
}

TEST_CASE("after a set with a damaged sample, repair brings back everything but the set") {
    for (const std::int64_t number : {3, 4, 5}) {
        FaultyFileSystem files;
        prepare(files, true);
        const std::string log = log_of(files, w1);
        Buffer content = *files.content(log);
        // Payloads of a set differ in what payload_of() makes of their place in it.
        const Buffer payload = payload_of(97 + number);
        const auto found =
            std::search(content.begin(), content.end(), payload.begin(), payload.end());
        REQUIRE(found != content.end());
        *(found + 10) ^= 0x40;
        files.put(log, content);
        const auto serve = [&] {
            StoreWorld world(files);
            REQUIRE(world.open());
            return numbers(world.kept(world.opened("t").handle));
        };
        CAPTURE(number);
        CHECK(serve().empty());
        files.restart(PowerCut::keep_everything);
        std::vector<Completion> out;
        const auto report = repair(files, {"disk", false, {}}, out);
        REQUIRE(report.has_value());
        CHECK(serve() == "1 2 6 7 8");
    }
}

TEST_CASE("what retention leaves of a set remains, over compaction and restarts") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.compaction_floor = 100;
    REQUIRE(world.open());
    GroupHandle topic = world.group(keyed_topic("t", keep_last(1)));
    const Buffer large = payload_of(1, 300);
    world.append_set(topic, w1, 1, {{large, key_of(1)}, {large, key_of(2)}, {large, key_of(3)}});
    world.append_set(topic, w1, 4, {{large, key_of(4)}, {large, key_of(4)}, {large, key_of(5)}});
    CHECK(numbers(world.kept(topic)) == "1 2 3 5 6");
    // The last of the first set goes, then its first; the middle of the second was never there.
    for (std::int64_t i = 0; i < 6; ++i)
        world.append(topic, w2, i + 1, large, key_of(3));
    world.append(topic, w2, 7, large, key_of(1));
    CHECK(numbers(world.kept(topic)) == "2 5 6 6 7");
    world.tell(CompactGroup{1, topic});
    world.work();
    CHECK(world.store->status().compactions > 0);
    for (int round = 0; round < 2; ++round) {
        CHECK(numbers(world.kept(topic)) == "2 5 6 6 7");
        CHECK(sets_of(world, topic) == "1 4 4 0 0");
        REQUIRE(world.reopen());
        topic = world.opened("t").handle;
    }
}

TEST_CASE("KEEP_ALL refuses a set as a whole when not all of it has room") {
    struct Case {
        std::string limit;
        Contract contract;
        std::vector<Member> refused;
    };
    Contract instances = keep_all();
    instances.max_instances = 3;
    Contract per_instance = keep_all();
    per_instance.max_samples_per_instance = 2;
    Contract bytes = keep_all();
    bytes.max_bytes = 100;
    const Buffer some = payload_of(1, 30);
    const std::vector<Case> cases{
        {"max_samples", keep_all(4), {{some, key_of(1)}, {some, key_of(2)}, {some, key_of(1)}}},
        {"max_instances", instances, {{some, key_of(2)}, {some, key_of(3)}, {some, key_of(4)}}},
        {"max_samples_per_instance", per_instance, {{some, key_of(3)}, {some, key_of(1)}}},
        {"max_bytes", bytes, {{some, key_of(1)}, {some, key_of(2)}}},
        {"limits.sample_size", keep_all(), {{some, key_of(1)}, {payload_of(1, 3'000), key_of(2)}}},
    };
    for (const Case& one : cases) {
        CAPTURE(one.limit);
        FaultyFileSystem files;
        StoreWorld world(files);
        world.options.limits.sample_size = 2'048;
        REQUIRE(world.open());
        const GroupHandle topic = world.group(keyed_topic("t", one.contract));
        world.append_set(topic, w1, 1, {{some, key_of(1)}, {some, key_of(1)}});
        world.out.clear();
        world.append_set(topic, w1, 3, one.refused);
        world.sync();
        CHECK(numbers(world.kept(topic)) == "1 2");
        REQUIRE(world.count(EventKind::SampleRejected) == 1);
        const Event& event = *world.find(EventKind::SampleRejected);
        CHECK(StoreWorld::field(event, "limit") == one.limit);
        CHECK(StoreWorld::field(event, "count") == std::to_string(one.refused.size()));
        // It was decided upon: acknowledged, and not asked for again.
        CHECK(world.committed(topic, w1) == 2 + std::ssize(one.refused));
        world.append_set(
            topic, w1, 10, {{payload_of(1, 8), key_of(2)}, {payload_of(1, 8), key_of(3)}});
        CHECK(numbers(world.kept(topic)) == "1 2 10 11");
    }
}

TEST_CASE("the limits over all topics refuse a set as a whole") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.total_samples = 4;
    REQUIRE(world.open());
    GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    world.append_set(topic, w1, 1, members(3));
    world.append_set(topic, w1, 4, members(2));
    CHECK(numbers(world.kept(topic)) == "1 2 3");
    // It comes again when there is room.
    REQUIRE(world.room_for(w1) != nullptr);
    CHECK(world.room_for(w1)->limit == "limits.total_samples");
    CHECK(world.room_for(w1)->from == SequenceNumber{4});
    world.sync();
    CHECK(world.committed(topic, w1) == 3);
    Limits more = world.options.limits;
    more.total_samples = 5;
    world.reload(more);
    CHECK(world.room_for(w1)->is_there);
    world.begin_again(topic, w1);
    world.append_set(topic, w1, 4, members(2));
    CHECK(numbers(world.kept(topic)) == "1 2 3 4 5");

    FaultyFileSystem others;
    StoreWorld small(others);
    small.options.limits.total_bytes_disk = 4'000;
    REQUIRE(small.open());
    topic = small.group(unkeyed_topic("t", keep_all()));
    small.append_set(topic, w1, 1, members(2, 1'000));
    small.append_set(topic, w1, 3, members(3, 700));
    small.append(topic, w2, 6, payload_of(1, 700));
    CHECK(numbers(small.kept(topic)) == "1 2 6");
}

TEST_CASE("of a set that comes again nothing is stored twice, and what is missing is added") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open());
    GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
    world.append_set(topic, w1, 1, members(3));
    world.append_set(topic, w1, 1, members(3));
    CHECK(numbers(world.kept(topic)) == "1 2 3");
    world.append(topic, w1, 5, payload_of(5));
    world.append_set(topic, w1, 4, members(3));
    CHECK(numbers(world.kept(topic)) == "1 2 3 5 4 6");
    REQUIRE(world.reopen());
    CHECK(numbers(world.kept(world.opened("t").handle)) == "1 2 3 5 4 6");
}

TEST_CASE("a set that the disk did not take is written again as a whole") {
    // Every call in turn fails once; then the power goes.
    bool failed = true;
    for (std::uint64_t failing = 1; failed; ++failing) {
        for (const PowerCut cut : {PowerCut::drop_unsynced, PowerCut::mangle}) {
            CAPTURE(failing);
            FaultyFileSystem files;
            StoreWorld world(files);
            REQUIRE(world.open());
            const GroupHandle topic = world.group(unkeyed_topic("t", keep_all()));
            world.append_set(topic, w1, 1, members(3));
            world.sync();
            const std::uint64_t call = files.calls() + failing;
            files.fail_at(call, EIO);
            world.append_set(topic, w1, 4, members(2));
            world.append(topic, w1, 6, payload_of(6));
            world.append_set(topic, w1, 7, members(3));
            world.sync();
            failed = files.calls() >= call;
            if (!failed) break;
            CHECK(world.heal());
            CHECK(numbers(world.kept(topic)) == "1 2 3 4 5 6 7 8 9");
            CHECK(world.committed(topic, w1) == 9);
            world.append_set(topic, w1, 10, members(2));
            world.drop();
            files.restart(cut, failing);
            REQUIRE(world.open());
            const std::string kept = numbers(world.kept(world.opened("t").handle));
            const std::set<std::string> possible{"1 2 3 4 5 6 7 8 9", "1 2 3 4 5 6 7 8 9 10 11"};
            CAPTURE(kept);
            CHECK(possible.contains(kept));
        }
    }
}

}  // namespace set_test
