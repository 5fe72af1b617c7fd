#include "service/report/holds.hpp"

#include "service/core/source_table.hpp"
#include "service/cover/cover_judge.hpp"
#include "service/rules/contract_resolver.hpp"

#include <algorithm>

namespace durability::service {

std::vector<Guid> sources_with_hold(const DomainView& domain, const ServedGroup& group) {
    std::vector<Guid> sources;
    if (hold_of(group.rule) == Duration{}) return sources;
    for (const Guid& source : group.authors) {
        if (group.policy.is_cover() ? domain.cover.why_withheld_now(group, source).empty()
                                    : domain.sources.of(source).is_of_earlier_boot)
            sources.push_back(source);
    }
    return sources;
}

Duration remaining_hold(const DomainSnapshot& domain, const ServedGroup& group) {
    const MonoTime now = domain.now.mono;
    MonoTime until = now;
    for (const Guid& source : sources_with_hold(domain, group)) {
        const MonoTime since = std::min(domain.sources.of(source).held_since, now);
        until = std::max(until, after(since, hold_of(group.rule)));
    }
    return until - now;
}

}  // namespace durability::service
