// Which topics the operands of --topic select. Pure.
#pragma once

#include "durability/error.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

enum class Chosen : std::uint8_t {
    no,
    by_default,  // there is no --topic, or a pattern matches
    by_name
};

// One answer for each of `topics`, which are DDS names. Error: not_found, for an operand that
// selects nothing in `place` ("the file").
[[nodiscard]] Result<std::vector<Chosen>> choose_topics(std::span<const std::string> operands,
                                                        std::span<const std::string> topics,
                                                        std::string_view place);

// "; to include it, add --topic /map"
[[nodiscard]] std::string how_to_name(const std::string& topic);
// Whether one of the operands selects the topic if there is no other.
[[nodiscard]] bool may_select(std::span<const std::string> operands, const std::string& topic);

}  // namespace durability::ctl
