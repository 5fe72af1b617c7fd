// Readers that keep running through an upgrade get nothing again.
#include "released.hpp"

#include "base/byte_writer.hpp"
#include "service/replay/format1_progress.hpp"
#include "store/fs/posix_file_system.hpp"
#include "store/log/record_file.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdlib>

namespace progress_test {

using namespace durability;
using namespace durability::interop;
using store::RecordKind;

namespace {

struct Records {
    explicit Records(const std::filesystem::path& folder) {
        REQUIRE(file.open(files, folder.string()));
    }
    [[nodiscard]] std::vector<store::Record> of(RecordKind kind) const {
        std::vector<store::Record> records;
        for (const auto& [key, value] : file.table()) {
            if (key.first == kind) records.push_back({kind, key.second, value});
        }
        return records;
    }
    store::PosixFileSystem files;
    store::RecordFile file;
};

std::vector<service::Covered> converted(const std::vector<store::Record>& records) {
    std::vector<service::Covered> readers;
    for (const auto& participant : service::convert_format1_progress(records).participants) {
        for (const auto& [guid, covered] : participant.readers)
            readers.push_back(covered);
    }
    return readers;
}

store::Record format1_record(const Guid& reader,
                             EntityId writer,
                             Arrival matched,
                             Arrival acknowledged) {
    store::Record record{RecordKind::readers, {}, {}};
    ByteWriter value(record.value);
    value.bytes(to_octets(reader));
    value.u32(writer.value);
    ByteWriter key(record.key);
    key.u8('f');
    key.bytes(record.value);
    value.u64(matched);
    value.u64(acknowledged);
    return record;
}

// Stock readers choose their own GUIDs, so a recorded store cannot describe them. This rewrites the
// progress of readers that have their whole history, the arrivals up to `matched`, in format 1.
void downgrade_progress(store::RecordFile& file, Arrival matched) {
    int readers = 0;
    const store::RecordFile::Table before = file.table();
    for (const auto& [key, value] : before) {
        const auto process = service::decode_covered(key.second, value);
        if (key.first != RecordKind::readers || !process) continue;
        const EntityId writer = process->replay_writer;
        const Buffer numbers = service::numbers_key(writer, process->process);
        REQUIRE(file.erase(RecordKind::readers, key.second));
        REQUIRE(file.erase(RecordKind::readers, numbers));
        for (const auto& [reader, covered] : process->readers) {
            const store::Record old = format1_record(reader, writer, matched, matched);
            REQUIRE(file.set(old.kind, old.key, old.value));
            REQUIRE(file.set(old.kind,
                             service::numbers_key(writer, reader.prefix),
                             before.at({old.kind, numbers})));
            ++readers;
        }
    }
    REQUIRE(readers > 0);
}

}  // namespace

TEST_CASE("readers that run through an upgrade get nothing again", "[live]") {
    const char* const release =
        std::getenv("DURABILITYD_UPGRADE_FROM");  // NOLINT(concurrency-mt-unsafe)
    const bool is_killed = GENERATE(false, true);
    CAPTURE(is_killed);
    World world(serve_latched);
    if (release != nullptr)
        world.start_daemon_with({"sh", "-c", R"(shift; exec "$0" "$@")", release});
    world.start_daemon();
    const std::string five = "--topic latched_a --durability-service keep_all --count 5";
    meet(*publish(world, Vendor::cyclone, five), Fate::ended);
    const std::string ten = "--topic latched_a --durability transient_local --expect 10";
    const auto cyclone = world.subscriber(Vendor::cyclone, split_words(ten + " --stay"));
    const auto fastdds = world.subscriber(Vendor::fastdds, split_words(ten + " --stay"));
    REQUIRE(await_served(world, "latched_a", 2));
    // These five reach the readers directly. Their writer ends while no daemon runs, so that the
    // first daemon has no reason to resend them.
    const auto live = publish(world, Vendor::cyclone, five + " --start-seq 6", 3);
    is_killed ? world.kill_daemon() : world.stop_daemon();
    meet(*live, Fate::ended);

    const auto folder = world.state_directory() / std::to_string(world.domain());
    std::vector<store::Record> expected;
    if (release == nullptr) {
        Records records(folder);
        expected = records.of(RecordKind::readers);
        // Format 1 has no record of acknowledged samples.
        std::erase_if(expected, [](const auto& one) {
            return service::decode_acknowledged(one.key, one.value).has_value();
        });
        downgrade_progress(records.file, 5);
        // An upgrade that changes the daemon's ports also replaces its identity.
        if (is_killed) {
            REQUIRE(records.file.erase(RecordKind::identity,
                                       service::identity_key(service::Side::replay)));
            std::erase_if(expected, [](const auto& one) {
                return service::decode_numbers(one.key, one.value).has_value();
            });
        }
        REQUIRE(records.file.sync());
    }
    world.start_daemon_with({});
    // The second start reads what the first one has migrated.
    for (int start = 0; start < 2; ++start) {
        world.start_daemon();
        REQUIRE(await_served(world, "latched_a", 2));
        CHECK(flaws(*world.subscriber(Vendor::cyclone, split_words(ten)), 10) == "");
        world.stop_daemon();
    }
    const auto migrated = Records(folder).of(RecordKind::readers);
    CHECK(service::convert_format1_progress(migrated).obsolete_keys.empty());
    for (const store::Record& record : expected)
        CHECK(std::ranges::count(migrated, record.key, &store::Record::key) == 1);
    cyclone->write_line("exit");
    fastdds->write_line("exit");
    CHECK(flaws(*cyclone, 10) == "");
    CHECK(flaws(*fastdds, 10) == "");
}

TEST_CASE("the progress records that b994c7c wrote are read") {
    const test::ScratchFolder folder;
    std::filesystem::copy_file(test::source_path("tests/released/b994c7c/store-readers.log"),
                               folder.path() / "records.log");
    const Records file(folder.path());
    auto records = file.of(RecordKind::readers);
    // Without its peer record, a reader counts as absent since its match.
    CHECK(std::ranges::count(converted(records), service::Covered{5, {}, false}) == 5);
    std::ranges::copy(file.of(RecordKind::peer), std::back_inserter(records));
    CHECK(converted(records) == std::vector(7, service::Covered{store::max_arrival, {}, true}));
}

TEST_CASE("a format 1 reader keeps what it misses, unless its record is malformed or outdated") {
    const Guid reader{{}, EntityId{0x107}};
    const EntityId writer{0x102};
    store::Record record = format1_record(reader, writer, 9, 6);
    ByteWriter open_ranges(record.value);
    open_ranges.u32(1);
    open_ranges.u64(2);
    open_ranges.u64(3);
    CHECK(converted({record}) == std::vector(1, service::Covered{9, {{2, 3}, {7, 9}}, false}));
    const store::Record current{RecordKind::readers,
                                service::covered_key(writer, reader.prefix),
                                service::encode(reader.prefix, {{reader, service::Covered{}}})};
    CHECK(converted({record, current}).empty());
    record.value.pop_back();
    CHECK(converted({record}).empty());
}

}  // namespace progress_test
