// A stalled writer is offered a new reader, without loss and unnoticed by other processes. And an
// endpoint that the daemon has retracted stays retracted after a restart.
#include "sim/enclaves.hpp"
#include "sim/world.hpp"

#include "wire/frame.hpp"
#include "wire/header.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace healing_test {

using namespace durability;
using namespace durability::test;

namespace {

// The daemon's endpoints that speak in the datagram, but for the built-in ones.
std::set<EntityId> senders_in(const Buffer& datagram) {
    std::set<EntityId> ids;
    if (wire::decode_header(datagram)->vendor != vendor::own) return ids;
    ByteView frames = ByteView(datagram).subspan(wire::header_size);
    for (auto frame = wire::take_frame(frames); frame; frame = wire::take_frame(frames)) {
        if (wire::has_content(*frame) && !wire::endpoints_of(*frame)->sender.is_builtin())
            ids.insert(wire::endpoints_of(*frame)->sender);
    }
    return ids;
}

// Cyclone DDS keeps such samples only until its readers have acknowledged them, or are gone.
const EndpointChoice orders{.durability = DurabilityKind::transient};

struct WatchedWorld : World {
    explicit WatchedWorld(bool is_secured = false) {
        watches = [this](const Buffer& datagram, std::size_t) {
            senders.merge(senders_in(datagram));
        };
        if (!is_secured) return;
        static const Enclaves enclaves({.topics = {{.submessage = "SIGN"}}});
        daemon_credentials = enclaves.daemon;
        application_credentials = enclaves.below;
    }

    // The process no longer hears the readers that it has now, and the writer's next samples are
    // lost.
    void break_match(ModelWriter& writer) {
        loses = [](const Buffer&) { return true; };
        write(writer, 3);
        run(10ms);
        loses = [broken = senders, to = writer.guid().prefix](const Buffer& datagram) {
            return std::search(
                       datagram.begin(), datagram.end(), to.octets.begin(), to.octets.end()) !=
                       datagram.end() &&
                   std::ranges::any_of(senders_in(datagram),
                                       [&](EntityId id) { return broken.contains(id); });
        };
    }
    bool run_until_acknowledged(const ModelWriter& writer, Duration limit) {
        return run_until([&] { return writer.matched() == 1 && writer.all_acknowledged(); }, limit);
    }
    void restart() {
        end_daemon(Ending::killed);
        start_daemon();
    }
    void serve(ServeKind kind) { config.topics.front().serve = kind; }
    TopicStatus topic() { return daemon().status().topics.at(0); }

    std::set<EntityId> senders;
};

}  // namespace

TEST_CASE("a stalled match is healed, and the writers of other processes notice nothing") {
    WatchedWorld world(GENERATE(false, true));
    const VendorId vendor = GENERATE(from_range(both_vendors));
    world.start_daemon();
    ModelWriter& writer = world.write_history(world.start_application(vendor), 2, orders);
    ModelWriter& other = world.write_history(world.start_application(vendor), 1, orders);
    for (const std::uint64_t stored : {7U, 11U}) {
        world.break_match(writer);
        CHECK(world.run_until([&] { return writer.all_acknowledged() || other.matched() != 1; },
                              30s));
        CHECK(other.matched() == 1);
        CHECK(writer.matched() == 1);
        world.write(other);
        CHECK(world.run_until_acknowledged(other, 1s));
        CHECK(world.topic().retained_samples == stored);
        CHECK(world.topic().state == TopicState::ok);
    }

    world.serve(ServeKind::never);
    world.reload();
    world.run(1s);
    CHECK(writer.matched() == 0);
}

TEST_CASE("a kill at any stage of healing loses nothing, and leaves the writer one reader") {
    WatchedWorld world(GENERATE(false, true));
    const auto delay = GENERATE(range(10, 18));
    CAPTURE(delay);
    world.start_daemon();
    ModelWriter& writer = world.write_history(world.start_application(vendor::eclipse), 2, orders);
    world.break_match(writer);
    world.run(std::chrono::seconds{delay});
    world.end_daemon(Ending::killed);
    world.write(writer);
    world.run(1s);
    world.start_daemon();
    CHECK(world.run_until_acknowledged(writer, 30s));
    world.run(40s);
    CHECK(writer.matched() == 1);
    CHECK(world.topic().retained_samples == 6);
}

TEST_CASE("healing backs off and ends, and no reader goes while a sample is missing") {
    WatchedWorld world;
    world.start_daemon();
    ModelWriter& writer = world.write_history(world.start_application(vendor::eclipse), 2, orders);
    world.loses = has_user_data;
    world.write(writer);
    for (const auto pause : {10s, 20s, 40s, 80s}) {
        const std::size_t before = writer.matched();
        const auto has_changed = [&] { return writer.matched() != before; };
        CHECK_FALSE(world.run_until(has_changed, pause - 1s));
        REQUIRE(world.run_until(has_changed, 6s));
        CHECK(writer.matched() == before + 1);
    }
    CHECK_FALSE(world.run_until([&] { return writer.matched() != 5; }, 400s));
    CHECK(world.topic().state == TopicState::stalled);

    world.loses = nullptr;
    CHECK(world.run_until_acknowledged(writer, 15s));
    CHECK(world.topic().retained_samples == 3);
}

TEST_CASE("a writer that the daemon holds back gets no new reader") {
    WatchedWorld world;
    const bool is_full = GENERATE(true, false);
    if (is_full) world.config.limits.total_samples = 3;
    world.start_daemon();
    ModelWriter& writer = world.write_history(
        world.start_application(vendor::eclipse), 2, {.durability = DurabilityKind::persistent});
    world.daemon().disk_hangs = !is_full;
    world.write(writer, 3);
    world.run(1s);
    world.loses = has_user_data;
    world.write(writer);
    CHECK_FALSE(world.run_until([&] { return writer.matched() != 1; }, 60s));
    CHECK(writer.kept().size() < 5);
}

TEST_CASE("no retracted entity id returns after a restart, and a lost dispose is repeated") {
    WatchedWorld world(GENERATE(false, true));
    const bool is_dispose_lost = GENERATE(false, true);
    world.start_daemon();
    Application& gone = world.start_application(vendor::eclipse);
    world.write_history(gone, 2);
    world.end_application(gone, Ending::farewell);
    Application& listener = world.start_application(vendor::eprosima);
    const AppReader& reader = world.create_reader(listener, {});
    ModelWriter& writer = world.create_writer(world.start_application(vendor::eclipse), {});
    world.run(10s);
    const std::set<EntityId> retracted = world.senders;
    REQUIRE(retracted.size() == 2);

    world.loses = [&](const Buffer&) { return is_dispose_lost; };
    world.serve(ServeKind::never);
    world.reload();
    world.run(is_dispose_lost ? 1s : 40s);
    world.serve(ServeKind::transient_local);
    world.restart();
    world.senders.clear();
    world.loses = nullptr;
    world.write(writer);
    world.run(5s);
    CHECK(writer.kept().size() == 1);
    CHECK(writer.all_acknowledged());
    CHECK(listener.known_writers("chatter") == 2);
    CHECK(reader.count() == 3);

    world.create_reader(world.start_application(vendor::eprosima), {});
    world.run(5s);
    CHECK(world.senders.size() == 2);
    for (const EntityId id : retracted)
        CHECK_FALSE(world.senders.contains(id));
}

TEST_CASE("a kill as soon as a peer has the dispose of a reader does not bring its id back") {
    WatchedWorld world;
    world.start_daemon();
    ModelWriter& writer = world.write_history(world.start_application(vendor::eclipse), 2);
    const EntityId retracted = *world.senders.begin();
    world.daemon().store_delay = 200ms;
    world.serve(ServeKind::never);
    world.reload();
    REQUIRE(world.run_until([&] { return writer.matched() == 0; }, 1s));
    world.serve(ServeKind::transient_local);
    world.restart();
    world.senders.clear();
    world.write(writer);
    CHECK(world.run_until_kept(writer));
    CHECK_FALSE(world.senders.contains(retracted));
}

}  // namespace healing_test
