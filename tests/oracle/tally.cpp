#include "oracle/tally.hpp"

#include "oracle/report.hpp"

#include <algorithm>
#include <set>
#include <sstream>

namespace oracle {

void Tally::add(const Scenario& scenario, const Outcome& outcome, const Findings& findings) {
    ++scenarios_;
    const Model model(scenario, outcome);
    std::size_t better_off = 0;
    for (std::size_t reader = 0; reader < scenario.readers.size(); ++reader) {
        const auto harms = [&](const Finding& one) {
            return one.flaw == Flaw::harm && one.reader == reader;
        };
        const bool is_harmed = std::ranges::any_of(findings, harms);
        if (is_harmed) ++worse_off_;
        if (!is_harmed && is_better_off(model, reader)) ++better_off;
    }
    better_off_.add_seed(better_off);
    std::map<std::pair<Flaw, Cause>, std::set<std::optional<std::size_t>>> readers_by_kind;
    for (const Finding& finding : findings) {
        ++counts_[{finding.flaw, finding.cause}].findings;
        readers_by_kind[{finding.flaw, finding.cause}].insert(finding.reader);
    }
    for (const auto& [kind, readers] : readers_by_kind) {
        counts_[kind].readers.add_seed(readers.size());
        counts_[kind].seeds.push_back(scenario.seed);
    }
    count_duplicates(scenario, findings);
}

void Tally::count_duplicates(const Scenario& scenario, const Findings& findings) {
    std::size_t present = 0;
    std::size_t late = 0;
    bool is_late = false;
    for (const Step& step : scenario.steps) {
        if (step.action == Action::start_writer) is_late = true;
        if (step.action != Action::start_reader) continue;
        const auto is_its_duplicate = [&](const Finding& finding) {
            return finding.flaw == Flaw::duplicate && finding.reader == step.subject;
        };
        ++(is_late ? late_ : present_).all;
        if (std::ranges::any_of(findings, is_its_duplicate)) ++(is_late ? late : present);
    }
    present_.with_duplicates.add_seed(present);
    late_.with_duplicates.add_seed(late);
}

std::string Tally::table() const {
    constexpr std::size_t seeds_shown = 6;
    std::ostringstream out;
    out << scenarios_ << " scenarios; " << better_off_.total()
        << " readers end better off than without the daemon, "
        << text_of(better_off_.rate(scenarios_)) << ", and " << worse_off_ << " worse off\n";
    for (const auto& [kind, readers] : {std::pair{"present", present_}, {"late", late_}}) {
        out << "duplicates at " << readers.with_duplicates.total() << " of " << readers.all << ' '
            << kind << " readers, " << text_of(readers.with_duplicates.rate(scenarios_)) << '\n';
    }
    for (const auto& [kind, count] : counts_) {
        out << name(kind.first) << ": " << count.findings << " at " << count.readers.total()
            << " readers, " << text_of(count.readers.rate(scenarios_)) << ": " << name(kind.second)
            << " (seeds";
        for (std::size_t at = 0; at < std::min(seeds_shown, count.seeds.size()); ++at)
            out << ' ' << count.seeds[at];
        out << ")\n";
    }
    return out.str();
}

}  // namespace oracle
