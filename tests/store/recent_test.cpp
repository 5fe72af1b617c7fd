// recent.log: what was appended to many logs is made safe by one sync.
#include "store_world.hpp"

#include "store/log/log_format.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace recent_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);
constexpr std::size_t topics = 20;
constexpr std::string_view recent = "disk/recent.log";

Buffer payload(std::size_t topic, std::int64_t number) {
    return payload_of(number + static_cast<std::int64_t>(topic));
}

struct Topics {
    Topics() {
        REQUIRE(world.open());
        find();
        // New files are synced one by one, whatever is in them.
        send(1);
    }
    void find() {
        handles.clear();
        for (std::size_t i = 0; i < topics; ++i)
            handles.push_back(world.group(unkeyed_topic("t" + std::to_string(i), keep_last(3))));
    }
    void append(std::int64_t number) {
        for (std::size_t i = 0; i < topics; ++i)
            world.append(handles.at(i), w1, number, payload(i, number));
    }
    void send(std::int64_t number) {
        append(number);
        world.sync();
        for (const GroupHandle handle : handles)
            REQUIRE(world.committed(handle, w1) == number);
    }
    void cut_power(PowerCut cut = PowerCut::drop_unsynced) {
        world.drop();
        files.restart(cut);
        REQUIRE(world.open());
        find();
    }
    // In every topic, with the payloads that were sent.
    void check_kept(const std::vector<std::int64_t>& numbers) {
        for (std::size_t i = 0; i < topics; ++i) {
            const auto kept = world.kept(handles.at(i));
            REQUIRE(numbers_of(kept) == numbers);
            for (const Kept& one : kept)
                REQUIRE(one.payload == payload(i, one.number));
        }
        REQUIRE(world.count(EventKind::CorruptLog) + world.count(EventKind::TornTailTruncated) ==
                0);
    }
    [[nodiscard]] bool is_there() const { return files.content(std::string(recent)).has_value(); }

    FaultyFileSystem files;
    StoreWorld world{files};
    std::vector<GroupHandle> handles;
};

}  // namespace

TEST_CASE("samples of many topics take one sync, and outlast a power cut") {
    Topics store;
    const std::uint64_t before = store.files.calls(Call::sync);
    store.send(2);
    store.send(3);
    CHECK(store.files.calls(Call::sync) == before + 2);
    store.cut_power(GENERATE(PowerCut::drop_unsynced, PowerCut::keep_everything));
    store.check_kept({1, 2, 3});
    CHECK_FALSE(store.is_there());
    // And again, with files that were found.
    store.send(4);
    store.send(5);
    CHECK(store.is_there());
    store.cut_power();
    store.check_kept({3, 4, 5});
}

TEST_CASE("recent.log is gone after a clean end") {
    Topics store;
    store.send(2);
    REQUIRE(store.is_there());
    REQUIRE(store.world.close());
    CHECK_FALSE(store.is_there());
    REQUIRE(store.world.open());
    store.find();
    store.check_kept({1, 2});
}

TEST_CASE("a full recent.log is begun anew when each log was synced") {
    const PowerCut cut = GENERATE(PowerCut::drop_unsynced, PowerCut::mangle);
    Topics store;
    store.world.options.limits.uncommitted_bytes = 64U << 10U;
    REQUIRE(store.world.reopen());
    store.find();
    const auto waiting = [&] { return store.world.store->status().use.uncommitted_bytes; };
    std::uint64_t most = 0;
    std::size_t turns = 0;
    for (std::int64_t number = 2; number <= 60; ++number) {
        const std::uint64_t before = waiting();
        store.send(number);
        turns += waiting() < before ? 1U : 0U;
        most = std::max(most, waiting());
        if (number % 20 != 0) continue;
        store.cut_power(cut);
        store.check_kept({number - 2, number - 1, number});
    }
    CHECK(turns > 3);
    CHECK(most < store.world.options.limits.uncommitted_bytes / 2);
}

// What such a topic has is written to a new log, and recent.log is full: it must not begin anew
// before that log was synced.
TEST_CASE("a topic whose log takes nothing more has its samples in recent.log meanwhile") {
    for (std::uint64_t call = 1; call < 80; ++call) {
        INFO("power gone at call " << call);
        Topics store;
        store.world.options.limits.uncommitted_bytes = 4096;
        REQUIRE(store.world.reopen());
        store.find();
        store.send(2);
        store.append(3);
        store.world.run_job();
        store.files.fail_at(store.files.calls() + 1, EIO);
        store.append(4);
        REQUIRE(store.world.store->degraded());
        store.world.run_job();  // the others need recent.log no more
        store.append(5);
        store.world.store->retry(store.world.out);
        store.files.power_off_at(store.files.calls() + call);
        store.world.run_job();
        store.world.run_job();
        store.cut_power();
        for (const GroupHandle handle : store.handles) {
            const auto numbers = numbers_of(store.world.kept(handle));
            REQUIRE(numbers.size() == 3);
            REQUIRE(numbers.back() >= 3);
        }
    }
}

TEST_CASE("whoever removes recent.log while it is in use takes no sample") {
    Topics store;
    store.send(2);
    REQUIRE(store.files.remove(std::string(recent)));
    REQUIRE(store.files.sync_directory("disk"));
    const bool next_sample = GENERATE(true, false);
    if (next_sample) store.send(3);
    // At the latest when the folders are looked at.
    store.world.sync();
    store.world.sync();
    store.cut_power();
    if (next_sample) {
        store.check_kept({1, 2, 3});
    } else {
        store.check_kept({1, 2});
    }
}

TEST_CASE("a log that was replaced or cut since has no more use for recent.log") {
    Topics store;
    store.send(2);
    const Buffer old = store.files.content(std::string(recent)).value();
    std::string log;
    for (const std::string& path : store.files.files()) {
        if (path.ends_with("00000001.log")) log = path;
    }
    SECTION("replaced") {
        store.world.tell(CompactGroup{1, store.handles.at(0)});
        REQUIRE(store.world.close());
        for (const std::string& path : store.files.files()) {
            if (!path.ends_with("00000001.log")) continue;
            // As compaction does it: the same frames, another salt.
            Buffer content = store.files.content(path).value();
            FileHeader header;
            REQUIRE(decode_file_header(content, header) == HeaderVerdict::good);
            salt_frames(std::span(content).subspan(file_header_size), header.salt ^ 77U);
            header.salt = 77;
            Buffer front;
            encode_file_header(header, front);
            std::ranges::copy(front, content.begin());
            store.files.put(path, content);
        }
        store.files.put(std::string(recent), old);
        REQUIRE(store.world.open());
        store.find();
        store.check_kept({1, 2});
    }
    SECTION("cut") {
        store.world.drop();
        Buffer content = store.files.content(log).value();
        content.resize(file_header_size);
        store.files.restart(PowerCut::keep_everything);
        store.files.put(log, content);
        REQUIRE(store.world.open());
        CHECK(store.world.count(EventKind::CorruptLog) == 0);
        CHECK(store.files.content(log).value_or(Buffer{}).size() <= file_header_size);
    }
}

TEST_CASE("a log that cannot be read after a power cut has its last samples as soon as it can") {
    Topics store;
    store.send(2);
    store.world.drop();
    const std::string log = [&] {
        const auto all = store.files.files();
        return *std::ranges::find_if(
            all, [](const std::string& path) { return path.ends_with("-00000001.log"); });
    }();
    store.files.restart(PowerCut::drop_unsynced);
    store.files.make_unreadable(log, EACCES, GENERATE(false, true));
    // The others go on, over more than one start.
    for (std::int64_t number = 3; number <= 4; ++number) {
        REQUIRE(store.world.open());
        CHECK(store.world.count(EventKind::CorruptLog) == 1);
        store.find();
        store.append(number);
        store.world.sync();
        if (number == 3) {
            REQUIRE(store.world.close());
        } else {
            store.world.drop();
            store.files.restart(PowerCut::drop_unsynced);
        }
        store.world.out.clear();
    }
    store.files.make_unreadable(log, 0, false);
    REQUIRE(store.world.open());
    store.find();
    store.check_kept({2, 3, 4});
    REQUIRE(store.world.close());
    CHECK_FALSE(store.is_there());
}

TEST_CASE("recent.log of a newer version, or damaged") {
    Topics store;
    store.send(2);
    store.world.drop();
    store.files.restart(PowerCut::keep_everything);
    Buffer content = store.files.content(std::string(recent)).value();
    SECTION("is refused by name") {
        FileHeader header;
        header.type = FileType::recent;
        header.version = store_format_version + 1;
        Buffer newer;
        encode_file_header(header, newer);
        store.files.put(std::string(recent), newer);
        CHECK_FALSE(store.world.open());
        CHECK(store.world.error.code == Errc::version);
        CHECK(store.world.error.detail.find(recent) != std::string::npos);
        CHECK(store.files.content(std::string(recent)) == newer);
    }
    SECTION("costs nothing that the logs have") {
        content[20] ^= 1U;
        store.files.put(std::string(recent), content);
        REQUIRE(store.world.open());
        REQUIRE(store.world.count(EventKind::CorruptLog) == 1);
        CHECK(StoreWorld::field(*store.world.find(EventKind::CorruptLog), "file") == recent);
        store.world.out.clear();
        store.find();
        store.check_kept({1, 2});
    }
}

TEST_CASE("verify knows recent.log") {
    Topics store;
    store.send(2);
    const auto report = verify(store.files, "disk");
    REQUIRE(report);
    CHECK(report->foreign + report->damaged + report->torn == 0);
    CHECK(std::ranges::count(report->files, FileRole::recent, &FileReport::role) == 1);
}

}  // namespace recent_test
