// Schemas in the encoding "ros2msg": a message definition, followed by those that it uses. Pure.
#pragma once

#include "state/schema/described_types.hpp"
#include "types/message_definition.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace durability::state {

inline constexpr std::string_view ros_message_encoding = "ros2msg";

// From .msg files. Errors: those of types::read_definitions().
[[nodiscard]] Result<std::string> ros_schema(const std::string& type,
                                             const types::FindDefinition& find);

// From type descriptions. Nothing if they use what a .msg file cannot say.
[[nodiscard]] std::optional<std::string> ros_schema(const DescribedTypes& described);

// The way back: finds each definition in the schema of `type`.
[[nodiscard]] types::FindDefinition definitions_in(const std::string& type,
                                                   std::string_view schema);

}  // namespace durability::state
