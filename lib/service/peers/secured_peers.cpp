#include "service/peers/secured_peers.hpp"

#include "base/text.hpp"
#include "discovery/peer_facts.hpp"
#include "service/peers/security_report.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

// One that talks in clear, to our SEDP endpoints, does so long before.
constexpr Duration patience = std::chrono::seconds{5};

constexpr std::string_view secured_reason =
    "it uses DDS Security (SROS 2), and the daemon has no keystore: its writers and readers are "
    "not known";
constexpr std::string_view keystore_advice = "set security.keystore: see durabilityd-security(7)";

}  // namespace

void SecuredPeers::on_event(const participant::ParticipantEvent& event, Side side, Now now) {
    if (const auto* notice = std::get_if<security::Notice>(&event))
        report_security(context_, *participants_[side], *notice, side, now);
    if (side != Side::ingest || ingest_.security() != nullptr) return;
    if (const auto* found = std::get_if<discovery::ParticipantFound>(&event)) {
        if (found->data.is_secured)
            judged_at_.emplace(found->data.guid.prefix, after(now.mono, patience));
    } else if (const auto* lost = std::get_if<discovery::ParticipantLost>(&event)) {
        judged_at_.erase(lost->prefix);
    }
}

void SecuredPeers::tick(Now now) {
    for (const auto& participant : participants_)
        participant->set_wall_time(now);
    for (auto& [prefix, judged_at] : judged_at_) {
        if (judged_at > now.mono || judged_at == MonoTime::min()) continue;
        judged_at = MonoTime::min();
        const discovery::RemoteParticipant* remote = ingest_.spdp().find(prefix);
        if (remote == nullptr || ingest_.sedp().is_heard(prefix)) continue;
        context_.report(context_.domain_event(EventKind::ParticipantSecured,
                                              {{"participant", to_string(prefix)},
                                               {"name", remote->data.entity_name},
                                               {"reason", std::string(secured_reason)},
                                               {"cure", std::string(keystore_advice)}}),
                        to_string(prefix),
                        now);
    }
}

MonoTime SecuredPeers::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [prefix, judged_at] : judged_at_) {
        if (judged_at != MonoTime::min()) due = std::min(due, judged_at);
    }
    return due;
}

std::vector<std::string> SecuredPeers::remarks(Now now) const {
    if (ingest_.security() != nullptr) return security_remarks(ingest_);
    std::vector<std::string> result;
    for (const auto& [prefix, judged_at] : judged_at_) {
        const discovery::RemoteParticipant* remote = ingest_.spdp().find(prefix);
        if (remote == nullptr || judged_at > now.mono || ingest_.sedp().is_heard(prefix)) continue;
        const std::string& name = remote->data.entity_name;
        result.push_back(fmt::format("the participant {} ({}{}{}) is not served: {}; {}",
                                     to_string(prefix),
                                     discovery::vendor_name(remote->data.vendor),
                                     name.empty() ? "" : ", ",
                                     printable(name),
                                     secured_reason,
                                     keystore_advice));
    }
    return result;
}

}  // namespace durability::service
