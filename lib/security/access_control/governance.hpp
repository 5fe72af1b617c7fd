// The governance document (DDS Security 1.1, 9.4.1.2): which protection a domain and its topics
// have. Pure.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"
#include "model/protection.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability::security {

struct ProtectionLevel {
    ProtectionKind kind{ProtectionKind::none};
    bool origin_authentication{false};  // each receiver gets a tag of its own as well
    friend bool operator==(const ProtectionLevel&, const ProtectionLevel&) = default;

    [[nodiscard]] bool is_protected() const { return kind != ProtectionKind::none; }
};

struct TopicGovernance {
    std::string expression;             // as fnmatch(3)
    bool discovery_protection{false};   // endpoints are announced on the secure SEDP topics
    bool liveliness_protection{false};  // liveliness is asserted on the secure topic
    bool read_control{false};
    bool write_control{false};
    ProtectionLevel submessage;                    // metadata_protection_kind
    ProtectionKind payload{ProtectionKind::none};  // data_protection_kind
    friend bool operator==(const TopicGovernance&, const TopicGovernance&) = default;
};

struct DomainGovernance {
    bool allow_unauthenticated{false};
    bool join_control{false};
    ProtectionLevel discovery;
    ProtectionLevel liveliness;
    ProtectionLevel message;  // rtps_protection_kind
    std::vector<TopicGovernance> topics;

    // The first rule that matches. Null: no endpoint may use the topic.
    [[nodiscard]] const TopicGovernance* rule_for(const std::string& topic) const;
};

// The first rule of the XML document that names `domain`. A document with more than `max_entries`
// rules and expressions is refused whole.
[[nodiscard]] Result<DomainGovernance> parse_governance(ByteView xml,
                                                        std::uint32_t domain,
                                                        std::size_t max_entries);

}  // namespace durability::security
