// What DomainFacts says of a live writer and an imaginary reader.
#include "service/replay/domain_facts.hpp"

#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace domain_facts_test {

using namespace durability;
using namespace durability::service;
using namespace durability::test;

TEST_CASE("the facts of a live writer follow from its vendor and durability") {
    const auto [maker, offered, serves_history] = GENERATE(table<VendorId, DurabilityKind, bool>({
        {vendor::eclipse, DurabilityKind::transient_local, true},
        {vendor::eclipse, DurabilityKind::transient, false},
        {vendor::eprosima, DurabilityKind::transient, true},
    }));
    World world;
    world.start_daemon();
    Application& talker = world.start_application(maker);
    const Guid guid = world.write_history(talker, 3, {.durability = offered}).guid();
    const AppReader& subscriber = world.create_reader(
        world.start_application(maker), {.durability = DurabilityKind::transient_local});
    world.run(10s);

    const DomainFacts& facts = world.daemon().service().view().facts;
    const ServedGroup& group = *world.daemon().service().groups().all().begin()->second;
    const SourceWriter& writer = group.writers.at(guid);
    const Guid source = writer.source;
    LateReader reader = facts.describe(group, subscriber.data, world.now());
    reader.appeared = world.now().mono;
    // An outage may have hidden a reader that is found this late from the writer too.
    CHECK(facts.window(writer, reader).if_responsive == 3'300ms);
    reader.created = reader.appeared;
    reader.rule.kind = OrderingRule::Kind::newest_only;
    CHECK(facts.traits(writer, reader).value().serves_history == serves_history);
    CHECK(facts.evidence(guid, reader, reader.appeared).received == SequenceNumber{3});
    CHECK(facts.writer_state(group, source, reader).is_live);
    const Window window = facts.window(writer, reader);
    CHECK(window.may_drop != serves_history);
    CHECK(window.if_responsive == 200ms);
    reader.was_cut_off = true;
    CHECK(facts.window(writer, reader).if_responsive == 15s);

    world.end_application(talker, Ending::farewell);
    world.run(1s);
    const WriterState ended = facts.writer_state(group, source, reader);
    CHECK(ended.has_ended);
    CHECK(ended.is_heard);
}

}  // namespace domain_facts_test
