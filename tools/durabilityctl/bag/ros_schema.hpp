// Schemas in the encoding "ros2msg": a message definition, followed by those that it uses. Pure.
#pragma once

#include "durabilityctl/bag/described_types.hpp"
#include "types/message_definition.hpp"

#include <optional>
#include <string>

namespace durability::ctl {

// From .msg files. Errors: those of types::read_definitions().
[[nodiscard]] Result<std::string> ros_schema(const std::string& type,
                                             const types::FindDefinition& find);

// From type descriptions. Nothing if they use what a .msg file cannot say.
[[nodiscard]] std::optional<std::string> ros_schema(const DescribedTypes& described);

}  // namespace durability::ctl
