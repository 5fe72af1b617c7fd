#include "oracle/judge.hpp"

namespace oracle {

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
                           finding.flaw == Flaw::not_stored;
        if (lacks && finding.is_fault() && model.may_be_lost_waiting(finding.operation))
            finding.cause = Cause::awaited_owner;
    }
    return findings;
}

}  // namespace oracle
