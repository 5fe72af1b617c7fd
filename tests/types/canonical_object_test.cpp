#include "types/canonical_object.hpp"

#include "support/hex_file.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>

namespace canonical_object_test {

using namespace durability;
using namespace durability::test;
using types::canonical_type_object;

namespace {

std::vector<HexEntry> fastdds_objects() {
    return read_hex_file(source_path("tests/types/fastdds_objects.hex"));
}

}  // namespace

TEST_CASE("each kind of TypeObject gets its hashed form, whatever its padding and byte order") {
    const std::vector<HexEntry> entries = fastdds_objects();
    REQUIRE(entries.size() == 54);
    Buffer hashed;
    for (const HexEntry& entry : entries) {
        if (entry.name.ends_with(" hashed")) hashed = entry.bytes;
        INFO(entry.name);
        CHECK(to_hex(canonical_type_object(entry.bytes)) == to_hex(hashed));
    }
}

TEST_CASE("the TypeObjects of Cyclone DDS are canonical already") {
    std::size_t objects = 0;
    for (const HexEntry& entry : read_hex_file(source_path("tests/types/cyclone.hex"))) {
        if (!entry.name.ends_with(" object")) continue;
        ++objects;
        INFO(entry.name);
        CHECK(canonical_type_object(entry.bytes) == entry.bytes);
    }
    CHECK(objects > 0);
}

TEST_CASE("a TypeObject that is cut off or damaged keeps its size") {
    for (const HexEntry& entry : fastdds_objects()) {
        INFO(entry.name);
        bool keeps_size = true;
        for (std::size_t at = 0; at < entry.bytes.size(); ++at) {
            Buffer damaged = entry.bytes;
            damaged[at] = 0xff;
            keeps_size = keeps_size && canonical_type_object(damaged).size() == damaged.size() &&
                         canonical_type_object(ByteView(entry.bytes).first(at)).size() == at;
        }
        CHECK(keeps_size);
    }
}

}  // namespace canonical_object_test
