// What an application says about itself in USER_DATA; see durabilityd-client(7). Pure.
#pragma once

#include "discovery/endpoint_data.hpp"

#include <algorithm>
#include <string_view>

namespace durability::discovery {

[[nodiscard]] inline bool has_mark(const EndpointData& endpoint, std::string_view mark) {
    const Buffer& data = endpoint.qos.user_data;
    return std::search(data.begin(), data.end(), mark.begin(), mark.end()) != data.end();
}

// The writer waits for the durability service and not for its readers, so it may exit before it
// has discovered them.
[[nodiscard]] inline bool relies_on_service(const EndpointData& writer) {
    return has_mark(writer, "durabilityd=relies;");
}

// The reader's application keeps the value with the latest timestamp, so a resend cannot harm it.
[[nodiscard]] inline bool ignores_older_values(const EndpointData& reader) {
    return has_mark(reader, "durabilityd=orders;");
}

// The number of the endpoint's latest question to the daemon. 0: it will ask later.
[[nodiscard]] std::optional<std::uint64_t> question_of(const EndpointData& endpoint);
// Whether the writer says with that question that all its matched readers have all its samples.
[[nodiscard]] bool is_acknowledged(const EndpointData& writer);

// These readers have acknowledged all that the writer wrote in that period, by its own clock.
struct DeliveryReport {
    WallTime from{};
    WallTime until{};
    std::vector<Guid> readers{};
};
[[nodiscard]] DeliveryReport delivery_report_of(const EndpointData& writer);

}  // namespace durability::discovery
