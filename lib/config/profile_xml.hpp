// The XML of a vendor's profile as a tree. Both vendors accept text that is not well-formed XML,
// such as "--" in a comment or a bare ampersand, and so does this reader.
#pragma once

#include "durability/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace durability::config {

// An element or an attribute. The attributes of an element are its first children.
struct ProfileElement {
    std::string name;
    std::string text;   // without surrounding white space; variables are not expanded
    std::string place;  // "FILE:LINE", or the variable that holds the XML
    std::vector<ProfileElement> children;
};
using ProfileElements = std::vector<const ProfileElement*>;

enum class XmlDialect : std::uint8_t {
    fastdds,
    cyclone,        // also curly quotes around an attribute's value
    cyclone_inline  // also "</>" for any end tag, and no end tags at the end of the text
};

// A nameless element whose children are the top-level elements of the file. Errors: the file cannot
// be read, or the XML is malformed.
[[nodiscard]] Result<ProfileElement> read_profile_xml(const std::string& path, XmlDialect dialect);
// The same for the one element at the front of `text`, which is removed from there.
[[nodiscard]] Result<ProfileElement> take_inline_xml(std::string_view& text,
                                                     const std::string& variable);

// The elements at a path such as "Discovery/Peers", in the order of the document.
[[nodiscard]] ProfileElements elements_at(const ProfileElement& root, std::string_view path);
// The last of them that is not empty; null if there is none.
[[nodiscard]] const ProfileElement* element_at(const ProfileElement& root, std::string_view path);
// The elements of that name at any depth.
[[nodiscard]] ProfileElements elements_named(const ProfileElement& root, std::string_view name);

}  // namespace durability::config
