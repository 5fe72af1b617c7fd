#include "store/maintenance/compactor.hpp"

#include "store_parts.hpp"

#include <catch2/catch.hpp>

#include <cerrno>

namespace compactor_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

// One segment with three frames, of which the last is retained.
struct Compaction : WritableTables {
    Compactor compactor{{context, quota, queue, writer}};
    SampleIndex& index{group.histories.front()->index};
    LogId id{0};
    std::uint64_t frame_bytes{0};

    Compaction() {
        write_frame(1);
        write_frame(2);
        const SampleIndex::Entry entry = write_frame(3);
        index.append(entry, nullptr);
        id = entry.log;
        frame_bytes = sample_frame_size(entry.flags, entry.payload_size);
        segments[id].live_frames = 1;
        segments.change_frames(segments[id], [&] { segments[id].live_bytes = frame_bytes; });
    }
    void work() {
        while (compactor.work_due()) {
            compactor.do_slice(out);
            compactor.check_invariants();
        }
    }
    Buffer retained_body() {
        Buffer body(frame_bytes - frame_header_size);
        REQUIRE(segments[id].file.read(
            index.at(index.begin_position()).offset() + frame_header_size, body));
        return body;
    }
};

TEST_CASE_METHOD(Compaction, "Compactor keeps the live frames and drops the dead", "[parts]") {
    const Buffer body = retained_body();
    const std::uint64_t size = segments[id].file.size();
    queue.request(id);
    work();
    const Rewrite* const rewrite = compactor.finished_rewrite(group);
    REQUIRE(rewrite != nullptr);
    CHECK(segments[id].file.size() == size);
    REQUIRE(files.rename(rewrite->target_path, segments[id].file.path()));
    compactor.swap_in();
    CHECK(retained_body() == body);
    CHECK(segments.usage().disk.files < size - frame_bytes);
    CHECK(segments.usage().disk.dead == 0);
    segments.check_invariants();
}

TEST_CASE_METHOD(Compaction, "Compactor postpones an active segment until a sweep", "[parts]") {
    queue.consider(id);
    CHECK_FALSE(compactor.work_due());
    options.compaction_floor = frame_bytes;
    queue.consider(id);
    work();
    CHECK_FALSE(segments.active_of(group.writers.front().logs));
    CHECK(compactor.finished_rewrite(group) == nullptr);
    queue.consider_all();
    work();
    CHECK(compactor.finished_rewrite(group) != nullptr);
}

TEST_CASE_METHOD(Compaction, "Compactor leaves the segment alone after an I/O error", "[parts]") {
    const std::string path = segments[id].file.path();
    const auto before = files.content(path);
    files.fail_all(GENERATE(Call::read, Call::write), EIO);
    queue.request(id);
    work();
    CHECK(compactor.finished_rewrite(group) == nullptr);
    CHECK(files.content(path) == before);
    CHECK_FALSE(files.content(path + std::string(layout::temporary_suffix)));
}

TEST_CASE_METHOD(Compaction, "Compactor ignores a new segment with a queued id", "[parts]") {
    queue.request(id);
    compactor.on_removed(id);
    REQUIRE(write_frame(4).log == id);
    CHECK_FALSE(queue.is_scheduled(id));
    work();
    CHECK(segments.active_of(group.writers.front().logs));
}

}  // namespace compactor_test
