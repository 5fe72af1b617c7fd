// What can still be read of a domain on a failing disk. A topic that its source cannot read whole
// comes from the store's files, whose reader passes over damage, or is left out.
#pragma once

#include "state/state_source.hpp"

#include <functional>
#include <set>

namespace durability::ctl {

class SalvagedState final : public state::StateSource {
  public:
    using OpenFiles = std::function<Result<std::unique_ptr<state::StateSource>>()>;

    // `source` outlives this.
    SalvagedState(state::StateSource& source, OpenFiles open_files)
        : source_(source), open_files_(std::move(open_files)) {}

    // Reads the topic's current state through, and chooses its source. False: it is left out.
    [[nodiscard]] bool probe(const std::string& topic);

    Result<std::vector<state::TopicSummary>> topics() override { return source_.topics(); }
    Result<std::unique_ptr<ContentSource>> content(const std::string& topic,
                                                   std::uint64_t version) override;
    Result<TopicHistory> history(const std::string& topic) override {
        return source_.history(topic);
    }
    // A line for each topic that probe() could not read whole.
    [[nodiscard]] std::vector<std::string> remarks() const override { return remarks_; }

  private:
    state::StateSource& source_;
    OpenFiles open_files_;  // empty after its call
    std::unique_ptr<state::StateSource> files_;
    std::set<std::string> from_files_;
    std::vector<std::string> remarks_;
};

}  // namespace durability::ctl
