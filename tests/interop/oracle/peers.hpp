// The writers and readers of a scenario as processes of the stock peers.
#pragma once

#include "interop/sample_line.hpp"
#include "testbed.hpp"

namespace durability::interop {

[[nodiscard]] std::string history_word(int depth);
[[nodiscard]] std::string topic_of(const oracle::Topic& topic);
// The line that makes a publisher perform the operation.
[[nodiscard]] std::string order_for(const oracle::Operation& operation);
// How many endpoints the peer matches now.
[[nodiscard]] std::size_t matches_of(const test::Process& peer);

class Peers {
  public:
    Peers(const oracle::Scenario& scenario, const Testbed& testbed)
        : scenario_(scenario), testbed_(testbed) {}

    // Each starts the scenario's next endpoint, with its QoS and `more` options.
    test::Process& start_writer(const Words& more);
    void start_reader(const Words& more);

    [[nodiscard]] test::Process& writer(std::size_t index) const { return *writers_.at(index); }
    [[nodiscard]] test::Process& reader(std::size_t index) const { return *readers_.at(index); }
    [[nodiscard]] std::size_t readers() const { return readers_.size(); }

    // What a reader has taken so far. Throws std::runtime_error if it has failed.
    [[nodiscard]] std::vector<SampleLine> samples(std::size_t index) const;
    // The operation that writes the sample's value; nothing if the scenario has none.
    [[nodiscard]] std::optional<std::size_t> operation_of(const SampleLine& sample) const;
    // The output of the daemon's last run and of each peer.
    [[nodiscard]] std::string logs() const;

  private:
    const oracle::Scenario& scenario_;
    const Testbed& testbed_;
    std::vector<std::unique_ptr<test::Process>> writers_;
    std::vector<std::unique_ptr<test::Process>> readers_;
};

}  // namespace durability::interop
