// When a reader's wait for its history may succeed.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace answers_test {

using namespace durability;
using namespace durability::test;

TEST_CASE("a reader is not answered before the repeat of a join that a restart has interrupted") {
    const Duration served_for = GENERATE(20ms, 150ms, 300ms, 450ms);
    CAPTURE(served_for / 1ms);
    World world;
    world.use_hosts(1);
    world.config.default_contract = {};
    world.start_daemon();
    world.run(5s);
    const auto write = [&](Application& process, DurabilityKind durability) {
        ModelWriter& writer = world.create_writer(
            process, {.durability = durability, .depth = 1, .user_data = "durabilityd=relies;"});
        world.run(1s);
        world.write(writer);
        world.run(1s);
    };
    write(world.start_application(vendor::eprosima, Placement{0}), DurabilityKind::transient_local);
    Application& tool = world.start_application(vendor::eclipse, Placement{0});
    write(tool, DurabilityKind::persistent);
    world.end_application(tool, Ending::farewell);
    world.run(1s);

    Application& listener = world.start_application(vendor::eclipse, Placement{0});
    const AppReader& reader = world.create_reader(
        listener, {.depth = 1, .user_data = "durabilityd=orders;durabilityd.ask=1;"});
    const auto is_answered = [&] {
        return listener.message_from(world.replay_prefix()).ends_with("=1,complete;");
    };
    if (!world.run_until(is_answered, served_for)) {
        world.end_daemon(Ending::stopped);
        world.run(1500ms);
        world.start_daemon();
    }
    REQUIRE(world.run_until(is_answered, 30s));
    const std::size_t at_answer = reader.count();
    world.run(30s);
    CHECK(reader.count() == at_answer);
    CHECK(reader.received.back().replayed);
}

}  // namespace answers_test
