// Passes a topic's samples on, and learns from them what the state holds and who wrote it.
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/writers.hpp"

#include "model/state_values.hpp"

#include <vector>

namespace durability::fleet {

class DescribedContent final : public ContentSource {
  public:
    explicit DescribedContent(ContentSource& content);

    [[nodiscard]] const TopicDescription& description() const override {
        return content_.description();
    }
    [[nodiscard]] Result<const ContentSample*> next() override;

    // Both cover the samples that were read.
    [[nodiscard]] Provenance provenance() const;
    [[nodiscard]] Writers writers() const;

  private:
    ContentSource& content_;
    StateValues values_;
    std::uint64_t samples_{0};
    // By writer: the position of its newest sample, from 1; 0 if it has no value.
    std::vector<std::uint64_t> newest_;
};

}  // namespace durability::fleet
