// What survives a restart: encodings that come back as they were, and refuse everything else;
// entity ids that stay what they are; which group a writer belongs to.
#include "base/byte_writer.hpp"
#include "service/core/entity_ids.hpp"
#include "service/core/identity.hpp"
#include "service/core/served_groups.hpp"
#include "service/replay/arrival_clock.hpp"
#include "store/api/commands.hpp"

#include <catch2/catch.hpp>

#include <set>

namespace records_test {

using namespace durability;
using namespace durability::service;

namespace {

GuidPrefix prefix(std::uint8_t which) {
    GuidPrefix result;
    for (std::size_t i = 0; i < 12; ++i)
        result.octets[i] = static_cast<std::uint8_t>(which + i);
    return result;
}

// Every proper prefix, and the whole with one octet more, has to be refused.
template <class Decode>
void check_only_whole(const Buffer& bytes, Decode decode) {
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        CAPTURE(size);
        CHECK_FALSE(decode(ByteView(bytes).first(size)).has_value());
    }
    Buffer longer = bytes;
    longer.push_back(0);
    CHECK_FALSE(decode(ByteView(longer)).has_value());
}

}  // namespace

TEST_CASE("known addresses come back as they were written, and nothing else does") {
    const std::vector<IpAddress> addresses{0x7f000001U, 0x0a000007U};
    CHECK(decode_addresses(encode(addresses)) == addresses);
    CHECK(decode_addresses({}) == std::vector<IpAddress>{});
    CHECK_FALSE(decode_addresses(Buffer(7)));
    CHECK_FALSE(decode_addresses(Buffer(4 * 5'000)));
}

TEST_CASE("a peer comes back with the addresses that it reaches us at") {
    RememberedPeer peer;
    peer.data.guid = {prefix(9), entity::participant};
    peer.data.vendor = vendor::eclipse;
    peer.data.metatraffic_unicast = {Locator::udp_v4(0x0a000002U, 7410)};
    for (const std::vector<IpAddress>& addresses :
         {std::vector<IpAddress>{}, {0x0a000007U}, {0x0a000007U, 0xc0a80101U, 0x100U}}) {
        peer.reaches_us_at = addresses;
        peer.sighting = {
            addresses.size() == 1, !addresses.empty(), addresses.size() == 3, addresses};
        const Buffer record = encode(peer);
        const auto decoded = decode_peer(record, {});
        REQUIRE(decoded);
        CHECK(decoded->data.guid == peer.data.guid);
        CHECK(decoded->data.metatraffic_unicast == peer.data.metatraffic_unicast);
        CHECK(decoded->reaches_us_at == addresses);
        CHECK(decoded->sighting == peer.sighting);
        CHECK(decode_reached(record) == addresses);
    }
    // As written before there were any.
    CHECK(decode_reached(discovery::encode_participant(peer.data)).empty());
    CHECK(decode_reached({}).empty());
    CHECK(decode_reached(Buffer{200}).empty());
}

TEST_CASE("identity, counters and entity ids come back as they were written") {
    const ParticipantIdentity identity{prefix(7), 7410, 65535};
    CHECK(decode_identity(encode(identity)) == identity);
    check_only_whole(encode(identity), decode_identity);

    Reserved reserved;
    reserved.sedp_number = SequenceNumber{1'000'000'000'000};
    reserved.spdp_number = SequenceNumber{17};
    reserved.count = 2'000'000'000;
    CHECK(decode_reserved(encode(reserved)) == reserved);
    check_only_whole(encode(reserved), decode_reserved);

    CHECK(decode_entity(encode(EntityId{0x00012307})) == EntityId{0x00012307});
    check_only_whole(encode(EntityId{0x103}), decode_entity);
}

TEST_CASE("what the readers of a process have had comes back as it was written") {
    const Guid one{prefix(3), EntityId{0x104}};
    const Guid other{prefix(3), EntityId{0x204}};
    const Guid of_another_participant{prefix(4), EntityId{0x104}};
    std::map<Guid, Progress> readers;
    readers[one].come(5);
    readers[other].come(~0ULL - 1);
    readers[other].is_begun = true;
    readers[other].is_vetoed = true;
    readers[other].reached = 9;
    readers[other].join = {.lacks = {{Guid{}, 6}, {{prefix(5), EntityId{0x103}}, 2}},
                           .crossed_after = 4};
    readers[of_another_participant].come(100);
    readers[of_another_participant].miss_only({{3, 5}, {9, 9}});
    readers[of_another_participant].go(60);
    const Buffer key = progress_key(EntityId{0x203}, prefix(3));
    const Buffer bytes = encode(prefix(3), readers);
    const auto back = decode_progress(key, bytes);
    REQUIRE(back.has_value());
    CHECK(back->replay_writer == EntityId{0x203});
    CHECK(back->process == prefix(3));
    CHECK(back->readers == readers);
    CHECK_FALSE(decode_progress(key, ByteView(bytes).first(bytes.size() - 1)).has_value());
    CHECK_FALSE(decode_progress(numbers_key(EntityId{0x203}, prefix(3)), bytes).has_value());
    CHECK(decode_progress(key, {})->readers.empty());
}

TEST_CASE("what a reader has had and what it misses go together") {
    Progress reader;
    CHECK(reader.missing.empty());
    CHECK(reader.until == 0);
    // A new reader misses everything.
    reader.come(10);
    CHECK(reader.is_there());
    CHECK(reader.missing == ArrivalSet{{1, 10}});
    reader.miss_only({{4, 5}});
    // What comes while it is there it has live.
    reader.go(20);
    CHECK(reader.missing == ArrivalSet{{4, 5}});
    reader.come(30);
    CHECK(reader.missing == ArrivalSet{{4, 5}, {21, 30}});
    reader.miss_only({});
    CHECK(reader.is_everything());
    // Nothing came while it was away.
    reader.go(30);
    CHECK_FALSE(reader.is_everything());
    reader.come(30);
    CHECK(reader.is_everything());
    // What its join had in doubt when it went is missing when it returns.
    reader.join.add_lack({}, 35);
    reader.go(40);
    reader.come(50);
    CHECK(reader.missing == ArrivalSet{{36, 50}});
    CHECK(reader.join.lacks.empty());
}

TEST_CASE("what was sent counts as acknowledged once it is not missing, also after a restart") {
    Progress reader;
    reader.come(20);
    reader.send({{3, 8}, {12, 20}});
    reader.miss_only({{15, 20}});
    CHECK(reader.acknowledged == ArrivalSet{{3, 8}, {12, 14}});
    const Buffer key = acknowledged_key(EntityId{0x102}, {});
    const Buffer value = encode_acknowledged({{Guid{}, reader}});
    CHECK(decode_acknowledged(key, value).value().readers.at({}).acknowledged ==
          reader.acknowledged);
    for (std::size_t size = 1; size < value.size(); ++size)
        CHECK_FALSE(decode_acknowledged(key, ByteView(value).first(size)));

    reader.autodisposing = {{Guid{{}, EntityId{0x102}}, 0}, {Guid{{}, EntityId{0x203}}, 17}};
    const auto both = decode_acknowledged(key, encode_acknowledged({{Guid{}, reader}})).value();
    REQUIRE(both.readers.size() == 1);
    CHECK(both.readers.at({}).acknowledged == reader.acknowledged);
    CHECK(both.readers.at({}).autodisposing == reader.autodisposing);
    CHECK_FALSE(decode_progress(key, value));
}

TEST_CASE("of many holes the last ones are taken for one") {
    std::vector<ArrivalRange> holes;
    for (Arrival arrival = 2; arrival <= 400; arrival += 2)
        append(holes, arrival);
    Progress reader;
    reader.come(1'000);
    reader.miss_only(ArrivalSet(holes));
    REQUIRE(reader.missing.ranges().size() == Progress::most_missing);
    CHECK(reader.missing.ranges().front() == ArrivalRange{2, 2});
    CHECK(reader.missing.ranges().back() == ArrivalRange{128, 400});
}

TEST_CASE("what had arrived is known for every time, more exactly for the last minutes") {
    ArrivalClock clock;
    CHECK(clock.at(MonoTime{std::chrono::seconds{5}}) == 0);
    for (int second = 10; second < 10'000; ++second)
        clock.note(static_cast<Arrival>(second), MonoTime{std::chrono::seconds{second}});
    CHECK(clock.at(MonoTime{std::chrono::seconds{5}}) == 10);
    CHECK(clock.at(MonoTime{std::chrono::seconds{20'000}}) == 9'999);
    CHECK(clock.at(MonoTime{std::chrono::milliseconds{9'990'500}}) == 9'990);
    const Arrival long_ago = clock.at(MonoTime{std::chrono::seconds{5'000}});
    CHECK(long_ago <= 5'000);
    CHECK(long_ago > 4'500);
}

TEST_CASE("numbers below zero are nobody's") {
    Reserved reserved;
    reserved.sedp_number = SequenceNumber{-1};
    CHECK_FALSE(decode_reserved(encode(reserved)).has_value());
    reserved = {};
    reserved.spdp_number = SequenceNumber{-1};
    CHECK_FALSE(decode_reserved(encode(reserved)).has_value());
    reserved = {};
    reserved.count = -5;
    CHECK_FALSE(decode_reserved(encode(reserved)).has_value());
}

TEST_CASE("the meaning of a process's numbers comes back, run by run") {
    rtps::ReplayNumbers numbers(SequenceNumber{4});
    const std::vector<ArrivalRange> first{{10, 11}, {40, 40}};
    const std::vector<ArrivalRange> second{{5, 5}, {10, 10}};
    std::ignore = numbers.assign(first);
    std::ignore = numbers.assign(second);
    const EntityId writer{0x303};
    const Buffer key = numbers_key(writer, prefix(9));
    const Buffer bytes = encode(numbers);
    const auto back = decode_numbers(key, bytes);
    REQUIRE(back.has_value());
    CHECK(back->replay_writer == writer);
    CHECK(back->process == prefix(9));
    CHECK(back->numbers.last() == numbers.last());
    CHECK(back->numbers.runs() == numbers.runs());
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        CAPTURE(size);
        CHECK_FALSE(decode_numbers(key, ByteView(bytes).first(size)).has_value());
    }
    CHECK_FALSE(decode_numbers(ByteView(key).first(key.size() - 1), bytes).has_value());
    CHECK_FALSE(decode_numbers({}, bytes).has_value());
}

TEST_CASE("numbers whose meaning is too long for a record come back as used") {
    std::vector<ArrivalRange> history;
    for (Arrival arrival = 1; arrival < 2'000'000; arrival += 2)
        append(history, arrival);
    rtps::ReplayNumbers numbers;
    std::ignore = numbers.assign(history);
    const Buffer bytes = encode(numbers);
    CHECK(bytes.size() <= store::max_record_value);
    const auto back = decode_numbers(numbers_key(EntityId{0x303}, prefix(9)), bytes);
    REQUIRE(back.has_value());
    CHECK(back->numbers.last() == numbers.last());
    CHECK(back->numbers.runs().empty());
}

TEST_CASE("numbers that contradict one another are refused") {
    const Buffer key = numbers_key(EntityId{0x303}, prefix(9));
    const auto decoded = [&](std::int64_t last, std::initializer_list<std::uint64_t> rest) {
        Buffer bytes;
        ByteWriter out(bytes);
        out.i64(last);
        for (const std::uint64_t value : rest)
            out.varint(value);
        return decode_numbers(key, bytes).has_value();
    };
    // runs, then for each: first number, pieces, and for each of those: hole, count
    CHECK(decoded(5, {1, 1, 1, 7, 5}));
    CHECK_FALSE(decoded(4, {1, 1, 1, 7, 5}));              // above the last
    CHECK_FALSE(decoded(-1, {0}));                         // nobody's
    CHECK_FALSE(decoded(5, {1, 0, 1, 7, 5}));              // number 0
    CHECK_FALSE(decoded(5, {1, 1, 1, 7, 0}));              // an empty piece
    CHECK_FALSE(decoded(5, {1, 1, 0}));                    // an empty run
    CHECK_FALSE(decoded(5, {2, 1, 1, 7, 2, 2, 1, 3, 1}));  // given out twice
    const std::uint64_t huge = ~std::uint64_t{0};
    CHECK_FALSE(decoded(5, {1, 1, 1, huge, 2}));
    CHECK_FALSE(decoded(5, {1, 1, 1, 7, huge}));
    CHECK_FALSE(decoded(5, {1, 1, huge, 7, 1}));
    CHECK_FALSE(decoded(5, {1, huge, 1, 7, 1}));
}

TEST_CASE("record keys of different things differ") {
    const std::set<Buffer> keys{identity_key(Side::ingest),
                                identity_key(Side::replay),
                                counter_key(Side::ingest),
                                counter_key(Side::replay),
                                entity_key(Side::ingest, "a"),
                                entity_key(Side::replay, "a"),
                                entity_key(Side::ingest, "b"),
                                progress_key(EntityId{1}, prefix(1)),
                                progress_key(EntityId{2}, prefix(1)),
                                numbers_key(EntityId{1}, prefix(1)),
                                numbers_key(EntityId{1}, prefix(2)),
                                numbers_key(EntityId{2}, prefix(1))};
    CHECK(keys.size() == 12);
}

TEST_CASE("an endpoint keeps its entity id in every run") {
    EntityIds first;
    const auto one = first.claim(Side::ingest, "chatter", EntityKind::reader_no_key);
    const auto two = first.claim(Side::ingest, "map", EntityKind::reader_with_key);
    CHECK(one.is_new);
    CHECK(one.id != two.id);
    CHECK(two.id.is_keyed());
    CHECK_FALSE(first.claim(Side::ingest, "chatter", EntityKind::reader_no_key).is_new);
    CHECK(first.claim(Side::replay, "chatter", EntityKind::writer_no_key).is_new);

    EntityIds second;
    second.restore(Side::ingest, "map", two.id);
    second.restore(Side::ingest, "gone", EntityId{0x00000104});
    const auto other = second.claim(Side::ingest, "new", EntityKind::reader_no_key);
    CHECK(other.is_new);
    CHECK((other.id.value >> 8U) != (two.id.value >> 8U));
    CHECK((other.id.value >> 8U) != 1U);
    const auto again = second.claim(Side::ingest, "map", EntityKind::reader_with_key);
    CHECK(again.id == two.id);
    CHECK_FALSE(again.is_new);

    CHECK(second.all(Side::ingest).size() == 3);
    CHECK(second.all(Side::replay).empty());
    // Not all peers may have heard that it is gone: nobody has its id in this run.
    second.retire(Side::ingest, "gone");
    CHECK_FALSE(second.all(Side::ingest).contains("gone"));
    CHECK(second.claim(Side::ingest, "gone", EntityKind::reader_no_key).id != EntityId{0x00000104});
}

TEST_CASE("writers belong to one group exactly when the same readers match them") {
    discovery::EndpointData writer;
    writer.guid.entity = EntityId{0x103};
    writer.topic = "chatter";
    writer.type = "Text";
    writer.qos.durability = DurabilityKind::transient;
    const GroupKey key = group_key(writer);
    CHECK_FALSE(key.keyed);

    discovery::EndpointData same = writer;
    same.guid.entity = EntityId{0x203};
    same.qos.reliability = ReliabilityKind::reliable;
    same.qos.history = {HistoryKind::keep_all, 1};
    same.qos.partitions = {""};  // the default partition, written out
    CHECK(group_key(same) == key);

    const auto differs = [&](auto change) {
        discovery::EndpointData other = writer;
        change(other);
        return group_key(other) != key;
    };
    CHECK(differs([](auto& other) { other.topic = "chatters"; }));
    CHECK(differs([](auto& other) { other.type = "Text2"; }));
    CHECK(differs([](auto& other) { other.guid.entity = EntityId{0x102}; }));
    CHECK(differs([](auto& other) { other.qos.partitions = {"a"}; }));
    CHECK(differs([](auto& other) { other.qos.partitions = {"", "a"}; }));
    CHECK(differs([](auto& other) { other.qos.representations = {representation_xcdr2}; }));
    CHECK(differs([](auto& other) { other.qos.durability = DurabilityKind::persistent; }));
    CHECK(differs([](auto& other) { other.qos.ownership = OwnershipKind::exclusive; }));
    CHECK(differs([](auto& other) { other.qos.presentation.coherent_access = true; }));

    writer.qos.partitions = {"b", "a", "b"};
    CHECK(group_key(writer).partitions == std::vector<std::string>{"a", "b"});
}

TEST_CASE("the replay writer is announced as one that every reader of the source matches") {
    GroupMeta meta;
    meta.key.topic = "chatter";
    meta.key.type = "Text";
    meta.key.durability = DurabilityKind::persistent;
    meta.key.partitions = {"a"};
    meta.qos.reliability = ReliabilityKind::best_effort;
    meta.qos.ownership_strength = 9;
    meta.qos.lifespan = {1, 0};
    meta.qos.deadline = {5, 0};
    meta.qos.durability_service = DurabilityServiceQos{};
    const discovery::EndpointData data = replay_announcement(meta);
    CHECK(data.vendor == vendor::own);
    CHECK(data.qos.durability == DurabilityKind::persistent);
    CHECK(data.qos.reliability == ReliabilityKind::reliable);
    CHECK(data.qos.partitions == std::vector<std::string>{"a"});
    CHECK(data.qos.deadline == QosDuration{5, 0});
    CHECK(data.qos.ownership_strength == 0);
    CHECK(data.qos.lifespan.infinite());
    CHECK_FALSE(data.qos.durability_service.has_value());
}

TEST_CASE("IPv6 addresses are stored in a record of their own") {
    const IpAddress link_local = IpAddress::v6(0xfe80ULL << 48U, 2).in_zone(3);
    const std::vector<IpAddress> both{0x0a000007U, link_local};
    CHECK(encode(both) == Buffer{7, 0, 0, 10});
    std::vector<IpAddress> read{both.front()};
    append_ipv6_addresses(Buffer(21), read);
    append_ipv6_addresses(encode_ipv6_addresses(both), read);
    CHECK(read == both);

    RememberedPeer peer;
    peer.data.guid = {GuidPrefix{{1, 2, 3}}, entity::participant};
    for (const std::vector<IpAddress>& addresses : {both, std::vector{link_local}}) {
        peer.reaches_us_at = peer.sighting.sources = addresses;
        const Buffer record = encode(peer);
        CHECK(record.back() == addresses.size() - 1);  // the count of IPv4 addresses
        const RememberedPeer decoded = decode_peer(record, {}).value();
        CHECK(decoded.reaches_us_at == addresses);
        CHECK(decoded.sighting.sources == addresses);
    }
}

}  // namespace records_test
