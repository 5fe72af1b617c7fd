#include "rtps/outbox.hpp"

#include "base/invariant.hpp"
#include "wire/data.hpp"
#include "wire/data_frag.hpp"

#include <algorithm>
#include <utility>

namespace durability::rtps {

namespace {

constexpr std::size_t info_timestamp_size = 12;

}  // namespace

Outbox::Outbox(const wire::Header& own, std::size_t max_datagram, std::size_t max_queued_bytes)
    : builder_(own, max_datagram),
      max_datagram_(max_datagram),
      max_queued_bytes_(max_queued_bytes) {}

std::size_t Outbox::max_submessage() const {
    return max_datagram_ > datagram_overhead ? max_datagram_ - datagram_overhead : 0;
}

std::size_t Outbox::queued_bytes() const {
    return closed_bytes_ + (current_ != nullptr ? builder_.size() : 0);
}

void Outbox::close() {
    if (current_ == nullptr) return;
    Buffer datagram = builder_.take();
    if (has_content_) {
        closed_bytes_ += datagram.size();
        queue_.push_back(Transmit{std::move(datagram), current_->locators, current_->prefix});
    }
    current_ = nullptr;
    has_content_ = false;
}

bool Outbox::begin(const DestinationPtr& destination) {
    current_ = destination;
    has_content_ = false;
    timestamp_in_force_ = invalid_timestamp;
    if (destination->prefix == unknown_prefix) return true;
    return builder_.info_destination(destination->prefix);
}

bool Outbox::open_for(const DestinationPtr& destination) {
    if (destination == nullptr || destination->locators.empty()) return false;
    if (queued_bytes() >= max_queued_bytes_) return false;
    const bool same = current_ != nullptr && (current_ == destination || *current_ == *destination);
    if (same) return true;
    close();
    return begin(destination);
}

bool Outbox::put_timestamp(Timestamp timestamp, std::size_t following) {
    if (timestamp == timestamp_in_force_) return true;
    // Not alone at the end of a datagram.
    if (builder_.room() < info_timestamp_size + following) return false;
    if (!builder_.info_timestamp(timestamp)) return false;
    timestamp_in_force_ = timestamp;
    return true;
}

template <class Append>
void Outbox::append(const DestinationPtr& destination, Append append_to, bool may_be_local_size) {
    if (!open_for(destination)) {
        ++dropped_;
        return;
    }
    builder_.set_max_size(single_packets_ > 0 ? std::min(max_packet, max_datagram_)
                                              : max_datagram_);
    if (append_to()) {
        has_content_ = true;
        return;
    }
    // The open datagram is full; a new one takes it, or nothing does.
    close();
    const bool is_local_size = may_be_local_size && destination->is_on_this_host;
    builder_.set_max_size(is_local_size ? max_local_datagram : max_datagram_);
    if (begin(destination) && append_to()) {
        has_content_ = true;
        return;
    }
    ++dropped_;
}

void Outbox::heartbeat(const DestinationPtr& destination, const wire::Heartbeat& heartbeat) {
    invariant(heartbeat.first >= SequenceNumber{1} && heartbeat.last >= previous(heartbeat.first),
              "a HEARTBEAT of ours names a first number from 1 and no last one below it but one");
    last_count_ = std::max(last_count_, heartbeat.count);
    append(destination, [&] { return builder_.heartbeat(heartbeat); });
}

void Outbox::padded_heartbeat(const DestinationPtr& destination, const wire::Heartbeat& heartbeat) {
    constexpr std::uint16_t padding = max_local_datagram - datagram_overhead - 36;
    last_count_ = std::max(last_count_, heartbeat.count);
    append(
        destination, [&] { return builder_.pad(padding) && builder_.heartbeat(heartbeat); }, true);
}

// Each id gets a datagram of its own, because a peer may drop what follows a submessage of a reader
// that it does not know.
template <class Submessage, class Append>
void Outbox::append_of_reader(const DestinationPtr& destination,
                              Submessage submessage,
                              Append append_to) {
    const auto append_once = [&] { append(destination, [&] { return append_to(submessage); }); };
    std::span<const EntityId> ids;
    if (reader_ids_ && destination) ids = reader_ids_(submessage.reader, destination->prefix);
    if (ids.empty()) return append_once();
    for (const EntityId id : ids) {
        submessage.reader = id;
        append_once();
        if (ids.size() > 1) close();
    }
}

void Outbox::acknack(const DestinationPtr& destination, const wire::AckNack& acknack) {
    last_count_ = std::max(last_count_, acknack.count);
    append_of_reader(destination, acknack, [&](const auto& one) { return builder_.acknack(one); });
}

void Outbox::nack_frag(const DestinationPtr& destination, const wire::NackFrag& nack_frag) {
    last_count_ = std::max(last_count_, nack_frag.count);
    append_of_reader(
        destination, nack_frag, [&](const auto& one) { return builder_.nack_frag(one); });
}

void Outbox::gap(const DestinationPtr& destination, const wire::Gap& gap) {
    invariant(gap.start >= SequenceNumber{1} && gap.start <= gap.list.base,
              "a GAP of ours begins before its list");
    append(destination, [&] { return builder_.gap(gap); });
}

void Outbox::data(const DestinationPtr& destination,
                  const wire::DataFields& data,
                  Timestamp timestamp) {
    const std::size_t size = wire::data_size(data);
    if (!data.writer.is_builtin()) user_octets_ += data.payload.size() + data.inline_qos.size();
    append(destination, [&] { return put_timestamp(timestamp, size) && builder_.data(data); });
}

void Outbox::data_frag(const DestinationPtr& destination,
                       const wire::DataFragFields& data_frag,
                       Timestamp timestamp) {
    // Fast DDS 2.14 and later keep such a sample twice when the topic has keys, and the application
    // that takes the sample hangs.
    invariant(data_frag.payload.size() < data_frag.sample_size,
              "a DATA_FRAG of ours contains a whole sample");
    const std::size_t size = wire::data_frag_size(data_frag);
    // A short last fragment would make the packet of the one before too large for some readers.
    if (single_packets_ > 0 && data_frag.first.value > 1) close();
    if (!data_frag.writer.is_builtin())
        user_octets_ += data_frag.payload.size() + data_frag.inline_qos.size();
    append(
        destination,
        [&] { return put_timestamp(timestamp, size) && builder_.data_frag(data_frag); },
        size > max_submessage());
}

std::optional<Transmit> Outbox::next_transmit() {
    if (queue_.empty()) close();
    if (queue_.empty()) return std::nullopt;
    Transmit transmit = std::move(queue_.front());
    queue_.pop_front();
    closed_bytes_ -= transmit.datagram.size();
    return transmit;
}

}  // namespace durability::rtps
