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
    return findings;
}

}  // namespace oracle
