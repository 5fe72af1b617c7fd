// A story's reader in the simulator. It waits for its history, and has an ideal filter: a log takes
// each sample once, and a table the latest one of each key. The stories with stock peers test the
// real filter, and the vendors' caches and ownership.
#pragma once

#include "sim/stories/writer_program.hpp"
#include "stories/judge.hpp"

namespace durability::test {

class ReaderProgram {
  public:
    ReaderProgram(StoryStage& stage, const oracle::Reader& reader);

    void step();
    void exit();

    [[nodiscard]] const std::vector<stories::Taken>& taken() const { return taken_; }
    // See stories::Observation::histories.
    [[nodiscard]] std::optional<std::size_t> taken_at_answer() const { return taken_at_answer_; }
    [[nodiscard]] const Application& process() const { return process_; }

  private:
    void take(const Delivered& sample);
    void apply(std::size_t operation, bool is_dispose);

    StoryStage& stage_;
    Application& process_;
    const AppReader& reader_;
    std::size_t received_{0};
    std::set<std::size_t> seen_;                          // the operations of a log
    std::map<int, std::pair<std::size_t, bool>> newest_;  // by key; see apply()
    // The values that the reader disposes when it loses the writer that has sent them.
    std::map<std::size_t, GuidPrefix> autodisposed_;
    std::vector<stories::Taken> taken_;
    std::optional<std::size_t> taken_at_answer_;
};

}  // namespace durability::test
