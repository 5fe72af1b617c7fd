#include "service/replay/round/decision.hpp"

#include "base/invariant.hpp"
#include "service/replay/round/repeat_rule.hpp"

#include <algorithm>

namespace durability::service {
namespace {

ArrivalRange arrivals_of(const store::ListedSample& sample) {
    return {sample.arrival, sample.last_arrival()};
}

// A run names only the instance of its first sample.
void add_series(const store::ListedSample& sample, const OrderingRule& rule, Decision& decision) {
    decision.series.add(rule.series_of(sample.instance, sample.id.writer));
    if (sample.run > 1) decision.series = SeriesFilter::any();
}

void add_to_send(const store::ListedSample& sample, const Round& round, Decision& decision) {
    ArrivalRange range = arrivals_of(sample);
    decision.owed.add(range);
    if (round.is_crossed(sample)) decision.last.add(range);
    if (!decision.spans.empty() && decision.spans.last() == decision.last_judged)
        range.first = decision.last_judged;
    decision.spans.add(range);
}

void add_owed(const store::ListedSample& sample, const Round& round, Decision& decision) {
    add_to_send(sample, round, decision);
    decision.has_history = true;
    // A live writer may send any sample of its announced range, also one that is not left to it.
    const WriterShare* const share = round.input().share(sample.id.writer);
    if (!round.input().reader.misses(sample) ||
        (share != nullptr && share->held.contains(sample.id.number)))
        ++decision.resent;
    const WriterState& writer = round.writer(sample.id.writer);
    if (round.follows_heard_value(sample)) decision.unordered_after = 0;
    if (writer.ended_unseen) decision.unverified = sample.id.writer;
    decision.late.note(sample, sample.arrival <= writer.restarted_after);
}

void add_repeat(const store::ListedSample& sample, const Round& round, Decision& decision) {
    if (may_overwrite_unheard(sample, round) || may_overwrite_missed(sample, round))
        decision.unverified = sample.id.writer;
    for (const Guid& source : round.input().reader.doubts.order.competing) {
        if (round.writer(source).may_crash_unheard && !round.writer(source).is_live)
            decision.unverified = source;
    }
    add_to_send(sample, round, decision);
    decision.repeats.add(arrivals_of(sample));
    ++decision.resent;
}

// An operation that corrects the daemon's own older value is also sent at once, as a repeat.
void add_deferred(const store::ListedSample& sample, const Round& round, Decision& decision) {
    const RoundInput& input = round.input();
    decision.deferred.add(arrivals_of(sample));
    if (input.reader.doubts.order.sent.contains(
            input.rule.series_of(sample.instance, sample.id.writer)) &&
        needs_repeat(sample, round))
        add_repeat(sample, round, decision);
}

void add_skipped(const store::ListedSample& sample,
                 Verdict verdict,
                 const Round& round,
                 Decision& decision) {
    const RoundInput& input = round.input();
    if (decision.has_history && !input.rule.drops_older() && round.may_follow_chosen(sample))
        decision.unordered_after = std::min(decision.unordered_after, sample.arrival - 1);
    if (verdict == Verdict::withheld && input.share(sample.id.writer) == nullptr)
        decision.withheld.try_emplace(sample.id.writer, sample.arrival - 1);
    if (verdict == Verdict::missed || verdict == Verdict::foreign) {
        const Lack first{sample.arrival - 1, sample.id.number};
        Lack& lack = decision.kept_back.try_emplace(sample.id.writer, first).first->second;
        lack.through =
            std::max(lack.through, SequenceNumber{sample.id.number.value + sample.run - 1});
        lack.only.add(ArrivalRange{lack.after + 1, sample.last_arrival()});
    }
    if (verdict == Verdict::superseded) decision.superseded.add(arrivals_of(sample));
    if (verdict == Verdict::deferred) {
        add_deferred(sample, round, decision);
    } else if (is_repeat_withheld(sample, round)) {
        decision.unverified = sample.id.writer;
    }
    if (verdict != Verdict::live_writer) return;
    const Guid& sender = *round.live_sender(sample);
    if (const WriterShare* share = input.share(sender); share != nullptr && share->is_sent) return;
    // An open tail is sent in its writer's place without another verdict.
    if (may_overwrite_missed(sample, round)) return;
    decision.promised[sender].add(arrivals_of(sample));
    decision.promised_octets += sample.payload_size;
}

}  // namespace

void decide(std::span<const store::ListedSample> page, Round& round, Decision& decision) {
    const RoundInput& input = round.input();
    for (const store::ListedSample& sample : page) {
        invariant(sample.run == 1 || input.judges_runs_alike(arrivals_of(sample)),
                  "all samples of a run get the same verdict");
        if (round.is_postponed(sample.id.writer)) continue;
        Verdict verdict = judge(sample, round);
        if (verdict == Verdict::owed) {
            add_owed(sample, round, decision);
            round.note_chosen(sample);
        } else if (verdict != Verdict::deferred && needs_repeat(sample, round)) {
            verdict = Verdict::owed;
            add_repeat(sample, round, decision);
        } else {
            add_skipped(sample, verdict, round, decision);
        }
        const bool may_be_sent = verdict == Verdict::owed || verdict == Verdict::live_writer;
        if (may_be_sent)
            decision.largest_payload = std::max(decision.largest_payload, sample.payload_size);
        if (may_be_sent || verdict == Verdict::deferred) add_series(sample, input.rule, decision);
        decision.last_judged = sample.last_arrival();
        if (verdict == Verdict::owed || verdict == Verdict::missed || !input.is_resend_only)
            decision.counts[static_cast<std::size_t>(verdict)] += sample.run;
    }
}

}  // namespace durability::service
