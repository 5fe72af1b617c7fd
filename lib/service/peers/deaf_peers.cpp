#include "service/peers/deaf_peers.hpp"

#include "base/text.hpp"
#include "discovery/peer_facts.hpp"

#include <fmt/format.h>

namespace durability::service {
namespace {

constexpr std::size_t most_deaf_remarks = 16;

bool has_endpoint_discovery(const discovery::ParticipantData& data) {
    using namespace discovery::builtin_endpoint;
    return (data.builtin_endpoints & (publications_writer | subscriptions_writer |
                                      publications_reader | subscriptions_reader)) != 0;
}

std::string_view likely_causes(const discovery::ParticipantData& data) {
    if (!has_endpoint_discovery(data))
        return "turn off its static endpoint discovery, which the daemon does not support";
    if (data.vendor == vendor::eprosima)
        return "check it for FILTER_DIFFERENT_HOST or another ignoreParticipantFlags filter, for "
               "static endpoint discovery, and for a firewall";
    return "check it for a filter on participants, for static discovery, and for a firewall";
}

}  // namespace

// The client of a discovery server tells its endpoints to the server. A secured participant that is
// not admitted has reports of its own.
bool DeafPeers::is_deaf(const discovery::RemoteParticipant& remote) const {
    const GuidPrefix& prefix = remote.data.guid.prefix;
    return remote.confirmed && !remote.is_client() &&
           remote.data.server_role == discovery::ServerRole::none &&
           remote.admission != discovery::Admission::pending &&
           (!remote.data.is_secured || remote.admission != discovery::Admission::unauthenticated) &&
           (!has_endpoint_discovery(remote.data) || !ingest_.sedp().is_heard(prefix));
}

void DeafPeers::tick(Now now) {
    if (now.mono < next_check_) return;
    next_check_ = after(now.mono, std::chrono::seconds{1});
    std::map<GuidPrefix, std::string> before = std::exchange(remarks_, {});
    for (const auto& [prefix, remote] : ingest_.spdp().participants()) {
        // One that has crashed is silent too, but has stopped announcing itself.
        if (remote.heard < after(remote.found, timeout) || !is_deaf(remote)) continue;
        if (auto known = before.extract(prefix)) {
            remarks_.insert(std::move(known));
            continue;
        }
        const std::string program = program_of(remote.data);
        const std::string vendor = discovery::vendor_name(remote.data.vendor);
        const std::string address = remote.metatraffic->locators.empty()
                                        ? std::string("an unknown address")
                                        : to_string(remote.metatraffic->locators.front());
        const std::string_view cure = likely_causes(remote.data);
        remarks_[prefix] = fmt::format(
            "the participant {} ({}{}{}) at {} ignores the daemon, so its writers and readers are "
            "not known; {}",
            to_string(prefix),
            vendor,
            program.empty() ? "" : ", ",
            printable(program),
            address,
            cure);
        context_.report(context_.domain_event(EventKind::IgnoredByPeer,
                                              {{"participant", to_string(prefix)},
                                               {"vendor", vendor},
                                               {"name", program},
                                               {"address", address},
                                               {"cure", std::string(cure)}}),
                        to_string(prefix),
                        now);
    }
}

std::vector<std::string> DeafPeers::remarks() const {
    std::vector<std::string> sentences;
    for (const auto& [prefix, sentence] : remarks_) {
        if (sentences.size() < most_deaf_remarks && ingest_.spdp().find(prefix) != nullptr)
            sentences.push_back(sentence);
    }
    return sentences;
}

}  // namespace durability::service
