#include "security/security.hpp"

#include <algorithm>
#include <utility>

namespace durability::security {

void announce_security(const Credentials& credentials, discovery::ParticipantData& own) {
    own.is_secured = true;
    own.builtin_endpoints |= discovery::builtin_endpoint::security;
    own.security_info = security_info_of(credentials.governance());
}

Security::Security(SecurityOptions options,
                   const discovery::SedpOptions& sedp,
                   const Machines& machines)
    : options_(std::move(options)),
      string_limits_(sedp.string_limits),
      context_{*options_.credentials, machines.spdp.own(), string_limits_, {}},
      key_outbox_({{}, machines.spdp.own().vendor, options_.keys.secret.prefix}),
      own_(options_.keys.secret),
      parts_{context_,
             options_.limits,
             sedp.first_count,
             machines.spdp,
             machines.sedp,
             machines.outbox,
             machines.strangers,
             key_outbox_,
             own_,
             links_,
             notices_},
      peers_(parts_),
      endpoints_(parts_, peers_),
      opener_(
          options_.keys.secret.prefix, options_.credentials->governance(), own_, links_, notices_),
      sealer_(own_, links_),
      secure_spdp_(sedp) {
    announce();
}

void Security::set_time(Now now) {
    context_.now = now.wall;
    const OwnValidity::Check check = validity_.check(context_.credentials, now, notices_);
    if (check == OwnValidity::Check::done) peers_.drop_expired();
    if (check != OwnValidity::Check::valid_for_the_first_time) return;
    // Only a plausible clock can judge the stored certificates and grants.
    peers_.restore(std::exchange(options_.keys.records, {}), now.mono);
    for (const auto& [prefix, remote] : parts_.spdp.participants())
        peers_.on_announcement({prefix}, now.mono);
}

bool Security::take(const OpenedSubmessage& opened, MonoTime now) {
    namespace secure = wire::secure_entity;
    if (opened.sender == secure::handshake_writer) {
        peers_.on_handshake(opened.state.source, opened.submessage, now);
    } else if (opened.sender == secure::key_writer || opened.sender == secure::key_reader) {
        take_key_exchange(opened, now);
    } else if (opened.sender == secure::spdp_writer || opened.sender == secure::spdp_reader) {
        std::visit(
            [&](const auto& part) {
                secure_spdp_.endpoints().on(part, opened.state, now, parts_.outbox);
            },
            opened.submessage);
        take_participant_news(now);
    } else {
        return false;
    }
    return true;
}

void Security::take_key_exchange(const OpenedSubmessage& opened, MonoTime now) {
    const GuidPrefix& peer = opened.state.source;
    Link* const link = links_.find(peer);
    if (link == nullptr) return;
    const SequenceNumber before = link->channel().acknowledged();
    peers_.on_key_exchange(peer, opened.submessage, opened.proves_life, now);
    for (const EntityId local : link->acknowledged_since(before)) {
        if (link->has_keys(local) && parts_.sedp.acknowledged_by(peer, local))
            acknowledged_.push_back({peer, local});
    }
}

void Security::take_participant_news(MonoTime now) {
    for (discovery::SecureSpdp::News& news : secure_spdp_.take_news(parts_.spdp)) {
        Link* const link = links_.edit(news.prefix);
        const discovery::RemoteParticipant* remote = parts_.spdp.find(news.prefix);
        if (link == nullptr || remote == nullptr ||
            remote->admission != discovery::Admission::authenticated)
            continue;
        if (!news.data) {
            peers_.on_proven_goodbye(news.prefix);
            continue;
        }
        news.data->is_secured = true;
        link->set_data(*std::move(news.data));
        parts_.spdp.admit(link->data(), now);
    }
}

bool Security::renews_lease(const OpenedSubmessage& opened) const {
    if (opened.proves_life) return true;
    const discovery::RemoteParticipant* remote = parts_.spdp.find(opened.state.source);
    return remote != nullptr && remote->admission != discovery::Admission::authenticated;
}

bool Security::on_event(const discovery::SpdpEvent& event, MonoTime now) {
    discovery::BuiltinEndpoints& secure_spdp = secure_spdp_.endpoints();
    if (const auto* announcement = std::get_if<discovery::UnprovenAnnouncement>(&event)) {
        if (!unavailable()) peers_.on_announcement(*announcement, now);
        return false;
    }
    if (const auto* found = std::get_if<discovery::ParticipantFound>(&event)) {
        secure_spdp.add_participant(*found, now, parts_.outbox);
    } else if (const auto* changed = std::get_if<discovery::ParticipantChanged>(&event)) {
        secure_spdp.change_participant(changed->data, now, parts_.outbox);
    } else if (const auto* returned = std::get_if<discovery::ParticipantReturned>(&event)) {
        secure_spdp.resume(returned->prefix, now);
    } else if (const auto* lost = std::get_if<discovery::ParticipantLost>(&event)) {
        secure_spdp.remove_participant(lost->prefix);
        peers_.on_lost(lost->prefix, now);
    }
    return true;
}

bool Security::on_event(const discovery::SedpEvent& event) {
    if (const auto* writer = std::get_if<discovery::WriterFound>(&event)) {
        endpoints_.on_found(writer->data);
    } else if (const auto* reader = std::get_if<discovery::ReaderFound>(&event)) {
        endpoints_.on_found(reader->data);
    } else if (const auto* lost_writer = std::get_if<discovery::WriterLost>(&event)) {
        endpoints_.on_lost(lost_writer->guid, lost_writer->reason);
    } else if (const auto* lost_reader = std::get_if<discovery::ReaderLost>(&event)) {
        endpoints_.on_lost(lost_reader->guid, lost_reader->reason);
    } else if (const auto* known = std::get_if<discovery::LocalAcknowledged>(&event)) {
        return endpoints_.on_acknowledged(known->peer, known->local);
    }
    return true;
}

std::optional<rtps::Transmit> Security::next_transmit() {
    for (;;) {
        if (auto sealed = sealer_.next_transmit()) return sealed;
        if (const auto first = key_outbox_.next_transmit()) {
            sealer_.seal(*first, MessageSealer::Traffic::keys);
        } else if (const auto clear = parts_.outbox.next_transmit()) {
            sealer_.seal(*clear, MessageSealer::Traffic::ordinary);
        } else {
            return std::nullopt;
        }
    }
}

void Security::tick(MonoTime now) {
    if (peers_.next_deadline() <= now) peers_.tick(now);
    if (secure_spdp_.endpoints().next_deadline() > now) return;
    secure_spdp_.tick(now, parts_.outbox);
    take_participant_news(now);
}

MonoTime Security::next_deadline() const {
    if (!notices_.empty()) return MonoTime::min();
    return std::min({validity_.next_deadline(),
                     peers_.next_deadline(),
                     secure_spdp_.endpoints().next_deadline()});
}

std::optional<Notice> Security::next_notice() {
    if (notices_.empty()) return std::nullopt;
    Notice notice = std::move(notices_.front());
    notices_.pop_front();
    return notice;
}

KeyRecords Security::take_records() {
    KeyRecords records;
    peers_.take_records(records);
    return records;
}

}  // namespace durability::security
