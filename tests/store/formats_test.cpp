// Stores of every released format open whole; see formats/README.md.
#include "upload.hpp"

#include "base/sha256.hpp"
#include "service/core/identity.hpp"
#include "service/core/source_table.hpp"
#include "service/cover/launch_member.hpp"
#include "service/ingest/loss_table.hpp"
#include "store/fs/posix_file_system.hpp"
#include "store/read/snapshot.hpp"
#include "store/repair/repair.hpp"
#include "store/store_reader.hpp"
#include "support/places.hpp"
#include "support/process.hpp"
#include "support/scratch_folder.hpp"
#include "support/service_context.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>
#include <map>
#include <set>

namespace formats_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

using Lines = std::multiset<std::string>;

struct Unpacked {
    explicit Unpacked(const std::string& name) {
        const std::string archive = source_path("tests/" + name + ".tar.gz");
        const std::string root = folder.path();
        Process tar({"tar", {"--no-same-owner", "-xzf", archive, "-C", root}, {}});
        REQUIRE(tar.wait(std::chrono::seconds{60}).value_or(Ended{}).status == 0);
        world.options.disk_directory = root + "/state/0";
        world.options.memory_directory = root + "/run/0";
        REQUIRE(world.open());
    }
    Lines samples() {
        Lines lines;
        for (const OpenedGroup& group : world.store->groups()) {
            if (group.meta.key.topic == "transient") continue;  // b994c7c does not list it
            for (const Kept& one : world.kept(group.handle)) {
                lines.insert(fmt::format("{} writer={} number={} size={} sha256={:.16}",
                                         group.meta.key.topic,
                                         to_string(one.writer),
                                         one.number,
                                         one.payload.size(),
                                         to_hex(sha256(one.payload))));
            }
        }
        return lines;
    }
    void give_each_writer_a_qos() {
        for (const OpenedGroup& group : world.store->groups()) {
            for (const KnownWriter& writer : group.writers)
                world.store->execute(
                    ResumeWriter{1, group.handle, writer.source_writer, WriterQos{}}, world.out);
        }
    }
    ScratchFolder folder;
    PosixFileSystem files;
    StoreWorld world{files};
};

Lines listing(const std::string& name) {
    std::ifstream file(source_path("tests/" + name + ".txt"));
    Lines lines;
    for (std::string line; std::getline(file, line);) {
        if (!line.starts_with("stored ") || line.starts_with("stored transient ")) continue;
        const auto topic = line.find(' ') + 1;
        lines.insert(line.substr(topic, line.find(" operation=") - topic) +
                     line.substr(line.find(" size=")));
    }
    return lines;
}

}  // namespace

TEST_CASE("stores of the releases open whole, and stay whole when their writers return") {
    const std::string name = GENERATE("released/b994c7c/store-sigterm",
                                      "released/b994c7c/store-sigkill",
                                      "released/abe10f1/store-sigterm",
                                      "released/abe10f1/store-sigkill",
                                      "released/04dbdaa/store-sigterm",
                                      "released/04dbdaa/store-sigkill",
                                      "released/fe44bb8/store-sigterm",
                                      "released/fe44bb8/store-sigkill",
                                      "released/8b536544/store-sigterm",
                                      "released/8b536544/store-sigkill");
    CAPTURE(name);
    Unpacked old(name);
    CHECK(old.samples() == listing(name));
    old.give_each_writer_a_qos();
    REQUIRE(old.world.reopen());
    CHECK(old.samples() == listing(name));
    CHECK(old.world.kept(old.world.opened("transient").handle).size() == 3);
    CHECK(old.world.count(EventKind::CorruptLog) + old.world.count(EventKind::ForeignFile) == 0);
}

TEST_CASE("a store of format 3 opens with its offer, its writers' QoS and its open holes") {
    Unpacked stored("store/formats/format-3");
    StoreWorld& world = stored.world;
    const OpenedGroup group = world.opened("t");
    CHECK(group.meta.key.offer == Buffer{1, 2, 3});
    CHECK(group.writers.at(1).last_safe.value == 0);
    world.tell(ResumeWriter{1, group.handle, writer_guid(2)});
    world.append(group.handle, writer_guid(1), 900, payload_of(900));
    CHECK(numbers_of(world.kept(group.handle)) == std::vector<std::int64_t>{5, 2, 3});
    world.tell(Sweep{wall_at(1'800'000'060)});
    CHECK(numbers_of(world.kept(group.handle)) == std::vector<std::int64_t>{5, 3});
}

TEST_CASE("a store of format 4 opens with its protection, and completes its put") {
    Unpacked stored("store/formats/format-4");
    StoreWorld& world = stored.world;
    const OpenedGroup group = world.opened("t");
    using enum ProtectionKind;
    CHECK(group.meta.key.protection ==
          Protection{Buffer(32, 7), true, true, true, sign, encrypt, encrypt, false});
    CHECK(world.kept(group.handle).at(1).payload == Buffer{0, 1, 0, 0, 'e', 'f', 'g'});
    const auto reader =
        StoreReader::open(stored.files, world.options.disk_directory, "", {}, world.out);
    CHECK(reader.value()->content("t")->description().writers.at(0).node == "/map_server");
    CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
}

TEST_CASE("a store of format 5 opens with its disposes, its loss and its reader's open order") {
    Unpacked stored("store/formats/format-5");
    StoreWorld& world = stored.world;
    const OpenedGroup table = world.opened("table");
    CHECK(table.meta.contract.cleanup == ContractCleanup::disposed);
    CHECK(world.opened("quiet").meta.disable_positive_acks);
    const std::vector<Kept> kept = world.kept(table.handle);
    REQUIRE(numbers_of(kept) == std::vector<std::int64_t>{2, 3, 4, 5});
    CHECK(kept.back().lifecycle == Lifecycle::dispose);

    ServiceContext daemon;
    service::SourceTable sources(daemon.context, false);
    service::LossTable losses(daemon.context, sources);
    for (const Record& record : world.store->records(RecordKind::identity)) {
        losses.restore(record);
        sources.restore(record);
    }
    REQUIRE(losses.find(table.meta.key) != nullptr);
    CHECK(losses.find(table.meta.key)->limit == "max_instances");
    CHECK(sources.of(kept.back().writer).autodisposed_at.value == 3);
    CHECK(sources.of(kept.back().writer).seen_clock == WriterClock::synchronized);
    CHECK(std::ranges::any_of(world.store->records(RecordKind::readers), [](const Record& record) {
        const auto process = service::decode_progress(record.key, record.value);
        return process && std::ranges::any_of(process->readers, [](const auto& reader) {
                   return reader.second.join.crossed_after != max_arrival;
               });
    }));
    const Guid lasting = world.kept(world.opened("lasting").handle).at(0).writer;
    CHECK(sources.of(lasting).endpoint != Guid{});
    CHECK(sources.of(lasting).endpoint != lasting);
    CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
}

TEST_CASE("a store of format 6 opens with its launches, and with the ends of their cover") {
    Unpacked stored("store/formats/format-6");
    StoreWorld& world = stored.world;
    ServiceContext daemon;
    service::SourceTable sources(daemon.context, false);
    std::map<std::string, service::LaunchMember> members;
    for (const Record& record : world.store->records(RecordKind::identity)) {
        sources.restore(record);
        if (!source_of_key(RecordType::launch, record.key)) continue;
        const auto member = service::decode_launch_member(record.value).value();
        members[member.node] = member;
    }
    const auto publisher_of = [&](const std::string& topic) {
        return sources.of(world.kept(world.opened(topic).handle).at(0).writer);
    };
    CHECK(publisher_of("rt/enable").cover_end == Publisher::CoverEnd::launch_ended);
    CHECK(publisher_of("rt/map").cover_end == Publisher::CoverEnd::none);
    CHECK(publisher_of("rt/map").ended_at != MonoTime::min());
    CHECK(publisher_of("rt/mode").location.is_in_container);
    REQUIRE(members.size() == 3);
    CHECK(members.at("/slam").launch == members.at("/planner").launch);
    CHECK(members.at("/slam").process_group != 0);
    CHECK(members.at("/slam").is_gone);
    CHECK_FALSE(members.at("/planner").is_gone);
    CHECK(members.at("/boxed").launch != members.at("/planner").launch);
    CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
}

TEST_CASE("a store of format 7 opens with its write buffer, and with what it could not read") {
    Unpacked stored("store/formats/format-7");
    StoreWorld& world = stored.world;
    const auto texts_of = [&](const std::string& topic) {
        std::vector<std::string> texts;
        for (const Kept& one : world.kept(world.opened(topic).handle))
            texts.emplace_back(one.payload.begin() + 8,
                               std::find(one.payload.begin() + 8, one.payload.end(), 0));
        return texts;
    };
    using Texts = std::vector<std::string>;
    CHECK(texts_of("rt/pose") == Texts{"second"});
    CHECK(texts_of("rt/zones") == Texts{"east"});
    CHECK(world.opened("rt/zones").has_unread_files);
    CHECK(std::ranges::count(
              world.store->records(RecordKind::identity), Buffer{'X'}, &Record::key) == 1);
    CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
    REQUIRE(world.close());
    CHECK_FALSE(repair(stored.files, {world.options.disk_directory}, world.out).value().remains());
    REQUIRE(world.open());
    CHECK(texts_of("rt/zones") == Texts{"west", "east"});
}

TEST_CASE("a store of format 8 opens with its versions, its pin, and an imported definition") {
    Unpacked stored("store/formats/format-8");
    StoreWorld& world = stored.world;
    CHECK(world.opened("rt/note").meta.definition == MessageDefinition{"ros2msg", "int32 x"});
    world.tell(AskVersions{1, "rt/map"});
    const TopicHistory history = last_result<VersionsAnswered>(world).value();
    REQUIRE(history.versions.size() == 2);
    std::set<Buffer> maps{world.kept(world.opened("rt/map").handle).at(0).payload};
    for (const TopicVersion& version : history.versions) {
        CHECK(version.is_pinned == (version.number == 1));
        CHECK(version.sources == std::vector<std::string>{"/slam"});
        world.tell(ReadContent{1, "rt/map", nullptr, version.number});
        SnapshotContent content(last_result<ContentRead>(world).value().snapshot);
        maps.insert(read_all(content).value().at(0));
    }
    CHECK(maps.size() == 3);
    CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
}

TEST_CASE("a store of format 9 opens with the linked payloads of its versions") {
    Unpacked stored("store/formats/format-9");
    StoreWorld& world = stored.world;
    for (const auto& [version, cell] :
         std::map<std::uint64_t, std::uint8_t>{{0, 255}, {1, 100}, {2, 0}}) {
        world.tell(ReadContent{1, "rt/map", nullptr, version});
        SnapshotContent content(last_result<ContentRead>(world).value().snapshot);
        CHECK(std::ranges::count(read_all(content).value().at(0), cell) >= 2'100 * 2'100);
    }
    CHECK(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
}

}  // namespace formats_test
