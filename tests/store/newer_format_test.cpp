// A store with a file of a newer format is refused, and stays as it is.
#include "newer_format.hpp"

#include "upload.hpp"

#include "store/repair/repair.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <map>

namespace newer_format_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using Catch::Contains;

namespace {

// Leaves the store as a kill does, with each kind of file.
void use_store(StoreWorld& world) {
    world.options.versions = 3;
    REQUIRE(world.open());
    GroupMeta in_memory = keyed_topic("memory", keep_last(1));
    in_memory.storage = StorageKind::memory;
    const GroupHandle disk = world.group(keyed_topic("disk", keep_last(1)));
    const GroupHandle buffered =
        world.group(keyed_topic("buffered", keep_last(1)), std::chrono::hours{1});
    for (std::uint8_t number = 1; number <= 3; ++number) {
        for (const GroupHandle group : {disk, buffered, world.group(in_memory)})
            world.append(group, writer_guid(number), 1, payload_of(number), key_of(0));
        world.work();
    }
    world.tell(PurgeSamples{1, disk, {}, key_of(1)});
    world.append(buffered, writer_guid(3), 2, payload_of(4), key_of(0));
    world.work();
    world.drop();
}

// Of the store's own formats; a lease has none.
std::map<std::string, Buffer> contents(const FaultyFileSystem& files) {
    std::map<std::string, Buffer> all;
    for (const std::string& path : files.files()) {
        Buffer content = files.content(path).value_or(Buffer{});
        if (format_of(content) != 0) all[path] = std::move(content);
    }
    return all;
}

}  // namespace

TEST_CASE("any file of a newer format stops the start and a repair, and no file changes") {
    FaultyFileSystem files;
    StoreWorld world(files);
    use_store(world);
    const auto readable = contents(files);
    for (const char* kind : {"records.log", "/meta", "/versions/", "mem/buffer-"}) {
        CAPTURE(kind);
        CHECK(std::ranges::any_of(readable, [&](const auto& file) {
            return file.first.find(kind) != std::string::npos;
        }));
    }
    for (const auto& file : readable) {
        const std::string& path = file.first;
        CAPTURE(path);
        files.put(path, as_newer(file.second));
        const auto before = contents(files);
        const std::string refusal =
            path + ": the file has store format 10, and this release reads up to format 9; upgrade";
        REQUIRE_FALSE(world.open());
        CHECK(world.error.code == Errc::version);
        CHECK_THAT(world.error.detail, Contains(refusal));
        if (path.starts_with("disk/")) {
            CHECK(verify(files, "disk").value().damaged == 1);
            const auto repaired = repair(files, {"disk"}, world.out);
            REQUIRE_FALSE(repaired);
            CHECK_THAT(repaired.error().detail, Contains(refusal));
        }
        CHECK(contents(files) == before);
        files.put(path, file.second);
    }
    CHECK(world.open());
}

}  // namespace newer_format_test
