// Writes and reads the link's stored documents (head, pin list and ledger) by their fields().
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/json.hpp"

#include "control/visitor.hpp"

#include <string>
#include <vector>

namespace durability::fleet {

using control::Visitor;

// Members are sorted by name.
[[nodiscard]] std::string write_document(const Visitor::Visit& visit);
// A member of the wrong type counts as missing. False if a required member is missing or a check
// fails; the members that were visited before are read all the same.
[[nodiscard]] bool read_document(const Json& json, const Visitor::Visit& visit);

// A list of strings, whose other elements are skipped.
void strings_only(const Visitor& v, std::vector<std::string>& strings);

// A list that must be an array, because taking it for empty would delete its entries.
inline constexpr auto strict_list = [](const Visitor& v, auto& values) {
    v.check(v.json().is_array(), "not a list");
    v.list(values);
};

// Shared by heads and pin lists; in head.cpp.
void fields(const Visitor& v, Entry& entry);

}  // namespace durability::fleet
