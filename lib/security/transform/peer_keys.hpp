// The keys that one authenticated peer has sent, for itself and for its endpoints.
#pragma once

#include "security/transform/key_material.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/time.hpp"
#include "model/guid.hpp"

#include <functional>
#include <map>
#include <unordered_map>
#include <vector>

namespace durability::security {

// An endpoint of a peer and a local one, or the two participants.
struct EndpointPair {
    EntityId remote;
    EntityId local;
    friend auto operator<=>(const EndpointPair&, const EndpointPair&) = default;
};

class PeerKeys {
  public:
    struct Key {
        EntityId owner;  // only this endpoint's traffic may use the key
        SessionKey common;
        std::vector<SessionKey> receivers{};  // one for each local endpoint that was sent one
    };
    using Filter = std::function<bool(const EndpointPair&)>;
    // Keys may arrive before their endpoint is discovered. This many may wait for that.
    static constexpr std::size_t max_pending = 1'024;

    // Replaces the keys that the pair had.
    void set(const EndpointPair& pair, std::vector<KeyMaterial> materials, MonoTime now);
    void erase_if(const Filter& is_obsolete);
    [[nodiscard]] Key* find(std::uint32_t id);
    // Whether another pair may be set. At the limit, keys that have waited long are dropped.
    [[nodiscard]] bool make_room(const Filter& is_pending, MonoTime now);

    void write(ByteWriter& out) const;
    void read(ByteReader& in, MonoTime now);

  private:
    struct Received {
        std::vector<KeyMaterial> materials;
        MonoTime at;
    };
    void unindex(const Received& received);
    void index(EntityId owner);

    std::map<EndpointPair, Received> received_;
    std::unordered_map<std::uint32_t, Key> by_id_;  // made from received_
};

}  // namespace durability::security
