// What one daemon tells another about their stores (PROTOCOL.md). Each message is the sender's
// whole state towards that daemon, so a later one replaces it. Pure.
#pragma once

#include "base/bytes.hpp"
#include "model/qos.hpp"
#include "model/source_numbers.hpp"
#include "service/ingest/loss.hpp"
#include "service/replication/order.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::service {

// Asks for the samples of one topic that the sender lacks.
struct SyncRequest {
    static constexpr std::size_t most_gaps = 32;

    struct Channel {
        EntityId writer;  // a replay writer of the receiver
        Guid reader;      // of the sender; empty: the sender does not want that group
        friend bool operator==(const Channel&, const Channel&) = default;
    };
    // The sender has missed samples of the source, up to this number. 0: it does not know.
    struct Gap {
        Guid source;
        SequenceNumber last;
        friend bool operator==(const Gap&, const Gap&) = default;
    };

    std::uint64_t ticket{0};
    std::string topic{};
    bool is_first{false};  // of the sender's run for this topic
    std::vector<Channel> channels{};
    SourceNumbers held{};  // may leave out sources, whose samples then come once more
    std::vector<Gap> gaps{};
    friend bool operator==(const SyncRequest&, const SyncRequest&) = default;
};

// A group with samples, and what the announcement of its replay writer leaves out.
struct GroupOffer {
    EntityId writer;
    bool stays_on_host{false};
    QosDuration lifespan{infinite_qos_duration};
    DurabilityServiceQos retention{};
    bool is_held{false};     // its samples still wait for a publisher, by the rule's `hold`
    std::uint64_t depth{0};  // the values that the group keeps of an instance
    friend bool operator==(const GroupOffer&, const GroupOffer&) = default;
};

[[nodiscard]] inline std::uint64_t kept_depth(const Contract& contract) {
    return contract.history == ContractHistory::keep_all ? UINT64_MAX : contract.depth;
}

// What the history of a group lacks; see Loss.
struct GroupLoss {
    EntityId writer;
    Loss::Cause cause{};
    std::uint64_t samples{0};
    std::string limit{};
    SyncRequest::Gap gap{};
    std::int64_t lifetime_ns{0};
    friend bool operator==(const GroupLoss&, const GroupLoss&) = default;
};

struct SyncReply {
    static constexpr std::size_t most_offers = 4;
    static constexpr std::size_t most_losses = 2;
    static constexpr std::size_t most_recorded = 4;

    std::uint64_t ticket{0};
    // Groups that the request does not name. Empty: the request's readers have all samples.
    std::vector<GroupOffer> offers{};
    bool is_partial{false};  // the sender has samples that it cannot send yet
    // A bit for each of the request's gaps: the sender has recorded that source without a loss.
    std::uint32_t filled_gaps{0};
    std::vector<GroupLoss> losses{};
    // Live writers that the receiver may not have discovered yet. The sender has recorded each
    // without a loss, up to that number. A writer that keeps its history also has a verified clock.
    std::vector<SyncRequest::Gap> recorded{};
    // The least KEEP_LAST depth of the groups behind `filled_gaps` and `recorded`. A receiver that
    // keeps more may still lack samples.
    std::uint64_t depth{UINT64_MAX};
    std::uint32_t live_writers{0};  // see LiveWriters
    friend bool operator==(const SyncReply&, const SyncReply&) = default;
};

struct SyncMessage {
    static constexpr std::size_t most_requests = 16;
    static constexpr std::size_t most_exits = 32;
    // Bounds that keep the whole message below wire::StringLimits::octets.
    static constexpr std::size_t most_request_bytes = 9'000;  // including the order
    static constexpr std::size_t most_change_bytes = 2'400;   // including the exits

    std::uint64_t run{0};           // of the sender; see ServiceAnnouncement
    std::uint64_t receiver_run{0};  // that the rest is about
    // The SEDP number up to which the sender has announced the replay writers of its stored groups.
    SequenceNumber last_announcement{};
    // The sender numbers the changes of its topics, and names those of the latest ones.
    std::uint64_t last_change{0};
    std::vector<std::string> changes{};
    // The sender has fetched everything up to this change of the receiver.
    std::optional<std::uint64_t> caught_up_with{};
    std::vector<SyncRequest> requests{};
    std::vector<SyncReply> replies{};
    // The last EXCLUSIVE writers whose goodbye the sender has received.
    std::vector<Guid> exits{};
    std::int64_t clock_ns{0};  // the sender's monotonic clock when it began the session
    // How many orders wait for the receiver, and the first one once the receiver's clock is known.
    std::uint64_t orders{0};
    std::optional<Order> order{};
    std::uint64_t carried_out{0};  // the id of the receiver's last order that the sender has done
    friend bool operator==(const SyncMessage&, const SyncMessage&) = default;
};

[[nodiscard]] Buffer encode(const SyncMessage& message);
[[nodiscard]] std::size_t encoded_size(const SyncRequest& request);
[[nodiscard]] Buffer encode(const Order& order);
[[nodiscard]] std::optional<Order> decode_order(ByteView bytes);
// Nothing: the bytes are malformed. Bytes behind the known fields are left to later releases.
[[nodiscard]] std::optional<SyncMessage> decode_sync_message(ByteView bytes);

}  // namespace durability::service
