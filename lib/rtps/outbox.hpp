// What an endpoint has to say, packed into datagrams by destination. Endpoints append submessages,
// the participant takes finished datagrams out; nothing here sends. Bounded: what does not fit is
// dropped and counted, because the protocol repeats everything that goes through here. Not
// thread-safe; belongs to the participant that owns the endpoints.
#pragma once

#include "model/guid.hpp"
#include "model/locator.hpp"
#include "model/rtps_time.hpp"
#include "rtps/datagram_limits.hpp"
#include "wire/header.hpp"
#include "wire/message_builder.hpp"
#include "wire/submessage.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace durability::rtps {

// Where the datagrams for one remote participant (or one of its endpoints) go.
struct Destination {
    // All zero: everybody; no INFO_DST is written then (RTPS 2.5, 8.3.8.8).
    GuidPrefix prefix;
    // Normally one unicast locator; a datagram is sent to each.
    std::vector<Locator> locators;
    // From the header of its messages: some answers depend on who reads them (fact sheet 6.2).
    VendorId vendor{};
    bool is_on_this_host{false};
    // Nothing shows yet that it hears us there: whoever announced it may have named the address of
    // somebody else. It is sent what it takes to meet, and no history.
    bool is_stranger{false};
    // Set: the only unicast locator that our endpoints announce to this participant.
    std::optional<Locator> endpoint_locator{};
    friend bool operator==(const Destination&, const Destination&) = default;
};
// Shared between the participant's table and the proxies of its endpoints: either may be dropped
// first, and a datagram under construction looks at it as well.
using DestinationPtr = std::shared_ptr<const Destination>;

struct Transmit {
    Buffer datagram;
    std::vector<Locator> to;
    GuidPrefix receiver{};  // all zero: everybody
    // It says where its sender is reached: see discovery::name_only().
    bool is_announcement{false};
};

class Outbox {
  public:
    // Few datagrams, yet a lost one costs little (fact sheet 12.5). Includes the RTPS header.
    static constexpr std::size_t default_max_datagram = 14'336;
    static constexpr std::size_t default_max_queued_bytes = 8U << 20U;
    // RTPS header 20, INFO_DST 16, INFO_TS 12 octets (RTPS 2.5, 9.4.4, 9.4.5.8, 9.4.5.12).
    static constexpr std::size_t datagram_overhead = wire::header_size + 16 + 12;
    static constexpr std::size_t max_packet = ethernet_packet;
    // Loopback does not fragment: a DATA_FRAG for this host may need a datagram of this size. Three
    // fit the default receive buffer of Fast DDS.
    static constexpr std::size_t max_local_datagram = 63'000;

    explicit Outbox(const wire::Header& own,
                    std::size_t max_datagram = default_max_datagram,
                    std::size_t max_queued_bytes = default_max_queued_bytes);

    // Each appends one submessage for `destination`, in this order on the wire. A datagram is
    // closed when the destination changes or it would grow beyond its bound.
    void heartbeat(const DestinationPtr& destination, const wire::Heartbeat& heartbeat);
    // Pads the HEARTBEAT to a datagram of max_local_datagram; see DatagramProbe.
    void padded_heartbeat(const DestinationPtr& destination, const wire::Heartbeat& heartbeat);
    void acknack(const DestinationPtr& destination, const wire::AckNack& acknack);
    void nack_frag(const DestinationPtr& destination, const wire::NackFrag& nack_frag);
    void gap(const DestinationPtr& destination, const wire::Gap& gap);
    // With an INFO_TS in front where the timestamp in force in this datagram is another one.
    void data(const DestinationPtr& destination, const wire::DataFields& data, Timestamp timestamp);
    void data_frag(const DestinationPtr& destination,
                   const wire::DataFragFields& data_frag,
                   Timestamp timestamp);

    // Ends the open datagram, so that the next few submessages share one.
    void close();

    // The entity ids by which a participant knows a local reader; none: by its own. Each ACKNACK
    // and NACK_FRAG of the reader is sent once under each of them.
    using ReaderIds = std::function<std::span<const EntityId>(EntityId, const GuidPrefix&)>;
    void set_reader_ids(ReaderIds ids) { reader_ids_ = std::move(ids); }

    // The oldest datagram, the open one last; nothing when all have been taken.
    [[nodiscard]] std::optional<Transmit> next_transmit();

    // Octets that wait, those of the open datagram included.
    [[nodiscard]] std::size_t queued_bytes() const;
    // Submessages that were not taken: no room, no locator, or larger than a datagram may be.
    [[nodiscard]] std::uint64_t dropped() const { return dropped_; }
    // Octets of payload and inline QoS in all DATA and DATA_FRAG of endpoints that are not
    // built-in.
    // What is left of a large sample that was begun waits until then: see `replay.max_rate`.
    void hold_large_samples(MonoTime until) { large_from_ = until; }
    [[nodiscard]] MonoTime large_from() const { return large_from_; }
    [[nodiscard]] std::uint64_t user_octets() const { return user_octets_; }
    // The greatest count in any HEARTBEAT, ACKNACK or NACK_FRAG so far: after a restart counts have
    // to go on above it (fact sheet 12.3).
    [[nodiscard]] std::int32_t last_count() const { return last_count_; }
    // Octets a DATA or DATA_FRAG submessage may have at most, its header included, INFO_DST and
    // INFO_TS allowed for. Larger samples have to be sent as fragments.
    [[nodiscard]] std::size_t max_submessage() const;

    // While it lives, submessages go into datagrams that travel in one packet, but for those that
    // fit none: for somebody on whose way packets are lost.
    class SinglePackets {
      public:
        explicit SinglePackets(Outbox& outbox) : outbox_(outbox) { ++outbox.single_packets_; }
        ~SinglePackets() {
            outbox_.close();
            --outbox_.single_packets_;
        }
        SinglePackets(const SinglePackets&) = delete;
        SinglePackets& operator=(const SinglePackets&) = delete;

      private:
        Outbox& outbox_;
    };

  private:
    // False when the submessage has to be dropped.
    bool open_for(const DestinationPtr& destination);
    bool begin(const DestinationPtr& destination);
    // Writes an INFO_TS if one is needed and `following` octets fit behind it.
    bool put_timestamp(Timestamp timestamp, std::size_t following);
    template <class Append>
    void append(const DestinationPtr& destination,
                Append append_to,
                bool may_be_local_size = false);
    template <class Submessage, class Append>
    void append_of_reader(const DestinationPtr& destination,
                          Submessage submessage,
                          Append append_to);

    wire::MessageBuilder builder_;
    ReaderIds reader_ids_;
    std::size_t max_datagram_;
    int single_packets_{0};  // the SinglePackets that exist
    std::size_t max_queued_bytes_;
    DestinationPtr current_;
    // The timestamp in force in the open datagram; none before the first INFO_TS (RTPS 2.5, 8.3.4).
    Timestamp timestamp_in_force_{};
    // Whether the open datagram holds more than INFO_DST.
    bool has_content_{false};
    std::deque<Transmit> queue_;
    std::size_t closed_bytes_{0};
    std::uint64_t dropped_{0};
    MonoTime large_from_{MonoTime::min()};
    std::uint64_t user_octets_{0};
    std::int32_t last_count_{0};
};

}  // namespace durability::rtps
