#include "service/ingest/ack_gate.hpp"

#include <catch2/catch.hpp>

namespace ack_gate_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;

constexpr MonoTime start{100s};
constexpr Guid writer{{}, EntityId{0x103}};

TEST_CASE("the acknowledgement gate") {
    bool awaits_type = false;
    AckGate gate([&](const Guid&) { return awaits_type; });
    gate.add_writer(writer, start);

    SECTION("delays a new writer, and then releases its latest number") {
        CHECK_FALSE(gate.may_acknowledge(writer, SequenceNumber{1}, start));
        CHECK_FALSE(gate.may_acknowledge(writer, SequenceNumber{2}, start + 299ms));
        CHECK(gate.release(start + 299ms).empty());
        CHECK(gate.release(gate.next_deadline()).at(0).second.value == 2);
        CHECK(gate.may_acknowledge(writer, SequenceNumber{3}, start + 300ms));
    }
    SECTION("waits for the type") {
        awaits_type = true;
        CHECK_FALSE(gate.may_acknowledge(writer, SequenceNumber{1}, start + 1h));
        awaits_type = false;
        CHECK(gate.release(start + 1h).size() == 1);
    }
    SECTION("drops the old numbers of a writer that restarts") {
        CHECK_FALSE(gate.may_acknowledge(writer, SequenceNumber{9}, start));
        gate.add_writer(writer, start);
        CHECK(gate.release(start + 1h).empty());
    }
    SECTION("pauses a writer until every reason has gone") {
        CHECK(gate.set_backlog_full(1, true));
        CHECK_FALSE(gate.is_paused(2, writer));
        CHECK(gate.set_exhausted_limit(writer, "limits.total_samples"));
        CHECK(gate.set_backlog_full(1, false));
        CHECK(gate.is_paused(1, writer));
        CHECK(gate.set_exhausted_limit(writer, {}));
        CHECK_FALSE(gate.is_paused(1, writer));
    }
    gate.check_invariants();
}

}  // namespace ack_gate_test
