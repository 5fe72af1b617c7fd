// Judges what the daemon received, and what its store retains at the end.
#include "oracle/judge.hpp"

#include <algorithm>

namespace oracle {
namespace {

void judge_reception(const Model& model, Findings& findings) {
    for (std::size_t operation = 0; operation < model.scenario.operations.size(); ++operation) {
        const OperationRecord& record = model.outcome.operations[operation];
        const bool was_offered =
            model.received(operation) != never ||
            (record.is_held && model.is_kept(operation) && !model.expires(operation));
        if (was_offered && std::min(record.received, record.first_seen) == never)
            findings.push_back({Flaw::not_received, Cause::none, {}, operation});
    }
}

Cause why_not_stored(const Model& model, std::size_t operation) {
    const bool is_replaced =
        model.scenario.topic.depth != keep_all && model.may_seem_replaced(operation);
    return is_replaced ? Cause::received_in_that_order : Cause::none;
}

// The store needs the whole of a log, and otherwise the newest operation.
void judge_instance(const Model& model,
                    const History& history,
                    const std::set<std::size_t>& stored,
                    Findings& findings) {
    const bool is_log = model.scenario.topic.depth == keep_all;
    for (auto at = history.rbegin(); at != history.rend(); ++at) {
        const std::size_t operation = *at;
        if (!is_log && stored.contains(operation)) return;
        // One of two daemons may have had a value that has expired since.
        if (!is_log && model.has_two_daemons() && model.expires(operation)) return;
        if (model.received(operation) == never) continue;
        const bool may_lose = model.is_of_owner(operation) != Answer::yes ||
                              (model.scenario.topic.is_by_source && model.is_overtaken(operation));
        const bool is_due = model.is_kept(operation) && !model.expires(operation) && !may_lose &&
                            (model.is_value(operation) || at == history.rbegin());
        if (is_due && !stored.contains(operation)) {
            // A dispose needs no storing where no value is left.
            if (model.is_value(operation) ||
                std::ranges::any_of(history, [&](auto one) { return stored.contains(one); }))
                findings.push_back(
                    {Flaw::not_stored, why_not_stored(model, operation), {}, operation});
        }
        if (!is_log) return;
    }
}

void judge_surplus(const Model& model, const std::vector<Sample>& group, Findings& findings) {
    std::map<std::pair<std::size_t, int>, int> values;  // by writer and key
    std::set<std::size_t> seen;
    for (const Sample& sample : group) {
        if (sample.is_autodispose || !model.is_value(sample.operation)) continue;
        const Operation& operation = model.scenario.operations[sample.operation];
        const int count = ++values[{operation.writer, operation.key}];
        const int depth = model.scenario.topic.depth;
        const bool is_too_deep =
            depth != keep_all && count > depth && model.is_kept(sample.operation);
        if (!seen.insert(sample.operation).second || is_too_deep)
            findings.push_back({Flaw::surplus, Cause::none, {}, sample.operation});
    }
}

void judge_groups(const Model& model, const StoredGroups& groups, Findings& findings) {
    std::set<std::size_t> stored;
    for (const std::vector<Sample>& group : groups) {
        judge_surplus(model, group, findings);
        for (const Sample& sample : group) {
            if (!sample.is_autodispose && !stored.insert(sample.operation).second)
                findings.push_back(
                    {Flaw::surplus,
                     model.may_have_moved(sample.operation) ? Cause::seemed_confined : Cause::none,
                     {},
                     sample.operation});
        }
    }
    for (const auto& [instance, history] : model.histories([](const Writer&) { return true; }))
        judge_instance(model, history, stored, findings);
}

}  // namespace

void judge_store(const Model& model, Findings& findings) {
    judge_reception(model, findings);
    for (const StoredGroups& groups : model.outcome.stores)
        judge_groups(model, groups, findings);
}

}  // namespace oracle
