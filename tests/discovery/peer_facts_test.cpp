#include "discovery/peer_facts.hpp"

#include <catch2/catch.hpp>

namespace peer_facts_test {

using namespace durability;
using namespace durability::discovery;
using namespace std::chrono_literals;

namespace {
constexpr VendorId unassigned{0x0177};
}

TEST_CASE("a Cyclone process has one view of a writer") {
    CHECK(peer_facts(vendor::eclipse).shares_position);
    CHECK_FALSE(peer_facts(vendor::eprosima).shares_position);
    CHECK_FALSE(peer_facts(vendor::opendds).shares_position);
}

TEST_CASE("Fast DDS gets disposes without a payload") {
    CHECK(peer_facts(vendor::eprosima).dispose_form == DisposeForm::key_hash_only);
    CHECK(peer_facts(vendor::eclipse).dispose_form == DisposeForm::key_payload_and_hash);
    CHECK(peer_facts(vendor::opendds).dispose_form == DisposeForm::key_payload_and_hash);
}

TEST_CASE("of an unknown vendor, a missing policy, a HEARTBEAT and a silence prove nothing") {
    const PeerFacts facts = peer_facts(unassigned);
    CHECK_FALSE(facts.announces_depth);
    CHECK_FALSE(facts.dates_endpoints);
    CHECK_FALSE(facts.takes_repeats);
    const SequenceRange announced{SequenceNumber{3}, SequenceNumber{9}};
    CHECK(first_held(unassigned, announced) == SequenceNumber{9});
    CHECK(first_held(vendor::eprosima, announced) == SequenceNumber{3});
    CHECK(first_held(unassigned, {SequenceNumber{10}, SequenceNumber{9}}) == SequenceNumber{10});
    CHECK(time_to_meet(unassigned, vendor::eclipse, false) > 10s);
    CHECK_FALSE(understands_operations(vendor::eclipse, unassigned));
    CHECK(understands_operations(unassigned, vendor::eclipse));
}

TEST_CASE("a latched writer asks for its own history, unless it is of Cyclone DDS") {
    EndpointQos qos;
    qos.durability = DurabilityKind::transient_local;
    CHECK_FALSE(requested_retention(vendor::eprosima, qos).has_value());
    qos.history = {HistoryKind::keep_last, 10};
    CHECK(requested_retention(vendor::eprosima, qos).value().history == qos.history);
    CHECK_FALSE(requested_retention(vendor::eclipse, qos).has_value());
    qos.durability_service.emplace().history.depth = 3;
    CHECK(requested_retention(vendor::eprosima, qos) == qos.durability_service);
    qos.durability_service.reset();
    qos.durability = DurabilityKind::transient;
    CHECK_FALSE(requested_retention(vendor::eprosima, qos).has_value());
}

TEST_CASE("a Cyclone writer keeps what is acknowledged only when it is TRANSIENT_LOCAL") {
    using enum DurabilityKind;
    CHECK_FALSE(forgets_acknowledged(vendor::eclipse, transient_local));
    for (const DurabilityKind offered : {transient, persistent}) {
        CHECK(forgets_acknowledged(vendor::eclipse, offered));
        CHECK_FALSE(forgets_acknowledged(vendor::eprosima, offered));
        CHECK_FALSE(forgets_acknowledged(vendor::rti, offered));
    }
}

TEST_CASE("which readers ask a foreign writer for its history") {
    using enum DurabilityKind;
    CHECK_FALSE(reader_pulls_history(vendor::eclipse, volatile_));
    CHECK(reader_pulls_history(vendor::eclipse, transient_local));
    CHECK_FALSE(reader_pulls_history(vendor::eclipse, transient));
    CHECK_FALSE(reader_pulls_history(vendor::eclipse, persistent));
    CHECK(reader_pulls_history(vendor::eprosima, volatile_));
    CHECK(reader_pulls_history(vendor::eprosima, transient));
    CHECK_FALSE(reader_pulls_history(unassigned, volatile_));
    CHECK(reader_pulls_history(unassigned, persistent));
}

TEST_CASE("processes on different hosts take longer to meet") {
    CHECK(time_to_meet(vendor::eclipse, vendor::eclipse, false) < 1s);
    CHECK(time_to_meet(vendor::eclipse, vendor::eclipse, true) > 3s);
    CHECK(time_to_meet(vendor::eprosima, vendor::eclipse, false) ==
          time_to_meet(vendor::eprosima, vendor::eclipse, true));
}

TEST_CASE("the release of Fast DDS is known from 3 on, and its writers by their GUIDs") {
    ParticipantData data;
    data.vendor = vendor::eprosima;
    CHECK_FALSE(is_fastdds_3(data));
    data.major_release = 3;
    CHECK(is_fastdds_3(data));
    data.vendor = vendor::rti;
    CHECK_FALSE(is_fastdds_3(data));
    CHECK(is_fastdds(GuidPrefix{{0x01, 0x0f}}));
    CHECK_FALSE(is_fastdds(GuidPrefix{{0x01, 0x10}}));
}

TEST_CASE("vendors have names, or at least a number") {
    CHECK(vendor_name(vendor::eclipse) == "Cyclone DDS");
    CHECK(vendor_name(vendor::eprosima) == "Fast DDS");
    CHECK(vendor_name(VendorId{0x0123}) == "vendor 0x0123");
}

}  // namespace peer_facts_test
