#include "participant/held_data.hpp"

#include "base/invariant.hpp"

#include <utility>

namespace durability::participant {

template <class Submessage>
void HeldData::copy(const Guid& writer, Submessage submessage, Timestamp timestamp) {
    const auto expected = writers_.find(writer);
    const std::size_t qos_size = submessage.inline_qos.size();
    const std::size_t size = sizeof(Copy) + qos_size + submessage.payload.size();
    if (expected == writers_.end() || bytes_ + size > max_bytes) return;
    bytes_ += size;
    Copy& held = expected->second.emplace_back();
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

HeldData::Copies HeldData::take(const Guid& writer) {
    auto expected = writers_.extract(writer);
    if (!expected) return {};
    for (const Copy& held : expected.mapped())
        bytes_ -= sizeof(Copy) + held.bytes.size();
    invariant(bytes_ == 0 || !writers_.empty(), "only expected writers have held data");
    return std::move(expected.mapped());
}

}  // namespace durability::participant
