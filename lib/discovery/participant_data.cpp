#include "discovery/participant_data.hpp"

#include "base/strings.hpp"
#include "discovery/locator_choice.hpp"
#include "discovery/parameter_walk.hpp"
#include "discovery/peer_facts.hpp"
#include "wire/parameter_id.hpp"
#include "wire/security_message.hpp"

#include <array>
#include <utility>

namespace durability::discovery {
namespace {

namespace pid = wire::pid;

// One SPDP payload on its way into a value.
bool names_program(std::string_view property) {
    return property == "__ProcessName";
}

bool names_host(std::string_view property) {
    return property == "__Hostname" || property == "fastdds.physical_data.host";
}

bool names_process_id(std::string_view property) {
    return property == "__Pid" || property == "fastdds.physical_data.process";
}

constexpr std::string_view server_role_property = "PARTICIPANT_TYPE";
constexpr std::array<std::pair<std::string_view, ServerRole>, 4> server_roles{
    {{"CLIENT", ServerRole::client},
     {"SUPER_CLIENT", ServerRole::super_client},
     {"SERVER", ServerRole::server},
     {"BACKUP", ServerRole::server}}};

ServerRole server_role_named(std::string_view name) {
    for (const auto& [text, role] : server_roles) {
        if (text == name) return role;
    }
    return ServerRole::none;
}

Properties properties_to_send(const ParticipantData& data) {
    Properties properties = data.properties;
    for (const auto& [text, role] : server_roles) {
        if (role != data.server_role) continue;
        properties.emplace_back(server_role_property, text);
        break;
    }
    return properties;
}

class ParticipantDecoder {
  public:
    ParticipantDecoder(const wire::StringLimits& limits, VendorId sender) : limits_(limits) {
        data_.vendor = sender;
        // Nobody leaves the set out; whoever announces itself has at least the endpoints of SPDP
        // and SEDP.
        data_.builtin_endpoints = 0x3fU;
    }

    Complaint take(const wire::Parameter& parameter, std::endian order) {
        switch (pid::without_flag(parameter.id)) {
            case pid::metatraffic_unicast_locator:
                return append_locator(parameter.value, order, data_.metatraffic_unicast);
            case pid::metatraffic_multicast_locator:
                return append_locator(parameter.value, order, data_.metatraffic_multicast);
            case pid::default_unicast_locator:
                return append_locator(parameter.value, order, data_.default_unicast);
            case pid::default_multicast_locator:
                return append_locator(parameter.value, order, data_.default_multicast);
            case pid::identity_token:
                data_.is_secured = true;
                return std::nullopt;
            case pid::participant_security_info: {
                ByteReader in(parameter.value, order);
                data_.security_info = {in.u32(), in.u32()};
                return std::nullopt;
            }
            case pid::vendor_product_version:
                if (!parameter.value.empty()) data_.major_release = parameter.value[0];
                return std::nullopt;
            case pid::property_list:
                take_properties(parameter.value, order);
                return std::nullopt;
            default:
                break;
        }
        const std::optional<Complaint> taken = take_single(parameter, order);
        if (!taken) return unknown_parameter(parameter.id);
        if (*taken) return *taken;
        if (!seen_.mark(pid::without_flag(parameter.id)))
            return wire::DecodeError::duplicate_parameter;
        return std::nullopt;
    }

    wire::Decoded<ParticipantData> finish() {
        // Like Fast DDS, we accept the key hash in place of the GUID (fact sheet 1.2).
        if (!seen_.contains(pid::participant_guid)) data_.guid = key_hash_;
        if (data_.guid.entity != entity::participant || data_.guid.prefix == unknown_prefix) {
            return wire::decode_failure(wire::DecodeError::bad_parameter);
        }
        const bool has_placeholder = peer_facts(data_.vendor).has_placeholder_locator &&
                                     keeps_to_loopback(data_.default_unicast) &&
                                     !data_.metatraffic_unicast.empty();
        if (has_placeholder) data_.default_unicast = data_.metatraffic_unicast;
        return std::move(data_);
    }

  private:
    // Nothing: not a parameter we know.
    std::optional<Complaint> take_single(const wire::Parameter& parameter, std::endian order) {
        const ByteView value = parameter.value;
        switch (pid::without_flag(parameter.id)) {
            case pid::participant_guid:
                return assign(wire::decode_guid(value), data_.guid);
            case pid::key_hash:
                return assign(wire::decode_guid(value), key_hash_);
            case pid::protocol_version:
                return assign(wire::decode_protocol_version(value), data_.version);
            case pid::vendor_id:
                return assign(wire::decode_vendor(value), data_.vendor);
            case pid::builtin_endpoint_set:
                return assign(wire::decode_u32(value, order), data_.builtin_endpoints);
            case pid::participant_lease_duration:
                return assign(wire::decode_duration(value, order), data_.lease);
            case pid::domain_id:
                return assign(wire::decode_u32(value, order), data_.domain_id.emplace());
            case pid::without_flag(pid::domain_tag):
                return assign(wire::decode_string(value, order, limits_.string_length),
                              data_.domain_tag);
            case pid::entity_name:
                return take_name(value, order);
            default:
                return std::nullopt;
        }
    }

    // For people only: a long one hides no participant.
    Complaint take_name(ByteView value, std::endian order) {
        auto text = wire::decode_string(value, order, limits_.string_length);
        if (!text && text.error() == wire::DecodeError::over_limit) return std::nullopt;
        return assign(std::move(text), data_.entity_name);
    }

    void take_properties(ByteView value, std::endian order) {
        auto list = wire::decode_property_list(value, order, limits_);
        if (!list) return;
        for (auto& property : *list) {
            if (property.first == server_role_property)
                data_.server_role = server_role_named(property.second);
            if (!property.first.starts_with(own_property_prefix) &&
                !names_program(property.first) && !names_host(property.first) &&
                !names_process_id(property.first))
                continue;
            if (data_.properties.size() >= max_own_properties) return;
            data_.properties.push_back(std::move(property));
        }
    }

    const wire::StringLimits& limits_;
    ParticipantData data_;
    Guid key_hash_;
    SeenParameters seen_;
};

void append_locators(wire::ParameterListBuilder& list,
                     std::uint16_t id,
                     const std::vector<Locator>& locators) {
    for (const Locator& locator : locators)
        list.locator(id, locator);
}

}  // namespace

std::string program_of(const ParticipantData& participant) {
    for (const auto& [name, value] : participant.properties) {
        if (names_program(name)) return value;
    }
    // Fast DDS names its participants so where nobody gives another name; ROS 2 by a folder.
    const std::string& name = participant.entity_name;
    return name == "RTPSParticipant" || name.starts_with('/') ? std::string() : name;
}

// Fast DDS has a number behind the name.
std::string host_of(const ParticipantData& participant) {
    for (const auto& [name, value] : participant.properties) {
        if (names_host(name)) return value.substr(0, value.find(':'));
    }
    return {};
}

std::uint32_t process_id_of(const ParticipantData& participant) {
    std::uint32_t id = 0;
    for (const auto& [name, value] : participant.properties) {
        if (names_process_id(name)) id = parse_integer<std::uint32_t>(value).value_or(id);
    }
    return id;
}

wire::Decoded<ParticipantData> decode_participant(ByteView payload,
                                                  const wire::StringLimits& limits,
                                                  VendorId sender) {
    ParticipantDecoder decoder(limits, sender);
    const Complaint complaint =
        walk_parameters(payload, [&](const wire::Parameter& parameter, std::endian order) {
            return decoder.take(parameter, order);
        });
    if (complaint) return wire::decode_failure(*complaint);
    return decoder.finish();
}

Buffer encode_participant(const ParticipantData& data) {
    Buffer out;
    begin_announcement(out, data.version, data.vendor);
    wire::ParameterListBuilder list(out);
    list.guid(pid::participant_guid, data.guid);
    list.duration(pid::participant_lease_duration, data.lease);
    list.u32(pid::builtin_endpoint_set, data.builtin_endpoints);
    if (data.domain_id) list.u32(pid::domain_id, *data.domain_id);
    if (!data.domain_tag.empty()) list.string(pid::domain_tag, data.domain_tag);
    append_locators(list, pid::metatraffic_unicast_locator, data.metatraffic_unicast);
    append_locators(list, pid::metatraffic_multicast_locator, data.metatraffic_multicast);
    append_locators(list, pid::default_unicast_locator, data.default_unicast);
    append_locators(list, pid::default_multicast_locator, data.default_multicast);
    if (data.major_release != 0) {
        list.octets(pid::vendor_product_version,
                    std::array<std::uint8_t, 4>{data.major_release, 0, 0, 0});
    }
    if (data.is_secured) {
        list.octets(pid::identity_token, wire::encode_token({std::string(identity_token_class)}));
        list.octets(pid::permissions_token,
                    wire::encode_token({std::string(permissions_token_class)}));
    }
    if (data.security_info != SecurityInfo{})
        list.octets(pid::participant_security_info, data.security_info.encoded());
    if (!data.entity_name.empty()) list.string(pid::entity_name, data.entity_name);
    if (const Properties properties = properties_to_send(data); !properties.empty())
        list.properties(pid::property_list, properties);
    list.finish();
    return out;
}

Buffer encode_participant_key(const Guid& participant) {
    return encode_key_payload(participant, pid::participant_guid);
}

}  // namespace durability::discovery
