// A store with files of a newer format: after a rollback, and after the next upgrade.
#include "support/newer_format.hpp"

#include "upload.hpp"

#include "model/publisher.hpp"
#include "store/read/snapshot.hpp"
#include "store/repair/repair.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <cerrno>
#include <map>

namespace newer_format_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using Catch::Contains;

namespace {

using Numbers = std::vector<std::int64_t>;

// Each sample has its own number. The topic "t" retains 2 and 4, and "other" 1.
struct Robot {
    explicit Robot(StorageKind storage = StorageKind::disk) {
        topic.storage = storage;
        world.options.versions = 3;
        world.options.load_later = true;
        start();
        write(other, 9, 1, 0);
        write(topic, 1, 1, 0);
        write(topic, 1, 2, 1);
        write(topic, 1, 3, 2);
        world.tell(PurgeSamples{1, world.group(topic), {}, key_of(2)});
        write(topic, 2, 4, 0);
    }
    void start() {
        world.out.clear();
        REQUIRE(world.open());
        world.work();
        world.store->check_invariants();
    }
    void restart() {
        REQUIRE(world.close());
        start();
    }
    void write(const GroupMeta& meta, std::uint8_t writer, std::int64_t number, std::uint32_t key) {
        const GroupHandle group = world.group(meta, flush);
        world.append(group, writer_guid(writer), number, payload_of(number), key_of(key));
        world.work();
        REQUIRE(world.committed(group, writer_guid(writer)) == number);
    }
    Numbers kept(const GroupMeta& meta) { return numbers_of(world.kept(world.group(meta, flush))); }
    void compact() {
        world.tell(CompactGroup{1, world.group(topic, flush)});
        world.work();
    }
    [[nodiscard]] std::string folder() const { return group_folder_name(hash_of(topic.key)); }
    Feed feed() {
        world.tell(ListTopics{1});
        return last_result<TopicsListed>(world).value();
    }

    // Kills the store, and makes the files newer whose paths contain `part`.
    void make_newer(const std::string& part, bool by_header = true) {
        world.drop();
        for (const std::string& path : files.files()) {
            const Buffer content = files.content(path).value_or(Buffer{});
            if (path.find(part) == std::string::npos || format_of(content) == 0) continue;
            changed[path] = {content, as_newer(content, by_header)};
            files.put(path, changed[path].second);
        }
        REQUIRE_FALSE(changed.empty());
    }
    void roll_back(const std::string& part, bool by_header = true) {
        make_newer(part, by_header);
        start();
        CHECK(world.count(EventKind::NewerStoreFormat) == changed.size());
        CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
    }
    // Kills the store. The newer files are intact, and become readable.
    void make_readable() {
        world.drop();
        for (const auto& [path, contents] : std::exchange(changed, {})) {
            CAPTURE(path);
            REQUIRE(files.content(path) == contents.second);
            files.put(path, contents.first);
        }
    }
    void upgrade() {
        make_readable();
        start();
        CHECK(world.count(EventKind::NewerStoreFormat) + world.count(EventKind::CorruptLog) +
                  world.count(EventKind::ForeignFile) ==
              0);
        for (const std::string& path : files.files())
            CHECK_THAT(path, !Contains("fallback"));
    }

    FaultyFileSystem files;
    StoreWorld world{files};
    GroupMeta topic{keyed_topic("t", keep_last(1))};
    GroupMeta other{keyed_topic("other", keep_last(1))};
    Duration flush{};
    std::map<std::string, std::pair<Buffer, Buffer>> changed;  // readable, and newer
};

std::string second_segment() {
    return log_name({writer_guid(2), 1});
}

}  // namespace

TEST_CASE("a newer file withholds its topic, which returns behind the values since") {
    Robot robot(GENERATE(StorageKind::disk, StorageKind::memory));
    const std::string file = GENERATE(second_segment(), "meta", "checkpoint", "");
    const bool by_header = GENERATE(true, false);
    const bool compacts = GENERATE(false, true);
    CAPTURE(robot.topic.storage, file, by_header, compacts);
    robot.roll_back(robot.folder() + '/' + file, by_header);
    CHECK(robot.feed().topics.at(1).is_damaged);
    CHECK(robot.kept(robot.topic).empty());
    CHECK(robot.kept(robot.other) == Numbers{1});
    // The rules of the older system may differ.
    robot.topic.storage = GENERATE(StorageKind::disk, StorageKind::memory);
    robot.write(robot.topic, 1, 5, 1);
    robot.write(robot.topic, 1, 6, 1);
    if (compacts) robot.compact();
    robot.restart();
    CHECK(robot.kept(robot.topic) == Numbers{6});
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{4, 6});
    robot.compact();
    robot.restart();
    CHECK(robot.kept(robot.topic) == Numbers{4, 6});
    CHECK(verify(robot.files, "disk").value().sound());
}

TEST_CASE("a store that is newer as a whole records again, at each rollback") {
    Robot robot;
    const std::string id = robot.feed().store;
    for (std::uint8_t number = 5; number < 8; ++number) {
        robot.roll_back("/");
        CHECK(robot.feed().store == id);
        CHECK(robot.kept(robot.other).empty());
        robot.write(robot.topic, number, number, 1);
        robot.upgrade();
        CHECK(robot.kept(robot.topic) == Numbers{4, number});
        CHECK(robot.kept(robot.other) == Numbers{1});
    }
}

TEST_CASE("a newer file withholds the other groups of its topic, but for new ones") {
    Robot robot;
    GroupMeta sibling = robot.topic;
    sibling.key.offer = {1};
    GroupMeta added = robot.topic;
    added.key.offer = {2};
    robot.write(sibling, 3, 5, 0);
    robot.roll_back(log_name({writer_guid(3), 1}), GENERATE(true, false));
    CHECK(robot.kept(robot.topic).empty());
    robot.write(added, 4, 6, 0);
    robot.restart();
    CHECK(robot.kept(added) == Numbers{6});
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{2, 4});
    CHECK(robot.kept(sibling) == Numbers{5});
    CHECK(robot.kept(added) == Numbers{6});
}

TEST_CASE("newer files that name no topic withhold all") {
    Robot robot;
    const std::string id = robot.feed().store;
    robot.make_newer(robot.folder());
    for (auto& [path, contents] : robot.changed) {
        std::fill(contents.second.begin() + file_header_size, contents.second.end(), 0x5a);
        robot.files.put(path, contents.second);
    }
    robot.start();
    CHECK(robot.kept(robot.other).empty());
    CHECK(robot.feed().store != id);
    robot.write(robot.topic, 3, 5, 1);
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{4, 5});
    CHECK(robot.kept(robot.other) == Numbers{1});
}

TEST_CASE("a write buffer outlasts a rollback") {
    Robot robot;
    robot.flush = std::chrono::hours{1};
    robot.write(robot.topic, 2, 5, 0);
    robot.write(robot.topic, 2, 6, 0);
    const std::string part = GENERATE(second_segment(), "buffer-");
    robot.roll_back(part, GENERATE(true, false));
    CHECK(robot.kept(robot.topic).empty());
    const auto writer = GENERATE(as<std::uint8_t>{}, 2, 3);
    CAPTURE(part, writer);
    robot.write(robot.topic, writer, 7, 1);
    robot.write(robot.topic, writer, 8, 1);
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{6, 8});
    robot.restart();
    CHECK(robot.kept(robot.topic) == Numbers{6, 8});
    CHECK(verify(robot.files, "disk").value().sound());
}

TEST_CASE("samples that only recent.log has outlast a rollback") {
    Robot robot;
    robot.world.options.logs_to_back_up = 1;
    robot.restart();
    robot.write(robot.topic, 2, 5, 0);
    robot.write(robot.topic, 2, 6, 0);
    robot.world.drop();
    robot.files.restart(PowerCut::drop_unsynced);
    REQUIRE(robot.files.content("disk/recent.log"));
    const std::string part = GENERATE(second_segment(), "recent.log");
    robot.roll_back(part);
    CHECK(robot.kept(robot.topic).empty());
    CHECK(robot.kept(robot.other).empty() == (part == "recent.log"));
    const GroupMeta added = keyed_topic("added", keep_last(1));
    robot.write(added, 4, 1, 0);
    robot.write(robot.topic, 2, 7, 1);
    robot.write(robot.topic, 2, 8, 1);
    robot.restart();
    robot.restart();
    CHECK(robot.kept(added) == Numbers{1});
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{6, 8});
}

TEST_CASE("newer records withhold no sample, and return behind those since") {
    Robot robot;
    const auto save = [&](std::uint8_t writer, std::uint64_t order) {
        const Publisher publisher{.origin = Publisher::Origin::discovered,
                                  .frames = {{"lidar", {order}}}};
        robot.world.tell(SaveRecord{0,
                                    RecordKind::identity,
                                    source_key(RecordType::publisher, writer_guid(writer)),
                                    encode(publisher)});
    };
    save(1, 100);
    robot.roll_back("records.log", GENERATE(true, false));
    CHECK(robot.kept(robot.topic) == Numbers{2, 4});
    save(3, 1);
    robot.restart();
    robot.upgrade();
    robot.restart();
    std::map<std::uint8_t, Publisher> found;
    for (const Record& record : robot.world.store->records(RecordKind::identity))
        found[record.key.front()] = decode_publisher(record.value).value_or(Publisher{});
    CHECK(found['P'].frames.at("lidar").is_newer_than(found['Q'].frames.at("lidar")));
    CHECK(found['Q'].cover_end == Publisher::CoverEnd::replaced);
}

TEST_CASE("the retracted entity ids of an earlier identity do not return") {
    Robot robot;
    const Record retracted{RecordKind::identity, {'D', 1, 3, 1, 0, 0}, {3, 1, 0, 0}};
    const Record displaced{
        RecordKind::identity, source_key(RecordType::displaced, writer_guid(1)), {1}};
    for (const Record& record : {retracted, displaced})
        robot.world.tell(SaveRecord{0, record.kind, record.key, record.value});
    robot.roll_back("records.log", true);
    robot.upgrade();
    const std::vector<Record> records = robot.world.store->records(RecordKind::identity);
    CHECK(std::ranges::count(records, displaced) == 1);
    CHECK(std::ranges::count(records, retracted) == 0);
}

TEST_CASE("a newer version outlasts rotation and limits, but not a purge") {
    Robot robot;
    robot.roll_back(".version", GENERATE(true, false));
    CHECK(robot.kept(robot.topic) == Numbers{2, 4});
    for (std::uint8_t number = 10; number < 16; ++number)
        robot.write(robot.topic, number, number, 0);
    robot.world.tell(ReadContent{1, "t", nullptr, 1});
    CHECK(last_result<ContentRead>(robot.world).error().code == Errc::version);
    Limits limits;
    limits.total_bytes_disk = 1;
    robot.world.reload(limits);
    robot.world.work();
    const bool purges = GENERATE(false, true);
    if (purges) {
        robot.world.tell(AskVersions{1, "t", AskVersions::Action::purge});
        CHECK(last_result<VersionsAnswered>(robot.world));
        CHECK(!robot.files.content(std::exchange(robot.changed, {}).begin()->first));
    }
    robot.world.reload({});
    robot.upgrade();
    robot.world.tell(ReadContent{1, "t", nullptr, 1});
    CHECK(last_result<ContentRead>(robot.world).has_value() == !purges);
}

TEST_CASE("withheld samples that were purged do not return as a version") {
    Robot robot;
    robot.roll_back(GENERATE_REF(robot.folder(), "/"));
    // The withheld state has 2 of writer 1 and instance 1, and 4 of writer 2 and instance 0.
    using Writer = std::optional<Guid>;
    using Instance = std::optional<KeyHash>;
    const auto [writer, instance, is_hit] =
        GENERATE(table<Writer, Instance, bool>({{Writer(), Instance(), true},
                                                {writer_guid(1), Instance(), true},
                                                {Writer(), key_of(0), true},
                                                {writer_guid(1), key_of(1), true},
                                                {writer_guid(1), key_of(0), false},
                                                {Writer(), key_of(7), false}}));
    const bool imports = GENERATE(false, true);
    CAPTURE(writer.has_value(), instance.has_value(), is_hit, imports);
    robot.world.tell(PurgeSamples{1, robot.world.group(robot.topic), writer, instance});
    robot.world.drop();
    robot.files.restart(PowerCut::drop_unsynced);
    robot.start();
    if (imports) {
        REQUIRE(Upload(robot.world, 7, {robot.topic}).add({payload_of(9)}, 1'000, true).commit());
    } else {
        robot.write(robot.topic, 3, 5, 3);
        robot.write(robot.topic, 3, 6, 3);
        robot.compact();
    }
    robot.upgrade();
    robot.world.tell(ReadContent{1, "t", nullptr, 2});
    if (is_hit || imports) CHECK(last_result<ContentRead>(robot.world).has_value() == !is_hit);
}

TEST_CASE("purges and imports cover the withheld samples, and a backup does not replace them") {
    Robot robot;
    robot.roll_back(robot.folder());
    Numbers expected;
    SECTION("a purge of the topic") {
        robot.world.tell(PurgeSamples{1, robot.world.group(robot.topic), {}, {}});
    }
    SECTION("a purge of an instance") {
        robot.world.tell(PurgeSamples{1, robot.world.group(robot.topic), {}, key_of(1)});
        expected = {4};
    }
    SECTION("a backup") {
        Upload backup(robot.world, 7, {robot.topic}, PutMode::restore);
        CHECK(backup.add({payload_of(9)}, 1'000, true).commit().error().code == Errc::version);
        expected = {2, 4};
    }
    SECTION("an import, which leaves them as a version") {
        CHECK(Upload(robot.world, 7, {robot.topic}).add({payload_of(9)}, 1'000, true).commit());
        robot.upgrade();
        robot.world.tell(ReadContent{1, "t", nullptr, 2});
        SnapshotContent version(last_result<ContentRead>(robot.world).value().snapshot);
        CHECK(read_all(version).value() == std::vector{payload_of(2), payload_of(4)});
        expected = {1};
    }
    robot.restart();
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == expected);
}

TEST_CASE("an interrupted put is all or nothing, before a rollback and after it") {
    const bool is_before = GENERATE(true, false);
    std::set<Numbers> outcomes;
    for (std::uint64_t call = 1;; ++call) {
        CAPTURE(is_before, call);
        Robot robot;
        if (!is_before) robot.roll_back(robot.folder());
        Upload put(robot.world, 7, {robot.topic});
        put.add({payload_of(9)}, 1'000, true);
        robot.files.power_off_at(robot.files.calls() + call);
        if (put.commit()) break;
        robot.world.drop();
        robot.files.restart(PowerCut::keep_everything);
        const auto has = [&](const char* end) {
            return std::ranges::any_of(robot.files.files(), [&](const std::string& path) {
                return path.starts_with("disk/put-") && path.ends_with(end);
            });
        };
        const bool is_committed = has("committed");
        if (!has(is_before ? "checkpoint" : "") || (!is_committed && !has("prepared"))) continue;
        if (is_before) {
            robot.roll_back("put-");
            CHECK(robot.kept(robot.topic) == (is_committed ? Numbers{} : Numbers{2, 4}));
        }
        robot.upgrade();
        CHECK(robot.kept(robot.topic) == (is_committed ? Numbers{1} : Numbers{2, 4}));
        outcomes.insert(robot.kept(robot.topic));
    }
    CHECK(outcomes.size() == 2);
}

TEST_CASE("the merge of a fallback survives a power cut at each call") {
    const PowerCut cut =
        GENERATE(PowerCut::drop_unsynced, PowerCut::keep_everything, PowerCut::mangle);
    bool was_cut = true;
    for (std::uint64_t call = 1; was_cut; ++call) {
        CAPTURE(cut, call);
        Robot robot;
        robot.roll_back("/");
        robot.write(robot.topic, 3, 5, 1);
        robot.write(robot.topic, 3, 6, 1);
        robot.compact();
        robot.make_readable();
        const std::uint64_t last = robot.files.calls() + call;
        robot.files.power_off_at(last);
        robot.world.open();
        was_cut = robot.files.calls() >= last;
        robot.world.drop();
        robot.files.restart(cut, call);
        robot.upgrade();
        REQUIRE(robot.kept(robot.topic) == Numbers{4, 6});
    }
}

TEST_CASE("an interrupted merge uncovers no old value, on a full disk or after another rollback") {
    const bool rolls_back = GENERATE(false, true);
    bool was_cut = true;
    for (std::uint64_t call = 1; was_cut; ++call) {
        CAPTURE(rolls_back, call);
        Robot robot;
        GroupMeta sibling = robot.topic;
        sibling.key.offer = {1};
        robot.roll_back(second_segment());
        robot.write(sibling, 5, 7, 1);
        robot.write(robot.topic, 4, 5, 0);
        robot.compact();
        robot.world.options.versions = 0;
        robot.restart();
        // The segment of the newer value moves first.
        robot.write(robot.topic, 3, 6, 0);
        robot.make_readable();
        const std::uint64_t last = robot.files.calls() + call;
        robot.files.power_off_at(last);
        robot.world.open();
        was_cut = robot.files.calls() >= last;
        robot.world.drop();
        robot.files.restart(PowerCut::keep_everything);
        if (rolls_back) robot.make_newer(log_name({writer_guid(1), 1}));
        if (!rolls_back) robot.files.fail_all(Call::write, ENOSPC);
        robot.start();
        const Numbers served = robot.kept(robot.topic);
        CAPTURE(served);
        REQUIRE((served == Numbers{6} || served == (rolls_back ? Numbers{} : Numbers{2, 6})));
        REQUIRE(robot.kept(sibling).empty() == served.empty());
        robot.files.fail_all(Call::write, std::nullopt);
        robot.upgrade();
        REQUIRE(robot.kept(robot.topic) == Numbers{2, 6});
    }
}

TEST_CASE("on a full disk the fallback stays in use") {
    Robot robot;
    robot.roll_back("/");
    robot.write(robot.topic, 3, 5, 1);
    REQUIRE(robot.world.close());
    robot.make_readable();
    robot.files.fail_all(Call::write, ENOSPC);
    robot.start();
    CHECK(robot.world.count(EventKind::NewerStoreFormat) == 1);
    CHECK(robot.kept(robot.topic) == Numbers{5});
    robot.files.fail_all(Call::write, std::nullopt);
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{4, 5});
}

TEST_CASE("verify and repair name the newer files, and leave them") {
    Robot robot;
    robot.roll_back("/");
    robot.write(robot.topic, 3, 5, 1);
    REQUIRE(robot.world.close());
    const VerifyReport verified = verify(robot.files, "disk").value();
    CHECK(verified.damaged == robot.changed.size());
    CHECK(verified.foreign == 0);
    const RepairReport repaired =
        repair(robot.files, {"disk", GENERATE(false, true)}, robot.world.out).value();
    CHECK(repaired.files.size() == robot.changed.size());
    for (const RepairedFile& file : repaired.files)
        CHECK_THAT(file.reason,
                   Contains("store format 9") && Contains("up to format 8") && Contains("upgrade"));
    robot.upgrade();
    CHECK(robot.kept(robot.topic) == Numbers{4, 5});
}

}  // namespace newer_format_test
