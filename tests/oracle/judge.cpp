#include "oracle/judge.hpp"

#include <algorithm>

namespace oracle {

namespace {

// Whether the finding follows from the position that the readers of a Cyclone DDS process share.
bool is_due_to_sibling(const Model& model, const Finding& finding) {
    using namespace std::chrono_literals;
    const std::size_t reader = finding.reader.value();
    const auto is_volatile = [&](std::size_t one) {
        return model.scenario.readers[one].durability == Durability::volatile_kind;
    };
    const Time started = model.outcome.readers[reader].started;
    const auto explains = [&](std::size_t sibling) {
        // Beside a VOLATILE reader, the others get neither resends nor repeats.
        if (finding.flaw <= Flaw::miss)
            return is_volatile(sibling) && model.has_live_writer(reader);
        if (finding.flaw != Flaw::forbidden || is_volatile(sibling)) return false;
        // What a sibling gets also reaches a VOLATILE reader that the daemon cannot know yet.
        if (is_volatile(reader))
            return !model.is_in_view(model.scenario.readers[reader], {started, started + 1s});
        return model.may_dispose_at_end(sibling, finding.operation, never);
    };
    return std::ranges::any_of(model.siblings_of(reader, finding.operation, never), explains);
}

}  // namespace

Findings judge(const Scenario& scenario, const Outcome& outcome) {
    const Model model(scenario, outcome);
    Findings findings;
    for (std::size_t reader = 0; reader < scenario.readers.size(); ++reader) {
        judge_reader(model, reader, findings);
        judge_duplicates(model, reader, findings);
    }
    judge_store(model, findings);
    for (Finding& finding : findings) {
        const bool lacks = finding.flaw == Flaw::stale || finding.flaw == Flaw::absent ||
                           finding.flaw == Flaw::hole || finding.flaw == Flaw::miss ||
                           finding.flaw == Flaw::not_stored;
        if (lacks && finding.is_fault() && model.may_be_lost_waiting(finding.operation))
            finding.cause = Cause::awaited_owner;
        if (finding.is_fault() && finding.reader && is_due_to_sibling(model, finding))
            finding.cause = Cause::shared_position;
    }
    return findings;
}

}  // namespace oracle
