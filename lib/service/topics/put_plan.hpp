// Whether the rules, the limits and DDS Security admit a put, and which groups and writers it gets
// in this domain. Changes nothing.
#pragma once

#include "model/transfer.hpp"
#include "service/core/context.hpp"

#include <cstdint>

namespace durability::service {

// `id` is random. The errors are those of control::Put::begin().
[[nodiscard]] Result<store::BeginPut> plan_put(const Context& context,
                                               const TopicDescription& content,
                                               const PutOptions& options,
                                               std::uint64_t id);

}  // namespace durability::service
