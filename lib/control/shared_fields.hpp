// The fields() of types that occur in several messages. Private to this folder.
#pragma once

#include "control/replies.hpp"
#include "control/visitor.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace durability::control {

void fields(const Visitor& v, Guid& guid);
void fields(const Visitor& v, DurabilityKind& kind);
void fields(const Visitor& v, EndpointOwner& owner);
void fields(const Visitor& v, SiteTopics& site);
void fields(const Visitor& v, TopicVersion& version);

// In JSON each of these rows names its domain; in the structs only the row's parent does.
void fields(const Visitor& v, TopicStatus& topic, std::uint32_t domain);
void fields(const Visitor& v, WriterStatus& writer, std::uint32_t domain);
void fields(const Visitor& v, ReaderStatus& reader, std::uint32_t domain);

// The format of such a row.
inline auto in_domain(std::uint32_t domain) {
    return [domain](const Visitor& v, auto& row) { fields(v, row, domain); };
}

// The format of one flat list with the `rows` of all domains. A reader puts each row into the
// parent with the row's domain, and adds that parent if it is missing.
template <class Parent, class Row>
auto rows_of_domains(std::vector<Row> Parent::*rows) {
    return [rows](const Visitor& v, std::vector<Parent>& parents) {
        std::size_t count = 0;
        for (const Parent& parent : parents)
            count += (parent.*rows).size();
        count = v.array(count);
        if (!v.is_reading()) {
            std::size_t next = 0;
            for (Parent& parent : parents) {
                for (Row& row : parent.*rows)
                    fields(v.element(next++), row, parent.domain);
            }
            return;
        }
        for (std::size_t i = 0; i < count; ++i) {
            std::uint32_t domain = 0;
            v.element(i).field("domain", domain);
            const auto known = std::ranges::find(parents, domain, &Parent::domain);
            Parent& parent = known == parents.end() ? parents.emplace_back() : *known;
            parent.domain = domain;
            fields(v.element(i), (parent.*rows).emplace_back(), domain);
        }
    };
}

}  // namespace durability::control
