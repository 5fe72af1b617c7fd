// The submessages from a replay writer to one reader, within the datagram limits of that reader.
// ReplayReader decides what is sent, and when.
#pragma once

#include "model/sample.hpp"
#include "rtps/datagram_limits.hpp"
#include "rtps/outbox.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

namespace durability::rtps {

// One sample as it goes out. `bytes` keeps inline QoS and payload alive.
struct ReplaySample {
    Arrival arrival{0};
    // False: evicted or unreadable meanwhile; the number is declared irrelevant.
    bool available{false};
    PayloadKind payload_kind{PayloadKind::data};
    Timestamp source_timestamp{};
    std::uint64_t instance{0};  // see ReplayReader::supersede(); 0: not known
    Buffer inline_qos;          // encoded for the vendor of this reader, without a coherent set
    // The set it is of: whose, and the number of its first sample there. Numbered anew for the
    // reader: by the first of its samples that is sent.
    std::optional<SampleId> coherent_set;
    ByteView payload;
    std::shared_ptr<const void> bytes;
    bool has_large_fragments{false};  // set by ReplayReader before the first one is sent
};

class ReplayChannel {
  public:
    // `destination` is not null.
    ReplayChannel(EntityId writer, EntityId reader, DestinationPtr destination)
        : writer_(writer),
          reader_(reader),
          limits_(datagram_limits(destination->vendor)),
          destination_(std::move(destination)) {}

    [[nodiscard]] bool is_local() const { return destination_->is_on_this_host; }
    // Fast DDS walks all missing fragments for each answer, so small ones make a map slow.
    [[nodiscard]] bool prefers_large_fragments() const {
        return is_local() && limits_.may_truncate;
    }
    [[nodiscard]] std::size_t fragment_size(const ReplaySample& sample) const;
    // Octets that may be sent and not acknowledged.
    [[nodiscard]] std::size_t window() const;
    // 0: the sample goes out as one DATA.
    [[nodiscard]] std::uint32_t fragment_count(const ReplaySample& sample) const;
    [[nodiscard]] std::uint32_t fragments_per_submessage(const ReplaySample& sample) const;
    // A large sample for this host: it goes out in large datagrams.
    [[nodiscard]] bool is_bulk(const ReplaySample& sample) const;

    void data(SequenceNumber number, const ReplaySample& sample, Outbox& out) const;
    // One DATA_FRAG of at most `most` fragments from `first` on. Returns how many it holds.
    std::uint32_t fragments(SequenceNumber number,
                            const ReplaySample& sample,
                            std::uint32_t first,
                            std::uint32_t most,
                            Outbox& out) const;
    void gap(SequenceRange range, Outbox& out) const;
    // Announces the numbers from 1 to `last`.
    void heartbeat(
        SequenceNumber last, std::int32_t count, bool final, bool liveliness, Outbox& out) const;
    // The same, for a DatagramProbe.
    void padded_heartbeat(SequenceNumber last, std::int32_t count, Outbox& out) const;

  private:
    [[nodiscard]] wire::Heartbeat heartbeat_of(SequenceNumber last, std::int32_t count) const;

    EntityId writer_;
    EntityId reader_;
    DatagramLimits limits_;
    DestinationPtr destination_;
};

}  // namespace durability::rtps
