// Fixtures for testing single parts of the store, on a file system in memory.
#pragma once

#include "store_world.hpp"

#include "store/write/segment_writer.hpp"

#include <catch2/catch.hpp>

namespace durability::test {

// The tables, with one empty disk group.
struct StoreTables {
    FaultyFileSystem files;
    store::StoreOptions options{"disk", "mem", SyncPolicy::commit, {}};
    store::GroupTable groups;
    store::SegmentTable segments{files, options, groups};
    store::Reporter reporter;
    store::VersionTable versions{files, options, reporter};
    store::Quota quota{files, options, groups, segments, versions};
    store::Group& group{groups.add(std::make_unique<store::Group>())};
    store::Out out;

    StoreTables() {
        groups.set_place(group, StorageKind::disk, "disk/group");
        group.histories.push_back(std::make_unique<store::History>(false));
    }

    // Returns the completions of one type, and discards all.
    template <class Kind>
    std::vector<Kind> take() {
        std::vector<Kind> found;
        for (const store::Completion& one : std::exchange(out, {})) {
            if (const auto* const match = std::get_if<Kind>(&one)) found.push_back(*match);
        }
        return found;
    }
};

// The tables, and the parts that write segments.
struct WritableTables : StoreTables {
    store::RecordFile records;
    store::RecentFile recent;
    store::DirectoryLock lock{files, options};
    store::CompactionQueue queue{options, segments};
    store::StoreContext context{files, options, reporter, groups, segments};
    store::GroupHealth health{{context, records, recent, lock}};
    store::SegmentWriter writer{{context, quota, queue, health}};

    WritableTables() { REQUIRE(lock.lock_both()); }

    // Writes a sample frame, which counts as dead, and returns the entry that would index it.
    store::SampleIndex::Entry write_frame(Arrival arrival) {
        SampleMeta meta;
        meta.id = {writer_guid(1), SequenceNumber{static_cast<std::int64_t>(arrival)}};
        meta.payload_kind = PayloadKind::data;
        store::SampleIndex::Entry entry{};
        entry.arrival = arrival;
        entry.flags = store::sample_flags(meta);
        entry.payload_size = 1000;
        const std::uint64_t size = store::sample_frame_size(entry.flags, entry.payload_size);
        entry.log = writer.segment_for(group, obtain_writer(group, meta.id.writer), size, out);
        store::Segment& segment = segments[entry.log];
        Buffer& frames = segment.file.batch();
        entry.offset8 = static_cast<std::uint32_t>(segment.file.end() / 8);
        store::encode_sample(
            meta, arrival, {}, payload_of(meta.id.number.value, entry.payload_size), frames);
        segments.change_frames(segment, [&] { segment.sample_bytes += size; });
        writer.flush(out);
        return entry;
    }
};

}  // namespace durability::test
