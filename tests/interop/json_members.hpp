// The members of a JSON document, in the notation of the fixtures in tests/released.
#pragma once

#include <nlohmann/json.hpp>

#include <set>
#include <string>

namespace durability::interop {

// The path and type of each scalar, such as ".topics[].name text", after the prefix `path`.
inline std::set<std::string> json_members(const std::string& path, const nlohmann::json& value) {
    if (value.is_string()) return {path + " text"};
    if (value.is_number()) return {path + " number"};
    if (value.is_boolean()) return {path + " bool"};
    if (value.is_null()) return {path + " null"};
    std::set<std::string> members;
    for (const auto& item : value.items())
        members.merge(
            json_members(value.is_array() ? path + "[]" : path + '.' + item.key(), item.value()));
    return members;
}

}  // namespace durability::interop
