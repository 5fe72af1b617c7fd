// Reads large samples in slices, so that the store's other work goes on meanwhile. The groups take
// turns, and each gets its answers in the order of its commands.
#pragma once

#include "store/log/frame_stream.hpp"
#include "store/read/sample_reader.hpp"

#include <deque>
#include <map>
#include <memory>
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
    // Early answers share it, so that their payload outlasts an error and the last answer.
    struct Reading {
        FrameStream frame;
        std::optional<ReadSample> early{};
        std::vector<Buffer> unused{};  // the frame's body, unless the last answer has taken it
        std::shared_ptr<const void> last_bytes{};
    };
    struct Waiting {
        std::deque<ReadSamples> commands;
        std::shared_ptr<Reading> reading;  // of the first command
    };
    using Groups = std::map<GroupHandle, Waiting>;

    // Answers the group's commands up to the next large one.
    void advance(Groups::iterator group, Out& out);
    void answer_early(const Waiting& group, Out& out);

    SampleReader& reader_;
    Groups groups_;
    GroupHandle last_{0};  // that has had a slice
};

}  // namespace durability::store
