// Several daemons in one domain (durabilityd(8), SEVERAL DAEMONS): each keeps everything, one
// serves a late reader, and another one takes over when that is gone.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace several_daemons_test {

using namespace durability;
using namespace durability::test;

namespace {

// Until ranks are settled (twice the handover window), and then some.
constexpr auto settled = 6s;
// Longer than the lease of a daemon or a writer.
constexpr auto lease_over = 35s;
const std::string all = "1 2 3 4 5 6 7 8 9 10";

// Daemon 0 has the lower GUID: it goes first unless priorities say otherwise.
struct Pair {
    World world;

    explicit Pair(std::uint64_t seed = 1, LinkConditions conditions = {})
        : world(seed, conditions) {}

    void start(std::size_t which, std::uint64_t priority = 0) {
        world.config.replay.priority = priority;
        world.start_daemon(which);
    }
    // Ten samples of a writer that is gone, in both daemons.
    Guid leave_history(const EndpointChoice& choice = {}) {
        Application& talker = world.start_application(vendor::eprosima);
        ModelWriter& writer = world.create_writer(talker, choice);
        world.run(500ms);
        world.write(writer, 10);
        REQUIRE(world.run_until_kept(writer));
        world.run(1s);
        world.end_application(talker, Ending::farewell);
        world.run(1s);
        return writer.guid();
    }
    AppReader& join(VendorId vendor, const EndpointChoice& choice = {}) {
        return world.create_reader(world.start_application(vendor), choice);
    }
    // How many late readers that daemon has given anything.
    std::size_t served_by(std::size_t which) {
        std::size_t count = 0;
        for (const ReaderStatus& reader : world.daemon(which).status().readers)
            count += reader.sent > 0 ? 1U : 0U;
        return count;
    }
    std::string reason(std::size_t which, const AppReader& reader) {
        for (const ReaderStatus& known : world.daemon(which).status().readers) {
            if (known.guid == reader.data.guid) return known.reason;
        }
        return "not known";
    }
};

}  // namespace

TEST_CASE("of two daemons one serves a late reader, of either vendor and any kind") {
    for (const VendorId vendor : both_vendors) {
        for (const auto durability : {DurabilityKind::transient_local, DurabilityKind::transient}) {
            CAPTURE(vendor.value, static_cast<int>(durability));
            Pair pair;
            pair.start(0);
            pair.start(1);
            pair.world.run(settled);
            const EndpointChoice choice{.durability = durability};
            const Guid writer = pair.leave_history(choice);
            const AppReader& reader = pair.join(vendor, choice);
            pair.world.run(2s);
            CHECK(reader.numbers_of(writer) == all);
            pair.world.run(10s);
            CHECK(reader.numbers_of(writer) == all);
            CHECK(reader.count() == 10);
            CHECK(pair.served_by(0) == 1);
            CHECK(pair.served_by(1) == 0);
            CHECK(pair.reason(1, reader) == "served by the daemon on host simulated (priority 0)");
            for (const std::size_t which : {0U, 1U}) {
                const DomainStatus status = pair.world.daemon(which).status();
                // Neither the other one's replays nor its readers count.
                CHECK(status.writers.size() == 1);
                CHECK(status.readers.size() == 1);
                REQUIRE(status.topics.size() == 1);
                CHECK(status.topics[0].retained_samples == 10);
                CHECK(pair.world.daemon(which).events_of(EventKind::PeerServiceFound) == 1);
            }
        }
    }
}

TEST_CASE("the higher priority serves, whatever the GUIDs are") {
    Pair pair;
    pair.start(0);
    pair.start(1, 5);
    pair.world.run(settled);
    const Guid writer = pair.leave_history();
    const AppReader& reader = pair.join(vendor::eclipse);
    pair.world.run(10s);
    CHECK(reader.numbers_of(writer) == all);
    CHECK(pair.served_by(0) == 0);
    CHECK(pair.served_by(1) == 1);
    CHECK(pair.reason(0, reader) == "served by the daemon on host simulated (priority 5)");
    const TopicExplanation explained = pair.world.daemon(0).explain("chatter");
    bool is_named = false;
    for (const WriterExplanation& one : explained.writers)
        is_named = is_named || one.reason == "it replays what another daemon keeps";
    CHECK(is_named);
}

TEST_CASE("daemons that start at once with a reader there already serve it once") {
    for (const VendorId vendor : both_vendors) {
        for (std::uint64_t seed = 1; seed <= 20; ++seed) {
            CAPTURE(vendor.value, seed);
            LinkConditions conditions;
            conditions.max_delay = 30ms;
            Pair pair(seed, conditions);
            pair.start(0);
            pair.start(1);
            pair.world.run(settled);
            const Guid writer = pair.leave_history();
            pair.world.end_daemon(Ending::killed, 0);
            pair.world.end_daemon(Ending::killed, 1);
            pair.world.run(lease_over);
            AppReader& reader = pair.join(vendor);
            pair.world.run(1s);
            pair.start(0);
            pair.start(1);
            pair.world.run(40s);
            CHECK(reader.numbers_of(writer) == all);
        }
    }
}

TEST_CASE("when the serving daemon is killed the other one takes over after its lease") {
    for (const VendorId vendor : both_vendors) {
        CAPTURE(vendor.value);
        Pair pair;
        pair.start(0);
        pair.start(1);
        pair.world.run(settled);
        const Guid writer = pair.leave_history();
        const AppReader& early = pair.join(vendor);
        pair.world.run(6s);
        REQUIRE(early.numbers_of(writer) == all);
        pair.world.end_daemon(Ending::killed, 0);
        pair.world.run(1s);
        // Nobody can tell yet whether the better one is gone or comes back.
        const AppReader& between = pair.join(vendor);
        pair.world.run(10s);
        CHECK(between.count() == 0);
        CHECK(pair.reason(1, between) == "served by the daemon on host simulated (priority 0)");
        pair.world.run(lease_over);
        CHECK(pair.world.daemon(1).events_of(EventKind::PeerServiceLost) == 1);
        CHECK(between.numbers_of(writer) == all);
        const AppReader& late = pair.join(vendor);
        pair.world.run(3s);
        CHECK(late.numbers_of(writer) == all);
        CHECK(early.count() == 10);

        // The better one comes back: nobody gets anything twice, and new readers are its own again.
        pair.start(0);
        pair.world.run(settled);
        const AppReader& latest = pair.join(vendor);
        pair.world.run(10s);
        CHECK(latest.numbers_of(writer) == all);
        CHECK(pair.served_by(0) == 1);
        CHECK(early.count() == 10);
        CHECK(between.count() == 10);
        CHECK(late.count() == 10);
    }
}

TEST_CASE("a daemon that takes leave is followed at once") {
    Pair pair;
    pair.start(0);
    pair.start(1);
    pair.world.run(settled);
    const Guid writer = pair.leave_history();
    const AppReader& early = pair.join(vendor::eclipse);
    pair.world.run(2100ms);
    REQUIRE(early.numbers_of(writer) == all);
    pair.world.end_daemon(Ending::farewell, 0);
    pair.world.run(1s);
    const AppReader& late = pair.join(vendor::eclipse);
    pair.world.run(1s);
    CHECK(late.numbers_of(writer) == all);
    pair.world.run(5s);
    CHECK(early.count() == 10);
}

TEST_CASE("readers of one process are taken over together") {
    for (const auto durability : {DurabilityKind::transient_local, DurabilityKind::transient}) {
        CAPTURE(static_cast<int>(durability));
        Pair pair;
        pair.start(0);
        pair.start(1);
        pair.world.run(settled);
        const EndpointChoice choice{.durability = durability};
        const Guid writer = pair.leave_history(choice);
        pair.world.end_daemon(Ending::killed, 0);
        pair.world.run(1s);
        Application& listener = pair.world.start_application(vendor::eclipse);
        std::vector<const AppReader*> readers;
        for (int i = 0; i < 3; ++i) {
            readers.push_back(&pair.world.create_reader(listener, choice));
            pair.world.run(3s);
        }
        pair.world.run(lease_over);
        for (const AppReader* reader : readers)
            CHECK(reader->numbers_of(writer) == all);
    }
}

TEST_CASE("a better daemon that starts late leaves the readers that are there to the other") {
    for (const VendorId vendor : both_vendors) {
        CAPTURE(vendor.value);
        Pair pair;
        pair.start(1);
        pair.world.run(1s);
        Application& talker = pair.world.start_application(vendor::eprosima);
        ModelWriter& writer = pair.world.create_writer(talker, {});
        pair.world.run(500ms);
        pair.world.write(writer, 10);
        REQUIRE(pair.world.run_until_kept(writer));
        AppReader& early = pair.join(vendor);
        pair.world.run(5s);
        REQUIRE(early.numbers_of(writer.guid()) == all);
        // The writer gives the newcomer its history too.
        pair.start(0, 3);
        pair.world.run(1s);
        pair.world.end_application(talker, Ending::farewell);
        pair.world.run(100ms);
        const AppReader& soon = pair.join(vendor);
        pair.world.run(settled);
        CHECK(soon.numbers_of(writer.guid()) == all);
        CHECK(pair.served_by(0) == 0);
        const AppReader& late = pair.join(vendor);
        pair.world.run(10s);
        CHECK(late.numbers_of(writer.guid()) == all);
        CHECK(pair.served_by(0) == 1);
        CHECK(early.count() == 10);
        CHECK(soon.count() == 10);
    }
}

TEST_CASE("a worse daemon that starts late serves nobody who is there or comes") {
    for (const VendorId vendor : both_vendors) {
        CAPTURE(vendor.value);
        Pair pair;
        pair.start(0);
        pair.world.run(1s);
        Application& talker = pair.world.start_application(vendor::eprosima);
        ModelWriter& writer = pair.world.create_writer(talker, {});
        pair.world.run(500ms);
        pair.world.write(writer, 10);
        REQUIRE(pair.world.run_until_kept(writer));
        AppReader& early = pair.join(vendor);
        pair.world.run(5s);
        pair.start(1);
        pair.world.run(1s);
        pair.world.end_application(talker, Ending::farewell);
        pair.world.run(100ms);
        const AppReader& late = pair.join(vendor);
        pair.world.run(10s);
        CHECK(early.numbers_of(writer.guid()) == all);
        CHECK(late.numbers_of(writer.guid()) == all);
        CHECK(pair.served_by(0) == 1);
        CHECK(pair.served_by(1) == 0);
    }
}

TEST_CASE("a restart of either daemon within its lease changes nothing") {
    for (const VendorId vendor : both_vendors) {
        for (const std::size_t restarted : {0U, 1U}) {
            CAPTURE(vendor.value, restarted);
            Pair pair;
            pair.start(0);
            pair.start(1);
            pair.world.run(settled);
            const Guid writer = pair.leave_history();
            const AppReader& early = pair.join(vendor);
            pair.world.run(6s);
            pair.world.end_daemon(Ending::killed, restarted);
            pair.world.run(2s);
            const AppReader& between = pair.join(vendor);
            pair.world.run(2s);
            pair.start(restarted);
            pair.world.run(3s);
            const AppReader& late = pair.join(vendor);
            pair.world.run(10s);
            CHECK(early.count() == 10);
            CHECK(between.numbers_of(writer) == all);
            CHECK(late.numbers_of(writer) == all);
            CHECK(pair.served_by(1) == 0);
            // And it is written down.
            pair.world.end_daemon(Ending::killed, 0);
            pair.world.run(lease_over);
            pair.world.end_daemon(Ending::killed, 1);
            pair.world.run(1s);
            pair.start(1);
            pair.world.run(10s);
            CHECK(early.count() == 10);
            CHECK(between.count() == 10);
            CHECK(late.count() == 10);
        }
    }
}

TEST_CASE("a daemon that comes back with another priority hands over without serving twice") {
    Pair pair;
    pair.start(0, 1);
    pair.start(1, 2);
    pair.world.run(settled);
    const Guid writer = pair.leave_history();
    const AppReader& first = pair.join(vendor::eclipse);
    pair.world.run(6s);
    CHECK(pair.served_by(1) == 1);
    pair.world.end_daemon(Ending::stopped, 0);
    pair.world.run(1s);
    const AppReader& second = pair.join(vendor::eclipse);
    pair.world.run(3s);
    pair.start(0, 3);
    pair.world.run(1s);
    const AppReader& third = pair.join(vendor::eclipse);
    pair.world.run(settled + 1s);
    const AppReader& fourth = pair.join(vendor::eclipse);
    pair.world.run(10s);
    for (const AppReader* reader : {&first, &second, &third, &fourth})
        CHECK(reader->numbers_of(writer) == all);
    CHECK(pair.served_by(0) == 1);
    CHECK(pair.reason(1, fourth) == "served by the daemon on host simulated (priority 3)");
}

TEST_CASE("a topic that the better daemon does not serve is served by the other") {
    Pair pair;
    const std::vector<TopicRule> rules = pair.world.config.topics;
    TopicRule never;
    never.topic = "chatter";
    never.serve = ServeKind::never;
    pair.world.config.topics.insert(pair.world.config.topics.begin(), never);
    pair.start(0, 9);
    pair.world.config.topics = rules;
    pair.start(1);
    pair.world.run(settled);
    const Guid writer = pair.leave_history();
    pair.world.run(2s);
    const AppReader& reader = pair.join(vendor::eclipse);
    pair.world.run(1s);
    CHECK(reader.numbers_of(writer) == all);
    pair.world.run(10s);
    CHECK(reader.count() == 10);
    CHECK(pair.served_by(1) == 1);
}

TEST_CASE("what a living writer sent a reader is not sent again by the daemon that takes over") {
    for (const VendorId vendor : both_vendors) {
        CAPTURE(vendor.value);
        Pair pair;
        pair.start(0);
        pair.start(1);
        pair.world.run(settled);
        const Guid gone = pair.leave_history();
        Application& talker = pair.world.start_application(vendor::eprosima);
        ModelWriter& living = pair.world.create_writer(talker, {});
        pair.world.run(500ms);
        pair.world.write(living, 10);
        REQUIRE(pair.world.run_until_kept(living));
        pair.world.end_daemon(Ending::killed, 0);
        pair.world.run(1s);
        const AppReader& reader = pair.join(vendor);
        pair.world.run(5s);
        CHECK(reader.numbers_of(living.guid()) == all);
        pair.world.write(living, 1);
        pair.world.run(1s);
        pair.world.end_application(talker, Ending::farewell);
        pair.world.run(lease_over);
        CHECK(reader.numbers_of(gone) == all);
        CHECK(reader.numbers_of(living.guid()) == all + " 11");
    }
}

// Two robots: the daemons see each other, and each sees the processes of its own robot.
TEST_CASE("a reader that the better daemon does not know is served by the other") {
    for (const VendorId vendor : both_vendors) {
        for (const std::size_t better : {0U, 1U}) {
            CAPTURE(vendor.value, better);
            const std::size_t worse = 1 - better;
            Pair pair;
            pair.start(better, 1);
            pair.start(worse);
            pair.world.run(settled);
            const Guid writer = pair.leave_history();
            Application& hidden = pair.world.start_application(vendor);
            pair.world.cut(hidden, better);
            const AppReader& reader = pair.world.create_reader(hidden, {});
            pair.world.run(6s);
            CHECK(reader.numbers_of(writer) == all);
            CHECK(pair.served_by(worse) == 1);

            // The better one meets its process, and leaves that to the other.
            pair.world.restore(hidden, better);
            pair.world.run(settled);
            const AppReader& next = pair.world.create_reader(hidden, {});
            const AppReader& other = pair.join(vendor);
            pair.world.run(10s);
            CHECK(reader.count() == 10);
            CHECK(next.numbers_of(writer) == all);
            CHECK(other.numbers_of(writer) == all);
            CHECK(pair.served_by(worse) == 2);
            CHECK(pair.served_by(better) == 1);
            CHECK(pair.reason(better, next) ==
                  "served by the daemon on host simulated (priority 0)");
        }
    }
}

// Either daemon, with a process of its own robot, is out of reach of everybody for longer than all
// leases.
TEST_CASE("daemons that had lost each other serve nobody twice") {
    const bool restarts = GENERATE(false, true);
    for (const VendorId vendor : both_vendors) {
        for (const std::size_t lost : {0U, 1U}) {
            for (std::uint64_t seed = 1; seed <= 10; ++seed) {
                CAPTURE(vendor.value, lost, seed, restarts);
                const std::size_t present = 1 - lost;
                LinkConditions conditions;
                conditions.max_delay = 3ms;
                Pair pair(seed, conditions);
                World& world = pair.world;
                pair.start(0, 2);
                pair.start(1, 1);
                world.run(settled + seed * 377ms);
                const Guid writer = pair.leave_history();
                Application& carried = world.start_application(vendor);
                Application& left_behind = world.start_application(vendor);
                world.cut(carried, present);
                world.part(carried, left_behind);
                const AppReader& early = world.create_reader(left_behind, {});
                world.run(8s);
                world.cut(0, 1);
                world.cut(left_behind, lost);
                world.run(60s);
                Application& newcomer = world.start_application(vendor);
                world.cut(newcomer, lost);
                world.part(newcomer, carried);
                const AppReader& there = world.create_reader(newcomer, {});
                const AppReader& here = world.create_reader(carried, {});
                world.run(30s);
                CHECK(there.numbers_of(writer) == all);
                CHECK(here.numbers_of(writer) == all);
                if (restarts) {
                    world.end_daemon(Ending::killed, 1);
                    pair.start(1, 1);
                    world.run(5s);
                }
                world.restore(0, 1);
                world.restore(left_behind, lost);
                world.restore(newcomer, lost);
                world.restore(carried, present);
                world.run(60s);
                CHECK(early.count() == 10);
                CHECK(there.count() == 10);
                CHECK(here.count() == 10);
                const AppReader& next = world.create_reader(newcomer, {});
                const AppReader& late = pair.join(vendor);
                world.run(10s);
                CHECK(next.numbers_of(writer) == all);
                CHECK(late.numbers_of(writer) == all);
            }
        }
    }
}

// The better daemon's next announcement tells the other one to take the waiting reader's process,
// and makes that process introduce itself.
TEST_CASE("a reader that has waited through a partition within the lease is served once") {
    const bool daemons_are_apart = GENERATE(false, true);
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    for (int step = 0; step < 40; ++step) {
        CAPTURE(daemons_are_apart, vendor.value, step);
        Pair pair;
        World& world = pair.world;
        pair.start(0, 1);
        pair.start(1);
        world.run(settled);
        const Guid writer = pair.leave_history();
        if (daemons_are_apart) world.cut(0, 1);
        world.run(5s + step * 130ms);
        world.loses = [](const Buffer&) { return true; };
        Application& newcomer = world.start_application(vendor);
        world.loses = {};
        world.cut(newcomer, 0);
        const AppReader& reader = world.create_reader(newcomer, {});
        world.run(daemons_are_apart ? 5s + step * 370ms : 500ms + step * 100ms);
        world.restore(0, 1);
        world.restore(newcomer, 0);
        world.run(20s);
        CHECK(reader.numbers_of(writer) == all);
    }
}

TEST_CASE("three daemons: each takes its turn") {
    Pair pair;
    pair.start(0, 3);
    pair.start(1, 2);
    pair.start(2, 1);
    pair.world.run(settled);
    const Guid writer = pair.leave_history();
    std::vector<const AppReader*> readers;
    for (const std::size_t serving : {0U, 1U, 2U}) {
        CAPTURE(serving);
        readers.push_back(&pair.join(vendor::eclipse));
        pair.world.run(8s);
        CHECK(pair.served_by(serving) == 1);
        for (const AppReader* reader : readers)
            CHECK(reader->numbers_of(writer) == all);
        if (serving == 2) break;
        pair.world.end_daemon(Ending::killed, serving);
        pair.world.run(lease_over);
    }
}

TEST_CASE("three daemons: two that end within one lease leave the reader to the third") {
    for (const VendorId vendor : both_vendors) {
        CAPTURE(vendor.value);
        Pair pair;
        pair.start(0, 3);
        pair.start(1, 2);
        pair.start(2, 1);
        pair.world.run(settled);
        const Guid writer = pair.leave_history();
        pair.world.end_daemon(Ending::killed, 0);
        pair.world.run(1s);
        const AppReader& reader = pair.join(vendor);
        pair.world.run(10s);
        CHECK(reader.count() == 0);
        pair.world.end_daemon(Ending::killed, 1);
        pair.world.run(2 * lease_over);
        CHECK(reader.numbers_of(writer) == all);
    }
}

TEST_CASE("more daemons than each takes notice of: one serves", "[full]") {
#ifdef __SANITIZE_ADDRESS__
    constexpr std::uint64_t seeds = 1;  // each takes minutes with instrumented code
#else
    constexpr std::uint64_t seeds = 4;
#endif
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        CAPTURE(seed);
        LinkConditions conditions;
        conditions.max_delay = 30ms;
        Pair pair(seed, conditions);
        for (std::size_t which = 0; which < 13; ++which)
            pair.start(which);
        pair.world.run(10s);
        const Guid writer = pair.leave_history();
        const AppReader& reader = pair.join(seed % 2 == 0 ? vendor::eprosima : vendor::eclipse);
        pair.world.run(40s);
        CHECK(reader.numbers_of(writer) == all);
    }
}

namespace {

// A publisher that comes, writes and ends, out of reach of one daemon and its neighbour. It meets
// everybody else.
Guid publish_without(World& world, std::size_t absent, int samples, std::size_t size = 64) {
    Application& talker = world.start_application(vendor::eprosima);
    if (world.has_daemon(absent)) world.cut(talker, absent);

    ModelWriter& writer = world.create_writer(talker, {});
    world.run(500ms);
    world.write(writer, samples, size);
    world.run(4s);
    world.end_application(talker, Ending::farewell);
    world.run(1s);
    return writer.guid();
}

}  // namespace

TEST_CASE("a daemon that was away gets from the other what was published meanwhile") {
    const auto ending =
        GENERATE(Ending::killed, Ending::stopped, Ending::farewell, Ending::power_cut);
    const Duration absence = GENERATE(2s, 60s);
    const Duration before_that = GENERATE(0s, lease_over);
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    CAPTURE(static_cast<int>(ending), absence / 1s, before_that / 1s, vendor.value);
    Pair pair;
    World& world = pair.world;
    pair.start(0, 2);
    pair.start(1, 1);
    world.run(settled);
    const Guid before = publish_without(world, 2, 10, 50'000);
    world.run(before_that);
    world.end_daemon(ending, 0);
    world.run(absence);
    const Guid meanwhile = publish_without(world, 0, 3);
    pair.start(0, 2);
    const AppReader& early = pair.join(vendor);
    world.run(20s);
    CHECK(early.numbers_of(before) == all);
    CHECK(early.numbers_of(meanwhile) == "1 2 3");
    CHECK(early.count() == 13);
    // The other one does not send again what was here, but for the last seconds.
    const Locator home = world.daemon(0).addresses().locators[service::Side::ingest];
    if (before_that == lease_over) CHECK(world.sent_to(home).octets < 300'000);
    world.end_daemon(Ending::farewell, 1);
    world.run(5s);
    const AppReader& late = pair.join(vendor);
    world.run(10s);
    CHECK(late.numbers_of(before) == all);
    CHECK(late.numbers_of(meanwhile) == "1 2 3");
    CHECK(late.count() == 13);
}

TEST_CASE("what is older than what a daemon has does not come back from another") {
    Pair pair;
    World& world = pair.world;
    pair.start(0, 2);
    pair.start(1, 1);
    world.run(settled);
    const Guid missed = publish_without(world, 0, 3);
    world.end_daemon(Ending::killed, 0);
    world.run(60s);
    pair.start(0, 2);
    const Guid newer = pair.leave_history();
    world.run(20s);
    world.end_daemon(Ending::farewell, 1);
    world.run(5s);
    const AppReader& late = pair.join(vendor::eprosima);
    world.run(10s);
    CHECK(late.numbers_of(newer) == all);
    CHECK((late.numbers_of(missed).empty() || late.received.front().id.writer == missed));
}

}  // namespace several_daemons_test
