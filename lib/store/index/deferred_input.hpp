// The input of one group that waits, in order and unacknowledged, until it is known who owned
// its instances when it was written.
#pragma once

#include "store/api/commands.hpp"

#include <set>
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
    // Sorts the input by its time of publication, and keeps the order of each writer. Takes out
    // the input that no further sample of the `awaited` writers can precede.
    [[nodiscard]] std::vector<Item> take_settled(const std::set<Guid>& awaited);
    void extend(DeferredInput later);

  private:
    std::vector<Item> items_;
    std::set<Guid> senders_;  // the transport writers of the items
    std::size_t bytes_{0};
};

}  // namespace durability::store
