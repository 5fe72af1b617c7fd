#include "security/access_control/document_reader.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include <fnmatch.h>

namespace durability::security {

bool DomainSet::contains(std::uint32_t domain) const {
    return std::ranges::any_of(
        ranges, [&](const Range& range) { return range.first <= domain && domain <= range.last; });
}

std::size_t count_entries(const XmlElement& element) {
    constexpr std::array<std::string_view, 10> entries{"domain_rule",
                                                       "topic_rule",
                                                       "grant",
                                                       "allow_rule",
                                                       "deny_rule",
                                                       "id",
                                                       "id_range",
                                                       "topic",
                                                       "partition",
                                                       "tag"};
    std::size_t count = std::ranges::find(entries, element.name) == entries.end() ? 0 : 1;
    for (const XmlElement& child : element.children)
        count += count_entries(child);
    return count;
}

Result<XmlElement> parse_section(ByteView xml, std::string_view section, std::size_t max_entries) {
    auto root = parse_xml(xml);
    if (!root) return root;
    if (const std::size_t count = count_entries(*root); count > max_entries) {
        return fail(Errc::resource_limit,
                    fmt::format("{} grants, rules and expressions are more than limits.grants ({})",
                                count,
                                max_entries));
    }
    if (root->name == section) return root;
    if (root->name == "dds" && root->children.size() == 1 && root->children[0].name == section)
        return std::move(root->children[0]);
    return fail(Errc::invalid_argument,
                fmt::format("line {}: expected <dds> with one <{}>", root->line, section));
}

void DocumentReader::expect_only(const XmlElement& parent,
                                 std::initializer_list<std::string_view> names) {
    if (!parent.text.empty()) {
        complain(parent,
                 fmt::format("<{}> has the text '{}' in place of an element such as <{}>",
                             parent.name,
                             printable(parent.text, 60),
                             *names.begin()));
    }
    for (const XmlElement& child : parent.children) {
        if (std::ranges::find(names, child.name) != names.end()) continue;
        if (error_) return;
        const auto near = closest_match(child.name, {names.begin(), names.size()});
        complain(child,
                 fmt::format("<{}> is not supported in <{}>{}",
                             printable(child.name, 60),
                             parent.name,
                             near ? fmt::format(" (did you mean <{}>?)", *near) : ""));
    }
}

const XmlElement* DocumentReader::optional(const XmlElement& parent, std::string_view name) {
    const XmlElement* found = nullptr;
    for (const XmlElement& child : parent.children) {
        if (child.name != name) continue;
        if (found != nullptr) complain(child, fmt::format("<{}> is given twice", name));
        found = &child;
    }
    return found;
}

const XmlElement& DocumentReader::required(const XmlElement& parent, std::string_view name) {
    if (const XmlElement* found = optional(parent, name)) return *found;
    complain(parent, fmt::format("<{}> lacks <{}>", parent.name, name));
    return missing_;
}

const std::string& DocumentReader::text(const XmlElement& element) {
    if (!element.children.empty())
        complain(element, fmt::format("<{}> takes text, not elements", element.name));
    return element.text;
}

std::size_t DocumentReader::choice(const XmlElement& element,
                                   std::initializer_list<std::string_view> words) {
    const auto* const found = std::ranges::find(words, upper_case(text(element)));
    if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
    complain(element,
             fmt::format("<{}> is '{}', not one of {}",
                         element.name,
                         printable(element.text, 60),
                         fmt::join(words, ", ")));
    return 0;
}

bool DocumentReader::flag(const XmlElement& element) {
    return choice(element, {"FALSE", "TRUE", "0", "1"}) % 2 == 1;
}

DomainSet DocumentReader::domains(const XmlElement& rule) {
    const XmlElement& list = required(rule, "domains");
    expect_only(list, {"id", "id_range"});
    if (list.children.empty()) complain(list, "<domains> names no domain");
    DomainSet set;
    for (const XmlElement& entry : list.children) {
        if (entry.name == "id") {
            const std::uint32_t id = domain_id(entry);
            set.ranges.push_back({id, id});
            continue;
        }
        expect_only(entry, {"min", "max"});
        const XmlElement* min = optional(entry, "min");
        const XmlElement* max = optional(entry, "max");
        const DomainSet::Range range{min == nullptr ? 0 : domain_id(*min),
                                     max == nullptr ? UINT32_MAX : domain_id(*max)};
        if (entry.children.empty() || range.first > range.last)
            complain(entry, "<id_range> names no domain");
        set.ranges.push_back(range);
    }
    return set;
}

std::uint32_t DocumentReader::domain_id(const XmlElement& element) {
    const auto id = parse_integer<std::uint32_t>(without_plus(text(element)));
    if (!id) complain(element, fmt::format("'{}' is not a domain id", printable(element.text, 60)));
    return id.value_or(0);
}

void DocumentReader::complain(const XmlElement& where, std::string_view what) {
    if (!error_)
        error_ = Error{Errc::invalid_argument, 0, fmt::format("line {}: {}", where.line, what)};
}

bool matches_expression(const std::string& expression, const std::string& name) {
    return name.find('\0') == std::string::npos &&
           ::fnmatch(expression.c_str(), name.c_str(), 0) == 0;
}

}  // namespace durability::security
