#include "service/replay/handover.hpp"

#include <algorithm>

namespace durability::service {

void Handover::ask(const Guid& writer, LiveRange range) {
    range.state = range.serves_history ? LiveRange::State::asked : LiveRange::State::delivered;
    range.check = Check::prompt;
    ranges_[writer] = range;
}

void Handover::open_gap(const Guid& writer, const Gap& gap) {
    const auto [entry, is_new] = gaps_.try_emplace(writer, gap);
    Gap& open = entry->second;
    if (!is_new && gap.until <= open.until) return;
    const Gap earlier = std::exchange(open, gap);
    open.contends = open.contends || (earlier.contends && earlier.check != Check::timeout);
    if (earlier.until > gap.since) open.since = std::min(earlier.since, gap.since);
    open.check = is_new && gap.until_if_prompt < gap.until ? Check::prompt : Check::probe;
}

void Handover::on_answer(const Guid& writer,
                         SequenceRange held,
                         const Timing& timing,
                         MonoTime now) {
    using State = LiveRange::State;
    answers_[writer] = held;
    if (const auto found = ranges_.find(writer); found != ranges_.end()) {
        LiveRange& range = found->second;
        if (range.state == State::asked) {
            range.held = held;
            range.state = range.is_trusted ? State::delivered : State::sending;
            // A writer that could not answer for a while could not send either.
            if (now > after(range.since, Timing::unreachable)) range.since = now;
        } else if (range.state == State::sending && now >= due(range, Check::probe, timing)) {
            range.state = State::delivered;
        }
    }
    const auto gap = gaps_.find(writer);
    if (gap == gaps_.end() || gap->second.check != Check::timeout) return;
    // A writer that could not answer for a while sends its history only now.
    if (gap->second.contends && now > after(gap->second.until, Timing::unreachable))
        later_contenders_[gap->second.source] = after(now, Timing::periodic_repair);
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
    answers_.erase(writer);
    const auto open = gaps_.extract(writer);
    if (!open) return;
    const Gap& gap = open.mapped();
    if (gap.contends && gap.check != Check::timeout) contenders_.insert(gap.source);
    const MonoTime until = has_exited ? std::min(gap.until, gap.until_if_exit) : gap.until;
    if (gap.resends_at_end && last_heard < until) resend(gap.source, gap.since, gap.reason);
}

void Handover::await_reader(const Guid& source, MonoTime now) {
    // An older outage is known by now.
    unverified_.try_emplace(source, now - 2 * Timing::unreachable);
}

void Handover::on_reader_answered(std::optional<MonoTime> outage_since) {
    silent_since_.reset();
    for (const auto& [source, since] : std::exchange(unverified_, {})) {
        if (outage_since) resend(source, *outage_since, resend_after_outage);
    }
}

void Handover::resend(const Guid& source, MonoTime since, std::string_view reason) {
    MonoTime& known = resends_.since.try_emplace(source, since).first->second;
    known = std::min(known, since);
    resends_.reason = reason;
}

void Handover::add_contender(const Guid& source, MonoTime until) {
    contenders_.insert(source);
    later_contenders_[source] = until;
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
        range.check = Check::probe;
    }
}

MonoTime Handover::due(const LiveRange& range, Check check, const Timing& timing) {
    if (range.state != LiveRange::State::sending) return MonoTime::max();
    if (check == Check::prompt)
        return after(range.since, std::min(Timing::endpoint_discovery, timing.live_range));
    return after(range.since,
                 timing.live_range + (check == Check::timeout ? timing.writer_answer : Duration{}));
}

MonoTime Handover::due(const Gap& gap) {
    if (gap.check == Check::prompt) return gap.until_if_prompt;
    if (gap.check == Check::probe) return gap.until;
    return gap.is_unanswered ? MonoTime::max() : after(gap.until, Timing::rediscovery);
}

std::vector<Guid> Handover::step(const Evidence& evidence,
                                 bool is_small,
                                 const Timing& timing,
                                 MonoTime now) {
    using State = LiveRange::State;
    std::vector<Guid> probes;
    for (auto& [writer, range] : ranges_) {
        if (now < due(range, range.check, timing)) continue;
        const WriterEvidence known = evidence(writer, range.since);
        if (range.check == Check::prompt) {
            if (is_small && known.is_prompt) range.state = State::delivered;
            range.check = Check::probe;
        } else if (range.check == Check::timeout) {
            range.state = known.heard >= due(range, Check::probe, timing) ? State::delivered
                                                                          : State::orphaned;
        } else if (known.is_reader_unreachable) {
            range.since = after(now, Timing::unreachable);
        } else {
            probes.push_back(writer);
            range.since = now - timing.live_range;  // the timeout counts from this probe
            range.check = Check::timeout;
        }
    }
    step_gaps(evidence, now, probes);
    for (const auto& [source, time] : later_contenders_) {
        if (time <= now) contenders_.insert(source);
    }
    std::erase_if(later_contenders_, [now](const auto& entry) { return entry.second <= now; });
    return probes;
}

void Handover::step_gaps(const Evidence& evidence, MonoTime now, std::vector<Guid>& probes) {
    std::vector<Guid> closed;
    for (auto& [writer, open] : gaps_) {
        if (now < due(open)) continue;
        if (open.check == Check::timeout) {
            // Some writers answer no probe. If the process is silent too, on_end() decides.
            open.is_unanswered = true;
            if (evidence(writer, open.since).heard > open.until) closed.push_back(writer);
        } else if (open.check == Check::prompt && !evidence(writer, open.since).is_prompt) {
            open.check = Check::probe;
        } else {
            probes.push_back(writer);
            if (open.contends && open.is_between_hosts && now < open.until)
                later_contenders_[open.source] = open.until;
            if (open.contends && open.may_await_heartbeat)
                later_contenders_[open.source] = after(now, Timing::periodic_repair);
            open.until = std::min(open.until, now);
            if (open.contends) contenders_.insert(open.source);
            open.check = Check::timeout;
        }
    }
    for (const Guid& writer : closed)
        gaps_.erase(writer);
}

SequenceRange Handover::last_answer(const Guid& writer) const {
    const auto answer = answers_.find(writer);
    return answer == answers_.end() ? SequenceRange{} : answer->second;
}

std::multimap<Guid, MonoTime> Handover::unconfirmed() const {
    std::multimap<Guid, MonoTime> sources(resends_.since.begin(), resends_.since.end());
    if (silent_since_) sources.emplace(Guid{}, *silent_since_);
    sources.insert(unverified_.begin(), unverified_.end());
    for (const auto& [writer, gap] : gaps_) {
        if (gap.resends_at_end || gap.contends)
            sources.emplace(gap.source, gap.resends_at_end ? gap.since : MonoTime::max());
    }
    for (const Guid& source : contenders_)
        sources.emplace(source, MonoTime::max());
    for (const auto& [source, time] : later_contenders_)
        sources.emplace(source, MonoTime::max());
    return sources;
}

MonoTime Handover::next_deadline(const Timing& timing) const {
    MonoTime next = MonoTime::max();
    for (const auto& [writer, range] : ranges_)
        next = std::min(next, due(range, range.check, timing));
    for (const auto& [writer, open] : gaps_)
        next = std::min(next, due(open));
    for (const auto& [source, time] : later_contenders_)
        next = std::min(next, time);
    return next;
}

Handover::LiveRange::State Handover::state_of(const Guid& source) const {
    auto state = LiveRange::State::orphaned;
    for (const auto& [writer, range] : ranges_) {
        if (range.source == source) state = std::min(state, range.state);
    }
    return state;
}

}  // namespace durability::service
