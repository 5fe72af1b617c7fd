// Writers of one topic that disagree in DURABILITY_SERVICE or in their type: the daemon reports the
// later writer, and the first writer's contract stays in force.
#include "sim/world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace conflict_test {

using namespace durability;
using namespace durability::test;

namespace {

using Lines = std::vector<std::string>;

EndpointChoice keeping_last(std::int32_t depth,
                            DurabilityKind durability = DurabilityKind::persistent) {
    return {.durability = durability,
            .service = DurabilityServiceQos{.history = {HistoryKind::keep_last, depth}}};
}

// A new process writes the samples 1 to 4, and exits.
Guid publish(World& world, const EndpointChoice& choice, VendorId vendor = vendor::eclipse) {
    Application& talker = world.start_application(vendor);
    ModelWriter& writer = world.create_writer(talker, choice);
    REQUIRE(world.run_until([&] { return writer.matched() > 0; }, 10s));
    world.write(writer, 4);
    REQUIRE(world.run_until_kept(writer));
    world.end_application(talker, Ending::farewell);
    return writer.guid();
}

// The sample numbers that a late reader gets of each of the writers.
Lines read_late(World& world, const EndpointChoice& choice, const std::vector<Guid>& writers) {
    Application& listener = world.start_application(vendor::eprosima);
    const AppReader& reader = world.create_reader(listener, choice);
    world.run(10s);  // simulated time, in which a surplus sample would arrive too
    Lines received;
    for (const Guid& writer : writers)
        received.push_back(reader.numbers_of(writer));
    world.end_application(listener, Ending::farewell);
    return received;
}

void restart(World& world, Ending ending) {
    world.end_daemon(ending);
    world.start_daemon();
}

// The log lines of both events since the daemon's start.
Lines reported(World& world) {
    Lines lines;
    for (const Event& event : world.daemon().events()) {
        if (event.kind == EventKind::ConflictingDurabilityService ||
            event.kind == EventKind::TopicMetaMismatch)
            lines.push_back(to_line(event));
    }
    return lines;
}

std::string contract_text(std::int32_t depth, std::string_view max_samples = "unlimited") {
    return fmt::format(
        "keep_last depth {} max_samples {} max_instances unlimited max_samples_per_instance "
        "unlimited",
        depth,
        max_samples);
}

std::string conflict(const Guid& writer, std::string_view announced, std::string_view in_force) {
    return fmt::format(R"(event=ConflictingDurabilityService topic=chatter writer={} )"
                       R"(announced="{}" in_force="{}")",
                       to_string(writer),
                       announced,
                       in_force);
}

}  // namespace

TEST_CASE("a writer with another DURABILITY_SERVICE is reported, and the first contract stays") {
    const auto durability = GENERATE(DurabilityKind::transient, DurabilityKind::persistent);
    const VendorId vendor = GENERATE(from_range(both_vendors));
    const auto [first_depth, later_depth, kept] = GENERATE(table<std::int32_t, std::int32_t, Lines>(
        {{2, 5, Lines{"", "3 4"}}, {5, 2, Lines{"4", "1 2 3 4"}}}));
    CAPTURE(name(durability), vendor.value, first_depth);
    World world;
    world.start_daemon();
    const Guid first = publish(world, keeping_last(first_depth, durability), vendor);
    CHECK(reported(world) == Lines{});
    const Guid later = publish(world, keeping_last(later_depth, durability), vendor);
    CHECK(reported(world) ==
          Lines{conflict(later, contract_text(later_depth), contract_text(first_depth))});
    CHECK(read_late(world, {.durability = durability}, {first, later}) == kept);
    restart(world, Ending::killed);
    CHECK(read_late(world, {.durability = durability}, {first, later}) == kept);
}

TEST_CASE("the first writer's contract stays when another writer is the first after a restart") {
    const auto durability = GENERATE(DurabilityKind::transient, DurabilityKind::persistent);
    const Ending ending = GENERATE(Ending::stopped, Ending::killed);
    CAPTURE(name(durability), ending);
    World world;
    world.start_daemon();
    std::vector writers{publish(world, keeping_last(2, durability))};
    // The second round shows that the conflicting writer has not changed the stored contract.
    for (const Lines& kept : {Lines{"", "3 4"}, Lines{"", "", "3 4"}}) {
        restart(world, ending);
        writers.push_back(publish(world, keeping_last(5, durability)));
        CHECK(reported(world) ==
              Lines{conflict(writers.back(), contract_text(5), contract_text(2))});
        CHECK(read_late(world, {.durability = durability}, writers) == kept);
    }
}

TEST_CASE("a later writer's smaller resource limit is reported, and does not apply") {
    World world;
    world.start_daemon();
    const Guid first = publish(world, keeping_last(5));
    EndpointChoice limited = keeping_last(5);
    limited.service =
        DurabilityServiceQos{.history = {HistoryKind::keep_last, 5}, .limits = {.max_samples = 3}};
    const Guid later = publish(world, limited);
    CHECK(reported(world) == Lines{conflict(later, contract_text(5, "3"), contract_text(5))});
    CHECK(read_late(world, limited, {first, later}) == Lines{"4", "1 2 3 4"});
}

TEST_CASE("a conflict in the cleanup delay alone shows that delay") {
    World world;
    world.start_daemon();
    publish(world, keeping_last(5));
    EndpointChoice delayed = keeping_last(5);
    delayed.service = DurabilityServiceQos{.service_cleanup_delay = {.seconds = 45},
                                           .history = {HistoryKind::keep_last, 5}};
    const Guid later = publish(world, delayed);
    CHECK(reported(world) ==
          Lines{conflict(later, contract_text(5) + " cleanup_delay 45s", contract_text(5))});
}

TEST_CASE("a writer with the first one's type and DURABILITY_SERVICE, or none, is not reported") {
    const EndpointChoice choice =
        GENERATE(keeping_last(2), EndpointChoice{.durability = DurabilityKind::persistent});
    CAPTURE(choice.service.has_value());
    World world;
    world.start_daemon();
    const Guid first = publish(world, keeping_last(2));
    const Guid second = publish(world, choice, vendor::eprosima);
    CHECK(reported(world) == Lines{});
    restart(world, Ending::stopped);
    const Guid third = publish(world, choice);
    CHECK(reported(world) == Lines{});
    CHECK(read_late(world, choice, {first, second, third}) == Lines{"", "", "3 4"});
}

TEST_CASE("writers with different DURABILITY_SERVICE do not conflict under a rule's contract") {
    World world;
    world.config.topics.front().contract.depth = 3;
    world.start_daemon();
    const Guid first = publish(world, keeping_last(2));
    const Guid later = publish(world, keeping_last(5));
    CHECK(reported(world) == Lines{});
    CHECK(read_late(world, keeping_last(2), {first, later}) == Lines{"", "2 3 4"});
}

TEST_CASE("a writer of another type is reported, and each type keeps its own contract") {
    const bool restarts_between = GENERATE(false, true);
    CAPTURE(restarts_between);
    const EndpointChoice text = keeping_last(2);
    EndpointChoice other = keeping_last(3);
    std::string fields;
    std::string kept_of_other;
    SECTION("another name") {
        other.type = "Other";
        fields = R"(type=Other keyed=no known_type=Text known_keyed=no description="")";
        kept_of_other = "2 3 4";
    }
    SECTION("the same name with a key") {
        other.type = "Text";
        other.keyed = true;
        fields = R"(type=Text keyed=yes known_type=Text known_keyed=no description="")";
        kept_of_other = "1 2 3 4";  // each sample is an instance
    }
    World world;
    world.start_daemon();
    const Guid first = publish(world, text, vendor::eprosima);
    if (restarts_between) restart(world, Ending::stopped);
    const Guid later = publish(world, other, vendor::eprosima);
    CHECK(reported(world) ==
          Lines{fmt::format(
              "event=TopicMetaMismatch topic=chatter writer={} {}", to_string(later), fields)});
    const auto check_served_separately = [&] {
        CHECK(read_late(world, text, {first, later}) == Lines{"3 4", ""});
        CHECK(read_late(world, other, {first, later}) == Lines{"", kept_of_other});
    };
    check_served_separately();
    restart(world, Ending::killed);
    check_served_separately();
}

TEST_CASE("a writer that describes the type differently is reported, and stored separately") {
    World world;
    world.start_daemon();
    EndpointChoice choice = keeping_last(2);
    choice.keyed = true;
    publish(world, choice, vendor::eprosima);
    publish(world, choice, vendor::eprosima);
    CHECK(reported(world) == Lines{});
    CHECK(world.daemon().retained().size() == 1);
    choice.describes_type_otherwise = true;
    const Guid later = publish(world, choice, vendor::eprosima);
    CHECK(reported(world) ==
          Lines{fmt::format("event=TopicMetaMismatch topic=chatter writer={} type=peers::SmallKey "
                            "keyed=yes known_type=peers::SmallKey known_keyed=yes "
                            "description=another",
                            to_string(later))});
    CHECK(world.daemon().retained().size() == 2);
}

}  // namespace conflict_test
