// What SPDP says about a participant (RTPS 2.5, 8.5.3.2 and 9.6.3.1): payload <-> value. Pure.
#pragma once

#include "base/bytes.hpp"
#include "discovery/security_info.hpp"
#include "model/guid.hpp"
#include "model/locator.hpp"
#include "model/rtps_time.hpp"
#include "wire/decode_error.hpp"
#include "wire/qos_parameters.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::discovery {

// Bits of PID_BUILTIN_ENDPOINT_SET (RTPS 2.5, 9.3.2.7).
namespace builtin_endpoint {
inline constexpr std::uint32_t participant_writer = 1U << 0U;
inline constexpr std::uint32_t participant_reader = 1U << 1U;
inline constexpr std::uint32_t publications_writer = 1U << 2U;
inline constexpr std::uint32_t publications_reader = 1U << 3U;
inline constexpr std::uint32_t subscriptions_writer = 1U << 4U;
inline constexpr std::uint32_t subscriptions_reader = 1U << 5U;
inline constexpr std::uint32_t participant_message_writer = 1U << 10U;
inline constexpr std::uint32_t participant_message_reader = 1U << 11U;
// XTypes 1.3, 7.6.3.3.1.
inline constexpr std::uint32_t type_request_writer = 1U << 12U;
inline constexpr std::uint32_t type_request_reader = 1U << 13U;
inline constexpr std::uint32_t type_reply_writer = 1U << 14U;
inline constexpr std::uint32_t type_reply_reader = 1U << 15U;
inline constexpr std::uint32_t type_lookup =
    type_request_writer | type_request_reader | type_reply_writer | type_reply_reader;
// DDS Security 1.1, 7.4.1.4. The bit of each reader follows that of its writer.
inline constexpr std::uint32_t secure_publications_writer = 1U << 16U;
inline constexpr std::uint32_t secure_subscriptions_writer = 1U << 18U;
inline constexpr std::uint32_t secure_liveliness_writer = 1U << 20U;
inline constexpr std::uint32_t secure_participant_writer = 1U << 26U;
inline constexpr std::uint32_t security = 0x0fff0000U;
// The endpoints of SPDP and SEDP.
inline constexpr std::uint32_t discovery = 0x0000003fU;
// What this implementation has.
inline constexpr std::uint32_t own =
    discovery | participant_message_writer | participant_message_reader | type_lookup;
}  // namespace builtin_endpoint

// What a participant says of itself in pairs of name and value (PID_PROPERTY_LIST, 9.6.3.1).
using Properties = std::vector<std::pair<std::string, std::string>>;
// Of others' properties only those are kept that other daemons give, and those that say whose a
// participant is.
inline constexpr std::string_view own_property_prefix = "durabilityd.";
inline constexpr std::string_view own_role_property = "durabilityd.role";
inline constexpr std::size_t max_own_properties = 16;

// The built-in plugins of DDS Security, as a secured participant announces them.
inline constexpr std::string_view identity_token_class = "DDS:Auth:PKI-DH:1.0";
inline constexpr std::string_view permissions_token_class = "DDS:Access:Permissions:1.0";

// The property PARTICIPANT_TYPE of Fast DDS.
enum class ServerRole : std::uint8_t {
    none,  // simple discovery
    client,
    super_client,  // a client that is told of all topics
    server
};

struct ParticipantData {
    Guid guid;  // the entity is always 000001c1
    ProtocolVersion version;
    VendorId vendor;
    std::uint8_t major_release{0};  // of the vendor's product; 0: not said, as by Fast DDS 2
    std::vector<Locator> metatraffic_unicast;
    std::vector<Locator> metatraffic_multicast;
    std::vector<Locator> default_unicast;
    std::vector<Locator> default_multicast;
    std::uint32_t builtin_endpoints{0};
    QosDuration lease{100, 0};               // the default of the standard
    std::optional<std::uint32_t> domain_id;  // Fast DDS 2.x never says
    std::string domain_tag;
    std::string entity_name;
    bool is_secured{false};  // it has an identity to prove (DDS Security)
    Properties properties;
    ServerRole server_role{ServerRole::none};
    SecurityInfo security_info{};  // all zero: not announced
    friend bool operator==(const ParticipantData&, const ParticipantData&) = default;
};

// The names of its program, or its own, and of its host; empty where it announces none.
[[nodiscard]] std::string program_of(const ParticipantData& participant);
[[nodiscard]] std::string host_of(const ParticipantData& participant);

// The process id that the participant announces, in its own PID namespace; 0: none.
[[nodiscard]] std::uint32_t process_id_of(const ParticipantData& participant);

// `payload` begins with the encapsulation header; PL_CDR in either byte order. `sender` is the
// vendor of the message header, used where the list names none. Locators of unknown kinds are left
// out, and so are properties of others and a property list that cannot be read: it is not what
// anybody is found by. Without a participant GUID, with a damaged list, a known parameter of wrong
// size, a known single parameter given twice or an unknown one that must be understood: an error.
[[nodiscard]] wire::Decoded<ParticipantData> decode_participant(ByteView payload,
                                                                const wire::StringLimits& limits,
                                                                VendorId sender);

// PL_CDR_LE with encapsulation header. Everything Cyclone DDS and Fast DDS insist on is present if
// `data` has it (fact sheet 1.2); no must-understand bit is set on anything but a domain tag, whose
// id the standard defines with it.
[[nodiscard]] Buffer encode_participant(const ParticipantData& data);

// The key of a dispose: a parameter list with PID_PARTICIPANT_GUID (fact sheet 1.5).
[[nodiscard]] Buffer encode_participant_key(const Guid& participant);

}  // namespace durability::discovery
