#include "model/guid.hpp"

#include <fmt/format.h>

namespace durability {

std::array<std::uint8_t, 16> to_octets(const Guid& guid) {
    std::array<std::uint8_t, 16> octets{};
    std::memcpy(octets.data(), guid.prefix.octets.data(), guid.prefix.octets.size());
    for (std::size_t i = 0; i < 4; ++i) {
        octets[12 + i] = static_cast<std::uint8_t>(guid.entity.value >> (24 - 8 * i));
    }
    return octets;
}

Guid guid_from_octets(const std::array<std::uint8_t, 16>& octets) {
    Guid guid;
    std::memcpy(guid.prefix.octets.data(), octets.data(), guid.prefix.octets.size());
    for (std::size_t i = 12; i < 16; ++i)
        guid.entity.value = (guid.entity.value << 8U) | octets[i];
    return guid;
}

std::string to_string(const GuidPrefix& prefix) {
    return to_hex(prefix.octets);
}

std::string to_string(const EntityId& id) {
    return fmt::format("{:08x}", id.value);
}

std::string to_string(const Guid& guid) {
    return fmt::format("{}:{:08x}", to_hex(guid.prefix.octets), guid.entity.value);
}

std::optional<Guid> parse_guid(std::string_view text) {
    if (text.size() != 33 || text[24] != ':') return std::nullopt;
    const auto octets = parse_hex<16>(std::string(text).erase(24, 1));
    return octets ? std::optional(guid_from_octets(*octets)) : std::nullopt;
}

}  // namespace durability
