// What goes when: retired writers, ended instances, lifespans, dead bytes.
#include "store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <random>

namespace lifetime_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);
constexpr std::int64_t t0 = 1'800'000'000;

constexpr std::int64_t endless = -1;

Contract with_delay(Contract contract, std::int64_t seconds) {
    contract.cleanup_delay =
        seconds == endless ? infinite_duration : Duration{std::chrono::seconds{seconds}};
    return contract;
}

MonoTime mono_at(std::int64_t seconds) {
    return MonoTime{std::chrono::seconds{seconds}};
}

bool disk_holds(const FaultyFileSystem& files, const Buffer& payload) {
    for (const std::string& path : files.files()) {
        const Buffer content = files.content(path).value();
        if (std::search(content.begin(), content.end(), payload.begin(), payload.end()) !=
            content.end()) {
            return true;
        }
    }
    return false;
}

}  // namespace

TEST_CASE(
    "a retired writer's history stays for the delay, over restarts, and then leaves the disk") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(10), 60)));
    world.append(topic, w1, 1, payload_of(1));
    world.store->execute(WriterGone{topic, w1, wall_at(t0)}, world.out);
    CHECK(world.count(EventKind::WriterRetired) == 0);  // not before the marker is on disk
    world.sync();
    CHECK(world.count(EventKind::WriterRetired) == 1);
    world.append(topic, w2, 1, payload_of(2));
    world.drop();
    files.restart(PowerCut::drop_unsynced);  // the marker is on disk before anything else
    REQUIRE(world.open(wall_at(t0 + 30)));
    const GroupHandle again = world.opened("t").handle;
    CHECK(world.kept(again).size() == 1);  // w2's sample was never synced
    world.tell(Sweep{wall_at(t0 + 59), {}});
    CHECK(world.kept(again).size() == 1);
    world.tell(Sweep{wall_at(t0 + 60), {}});
    CHECK(world.kept(again).empty());
    CHECK(world.count(EventKind::WriterExpired) == 1);
    CHECK_FALSE(disk_holds(files, payload_of(1)));
    REQUIRE(world.reopen());
    CHECK(world.kept(world.opened("t").handle).empty());
    CHECK(world.store->status().use.retired_writers == 0);
}

TEST_CASE("delay zero removes at once, an infinite delay never, and a writer may come back") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle zero = world.group(unkeyed_topic("zero", with_delay(keep_last(10), 0)));
    const GroupHandle never = world.group(unkeyed_topic("never", keep_last(10)));
    const GroupHandle finite = world.group(unkeyed_topic("finite", with_delay(keep_last(10), 5)));
    for (const GroupHandle topic : {zero, never, finite}) {
        world.append(topic, w1, 1, payload_of(1));
        world.tell(WriterGone{topic, w1, wall_at(t0)});
    }
    CHECK(world.kept(zero).empty());
    world.tell(ResumeWriter{0, finite, w1});
    REQUIRE(world.reopen());
    world.tell(Sweep{wall_at(t0 + 1'000'000), {}});
    CHECK(world.kept(world.opened("zero").handle).empty());
    CHECK(world.kept(world.opened("never").handle).size() == 1);
    CHECK(world.kept(world.opened("finite").handle).size() == 1);
    CHECK_FALSE(world.opened("finite").writers.at(0).retired);
    CHECK(world.opened("never").writers.at(0).retired);
}

TEST_CASE("a writer that came back stays, whatever becomes of the log that says so") {
    const bool is_rewritten = GENERATE(false, true);
    CAPTURE(is_rewritten);
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.segment_bytes = 4096;
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(keyed_topic("t", with_delay(keep_last(1), 600)));
    std::int64_t number = 0;
    const auto append = [&](std::uint32_t instance, std::size_t size) {
        ++number;
        world.append(topic, w1, number, payload_of(number, size), key_of(instance));
        world.work();
    };
    append(1, 24);
    append(2, 24);
    append(2, 24);
    world.tell(WriterGone{topic, w1, wall_at(t0)});
    world.tell(CompactGroup{7, topic});
    world.work();  // nothing is appended to this log any more
    world.tell(ResumeWriter{0, topic, w1});
    if (is_rewritten) {
        append(3, 24);
        world.tell(PurgeSamples{7, topic, {}, key_of(3)});
        world.work();
    } else {
        for (int i = 0; i < 10; ++i)
            append(2, 1000);
    }
    REQUIRE(world.close());
    REQUIRE(world.open(wall_at(t0 + 1'000)));
    CHECK_FALSE(world.opened("t").writers.at(0).retired);
    world.tell(Sweep{wall_at(t0 + 1'000), mono_at(5)});
    CHECK(world.kept(world.opened("t").handle).size() == 2);
}

TEST_CASE("a changed delay counts for writers that have ended already, also after a restart") {
    const auto [before, after, goes_at] =
        GENERATE(table<std::int64_t, std::int64_t, std::optional<std::int64_t>>({
            {60, 600, 600},
            {600, 60, 60},
            {60, endless, std::nullopt},
            {endless, 60, 50 + 60},  // when the writer ended was not kept
        }));
    const bool restarts = GENERATE(false, true);
    CAPTURE(before, after, restarts);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(10), before)));
    world.append(topic, w1, 1, payload_of(1));
    world.tell(WriterGone{topic, w1, wall_at(t0)});
    if (restarts) {
        REQUIRE(world.close());
        REQUIRE(world.open(wall_at(t0 + 50)));
    }
    world.tell(Sweep{wall_at(t0 + 50), {}});
    topic = world.group(unkeyed_topic("t", with_delay(keep_last(10), after)));
    world.sync();
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    REQUIRE(world.open(wall_at(t0 + 50)));
    topic = world.opened("t").handle;
    world.tell(Sweep{wall_at(t0 + goes_at.value_or(1'000'000) - 1), {}});
    CHECK(world.kept(topic).size() == 1);
    world.tell(Sweep{wall_at(t0 + goes_at.value_or(1'000'000)), {}});
    CHECK(world.kept(topic).size() == (goes_at ? 0 : 1));
}

TEST_CASE(
    "a writer that comes back after the delay does not replace what had replaced its samples") {
    const std::int64_t delay = GENERATE(0, 60);
    const bool restarts = GENERATE(false, true);
    CAPTURE(delay, restarts);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(1), delay)));
    world.append(topic, w1, 1, payload_of(1));
    world.append(topic, w2, 1, payload_of(2));
    world.tell(WriterGone{topic, w1, wall_at(t0)});
    world.tell(Sweep{wall_at(t0 + 61), {}});
    world.work();
    CHECK_FALSE(disk_holds(files, payload_of(1)));
    if (restarts) {
        REQUIRE(world.close());
        REQUIRE(world.open(wall_at(t0 + 70)));
        topic = world.opened("t").handle;
    }
    world.tell(ResumeWriter{0, topic, w1});
    world.append(topic, w1, 1, payload_of(1));
    REQUIRE(world.kept(topic).size() == 1);
    CHECK(world.kept(topic)[0].writer == w2);
    // Nothing is left that it could replace: its numbers go too.
    for (const Guid& writer : {w1, w2})
        world.tell(WriterGone{topic, writer, wall_at(t0 + 70)});
    for (const std::int64_t later : {130, 160})
        world.tell(Sweep{wall_at(t0 + later), {}});
    CHECK(world.opened("t").writers.empty());
}

TEST_CASE("of a writer whose samples were replaced nothing stays for longer than a day") {
    const ContractScope scope = GENERATE(ContractScope::topic, ContractScope::node);
    const bool restarts = GENERATE(false, true);
    CAPTURE(scope, restarts);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    Contract contract = keep_last(1);
    contract.scope = scope;
    GroupHandle topic = world.group(unkeyed_topic("t", contract));
    world.append(topic, w1, 1, payload_of(1));
    world.append(topic, w2, 1, payload_of(2));
    for (const Guid& writer : {w1, w2})
        world.tell(WriterGone{topic, writer, wall_at(t0)});
    // As the service does it for a node that is there again.
    if (scope == ContractScope::node) world.tell(PurgeSamples{0, topic, w1, {}});
    constexpr std::int64_t day = 24 * 3600;
    for (const std::int64_t at : {std::int64_t{10}, day - 1}) {
        world.tell(Sweep{wall_at(t0 + at), {}});
        CHECK(world.opened("t").writers.size() == 2);
        if (!restarts) continue;
        REQUIRE(world.close());
        REQUIRE(world.open(wall_at(t0 + at)));
        topic = world.group(unkeyed_topic("t", contract));
    }
    world.tell(Sweep{wall_at(t0 + day + 10), {}});
    REQUIRE(world.opened("t").writers.size() == 1);
    CHECK(world.opened("t").writers[0].source_writer == w2);
    CHECK(world.store->status().use.retired_writers == 1);
    CHECK(std::ranges::count_if(files.files(), [](const std::string& path) {
              return path.ends_with(".log") && path.starts_with("disk/");
          }) <= 2);
    CHECK(world.kept(topic).size() == 1);
}

TEST_CASE("with no free slot the retirement is refused and reported, the history kept") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.retired_writers = 1;
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(10)));
    for (int round = 1; round <= 3; ++round) {
        for (const Guid& writer : {w1, w2}) {
            world.append(topic, writer, round, payload_of(round));
            world.tell(WriterGone{topic, writer, wall_at(t0)});
        }
        CHECK(world.count(EventKind::ResourceLimit) == static_cast<std::size_t>(round));
        CHECK(world.store->status().use.retired_writers == 1);
        CHECK(world.kept(topic).size() == static_cast<std::size_t>(2 * round));
        world.tell(ResumeWriter{0, topic, w1});
        CHECK(world.store->status().use.retired_writers == 0);
    }
}

TEST_CASE("a retired writer of which nothing is retained gives its slot to another") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.limits.retired_writers = 1;
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(1)));
    for (std::uint8_t i = 1; i <= 20; ++i) {
        world.append(topic, writer_guid(i), 1, payload_of(i));
        world.tell(WriterGone{topic, writer_guid(i), wall_at(t0)});
    }
    CHECK(world.kept(topic).size() == 1);
    CHECK(world.opened("t").writers.size() <= 3);
}

TEST_CASE("a smaller limit of retired writers holds from the next one on") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(1)));
    const auto restart_node = [&](std::uint8_t life) {
        world.append(topic, writer_guid(life), 1, payload_of(life));
        world.tell(WriterGone{topic, writer_guid(life), wall_at(t0)});
    };
    for (std::uint8_t life = 1; life <= 10; ++life)
        restart_node(life);
    CHECK(world.store->status().use.retired_writers == 10);
    world.options.limits.retired_writers = 5;
    world.reload(world.options.limits);
    restart_node(11);
    CHECK(world.store->status().use.retired_writers == 5);
    CHECK(world.count(EventKind::ResourceLimit) == 0);
}

TEST_CASE("a clock that steps neither expires early nor keeps for ever") {
    FaultyFileSystem files;
    StoreWorld world(files);
    SECTION("a robot that boots in 1970 and then learns the time") {
        REQUIRE(world.open(wall_at(10)));
        const GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(5), 3600)));
        world.tell(Sweep{wall_at(10), mono_at(10)});
        world.append(topic, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(11));
        world.tell(WriterGone{topic, w1, wall_at(20)});
        world.tell(Sweep{wall_at(t0), mono_at(30)});  // the step
        CHECK(world.kept(topic).size() == 1);
        world.tell(Sweep{wall_at(t0 + 3000), mono_at(3030)});
        CHECK(world.kept(topic).size() == 1);
        // The moved date is on disk as well.
        REQUIRE(world.close());
        REQUIRE(world.open(wall_at(t0 + 3100)));
        world.tell(Sweep{wall_at(t0 + 3100), mono_at(5)});
        CHECK(world.kept(world.opened("t").handle).size() == 1);
        world.tell(Sweep{wall_at(t0 + 3700), mono_at(605)});
        CHECK(world.kept(world.opened("t").handle).empty());
    }
    SECTION("a robot that boots in 1970 twice before it learns the time") {
        REQUIRE(world.open(wall_at(10)));
        const GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(5), 3600)));
        world.append(topic, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(11));
        world.tell(WriterGone{topic, w1, wall_at(20)});
        REQUIRE(world.close());
        REQUIRE(world.open(wall_at(10)));
        const GroupHandle again = world.opened("t").handle;
        world.tell(Sweep{wall_at(10), mono_at(10)});
        world.tell(Sweep{wall_at(t0), mono_at(40)});
        CHECK(world.kept(again).size() == 1);
        world.tell(Sweep{wall_at(t0 + 3569), mono_at(3609)});
        CHECK(world.kept(again).size() == 1);
        world.tell(Sweep{wall_at(t0 + 3570), mono_at(3610)});
        CHECK(world.kept(again).empty());
    }
    SECTION("a writer that goes between the step and the next look at the clock") {
        const std::int64_t step = GENERATE(-3600, 3600, 1'000'000'000);
        REQUIRE(world.open(wall_at(t0)));
        const GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(5), 600)));
        world.tell(Sweep{wall_at(t0), mono_at(100)});
        world.append(topic, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0));
        world.tell(WriterGone{topic, w1, wall_at(t0 + step + 10)});
        world.tell(Sweep{wall_at(t0 + step + 30), mono_at(130)});
        world.tell(Sweep{wall_at(t0 + step + 609), mono_at(709)});
        CHECK(world.kept(topic).size() == 1);
        world.tell(Sweep{wall_at(t0 + step + 610), mono_at(710)});
        CHECK(world.kept(topic).empty());
    }
    SECTION("a restart with the clock in 1970") {
        REQUIRE(world.open(wall_at(t0)));
        const GroupHandle topic = world.group(unkeyed_topic("t", with_delay(keep_last(5), 3600)));
        world.append(topic, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0));
        world.tell(WriterGone{topic, w1, wall_at(t0)});
        REQUIRE(world.close());
        REQUIRE(world.open(wall_at(5)));
        const GroupHandle again = world.opened("t").handle;
        world.tell(Sweep{wall_at(5), mono_at(1)});
        CHECK(world.kept(again).size() == 1);
        // The time never becomes known: then this run has to last for the whole delay.
        world.tell(Sweep{wall_at(3000), mono_at(2996)});
        CHECK(world.kept(again).size() == 1);
        world.tell(Sweep{wall_at(3610), mono_at(3606)});
        CHECK(world.kept(again).empty());
    }
}

TEST_CASE("a disposed instance goes after the delay, one written again stays") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(keyed_topic("t", with_delay(keep_last(3), 10)));
    world.append(topic, w1, 1, payload_of(1), key_of(1));
    world.append(topic, w1, 2, {}, key_of(1), Lifecycle::dispose, wall_at(t0));
    world.append(topic, w1, 3, payload_of(3), key_of(2));
    world.append(topic, w1, 4, {}, key_of(2), Lifecycle::dispose, wall_at(t0));
    world.append(topic, w1, 5, payload_of(5), key_of(2), Lifecycle::data, wall_at(t0));
    REQUIRE(world.reopen());
    const GroupHandle again = world.opened("t").handle;
    CHECK(world.kept(again).size() == 5);
    world.tell(Sweep{wall_at(t0 + 9), {}});
    CHECK(world.kept(again).size() == 5);
    world.tell(Sweep{wall_at(t0 + 10), {}});
    CHECK(world.kept(again).size() == 3);
    world.work();
    CHECK_FALSE(disk_holds(files, payload_of(1)));
    CHECK(disk_holds(files, payload_of(5)));
    REQUIRE(world.reopen());
    CHECK(world.kept(world.opened("t").handle).size() == 3);
}

TEST_CASE("a dispose stays while it hides an older value in another group of the topic") {
    const auto [partition, is_older, stays] = GENERATE(table<std::string, bool, bool>(
        {{"a", true, true}, {"?", true, true}, {"b", true, false}, {"a", false, false}}));
    CAPTURE(partition, is_older);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    GroupMeta meta = keyed_topic("t", with_delay(keep_last(1), 10));
    meta.key.partitions = {"a", "c"};
    const GroupHandle disposed = world.group(meta);
    meta.key.partitions = {partition};
    const GroupHandle other = world.group(meta);
    if (is_older) world.append(other, w2, 1, payload_of(1), key_of(1));
    world.append(disposed, w1, 1, {}, key_of(1), Lifecycle::dispose, wall_at(t0));
    if (!is_older) world.append(other, w2, 9, payload_of(9), key_of(1));
    world.tell(Sweep{wall_at(t0 + 100), {}});
    CHECK(world.kept(other).size() == 1);
    CHECK(world.kept(disposed).size() == (stays ? 1 : 0));

    world.append(other, w2, 10, {}, key_of(1), Lifecycle::dispose, wall_at(t0 + 100));
    world.tell(Sweep{wall_at(t0 + 110), {}});
    CHECK(world.kept(other).empty());
    CHECK(world.kept(disposed).empty());
}

TEST_CASE("such a dispose outlasts its LIFESPAN and its writer, and other instances do not") {
    const bool has_lifespan = GENERATE(false, true);
    CAPTURE(has_lifespan);
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    GroupMeta meta = keyed_topic("t", keep_last(1));
    const GroupHandle other = world.group(meta);
    meta.key.partitions = {"", "a"};
    if (has_lifespan) {
        meta.qos.lifespan = {10, 0};
    } else {
        meta.contract = with_delay(meta.contract, 10);
    }
    const GroupHandle disposed = world.group(meta);
    world.append(other, w2, 1, payload_of(1), key_of(1), Lifecycle::data, wall_at(t0));
    world.append(disposed, w1, 1, payload_of(2), key_of(2), Lifecycle::data, wall_at(t0));
    world.append(disposed, w1, 2, {}, key_of(1), Lifecycle::dispose, wall_at(t0));
    world.tell(WriterGone{disposed, w1, wall_at(t0)});
    world.tell(Sweep{wall_at(t0 + 100), {}});
    std::vector<Completion> answers;
    world.store->execute(ListSamples{.group = disposed, .now = wall_at(t0 + 100)}, answers);
    const auto& listed = std::get<SamplesListed>(answers.back());
    REQUIRE(listed.samples.size() == 1);
    CHECK(listed.samples[0].lifecycle == Lifecycle::dispose);
    CHECK_FALSE(listed.samples[0].is_expired);

    world.append(other, w2, 2, {}, key_of(1), Lifecycle::dispose, wall_at(t0 + 100));
    world.tell(Sweep{wall_at(t0 + 110), {}});
    CHECK(world.kept(disposed).empty());
}

TEST_CASE("with cleanup: disposed only disposed instances go, once their writers have ended") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    Contract contract = with_delay(keep_last(1), 10);
    contract.cleanup = ContractCleanup::disposed;
    const GroupHandle topic = world.group(keyed_topic("t", contract));
    world.append(topic, w1, 1, payload_of(1), key_of(1));
    world.append(topic, w1, 2, payload_of(2), key_of(2));
    world.append(topic, w1, 3, {}, key_of(2), Lifecycle::dispose, wall_at(t0));
    world.tell(WriterGone{topic, w1, wall_at(t0)});
    world.tell(Sweep{wall_at(t0 + 9), {}});
    CHECK(world.kept(topic).size() == 3);
    world.tell(Sweep{wall_at(t0 + 1'000), {}});
    REQUIRE(world.reopen());
    CHECK(numbers_of(world.kept(world.opened("t").handle)) == std::vector<std::int64_t>{1});
}

TEST_CASE("autodispose disposes the instances that the deleted writer left alive") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(keyed_topic("t", with_delay(keep_last(1), endless)));
    world.append(topic, w1, 1, payload_of(1), key_of(1));
    world.append(topic, w1, 2, payload_of(2), key_of(2));
    world.append(topic, w1, 3, {}, key_of(2), Lifecycle::dispose);
    world.append(topic, w1, 4, payload_of(4), key_of(3));
    world.append(topic, w2, 9, payload_of(9), key_of(3));
    world.tell(WriterGone{topic, w1, wall_at(t0), SequenceNumber{4}});
    REQUIRE(world.reopen());
    const std::vector<Kept> kept = world.kept(world.opened("t").handle);
    CHECK(numbers_of(kept) == std::vector<std::int64_t>{1, 2, 3, 9, 5});
    CHECK(kept.back().lifecycle == Lifecycle::dispose);
}

TEST_CASE("an unregistered instance goes only when no writer is left in it") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle topic = world.group(keyed_topic("t", with_delay(keep_last(5), 10)));
    world.append(topic, w1, 1, payload_of(1), key_of(1));
    world.append(topic, w2, 1, payload_of(2), key_of(1));
    world.append(topic, w1, 2, {}, key_of(1), Lifecycle::unregister, wall_at(t0));
    world.append(topic, w1, 3, payload_of(3), key_of(2));
    world.append(topic, w1, 4, {}, key_of(2), Lifecycle::unregister, wall_at(t0));
    world.tell(Sweep{wall_at(t0 + 11), {}});
    CHECK(world.kept(topic).size() == 3);
    // The last one leaves much later, and what it has written stays for the delay.
    world.tell(WriterGone{topic, w2, wall_at(t0 + 1'000)});
    world.tell(Sweep{wall_at(t0 + 1'009), {}});
    CHECK(world.kept(topic).size() == 3);
    world.tell(Sweep{wall_at(t0 + 1'010), {}});
    CHECK(world.kept(topic).empty());
}

TEST_CASE("a sample whose lifespan is over is gone with the next sweep") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    GroupMeta meta = unkeyed_topic("t", keep_last(10));
    meta.qos.lifespan = {100, 0};
    const GroupHandle topic = world.group(meta);
    world.append(topic, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0));
    world.append(topic, w1, 2, payload_of(2), {}, Lifecycle::data, wall_at(t0 + 50));
    world.tell(Sweep{wall_at(t0 + 100), {}});
    REQUIRE(world.kept(topic).size() == 1);
    CHECK(world.kept(topic)[0].number == 2);
}

TEST_CASE("one sample from a clock far ahead keeps nothing else for longer") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    const GroupHandle map = world.group(unkeyed_topic("map", keep_last(1)));
    world.append(map, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0 + 2'000'000'000));
    GroupMeta meta = unkeyed_topic("lifespan", keep_all());
    meta.qos.lifespan = {100, 0};
    GroupHandle lifespan = world.group(meta);
    world.append(lifespan, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0));
    const GroupHandle delay = world.group(unkeyed_topic("delay", with_delay(keep_all(), 100)));
    world.append(delay, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0));
    world.tell(WriterGone{delay, w1, wall_at(t0)});
    REQUIRE(world.close());
    REQUIRE(world.open(wall_at(t0 + 50)));
    lifespan = world.group(meta);
    world.append(lifespan, w1, 2, payload_of(2), {}, Lifecycle::data, wall_at(t0 + 50));
    for (const std::int64_t at : {50, 99, 100, 150}) {
        CAPTURE(at);
        world.tell(Sweep{wall_at(t0 + at), mono_at(at)});
        CHECK(world.kept(lifespan).size() == (at < 100 ? 2 : at < 150 ? 1 : 0));
        CHECK(world.kept(world.opened("delay").handle).size() == (at < 100 ? 1 : 0));
    }
    CHECK(world.kept(world.opened("map").handle).size() == 1);
}

TEST_CASE("a topic with a quota of bytes keeps the youngest that fit, also after a restart") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    Contract contract = keep_last(1'000);
    contract.max_bytes = 1'000;
    const GroupMeta meta = unkeyed_topic("t", contract);
    GroupHandle topic = world.group(meta);
    for (int i = 1; i <= 50; ++i)
        world.append(topic, w1, i, payload_of(i, 100));
    CHECK(world.kept(topic).size() == 10);
    // Alone it is above the quota: refused, and nothing had to go for it.
    world.append(topic, w1, 51, payload_of(51, 1'001));
    CHECK(world.kept(topic).size() == 10);
    CHECK(world.store->status().groups.at(0).refused.at(0).samples == 1);
    world.append(topic, w1, 52, payload_of(52, 950));
    REQUIRE(world.kept(topic).size() == 1);
    world.sync();
    REQUIRE(world.reopen());
    topic = world.group(meta);
    REQUIRE(world.kept(topic).size() == 1);
    CHECK(world.kept(topic)[0].number == 52);

    contract.max_bytes = 900;
    GroupMeta smaller = unkeyed_topic("t", contract);
    smaller.contract_source = ContractSource::rule;
    CHECK(world.kept(world.group(smaller)).empty());
}

TEST_CASE("KEEP_ALL at its quota of bytes refuses what is new") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    Contract contract = keep_all();
    contract.max_bytes = 250;
    const GroupHandle topic = world.group(unkeyed_topic("t", contract));
    for (int i = 1; i <= 5; ++i)
        world.append(topic, w1, i, payload_of(i, 100));
    const auto kept = world.kept(topic);
    REQUIRE(kept.size() == 2);
    CHECK(kept[1].number == 2);
    CHECK(world.store->status().groups.at(0).refused.at(0).samples == 3);
}

TEST_CASE("what is older than max_age goes with the next sweep, nothing before its time") {
    for (const bool restarts : {false, true}) {
        CAPTURE(restarts);
        FaultyFileSystem files;
        StoreWorld world(files);
        REQUIRE(world.open(wall_at(t0)));
        Contract contract = keep_all();
        contract.max_age = std::chrono::seconds{640};
        const GroupMeta meta = unkeyed_topic("t", contract);
        GroupHandle topic = world.group(meta);
        world.tell(Sweep{wall_at(t0 + 1), mono_at(1)});  // a run begins with a sweep
        for (int i = 0; i < 1'000; ++i) {
            const WallTime received = wall_at(t0 + i);
            world.append(topic, w1, i + 1, payload_of(i), {}, Lifecycle::data, received);
        }
        world.sync();
        if (restarts) {
            REQUIRE(world.reopen());
            topic = world.group(meta);
        }
        for (const std::int64_t at : {1'000, 1'100, 1'400, 1'639, 1'640}) {
            CAPTURE(at);
            world.tell(Sweep{wall_at(t0 + at), mono_at(at)});
            const auto kept = world.kept(topic);
            // Sample n was received at n - 1.
            const std::int64_t oldest = at - 640 + 1;
            if (oldest >= 1'000) {
                CHECK(kept.empty());
                continue;
            }
            REQUIRE_FALSE(kept.empty());
            CHECK(kept.front().number <= oldest + 1);
            CHECK(kept.front().number >= oldest - 11);
            CHECK(kept.back().number == 1'000);
        }
        // Nothing of it comes back.
        REQUIRE(world.reopen());
        CHECK(world.kept(world.group(meta)).empty());
    }
}

TEST_CASE("the age of samples follows a clock that steps") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(0)));
    Contract contract = keep_all();
    contract.max_age = std::chrono::seconds{600};
    const GroupHandle topic = world.group(unkeyed_topic("t", contract));
    const auto sweep = [&](std::int64_t wall, std::int64_t mono) {
        world.tell(Sweep{wall_at(wall), mono_at(mono)});
    };
    // Booted in 1970; then the time becomes known.
    sweep(0, 1'000);
    world.append(topic, w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(10));
    sweep(30, 1'030);
    sweep(t0, 1'060);
    CHECK(world.kept(topic).size() == 1);
    // In the file the sample is from 1970.
    if (GENERATE(false, true)) REQUIRE(world.reopen());
    sweep(t0 + 500, 1'560);
    CHECK(world.kept(topic).size() == 1);
    sweep(t0 + 600, 1'660);
    CHECK(world.kept(topic).empty());
}

TEST_CASE("an age set later counts for what was there, one taken away keeps the rest") {
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(t0)));
    GroupMeta meta = unkeyed_topic("t", keep_all());
    meta.contract_source = ContractSource::rule;
    world.append(world.group(meta), w1, 1, payload_of(1), {}, Lifecycle::data, wall_at(t0));
    world.sync();
    REQUIRE(world.reopen());
    meta.contract.max_age = std::chrono::seconds{100};
    GroupHandle topic = world.group(meta);
    world.append(topic, w1, 2, payload_of(2), {}, Lifecycle::data, wall_at(t0 + 90));
    world.tell(Sweep{wall_at(t0 + 110), mono_at(10)});
    REQUIRE(world.kept(topic).size() == 1);
    CHECK(world.kept(topic)[0].number == 2);
    meta.contract.max_age = std::chrono::nanoseconds::max();
    topic = world.group(meta);
    world.tell(Sweep{wall_at(t0 + 9'999), mono_at(9'899)});
    CHECK(world.kept(topic).size() == 1);
}

TEST_CASE(
    "KEEP_LAST 1 under 200,000 appends keeps disk and memory in bounds, and every number known") {
    FaultyFileSystem files;
    StoreWorld world(files);
    world.options.compaction_floor = 64U << 10U;
    REQUIRE(world.open());
    const GroupHandle topic = world.group(unkeyed_topic("t", keep_last(1)));
    std::uint64_t most = 0;
    for (int i = 1; i <= 200'000;) {
        Append command;
        for (int n = 0; n < 200; ++n, ++i) {
            SampleMeta meta;
            meta.id = {w1, {i}};
            command.batch.add(
                topic, w1, {i}, meta, wall_at(t0), Payload::borrowed(payload_of(i, 40)));
        }
        world.store->execute(std::move(command), world.out);
        world.sync();
        world.work();
        most = std::max(most, files.total_bytes());
    }
    CHECK(most < 1'000'000);
    CHECK(world.kept(topic).size() == 1);
    world.drop();
    files.restart(PowerCut::drop_unsynced);
    REQUIRE(world.open());
    const auto opened = world.opened("t");
    CHECK(world.kept(opened.handle).at(0).number == 200'000);
    CHECK(opened.writers.at(0).last_safe.value == 200'000);
    world.append(opened.handle, w1, 3, payload_of(3));
    CHECK(world.kept(opened.handle).at(0).number == 200'000);
}

TEST_CASE("the history kept live and the history recovered are the same, whatever happened") {
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        std::mt19937_64 random(seed);
        FaultyFileSystem files;
        StoreWorld world(files);
        world.options.compaction_floor = 200;
        world.options.segment_bytes = 4096;
        world.options.logs_to_back_up = 1 + seed % 4;
        REQUIRE(world.open(wall_at(t0)));
        Contract contract = keep_last(1 + random() % 4);
        if (random() % 2 == 0) contract.max_samples = 5 + random() % 40;
        if (random() % 2 == 0) contract.max_instances = 1 + random() % 6;
        if (random() % 5 == 0) contract.history = ContractHistory::keep_all;
        if (random() % 3 == 0) contract.scope = ContractScope::writer;
        contract = with_delay(contract, 50);
        GroupHandle topic = world.group(keyed_topic("t", contract));
        std::map<Guid, std::int64_t> numbers;
        std::int64_t now = t0;
        for (int step = 0; step < 300; ++step) {
            INFO("seed " << seed << " step " << step);
            const Guid writer = writer_guid(static_cast<std::uint8_t>(1 + random() % 3));
            const auto dice = random() % 100;
            now += static_cast<std::int64_t>(random() % 3);
            if (dice < 80) {
                const bool ends = random() % 8 == 0;
                world.append(topic,
                             writer,
                             ++numbers[writer],
                             ends ? Buffer{} : payload_of(step, 60),
                             key_of(static_cast<std::uint32_t>(random() % 8)),
                             ends ? static_cast<Lifecycle>(1 + random() % 3) : Lifecycle::data,
                             wall_at(now));
            } else if (dice < 84) {
                world.store->execute(WriterGone{topic, writer, wall_at(now)}, world.out);
            } else if (dice < 86) {
                world.store->execute(ResumeWriter{0, topic, writer}, world.out);
            } else if (dice < 90) {
                world.store->execute(Sweep{wall_at(now), {}}, world.out);
            } else if (dice < 95) {
                world.work();
            } else {
                const auto before = world.kept(topic);
                if (random() % 2 == 0) {
                    REQUIRE(world.close());
                } else {
                    world.sync();
                    world.drop();
                    files.restart(random() % 2 == 0 ? PowerCut::drop_unsynced
                                                    : PowerCut::keep_everything);
                }
                REQUIRE(world.open(wall_at(now)));
                topic = world.opened("t").handle;
                REQUIRE(world.kept(topic) == before);
                REQUIRE(world.count(EventKind::CorruptLog) == 0);
                REQUIRE(world.count(EventKind::TornTailTruncated) == 0);
            }
        }
    }
}

}  // namespace lifetime_test
