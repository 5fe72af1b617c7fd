// The samples of a writer that leaves a confined group keep their places in the topic's history.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace moved_order_test {

using namespace durability;
using namespace durability::test;

enum class Other : std::uint8_t {
    in_same_group,
    in_another_group,
    moves_too
};

// Two writers take turns while a Fast DDS process that is older than the daemon seems confined.
struct TwoWriters {
    explicit TwoWriters(Other kind) {
        world.use_hosts(2);
        older = &world.start_application(vendor::eprosima, Placement{0});
        ModelWriter& mover = world.create_writer(*older, {});
        moved = mover.guid();
        world.run(4'450ms);  // just after a periodic announcement
        world.start_daemon();
        newer = &world.start_application(vendor::eprosima, Placement{1});
        EndpointChoice choice;
        if (kind == Other::in_another_group) choice.partitions = {"", "other"};
        ModelWriter& other =
            world.create_writer(kind == Other::moves_too ? *older : *newer, choice);
        world.run(300ms);
        for (ModelWriter* writer : {&mover, &other, &mover, &mover, &other, &mover}) {
            world.write(*writer);
            world.run(50ms);
        }
        REQUIRE(has_confined_group());
    }
    [[nodiscard]] bool has_confined_group() {
        return std::ranges::any_of(world.daemon().inventory().groups,
                                   [](const auto& group) { return group.meta.key.stays_on_host; });
    }
    [[nodiscard]] std::string late_reader_gets(VendorId vendor) {
        world.run(10s);
        world.end_application(*older, Ending::killed);
        world.end_application(*newer, Ending::killed);
        world.run(70s);
        REQUIRE_FALSE(has_confined_group());
        const AppReader& reader =
            world.create_reader(world.start_application(vendor, Placement{0}), {});
        world.run(10s);
        std::string samples;
        for (const Delivered& one : reader.received)
            samples += (one.id.writer == moved ? " m" : " o") + std::to_string(one.id.number.value);
        return samples;
    }

    World world;
    Application* older{nullptr};
    Application* newer{nullptr};
    Guid moved;
};

TEST_CASE("moved samples keep their places among those of another writer") {
    const Other other = GENERATE(Other::in_same_group, Other::in_another_group, Other::moves_too);
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    CAPTURE(other, vendor.value);
    CHECK(TwoWriters(other).late_reader_gets(vendor) == " m1 o1 m2 m3 o2 m4");
}

TEST_CASE("moved samples keep their places if the daemon ends at any moment of the move") {
    const Ending ending = GENERATE(Ending::killed, Ending::power_cut, Ending::stopped);
    const int delay = GENERATE(0, 1, 2, 3, 4, 5, 6, 8, 1'000);
    CAPTURE(ending, delay);
    TwoWriters two(Other::in_same_group);
    bool is_copied = false;
    two.world.daemon().on_command = [&](const store::Command& command) {
        is_copied = is_copied || std::holds_alternative<store::CopyWriter>(command);
    };
    REQUIRE(two.world.run_until([&] { return is_copied; }, 4s));
    two.world.run(std::chrono::milliseconds{delay});
    two.world.end_daemon(ending);
    two.world.start_daemon();
    CHECK(two.late_reader_gets(vendor::eclipse) == " m1 o1 m2 m3 o2 m4");
}

}  // namespace moved_order_test
