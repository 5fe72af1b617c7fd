// What the page of `durabilityctl web` is told, as JSON. Words are made here, the page lays them
// out. Text from the network was made safe by printable(). Pure.
#pragma once

#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/web/attendance.hpp"

#include "base/time.hpp"
#include "control/protocol.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

// The daemon, as it was seen last.
struct Seen {
    ServiceStatus status;
    Overview overview;
    std::vector<control::EventText> events;
    Attendance attendance;
    WallTime at;          // when it answered last
    WallTime asked;       // when it was asked last
    std::string trouble;  // why it does not answer now; empty: it does
};

struct TopicId {
    std::uint32_t domain{0};
    std::string topic;  // as it is on the network
};
// "0/rt/map", percent-encoded as in an address.
[[nodiscard]] std::string path_of(const TopicId& id);
[[nodiscard]] std::optional<TopicId> parse_topic_path(std::string_view path);
[[nodiscard]] std::optional<std::string> percent_decoded(std::string_view text);

[[nodiscard]] std::string overview_json(const Seen& seen);
[[nodiscard]] std::string topic_json(const Seen& seen, const TopicId& id);

}  // namespace durability::ctl
