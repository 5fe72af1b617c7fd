#include "service/replay/round/decision.hpp"

#include "base/invariant.hpp"
#include "service/replay/round/repeat_rule.hpp"

#include <algorithm>

namespace durability::service {
namespace {

ArrivalRange arrivals_of(const store::ListedSample& sample) {
    return {sample.arrival, sample.last_arrival()};
}

void add_to_send(const store::ListedSample& sample, const Round& round, Decision& decision) {
    invariant(!sample.is_expired && !round.writer(sample.id.writer).is_foreign &&
                  (!is_vetoed(sample, round) || corrects_daemon(sample, round)),
              "a sample that is sent is current, within the reader's reach, and not vetoed");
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
    decision.late.note(sample, sample.arrival <= round.writer(sample.id.writer).restarted_after);
}

void add_repeat(const store::ListedSample& sample, const Round& round, Decision& decision) {
    decision.crossed_after = std::min(decision.crossed_after, sample.arrival - 1);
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
        needs_repeat(sample, round) && !input.gaps.has_unrecorded_writer)
        add_repeat(sample, round, decision);
}

void add_skipped(const store::ListedSample& sample,
                 Verdict verdict,
                 const Round& round,
                 Decision& decision) {
    const RoundInput& input = round.input();
    if (verdict == Verdict::withheld && input.share(sample.id.writer) == nullptr)
        decision.withheld.try_emplace(sample.id.writer, sample.arrival - 1);
    if (verdict == Verdict::foreign)
        decision.foreign.try_emplace(sample.id.writer, sample.arrival - 1);
    if (verdict == Verdict::vetoed) decision.has_veto = true;
    if (verdict == Verdict::superseded) decision.superseded.add(arrivals_of(sample));
    if (verdict == Verdict::deferred) add_deferred(sample, round, decision);
    if (verdict != Verdict::live_writer) return;
    const Guid& sender = *round.live_sender(sample);
    if (const WriterShare* share = input.share(sender); share != nullptr && share->is_sent) return;
    // An open tail is sent in its writer's place without another verdict.
    if (is_vetoed(sample, round)) return;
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
        } else if (verdict == Verdict::deferred || input.gaps.has_unrecorded_writer ||
                   !needs_repeat(sample, round)) {
            add_skipped(sample, verdict, round, decision);
        } else if (is_vetoed(sample, round) && !corrects_daemon(sample, round)) {
            verdict = Verdict::vetoed;
            add_skipped(sample, verdict, round, decision);
        } else {
            verdict = Verdict::owed;
            add_repeat(sample, round, decision);
        }
        if (verdict == Verdict::owed || verdict == Verdict::live_writer)
            decision.largest_payload = std::max(decision.largest_payload, sample.payload_size);
        decision.last_judged = sample.last_arrival();
        if (verdict == Verdict::owed || verdict == Verdict::vetoed || !input.is_resend_only)
            decision.counts[static_cast<std::size_t>(verdict)] += sample.run;
    }
}

}  // namespace durability::service
