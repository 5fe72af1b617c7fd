// The sample or coherent set that the contract of a history rejected last. The history is full for
// as long as the contract would reject the same again.
#pragma once

#include "store/index/retention.hpp"

#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace durability::store {

class LastRejection {
  public:
    void set(const Guid& writer, std::span<const Arriving> samples);
    [[nodiscard]] const Guid& writer() const { return writer_; }
    // `stored_before` is above the arrival number of every sample that the history has accepted.
    [[nodiscard]] Admission retry(const SampleIndex& index,
                                  bool keyed,
                                  const Contract& contract,
                                  Arrival stored_before) const;

  private:
    Guid writer_;
    std::vector<std::pair<SampleIndex::Entry, std::optional<InstanceKey>>> samples_;
};

}  // namespace durability::store
