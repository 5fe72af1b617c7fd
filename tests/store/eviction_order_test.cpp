// Disposed instances are evicted first, also in recovery, and beside the files of release 0.8.3.
#include "store_world.hpp"

#include "store/log/log_format.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace eviction_order_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using Numbers = std::vector<std::int64_t>;

namespace {

// It has room for two instances, and holds the keys 1 and 2.
struct FullTable {
    void fill(Duration flush = {}) {
        world.options.compaction_floor = 300;
        REQUIRE(world.open());
        Contract contract = keep_last(1);
        contract.max_instances = 2;
        topic = world.group(keyed_topic("t", contract));
        write(1);
        write(2);
        world.group(keyed_topic("t", contract), flush);
    }
    void write(std::uint32_t key, Lifecycle lifecycle = Lifecycle::data) {
        ++number;
        const Buffer payload = lifecycle == Lifecycle::data ? payload_of(number) : Buffer{};
        world.append(topic, writer_guid(1), number, payload, key_of(key), lifecycle);
        world.sync();
    }
    void replace(std::uint32_t key) {
        write(key, Lifecycle::dispose);
        write(key + 1);
    }
    // Release 0.8.3 neither sets nor reads the flag.
    void clear_flags() {
        for (const std::string& path : files.files()) {
            Buffer content = files.content(path).value_or(Buffer{});
            FileHeader header;
            if (decode_file_header(content, header) != HeaderVerdict::good) continue;
            header.compatible_flags = 0;
            Buffer front;
            encode_file_header(header, front);
            std::ranges::copy(front, content.begin());
            files.put(path, content);
        }
    }
    Numbers recovered() {
        world.drop();
        REQUIRE(world.open());
        topic = world.opened("t").handle;
        return numbers_of(world.kept(topic));
    }

    FaultyFileSystem files;
    StoreWorld world{files};
    GroupHandle topic{0};
    std::int64_t number{0};
};

}  // namespace

TEST_CASE_METHOD(FullTable,
                 "what 0.8.3 has evicted stays evicted, and later samples use the new order") {
    fill();
    replace(2);
    CHECK(recovered() == Numbers{1, 4});
    world.drop();
    clear_flags();
    CHECK(recovered() == Numbers{2, 3, 4});
    write(4);
    replace(4);
    CHECK(recovered() == Numbers{4, 7});
}

TEST_CASE_METHOD(FullTable,
                 "an alive key outlasts a kill after the write buffer has dropped disposes") {
    fill(std::chrono::hours{1});
    write(2);
    for (std::uint32_t key = 2; key < 30; ++key)
        replace(key);
    CHECK(recovered() == Numbers{1, number});
}

}  // namespace eviction_order_test
