#include "security/message_opener.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace durability::security {
namespace {

constexpr std::string_view wrong_tag = "a tag does not fit the message";
constexpr std::string_view too_weak = "a message has less protection than the governance demands";

bool satisfies(const ProtectionLevel& level, const ProtectionLevel& due) {
    return level.kind >= due.kind && (level.origin_authentication || !due.origin_authentication);
}

bool is_key_endpoint(EntityId id) {
    return id == wire::secure_entity::key_writer || id == wire::secure_entity::key_reader;
}

// Key-only DATA, as for a deleted endpoint, is no announcement.
bool is_announcement(const wire::Frame& frame) {
    return frame.id == wire::submessage_id::data_frag ||
           (frame.id == wire::submessage_id::data &&
            (frame.flags & wire::submessage_flag::data_payload) != 0);
}

// Cyclone DDS never signs its liveliness messages, TypeLookup, or plain SEDP. It announces an
// endpoint on plain SEDP only if the topic has no discovery protection (rtps-interop.md, 13.2).
bool cyclone_leaves_unsigned(const DomainGovernance& governance,
                             const wire::Frame& frame,
                             EntityId sender) {
    if (sender == entity::publications_writer || sender == entity::subscriptions_writer) {
        return !is_announcement(frame) ||
               !std::ranges::all_of(governance.topics, &TopicGovernance::discovery_protection);
    }
    constexpr std::array always_unsigned{entity::publications_reader,
                                         entity::subscriptions_reader,
                                         entity::participant_message_writer,
                                         entity::participant_message_reader,
                                         entity::type_request_writer,
                                         entity::type_request_reader,
                                         entity::type_reply_writer,
                                         entity::type_reply_reader};
    return std::ranges::count(always_unsigned, sender) > 0;
}

}  // namespace

MessageOpener::Outcome MessageOpener::open(const wire::Header& header, ByteView datagram) {
    // Each of the three layers takes at most the size of the message.
    if (clear_text_.size() < 3 * datagram.size()) clear_text_.resize(3 * datagram.size());
    used_ = 0;
    opened_.clear();
    has_unknown_exchange_key_ = false;
    const ByteView frames = datagram.subspan(std::min(wire::header_size, datagram.size()));
    Cursor cursor{{header.prefix, header.vendor, unknown_prefix}, unknown_prefix};
    ByteView rest = frames;
    const auto first = wire::take_frame(rest);
    if (!first || first->id != wire::submessage_id::secured_message_prefix)
        return open_frames(frames, cursor);
    const auto envelope = take_envelope(*first, rest);
    if (!envelope) return wire::decode_failure(wire::DecodeError::bad_length);
    const auto message = unwrap(*envelope, header.prefix);
    if (!message || message->proof.owner != entity::participant) return {};
    // With origin authentication, a message without a tag for us was meant for somebody else.
    if (!satisfies(message->proof.level, governance_.message)) return {};
    cursor.signer = header.prefix;
    cursor.message = message->proof;
    return open_frames(message->clear, cursor);
}

MessageOpener::Outcome MessageOpener::open_frames(ByteView frames, Cursor cursor) {
    Outcome outcome;
    while (outcome && !frames.empty()) {
        const auto frame = wire::take_frame(frames);
        if (!frame) return wire::decode_failure(frame.error());
        const wire::ReceiverState& state = cursor.state;
        const bool is_wanted =
            (state.destination == unknown_prefix || state.destination == own_prefix_) &&
            (cursor.signer == unknown_prefix || cursor.signer == state.source);
        if (frame->id == wire::submessage_id::secured_prefix) {
            const auto envelope = take_envelope(*frame, frames);
            if (!envelope) return wire::decode_failure(wire::DecodeError::bad_length);
            if (is_wanted) outcome = open_submessage(*envelope, cursor);
        } else if (!wire::has_content(*frame)) {
            outcome = wire::apply_info(*frame, cursor.state);
        } else if (is_wanted) {
            outcome = admit(*frame, {}, cursor);
        }
    }
    return outcome;
}

MessageOpener::Outcome MessageOpener::open_submessage(const Envelope& envelope, Cursor& cursor) {
    auto submessage = unwrap(envelope, cursor.state.source);
    if (!submessage) {
        if (envelope.key_id == 0 && cursor.state.destination == own_prefix_)
            has_unknown_exchange_key_ = true;
        return {};
    }
    const auto frame = wire::take_frame(submessage->clear);
    if (!frame) return wire::decode_failure(frame.error());
    // Fast DDS protects the INFO_TS in front of a sample as a submessage of its own.
    if (frame->id == wire::submessage_id::info_timestamp)
        return wire::apply_info(*frame, cursor.state);
    return wire::has_content(*frame) ? admit(*frame, submessage->proof, cursor) : Outcome{};
}

// A message with an unknown key is dropped without a notice, because it may overtake its key.
std::optional<MessageOpener::Unwrapped> MessageOpener::unwrap(const Envelope& envelope,
                                                              const GuidPrefix& peer) {
    Link* const link = links_.find(peer);
    if (link == nullptr) return std::nullopt;
    std::uint8_t* const space = allocate(envelope.body.size());
    if (envelope.key_id == 0) {
        // Both directions share the exchange key, so an own message could be reflected. And a wrong
        // tag is normal while a new handshake replaces that key.
        if (own_.has_used(envelope.nonce)) return std::nullopt;
        const auto clear = open_envelope(envelope, link->exchange_key(), space);
        if (!clear) return std::nullopt;
        return Unwrapped{*clear, {{ProtectionKind::encrypt}, wire::secure_entity::key_writer}};
    }
    PeerKeys::Key* const key = link->find_key(envelope.key_id);
    if (key == nullptr) return std::nullopt;
    const auto clear = open_envelope(envelope, key->common, space);
    std::optional<bool> is_origin_right;
    for (SessionKey& receiver : key->receivers) {
        if (clear && !is_origin_right) is_origin_right = check_receiver_tag(envelope, receiver);
    }
    if (!clear || is_origin_right == false) {
        reject(peer, wrong_tag);
        return std::nullopt;
    }
    const ProtectionLevel level{protection_by(envelope.transformation),
                                is_origin_right.has_value()};
    return Unwrapped{*clear, {level, key->owner}};
}

MessageOpener::Outcome MessageOpener::admit(wire::Frame frame,
                                            const Proof& proof,
                                            const Cursor& cursor) {
    const auto endpoints = wire::endpoints_of(frame);
    if (!endpoints) return wire::decode_failure(endpoints.error());
    const EntityId sender = endpoints->sender;
    if (sender == entity::spdp_writer || sender == wire::secure_entity::handshake_writer)
        return pass(frame, sender, cursor);
    if (Link* const link = links_.find(cursor.state.source))
        return admit_from(*link, frame, *endpoints, proof, cursor);
    // Without a link, discovery knows only endpoints that need no protection.
    if (!governance_.allow_unauthenticated || wire::secure_entity::needs_authentication(sender))
        return {};
    return pass(frame, sender, cursor);
}

bool MessageOpener::needs_message_protection(const Link& link,
                                             const wire::Frame& frame,
                                             EntityId sender) const {
    if (!governance_.message.is_protected() || is_key_endpoint(sender)) return false;
    return link.data().vendor != vendor::eclipse ||
           !cyclone_leaves_unsigned(governance_, frame, sender);
}

MessageOpener::Outcome MessageOpener::admit_from(Link& link,
                                                 wire::Frame frame,
                                                 const wire::FrameEndpoints& endpoints,
                                                 const Proof& proof,
                                                 const Cursor& cursor) {
    const EntityId sender = endpoints.sender;
    const EntityId receiver = endpoints.receiver;
    const std::optional<EndpointProtection> due = protection_due(link, endpoints);
    if (!due) {
        // A writer that discovery has refused still gets an answer, so that it does not block.
        return frame.id == wire::submessage_id::heartbeat ? pass(frame, sender, cursor) : Outcome{};
    }
    const bool is_sealed = proof.level.is_protected();
    const bool is_signed = cursor.message.level.is_protected();
    const EntityId owner = is_key_endpoint(sender) ? wire::secure_entity::key_writer : sender;
    if ((needs_message_protection(link, frame, sender) && !is_signed) ||
        proof.level.kind < due->submessage.kind || (is_sealed && proof.owner != owner)) {
        reject_weak(link, endpoints, proof);
        return {};
    }
    // Without a tag for one of our endpoints, it was meant for somebody else.
    if (!satisfies(proof.level, due->submessage)) return {};
    if (due->payload != ProtectionKind::none) {
        const auto clear = open_payload(frame, link, sender, due->payload);
        if (!clear) return {};
        frame = *clear;
    }
    if (auto passed = pass(frame, sender, cursor); !passed) return passed;
    if (is_sealed || is_signed) {
        check_freshness(link, {sender, own_.contains(receiver) ? receiver : entity::unknown});
    } else {
        // The probes of a peer's life have no protection either under such a governance.
        opened_.back().proves_life =
            !governance_.message.is_protected() && !governance_.discovery.is_protected();
    }
    return {};
}

std::optional<EndpointProtection> MessageOpener::protection_due(
    const Link& link, const wire::FrameEndpoints& endpoints) const {
    const EntityId sender = endpoints.sender;
    const EntityId receiver = endpoints.receiver;
    // The participant routes an acknowledgement by its writer, and all else by the sender. So the
    // two ends must belong together, or a weakly protected endpoint could speak for another one.
    if (sender.is_builtin()) {
        const EntityId writer = endpoints.is_from_reader ? receiver : sender;
        const bool is_pair = receiver.is_builtin() && receiver.value >> 8U == sender.value >> 8U;
        if (!own_.contains(writer) || (!is_pair && writer != sender)) return std::nullopt;
        if (is_key_endpoint(sender)) return EndpointProtection{{ProtectionKind::encrypt}};
        return builtin_protection(governance_, sender);
    }
    const TopicGovernance* rule = link.rule_of(sender);
    if (rule == nullptr || sender.is_reader() != endpoints.is_from_reader) return std::nullopt;
    if (endpoints.is_from_reader && !link.has_match(EndpointPair{sender, receiver}))
        return std::nullopt;
    return EndpointProtection{rule->submessage, rule->payload};
}

void MessageOpener::check_freshness(Link& link, const EndpointPair& pair) {
    OpenedSubmessage& opened = opened_.back();
    const Freshness freshness = link.replay_guard().accept(pair, opened.submessage);
    opened.proves_life = freshness == Freshness::fresh;
    // The reader lives on, so its deletion does not explain what reject_weak() has excused.
    if (opened.proves_life && link.departing_readers().erase(pair.remote) > 0)
        reject(opened.state.source, too_weak);
    if (freshness == Freshness::too_old) {
        notices_.push_back({Notice::Kind::limit_reached,
                            {},
                            {opened.state.source, pair.remote},
                            "limits.replay_window"});
    }
    if (freshness == Freshness::duplicate || freshness == Freshness::too_old) opened_.pop_back();
}

std::optional<wire::Frame> MessageOpener::open_payload(const wire::Frame& frame,
                                                       Link& link,
                                                       EntityId writer,
                                                       ProtectionKind due) {
    const auto payload = wire::payload_of(frame);
    if (!payload) return std::nullopt;
    if (payload->empty()) return frame;
    const ByteView head = frame.body.first(frame.body.size() - payload->size());
    std::uint8_t* const body = allocate(frame.body.size());
    std::uint8_t* const space = std::ranges::copy(head, body).out;
    std::string_view problem = too_weak;
    for (std::size_t padding = 0; padding < 4; ++padding) {
        const auto envelope = read_payload_envelope(*payload, padding);
        if (!envelope || protection_by(envelope->transformation) < due) continue;
        PeerKeys::Key* const key = link.find_key(envelope->key_id);
        if (key == nullptr || key->owner != writer) return std::nullopt;
        if (const auto clear = open_envelope(*envelope, key->common, space)) {
            if (clear->data() != space) std::ranges::copy(*clear, space);
            return wire::Frame{frame.id, frame.flags, {body, head.size() + clear->size()}};
        }
        problem = wrong_tag;
        if (protection_by(envelope->transformation) == ProtectionKind::encrypt) break;
    }
    reject(link.data().guid.prefix, problem);
    return std::nullopt;
}

MessageOpener::Outcome MessageOpener::pass(const wire::Frame& frame,
                                           EntityId sender,
                                           const Cursor& cursor) {
    const auto submessage = wire::decode_content(frame);
    if (!submessage) return wire::decode_failure(submessage.error());
    opened_.push_back({*submessage, cursor.state, sender});
    return {};
}

std::uint8_t* MessageOpener::allocate(std::size_t size) {
    return clear_text_.data() + std::exchange(used_, used_ + size);
}

// While it is being deleted, a Cyclone DDS reader sends ACKNACK and NACK_FRAG without protection
// (rtps-interop.md, 13.2). Only a later, protected submessage of that reader reveals a forgery.
void MessageOpener::reject_weak(Link& link,
                                const wire::FrameEndpoints& endpoints,
                                const Proof& proof) {
    const discovery::ParticipantData& peer = link.data();
    if (peer.vendor != vendor::eclipse || !endpoints.is_from_reader || proof.level.is_protected())
        return reject(peer.guid.prefix, too_weak);
    link.departing_readers().insert(endpoints.sender);
    notices_.push_back({Notice::Kind::message_excused, {}, {peer.guid.prefix, endpoints.sender}});
}

void MessageOpener::reject(const GuidPrefix& peer, std::string_view reason) {
    notices_.push_back(
        {Notice::Kind::message_rejected,
         {std::string(reason), "if this repeats, look for a host that forges or alters messages"},
         {peer, entity::participant}});
}

}  // namespace durability::security
