// Reads large samples in slices, so that the store's other work goes on meanwhile. The groups take
// turns, and each gets its answers in the order of its commands.
#pragma once

#include "store/log/frame_stream.hpp"
#include "store/read/sample_reader.hpp"

#include <deque>
#include <map>
#include <optional>

namespace durability::store {

class LargeReads {
  public:
    explicit LargeReads(SampleReader& reader) : reader_(reader) {}

    // Answers at once, unless the command's first sample is large or its group has to wait.
    void read(ReadSamples command, Out& out);
    [[nodiscard]] bool work_due() const { return !groups_.empty(); }
    void do_slice(Out& out);

  private:
    struct Waiting {
        std::deque<ReadSamples> commands;
        std::optional<FrameStream> frame;  // of the first command
    };
    using Groups = std::map<GroupHandle, Waiting>;

    // Answers the group's commands up to the next large one.
    void advance(Groups::iterator group, Out& out);

    SampleReader& reader_;
    Groups groups_;
    GroupHandle last_{0};  // that has had a slice
};

}  // namespace durability::store
