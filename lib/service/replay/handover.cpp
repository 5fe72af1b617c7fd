#include "service/replay/handover.hpp"

#include <algorithm>

namespace durability::service {

void Handover::ask(const Guid& writer, LiveRange range) {
    range.state = range.serves_history ? LiveRange::State::asked : LiveRange::State::delivered;
    ranges_[writer] = range;
    if (range.serves_history) checks_[writer] = Check::prompt;
}

void Handover::open_gap(const Guid& writer, const Gap& gap) {
    const auto [entry, is_new] = gaps_.try_emplace(writer, OpenGap{gap});
    OpenGap& open = entry->second;
    if (!is_new && gap.until <= open.gap.until) return;
    const Gap earlier = std::exchange(open.gap, gap);
    open.gap.evictable = earlier.evictable;
    if (earlier.until > gap.since) open.gap.since = std::min(earlier.since, gap.since);
    open.check = is_new && gap.until_if_prompt < gap.until ? Check::prompt : Check::probe;
}

void Handover::on_answer(const Guid& writer,
                         SequenceRange held,
                         const Timing& timing,
                         MonoTime now) {
    using State = LiveRange::State;
    const auto gap = gaps_.find(writer);
    if (const auto found = ranges_.find(writer); found != ranges_.end()) {
        LiveRange& range = found->second;
        if (range.state == State::asked) {
            range.held = held;
            range.state = range.is_trusted ? State::delivered : State::sending;
            // A writer that could not answer for a while could not send either.
            if (now > after(range.since, Timing::unreachable)) range.since = now;
            if (gap != gaps_.end() && gap->second.gap.evictable)
                gap->second.gap.evictable = std::min(*gap->second.gap.evictable, held.first);
        } else if (range.state == State::sending && now >= due(range, Check::probe, timing)) {
            range.state = State::delivered;
        }
    }
    if (gap == gaps_.end() || gap->second.check != Check::timeout) return;
    resend_evicted(gap->second.gap, held);
    gaps_.erase(gap);
}

void Handover::on_end(const Guid& writer,
                      MonoTime last_heard,
                      bool has_exited,
                      const Timing& timing) {
    using State = LiveRange::State;
    if (const auto found = ranges_.find(writer); found != ranges_.end()) {
        LiveRange& range = found->second;
        const bool had_time =
            range.state == State::sending && last_heard >= due(range, Check::probe, timing);
        const bool has_sent = range.serves_history && (range.state == State::delivered || had_time);
        range.state = has_sent ? State::delivered : State::orphaned;
    }
    const auto open = gaps_.extract(writer);
    if (!open) return;
    const Gap& gap = open.mapped().gap;
    const MonoTime until = has_exited ? std::min(gap.until, gap.until_if_exit) : gap.until;
    if (gap.resends_at_end && last_heard < until) resend(gap.source, gap.since, gap.reason);
}

void Handover::on_reader_answered(std::optional<MonoTime> outage_since) {
    for (const Guid& source : std::exchange(unverified_, {})) {
        if (outage_since) resend(source, *outage_since, resend_after_outage);
    }
}

void Handover::resend(const Guid& source, MonoTime since, std::string_view reason) {
    MonoTime& known = resends_.since.try_emplace(source, since).first->second;
    known = std::min(known, since);
    resends_.reason = reason;
}

void Handover::resend_evicted(const Gap& gap, SequenceRange held) {
    if (!gap.evictable || held.first <= *gap.evictable) return;
    resends_.evicted[gap.source] = {*gap.evictable, previous(held.first)};
    resends_.reason = "the writer dropped samples while it was discovering the reader";
}

void Handover::settle_answers(const Evidence& evidence) {
    using State = LiveRange::State;
    for (auto& [writer, range] : ranges_) {
        if (range.state != State::asked) continue;
        const WriterEvidence known = evidence(writer, range.since);
        range.state = State::orphaned;
        if (!known.held || known.heard <= range.since) continue;
        range.state = range.is_trusted ? State::delivered : State::sending;
        range.held = *known.held;
        range.since = known.heard;
        checks_[writer] = Check::probe;
    }
}

MonoTime Handover::due(const LiveRange& range, Check check, const Timing& timing) {
    if (range.state != LiveRange::State::sending) return MonoTime::max();
    if (check == Check::prompt)
        return after(range.since, std::min(Timing::endpoint_discovery, timing.live_range));
    return after(range.since,
                 timing.live_range + (check == Check::timeout ? timing.writer_answer : Duration{}));
}

MonoTime Handover::due(const OpenGap& open) {
    if (open.check == Check::prompt) return open.gap.until_if_prompt;
    if (open.check == Check::probe) return open.gap.until;
    // Without an answer the gap stays open, and on_end() decides.
    return MonoTime::max();
}

std::vector<Guid> Handover::step(const Evidence& evidence,
                                 bool is_small,
                                 const Timing& timing,
                                 MonoTime now) {
    using State = LiveRange::State;
    std::vector<Guid> probes;
    for (auto& [writer, check] : checks_) {
        LiveRange& range = ranges_.at(writer);
        if (now < due(range, check, timing)) continue;
        const WriterEvidence known = evidence(writer, range.since);
        if (check == Check::prompt) {
            if (is_small && known.is_prompt) range.state = State::delivered;
            check = Check::probe;
        } else if (check == Check::timeout) {
            range.state = known.heard >= due(range, Check::probe, timing) ? State::delivered
                                                                          : State::orphaned;
        } else if (known.is_reader_unreachable) {
            range.since = after(now, Timing::unreachable);
        } else {
            probes.push_back(writer);
            range.since = now - timing.live_range;  // the timeout counts from this probe
            check = Check::timeout;
        }
    }
    step_gaps(evidence, now, probes);
    return probes;
}

void Handover::step_gaps(const Evidence& evidence, MonoTime now, std::vector<Guid>& probes) {
    for (auto& [writer, open] : gaps_) {
        if (now < due(open)) continue;
        if (open.check == Check::prompt && !evidence(writer, open.gap.since).is_prompt) {
            open.check = Check::probe;
        } else {
            probes.push_back(writer);
            open.gap.until = std::min(open.gap.until, now);
            open.check = Check::timeout;
        }
    }
}

MonoTime Handover::next_deadline(const Timing& timing) const {
    MonoTime next = MonoTime::max();
    for (const auto& [writer, check] : checks_)
        next = std::min(next, due(ranges_.at(writer), check, timing));
    for (const auto& [writer, open] : gaps_)
        next = std::min(next, due(open));
    return next;
}

Handover::LiveRange::State Handover::state_of(const Guid& source) const {
    auto state = LiveRange::State::orphaned;
    for (const auto& [writer, range] : ranges_) {
        if (range.source == source) state = std::min(state, range.state);
    }
    return state;
}

void Handover::clear_ranges() {
    ranges_.clear();
    checks_.clear();
}

}  // namespace durability::service
