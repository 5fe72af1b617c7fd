#include "store_world.hpp"

#include "store/index/ownership.hpp"

#include <catch2/catch.hpp>

namespace arbiter_test {

using namespace durability;
using namespace durability::test;

TEST_CASE("arbiter: a backlog loses only to the later values that it is ranked with") {
    struct Case {
        std::int64_t written;
        SampleId rival;
        std::int64_t kept;
    };
    const SampleId stored{writer_guid(1), SequenceNumber{5}};
    const Case one = GENERATE_COPY(Case{90, stored, 5},
                                   Case{110, stored, 1},
                                   Case{90, {stored.writer, SequenceNumber{6}}, 1},
                                   Case{90, {writer_guid(3), stored.number}, 1});
    FaultyFileSystem files;
    StoreWorld world(files);
    REQUIRE(world.open(wall_at(100)));
    const GroupHandle group = world.group(unkeyed_topic("state", keep_last(1)));
    const Buffer payload = payload_of(1);
    world.append(group, stored.writer, 5, payload, {}, Lifecycle::data, wall_at(100));

    SampleMeta meta;
    meta.id = {writer_guid(2), SequenceNumber{1}};
    meta.source_timestamp = to_timestamp(wall_at(one.written));
    meta.payload_kind = PayloadKind::data;
    store::Append backlog;
    backlog.batch.add(
        group, meta.id.writer, meta.id.number, meta, wall_at(120), Payload::borrowed(payload));
    backlog.batch.rank_with({one.rival});
    world.tell(std::move(backlog));
    const std::vector<Kept> kept = world.kept(group);
    CHECK(numbers_of(kept) == std::vector{one.kept});
    CHECK(world.committed(group, meta.id.writer) == 1);

    world.drop();
    REQUIRE(world.open(wall_at(130)));
    CHECK(world.kept(world.opened("state").handle) == kept);
}

TEST_CASE("arbiter: a copy from before its writer's lapse claims nothing") {
    using Standing = store::Ownership::Standing;
    const auto [written, standing] =
        GENERATE(std::pair{99, Standing::owner}, std::pair{101, Standing::outranked});
    const Guid owner = writer_guid(1);
    const auto strength_of = [&](const Guid& writer) { return writer == owner ? 20 : 10; };
    store::Ownership ownership;
    ownership.drop_until(owner, wall_at(100));
    ownership.add_copy({}, {owner, wall_at(written)});
    CHECK(ownership.standing({}, {writer_guid(2), wall_at(102)}, infinite_duration, strength_of) ==
          standing);
}

}  // namespace arbiter_test
