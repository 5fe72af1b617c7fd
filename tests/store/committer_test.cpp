#include "store/write/committer.hpp"

#include "store_parts.hpp"

#include <catch2/catch.hpp>

#include <cerrno>

namespace committer_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

struct Commits : WritableTables {
    ArrivalCounter arrivals{records};
    Committer committer{{context, records, recent, lock, arrivals, health, writer, queue}};

    void append() {
        const Arrival arrival = arrivals.take();
        write_frame(arrival);
        committer.add_watermark(
            group, writer_guid(1), SequenceNumber{static_cast<std::int64_t>(arrival)});
        committer.commit_written(out);
    }
    SyncWork begin() {
        SyncWork job = committer.new_job();
        committer.complete_job(job, true, out);
        return job;
    }
    void finish(SyncWork job) {
        run_sync(job);
        committer.apply_outcome(job, out);
        committer.commit_job(job, out);
        committer.check_invariants();
    }
    // The last watermark since the previous call; 0 for none.
    std::int64_t watermark() {
        const auto all = take<Committed>();
        return all.empty() ? 0 : all.back().marks.back().through.value;
    }
};

TEST_CASE_METHOD(Commits, "Committer commits only what preceded the sync", "[parts]") {
    append();
    SyncWork job = begin();
    append();
    CHECK(watermark() == 0);
    finish(std::move(job));
    CHECK(watermark() == 1);
    finish(begin());
    CHECK(watermark() == 2);
    CHECK(segments.pending_bytes() == 0);
}

TEST_CASE_METHOD(Commits, "Committer withholds watermarks after a failed sync", "[parts]") {
    append();
    files.fail_all(GENERATE(Call::sync, Call::sync_directory), EIO);
    finish(begin());
    CHECK(watermark() == 0);
    CHECK(group.is_degraded());
    CHECK(group.waiting.size() == 1);
}

TEST_CASE_METHOD(Commits, "Committer drops the watermarks of a restarted writer", "[parts]") {
    append();
    SyncWork job = begin();
    append();
    committer.cancel_watermarks(group, writer_guid(1));
    finish(std::move(job));
    finish(begin());
    CHECK(watermark() == 0);
}

TEST_CASE_METHOD(Commits, "Committer does not wait for a periodic sync", "[parts]") {
    options.sync = SyncPolicy::interval;
    append();
    CHECK(watermark() == 1);
    CHECK_FALSE(committer.must_sync_all(false));
    CHECK(committer.must_sync_all(true));
}

}  // namespace committer_test
