#include "security/access_control/permissions.hpp"

#include "security/access_control/date_time.hpp"
#include "security/access_control/subject_name.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::security {
namespace {

GrantCriteria read_criteria(DocumentReader& reader, const XmlElement& section) {
    reader.expect_only(section, {"topics", "partitions", "data_tags"});
    GrantCriteria criteria;
    for (const XmlElement& list : section.children) {
        if (list.name == "data_tags") {
            criteria.has_data_tags = criteria.has_data_tags || !list.children.empty();
            continue;
        }
        const bool is_topics = list.name == "topics";
        reader.expect_only(list, {is_topics ? "topic" : "partition"});
        for (const XmlElement& expression : list.children)
            (is_topics ? criteria.topics : criteria.partitions).push_back(reader.text(expression));
    }
    return criteria;
}

GrantRule read_grant_rule(DocumentReader& reader, const XmlElement& element) {
    reader.expect_only(element, {"domains", "publish", "subscribe", "relay"});
    GrantRule rule{element.name == "allow_rule",
                   reader.domains(element),
                   {},
                   {},
                   element.children.size() == 1};
    // <relay> is skipped: it gives no right to read samples.
    for (const XmlElement& section : element.children) {
        if (section.name == "publish") rule.publish.push_back(read_criteria(reader, section));
        if (section.name == "subscribe") rule.subscribe.push_back(read_criteria(reader, section));
    }
    return rule;
}

WallTime read_grant_date(DocumentReader& reader, const XmlElement& element) {
    if (const auto time = parse_date_time(reader.text(element))) return *time;
    reader.complain(
        element,
        fmt::format("'{}' is not a date such as 2031-05-01T12:00:00", printable(element.text, 60)));
    return {};
}

Grant read_grant(DocumentReader& reader, const XmlElement& element) {
    reader.expect_only(element, {"subject_name", "validity", "allow_rule", "deny_rule", "default"});
    Grant grant;
    grant.subject_name = reader.text(reader.required(element, "subject_name"));
    const XmlElement& validity = reader.required(element, "validity");
    reader.expect_only(validity, {"not_before", "not_after"});
    grant.validity = {read_grant_date(reader, reader.required(validity, "not_before")),
                      read_grant_date(reader, reader.required(validity, "not_after"))};
    for (const XmlElement& child : element.children) {
        if (child.name == "allow_rule" || child.name == "deny_rule")
            grant.rules.push_back(read_grant_rule(reader, child));
    }
    if (const XmlElement* verdict = reader.optional(element, "default"))
        grant.allows_by_default = reader.choice(*verdict, {"DENY", "ALLOW"}) == 1;
    return grant;
}

// The text before the first wildcard.
std::string_view literal_prefix(std::string_view pattern) {
    return pattern.substr(0, pattern.find_first_of("*?[\\"));
}

// An endpoint's partition may be a pattern itself. Matching it as a name would let "*" pass an
// allow rule for "?", and a deny rule for "secret". So both tests below err towards denial.
bool covers_partition(const std::string& expression, const std::string& partition) {
    if (literal_prefix(partition) == partition) return matches_expression(expression, partition);
    const std::string_view prefix = literal_prefix(expression);
    return expression == partition ||
           (expression.substr(prefix.size()) == "*" && partition.starts_with(prefix));
}

bool touches_partition(const std::string& expression, const std::string& partition) {
    const std::string_view own = literal_prefix(partition);
    const std::string_view ruled = literal_prefix(expression);
    if (own == partition) return matches_expression(expression, partition);
    if (ruled == expression)
        return expression == partition || matches_expression(partition, expression);
    return own.starts_with(ruled) || ruled.starts_with(own);
}

struct EndpointInQuestion {
    const std::string& topic;
    const std::vector<std::string>& partitions;  // not empty

    [[nodiscard]] bool has_topic_in(const GrantCriteria& criteria) const {
        return std::ranges::any_of(criteria.topics, [&](const std::string& expression) {
            return matches_expression(expression, topic);
        });
    }
    // Without <partitions>, an allow rule is for the default partition.
    [[nodiscard]] bool is_allowed_by(const GrantCriteria& criteria) const {
        if (criteria.has_data_tags || !has_topic_in(criteria)) return false;
        return std::ranges::all_of(partitions, [&](const std::string& partition) {
            if (criteria.partitions.empty()) return partition.empty();
            return std::ranges::any_of(criteria.partitions, [&](const std::string& expression) {
                return covers_partition(expression, partition);
            });
        });
    }
    // Without <partitions> or <topics>, a deny rule is for all of them.
    [[nodiscard]] bool is_denied_by(const GrantCriteria& criteria) const {
        if (!criteria.topics.empty() && !has_topic_in(criteria)) return false;
        return criteria.partitions.empty() ||
               std::ranges::any_of(partitions, [&](const std::string& partition) {
                   return std::ranges::any_of(criteria.partitions, [&](const std::string& ruled) {
                       return touches_partition(ruled, partition);
                   });
               });
    }
};

bool grant_allows(const Grant& grant,
                  std::vector<GrantCriteria> GrantRule::*sections,
                  std::uint32_t domain,
                  const std::string& topic,
                  const std::vector<std::string>& partitions) {
    // A name with a zero in it matches no deny rule, but a peer would read it up to the zero.
    const auto has_zero = [](const std::string& name) {
        return name.find('\0') != std::string::npos;
    };
    if (has_zero(topic) || std::ranges::any_of(partitions, has_zero)) return false;
    const std::vector<std::string> default_partition(1);
    const EndpointInQuestion endpoint{topic, partitions.empty() ? default_partition : partitions};
    for (const GrantRule& rule : grant.rules) {
        if (!rule.domains.contains(domain)) continue;
        if (rule.is_about_domain && !rule.allows) return false;
        for (const GrantCriteria& criteria : rule.*sections) {
            if (rule.allows ? endpoint.is_allowed_by(criteria) : endpoint.is_denied_by(criteria))
                return rule.allows;
        }
    }
    return grant.allows_by_default;
}

}  // namespace

bool Grant::may_join(std::uint32_t domain) const {
    for (const GrantRule& rule : rules) {
        if (rule.domains.contains(domain) && (rule.allows || rule.is_about_domain))
            return rule.allows;
    }
    return allows_by_default;
}

bool Grant::may_publish(std::uint32_t domain,
                        const std::string& topic,
                        const std::vector<std::string>& partitions) const {
    return grant_allows(*this, &GrantRule::publish, domain, topic, partitions);
}

bool Grant::may_subscribe(std::uint32_t domain,
                          const std::string& topic,
                          const std::vector<std::string>& partitions) const {
    return grant_allows(*this, &GrantRule::subscribe, domain, topic, partitions);
}

const Grant* Permissions::grant_of(const std::vector<NameAttribute>& subject) const {
    const auto found = std::ranges::find_if(
        grants, [&](const Grant& grant) { return names_subject(grant.subject_name, subject); });
    return found == grants.end() ? nullptr : &*found;
}

Result<Permissions> parse_permissions(ByteView xml, std::size_t max_entries) {
    const auto section = parse_section(xml, "permissions", max_entries);
    if (!section) return tl::unexpected(section.error());
    DocumentReader reader;
    reader.expect_only(*section, {"grant"});
    Permissions permissions{{}, count_entries(*section)};
    for (const XmlElement& grant : section->children)
        permissions.grants.push_back(read_grant(reader, grant));
    if (const auto& error = reader.error()) return tl::unexpected(*error);
    return permissions;
}

}  // namespace durability::security
