// The index files of segments: a start needs no payloads, and trusts nothing that it cannot check.
#include "store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>

namespace index_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

constexpr std::size_t large = 700'000;  // several slices

struct Indexed {
    FaultyFileSystem files;
    StoreWorld world{files};
    GroupHandle topic{0};

    Indexed() { world.options.index_floor = 1'000; }

    void start(const GroupMeta& meta = unkeyed_topic("t", keep_all())) {
        world.out.clear();
        REQUIRE(world.open());
        topic = world.group(meta);
    }
    void write(std::int64_t first, std::int64_t last, std::size_t size) {
        for (std::int64_t number = first; number <= last; ++number)
            world.append(topic, writer_guid(1), number, payload_of(number, size));
        world.sync();
    }
    void sweep() {
        world.tell(Sweep{wall_at(1'800'000'000), {}});
        world.work();
    }
    [[nodiscard]] std::vector<std::string> paths(std::string_view suffix) const {
        std::vector<std::string> found = files.files();
        std::erase_if(found, [&](const std::string& path) {
            return !path.ends_with(suffix) || std::ranges::count(path, '/') != 2;
        });
        return found;
    }
    [[nodiscard]] std::string only(std::string_view suffix) const {
        REQUIRE(paths(suffix).size() == 1);
        return paths(suffix).front();
    }
    void flip(const std::string& path, std::size_t offset) {
        Buffer bytes = files.content(path).value();
        bytes.at(offset) ^= 0x55U;
        files.put(path, std::move(bytes));
    }
    [[nodiscard]] std::uint64_t damaged_files() const {
        return world.store->status().groups.at(0).damaged_files;
    }
};

// The key is the payload's octet at that offset.
KeyFinders key_at(std::size_t offset) {
    return [offset](const GroupMeta& /*meta*/) {
        const auto find = [offset](const SampleMeta& /*meta*/, ByteView payload) {
            InstanceKey key;
            key.hash[0] = payload[offset];
            return std::optional(key);
        };
        return KeyFinder{find, std::to_string(offset)};
    };
}

}  // namespace

TEST_CASE_METHOD(Indexed, "a start reads no indexed payload, after a stop or a power cut") {
    world.options.segment_bytes = GENERATE(2 * large, 64U << 20U);
    start();
    write(1, 20, large);
    const std::vector<Kept> kept = world.kept(topic);
    if (GENERATE(true, false)) {
        REQUIRE(world.close());
    } else {
        world.store->idle(world.out);
        sweep();
        world.drop();
        files.restart(PowerCut::keep_everything);
    }
    const std::uint64_t before = files.bytes_read();
    start();
    CHECK(files.bytes_read() - before < large / 10);
    CHECK(world.kept(topic) == kept);
}

TEST_CASE_METHOD(Indexed, "damage behind an index is never served, and is found without a reader") {
    start();
    write(1, 3, large);
    REQUIRE(world.close());
    flip(only(".log"), large * 3 / 2);
    start();
    write(4, 4, 100);
    if (GENERATE(true, false)) {
        CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{1, 3, 4});
    } else {
        sweep();
        CHECK(damaged_files() == 0);
        sweep();
        CHECK(world.count(EventKind::CorruptLog) == 1);
    }
    CHECK(damaged_files() == 1);
    REQUIRE(world.close());

    start();
    CHECK(paths(".corrupt").size() == 1);
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{4});
}

TEST_CASE_METHOD(Indexed, "an indexed segment that cannot be read is reported") {
    start();
    write(1, 3, large);
    REQUIRE(world.close());
    start();
    files.make_unreadable(only(".log"), EIO, true);
    sweep();
    sweep();
    CHECK(world.count(EventKind::CorruptLog) == 1);
    CHECK(damaged_files() == 1);
}

TEST_CASE_METHOD(Indexed, "an index that is damaged, cut or deleted is rebuilt without a word") {
    start();
    for (std::int64_t first = 1; first < 10; first += 3) {
        write(first, first + 2, 500);
        sweep();
    }
    const std::vector<Kept> kept = world.kept(topic);
    REQUIRE(world.close());
    const std::string index = only(".index");
    const Buffer whole = files.content(index).value();
    const bool is_cut = GENERATE(true, false);
    for (std::size_t offset = 0; offset < whole.size(); offset += 7) {
        CAPTURE(is_cut, offset);
        files.put(index,
                  Buffer(whole.begin(),
                         whole.end() - (is_cut ? std::ssize(whole) - std::ptrdiff_t(offset) : 0)));
        if (!is_cut) flip(index, offset);
        if (is_cut && offset == 0) REQUIRE(files.remove(index));
        start();
        sweep();
        sweep();
        REQUIRE(world.kept(topic) == kept);
        REQUIRE(world.count(EventKind::CorruptLog) + world.count(EventKind::ForeignFile) == 0);
        REQUIRE(world.close());
        REQUIRE(files.content(index).value().size() > whole.size() / 2);
    }
}

TEST_CASE_METHOD(Indexed, "a segment from a backup is not read by the index of its later state") {
    start();
    write(1, 3, 500);
    REQUIRE(world.close());
    const std::string log = only(".log");
    const Buffer backup = files.content(log).value();
    // Without an index, a start continues the same segment.
    const auto continue_backup = [&](std::size_t size) {
        files.put(log, backup);
        world.options.index_floor = 0;
        start();
        world.options.index_floor = 1'000;
        write(4, 9, size);
    };
    continue_backup(500);
    REQUIRE(world.reopen());
    REQUIRE(world.close());

    continue_backup(GENERATE(300U, 500U, 900U));
    const std::vector<Kept> kept = world.kept(topic);
    REQUIRE(world.close());
    start();
    CHECK(world.kept(topic) == kept);
    CHECK(kept.size() == 9);
}

TEST_CASE_METHOD(Indexed, "an index has the keys of one rule, and another rule finds its own") {
    const GroupMeta table = keyed_topic("t", keep_last(1));
    world.options.key_finders = key_at(100);
    start(table);
    for (std::uint8_t number = 1; number <= 4; ++number) {
        Buffer payload(large);
        payload[100] = number;
        payload[large - 1] = number % 2;
        world.append(topic, writer_guid(1), number, payload);
    }
    REQUIRE(world.close());
    const std::uint64_t before = files.bytes_read();
    start(table);
    CHECK(files.bytes_read() - before < large / 10);
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{1, 2, 3, 4});
    REQUIRE(world.close());

    world.options.key_finders = key_at(large - 1);
    start(table);
    CHECK(numbers_of(world.kept(topic)) == std::vector<std::int64_t>{3, 4});
}

TEST_CASE_METHOD(Indexed, "an index counts as stored bytes, and goes with its samples") {
    start();
    write(1, 10, 500);
    const std::uint64_t before = world.store->status().disk_bytes;
    const std::uint64_t files_before = files.bytes_in("disk");
    sweep();
    CHECK(files.content(only(".index")).value().size() > 300);
    CHECK(world.store->status().disk_bytes - before == files.bytes_in("disk") - files_before);
    world.tell(PurgeSamples{1, topic, {}, {}});
    world.work();
    sweep();
    CHECK(paths(".index").empty());
}

TEST_CASE_METHOD(Indexed, "the index of purged samples goes while another segment is indexed") {
    start();
    write(1, 10, 500);
    sweep();
    const std::string purged = only(".index");
    const GroupHandle first = std::exchange(topic, world.group(unkeyed_topic("u", keep_all())));
    write(1, 20, large);
    const Sweep now{wall_at(1'800'000'000), {}};
    world.tell(now);
    world.tell(PurgeSamples{1, first, {}, {}});
    while (world.store->work_due() && paths(".index").size() == 1) {
        world.store->do_slice(world.out);
        world.sync();
        world.tell(now);
    }
    CHECK(world.store->work_due());
    CHECK_FALSE(files.content(purged));
}

TEST_CASE_METHOD(Indexed, "a disk without space for an index stores as before") {
    start();
    write(1, 10, 500);
    files.set_free_bytes(0);
    sweep();
    CHECK(paths(".index").empty());
    CHECK_FALSE(world.store->degraded());
    CHECK(world.kept(topic).size() == 10);
}

}  // namespace index_test
