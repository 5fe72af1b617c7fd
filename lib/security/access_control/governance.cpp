#include "security/access_control/governance.hpp"

#include "security/access_control/document_reader.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::security {
namespace {

ProtectionLevel read_protection_level(DocumentReader& reader, const XmlElement& element) {
    const std::size_t index = reader.choice(element,
                                            {"NONE",
                                             "SIGN",
                                             "ENCRYPT",
                                             "SIGN_WITH_ORIGIN_AUTHENTICATION",
                                             "ENCRYPT_WITH_ORIGIN_AUTHENTICATION"});
    const bool with_origin = index > 2;
    return {static_cast<ProtectionKind>(with_origin ? index - 2 : index), with_origin};
}

TopicGovernance read_topic_rule(DocumentReader& reader, const XmlElement& rule) {
    reader.expect_only(rule,
                       {"topic_expression",
                        "enable_discovery_protection",
                        "enable_liveliness_protection",
                        "enable_read_access_control",
                        "enable_write_access_control",
                        "metadata_protection_kind",
                        "data_protection_kind"});
    const auto flag = [&](std::string_view name) {
        return reader.flag(reader.required(rule, name));
    };
    return {reader.text(reader.required(rule, "topic_expression")),
            flag("enable_discovery_protection"),
            flag("enable_liveliness_protection"),
            flag("enable_read_access_control"),
            flag("enable_write_access_control"),
            read_protection_level(reader, reader.required(rule, "metadata_protection_kind")),
            static_cast<ProtectionKind>(reader.choice(reader.required(rule, "data_protection_kind"),
                                                      {"NONE", "SIGN", "ENCRYPT"}))};
}

DomainGovernance read_domain_rule(DocumentReader& reader, const XmlElement& rule) {
    reader.expect_only(rule,
                       {"domains",
                        "allow_unauthenticated_participants",
                        "enable_join_access_control",
                        "discovery_protection_kind",
                        "liveliness_protection_kind",
                        "rtps_protection_kind",
                        "topic_access_rules",
                        "rtps_psk_protection_kind",
                        "enable_key_revision"});
    // These two are features of DDS Security 1.2, accepted only when they are off.
    if (const XmlElement* psk = reader.optional(rule, "rtps_psk_protection_kind"))
        reader.choice(*psk, {"NONE"});
    if (const XmlElement* revision = reader.optional(rule, "enable_key_revision"))
        reader.choice(*revision, {"FALSE", "0"});

    const auto level = [&](std::string_view name) {
        return read_protection_level(reader, reader.required(rule, name));
    };
    DomainGovernance governance{
        reader.flag(reader.required(rule, "allow_unauthenticated_participants")),
        reader.flag(reader.required(rule, "enable_join_access_control")),
        level("discovery_protection_kind"),
        level("liveliness_protection_kind"),
        level("rtps_protection_kind"),
        {}};
    const XmlElement& topics = reader.required(rule, "topic_access_rules");
    reader.expect_only(topics, {"topic_rule"});
    for (const XmlElement& topic : topics.children)
        governance.topics.push_back(read_topic_rule(reader, topic));
    return governance;
}

}  // namespace

const TopicGovernance* DomainGovernance::rule_for(const std::string& topic) const {
    const auto found = std::ranges::find_if(topics, [&](const TopicGovernance& rule) {
        return matches_expression(rule.expression, topic);
    });
    return found == topics.end() ? nullptr : &*found;
}

Result<DomainGovernance> parse_governance(ByteView xml,
                                          std::uint32_t domain,
                                          std::size_t max_entries) {
    const auto rules = parse_section(xml, "domain_access_rules", max_entries);
    if (!rules) return tl::unexpected(rules.error());
    DocumentReader reader;
    reader.expect_only(*rules, {"domain_rule"});
    std::optional<DomainGovernance> found;
    for (const XmlElement& rule : rules->children) {
        if (reader.domains(rule).contains(domain) && !found) found = read_domain_rule(reader, rule);
    }
    if (const auto& error = reader.error()) return tl::unexpected(*error);
    if (!found) return fail(Errc::not_found, fmt::format("no rule names domain {}", domain));
    return *std::move(found);
}

}  // namespace durability::security
