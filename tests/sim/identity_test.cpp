// The daemon becomes other participants while it runs: where peers cannot reach the old ones any
// more, or a copy of its disk claims to be them. Its store goes on, and so do writers and readers.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace identity_test {

using namespace durability;
using namespace durability::test;

namespace {

// Samples that came more than once.
std::size_t repeated(const AppReader& reader) {
    std::set<std::int64_t> numbers;
    for (const Delivered& sample : reader.received)
        numbers.insert(sample.id.number.value);
    return reader.count() - numbers.size();
}

ModelWriter& leave_history(World& world, int samples, std::size_t size = 64) {
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.create_writer(talker, {});
    world.run(200ms);
    for (int i = 0; i < samples; i += 20) {
        world.write(writer, 20, size);
        world.run(20ms);
    }
    REQUIRE(world.run_until_kept(writer, 60s));
    world.end_application(talker, Ending::farewell);
    world.run(1s);
    return writer;
}

}  // namespace

TEST_CASE("a reader that was served is given nothing again by other participants") {
    for (const VendorId readers : both_vendors) {
        CAPTURE(readers.value);
        World world;
        world.start_daemon();
        const ModelWriter& writer = leave_history(world, 20);
        Application& listener = world.start_application(readers);
        const AppReader& reader = world.create_reader(listener, {});
        world.run(2s);
        REQUIRE(reader.count() == 20);
        const GuidPrefix before = world.replay_prefix();

        world.replace_participants();
        world.run(5s);
        CHECK(world.replay_prefix() != before);
        CHECK(world.daemon().service().serving());
        // Nothing new: a change of the network does not fill the journal.
        CHECK(world.daemon().events_of(EventKind::ServedFromStoredMeta) == 0);
        CHECK(reader.count() == 20);
        CHECK(listener.knows(world.replay_prefix()));
        CHECK_FALSE(listener.knows(before));

        const AppReader& late = world.create_reader(world.start_application(readers), {});
        world.run(2s);
        CHECK(late.count() == 20);
        CHECK(late.numbers_of(writer.guid()) == reader.numbers_of(writer.guid()));
    }
}

TEST_CASE("a reader in the middle of its history is given the rest by other participants") {
    constexpr std::size_t total = 2'000;
    for (const VendorId readers : both_vendors) {
        for (const Ending ending : {Ending::farewell, Ending::stopped, Ending::killed}) {
            CAPTURE(readers.value, static_cast<int>(ending));
            World world;
            world.config.replay.max_rate = 400'000;
            world.start_daemon();
            leave_history(world, static_cast<int>(total), 1'000);
            Application& listener = world.start_application(readers);
            const AppReader& reader = world.create_reader(listener, {});
            REQUIRE(world.run_until([&] { return reader.count() > total / 2; }, 30s));

            if (ending == Ending::farewell) {
                world.replace_participants();
            } else {
                // The next run finds another network, too.
                world.end_daemon(ending);
                world.start_daemon();
                world.replace_participants();
            }
            REQUIRE(world.run_until([&] { return reader.count() >= total; }, 60s));
            world.run(10s);
            CHECK(reader.count() - repeated(reader) == total);
            // What was on its way: a window. Of a daemon that was killed, a second's worth more.
            CHECK(repeated(reader) <= (ending == Ending::killed ? 700 : 140));
        }
    }
}

TEST_CASE("participants are replaced while the disk does not answer, and nothing is lost") {
    for (const DurabilityKind durability :
         {DurabilityKind::transient_local, DurabilityKind::persistent}) {
        CAPTURE(static_cast<int>(durability));
        World world;
        world.start_daemon();
        Application& talker = world.start_application(vendor::eclipse);
        ModelWriter& writer = world.create_writer(talker, {.durability = durability});
        world.run(1s);
        world.write(writer, 10);
        REQUIRE(world.run_until_kept(writer));

        world.daemon().disk_hangs = true;
        world.write(writer, 10);
        world.run(500ms);
        CHECK(writer.kept().size() == 10);
        world.replace_participants();
        world.run(8s);
        CHECK(world.daemon().service().announced());
        world.write(writer, 10);
        world.run(1s);
        world.daemon().disk_hangs = false;
        CHECK(world.run_until([&] { return writer.all_acknowledged(); }, 30s));
        world.end_application(talker, Ending::farewell);
        world.run(1s);
        const AppReader& late = world.create_reader(world.start_application(vendor::eclipse),
                                                    {.durability = durability});
        world.run(3s);
        CHECK(late.count() == 30);
    }
}

TEST_CASE("other participants fetch what the store had no room for") {
    for (const VendorId writers : both_vendors) {
        CAPTURE(writers.value);
        World world;
        world.config.limits.total_samples = 10;
        world.start_daemon();
        ModelWriter& writer = world.create_writer(world.start_application(writers), {});
        world.run(1s);
        world.write(writer, 30);
        world.run(5s);
        CHECK(writer.kept().size() == 10);
        world.replace_participants();
        world.run(5s);
        CHECK(writer.kept().size() == 10);
        world.config.limits.total_samples = 1'000;
        std::ignore = world.reload();
        CHECK(world.run_until_kept(writer, 10s));
        CHECK(world.daemon().events_of(EventKind::SampleLost) == 0);
    }
}

TEST_CASE("two daemons with one identity part, and each records") {
    World world;
    world.start_daemon(0);
    world.copy_identity(0, 1);
    world.start_daemon(1);
    CHECK(world.replay_prefix(0) == world.replay_prefix(1));
    world.run(5s);
    CHECK(world.replay_prefix(0) != world.replay_prefix(1));

    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.create_writer(talker, {});
    world.run(1s);
    world.write(writer, 5);
    world.run(2s);
    for (const std::size_t which : {0U, 1U}) {
        CAPTURE(which);
        const DomainStatus status = world.daemon(which).status();
        REQUIRE(status.topics.size() == 1);
        CHECK(status.topics[0].retained_samples == 5);
    }
    const auto prefixes = std::pair(world.replay_prefix(0), world.replay_prefix(1));
    world.run(60s);
    CHECK(std::pair(world.replay_prefix(0), world.replay_prefix(1)) == prefixes);
}

TEST_CASE("a peer that met one of the two participants counts where addresses change") {
    for (const service::Side lost : {service::Side::ingest, service::Side::replay}) {
        CAPTURE(static_cast<int>(lost));
        World world;
        world.start_daemon();
        world.loses = [](const Buffer& /*datagram*/) { return true; };
        Application& listener = world.start_application(vendor::eclipse);
        world.cut(listener, lost);
        world.loses = nullptr;
        world.run(2s);
        const auto routes = world.daemon().service().peer_routes(world.now().mono);
        REQUIRE(routes.size() == 1);
        CHECK(routes.front().at == std::vector<IpAddress>{listener.locator().ip()});

        const auto is_remembered = [&] {
            const std::vector<store::Record> records = world.daemon().inventory().records;
            return std::ranges::any_of(records, [&](const store::Record& record) {
                return record.kind == store::RecordKind::peer &&
                       record.key == service::peer_key(listener.prefix());
            });
        };
        CHECK(is_remembered());
        world.end_application(listener, Ending::farewell);
        world.run(1s);
        CHECK_FALSE(is_remembered());
    }
}

}  // namespace identity_test
