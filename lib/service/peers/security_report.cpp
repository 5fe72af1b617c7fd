#include "service/peers/security_report.hpp"

#include "security/security.hpp"

#include "base/text.hpp"
#include "discovery/peer_facts.hpp"

#include <fmt/format.h>

#include <set>
#include <utility>

namespace durability::service {
namespace {

// "Cyclone DDS, talker, at 10.0.0.7:7410"; nothing of it is proven.
std::string describe_peer(const discovery::Spdp& spdp, const GuidPrefix& prefix) {
    const discovery::RemoteParticipant* remote = spdp.find(prefix);
    if (remote == nullptr) return "unknown";
    const std::string program = discovery::program_of(remote->data);
    return fmt::format("{}{}{}, at {}",
                       discovery::vendor_name(remote->data.vendor),
                       program.empty() ? "" : ", ",
                       printable(program),
                       to_string(remote->metatraffic->locators.front()));
}

// Both participants notice most things. One of them reports each.
bool is_reported_by(Side side, const security::Notice& notice, const GuidPrefix& own) {
    using Kind = security::Notice::Kind;
    if (notice.kind == Kind::message_rejected || notice.kind == Kind::message_excused ||
        notice.name == "limits.replay_window" || notice.subject.prefix == own)
        return true;
    const bool is_about_reader =
        notice.kind == Kind::access_denied && notice.subject.entity.is_reader();
    return side == (is_about_reader ? Side::replay : Side::ingest);
}

}  // namespace

void report_security(Context& context,
                     const participant::Participant& participant,
                     const security::Notice& notice,
                     Side side,
                     Now now) {
    using Kind = security::Notice::Kind;
    if (!is_reported_by(side, notice, participant.prefix())) return;
    const std::string peer = to_string(notice.subject.prefix);
    const auto report = [&](EventKind kind, EventFields fields, std::string_view subject) {
        fields.emplace_back("reason", notice.refusal.reason);
        fields.emplace_back("cure", notice.refusal.cure);
        context.report(context.domain_event(kind, std::move(fields)), subject, now);
    };
    const auto peer_fields = [&] {
        return EventFields{{"participant", peer},
                           {"peer", describe_peer(participant.spdp(), notice.subject.prefix)}};
    };
    const std::string domain = std::to_string(context.domain);
    switch (notice.kind) {
        case Kind::unavailable:
            return report(EventKind::SecurityUnavailable, {}, domain);
        case Kind::available:
            return context.report(
                context.domain_event(EventKind::SecurityAvailable, {}), domain, now);
        case Kind::expiring:
            return report(EventKind::CredentialsExpiring, {}, domain + notice.name);
        case Kind::authentication_failed:
            return report(EventKind::AuthenticationFailed, peer_fields(), peer);
        case Kind::message_rejected:
            return report(EventKind::MessageRejected, peer_fields(), peer);
        case Kind::message_excused:
            return context.events.count(EventKind::MessageRejected);
        case Kind::access_denied:
            return report(EventKind::AccessDenied,
                          {{"topic", notice.name},
                           {notice.subject.entity.is_writer() ? "writer" : "reader",
                            to_string(notice.subject)}},
                          notice.name + peer);
        case Kind::limit_reached:
            return context.report(context.domain_event(EventKind::ResourceLimit,
                                                       {{"limit", notice.name},
                                                        {"refused", to_string(notice.subject)}}),
                                  notice.name,
                                  now);
    }
}

std::vector<std::string> security_remarks(const participant::Participant& participant) {
    const security::Security& security = *participant.security();
    if (const auto& refusal = security.unavailable()) {
        return {fmt::format(
            "the daemon is silent in this domain: {}; {}", refusal->reason, refusal->cure)};
    }
    std::vector<std::string> remarks;
    if (const auto& outdated = security.validity().outdated_revocations())
        remarks.push_back(fmt::format("{}; {}", outdated->reason, outdated->cure));
    for (const auto& [prefix, refusal] : security.peers().refused()) {
        remarks.push_back(fmt::format("the participant {} ({}) is not authenticated: {}; {}",
                                      to_string(prefix),
                                      describe_peer(participant.spdp(), prefix),
                                      refusal.reason,
                                      refusal.cure));
    }
    std::set<VendorId> vendors;
    for (const auto& [prefix, remote] : participant.spdp().participants()) {
        if (remote.admission == discovery::Admission::authenticated)
            vendors.insert(remote.data.vendor);
    }
    if (vendors.contains(vendor::eclipse) && vendors.contains(vendor::eprosima)) {
        remarks.emplace_back(
            "Cyclone DDS and Fast DDS often fail to authenticate each other, so a reader of one "
            "may "
            "get nothing from a live writer of the other; use one of them in a secured domain");
    }
    return remarks;
}

}  // namespace durability::service
