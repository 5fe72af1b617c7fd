// The replay windows of one peer: tells which of its protected submessages are new.
#pragma once

#include "security/transform/peer_keys.hpp"
#include "security/transform/replay_window.hpp"

#include "wire/submessage.hpp"

#include <map>

namespace durability::security {

enum class Freshness : std::uint8_t {
    fresh,      // never seen, so the peer lives
    unproven,   // may be a retransmission; RTPS knows what to do with it
    duplicate,  // to be dropped
    too_old     // to be dropped and counted
};

class ReplayGuard {
  public:
    explicit ReplayGuard(std::size_t window) : window_(window) {}

    [[nodiscard]] Freshness accept(const EndpointPair& pair, const wire::Submessage& submessage);
    // A new match counts from the start.
    void erase_if(const PeerKeys::Filter& is_obsolete);

    // Only the ACKNACK count of the key channel: it shows that a returning peer lives.
    void write(ByteWriter& out) const;
    void read(ByteReader& in);

  private:
    struct Stream {
        EndpointPair pair;
        std::size_t kind{0};  // of the submessage, as its index in wire::Submessage
        friend auto operator<=>(const Stream&, const Stream&) = default;
    };
    [[nodiscard]] static Stream key_acknowledgements();
    [[nodiscard]] Freshness accept_count(const Stream& stream, std::int32_t count);

    std::size_t window_;
    std::map<Stream, ReplayWindow> windows_;
    std::map<EndpointPair, SequenceNumber> highest_numbers_;  // of samples
};

}  // namespace durability::security
