// What SEDP says about a writer or a reader (RTPS 2.5, 8.5.4.4 and 9.6.3.2-3): payload <-> value.
// Pure.
#pragma once

#include "base/bytes.hpp"
#include "discovery/security_info.hpp"
#include "model/guid.hpp"
#include "model/locator.hpp"
#include "model/qos.hpp"
#include "model/rtps_time.hpp"
#include "wire/decode_error.hpp"
#include "wire/qos_parameters.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability::discovery {

struct EndpointData {
    Guid guid;
    Guid participant;
    std::string topic;
    std::string type;
    EndpointQos qos;
    std::vector<Locator> unicast;  // empty, like multicast: the participant's default locators
    std::vector<Locator> multicast;
    bool expects_inline_qos{false};
    // Fast DDS: the identity that outlives a restart (0x8002), and a reader that never acknowledges
    // (0x8005). Read from that vendor only: others use these ids for other things (fact sheet 2.5).
    std::optional<Guid> persistence_guid;
    bool disable_positive_acks{false};
    ProtocolVersion version;
    VendorId vendor;
    // Policies that count as not set, because their values mean nothing: ids of parameters.
    std::vector<std::uint16_t> ignored_policies;
    // Of an endpoint of ours: what is announced. Of a remote one, whose masks are not believed, it
    // only tells whether the announcement came on a secure SEDP topic.
    SecurityInfo security_info{};
    // A Cyclone DDS writer whose deletion disposes its instances (0x8003; true when absent).
    bool autodispose{false};
    // The source timestamp of its first announcement, which is not in the payload. Cyclone DDS and
    // Fast DDS send the time of the endpoint's creation, also when they repeat it. Invalid for
    // other vendors.
    Timestamp created{invalid_timestamp};
    friend bool operator==(const EndpointData&, const EndpointData&) = default;

    [[nodiscard]] bool is_writer() const { return guid.entity.is_writer(); }
    [[nodiscard]] bool is_reader() const { return guid.entity.is_reader(); }
    [[nodiscard]] bool is_keyed() const { return guid.entity.is_keyed(); }
};

// An endpoint that is not known, as its announcement cannot be used or there is no room for it:
// what could be read of it.
struct UnusableEndpoint {
    wire::DecodeError error{};
    std::uint16_t parameter{0};  // the one that cannot be used; 0: the list as a whole;
                                 // with over_limit: there is no room
    Guid guid{};
    std::string topic{};
    // Both are set only if DDS Security denies the endpoint.
    std::string reason{};
    std::string cure{};
    friend bool operator==(const UnusableEndpoint&, const UnusableEndpoint&) = default;
};

// `payload` begins with the encapsulation header; `sender` is the vendor of the participant. The
// defaults of the standard for writers and readers are filled in by the entity kind of the GUID.
// Endpoint GUID, topic and type name are required; a participant GUID must have the same prefix.
// Errors as for decode_participant(). A policy that does not decide who matches whom counts as not
// set when its value means nothing.
[[nodiscard]] tl::expected<EndpointData, UnusableEndpoint> decode_endpoint(
    ByteView payload, const wire::StringLimits& limits, VendorId sender);

// PL_CDR_LE with encapsulation header. DURABILITY, RELIABILITY, OWNERSHIP and DATA_REPRESENTATION
// are always explicit (fact sheet 2.4). Type information must be there only if look-ups of that
// type are answered: Cyclone DDS asks for it, and does not match until it has it (3.3).
[[nodiscard]] Buffer encode_endpoint(const EndpointData& data);

// The key of a dispose: a parameter list with PID_ENDPOINT_GUID (fact sheet 1.5).
[[nodiscard]] Buffer encode_endpoint_key(const Guid& endpoint);

}  // namespace durability::discovery
