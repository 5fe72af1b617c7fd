#include "service/rules/contract_origin.hpp"

#include "service/rules/contract_resolver.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// Whether DURABILITY_SERVICE has the field, and a value of it that counts as given.
bool says(ContractField field, const DurabilityServiceQos& announced) {
    if (announced.is_default()) return false;
    switch (field) {
        case ContractField::history:
        case ContractField::depth:
        case ContractField::max_samples:
        case ContractField::max_instances:
        case ContractField::max_samples_per_instance:
            return true;
        case ContractField::cleanup_delay:
            return announced.service_cleanup_delay != QosDuration{};
        case ContractField::scope:
        case ContractField::max_bytes:
        case ContractField::max_age:
        case ContractField::cleanup:
            return false;
    }
    return false;
}

// Whether the scope follows from the rule's name or from its each_node.
bool implies(const TopicRule* rule, ContractScope scope) {
    if (rule == nullptr) return false;
    if (rule->each_node) return scope == ContractScope::node;
    return !rule->contract.scope && rule->default_scope &&
           (scope == rule->default_scope || scope == ContractScope::topic);
}

}  // namespace

ContractOrigins origins_of(const Contract& in_force,
                           ContractSource source,
                           const TopicRule* rule,
                           std::span<const Announcement> announced,
                           const Contract& daemon_default) {
    ContractOrigins origins;
    for_each_field([&](ContractField field, auto value, auto in_rule) {
        const auto is_in_force = [&](const Contract& contract) {
            return contract.*value == in_force.*value;
        };
        Origin& origin = origins[static_cast<std::size_t>(field)];
        // A depth alone means keep that many.
        const bool is_in_rule =
            rule != nullptr &&
            (rule->contract.*in_rule || (field == ContractField::history && rule->contract.depth));
        const bool is_implied = field == ContractField::scope && implies(rule, in_force.scope);
        if (is_implied || (is_in_rule && is_in_force(resolve(rule, {}, daemon_default).contract))) {
            origin = {ValueOrigin::rule, rule->origin};
            return;
        }
        const auto said = std::ranges::find_if(announced, [&](const Announcement& one) {
            return says(field, one.service) &&
                   is_in_force(resolve(nullptr, one.service, daemon_default).contract);
        });
        if (said != announced.end()) {
            const bool is_gone = said->writer == unknown_guid;
            origin = {ValueOrigin::announced, is_gone ? std::string() : to_string(said->writer)};
        } else if (is_in_force(daemon_default)) {
            origin = {ValueOrigin::daemon_default, {}};
        } else {
            origin = {ValueOrigin::stored, std::string(stored_source(source))};
        }
    });
    return origins;
}

}  // namespace durability::service
