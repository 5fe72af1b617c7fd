#include "discovery/client_marks.hpp"

#include "base/strings.hpp"

#include <string>

namespace durability::discovery {

namespace {

// The comma-separated values of the entry `key`. Empty: the endpoint has no such entry.
std::vector<std::string> values_of(const EndpointData& endpoint, std::string_view key) {
    const Buffer& data = endpoint.qos.user_data;
    const auto entry = std::search(data.begin(), data.end(), key.begin(), key.end());
    const auto end = std::find(entry, data.end(), ';');
    std::vector<std::string> values;
    if (end == data.end()) return values;
    for (auto at = entry + std::ssize(key); at <= end;) {
        const auto comma = std::find(at, end, ',');
        values.emplace_back(at, comma);
        at = comma + 1;
    }
    return values;
}

std::optional<std::int64_t> decimal_of(const std::string& text) {
    const auto value = parse_integer<std::int64_t>(text);
    return value >= 0 ? value : std::nullopt;
}

}  // namespace

std::optional<std::uint64_t> question_of(const EndpointData& endpoint) {
    const std::vector<std::string> values = values_of(endpoint, "durabilityd.ask=");
    const auto number = values.size() == 1 ? decimal_of(values.front()) : std::nullopt;
    return number ? std::optional(static_cast<std::uint64_t>(*number)) : std::nullopt;
}

bool is_acknowledged(const EndpointData& writer) {
    return !values_of(writer, "durabilityd.acknowledged=").empty();
}

DeliveryReport delivery_report_of(const EndpointData& writer) {
    constexpr std::size_t prefix_digits = 24;
    std::vector<std::string> values = values_of(writer, "durabilityd.delivered=");
    if (values.size() < 3) return {};
    const auto from = decimal_of(values[0]);
    const auto until = decimal_of(values[1]);
    if (!from || !until) return {};
    DeliveryReport report{WallTime{Duration{*from}}, WallTime{Duration{*until}}, {}};
    for (std::string& text : std::span(values).subspan(2)) {
        if (text.size() <= prefix_digits) continue;
        if (const auto guid = parse_guid(text.insert(prefix_digits, 1, ':')))
            report.readers.push_back(*guid);
    }
    return report;
}

}  // namespace durability::discovery
