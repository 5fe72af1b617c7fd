// The groups of one topic in a store, for commands that look at its samples.
#pragma once

#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/store_at_rest.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace durability::ctl {

struct StoredGroup {
    std::uint32_t domain{0};
    const store::GroupStatus& status;
    StoreAtRest& store;
};

struct StoredTopic {
    bool is_found{false};
    bool is_damaged{false};  // something in the store is; what was said on stderr
};

// Calls `each` for every group of the topic, in that domain or, where it is negative, in all.
// Errors: those of domain_folders() and of StoreAtRest::open().
Result<StoredTopic> for_each_group(const StoreDirectories& directories,
                                   std::int64_t domain,
                                   std::string_view topic,
                                   const std::function<void(const StoredGroup& group)>& each);

// The members of a sample in JSON, without the braces around them and without its payload.
[[nodiscard]] std::string sample_members(const StoredGroup& group, const store::ReadSample& sample);

}  // namespace durability::ctl
