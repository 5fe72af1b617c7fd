// How a group comes to its type: stored, asked of writers, asked of a reader, or not at all; and
// what hangs on it.
#include "service/rules/group_types.hpp"

#include "types/type_id.hpp"

#include "support/service_context.hpp"
#include "support/small_key.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace group_types_test {

using namespace durability;
using namespace durability::service;
using namespace durability::test;

namespace {

Buffer information(std::uint8_t change = 0) {
    return small_key_information(change);
}
types::TypeId minimal_id() {
    return small_key_minimal_id();
}
types::TypeId complete_id() {
    return *types::decode_type_information(information())->complete;
}

GuidPrefix prefix_of(std::uint8_t peer) {
    return GuidPrefix{{1, 16, 0, 0, 0, 0, 0, 0, 0, 0, 0, peer}};
}

// One domain's service as far as types are concerned; nobody is on the network, so what is asked
// there is unavailable, and answers are given by hand.
class World : public ServiceContext {
  public:
    World() : ingest_(options(201)), replay_(options(202)), types(context, ingest_, replay_) {}

    ServedGroup& open(GroupMeta meta = keyed_meta()) {
        ServedGroup& group = groups.add(std::move(meta));
        groups.set_open(group, 7);
        types.on_group_opened(group, now);
        return group;
    }
    static GroupMeta keyed_meta() {
        GroupMeta meta;
        meta.key.topic = "t";
        meta.key.type = "peers::SmallKey";
        meta.key.keyed = true;
        return meta;
    }
    discovery::EndpointData add_writer(ServedGroup& group, std::uint8_t peer, Buffer type) {
        discovery::EndpointData data;
        data.guid = {prefix_of(peer), EntityId{0x102}};
        data.topic = "t";
        data.type = "peers::SmallKey";
        data.qos.type_information = std::move(type);
        group.writers[data.guid].data = data;
        return data;
    }
    void answer(std::uint8_t peer) {
        types.on_received({prefix_of(peer), {{minimal_id(), small_key_minimal_object()}}}, now);
    }
    // Nobody has met the peer, so that the participant that asks says so at once.
    [[nodiscard]] bool replay_asked() {
        const auto event = replay_.next_event();
        return event && std::holds_alternative<discovery::TypesUnavailable>(*event);
    }
    [[nodiscard]] bool settled() { return types.next_settled().has_value(); }
    [[nodiscard]] std::size_t reported(EventKind kind) const {
        std::size_t count = 0;
        for (const Event& event : events.latest())
            count += event.kind == kind ? 1 : 0;
        return count;
    }

  private:
    static participant::ParticipantOptions options(std::uint8_t which) {
        participant::ParticipantOptions options;
        options.own.guid = {prefix_of(which), entity::participant};
        return options;
    }
    participant::Participant ingest_;
    participant::Participant replay_;

  public:
    GroupTypes types;
};

Buffer value(std::uint8_t id) {
    return {0, 1, 0, 0, id, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0};
}

}  // namespace

TEST_CASE("a group without a described type is announced at once") {
    World world;
    ServedGroup& group = world.open();
    CHECK(world.settled());
    CHECK_FALSE(group.types.key_plan);
    CHECK(world.commands.empty());
}

TEST_CASE("what a writer describes is stored, and finds keys") {
    World world;
    GroupMeta meta = World::keyed_meta();
    ServedGroup& group = world.groups.add(meta);
    world.groups.set_open(group, 7);
    world.add_writer(group, 1, information());
    world.types.on_group_opened(group, world.now);
    CHECK(group.types.state == GroupType::State::asked);
    CHECK_FALSE(world.settled());
    world.answer(1);
    // The complete description is still to come; the peer does not have it.
    CHECK(group.types.state == GroupType::State::asked);
    CHECK(group.types.is_awaited());
}

TEST_CASE("the complete description is enough, and is not announced") {
    World world;
    ServedGroup& group = world.groups.add(World::keyed_meta());
    world.groups.set_open(group, 7);
    world.add_writer(group, 1, information());
    world.types.on_group_opened(group, world.now);
    // What Fast DDS 3 does: the minimal one stays away.
    SECTION("after it has come") {
        world.types.on_received({prefix_of(1), {{complete_id(), small_key_complete_object()}}},
                                world.now);
        CHECK(group.types.state == GroupType::State::asked);
        world.types.on_unavailable({prefix_of(1), {minimal_id()}}, world.now);
    }
    SECTION("while it is under way") {
        world.types.on_unavailable({prefix_of(1), {minimal_id()}}, world.now);
        CHECK(group.types.state == GroupType::State::asked);
        world.types.on_received({prefix_of(1), {{complete_id(), small_key_complete_object()}}},
                                world.now);
        world.types.on_unavailable({prefix_of(1), {minimal_id()}}, world.now);
    }
    CHECK(group.types.state == GroupType::State::known);
    CHECK(world.settled());
    REQUIRE(group.types.key_plan);
    CHECK(group.types.key_plan->key_of_data(value(5)) == Buffer{0, 0, 0, 5});
    // Readers would ask for the minimal one.
    CHECK(replay_announcement(group.meta).qos.type_information.empty());
}

TEST_CASE("a stored type needs no writer") {
    World world;
    GroupMeta meta = World::keyed_meta();
    meta.qos.type_information = information();
    meta.type_objects = {small_key_minimal_object()};
    ServedGroup& group = world.open(meta);
    CHECK(group.types.state == GroupType::State::known);
    CHECK(world.settled());
    REQUIRE(group.types.key_plan);
    const auto key = group.types.key_plan->key_of_data(value(5));
    REQUIRE(key);
    CHECK(*key == Buffer{0, 0, 0, 5});
    // A writer of another description changes nothing here: it is another group's.
    world.types.on_writer_found(group, world.add_writer(group, 2, information(1)), world.now);
    CHECK(group.types.state == GroupType::State::known);
}

TEST_CASE("a late reader waits some seconds for a description, no longer") {
    World world;
    ServedGroup& group = world.groups.add(World::keyed_meta());
    world.groups.set_open(group, 7);
    world.add_writer(group, 1, information());
    world.types.on_group_opened(group, world.now);
    REQUIRE(group.types.state == GroupType::State::asked);
    world.add_writer(group, 2, information());
    world.now.mono = world.types.next_deadline();
    world.types.tick(world.now);
    CHECK(group.types.asked == prefix_of(2));
    CHECK(group.types.is_awaited());
    CHECK(world.now.mono + std::chrono::milliseconds{4'800} == group.types.wait_until);
    world.now.mono = world.types.next_deadline();
    world.types.tick(world.now);
    CHECK(group.types.asked == prefix_of(1));
    CHECK(group.types.is_awaited());
    CHECK(world.types.next_deadline() == group.types.wait_until);
    world.now.mono = group.types.wait_until;
    world.types.tick(world.now);
    CHECK(world.settled());
    CHECK_FALSE(group.types.is_awaited());
    CHECK(world.types.next_deadline() == MonoTime::max());
    CHECK_FALSE(world.settled());
}

TEST_CASE("where one writer does not answer another one is asked, and then it is reported once") {
    World world;
    ServedGroup& group = world.groups.add(World::keyed_meta());
    world.groups.set_open(group, 7);
    world.add_writer(group, 1, information());
    world.add_writer(group, 2, information());
    world.types.on_group_opened(group, world.now);
    REQUIRE(group.types.asked == prefix_of(1));
    world.types.on_keyless_sample(group, {prefix_of(1), EntityId{0x102}}, world.now);
    CHECK(world.reported(EventKind::KeyUnresolved) == 0);
    world.types.on_unavailable({prefix_of(1), {minimal_id(), complete_id()}}, world.now);
    CHECK(group.types.asked == prefix_of(2));
    CHECK(group.types.state == GroupType::State::asked);
    world.types.on_unavailable({prefix_of(2), {minimal_id(), complete_id()}}, world.now);
    CHECK(group.types.state == GroupType::State::unavailable);
    CHECK(world.settled());
    CHECK(world.reported(EventKind::KeyUnresolved) == 1);
    world.types.on_keyless_sample(group, {prefix_of(2), EntityId{0x102}}, world.now);
    CHECK(world.reported(EventKind::KeyUnresolved) == 1);
    // A third one may know better.
    world.types.on_writer_found(group, world.add_writer(group, 3, information()), world.now);
    CHECK(group.types.state == GroupType::State::asked);
}

TEST_CASE("a layout in the rule does where nobody describes the type") {
    World world;
    TopicRule rule;
    rule.topic = "t";
    rule.key = {"int32"};
    world.config.topics.push_back(rule);
    ServedGroup& group = world.open();
    REQUIRE(group.types.key_plan);
    CHECK(group.types.key_plan->key_of_data(value(5)) == Buffer{0, 0, 0, 5});
    world.types.on_keyless_sample(group, {prefix_of(1), EntityId{0x102}}, world.now);
    CHECK(world.reported(EventKind::KeyUnresolved) == 0);
}

TEST_CASE("a description above limits.type_bytes is not to be had") {
    World world;
    world.config.limits.type_bytes = 60;
    ServedGroup& group = world.groups.add(World::keyed_meta());
    world.groups.set_open(group, 7);
    world.add_writer(group, 1, information());
    world.types.on_group_opened(group, world.now);
    world.answer(1);
    CHECK(group.types.state == GroupType::State::unavailable);
    CHECK_THAT(group.types.problem, Catch::Contains("limits.type_bytes"));
}

TEST_CASE("a reader's description helps to name instances, and is not the topic's") {
    World world;
    ServedGroup& group = world.open();
    REQUIRE(world.settled());
    discovery::EndpointData reader;
    reader.guid = {prefix_of(9), EntityId{0x107}};
    reader.qos.type_information = information();
    world.types.on_reader_found(group, reader, world.now);
    REQUIRE(group.types.state == GroupType::State::asked);
    CHECK(group.types.of_reader);
    CHECK(group.types.is_awaited());
    // The ingest participant may meet the reader's process later than the one that found it.
    CHECK(world.replay_asked());
    // A writer that has a description comes first.
    world.types.on_writer_found(group, world.add_writer(group, 1, information()), world.now);
    CHECK_FALSE(group.types.of_reader);
    CHECK(group.types.asked == prefix_of(1));
}

TEST_CASE("a reader that has the topic's type describes it where its writers are gone") {
    World world;
    GroupMeta meta = World::keyed_meta();
    meta.qos.type_information = small_key_minimal_information();
    ServedGroup& group = world.open(meta);
    REQUIRE_FALSE(group.types.key_plan);
    discovery::EndpointData reader;
    reader.guid = {prefix_of(9), EntityId{0x107}};
    reader.qos.type_information = small_key_minimal_information();
    world.types.on_reader_found(group, reader, world.now);
    CHECK(group.types.is_awaited());
    world.answer(9);
    CHECK(group.types.state == GroupType::State::known);
    REQUIRE(group.types.key_plan);
    CHECK(group.types.key_plan->key_of_data(value(5)) == Buffer{0, 0, 0, 5});
    REQUIRE(world.commands.size() == 1);
    CHECK(std::holds_alternative<store::SetGroupType>(world.commands.front()));
}

TEST_CASE("a writer without key hashes waits for a type that somebody may describe") {
    World world;
    ServedGroup& group = world.groups.add(World::keyed_meta());
    world.groups.set_open(group, 7);
    world.add_writer(group, 1, small_key_minimal_information());
    world.types.on_group_opened(group, world.now);
    REQUIRE(group.types.state == GroupType::State::asked);
    CHECK(group.types.holds_up_keyless_writers());
    SECTION("until it comes") {
        world.answer(1);
    }
    SECTION("until nobody is left who could describe it") {
        world.types.on_unavailable({prefix_of(1), {minimal_id()}}, world.now);
        // Asked again for another writer, it holds up nobody.
        world.types.on_writer_found(
            group, world.add_writer(group, 1, small_key_minimal_information()), world.now);
        CHECK(group.types.state == GroupType::State::asked);
    }
    SECTION("and some seconds at most") {
        world.now.mono += std::chrono::seconds{5};
        world.types.tick(world.now);
    }
    CHECK_FALSE(group.types.holds_up_keyless_writers());
}

}  // namespace group_types_test
