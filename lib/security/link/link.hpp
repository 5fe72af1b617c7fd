// What a handshake has established with one peer: who it is, its keys, and which of the own keys it
// has been given.
#pragma once

#include "security/authentication/handshake.hpp"
#include "security/link/key_channel.hpp"
#include "security/link/replay_guard.hpp"
#include "security/transform/own_keys.hpp"
#include "security/transform/peer_keys.hpp"

#include <map>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace durability::security {

class Link {
  public:
    // `own` outlives the link.
    Link(Agreement agreement,
         const GuidPrefix& own_prefix,
         OwnKeys& own,
         std::size_t replay_window);

    [[nodiscard]] const Identity& identity() const { return agreement_.peer.identity; }
    [[nodiscard]] const discovery::ParticipantData& data() const { return agreement_.peer.data; }
    void set_data(discovery::ParticipantData data);

    // --- the peer's endpoints
    // Only those that its grant allows. `rule` outlives the link.
    void add_endpoint(EntityId remote, const TopicGovernance& rule) { endpoints_[remote] = &rule; }
    // The keys stay if the endpoint may return, because the peer would not send them again.
    void remove_endpoint(EntityId remote, bool may_return);
    [[nodiscard]] const TopicGovernance* rule_of(EntityId remote) const;
    // The endpoints and matches of a link that this one replaces. Returns the matches.
    [[nodiscard]] std::vector<EndpointPair> inherit(const Link& earlier);

    // --- the own keys
    // Gives the peer the keys of the participant and of the built-in endpoints.
    void share_builtin_keys();
    // Notes a match. Its keys are sent by share_keys().
    void match(const EndpointPair& pair);
    // The endpoint's QoS has changed, so the peer may have dropped its matches. The next match()
    // shares the keys again.
    void doubt_matches(EntityId remote);
    // Sends the keys of `local`, which must exist, for each match that has not had them.
    void share_keys(EntityId local);
    // The peer drops the matches of a disposed endpoint, and with them its keys.
    void remove_local(EntityId local);
    [[nodiscard]] bool has_match(EntityId local) const;
    [[nodiscard]] bool has_match(const EndpointPair& pair) const {
        return shared_.contains({pair.local, pair.remote});
    }
    // Whether the peer has acknowledged the keys: of the pair, or of all matches of `local`.
    [[nodiscard]] bool has_keys(const EndpointPair& pair) const;
    [[nodiscard]] bool has_keys(EntityId local) const;
    [[nodiscard]] bool has_builtin_keys() const { return channel_.acknowledged() >= last_builtin_; }
    // The local endpoints whose keys were acknowledged after `before`.
    [[nodiscard]] std::vector<EntityId> acknowledged_since(SequenceNumber before) const;
    // Appends the receiver-specific key of each match of `local`.
    void receiver_keys(EntityId local, std::vector<SessionKey*>& keys);

    // --- the key channel
    [[nodiscard]] KeyChannel& channel() { return channel_; }
    [[nodiscard]] SessionKey& exchange_key() { return exchange_key_; }
    void receive(const wire::Submessage& submessage, MonoTime now, rtps::Outbox& outbox);
    void tick(MonoTime now, rtps::Outbox& outbox);

    // --- received messages
    [[nodiscard]] PeerKeys::Key* find_key(std::uint32_t id) { return keys_.find(id); }
    [[nodiscard]] ReplayGuard& replay_guard() { return guard_; }
    // The peer's readers that were last heard without the protection that is due.
    [[nodiscard]] std::unordered_set<EntityId>& departing_readers() { return departing_readers_; }

    // --- restarts
    // Nothing if the record is the same as at the last call.
    [[nodiscard]] std::optional<Buffer> take_record();
    // Null if the record is damaged, or the peer's certificate or grant is no longer valid.
    [[nodiscard]] static std::unique_ptr<Link> restore(ByteView record,
                                                       const HandshakeContext& context,
                                                       OwnKeys& own,
                                                       std::size_t replay_window,
                                                       MonoTime now);

  private:
    struct Shared {
        SequenceNumber number{max_sequence_number};  // of the token; the maximum: not sent
        std::optional<SessionKey> receiver_key{};    // made when first needed
        bool is_in_doubt{false};
    };
    using SharedKeys = std::map<std::pair<EntityId, EntityId>, Shared>;  // local, then remote

    void take_keys(const std::vector<wire::SecurityMessage>& messages, MonoTime now);
    void forget_matches(const PeerKeys::Filter& is_obsolete);
    [[nodiscard]] bool is_pending(const EndpointPair& pair) const;

    Agreement agreement_;
    GuidPrefix own_prefix_;
    OwnKeys& own_;
    SessionKey exchange_key_;
    KeyChannel channel_;
    PeerKeys keys_;
    ReplayGuard guard_;
    std::unordered_map<EntityId, const TopicGovernance*> endpoints_;
    std::unordered_set<EntityId> departing_readers_;
    SharedKeys shared_;
    SequenceNumber last_builtin_{0};  // the last token of share_builtin_keys()
    bool has_changed_{true};
};

}  // namespace durability::security
