// The clients of discovery servers, as the service reports them from its discovery::ServerLink.
#include "participant/participant.hpp"

#include <utility>

namespace durability::participant {
namespace {

// For a client's goodbye to pass through the server, one retransmission included.
constexpr Duration goodbye_relay_time = std::chrono::milliseconds{500};

}  // namespace

void Participant::add_client(discovery::ParticipantData data,
                             discovery::ServerId id,
                             const Locator& server,
                             MonoTime unlisted_at,
                             MonoTime now) {
    spdp_.add_client(std::move(data), id, server, unlisted_at, now);
    collect_events();
    announcer_.refresh();
}

void Participant::remove_client(const GuidPrefix& prefix, discovery::LossReason reason) {
    spdp_.remove_client(prefix, reason);
    collect_events();
    announcer_.refresh();
}

bool Participant::is_client(const GuidPrefix& prefix) const {
    const discovery::RemoteParticipant* remote = spdp_.find(prefix);
    return remote != nullptr && remote->is_client();
}

void Participant::add_client_endpoint(discovery::EndpointData data) {
    if (!is_client(data.guid.prefix)) return;
    sedp_.add_relayed(std::move(data));
    collect_events();
    announcer_.refresh();
}

void Participant::refuse_client_endpoint(discovery::UnusableEndpoint endpoint) {
    if (!is_client(endpoint.guid.prefix)) return;
    sedp_.refuse_relayed(std::move(endpoint));
    collect_events();
}

void Participant::remove_exited_writer(const Guid& guid) {
    if (sedp_.find_writer(guid) == nullptr) return;
    sedp_.remove_relayed(guid);
    collect_events();
}

void Participant::remove_client_endpoint(const Guid& guid) {
    if (!is_client(guid.prefix)) return;
    sedp_.remove_relayed(guid);
    collect_events();
    announcer_.refresh();
}

// A client says goodbye to its server only, and its port closes before the server has passed that
// on. The closed port shows a crash once the server has had the time, and still answers.
bool Participant::may_have_exited(const Guid& writer, Probe& probe) {
    const discovery::RemoteParticipant* owner = spdp_.find(writer.prefix);
    if (owner == nullptr || !owner->is_client()) return false;
    const MonoTime asked = probe.again - probe.delay;
    probe.refused = std::min(probe.refused, asked);
    const MonoTime relayed = after(probe.refused, goodbye_relay_time);
    return asked < relayed || !owner->is_listed ||
           !announcer_.confirm(owner->sighting.servers, relayed);
}

}  // namespace durability::participant
