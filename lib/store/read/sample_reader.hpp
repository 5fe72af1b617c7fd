// Lists and reads retained samples, and changes no index. Neighbouring frames are read with one
// call. Caches the last large sample.
#pragma once

#include "store/log/frame_stream.hpp"
#include "store/tables/arrival_counter.hpp"
#include "store/tables/instances.hpp"

#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

namespace durability::store {

struct Wanted;

// Whether the sample is no longer replayed; see ListedSample::is_expired.
[[nodiscard]] bool is_over(const StoreContext& store,
                           const Group& group,
                           const SampleIndex& index,
                           const SampleIndex::Entry& entry,
                           WallTime now);

// A frame whose checksums hold.
struct LargeFrame {
    FrameHeader header{};
    Buffer body{};
};

class SampleReader : private StoreContext {
  public:
    SampleReader(const StoreContext& context, const ArrivalCounter& arrivals)
        : StoreContext(context), arrivals_(arrivals) {}

    [[nodiscard]] SamplesListed list(const ListSamples& command);
    // The frame of the command's first sample, if reading that at once would hold up other work.
    [[nodiscard]] std::optional<FrameStream> open_large(const ReadSamples& command);
    // `first`: what was read from open_large(), if anything.
    [[nodiscard]] SamplesRead read(const ReadSamples& command, Out& out, LargeFrame first = {});
    [[nodiscard]] InstancesListed list_instances(const ListInstances& command, Out& out);
    // Extracts the keys of samples that were stored before their type was known.
    [[nodiscard]] FoundKeys read_missing_keys(const Group& group, Out& out);

  private:
    void add_listed(const Group& group,
                    const SampleIndex& index,
                    const SampleIndex::Entry& entry,
                    WallTime now,
                    std::unordered_map<std::uint64_t, Holders>& holders,
                    SamplesListed& answer) const;
    void fill_sample(const Group& group,
                     const Wanted& wanted,
                     const SampleFrame& frame,
                     ReadSample& sample) const;
    void read_frames(Group& group,
                     std::vector<Wanted>& wanted,
                     std::vector<ReadSample>& samples,
                     std::vector<Buffer>& buffers,
                     Out& out);
    void read_siblings(Group& group,
                       const std::vector<Wanted>& read_already,
                       std::vector<ReadSample>& samples,
                       std::vector<Buffer>& buffers,
                       Out& out);
    [[nodiscard]] ListedInstance read_instance(const Group& group,
                                               const InstanceKey& key,
                                               std::size_t max_payload,
                                               Out& out);

    const ArrivalCounter& arrivals_;
    // The large sample that was read last. Readers share its bytes while one of them still holds
    // them.
    ReadSample last_large_;
    std::weak_ptr<const std::vector<Buffer>> last_large_bytes_;
};

}  // namespace durability::store
