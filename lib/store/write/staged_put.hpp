// The samples of one put before it takes effect: finished segments in the put's folder, and the
// histories that the retention rule leaves of them. Nothing here is in the store's tables.
#pragma once

#include "model/sample_decoder.hpp"
#include "store/log/put_folder.hpp"
#include "store/tables/arrival_counter.hpp"
#include "store/tables/quota.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

// SampleIndex::Entry::log of a staged sample is an index into StagedPut::segments().
struct StagedSegment {
    std::uint32_t writer{0};  // index into the description's writers
    LogName name;
    std::string path;
    std::uint32_t salt{0};
    std::uint64_t size{0};          // written so far
    std::uint64_t sample_bytes{0};  // frames of all samples
    std::uint64_t live_bytes{0};    // of the retained ones
    std::uint64_t live_frames{0};
    std::uint64_t payload_bytes{0};  // of these
};

struct StagedPutParts : StoreContext {
    ArrivalCounter& arrivals_;
    Quota& quota_;
};

class StagedPut : private StagedPutParts {
  public:
    StagedPut(const StagedPutParts& parts, BeginPut command);
    StagedPut(const StagedPut&) = delete;
    StagedPut& operator=(const StagedPut&) = delete;
    ~StagedPut() = default;

    // Takes the next piece of the stream of samples. After an error only discard() may follow.
    [[nodiscard]] Status add(ByteView piece);
    // Ends the stream, and each writer's last segment.
    [[nodiscard]] Status close();
    // Evicts an instance from the group's histories. `key` is null for a topic without key.
    void drop_instance(Group& group, const InstanceKey* key);
    // Evicts all samples of these writers.
    void drop_writers(const std::set<Guid>& writers);
    // Removes the segments of writers without retained samples.
    [[nodiscard]] Status drop_empty_writers();
    void discard() const { folders_.discard(files_); }

    [[nodiscard]] const BeginPut& request() const { return request_; }
    // Samples with lower numbers arrived before the put began.
    [[nodiscard]] Arrival first_arrival() const { return first_arrival_; }
    [[nodiscard]] const std::vector<ArrivalRange>& arrivals() const { return taken_; }
    // By the description's index. They have histories and writers, but no handle and no segments.
    [[nodiscard]] std::deque<Group>& groups() { return staged_; }
    [[nodiscard]] const std::vector<StagedSegment>& segments() const { return segments_of_put_; }
    [[nodiscard]] std::uint32_t group_of(const StagedSegment& segment) const {
        return request_.description.writers[segment.writer].group;
    }
    [[nodiscard]] SourceWriter& writer_of(const StagedSegment& segment);
    // What the retained samples take, in all and in one storage.
    [[nodiscard]] std::uint64_t samples() const;
    [[nodiscard]] std::uint64_t live_bytes(StorageKind storage) const;
    [[nodiscard]] PutFolders& folders() { return folders_; }
    // The paths of finished segments on disk that nobody has taken for syncing yet.
    [[nodiscard]] std::deque<std::string>& unsynced() { return unsynced_; }

  private:
    // The open end of one writer's log.
    struct Tail {
        WriterIndex index{0};
        Contract contract;
        std::optional<LogId> segment{};
        Buffer batch{};  // frames without salt, which follow the segment's `size`
        SequenceNumber number{};
        std::optional<SequenceNumber> given_set{};  // coherent_set of the last sample, as it came
        SequenceNumber set{};
    };

    void add_group(const GroupMeta& given);
    [[nodiscard]] Status add_sample(const ContentSample& sample);
    [[nodiscard]] Status write_frame(std::uint32_t writer,
                                     const SampleMeta& meta,
                                     Arrival arrival,
                                     ByteView payload);
    [[nodiscard]] Status begin_segment(std::uint32_t writer);
    [[nodiscard]] Status end_segment(Tail& tail);
    // Writes the tail's batch, and then `more`.
    [[nodiscard]] Status flush(Tail& tail, ByteView more = {});
    void account_evicted();

    BeginPut request_;
    SampleDecoder decoder_;
    PutFolders folders_;
    Arrival first_arrival_;
    std::vector<ArrivalRange> taken_;
    std::deque<Group> staged_;
    std::vector<Tail> tails_;  // by the description's index
    std::vector<std::uint32_t> unflushed_;
    std::vector<StagedSegment> segments_of_put_;
    std::deque<std::string> unsynced_;
    Evicted evicted_;
};

}  // namespace durability::store
