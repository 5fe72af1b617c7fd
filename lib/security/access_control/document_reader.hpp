// What the schemas of governance and permissions have in common. A reader keeps the first error
// and returns placeholders after it, so its caller checks once, at the end.
#pragma once

#include "base/xml.hpp"

#include <initializer_list>
#include <optional>

namespace durability::security {

struct DomainSet {
    struct Range {
        std::uint32_t first{0};
        std::uint32_t last{0};
    };
    std::vector<Range> ranges;

    [[nodiscard]] bool contains(std::uint32_t domain) const;
};

// What limits.grants counts: grants, rules, domain ranges and expressions.
[[nodiscard]] std::size_t count_entries(const XmlElement& element);

// The element `section` below <dds>, or as the root. Errc::resource_limit: it has more than
// `max_entries` entries.
[[nodiscard]] Result<XmlElement> parse_section(ByteView xml,
                                               std::string_view section,
                                               std::size_t max_entries);

class DocumentReader {
  public:
    // Any other child is an error: a misspelt deny rule must not be skipped.
    void expect_only(const XmlElement& parent, std::initializer_list<std::string_view> names);
    // Null if there is none. A second one is an error.
    const XmlElement* optional(const XmlElement& parent, std::string_view name);
    const XmlElement& required(const XmlElement& parent, std::string_view name);

    // Of an element without children.
    const std::string& text(const XmlElement& element);
    // The index of the element's text among `words`, which are in upper case.
    std::size_t choice(const XmlElement& element, std::initializer_list<std::string_view> words);
    bool flag(const XmlElement& element);
    // The <domains> of a rule.
    DomainSet domains(const XmlElement& rule);

    void complain(const XmlElement& where, std::string_view what);
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }

  private:
    std::uint32_t domain_id(const XmlElement& element);

    std::optional<Error> error_;
    XmlElement missing_;
};

// fnmatch(3) without flags, as DDS Security prescribes for topics and partitions.
[[nodiscard]] bool matches_expression(const std::string& expression, const std::string& name);

}  // namespace durability::security
