// Where a participant hands messages and events to security::Security.
#include "security/security.hpp"

#include "participant/participant.hpp"

#include <utility>

namespace durability::participant {

void Participant::set_wall_time(Now now) {
    if (!security_) return;
    last_input_ = now.mono;
    security_->set_time(now);
    collect_events();
}

security::KeyRecords Participant::take_key_records() {
    return security_ ? security_->take_records() : security::KeyRecords{};
}

bool Participant::is_known_by(const Guid& remote, EntityId local) const {
    return sedp_.acknowledged_by(remote.prefix, local) &&
           (!security_ || security_->endpoints().has_keys(local, remote));
}

void Participant::share_keys(EntityId local, const Guid& remote) {
    if (!security_) return;
    const auto ids = aliases_.ids_for(local, remote.prefix);
    if (ids.empty()) security_->endpoints().match(local, remote);
    for (const EntityId id : ids)
        security_->endpoints().match(id, remote);
}

// A copy of the store has no keys and so gets another GUID. A twin could only be a forgery.
void Participant::receive_secured(const wire::Header& header,
                                  ByteView datagram,
                                  const Locator& from,
                                  MonoTime now,
                                  IpAddress at) {
    if (security_->unavailable() || spdp_.is_ignored(header.prefix)) return;
    security::MessageOpener& opener = security_->opener();
    if (const auto opened = opener.open(header, datagram); !opened) {
        ++counters_.malformed;
        events_.emplace_back(MalformedDatagram{header.prefix, opened.error()});
    }
    for (const security::OpenedSubmessage& opened : opener.opened()) {
        const wire::ReceiverState& state = opened.state;
        if (spdp_.is_ignored(state.source)) continue;
        if (security_->renews_lease(opened)) renew(state, from, now, at);
        if (!security_->take(opened, now)) dispatch(opened.submessage, state, from, now, at);
    }
    if (opener.has_unknown_exchange_key()) security_->peers().on_unknown_key(header.prefix, now);
    credit(header.prefix, datagram.size(), now);
    collect_events();
}

std::optional<rtps::Transmit> Participant::next_secured_transmit() {
    const auto next = [this]() -> std::optional<rtps::Transmit> {
        if (auto announcement = next_announcement()) return announcement;
        while (auto handshake = security_->peers().next_handshake()) {
            std::erase_if(handshake->to, [this](const Locator& to) { return spdp_.refuses(to); });
            if (!handshake->to.empty()) return handshake;
        }
        while (auto sealed = security_->next_transmit()) {
            if (may_go_out(*sealed)) return sealed;
        }
        return std::nullopt;
    };
    auto transmit = next();
    while (transmit && security_->unavailable())
        transmit = next();
    return transmit;
}

void Participant::collect_security_events() {
    for (const discovery::LocalAcknowledged& known : security_->take_acknowledged())
        events_.emplace_back(known);
    while (auto notice = security_->next_notice())
        events_.emplace_back(*std::move(notice));
}

}  // namespace durability::participant
