#include "service/ingest/recent_copies.hpp"

#include <catch2/catch.hpp>

namespace recent_copies_test {

using namespace durability;
using namespace std::chrono_literals;

TEST_CASE("recent copies: a backlog from a verified clock does not lose to a clock that is ahead") {
    const Now now{MonoTime{1h}, WallTime{100s}};
    const bool is_ahead = GENERATE(false, true);
    const bool is_verified = GENERATE(false, true);
    SampleMeta copy;
    copy.id.writer = {{{1}}, {0x102}};
    copy.source_timestamp = to_timestamp(now.wall + (is_ahead ? 5s : -5s));
    service::RecentCopies copies;
    copies.note(copy, now);

    service::ServedGroup group;
    group.authors = {copy.id.writer};
    service::SourceWriter writer;
    const WallTime written = now.wall - 10s;
    writer.first_samples.note(SequenceNumber{1}, written, true, now.mono);
    std::vector<SampleId> rivals;
    copies.add_rivals(group, writer, written, is_verified, now.mono, rivals);
    CHECK(rivals.empty() == (is_ahead && is_verified));
}

}  // namespace recent_copies_test
