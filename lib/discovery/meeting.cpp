#include "discovery/meeting.hpp"

#include "discovery/peer_facts.hpp"

#include <utility>

namespace durability::discovery {

// A participant answers a new one at once, but a new Fast DDS participant may not be listening yet.
bool match_at_once(const Spdp& spdp,
                   const EndpointData& writer,
                   const GuidPrefix& reader,
                   MonoTime time) {
    const RemoteParticipant* older = spdp.find(writer.guid.prefix);
    const RemoteParticipant* newer = spdp.find(reader);
    if (older == nullptr || newer == nullptr || older->is_client()) return false;
    if (may_await_periodic_heartbeat(newer->data.vendor, older->data.vendor)) return false;
    if (newer->found < older->found) std::swap(older, newer);
    const bool is_prompt = newer->greetings == 0 && newer->data.vendor == vendor::eclipse;
    return (is_prompt && !relies_on_service(writer)) ||
           time >= after(newer->found, time_to_meet(older->data.vendor, newer->data.vendor, false));
}

}  // namespace durability::discovery
