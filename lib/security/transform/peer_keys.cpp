#include "security/transform/peer_keys.hpp"

#include "security/crypto/octets.hpp"

#include <algorithm>
#include <set>

namespace durability::security {
namespace {

// An endpoint that is not discovered by then was deleted before its announcement arrived.
constexpr Duration pending_key_timeout = std::chrono::minutes{1};

}  // namespace

void PeerKeys::set(const EndpointPair& pair, std::vector<KeyMaterial> materials, MonoTime now) {
    Received& received = received_[pair];
    unindex(received);
    received = {std::move(materials), now};
    index(pair.remote);
}

void PeerKeys::erase_if(const Filter& is_obsolete) {
    std::set<EntityId> owners;
    std::erase_if(received_, [&](const auto& entry) {
        if (!is_obsolete(entry.first)) return false;
        unindex(entry.second);
        owners.insert(entry.first.remote);
        return true;
    });
    for (const EntityId owner : owners)
        index(owner);
}

void PeerKeys::unindex(const Received& received) {
    for (const KeyMaterial& material : received.materials)
        by_id_.erase(material.id);
}

// An endpoint sends the same common key to each of ours, with another receiver-specific key.
void PeerKeys::index(EntityId owner) {
    const auto first = received_.lower_bound({owner, entity::unknown});
    const auto last = std::find_if(
        first, received_.end(), [owner](const auto& entry) { return entry.first.remote != owner; });
    std::for_each(first, last, [this](const auto& entry) { unindex(entry.second); });
    for (auto entry = first; entry != last; ++entry) {
        for (const KeyMaterial& material : entry->second.materials) {
            if (material.transformation == Transformation::none) continue;
            Key& key = by_id_.try_emplace(material.id, Key{owner, SessionKey::common(material)})
                           .first->second;
            if (material.receiver_id != 0)
                key.receivers.push_back(SessionKey::for_receiver(material));
        }
    }
}

PeerKeys::Key* PeerKeys::find(std::uint32_t id) {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : &found->second;
}

bool PeerKeys::make_room(const Filter& is_pending, MonoTime now) {
    const auto has_room = [&] {
        if (received_.size() < max_pending) return true;
        const auto pending = std::ranges::count_if(
            received_, [&](const auto& entry) { return is_pending(entry.first); });
        return static_cast<std::size_t>(pending) < max_pending;
    };
    if (has_room()) return true;
    std::set<EndpointPair> expired;
    for (const auto& [pair, received] : received_) {
        if (is_pending(pair) && after(received.at, pending_key_timeout) <= now)
            expired.insert(pair);
    }
    erase_if([&](const EndpointPair& pair) { return expired.contains(pair); });
    return has_room();
}

void PeerKeys::write(ByteWriter& out) const {
    out.u32(static_cast<std::uint32_t>(received_.size()));
    for (const auto& [pair, received] : received_) {
        wire::SecurityMessage message;
        message.source_endpoint.entity = pair.remote;
        message.destination_endpoint.entity = pair.local;
        for (const KeyMaterial& material : received.materials)
            message.tokens.push_back(to_token(material));
        write_sized(out, wire::encode_security_message(message));
    }
}

void PeerKeys::read(ByteReader& in, MonoTime now) {
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        const auto message = wire::decode_security_message(read_sized(in));
        if (!message) return in.set_failed();
        std::vector<KeyMaterial> materials;
        for (const wire::Token& token : message->tokens)
            materials.push_back(key_material_in(token).value_or(KeyMaterial{}));
        set({message->source_endpoint.entity, message->destination_endpoint.entity},
            std::move(materials),
            now);
    }
}

}  // namespace durability::security
