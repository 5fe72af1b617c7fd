// The permissions document (DDS Security 1.1, 9.4.1.3): what a subject may publish and subscribe
// to. Pure.
#pragma once

#include "security/access_control/document_reader.hpp"
#include "security/crypto/certificate.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability::security {

// A <publish> or <subscribe> section. An empty list means that the element was left out.
struct GrantCriteria {
    std::vector<std::string> topics;
    std::vector<std::string> partitions;
    // The tags of endpoints are not known, so such a section always denies and never allows.
    bool has_data_tags{false};
};

struct GrantRule {
    bool allows{false};
    DomainSet domains;
    std::vector<GrantCriteria> publish;
    std::vector<GrantCriteria> subscribe;
    bool is_about_domain{false};  // the rule has no section at all, not even <relay>
};

struct Grant {
    std::string subject_name;
    Validity validity;
    std::vector<GrantRule> rules;
    bool allows_by_default{false};

    [[nodiscard]] bool may_join(std::uint32_t domain) const;
    // The first rule that fits decides, then the default. An allow rule must cover all partitions
    // of the endpoint, a deny rule any. No partitions means the default partition.
    [[nodiscard]] bool may_publish(std::uint32_t domain,
                                   const std::string& topic,
                                   const std::vector<std::string>& partitions) const;
    [[nodiscard]] bool may_subscribe(std::uint32_t domain,
                                     const std::string& topic,
                                     const std::vector<std::string>& partitions) const;
};

struct Permissions {
    std::vector<Grant> grants;
    std::size_t entries{0};  // what limits.grants counts

    // The first grant that names the subject, or null.
    [[nodiscard]] const Grant* grant_of(const std::vector<NameAttribute>& subject) const;
};

// A document with more than `max_entries` entries is refused whole (Errc::resource_limit), because
// a deny rule that was cut off would allow.
[[nodiscard]] Result<Permissions> parse_permissions(ByteView xml, std::size_t max_entries);

}  // namespace durability::security
