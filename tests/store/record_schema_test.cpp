// How the keys of records.log are told apart.
#include "store/api/record_schema.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace record_schema_test {

using namespace durability;
using namespace durability::store;

TEST_CASE("the released types of record keep their letters") {
    std::string letters;
    for (const RecordSpec& spec : record_schema)
        letters += spec.letter == any_letter ? '*' : static_cast<char>(spec.letter);
    CHECK(letters.starts_with("pabheNDytPQnS6IDKMrOGLAFBX*vwmUfciacu"));
}

TEST_CASE("the size of the key tells a displaced publisher from a retracted entity id") {
    const Guid source{{{1, 2}}, EntityId{0x103}};
    const Buffer displaced = source_key(RecordType::displaced, source);
    const Buffer retracted{'D', 1, 3, 1, 0, 0};
    CHECK(record_type(RecordKind::identity, displaced) == RecordType::displaced);
    CHECK(record_type(RecordKind::identity, retracted) == RecordType::retracted_entity);
    CHECK(source_of_key(RecordType::displaced, displaced) == source);
    CHECK_FALSE(source_of_key(RecordType::displaced, retracted).has_value());
}

TEST_CASE("a key outside the schema has no type and is not salvaged") {
    const Buffer key = GENERATE(Buffer{}, Buffer{'i'}, Buffer{'P', 1}, Buffer{'?'});
    CHECK_FALSE(record_type(RecordKind::identity, key).has_value());
    CHECK_FALSE(survives_salvage(RecordKind::identity, key));
}

TEST_CASE("a new type of record needs a letter that is free in its kind") {
    const auto accepts = [](RecordKind kind, std::uint8_t letter) {
        std::vector<RecordSpec> schema(record_schema.begin(), record_schema.end());
        schema.push_back({static_cast<RecordType>(schema.size()), kind, letter, {40}, false});
        return is_unambiguous(schema);
    };
    CHECK(accepts(RecordKind::readers, 'P'));
    CHECK_FALSE(accepts(RecordKind::identity, 'P'));
    CHECK_FALSE(accepts(RecordKind::identity, 'D'));
    CHECK_FALSE(accepts(RecordKind::peer, 'z'));
}

}  // namespace record_schema_test
