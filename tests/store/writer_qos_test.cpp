// Rules H4 and H5 of lib/semantics.md in the store, and samples that come by a detour.
#include "store_world.hpp"

#include "store/log/dedup.hpp"
#include "store/repair/repair.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace writer_qos_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

using Numbers = std::vector<std::int64_t>;
constexpr std::int64_t t0 = 1'800'000'000;
const Guid w1 = writer_guid(1);
const Guid w2 = writer_guid(2);
const Guid w3 = writer_guid(3);
const Guid relay = writer_guid(9);

WriterQos lifespan(std::int32_t seconds) {
    return {{seconds, 0}};
}
WriterQos strength(std::int32_t value) {
    return {infinite_qos_duration, value};
}
WriterQos depth(std::int32_t value) {
    return {infinite_qos_duration, 0, durability::History{HistoryKind::keep_last, value}};
}
GroupMeta shared(Contract contract, ContractScope scope = ContractScope::topic) {
    contract.scope = scope;
    return keyed_topic("t", contract);
}
GroupMeta exclusive(ContractScope scope = ContractScope::topic) {
    GroupMeta meta = shared(keep_last(10), scope);
    meta.key.ownership = meta.qos.ownership = OwnershipKind::exclusive;
    return meta;
}

// One topic in a store. `second` and `instance` apply to the samples that follow.
struct Topic {
    explicit Topic(const GroupMeta& meta) {
        REQUIRE(world.open());
        handle = world.group(meta);
    }
    [[nodiscard]] WallTime now() const { return wall_at(t0 + second); }
    void resume(const Guid& writer, const std::optional<WriterQos>& qos = {}) {
        world.tell(ResumeWriter{1, handle, writer, qos});
    }
    void gone(const Guid& writer) { world.tell(WriterGone{handle, writer, now()}); }
    void write(const Guid& writer, const Numbers& numbers) {
        for (const std::int64_t number : numbers)
            world.append(handle, writer, number, payload_of(number), key_of(instance), {}, now());
        world.sync();
    }
    void end(const Guid& writer, std::int64_t number, Lifecycle how) {
        world.append(handle, writer, number, {}, key_of(instance), how, now());
        world.sync();
    }
    void bring(const Guid& writer, std::int64_t number, bool from_daemon = true) {
        SampleMeta meta;
        meta.id = {writer, {number}};
        meta.source_timestamp = to_timestamp(now());
        meta.key = InstanceKey{key_of(instance)};
        const Buffer payload = payload_of(number);
        Append command;
        command.batch.add(handle, relay, {number}, meta, now(), Payload::borrowed(payload));
        if (from_daemon) command.batch.keep_if_newest();
        world.tell(std::move(command));
    }
    void open() {
        REQUIRE(world.open());
        handle = world.opened("t").handle;
    }
    void power_cut() {
        world.drop();
        files.restart(PowerCut::drop_unsynced);
        open();
    }
    void compact() {
        world.tell(CompactGroup{1, handle});
        world.work();
    }
    void damage_and_repair(const Buffer& payload) {
        REQUIRE(world.close());
        for (const std::string& path : files.files()) {
            Buffer bytes = files.content(path).value_or(Buffer{});
            const auto at = std::search(bytes.begin(), bytes.end(), payload.begin(), payload.end());
            if (at == bytes.end()) continue;
            *at = 0xff;
            files.put(path, bytes);
        }
        REQUIRE(repair(files, {"disk"}, world.out).value().files.size() == 1);
        open();
    }
    Numbers kept() { return numbers_of(world.kept(handle)); }
    [[nodiscard]] Numbers unexpired() const {
        std::vector<Completion> out;
        world.store->execute(ListSamples{1, handle, 0, max_arrival, 100, now()}, out);
        Numbers numbers;
        for (const ListedSample& sample : std::get<SamplesListed>(out.back()).samples) {
            if (!sample.is_expired) numbers.push_back(sample.id.number.value);
        }
        return numbers;
    }
    [[nodiscard]] std::int64_t last_safe(const Guid& writer) const {
        const auto writers = world.opened("t").writers;
        const auto found = std::ranges::find(writers, writer, &KnownWriter::source_writer);
        return found == writers.end() ? 0 : found->last_safe.value;
    }
    [[nodiscard]] TopicStatus status() const {
        return topic_status(world.store->status().groups.at(0));
    }

    FaultyFileSystem files;
    StoreWorld world{files};
    GroupHandle handle{0};
    std::int64_t second{0};
    std::uint32_t instance{1};
};

// w2 has strength 10 and has written 1; w1 has strength 1.
struct Owned : Topic {
    explicit Owned(const GroupMeta& meta = exclusive()) : Topic(meta) {
        resume(w2, strength(10));
        resume(w1, strength(1));
        write(w2, {1});
    }
};

}  // namespace

TEST_CASE("qos: a sample expires by the LIFESPAN that its own writer had when writing it") {
    GroupMeta meta = shared(keep_last(10));
    const bool group_expires = GENERATE(false, true);
    if (group_expires) meta.qos.lifespan = {1, 0};
    Topic topic(meta);
    topic.resume(w1, lifespan(1));
    topic.resume(w2, WriterQos{});
    topic.write(w1, {1});
    topic.write(w2, {2});
    topic.write(w3, {3});
    topic.resume(w1, WriterQos{});
    topic.resume(w2, lifespan(1));
    topic.write(w1, {4});
    topic.write(w2, {5});
    if (GENERATE(false, true)) topic.power_cut();
    CHECK(topic.unexpired() == Numbers{1, 2, 3, 4, 5});
    topic.second = 1;
    const Numbers lasting = group_expires ? Numbers{2, 4} : Numbers{2, 3, 4};
    CHECK(topic.unexpired() == lasting);
    topic.world.tell(Sweep{topic.now()});
    CHECK(topic.kept() == lasting);
}

TEST_CASE("qos: an expired dispose does not revive the lasting value of another writer") {
    Topic topic(shared(keep_last(10)));
    topic.resume(w2, lifespan(1));
    topic.write(w1, {1});
    topic.end(w2, 2, Lifecycle::dispose);
    topic.second = 5;
    CHECK(topic.unexpired() == Numbers{1, 2});
    topic.world.tell(Sweep{topic.now()});
    CHECK(topic.kept().empty());
}

TEST_CASE("qos: a writer's own depth survives whatever happens to its log") {
    GroupMeta meta = shared(keep_last(1), ContractScope::node);
    meta.key.keyed = GENERATE(false, true);
    Topic topic(meta);
    topic.resume(w1, depth(2));
    topic.write(w1, {1, 2, 3, 4});
    SECTION("nothing") {}
    SECTION("compaction") {
        topic.compact();
    }
    SECTION("repair") {
        topic.damage_and_repair(payload_of(1));
    }
    SECTION("a move to memory and back") {
        for (const StorageKind storage : {StorageKind::memory, StorageKind::disk}) {
            meta.storage = storage;
            topic.world.group(meta);
            topic.world.work();
        }
    }
    topic.power_cut();
    CHECK(topic.kept() == Numbers{3, 4});
    topic.write(w1, {5});
    CHECK(topic.kept() == Numbers{4, 5});
    CHECK(verify(topic.files, "disk").value().sound());
}

TEST_CASE("qos: a smaller depth trims at once, and a larger one brings nothing back") {
    Topic topic(shared(keep_last(1), ContractScope::writer));
    topic.resume(w1, depth(3));
    topic.write(w1, {1, 2, 3, 4});
    topic.resume(w1, depth(2));
    CHECK(topic.kept() == Numbers{3, 4});
    if (GENERATE(false, true)) topic.files.fail_all(Call::write, EIO);
    topic.resume(w1, depth(10));
    topic.files.fail_all(Call::write, std::nullopt);
    REQUIRE(topic.world.heal());
    topic.power_cut();
    topic.write(w1, {5});
    CHECK(topic.kept() == Numbers{3, 4, 5});
}

TEST_CASE("qos: an ended writer keeps its depth until a rule names another") {
    GroupMeta meta = shared(keep_last(1), ContractScope::node);
    Topic topic(meta);
    topic.resume(w1, depth(3));
    topic.write(w1, {1, 2, 3});
    topic.gone(w1);
    meta.contract.max_samples = 100;
    topic.world.group(meta);
    CHECK(topic.kept() == Numbers{1, 2, 3});
    meta.contract.depth = 2;
    topic.world.group(meta);
    CHECK(topic.kept() == Numbers{2, 3});
}

TEST_CASE("qos: under scope topic an instance has the depth of the writer that wrote it last") {
    Topic topic(shared(keep_last(1)));
    topic.resume(w1, depth(3));
    topic.resume(w2, depth(2));
    topic.write(w1, {1, 2, 3, 4});
    CHECK(topic.kept() == Numbers{2, 3, 4});
    topic.write(w2, {5});
    if (GENERATE(false, true)) topic.power_cut();
    CHECK(topic.kept() == Numbers{4, 5});
}

TEST_CASE("qos: a weaker writer's samples are acknowledged and never retained") {
    GroupMeta meta =
        exclusive(GENERATE(ContractScope::topic, ContractScope::writer, ContractScope::node));
    meta.key.keyed = GENERATE(false, true);
    Owned topic(meta);
    topic.write(w1, {900});
    topic.end(w1, 901, Lifecycle::dispose);
    CHECK(topic.kept() == Numbers{1});
    CHECK(topic.world.committed(topic.handle, w1) == 901);
    topic.gone(w2);
    if (GENERATE(false, true)) topic.power_cut();
    topic.write(w1, {900, 902});
    CHECK(topic.kept() == Numbers{1, 902});
}

TEST_CASE("qos: ownership passes on") {
    GroupMeta meta = exclusive();
    meta.qos.deadline = {5, 0};
    Owned topic(meta);
    topic.second = 5;
    topic.write(w1, {900});
    const bool restarts = GENERATE(false, true);
    Numbers expected{1, 901};
    SECTION("after a missed deadline") {
        topic.second = 6;
    }
    SECTION("to the lower GUID of equal strength") {
        topic.resume(w2, strength(1));
    }
    SECTION("after an unregister") {
        topic.end(w2, 2, Lifecycle::unregister);
        expected = {1, 2, 901};
    }
    if (restarts) topic.power_cut();
    topic.write(w1, {901});
    CHECK(topic.kept() == expected);
}

TEST_CASE("qos: a lapsed claim does not return at a restart, also after the clock was set back") {
    GroupMeta meta = exclusive();
    if (GENERATE(false, true)) meta.contract = keep_all();
    Owned topic(meta);
    topic.world.tell(UpdateOwners{.group = topic.handle, .lapses = {{w2, topic.now()}}});
    topic.second = GENERATE(100, -100);
    topic.write(w1, {900});
    topic.power_cut();
    topic.resume(w2);
    topic.write(w1, {901});
    CHECK(topic.kept() == Numbers{1, 900, 901});
}

TEST_CASE("qos: the strongest remaining writer succeeds the owner") {
    Owned topic;
    topic.resume(w3, strength(5));
    topic.write(w3, {50});
    topic.gone(w2);
    topic.write(w1, {900});
    topic.write(w3, {51});
    CHECK(topic.kept() == Numbers{1, 51});
}

TEST_CASE("qos: a weaker writer that leaves does not dispose the owner's instance") {
    Owned topic;
    topic.end(w1, 900, Lifecycle::dispose_unregister);
    topic.power_cut();
    CHECK(topic.world.kept(topic.handle).at(1).lifecycle == Lifecycle::unregister);
}

TEST_CASE("qos: ownership is per instance, also within a coherent set") {
    Owned topic;
    if (GENERATE(false, true)) topic.power_cut();
    topic.world.append_set(
        topic.handle,
        w1,
        900,
        {{payload_of(1), key_of(2)}, {payload_of(2), key_of(1)}, {payload_of(3), key_of(3)}});
    topic.resume(w2);
    topic.power_cut();
    CHECK(topic.kept() == Numbers{1, 900, 902});
}

TEST_CASE("qos: after a restart a weaker writer waits until the owner is back or gone") {
    Owned topic;
    topic.power_cut();
    topic.resume(w1, strength(1));
    topic.write(w1, {900, 901});
    topic.gone(w1);
    CHECK(topic.world.committed(topic.handle, w1) == 0);
    const bool is_back = GENERATE(false, true);
    if (is_back) {
        topic.resume(w2);
    } else {
        topic.gone(w2);
    }
    CHECK(topic.kept() == (is_back ? Numbers{1} : Numbers{1, 900, 901}));
    CHECK(topic.world.committed(topic.handle, w1) == 901);
    CHECK(topic.world.opened("t").writers.at(1).retired);
}

TEST_CASE("qos: the samples that wait for an unconfirmed owner take bounded memory") {
    Owned topic;
    topic.world.options.limits.uncommitted_bytes = 40'000;
    topic.power_cut();
    topic.write(w1, {900});
    CHECK(topic.kept() == Numbers{1});
    topic.world.append(topic.handle, w1, 901, payload_of(901, 10'000), key_of(1));
    CHECK(topic.kept() == Numbers{1, 900, 901});
}

TEST_CASE("qos: the log of a writer that always loses stays small") {
    Owned topic;
    topic.world.options.compaction_floor = 1000;
    topic.power_cut();
    topic.resume(w2);
    for (std::int64_t number = 1; number <= 500; ++number) {
        topic.write(w1, {number});
        topic.world.tell(Sweep{topic.now()});
        topic.world.work();
    }
    CHECK(topic.status().disk_bytes < 5000);
    topic.power_cut();
    CHECK(topic.kept() == Numbers{1});
    CHECK(topic.last_safe(w1) == 500);
}

TEST_CASE("qos: by source timestamp an older sample does not follow a newer one") {
    GroupMeta meta = shared(keep_last(10), GENERATE(ContractScope::topic, ContractScope::writer));
    meta.qos.destination_order = DestinationOrderKind::by_source_timestamp;
    meta.key.keyed = GENERATE(false, true);
    Topic topic(meta);
    topic.second = 10;
    topic.write(w2, {1, 2});
    if (GENERATE(false, true)) topic.power_cut();
    topic.write(w3, {30});
    topic.second = 9;
    topic.write(w1, {10});
    topic.end(w1, 11, Lifecycle::dispose);
    topic.second = 10;
    topic.write(w1, {12});
    topic.power_cut();
    CHECK(topic.kept() == Numbers{1, 2, 12});
    CHECK(topic.world.committed(topic.handle, w3) == 30);
}

TEST_CASE("qos: groups that differ in their offer have folders of their own") {
    GroupMeta offered = shared(keep_last(1));
    GroupMeta typed = offered;
    Topic topic(offered);
    offered.key.offer = typed.key.type_hash = {1, 2, 3};
    topic.write(w1, {1});
    topic.handle = topic.world.group(typed);
    topic.write(w2, {2});
    topic.handle = topic.world.group(offered);
    topic.write(w3, {3});
    topic.power_cut();
    CHECK(topic.world.store->groups().size() == 3);
    topic.handle = topic.world.group(offered);
    CHECK(topic.kept() == Numbers{3});
}

TEST_CASE("detour: another daemon's older sample is dropped only within one KEEP_LAST history") {
    const bool keeps_all = GENERATE(false, true);
    const auto scope = GENERATE(ContractScope::topic, ContractScope::writer, ContractScope::node);
    GroupMeta meta = shared(keeps_all ? keep_all() : keep_last(1), scope);
    meta.key.keyed = GENERATE(false, true);
    Topic topic(meta);
    topic.second = 10;
    topic.write(w1, {7});
    topic.second = 5;
    topic.bring(w2, 1);
    topic.bring(w1, 6);
    topic.power_cut();
    const bool competes = !keeps_all && scope == ContractScope::topic;
    Numbers expected = competes ? Numbers{7} : Numbers{7, 1};
    if (keeps_all) expected.push_back(6);  // a log has no hole that another daemon can fill
    CHECK(topic.kept() == expected);
}

TEST_CASE("detour: another daemon's older value does not revive a disposed instance") {
    Topic topic(shared(keep_last(1), ContractScope::writer));
    topic.second = 10;
    topic.end(w1, 7, Lifecycle::dispose);
    topic.second = 5;
    topic.bring(w2, 1);
    CHECK(topic.kept() == Numbers{7});
}

TEST_CASE("detour: another daemon's sample does not replace the value of a live owner") {
    GroupMeta meta = exclusive();
    meta.qos.ownership_strength = 10;
    Owned topic(meta);
    topic.second = 5;
    topic.bring(writer_guid(0), 900);
    CHECK(topic.kept() == Numbers{1});
}

TEST_CASE("detour: numbers that a relay or a daemon skips are still taken from the writer") {
    Topic topic(shared(keep_all()));
    topic.world.options.segment_bytes = 4096;
    topic.write(w1, {1});
    topic.power_cut();
    const bool from_daemon = GENERATE(false, true);
    constexpr auto last = static_cast<std::int64_t>(4 * NumberSet::max_ranges);
    for (std::int64_t number = 2; number <= last; number += 2)
        topic.bring(w1, number, from_daemon);
    if (GENERATE(false, true)) topic.power_cut();
    CHECK(topic.last_safe(w1) == 2);
    for (std::int64_t number = 5; number <= last; ++number)  // the writer has given up 3
        topic.write(w1, {number});
    topic.power_cut();
    CHECK(std::ssize(topic.kept()) == last - 1);
    CHECK(topic.last_safe(w1) == last);
}

TEST_CASE("detour: under KEEP_LAST a skipped sample does not replace its writer's newer one") {
    Topic topic(shared(keep_last(1)));
    topic.write(w1, {1});
    topic.bring(w1, 5);
    topic.compact();
    topic.power_cut();
    CHECK(topic.last_safe(w1) == 1);
    topic.write(w1, {2});
    topic.instance = 2;
    topic.write(w1, {3});
    CHECK(topic.kept() == Numbers{5, 3});
}

TEST_CASE("detour: a writer with a persistence GUID gives up the numbers that it skips") {
    Topic topic(shared(keep_last(1)));
    topic.resume(w1);
    topic.bring(w1, 5, false);
    CHECK(topic.last_safe(w1) == 5);
}

TEST_CASE("full: a topic is full from a rejection until it has room again") {
    Topic topic(shared(keep_all(2), GENERATE(ContractScope::topic, ContractScope::writer)));
    topic.write(w1, {1, 2});
    CHECK(topic.status().state == TopicState::ok);
    topic.write(w1, {3});
    CHECK(topic.status().state == TopicState::full);
    CHECK_THAT(topic.status().cure, Catch::Contains("contract.max_samples"));
    if (GENERATE(false, true)) {
        topic.world.tell(PurgeSamples{1, topic.handle, {}, {}});
    } else {
        topic.world.group(shared(keep_all(3), topic.status().contract.scope));
    }
    CHECK(topic.status().state == TopicState::ok);
}

TEST_CASE("full: a sample above max_bytes counts until a smaller one is stored") {
    Contract contract = keep_last(1);
    contract.max_bytes = 100;
    Topic topic(shared(contract));
    topic.write(w1, {1});
    topic.world.append(topic.handle, w1, 2, payload_of(2, 200), key_of(1));
    CHECK_THAT(topic.status().reason, Catch::Contains("contract.max_bytes"));
    topic.write(w1, {3});
    CHECK(topic.status().state == TopicState::ok);
}

}  // namespace writer_qos_test
