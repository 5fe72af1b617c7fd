#include "discovery/peer_facts.hpp"

#include "base/crc32c.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::discovery {

PeerFacts peer_facts(VendorId vendor) {
    PeerFacts facts;
    if (vendor == vendor::eclipse) {
        facts.shares_position = true;        // ddsi_entity_match.c, q_receive.c; seen on the wire
        facts.drops_unregistered = true;     // of TRANSIENT_LOCAL writers; seen on the wire
        facts.ignores_coherent_sets = true;  // ddsi_plist.c reads the parameter, nobody uses it
        facts.announces_depth = facts.is_heard_at_match = true;
        facts.needs_single_locator = true;  // ddsi_proxy_endpoint.c, q_xmsg.c; seen with 0.10.2
    }
    if (vendor == vendor::eprosima) {
        facts.dispose_form = DisposeForm::key_hash_only;
        facts.drops_unregistered = true;  // seen on the wire, 2.9.1
        facts.ignores_coherent_sets = true;
        facts.evicts_by_timestamp = facts.drops_unknown_disposes = facts.is_heard_at_match = true;
    }
    if (vendor == vendor::eclipse || vendor == vendor::eprosima || vendor == vendor::own)
        facts.dates_endpoints = facts.announces_first_held = facts.takes_repeats = true;
    if (vendor == vendor::own) facts.names_one_address = true;
    if (vendor == vendor::opendds) {
        facts.ignores_coherent_sets = true;  // not over RTPS
        facts.takes_repeats = facts.has_placeholder_locator = facts.numbers_requests = true;
    }
    if (vendor == vendor::dust_dds || vendor == vendor::rust_dds) facts.announces_first_held = true;
    return facts;
}

SequenceNumber first_held(VendorId vendor, SequenceRange announced) {
    return peer_facts(vendor).announces_first_held ? announced.first
                                                   : std::max(announced.first, announced.last);
}

std::optional<DurabilityServiceQos> requested_retention(VendorId vendor,
                                                        const EndpointQos& offered) {
    DurabilityServiceQos service = offered.durability_service.value_or(DurabilityServiceQos{});
    if (offered.durability != DurabilityKind::transient_local || vendor == vendor::eclipse ||
        service.history != History{} || offered.history == History{})
        return offered.durability_service;
    // At a resource limit that it does not announce, a KEEP_ALL writer drops its oldest sample. A
    // KEEP_ALL contract would reject the newest. This is the default limit of Fast DDS.
    constexpr History longest{HistoryKind::keep_last, depth_of_keep_all};
    service.history = offered.history.kind == HistoryKind::keep_all ? longest : offered.history;
    return service;
}

bool stores_position(const EndpointData& reader) {
    return reader.vendor == vendor::eprosima && reader.qos.durability >= DurabilityKind::transient;
}

bool is_fastdds_3(const ParticipantData& participant) {
    return participant.vendor == vendor::eprosima && participant.major_release >= 3;
}

VendorId vendor_of(const GuidPrefix& participant) {
    return {static_cast<std::uint16_t>(participant.octets[0] << 8U | participant.octets[1])};
}

bool is_fastdds(const GuidPrefix& participant) {
    return vendor_of(participant) == vendor::eprosima;
}

GuidPrefix process_of(const ParticipantData& participant) {
    GuidPrefix process = participant.guid.prefix;
    if (!peer_facts(participant.vendor).shares_position) return process;
    auto at = std::ranges::find_if(participant.default_unicast, &Locator::is_udp_v4);
    if (at == participant.default_unicast.end())
        at = std::ranges::find_if(participant.default_unicast, &Locator::is_udp_v6);
    if (at == participant.default_unicast.end()) return process;
    // Four octets of the prefix, the address, the port. A secured prefix begins with a hash of the
    // certificate's subject, so the process id takes the place of these four.
    if (const std::uint32_t id = process_id_of(participant); participant.is_secured && id != 0) {
        for (std::size_t i = 0; i < 4; ++i)
            process.octets[i] = static_cast<std::uint8_t>(id >> (8 * i));
    }
    std::copy(at->address.begin() + 12, at->address.end(), process.octets.begin() + 4);
    if (at->is_udp_v6()) {
        const std::uint32_t digest = crc32c(at->address);
        for (std::size_t i = 0; i < 4; ++i)
            process.octets[4 + i] = static_cast<std::uint8_t>(digest >> (8 * i));
    }
    process.octets[8] = static_cast<std::uint8_t>(at->port >> 8U);
    process.octets[9] = static_cast<std::uint8_t>(at->port);
    process.octets[10] = process.octets[11] = 0;
    return process;
}

std::vector<std::uint32_t> possible_process_ids(const ParticipantData& participant) {
    if (const std::uint32_t id = process_id_of(participant); id != 0) return {id};
    std::vector<std::uint32_t> ids;
    const GuidPrefix& prefix = participant.guid.prefix;
    if (participant.vendor != vendor::eprosima || !is_fastdds(prefix)) return ids;
    constexpr std::uint32_t greatest_of_linux = 1U << 22U;
    const std::uint32_t low = prefix.octets[4] | std::uint32_t{prefix.octets[5]} << 8U;
    for (std::uint32_t id = low; id <= greatest_of_linux; id += 1U << 16U) {
        if (id != 0) ids.push_back(id);
    }
    return ids;
}

Duration time_to_meet(VendorId there, VendorId starts, bool is_between_hosts) {
    using std::chrono::milliseconds;
    // Its answer comes a little later, and again after a second.
    if (there == vendor::eclipse && !is_between_hosts)
        return milliseconds{starts == vendor::eclipse ? 300 : 1'300};
    // Fast DDS announces itself every three seconds. The periods of other vendors are longer.
    const bool is_known = there == vendor::eclipse || there == vendor::eprosima;
    return milliseconds{is_known ? 3'300 : 15'000};
}

bool may_await_periodic_heartbeat(VendorId reader, VendorId writer) {
    return reader == vendor::eclipse && writer == vendor::eprosima;
}

std::string vendor_name(VendorId vendor) {
    if (vendor == vendor::eclipse) return "Cyclone DDS";
    if (vendor == vendor::eprosima) return "Fast DDS";
    if (vendor == vendor::rti) return "RTI Connext";
    if (vendor == vendor::opendds) return "OpenDDS";
    if (vendor == vendor::own) return "durabilityd";
    return fmt::format("vendor 0x{:04x}", vendor.value);
}

bool forgets_acknowledged(VendorId vendor, DurabilityKind offered) {
    // It treats TRANSIENT and PERSISTENT as VOLATILE (handle_as_transient_local). To the first
    // ACKNACK of a reader it answers with all that it still has (handle_AckNack; seen on the wire).
    return vendor == vendor::eclipse && offered != DurabilityKind::transient_local;
}

bool understands_operations(VendorId reader, VendorId writer) {
    // Fast DDS sends a key hash alone, which others understand for short keys only, and takes the
    // key payload of others for another instance. Both seen on the wire.
    const bool sends_key = writer == vendor::eclipse || writer == vendor::opendds;
    return reader == writer || (reader != vendor::eprosima && sends_key);
}

bool reader_pulls_history(VendorId vendor, DurabilityKind requested) {
    // Fast DDS asks for everything a HEARTBEAT names, VOLATILE readers too.
    if (vendor == vendor::eprosima) return true;
    // Cyclone DDS asks for history only when the kind is exactly TRANSIENT_LOCAL.
    if (vendor == vendor::eclipse) return requested == DurabilityKind::transient_local;
    return requested != DurabilityKind::volatile_;
}

}  // namespace durability::discovery
