#include "store/tables/quota.hpp"

#include "store_parts.hpp"

#include <catch2/catch.hpp>

namespace quota_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

TEST_CASE_METHOD(StoreTables, "Quota names the limit that a sample exceeds", "[parts]") {
    options.limits.total_samples = 2;
    options.limits.total_bytes_disk = 800;
    const LogId id = segments.add(
        group, obtain_writer(group, writer_guid(1)), LogFile(group.folder, {}, Safety::synced));
    segments.change_frames(segments[id],
                           [&] { segments[id].live_bytes = segments[id].sample_bytes = 700; });
    CHECK(quota.exceeded_limit(group, {2, 100, 100}).empty());
    CHECK(quota.exceeded_limit(group, {3, 100, 100}) == "limits.total_samples");
    CHECK(quota.exceeded_limit(group, {1, 101, 101}) == "limits.total_bytes_disk");
    // A replacement may exceed the limit by an eighth.
    CHECK(quota.exceeded_limit(group, {0, 200, 200}).empty());
    CHECK(quota.exceeded_limit(group, {0, 201, 201}) == "limits.total_bytes_disk");
}

TEST_CASE_METHOD(StoreTables, "Quota leaves the disk's reserve free", "[parts]") {
    options.limits.reserve_disk = 1000;
    files.set_free_bytes(1500);
    CHECK_FALSE(quota.reserve_space(group, 501));
    CHECK(quota.reserve_space(group, 500));
    files.set_free_bytes(1000);
    CHECK_FALSE(quota.reserve_space(group, 1));
}

TEST_CASE_METHOD(StoreTables, "Quota pauses a writer only if waiting can help", "[parts]") {
    options.limits.total_samples = 1;
    AppendBatch::Entry entry;
    CHECK_FALSE(quota.pause(group, entry, {2, 8, 8}, "limit", out));
    entry.comes_once = true;
    CHECK_FALSE(quota.pause(group, entry, {1, 8, 8}, "limit", out));
    CHECK(out.empty());
}

TEST_CASE_METHOD(StoreTables, "Quota offers freed space to as many writers as fit", "[parts]") {
    options.limits.total_samples = 1;
    groups.add_samples(group, 1);
    AppendBatch::Entry entry;
    for (const Guid& guid : {writer_guid(1), writer_guid(2)}) {
        entry.transport_writer = guid;
        REQUIRE(quota.pause(group, entry, {1, 8, 8}, "limit", out));
    }
    CHECK(take<WriterRoom>().size() == 2);
    quota.offer_space(out);
    CHECK(out.empty());

    groups.remove_samples(group, 1);
    quota.offer_space(out);
    const auto offers = take<WriterRoom>();
    REQUIRE(offers.size() == 1);
    CHECK(offers[0].is_there);
    const TransportWriter offered{group.handle, offers[0].writer};
    CHECK(quota.is_paused(offered));
    quota.resume(offered);
    CHECK_FALSE(quota.is_paused(offered));
}

}  // namespace quota_test
