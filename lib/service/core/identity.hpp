// What must survive so that a restart is not a departure (semantics.md, section 7a): the identity
// of the two participants, entity ids, numbers and counts, remembered peers, what readers have had.
// Values and their encoding as records of the store; pure.
#pragma once

#include "base/bytes.hpp"
#include "discovery/participant_data.hpp"
#include "discovery/sighting.hpp"
#include "model/guid.hpp"
#include "model/publisher.hpp"
#include "model/sample.hpp"
#include "model/sequence_number.hpp"
#include "rtps/replay_numbers.hpp"
#include "service/core/progress.hpp"
#include "store/api/record_schema.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace durability::service {

enum class Side : std::uint8_t {
    ingest = 0,
    replay = 1
};
inline constexpr std::size_t side_count = 2;
[[nodiscard]] std::string_view name(Side side);
template <class T>
struct PerSide : std::array<T, side_count> {
    T& operator[](Side side) { return this->data()[static_cast<std::size_t>(side)]; }
    const T& operator[](Side side) const { return this->data()[static_cast<std::size_t>(side)]; }
};

// One participant. Peers take neither a new port nor numbers below the old ones from a participant
// they know (fact sheet 12.3).
struct ParticipantIdentity {
    GuidPrefix prefix;
    std::uint16_t metatraffic_port{0};
    std::uint16_t user_port{0};
    friend bool operator==(const ParticipantIdentity&, const ParticipantIdentity&) = default;
};

// The next run starts above these. They are written ahead in steps, so that they need not be
// written with every message.
struct Reserved {
    SequenceNumber sedp_number{0};
    // Apart, because it grows with every announcement, and a Fast DDS peer works through every SEDP
    // number that is skipped; SPDP numbers it only compares.
    SequenceNumber spdp_number{0};
    std::int32_t count{0};  // of HEARTBEAT and ACKNACK
    friend bool operator==(const Reserved&, const Reserved&) = default;
};

// What the numbers mean that a replay writer gave out to a process. After a restart a reader that
// had part of its history is sent the same numbers again, and ignores those it has.
struct ProcessNumbers {
    EntityId replay_writer;
    GuidPrefix process;
    rtps::ReplayNumbers numbers;
};

// Likewise, what each of its readers has had. In a record of its own: it changes often, and the
// meaning of numbers can be long.
struct ProcessProgress {
    EntityId replay_writer;
    GuidPrefix process;
    std::map<Guid, Progress> readers;
};

// The one octet a record's key begins with, for kinds that hold more than one thing.
[[nodiscard]] Buffer identity_key(Side side);
[[nodiscard]] Buffer counter_key(Side side);
// The addresses that were announced under the present identity; loopback is none, since every
// machine has it.
[[nodiscard]] Buffer addresses_key();
// The IPv6 ones have a record of their own.
[[nodiscard]] Buffer ipv6_addresses_key();
// The machine that the identity belongs to: a copy of the store on another one must not use it.
[[nodiscard]] Buffer machine_key();
// Names an endpoint of ours across runs; `description` is what makes it that endpoint.
[[nodiscard]] Buffer entity_key(Side side, std::string_view description);
[[nodiscard]] Buffer progress_key(EntityId replay_writer, const GuidPrefix& process);
// Progress::acknowledged has a record of its own.
[[nodiscard]] Buffer acknowledged_key(EntityId replay_writer, const GuidPrefix& process);
[[nodiscard]] Buffer numbers_key(EntityId replay_writer, const GuidPrefix& process);
// What this daemon has told others of a participant (precedence.hpp).
enum class Standpoint : std::uint8_t {
    yields_to = letter_of(store::RecordType::yield),
    takes = letter_of(store::RecordType::takeover)
};
[[nodiscard]] Buffer standpoint_key(Standpoint standpoint, const GuidPrefix& participant);
[[nodiscard]] std::optional<std::pair<Standpoint, GuidPrefix>> standpoint_of_key(ByteView key);
[[nodiscard]] Buffer peer_key(const GuidPrefix& prefix);

// A peer as the next run meets it again.
struct RememberedPeer {
    discovery::ParticipantData data;
    std::vector<IpAddress> reaches_us_at;  // see discovery::RemoteParticipant
    discovery::Sighting sighting{};
};
struct PeerRoute {
    std::vector<IpAddress> at;  // of the peer
    std::vector<IpAddress> reaches_us_at;
    IpAddress reached_from{};  // the address of ours that the kernel sends from to it
};
[[nodiscard]] Buffer encode(const RememberedPeer& peer);
[[nodiscard]] std::optional<RememberedPeer> decode_peer(ByteView bytes,
                                                        const wire::StringLimits& limits);
// RememberedPeer::reaches_us_at alone.
[[nodiscard]] std::vector<IpAddress> decode_reached(ByteView bytes);

[[nodiscard]] Buffer encode(const ParticipantIdentity& identity);
[[nodiscard]] Buffer encode(const Reserved& reserved);
[[nodiscard]] Buffer encode(const GuidPrefix& process, const std::map<Guid, Progress>& readers);
[[nodiscard]] Buffer encode(EntityId id);
// The first takes only the IPv4 addresses, the second only the IPv6 addresses.
[[nodiscard]] Buffer encode(std::span<const IpAddress> addresses);
[[nodiscard]] Buffer encode_ipv6_addresses(std::span<const IpAddress> addresses);
// Appends nothing if the bytes are not what encode_ipv6_addresses() makes.
void append_ipv6_addresses(ByteView bytes, std::vector<IpAddress>& addresses);
// A few octets for each stretch without a hole. Where that would be more than a record may hold,
// only the greatest number is kept.
[[nodiscard]] Buffer encode(const rtps::ReplayNumbers& numbers);
// Nothing when the bytes are not what encode() makes.
[[nodiscard]] std::optional<ParticipantIdentity> decode_identity(ByteView bytes);
[[nodiscard]] std::optional<Reserved> decode_reserved(ByteView bytes);
[[nodiscard]] std::optional<EntityId> decode_entity(ByteView bytes);
[[nodiscard]] std::optional<std::vector<IpAddress>> decode_addresses(ByteView bytes);
// From both parts of the record: the key names writer and process.
[[nodiscard]] std::optional<ProcessNumbers> decode_numbers(ByteView key, ByteView bytes);
[[nodiscard]] std::optional<ProcessProgress> decode_progress(ByteView key, ByteView bytes);
// Both concern only Progress::acknowledged and Progress::autodisposing.
[[nodiscard]] Buffer encode_acknowledged(const std::map<Guid, Progress>& readers);
[[nodiscard]] std::optional<ProcessProgress> decode_acknowledged(ByteView key, ByteView bytes);

}  // namespace durability::service
