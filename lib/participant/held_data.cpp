#include "participant/held_data.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <utility>

namespace durability::participant {

HeldData::Copy* HeldData::append(const Guid& writer, std::size_t bytes) {
    const auto expected = writers_.find(writer);
    if (expected == writers_.end()) return nullptr;
    const std::size_t size = sizeof(Copy) + bytes;
    if (bytes_ + size > max_bytes && expected->second.history == HistoryKind::keep_last)
        evict_keep_all(size);
    if (bytes_ + size > max_bytes) return nullptr;
    bytes_ += size;
    return &expected->second.copies.emplace_back();
}

// Newest first, so that what remains of a writer has no hole.
void HeldData::evict_keep_all(std::size_t needed) {
    for (auto& [writer, held] : writers_) {
        if (held.history != HistoryKind::keep_all) continue;
        while (bytes_ + needed > max_bytes && !held.copies.empty()) {
            bytes_ -= sizeof(Copy) + held.copies.back().bytes.size();
            held.copies.pop_back();
        }
    }
}

template <class Submessage>
void HeldData::copy(const Guid& writer, Submessage submessage, Timestamp timestamp) {
    const std::size_t qos_size = submessage.inline_qos.size();
    Copy* const added = append(writer, qos_size + submessage.payload.size());
    if (added == nullptr) return;
    Copy& held = *added;
    held.timestamp = timestamp;
    held.bytes.assign(submessage.inline_qos.begin(), submessage.inline_qos.end());
    held.bytes.insert(held.bytes.end(), submessage.payload.begin(), submessage.payload.end());
    submessage.inline_qos = ByteView(held.bytes).first(qos_size);
    submessage.payload = ByteView(held.bytes).subspan(qos_size);
    held.submessage = submessage;
}

void HeldData::add(const Guid& writer, const wire::Data& data, Timestamp timestamp) {
    copy(writer, data, timestamp);
}

void HeldData::add(const Guid& writer, const wire::DataFrag& fragment, Timestamp timestamp) {
    copy(writer, fragment, timestamp);
}

void HeldData::add(const Guid& writer, const wire::Heartbeat& heartbeat) {
    if (Copy* const held = append(writer, 0)) held->submessage = heartbeat;
}

void HeldData::add(const Guid& writer, const wire::Gap& gap) {
    if (Copy* const held = append(writer, 0)) held->submessage = gap;
}

bool HeldData::has_data(const Guid& writer) const {
    const auto is_data = [](const Copy& held) {
        return std::holds_alternative<wire::Data>(held.submessage) ||
               std::holds_alternative<wire::DataFrag>(held.submessage);
    };
    const auto expected = writers_.find(writer);
    return expected != writers_.end() && std::ranges::any_of(expected->second.copies, is_data);
}

HeldData::Copies HeldData::take(const Guid& writer) {
    const bool is_needed = has_data(writer);
    auto expected = writers_.extract(writer);
    if (!expected) return {};
    for (const Copy& held : expected.mapped().copies)
        bytes_ -= sizeof(Copy) + held.bytes.size();
    invariant(bytes_ == 0 || !writers_.empty(), "only expected writers have held data");
    return is_needed ? std::move(expected.mapped().copies) : Copies{};
}

}  // namespace durability::participant
