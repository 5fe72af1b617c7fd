// Spares the disk for groups with a flush interval. Their samples are appended to segments in the
// memory folder, where they survive the process. A flush appends those that are still retained to
// the segments on disk. Until then the disk keeps the frames that they replace (Evictor::hold()).
// The buffer decides when each group is flushed.
#pragma once

#include "store/tables/evictor.hpp"
#include "store/write/segment_writer.hpp"

#include <map>

namespace durability::store {

struct WriteBufferParts : StoreContext {
    const DirectoryLock& lock_;
    const ArrivalCounter& arrivals_;
    Quota& quota_;
    Evictor& evictor_;
    GroupHealth& health_;
    SegmentWriter& writer_;
};

class WriteBuffer : private WriteBufferParts {
  public:
    explicit WriteBuffer(const WriteBufferParts& parts) : WriteBufferParts(parts) {}

    void set_interval(Group& group, Duration interval);
    // Takes over what recovery has found in the group's buffer, and flushes it soon.
    void adopt(Group& group);

    // Whether the group's next frames belong into the buffer.
    [[nodiscard]] static bool takes(const Group& group) {
        return group.flush.first_buffered != 0 || group.is_buffered();
    }
    // As SegmentWriter::segment_for(). `number` is that of the first sample; empty for other
    // frames.
    [[nodiscard]] LogId segment_for(Group& group,
                                    WriterIndex index,
                                    std::optional<SequenceNumber> number,
                                    std::uint64_t size,
                                    Out& out);
    // Samples were evicted, and not only for the depth of their instance. The retention rule
    // would not find that again from the flushed samples alone.
    void note_irregular_eviction(Group& group);

    // Writes the buffered samples to the group's segments, unless these take no writes.
    void drain(Group& group, Out& out);
    // The same, and the next job syncs them.
    void flush(Group& group, Out& out);
    // Flushes the groups whose interval has passed, and compacts the other buffers.
    void flush_due(Out& out);
    // Flushes all groups, and ends their buffering.
    void close(Out& out);
    [[nodiscard]] MonoTime next_flush() const;

    // The drained segments, which may go once the group's segments are synced.
    using Drained = std::vector<std::pair<LogId, std::uint64_t>>;  // with Segment::generation
    [[nodiscard]] Drained drained(const Group& group) const;
    void remove_drained(Group& group, const Drained& drained);
    // Removes the files of segments without retained samples. `ids` is not a writer's own list.
    void remove(Group& group, const std::vector<LogId>& ids);
    void forget_group(GroupHandle handle) { schedules_.erase(handle); }
    void check_invariants() const;

  private:
    struct Schedule {
        MonoTime due{MonoTime::min()};  // the earliest time for the next flush
        bool is_dirty{false};           // the disk lacks something
        bool is_irregular{false};       // see note_irregular_eviction()
        bool lacks_commit{false};       // no commit frame covers the last flush
        bool is_overflow_reported{false};
    };
    // The retained samples in the buffer of one writer.
    struct Content {
        WriterIndex writer{0};
        std::vector<LogId> sources{};
        Buffer frames{};  // without salt
        // Each sample's entry in the index, and the offset of its frame in `frames`.
        std::vector<std::pair<SampleIndex::Entry*, std::uint64_t>> samples{};
    };

    [[nodiscard]] LogId add_segment(Group& group, WriterIndex index);
    [[nodiscard]] Result<std::vector<Content>> read_all(Group& group);
    [[nodiscard]] Status read(Group& group, Content& content);
    // Appends the samples and the writer's marks to the batch of `target`.
    void move_to(Group& group, const Content& content, LogId target);
    void write_to_disk(Group& group, const Content& content, Out& out);
    [[nodiscard]] bool has_overflowed(const Group& group) const;
    [[nodiscard]] bool is_mostly_dead(const Group& group) const;
    void compact(Group& group, Schedule& schedule, Out& out);

    std::map<GroupHandle, Schedule> schedules_;
};

}  // namespace durability::store
