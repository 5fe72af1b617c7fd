// An XML document, such as a permissions file or a vendor's profile, as a tree of elements.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability {

struct XmlElement {
    std::string name;
    std::string text;  // without surrounding white space
    std::uint64_t line{0};
    std::vector<XmlElement> children;
    std::vector<std::pair<std::string, std::string>> attributes{};  // name and value
};

// Refuses a DOCTYPE, and with it all entities but the predefined ones, and deep nesting.
[[nodiscard]] Result<XmlElement> parse_xml(ByteView xml);

}  // namespace durability
