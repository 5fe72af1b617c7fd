#include "service/core/domain_options.hpp"

#include "model/rtps_time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

rtps::ReaderLimits reader_limits(const Limits& limits) {
    rtps::ReaderLimits result;
    result.fragments.sample_size = limits.sample_size;
    // The last quarter is for coherent sets.
    result.fragments.bytes = limits.buffers / 2;
    result.reorder_bytes = limits.buffers / 4;
    // The largest sample may come in fragments of 256 bytes.
    result.fragments.fragments_per_sample = static_cast<std::uint32_t>(std::max<std::uint64_t>(
        result.fragments.fragments_per_sample, limits.sample_size / 256 + 1));
    return result;
}

}  // namespace

wire::StringLimits string_limits(const Limits& limits) {
    wire::StringLimits result;
    result.partitions = limits.partitions_per_endpoint;
    return result;
}

participant::ParticipantOptions participant_options(const DomainOptions& domain,
                                                    Side side,
                                                    const Reserved& reserved,
                                                    discovery::Properties properties,
                                                    const AccessList& access) {
    const DomainOptions::SideOptions& own = domain.sides[side];
    const Limits& limits = domain.config.limits;
    participant::ParticipantOptions options;
    options.own.guid = {own.identity.prefix, entity::participant};
    options.own.vendor = vendor::own;
    options.own.metatraffic_unicast = own.metatraffic;
    options.own.default_unicast = own.user;
    options.own.builtin_endpoints = discovery::builtin_endpoint::own;
    options.own.lease = to_qos_duration(domain.config.network_lease);
    options.own.domain_id = domain.domain;
    options.own.domain_tag = access_of(domain.config, domain.domain).tag;
    // A client may tell from the name that this daemon answers questions: durabilityd-client(7).
    options.own.entity_name =
        fmt::format("durabilityd {} {} protocol=1", name(side), domain.host_name);
    options.own.properties = std::move(properties);
    options.spdp.announce_to = domain.announce_to;
    options.spdp.broadcasts = domain.broadcasts;
    options.spdp.has_ipv6 = domain.has_ipv6;
    options.spdp.access = &access;
    options.spdp.first_number = next(reserved.spdp_number);
    options.spdp.max_participants = limits.remote_participants;
    options.spdp.string_limits = string_limits(limits);
    options.sedp.first_number = next(reserved.sedp_number);
    options.sedp.max_writers = limits.remote_writers;
    options.sedp.max_readers = limits.remote_readers;
    options.sedp.string_limits = string_limits(limits);
    if (domain.config.compatibility.spdp_vendor == SpdpVendor::cyclonedds) {
        options.spdp_header_vendor = vendor::eclipse;
    }
    options.type_lookup.queries.max_pending = limits.type_lookups;
    options.reader_limits = reader_limits(limits);
    options.first_count = reserved.count + 1;
    options.has_discovery_servers = !domain.config.network.discovery_servers.empty();
    if (own.keys) {
        options.security = {domain.credentials,
                            *own.keys,
                            {limits.handshakes,
                             limits.replay_window,
                             limits.remote_participants,
                             limits.handshake_size}};
    }
    return options;
}

}  // namespace durability::service
