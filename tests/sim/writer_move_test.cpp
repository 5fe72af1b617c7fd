// A Fast DDS process that is older than the daemon answers it by unicast, and seems confined to its
// host until its next periodic announcement. Its topic must end up as one group with all its
// samples.
#include "sim/world.hpp"

#include "service/rules/key_finders.hpp"
#include "support/small_key.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace writer_move_test {

using namespace durability;
using namespace durability::test;

namespace {

constexpr Placement here{0};
constexpr Placement there{1};

// The writer holds one sample for each instance, so the daemon has the only copy of the others.
struct OlderWriter {
    explicit OlderWriter(bool is_keyed = false) : choice{.depth = 1, .keyed = is_keyed} {
        world.use_hosts(2);
        world.applications_describe_types = true;
        choice.applies_depth = true;
        talker = &world.start_application(vendor::eprosima, here);
        writer = &world.create_writer(*talker, choice);
        // Just after a periodic announcement.
        world.run(4'450ms);
    }
    void start_daemon() {
        world.start_daemon();
        world.run(300ms);
        REQUIRE(groups() == "confined");
    }
    void write(int samples) {
        for (int i = 0; i < samples; ++i) {
            world.write(*writer);
            REQUIRE(world.run_until_kept(*writer));
        }
    }
    [[nodiscard]] std::string groups() {
        std::string names;
        for (const store::OpenedGroup& group : world.daemon().inventory().groups) {
            names += names.empty() ? "" : " ";
            names += group.meta.key.stays_on_host ? "confined" : "open";
        }
        return names;
    }
    void await_second_group() {
        REQUIRE(world.run_until([this] { return groups() != "confined"; }, 4s));
    }
    [[nodiscard]] std::string late_reader_gets(const Placement& where) {
        Application& listener = world.start_application(vendor::eprosima, where);
        const AppReader& reader = world.create_reader(listener, {.keyed = choice.keyed});
        world.run(10s);
        world.end_application(listener, Ending::farewell);
        return reader.numbers_of(writer->guid());
    }
    [[nodiscard]] std::string warnings() {
        std::string lines;
        for (const Event& event : world.daemon().events()) {
            if (event.kind == EventKind::SampleLost || event.kind == EventKind::TopicIncomplete ||
                event.kind == EventKind::WriterRetired || event.kind == EventKind::WriterExpired)
                lines += to_line(event) + "\n";
        }
        return lines;
    }

    World world;
    EndpointChoice choice;
    Application* talker{nullptr};
    ModelWriter* writer{nullptr};
};

TEST_CASE("a writer that turns out not to be confined takes its samples along") {
    const int early = GENERATE(0, 5);
    const bool is_full = GENERATE(false, true);
    CAPTURE(early, is_full);
    OlderWriter old;
    if (is_full) old.world.config.limits.total_samples = 8;
    old.start_daemon();
    old.write(early);
    old.await_second_group();
    old.world.run(1s);
    CHECK(old.groups() == "open");
    old.write(3);
    CHECK(old.warnings().empty());
    old.world.end_application(*old.talker, Ending::farewell);
    old.world.run(20s);
    CHECK(old.late_reader_gets(there) == numbers(1, early + 3));
    CHECK(old.late_reader_gets(here) == numbers(1, early + 3));
}

TEST_CASE("a row that is deleted after the move stays deleted") {
    OlderWriter old(true);
    old.world.config.default_contract = {};
    old.world.config.default_contract.cleanup = ContractCleanup::disposed;
    old.world.config.default_contract.cleanup_delay = 1s;
    old.start_daemon();
    for (const int key : {1, 2})
        old.world.change(*old.talker, *old.writer, {static_cast<std::uint8_t>(key)});
    old.await_second_group();
    old.world.run(1s);
    old.world.change(*old.talker, *old.writer, {2, Lifecycle::dispose_unregister});
    old.world.run(1s);
    old.world.end_application(*old.talker, Ending::killed);
    old.world.run(70s);
    CHECK(old.late_reader_gets(here) == "1");
}

TEST_CASE("a move loses nothing if the daemon or the writer ends at any moment of it") {
    const Ending ending = GENERATE(Ending::killed, Ending::power_cut, Ending::stopped);
    const bool does_writer_end = GENERATE(false, true);
    const int delay = GENERATE(range(0, 24));
    CAPTURE(ending, does_writer_end, delay);
    OlderWriter old;
    old.start_daemon();
    old.write(5);
    old.await_second_group();
    old.world.run(std::chrono::microseconds{500 * delay});
    old.world.end_daemon(ending);
    if (does_writer_end) old.world.end_application(*old.talker, Ending::killed);
    old.world.start_daemon();
    old.world.run(70s);
    if (!does_writer_end) old.world.end_application(*old.talker, Ending::killed);
    old.world.run(30s);
    CHECK(old.late_reader_gets(here) == numbers(1, 5));
    // A daemon that ends before it has stored the correction knows the dead writer only as
    // confined.
    const bool may_stay = does_writer_end && old.groups() == "confined" && delay < 12;
    CHECK(old.groups() == (may_stay ? "confined" : "open"));
}

// Adds what release 0.9.0 left behind: a confined group with the writer's first two rows.
void add_frozen_copy(World& world, const Guid& writer) {
    store::StoreOptions options;
    options.disk_directory = "/disk/0";
    options.memory_directory = "/run/0";
    options.key_finders = service::key_finders(world.config);
    std::vector<store::Completion> out;
    const auto store = store::Store::open(world.files(), options, world.now().wall, out);
    REQUIRE(store.has_value());
    GroupMeta meta = (*store)->groups().at(0).meta;
    meta.key.stays_on_host = true;
    (*store)->execute(store::OpenGroup{1, meta}, out);
    const GroupHandle group = std::get<store::GroupOpened>(out.back()).result.value().handle;
    store::AppendBatch batch;
    for (const int key : {1, 2}) {
        SampleMeta sample;
        sample.id = {writer, SequenceNumber{key}};
        sample.source_timestamp = to_timestamp(world.now().wall - 1h);
        sample.payload_kind = PayloadKind::data;
        const Buffer payload = payload_of({static_cast<std::uint8_t>(key)});
        batch.add(
            group, writer, sample.id.number, sample, world.now().wall, Payload::borrowed(payload));
    }
    (*store)->execute(store::Append{std::move(batch)}, out);
    REQUIRE((*store)->close(out).has_value());
}

TEST_CASE("the copy that an earlier release has left in a confined group is removed") {
    const bool does_writer_end = GENERATE(false, true);
    CAPTURE(does_writer_end);
    OlderWriter old(true);
    World& world = old.world;
    world.config.default_contract = {};
    world.config.default_contract.cleanup = ContractCleanup::disposed;
    world.config.default_contract.cleanup_delay = 1s;
    old.start_daemon();
    old.await_second_group();
    world.run(1s);
    for (const int key : {1, 2})
        world.change(*old.talker, *old.writer, {static_cast<std::uint8_t>(key)});
    world.change(*old.talker, *old.writer, {2, Lifecycle::dispose_unregister});
    world.run(70s);
    world.end_daemon(Ending::stopped);
    if (does_writer_end) world.end_application(*old.talker, Ending::killed);
    add_frozen_copy(world, old.writer->guid());
    world.start_daemon();
    world.run(2s);
    CHECK(old.groups() == "open");
    CHECK(old.late_reader_gets(here) == "1");
    CHECK(old.late_reader_gets(there) == "1");
}

TEST_CASE("the samples of a writer that is confined stay in their group through a restart") {
    World world;
    world.use_hosts(2);
    world.start_daemon();
    Application& talker =
        world.start_application(vendor::eprosima, Placement{0, Confinement::discovery_range});
    const ModelWriter& writer = world.write_history(talker, 3);
    world.end_application(talker, Ending::killed);
    world.end_daemon(Ending::stopped);
    world.start_daemon();
    world.run(40s);
    const AppReader& near = world.create_reader(world.start_application(vendor::eclipse, here), {});
    const AppReader& far = world.create_reader(world.start_application(vendor::eclipse, there), {});
    world.run(10s);
    CHECK(near.numbers_of(writer.guid()) == numbers(1, 3));
    CHECK(far.count() == 0);
}

}  // namespace
}  // namespace writer_move_test
