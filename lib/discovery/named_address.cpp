#include "discovery/named_address.hpp"

#include "discovery/locator_choice.hpp"
#include "discovery/parameter_walk.hpp"
#include "wire/locator.hpp"
#include "wire/message_reader.hpp"

#include <algorithm>
#include <vector>

namespace durability::discovery {
namespace {

bool is_own_address(std::uint16_t parameter) {
    return parameter == wire::pid::metatraffic_unicast_locator ||
           parameter == wire::pid::default_unicast_locator;
}

}  // namespace

void name_only(Buffer& announcement, IpAddress address) {
    constexpr std::ptrdiff_t id_and_length = 4;
    std::vector<std::ptrdiff_t> others;   // where their parameters begin
    std::vector<std::ptrdiff_t> removed;  // likewise; at first those of the other family
    bool has_family = false;
    bool is_named = false;
    const auto look_at = [&](const wire::Parameter& parameter, std::endian order) -> Complaint {
        if (!is_own_address(parameter.id)) return std::nullopt;
        const auto locator = wire::decode_locator(parameter.value, order);
        if (!locator) return locator.error();
        const std::ptrdiff_t at = parameter.value.data() - announcement.data() - id_and_length;
        if (locator->ip().family() != address.family()) {
            removed.push_back(at);
            return std::nullopt;
        }
        has_family = true;
        // Cyclone DDS prefers ::1, but cannot send there from a link-local address.
        if (is_loopback(*locator) && !address.is_link_local()) return std::nullopt;
        if (locator->ip().matches(address)) {
            is_named = true;
        } else {
            others.push_back(at);
        }
        return std::nullopt;
    };
    wire::MessageReader reader(announcement);
    while (const auto submessage = reader.next()) {
        if (!*submessage) break;
        const auto* data = std::get_if<wire::Data>(&**submessage);
        if (data != nullptr) std::ignore = walk_parameters(data->payload, look_at);
    }
    if (!has_family) return;
    if (is_named) removed.insert(removed.end(), others.begin(), others.end());
    // PID_PAD: whoever reads the list skips it.
    for (const std::ptrdiff_t at : removed)
        std::fill_n(announcement.begin() + at, 2, std::uint8_t{wire::pid::pad});
}

}  // namespace durability::discovery
