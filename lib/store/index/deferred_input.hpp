// The input of one group that waits, in order and unacknowledged, until it is known whether the
// owner of an instance has outlived a restart of the daemon.
#pragma once

#include "store/api/commands.hpp"

#include <span>
#include <variant>
#include <vector>

namespace durability::store {

class DeferredInput {
  public:
    using Item = std::variant<AppendBatch, WriterGone>;

    [[nodiscard]] bool empty() const { return items_.empty(); }
    [[nodiscard]] std::size_t bytes() const { return bytes_; }
    // Copies one sample, one mark or one coherent set.
    void add(std::span<const AppendBatch::Entry> entries);
    void add(const WriterGone& gone) { items_.emplace_back(gone); }
    // The writer is back.
    void cancel_gone(const Guid& writer);
    [[nodiscard]] std::vector<Item> take();

  private:
    std::vector<Item> items_;
    std::size_t bytes_{0};
};

}  // namespace durability::store
