#include "security/link/link.hpp"

#include "security/crypto/octets.hpp"

#include <algorithm>
#include <utility>

namespace durability::security {
namespace {

constexpr std::string_view participant_tokens = "dds.sec.participant_crypto_tokens";
constexpr std::string_view writer_tokens = "dds.sec.datawriter_crypto_tokens";
constexpr std::string_view reader_tokens = "dds.sec.datareader_crypto_tokens";

std::string_view token_class_of(EntityId id) {
    if (id == entity::participant) return participant_tokens;
    return id.is_writer() ? writer_tokens : reader_tokens;
}

// The entries of one local endpoint in a map by local and remote endpoint.
template <class Map>
struct MatchesOf {
    MatchesOf(Map& map, EntityId id) : shared(map), local(id) {}
    [[nodiscard]] auto begin() const { return shared.lower_bound({local, entity::unknown}); }
    [[nodiscard]] auto end() const { return shared.upper_bound({local, EntityId{0xffffffffU}}); }
    Map& shared;
    EntityId local;
};

}  // namespace

Link::Link(Agreement agreement,
           const GuidPrefix& own_prefix,
           OwnKeys& own,
           std::size_t replay_window)
    : agreement_(std::move(agreement)),
      own_prefix_(own_prefix),
      own_(own),
      exchange_key_(SessionKey::common(
          {Transformation::aes256_gcm, agreement_.exchange_salt, 0, agreement_.exchange_key})),
      guard_(replay_window) {}

void Link::set_data(discovery::ParticipantData data) {
    has_changed_ = has_changed_ || data != agreement_.peer.data;
    agreement_.peer.data = std::move(data);
}

void Link::remove_endpoint(EntityId remote, bool may_return) {
    endpoints_.erase(remote);
    departing_readers_.erase(remote);
    if (may_return) return;
    forget_matches([remote](const EndpointPair& pair) { return pair.remote == remote; });
}

void Link::remove_local(EntityId local) {
    forget_matches([local](const EndpointPair& pair) { return pair.local == local; });
}

const TopicGovernance* Link::rule_of(EntityId remote) const {
    const auto found = endpoints_.find(remote);
    return found == endpoints_.end() ? nullptr : found->second;
}

std::vector<EndpointPair> Link::inherit(const Link& earlier) {
    endpoints_ = earlier.endpoints_;
    std::vector<EndpointPair> matches;
    for (const auto& [ids, shared] : earlier.shared_) {
        if (endpoints_.contains(ids.second)) matches.push_back({ids.second, ids.first});
    }
    return matches;
}

void Link::share_builtin_keys() {
    const auto share = [this](EntityId remote, EntityId local) {
        match({remote, local});
        share_keys(local);
        last_builtin_ = std::max(last_builtin_, shared_.at({local, remote}).number);
    };
    share(entity::participant, entity::participant);
    for (const SecureTopic& topic : secure_topics) {
        // The bit of each reader follows that of its writer.
        if ((data().builtin_endpoints & topic.writer_bit) != 0) share(topic.writer, topic.reader);
        if ((data().builtin_endpoints & topic.writer_bit << 1U) != 0)
            share(topic.reader, topic.writer);
    }
}

void Link::match(const EndpointPair& pair) {
    Shared& shared = shared_[{pair.local, pair.remote}];
    if (!shared.is_in_doubt) return;
    shared = {};
    guard_.erase_if([&](const EndpointPair& one) { return one == pair; });
}

void Link::doubt_matches(EntityId remote) {
    for (auto& [ids, shared] : shared_)
        shared.is_in_doubt = shared.is_in_doubt || ids.second == remote;
}

void Link::share_keys(EntityId local) {
    const GuidPrefix& peer = data().guid.prefix;
    for (auto& [ids, shared] : MatchesOf(shared_, local)) {
        if (shared.number != max_sequence_number) continue;
        wire::SecurityMessage message;
        message.identity.source = {own_prefix_, wire::secure_entity::key_writer};
        message.destination_participant = data().guid;
        message.class_id = token_class_of(local);
        for (const KeyMaterial& material : own_.keys_for(local, {peer, ids.second}, data().vendor))
            message.tokens.push_back(to_token(material));
        if (local != entity::participant) {
            message.destination_endpoint = {peer, ids.second};
            message.source_endpoint = {own_prefix_, local};
        } else if (message.tokens.empty()) {
            // Cyclone DDS waits for this token, also where messages have no protection.
            message.tokens.push_back(to_token({}));
        }
        shared.number = message.tokens.empty() ? SequenceNumber{0} : channel_.send(message);
        has_changed_ = true;
    }
}

void Link::forget_matches(const PeerKeys::Filter& is_obsolete) {
    const auto erased = std::erase_if(shared_, [&](const auto& entry) {
        return is_obsolete({entry.first.second, entry.first.first});
    });
    keys_.erase_if(is_obsolete);
    guard_.erase_if(is_obsolete);
    has_changed_ = has_changed_ || erased != 0;
}

bool Link::has_match(EntityId local) const {
    const auto first = MatchesOf(shared_, local).begin();
    return first != shared_.end() && first->first.first == local;
}

bool Link::has_keys(const EndpointPair& pair) const {
    const auto found = shared_.find({pair.local, pair.remote});
    return found != shared_.end() && found->second.number <= channel_.acknowledged();
}

bool Link::has_keys(EntityId local) const {
    return std::ranges::all_of(MatchesOf(shared_, local), [this](const auto& entry) {
        return entry.second.number <= channel_.acknowledged();
    });
}

std::vector<EntityId> Link::acknowledged_since(SequenceNumber before) const {
    std::vector<EntityId> locals;
    if (before == channel_.acknowledged()) return locals;
    for (const auto& [ids, shared] : shared_) {
        if (before < shared.number && shared.number <= channel_.acknowledged())
            locals.push_back(ids.first);
    }
    locals.erase(std::unique(locals.begin(), locals.end()), locals.end());
    return locals;
}

void Link::receiver_keys(EntityId local, std::vector<SessionKey*>& keys) {
    for (auto& [ids, shared] : MatchesOf(shared_, local)) {
        if (!shared.receiver_key) {
            shared.receiver_key = SessionKey::for_receiver(
                own_.keys_for(local, {data().guid.prefix, ids.second}, data().vendor).front());
        }
        keys.push_back(&*shared.receiver_key);
    }
}

bool Link::is_pending(const EndpointPair& pair) const {
    return !own_.contains(pair.local) ||
           (!pair.local.is_builtin() && !endpoints_.contains(pair.remote)) ||
           (pair.local.is_builtin() && !has_match(pair));
}

void Link::receive(const wire::Submessage& submessage, MonoTime now, rtps::Outbox& outbox) {
    // A token without room is not acknowledged, so it comes again.
    const bool has_token = std::holds_alternative<wire::Data>(submessage) ||
                           std::holds_alternative<wire::DataFrag>(submessage);
    if (has_token && !keys_.make_room([this](const auto& pair) { return is_pending(pair); }, now))
        return;
    const SequenceNumber before = channel_.received();
    take_keys(channel_.receive(submessage, now, outbox), now);
    has_changed_ = has_changed_ || channel_.received() != before ||
                   std::holds_alternative<wire::AckNack>(submessage);
}

void Link::tick(MonoTime now, rtps::Outbox& outbox) {
    take_keys(channel_.tick(now, outbox), now);
}

void Link::take_keys(const std::vector<wire::SecurityMessage>& messages, MonoTime now) {
    for (const wire::SecurityMessage& message : messages) {
        EndpointPair pair{message.source_endpoint.entity, message.destination_endpoint.entity};
        if (message.class_id == participant_tokens)
            pair = {entity::participant, entity::participant};
        if (message.destination_participant.prefix != own_prefix_ ||
            message.class_id != token_class_of(pair.remote))
            continue;
        std::vector<KeyMaterial> materials;
        for (const wire::Token& token : message.tokens) {
            if (auto material = key_material_in(token)) materials.push_back(*std::move(material));
        }
        keys_.set(pair, std::move(materials), now);
        // Keys come with each new match, and a new match counts from the start.
        guard_.erase_if(
            [&](const EndpointPair& one) { return one == pair && !one.local.is_builtin(); });
        has_changed_ = true;
    }
}

std::optional<Buffer> Link::take_record() {
    if (!std::exchange(has_changed_, false)) return std::nullopt;
    Buffer record;
    ByteWriter out(record);
    write_peer(out, agreement_.peer);
    write_sized(out, agreement_.exchange_salt);
    write_sized(out, agreement_.exchange_key);
    channel_.write(out);
    keys_.write(out);
    guard_.write(out);
    out.i64(last_builtin_.value);
    out.u32(static_cast<std::uint32_t>(shared_.size()));
    for (const auto& [ids, shared] : shared_) {
        out.u32(ids.first.value);
        out.u32(ids.second.value);
        out.i64(shared.number.value);
    }
    return record;
}

std::unique_ptr<Link> Link::restore(ByteView record,
                                    const HandshakeContext& context,
                                    OwnKeys& own,
                                    std::size_t replay_window,
                                    MonoTime now) {
    ByteReader in(record);
    auto peer = read_peer(in, context);
    if (!peer) return nullptr;
    Agreement agreement{*std::move(peer), read_sized(in), read_sized(in)};
    if (agreement.exchange_key.size() != sizeof(Digest)) return nullptr;
    auto link =
        std::make_unique<Link>(std::move(agreement), context.own.guid.prefix, own, replay_window);
    link->channel_.read(in);
    link->keys_.read(in, now);
    link->guard_.read(in);
    link->last_builtin_ = {in.i64()};
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        const std::pair<EntityId, EntityId> ids{{in.u32()}, {in.u32()}};
        link->shared_[ids].number = {in.i64()};
    }
    link->has_changed_ = false;
    return in.ok() ? std::move(link) : nullptr;
}

}  // namespace durability::security
