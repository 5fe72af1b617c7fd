// A state that another source replaces becomes a version.
#include "upload.hpp"

#include "store/read/snapshot.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <cerrno>
#include <random>

namespace version_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

using Action = AskVersions::Action;
using Values = std::vector<int>;

// The topic keeps one value, which is a number from 1 to 999.
struct MapStore {
    explicit MapStore(Duration interval = {}, const std::string& topic = "t")
        : meta(unkeyed_topic(topic, keep_last(1))), flush(interval) {
        world.options.segment_bytes = 4'096;
        world.options.versions = 3;
        REQUIRE(world.open());
        open_group();
    }
    void open_group() {
        world.store->execute(OpenGroup{1, meta, flush, limit}, world.out);
        world.work();
        group = world.opened(meta.key.topic).handle;
    }
    void restart(PowerCut cut, std::uint64_t seed = 1) {
        world.drop();
        files.restart(cut, seed);
        world.out.clear();
        REQUIRE(world.open(now));
        open_group();
    }

    [[nodiscard]] Buffer payload(int value) const { return payload_of(value, size); }
    void update(int value) {
        world.append(
            group, writer_guid(writer), ++number, payload(value), {}, Lifecycle::data, now);
        world.work();
    }
    void publish_anew(int value) {
        ++writer;
        number = 0;
        update(value);
    }
    bool put(int value) {
        return Upload(world, ++puts, {meta}).add({payload(value)}).commit().has_value();
    }

    Result<TopicHistory> ask(Action action = Action::list, std::uint64_t version = 0) {
        world.store->execute(AskVersions{1, meta.key.topic, action, version}, world.out);
        world.work();
        return last_result<VersionsAnswered>(world);
    }
    FeedPins pins() {
        world.store->execute(ListTopics{1}, world.out);
        return last_result<TopicsListed>(world).value().pins;
    }
    // The description announces one sample.
    Result<PutOutcome::Kind> put_pin(const std::vector<Buffer>& samples) {
        return Upload(world, ++puts, {meta}, PutMode::pin, {1, 1}, size).add(samples).commit();
    }
    // 0 if the topic is empty, and -1 if the content is not one value.
    int value_of(std::uint64_t version) {
        world.store->execute(ReadContent{1, meta.key.topic, nullptr, version}, world.out);
        const auto first = last_result<ContentRead>(world);
        REQUIRE(first);
        if (!first->snapshot) return 0;
        SnapshotContent content(first->snapshot);
        const auto samples = read_all(content).value();
        for (int value = 1; value < 1'000 && samples.size() == 1; ++value) {
            if (samples.front() == payload(value)) return value;
        }
        return -1;
    }
    // The current value, then those of the versions, newest first.
    Values values() {
        world.store->check_invariants();
        const TopicHistory history = ask().value();
        Values all{value_of(0)};
        for (const TopicVersion& version : history.versions)
            all.push_back(value_of(version.number));
        return all;
    }
    // The same without damaged versions.
    Values intact_values() {
        const TopicHistory history = ask().value();
        Values all{value_of(0)};
        for (const TopicVersion& version : history.versions) {
            if (!version.is_damaged) all.push_back(value_of(version.number));
        }
        return all;
    }
    // From here on the disk has so many free bytes, less what the store adds.
    void leave_free(std::uint64_t bytes) {
        files.set_capacity("disk", files.bytes_in("disk") + bytes);
        world.tell(Sweep{now});
    }
    void flip_bit(const std::string& path, std::size_t at) {
        const Buffer flipped{static_cast<std::uint8_t>(files.content(path).value().at(at) ^ 4U)};
        REQUIRE(files.open(path, OpenMode::read_write).value()->write(at, flipped));
    }
    // Does nothing if the file lacks the value.
    void damage_value(const std::string& path, int value) {
        const Buffer content = files.content(path).value();
        const Buffer wanted = payload(value);
        const auto found =
            std::search(content.begin(), content.end(), wanted.begin(), wanted.end());
        if (found != content.end())
            flip_bit(path, static_cast<std::size_t>(found - content.begin()) + wanted.size() - 1);
    }
    [[nodiscard]] std::vector<std::string> version_files() const {
        std::vector<std::string> paths = files.files();
        std::erase_if(paths, [](const std::string& path) {
            return path.find("/versions/") == std::string::npos;
        });
        return paths;
    }

    FaultyFileSystem files;
    StoreWorld world{files};
    GroupMeta meta;
    Duration flush;
    std::uint64_t limit{3};
    std::size_t size{600};
    GroupHandle group{0};
    std::uint8_t writer{0};
    std::int64_t number{0};
    std::uint64_t puts{0};
    WallTime now{wall_at(1'800'000'000)};
};

struct Plain : MapStore {};

}  // namespace

TEST_CASE("the versions are the last states that other sources have replaced") {
    const unsigned seed = GENERATE(range(1U, 21U));
    CAPTURE(seed);
    std::mt19937 random(seed);
    MapStore map(seed % 2 == 0 ? Duration{} : std::chrono::seconds{10});
    map.limit = seed % 5;
    map.open_group();
    map.publish_anew(1);
    Values expected{1};
    bool has_writer = true;
    for (int value = 2; value < 50; ++value) {
        const auto step = random() % 7;
        CAPTURE(value, step);
        if (step == 0 || step == 1) {
            has_writer = step == 0;
            has_writer ? map.publish_anew(value) : static_cast<void>(map.put(value));
            expected.insert(expected.begin(), value);
            expected.resize(std::min<std::size_t>(expected.size(), 1 + map.limit));
        } else if (step == 2) {
            map.publish_anew(expected.front());
            has_writer = true;
        } else if (step == 3) {
            map.restart(PowerCut::keep_everything);
        } else if (has_writer) {
            map.update(expected.front() = value);
        }
        REQUIRE(map.values() == expected);
        REQUIRE(map.version_files().size() == expected.size() - 1);
    }
}

TEST_CASE("a crash at any point leaves the old or the new state, and loses no version") {
    const bool is_put = GENERATE(false, true);
    const PowerCut cut =
        GENERATE(PowerCut::drop_unsynced, PowerCut::keep_everything, PowerCut::mangle);
    const Values before{4, 3, 2, 1};
    const Values after{5, 4, 3, 2};
    std::set<Values> seen;
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(is_put, cut, call);
        MapStore map;
        for (const int value : {1, 2, 3, 4})
            map.publish_anew(value);
        const std::uint64_t end = map.files.calls() + call;
        map.files.power_off_at(end);
        bool was_answered = false;
        if (is_put) {
            was_answered = map.put(5);
        } else {
            map.publish_anew(5);
            was_answered = map.world.committed(map.group, writer_guid(map.writer)) == 1;
        }
        was_complete = map.files.calls() < end;
        map.restart(cut, call);
        const Values found = map.values();
        CAPTURE(found);
        REQUIRE((found == after || (found == before && !was_answered)));
        seen.insert(found);
        map.restart(PowerCut::drop_unsynced);
        REQUIRE(map.values() == found);
    }
    CHECK(seen.size() == 2);
}

TEST_CASE("a crash while a large map becomes a version loses neither map") {
    const PowerCut cut = GENERATE(PowerCut::drop_unsynced, PowerCut::mangle);
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(cut, call);
        MapStore map;
        map.size = large_value;
        map.publish_anew(1);
        map.size = 600;
        const std::uint64_t end = map.files.calls() + call;
        map.files.power_off_at(end);
        map.publish_anew(2);
        was_complete = map.files.calls() < end;
        map.restart(cut, call);
        const std::vector<TopicVersion> versions = map.ask().value().versions;
        REQUIRE(versions.size() == (map.value_of(0) == 2 ? 1 : 0));
        map.size = large_value;
        REQUIRE(map.value_of(versions.empty() ? 0 : versions.front().number) == 1);
        REQUIRE(map.version_files().size() == 2 * versions.size());
    }
}

TEST_CASE_METHOD(Plain, "a large map is written once, whatever becomes of it") {
    size = large_value;
    const auto written = [&] { return files.bytes_written() / large_value; };
    publish_anew(1);
    update(2);
    // The writer ends before its sample is synced.
    world.append(group, writer_guid(writer), ++number, payload(3), {}, Lifecycle::data, now);
    world.tell(WriterGone{group, writer_guid(writer), now});
    CHECK(written() == 3);
    publish_anew(4);
    REQUIRE(put(5));
    CHECK(written() == 5);
    REQUIRE(ask(Action::pin, 1));
    restart(PowerCut::drop_unsynced);
    CHECK(values() == Values{5, 4, 3});
    CHECK(version_files().size() == 4);
    CHECK(world.count(EventKind::ForeignFile) == 0);
    CHECK(verify(files, "disk").value().damaged == 0);

    const std::string link = version_files().front();
    REQUIRE(link.ends_with("-1.payload"));
    SECTION("damage") {
        flip_bit(link, large_value / 2);
        CHECK(verify(files, "disk").value().damaged == 1);
        CHECK_FALSE(check_version(files, version_files().at(1)));
    }
    SECTION("a lost link") {
        REQUIRE(files.remove(link));
        CHECK(verify(files, "disk").value().damaged == 1);
        restart(PowerCut::keep_everything);
        CHECK(intact_values() == Values{5, 4});
    }
    SECTION("rotation") {
        REQUIRE(ask(Action::unpin, 1));
        limit = 1;
        open_group();
        publish_anew(6);
        CHECK(values() == Values{6, 5});
        CHECK(version_files().size() == 2);
    }
}

TEST_CASE_METHOD(Plain, "a pinned state outlasts a node that respawns in a loop") {
    CHECK(ask(Action::pin).error().code == Errc::not_found);
    publish_anew(1);
    const std::uint64_t pinned = ask(Action::pin).value().changed.at(0).number;
    restart(PowerCut::drop_unsynced);
    for (int value = 2; value <= 9; ++value)
        publish_anew(value);
    CHECK(values() == Values{9, 8, 7, 6, 1});
    CHECK(ask().value().versions.back().number == pinned);
    CHECK(ask(Action::pin, 77).error().code == Errc::not_found);
    CHECK(ask(Action::unpin).value().changed.size() == 1);
    CHECK(values() == Values{9, 8, 7, 6});
}

TEST_CASE_METHOD(Plain, "short-lived states displace each other, not one that stood for long") {
    // The states 1, 2, ... stand for so many seconds.
    const auto [lifetimes, expected] = GENERATE(table<Values, Values>({
        {{20, 2, 2, 2, 2, 2}, {7, 6, 5, 1}},
        {{3'600, 90, 80, 95, 85}, {6, 5, 4, 1}},
        {{900, 900, 900, 2, 2, 2}, {7, 6, 3, 2, 1}},
        {{900, 900, 900, 60, 2, 2, 2}, {8, 7, 4, 3, 2, 1}},
        {{90'000, 2, 400, 400, 400}, {6, 5, 4, 3}},
        {{4, 1, 1, 1}, {5, 4, 3, 2}},
    }));
    CAPTURE(lifetimes);
    int value = 1;
    publish_anew(value);
    for (const int seconds : lifetimes) {
        now += std::chrono::seconds{seconds};
        // Neither an update nor a successor with the same value begins a new state.
        update(value);
        publish_anew(value);
        publish_anew(++value);
    }
    CHECK(values() == expected);
    restart(PowerCut::drop_unsynced);
    CHECK(values() == expected);
}

TEST_CASE("a crash at any point of a reset loses no map") {
    const PowerCut cut = GENERATE(PowerCut::drop_unsynced, PowerCut::keep_everything);
    const Duration flush = std::chrono::seconds{GENERATE(0, 60)};
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(cut, flush.count(), call);
        MapStore map(flush, "rt/map");
        map.publish_anew(1);
        const std::uint64_t end = map.files.calls() + call;
        map.files.power_off_at(end);
        const std::size_t whole = std::exchange(map.size, 299);
        map.update(2);
        map.size = whole;
        was_complete = map.files.calls() < end;
        map.restart(cut, call);
        REQUIRE(map.values().back() == 1);
    }
}

TEST_CASE(
    "only a map that shrinks to under half makes a version, and within a flush interval once") {
    const auto [topic, flush, small, versions] =
        GENERATE(table<std::string, int, int, std::size_t>({{"rt/map", 0, 299, 3},
                                                            {"rt/map", 0, 300, 0},
                                                            {"rt/map", 60, 299, 1},
                                                            {"rt/plan", 0, 9, 0}}));
    MapStore map(std::chrono::seconds{flush}, topic);
    map.publish_anew(1);
    for (int value = 2; value <= 6; ++value) {
        map.size = static_cast<std::size_t>(value % 2 == 0 ? small : 600);
        map.update(value);
    }
    CHECK(map.ask().value().versions.size() == versions);
}

TEST_CASE_METHOD(Plain, "going back and forth between two states flushes no other version") {
    for (const int value : {1, 2, 3, 4})
        publish_anew(value);
    for (int round = 0; round < 4; ++round) {
        REQUIRE(put(3));
        REQUIRE(put(4));
    }
    CHECK(values() == Values{4, 3, 4, 2, 1});
}

TEST_CASE_METHOD(Plain, "a purge deletes the versions for good, and pins only if it says so") {
    for (const int value : {1, 2, 3})
        publish_anew(value);
    REQUIRE(ask(Action::pin, 1));
    AskVersions of_writer{1, "t", Action::purge, 0, writer_guid(2)};
    world.tell(of_writer);
    CHECK(values() == Values{3, 1});
    CHECK(ask(Action::purge).value().changed.empty());
    CHECK(values() == Values{3, 1});
    world.tell(
        AskVersions{.ticket = 1, .topic = "t", .action = Action::purge, .purges_pins = true});
    world.work();
    CHECK(last_result<VersionsAnswered>(world).value().changed.size() == 1);
    restart(PowerCut::drop_unsynced);
    CHECK(values() == Values{3});
    CHECK(version_files().empty());
}

TEST_CASE_METHOD(Plain, "versions give way before current data, and pinned ones never") {
    size = 100'000;
    for (const int value : {1, 2, 3, 4})
        publish_anew(value);
    REQUIRE(ask(Action::pin, 1));
    Limits limits;
    limits.total_bytes_disk = 250'000;
    world.reload(limits);
    update(5);
    CHECK(values() == Values{5, 1});
    limits.total_bytes_disk = 150'000;
    world.reload(limits);
    update(6);
    CHECK(values() == Values{6, 1});
    world.tell(Sweep{wall_at(1'800'000'001)});
    CHECK(world.count(EventKind::VersionLost) > 0);
}

TEST_CASE_METHOD(Plain, "a pin stays when others fill the disk to the reserve") {
    size = 100'000;
    for (const int value : {1, 2, 3})
        publish_anew(value);
    REQUIRE(ask(Action::pin, 1));
    files.set_free_bytes(world.options.limits.reserve_disk - 50'000);
    world.tell(Sweep{wall_at(1'800'000'001)});
    update(4);
    files.set_free_bytes(unlimited / 2);
    restart(PowerCut::keep_everything);
    CHECK(values() == Values{3, 2, 1});
}

TEST_CASE_METHOD(Plain, "a replaced state may use the reserve, and then outlasts updates") {
    size = 100'000;
    const std::uint64_t reserve = world.options.limits.reserve_disk;
    const std::uint64_t free = GENERATE_COPY(
        reserve / 8, std::uint64_t{100} << 20U, reserve - 1, reserve + 50'000, reserve + 150'000);
    CAPTURE(free);
    publish_anew(1);
    leave_free(free);
    size = 600;
    publish_anew(2);
    for (int value = 3; value < 6; ++value) {
        world.heal();
        world.work();
        update(value);
    }
    CHECK(world.count(EventKind::VersionLost) == 0);
    CHECK(world.store->status().disk_space.value_or(DiskSpace{}).reserve == reserve);
    restart(PowerCut::drop_unsynced);
    size = 100'000;
    CHECK(values().back() == 1);
}

TEST_CASE("a put saves the state that it replaces or changes nothing, however full the disk is") {
    // An import goes before versions only under limits.total_bytes_disk.
    const PutMode mode = GENERATE(PutMode::exact, PutMode::replace);
    const bool is_quota = mode == PutMode::exact && GENERATE(false, true);
    std::set<bool> outcomes;
    for (std::uint64_t room = 0; room < 600'000; room += 17'000) {
        CAPTURE(mode, is_quota, room);
        MapStore map;
        map.size = 100'000;
        Limits limits;
        limits.reserve_disk = is_quota ? 0 : 400'000;
        limits.total_bytes_disk = is_quota ? 101'000 + room : unlimited;
        map.world.reload(limits);
        map.publish_anew(1);
        if (!is_quota) map.leave_free(room);
        // A second attempt must not take the first one's failure for permission.
        bool is_stored = false;
        for (std::uint64_t id = 1; id <= 2 && !is_stored; ++id)
            is_stored =
                Upload(map.world, id, {map.meta}, mode).add({map.payload(2)}).commit().has_value();
        outcomes.insert(is_stored);
        REQUIRE(map.values() == (is_stored ? Values{2, 1} : Values{1}));
    }
    CHECK(outcomes.size() == 2);
}

TEST_CASE("a put that meets an I/O error at any call loses no state") {
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(call);
        MapStore map;
        map.publish_anew(1);
        const std::uint64_t failing = map.files.calls() + call;
        map.files.fail_at(failing, EIO);
        const bool is_stored = map.put(2);
        was_complete = map.files.calls() < failing;
        map.restart(PowerCut::keep_everything);
        const Values found = map.values();
        CAPTURE(found);
        REQUIRE((found == Values{2, 1} || (found == Values{1} && !is_stored)));
    }
}

TEST_CASE_METHOD(Plain, "a damaged state does not prevent a rollback") {
    publish_anew(1);
    for (const std::string& path : files.files())
        damage_value(path, 1);
    CHECK(put(2));
    CHECK(values() == Values{2});
}

TEST_CASE("nothing relies on a pin with a flipped bit") {
    enum class Then : std::uint8_t {
        nothing,
        pin_again,
        restart,
        sweep
    };
    const Then then = GENERATE(Then::nothing, Then::pin_again, Then::restart, Then::sweep);
    const bool is_put = GENERATE(false, true);
    for (std::size_t at = 3; at < 900; at += 59) {
        CAPTURE(then, is_put, at);
        MapStore map;
        map.publish_anew(1);
        REQUIRE(map.ask(Action::pin));
        map.flip_bit(map.version_files().at(0), at);
        if (then == Then::pin_again) REQUIRE(map.ask(Action::pin));
        if (then == Then::restart) map.restart(PowerCut::keep_everything);
        if (then == Then::sweep) map.world.tell(Sweep{map.now});
        map.world.work();
        if (then == Then::sweep) REQUIRE(map.pins().pinned.empty());
        if (then == Then::pin_again) REQUIRE(map.pins().pinned.at(0).number == 2);
        is_put ? static_cast<void>(map.put(2)) : map.publish_anew(2);
        REQUIRE(map.intact_values() == Values{2, 1});

        const auto damaged = map.world.store->status().damaged_versions;
        REQUIRE(damaged.size() == 1);
        REQUIRE((damaged[0].topic == "t" && damaged[0].is_pinned && damaged[0].is_corrupt));
        REQUIRE(map.ask(Action::pin, 1).error().code == Errc::corrupt);
        REQUIRE(map.ask(Action::unpin, 1));
        REQUIRE(map.world.store->status().damaged_versions.empty());
    }
}

TEST_CASE_METHOD(Plain, "a damaged copy neither refuses a backup's pin nor displaces its twin") {
    REQUIRE(put_pin({payload(1)}));
    damage_value(version_files().at(0), 1);
    CHECK(put_pin({payload(1)}).value() == PutOutcome::Kind::stored);

    for (const int value : {1, 2})
        publish_anew(value);
    REQUIRE(version_files().size() == 3);
    damage_value(version_files().at(2), 1);
    REQUIRE(ask(Action::unpin, 2));
    CHECK(intact_values() == Values{2, 1});
}

TEST_CASE("the content of a topic can be read while its disk fails") {
    const Call failing = GENERATE(Call::write, Call::sync);
    const int error = GENERATE(ENOSPC, EIO, EROFS);
    const bool has_new_writer = GENERATE(false, true);
    CAPTURE(failing, error, has_new_writer);
    FaultyFileSystem files;
    StoreWorld world{files};
    REQUIRE(world.open());
    const GroupMeta meta = unkeyed_topic("t", keep_all(10));
    const GroupHandle group = world.group(meta);
    // The second size is read in pieces.
    std::vector<Buffer> written{payload_of(1), payload_of(2, 700'000), payload_of(3)};
    world.append(group, writer_guid(1), 1, written[0]);
    world.work();
    files.fail_all(failing, error);
    for (std::int64_t number = 2; number <= 3; ++number) {
        world.append(
            group, writer_guid(has_new_writer ? 2 : 1), number, written[number == 2 ? 1 : 2]);
        world.work();
    }
    REQUIRE(world.store->degraded());
    world.store->execute(ReadContent{1, "t", nullptr}, world.out);
    SnapshotContent content(last_result<ContentRead>(world).value().snapshot);
    // The snapshot outlasts the move of the pending frames.
    files.fail_all(failing, std::nullopt);
    REQUIRE(world.heal());
    CHECK((read_all(content).value() == written));
}

TEST_CASE_METHOD(Plain, "pins take at most half of the disk's limit, and samples get the rest") {
    size = 100'000;
    Limits limits;
    limits.total_bytes_disk = 450'000;
    world.reload(limits);
    for (const int value : {1, 2, 3, 4})
        publish_anew(value);
    REQUIRE(ask(Action::pin, 1));
    REQUIRE(ask(Action::pin, 2));
    CHECK(ask(Action::pin, 3).error().code == Errc::resource_limit);
    CHECK(ask(Action::pin).error().code == Errc::resource_limit);
    CHECK(put_pin({payload(9)}).error().code == Errc::resource_limit);
    CHECK(values() == Values{4, 3, 2, 1});
    const GroupHandle log = world.group(unkeyed_topic("log", keep_all(100)));
    for (int sample = 1; sample <= 3; ++sample) {
        world.append(log, writer_guid(9), sample, payload(sample));
        world.work();
    }
    CHECK(world.committed(log, writer_guid(9)) == 1);
    CHECK(values() == Values{4, 2, 1});
}

TEST_CASE_METHOD(Plain, "a domain takes 256 pins, and another one after an unpin") {
    for (int i = 0; i < 256; ++i) {
        const std::string topic = "other" + std::to_string(i / 8);
        world.append(world.group(unkeyed_topic(topic, keep_last(1))),
                     writer_guid(200),
                     i % 8 + 1,
                     payload_of(i));
        world.tell(AskVersions{1, topic, Action::pin});
        world.work();
        REQUIRE(last_result<VersionsAnswered>(world));
    }
    restart(PowerCut::drop_unsynced);
    publish_anew(1);
    const auto refused = ask(Action::pin);
    REQUIRE(!refused);
    CHECK_THAT(refused.error().text(), Catch::Contains("at most 256 pins"));
    CHECK(!put_pin({payload(2)}));
    world.tell(AskVersions{1, "other0", Action::unpin, 1});
    world.work();
    CHECK(ask(Action::pin));
    CHECK(pins().pinned.size() == 256);
}

TEST_CASE_METHOD(Plain, "the feed tells an unpin from a loss, also after a power cut") {
    for (const int value : {1, 2}) {
        publish_anew(value);
        REQUIRE(ask(Action::pin));
    }
    const std::string first = pins().pinned.at(0).id;
    REQUIRE(ask(Action::unpin, 1));
    restart(PowerCut::drop_unsynced);
    REQUIRE(files.remove(version_files().at(1)));
    restart(PowerCut::keep_everything);
    CHECK((pins() == FeedPins{{}, {first}}));
    REQUIRE(ask(Action::pin, 1));
    CHECK((pins() == FeedPins{{{"t", 1, first, ask().value().versions.back().stood}}, {}}));
}

TEST_CASE_METHOD(Plain, "a put in mode pin adds one pin, and leaves the current state") {
    size = 700'000;
    publish_anew(1);
    CHECK(put_pin({}).error().code == Errc::invalid_argument);
    CHECK(put_pin({payload(2), payload(2)}).error().code == Errc::invalid_argument);
    CHECK(version_files().empty());
    CHECK(put_pin({payload(2)}).value() == PutOutcome::Kind::stored);
    CHECK(put_pin({payload(2)}).value() == PutOutcome::Kind::same);
    CHECK(!ask().value().versions.at(0).is_current);
    publish_anew(3);
    CHECK(values() == Values{3, 1, 2});
    CHECK(pins().pinned.size() == 1);
}

TEST_CASE("a crash during a put in mode pin leaves the whole pin or nothing") {
    const PowerCut cut = GENERATE(PowerCut::drop_unsynced, PowerCut::mangle);
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(cut, call);
        MapStore map;
        map.publish_anew(1);
        const std::uint64_t end = map.files.calls() + call;
        map.files.power_off_at(end);
        const bool was_answered = map.put_pin({map.payload(2)}).has_value();
        was_complete = map.files.calls() < end;
        map.restart(cut, call);
        const Values found = map.values();
        REQUIRE((found == Values{1, 2} || (found == Values{1} && !was_answered && !was_complete)));
        REQUIRE(map.version_files().size() == map.pins().pinned.size());
    }
}

TEST_CASE("a new pin replaces no pin that an I/O error has hidden at the start") {
    bool was_complete = false;
    for (std::uint64_t call = 1; !was_complete; ++call) {
        CAPTURE(call);
        MapStore map;
        REQUIRE(map.put_pin({map.payload(1)}));
        map.world.drop();
        map.files.restart(PowerCut::keep_everything);
        const std::uint64_t failing = map.files.calls() + call;
        map.files.fail_at(failing, EIO);
        if (!map.world.open()) continue;
        was_complete = map.files.calls() < failing;
        if (!map.put_pin({map.payload(2)})) continue;
        map.restart(PowerCut::keep_everything);
        REQUIRE(map.values() == Values{0, 2, 1});
    }
}

TEST_CASE("only a KEEP_LAST topic on disk has versions") {
    FaultyFileSystem files;
    StoreWorld world{files};
    world.options.versions = 3;
    REQUIRE(world.open());
    GroupMeta in_memory = unkeyed_topic("m", keep_last(1));
    in_memory.storage = StorageKind::memory;
    for (const GroupMeta& meta : {in_memory, unkeyed_topic("a", keep_all(2))}) {
        const GroupHandle group = world.group(meta);
        for (std::uint8_t writer = 1; writer <= 4; ++writer) {
            world.append(group, writer_guid(writer), 1, payload_of(writer));
            world.work();
        }
    }
    CHECK(world.count(EventKind::VersionSaved) == 0);
}

TEST_CASE_METHOD(Plain, "a damaged version is never read as a value, and harms no other") {
    for (const int value : {1, 2, 3})
        publish_anew(value);
    const std::string path = version_files().at(0);
    const Buffer sound = files.content(path).value();
    for (std::size_t at = 0; at < sound.size(); at += 13) {
        CAPTURE(at);
        Buffer damaged = sound;
        ++damaged[at];
        files.put(path, damaged);
        restart(PowerCut::keep_everything);
        CHECK(value_of(0) == 3);
        CHECK(value_of(2) == 2);
        world.store->execute(ReadContent{1, "t", nullptr, 1}, world.out);
        const auto first = last_result<ContentRead>(world);
        if (!first) continue;
        SnapshotContent content(first->snapshot);
        const std::vector<Buffer> right{payload(1)};
        CHECK(read_all(content).value_or(right) == right);
    }
}

TEST_CASE_METHOD(Plain, "rotation deletes no version that could not be read") {
    for (const int value : {1, 2, 3, 4})
        publish_anew(value);
    const std::string path = version_files().at(0);
    files.make_unreadable(path, EACCES, false);
    REQUIRE(world.reopen());
    open_group();
    for (const int value : {5, 6, 7, 8})
        publish_anew(value);
    files.make_unreadable(path, 0, false);
    REQUIRE(world.reopen());
    CHECK(value_of(1) == 1);
}

}  // namespace version_test
