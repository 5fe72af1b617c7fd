#include "store/index/deferred_input.hpp"

#include <utility>

namespace durability::store {

void DeferredInput::add(std::span<const AppendBatch::Entry> entries) {
    if (items_.empty() || !std::holds_alternative<AppendBatch>(items_.back()))
        items_.emplace_back(AppendBatch{});
    auto& batch = std::get<AppendBatch>(items_.back());
    const std::size_t before = batch.bytes();
    for (const AppendBatch::Entry& entry : entries) {
        if (entry.kind == AppendBatch::Kind::mark) {
            batch.mark(entry.group, entry.transport_writer, entry.transport_number);
            continue;
        }
        batch.add(entry.group,
                  entry.transport_writer,
                  entry.transport_number,
                  entry.meta,
                  entry.received,
                  Payload::borrowed(entry.payload),
                  entry.comes_once);
        if (entry.must_be_newest) batch.keep_if_newest();
        batch.trust_timestamp(entry.clock_error);
    }
    if (entries.size() > 1) batch.join(entries.size());
    bytes_ += batch.bytes() - before;
}

void DeferredInput::cancel_gone(const Guid& writer) {
    std::erase_if(items_, [&](const Item& item) {
        const auto* const gone = std::get_if<WriterGone>(&item);
        return gone != nullptr && gone->source_writer == writer;
    });
}

std::vector<DeferredInput::Item> DeferredInput::take() {
    bytes_ = 0;
    return std::exchange(items_, {});
}

}  // namespace durability::store
