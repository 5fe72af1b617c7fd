#include "rtps/replay_channel.hpp"

#include "rtps/replay_pace.hpp"

#include <algorithm>

namespace durability::rtps {
namespace {

// What a datagram needs besides inline QoS and payload: with a DATA, and with a DATA_FRAG and a
// HEARTBEAT behind it.
constexpr std::size_t data_datagram_overhead = Outbox::datagram_overhead + 24;
constexpr std::size_t data_frag_datagram_overhead = Outbox::datagram_overhead + 36 + 32;

}  // namespace

std::size_t ReplayChannel::window() const {
    const std::vector<Locator>& locators = destination_->locators;
    const bool is_tcp = !locators.empty() && locators.front().is_tcp_v4();
    return is_tcp ? replay_pace::tcp_window : replay_pace::window;
}

std::size_t ReplayChannel::fragment_size(const ReplaySample& sample) const {
    return sample.has_large_fragments ? replay_pace::large_fragment : limits_.fragment_size;
}

std::uint32_t ReplayChannel::fragment_count(const ReplaySample& sample) const {
    const std::size_t size = fragment_size(sample);
    const std::size_t whole =
        data_datagram_overhead + sample.inline_qos.size() + sample.payload.size();
    if (sample.payload.size() <= size || whole <= limits_.packet) return 0;
    return static_cast<std::uint32_t>((sample.payload.size() + size - 1) / size);
}

bool ReplayChannel::is_bulk(const ReplaySample& sample) const {
    return is_local() && sample.payload.size() > replay_pace::poll_octets;
}

std::uint32_t ReplayChannel::fragments_per_submessage(const ReplaySample& sample) const {
    if (!limits_.packs_fragments) return 1;
    const std::size_t datagram =
        is_bulk(sample) ? Outbox::max_local_datagram : replay_pace::max_datagram;
    const std::size_t around = data_frag_datagram_overhead + sample.inline_qos.size();
    return static_cast<std::uint32_t>((datagram - around) / fragment_size(sample));
}

void ReplayChannel::data(SequenceNumber number, const ReplaySample& sample, Outbox& out) const {
    wire::DataFields fields;
    fields.reader = reader_;
    fields.writer = writer_;
    fields.number = number;
    fields.inline_qos = sample.inline_qos;
    fields.payload = sample.payload;
    fields.payload_kind = sample.payload_kind;
    out.data(destination_, fields, sample.source_timestamp);
}

std::uint32_t ReplayChannel::fragments(SequenceNumber number,
                                       const ReplaySample& sample,
                                       std::uint32_t first,
                                       std::uint32_t most,
                                       Outbox& out) const {
    const std::size_t size = fragment_size(sample);
    const std::size_t offset = std::size_t{first - 1} * size;
    std::uint32_t count = std::min(most, fragments_per_submessage(sample));
    // No DATA_FRAG holds a whole sample: see Outbox::data_frag().
    if (count * size >= sample.payload.size()) count -= 1;
    wire::DataFragFields fields;
    fields.reader = reader_;
    fields.writer = writer_;
    fields.number = number;
    fields.first = FragmentNumber{first};
    fields.count = static_cast<std::uint16_t>(count);
    fields.fragment_size = static_cast<std::uint16_t>(size);
    fields.sample_size = static_cast<std::uint32_t>(sample.payload.size());
    // Every vendor takes the inline QoS from the first fragment (fact sheet 6.4).
    if (first == 1) fields.inline_qos = sample.inline_qos;
    fields.payload =
        sample.payload.subspan(offset, std::min(count * size, sample.payload.size() - offset));
    fields.key = sample.payload_kind == PayloadKind::key;
    out.data_frag(destination_, fields, sample.source_timestamp);
    return count;
}

void ReplayChannel::gap(SequenceRange range, Outbox& out) const {
    wire::Gap gap;
    gap.reader = reader_;
    gap.writer = writer_;
    gap.start = range.first;
    gap.list.base = next(range.last);
    out.gap(destination_, gap);
}

wire::Heartbeat ReplayChannel::heartbeat_of(SequenceNumber last, std::int32_t count) const {
    wire::Heartbeat heartbeat;
    heartbeat.reader = reader_;
    heartbeat.writer = writer_;
    heartbeat.first = SequenceNumber{1};
    heartbeat.last = last;
    heartbeat.count = count;
    return heartbeat;
}

void ReplayChannel::padded_heartbeat(SequenceNumber last, std::int32_t count, Outbox& out) const {
    out.padded_heartbeat(destination_, heartbeat_of(last, count));
}

void ReplayChannel::heartbeat(
    SequenceNumber last, std::int32_t count, bool final, bool liveliness, Outbox& out) const {
    wire::Heartbeat heartbeat = heartbeat_of(last, count);
    heartbeat.final = final;
    heartbeat.liveliness = liveliness;
    out.heartbeat(destination_, heartbeat);
}

}  // namespace durability::rtps
