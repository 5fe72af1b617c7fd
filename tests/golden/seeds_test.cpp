// The seeds of tests/fuzz/make_seeds.py reach the decoders' accepting and rejecting paths as their
// names say: a seed is rejected if and only if its name begins with "rejected".
#include "support/hex_file.hpp"
#include "support/places.hpp"
#include "wire/inline_qos.hpp"
#include "wire/message_reader.hpp"
#include "wire/qos_parameters.hpp"

#include <catch2/catch.hpp>

namespace durability::test::golden_seeds_test {
namespace {

bool accepts_message(ByteView datagram) {
    wire::MessageReader reader(datagram);
    while (const auto submessage = reader.next()) {
        if (!*submessage) return false;
    }
    return reader.header().has_value();
}

bool accepts_list(ByteView seed) {
    const std::endian order = seed.front() == 0 ? std::endian::little : std::endian::big;
    const ByteView list = seed.subspan(1);
    EndpointQos qos;
    wire::ParameterReader reader(list, order);
    while (const auto parameter = reader.next()) {
        if (!*parameter || !wire::decode_qos_parameter(**parameter, order, {}, qos)) return false;
    }
    return wire::decode_inline_qos(list, order).has_value();
}

void check_seeds(const std::string& file, bool (*accepts)(ByteView)) {
    const auto seeds = read_hex_file(source_path("tests/fuzz/corpus/" + file));
    REQUIRE_FALSE(seeds.empty());
    for (const HexEntry& seed : seeds) {
        CAPTURE(seed.name);
        CHECK(accepts(seed.bytes) != seed.name.starts_with("rejected"));
    }
}

TEST_CASE("the message seeds are accepted or rejected as their names say") {
    check_seeds("wire_message.hex", accepts_message);
}

TEST_CASE("the parameter list seeds are accepted or rejected as their names say") {
    check_seeds("parameter_list.hex", accepts_list);
}

}  // namespace
}  // namespace durability::test::golden_seeds_test
