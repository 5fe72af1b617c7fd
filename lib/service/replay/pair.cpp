#include "service/replay/pair.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

// An unanswered probe stands for a lost announcement or a busy process, so the timeout restarts.
MonoTime end_of(const Window& window, const WriterEvidence& known) {
    if (known.is_reader_unreachable) return MonoTime::max();
    const MonoTime end =
        known.is_responsive
            ? std::max(after(window.since, window.if_responsive), known.discovered_by)
            : after(std::max({window.since, known.discovered_by, known.missed}), window.timeout);
    return std::min(end, after(window.since, std::max(Timing::rediscovery, window.timeout)));
}

void Pair::open(const Window& window) {
    invariant(window.if_responsive <= window.timeout, "evidence only shortens a window");
    const bool was_active = is_active();
    const Window earlier = std::exchange(window_, window);
    if (was_active) {
        window_.after = std::min(earlier.after, window.after);
        window_.written = std::min(earlier.written, window.written);
        window_.may_drop = earlier.may_drop || window.may_drop;
    }
    if (!window.is_brief) last_break_ = std::max(last_break_, window.since);
    has_window_ = true;
    phase_ = Phase::open;
    due_ = after(window.since, std::min(window.if_responsive, Timing::unreachable));
}

void Pair::ask(const WriterEvidence& known, MonoTime now) {
    const bool is_silent = answer_ == Answer::none && known.heard <= asked_;
    if (is_silent || answer_ == Answer::pending) return;
    asked_ = now;
    received_ = known.received;
    answer_ = Answer::pending;
    if (!traits.answers_probes) on_answer({}, now);
}

void Pair::on_answer(SequenceRange held, MonoTime now) {
    const Answer before = std::exchange(answer_, Answer::given);
    has_ended_ = false;
    if (!std::exchange(is_asked_again_, false) && before == Answer::given) return;
    // Fast DDS lowers its last number when it drops an unregistered instance.
    const SequenceNumber last = std::max(held.last, received_);
    held_ = {held.empty() ? next(last) : held.first, last};
    // A writer that could not answer could not reach the reader either.
    if (before == Answer::none && phase_ != Phase::settled) {
        window_.since = last_break_ = now;
        // After an outage, only a periodic announcement tells each of the other.
        if (window_.is_between_hosts)
            window_.if_responsive = window_.timeout =
                std::max(window_.timeout, Timing::periodic_repair);
        phase_ = Phase::open;
        due_ = now;
    }
}

void Pair::add_dropped(SequenceRange held, Doubts& doubts) {
    if (!window_.may_drop || held.last <= window_.written) return;
    window_.written = held.last;
    doubts.add(traits.source,
               traits.serves_history ? Lack{window_.after, held.last, held, true}
                                     : Lack{window_.after, held.last},
               window_.is_outage ? resend_after_drop_in_outage : resend_after_drop);
}

void Pair::on_end(const EndedWriter& ended, Doubts& doubts) {
    has_ended_ = true;
    const bool needs_window = ended.group != nullptr && !ended.group->policy.is_cover();
    if (answer_ == Answer::pending || (needs_window && !has_window_)) answer_ = Answer::none;
    // Between hosts, only probes that go on until the timeout confirm the early end of a window.
    const bool is_unconfirmed = std::exchange(due_, MonoTime::max()) != MonoTime::max() &&
                                window_.is_between_hosts &&
                                ended.last_heard < after(window_.since, window_.timeout);
    const Phase phase = std::exchange(phase_, Phase::settled);
    if (phase == Phase::settled) {
        if (is_unconfirmed) add_dropped({ended.first_held, max_sequence_number}, doubts);
        return;
    }
    const bool has_outlived =
        phase == Phase::probed && is_last_probe_ && ended.last_heard > probed_;
    answer_ = has_outlived && !held_.empty() ? Answer::given : Answer::none;
    // A new writer that exits this late has stayed as long as it would without the daemon. Between
    // hosts, a lost packet may still have delayed the match.
    const MonoTime exit =
        after(window_.since, Timing::first_acknowledgement + Timing::endpoint_discovery);
    const bool has_stayed = window_.is_writer_new && !window_.is_between_hosts &&
                            ended.has_exited && ended.last_heard >= exit;
    is_assumed_ = !has_outlived && !ended.relies_on_service && (window_.is_trusted || has_stayed);
    if (has_outlived || is_assumed_)
        return add_dropped({ended.first_held, max_sequence_number}, doubts);
    doubts.add(traits.source,
               {window_.after},
               window_.is_outage ? resend_after_outage : resend_after_short_life);
}

// Dust DDS and RustDDS send no HEARTBEAT once everything is acknowledged. From the vendors that do,
// what arrives just after the probe may have been sent before a crash.
bool Pair::has_outlived_probe(MonoTime heard) const {
    const bool always_answers =
        traits.vendor == vendor::eclipse || traits.vendor == vendor::eprosima;
    return heard > after(asked_, always_answers ? Timing::round_trip : Duration{});
}

bool Pair::step(const WriterEvidence& known, const Timing& timing, MonoTime now, Doubts& doubts) {
    if (answer_ == Answer::pending && now >= after(asked_, timing.writer_answer)) {
        if (known.held && has_outlived_probe(known.heard)) on_answer(*known.held, now);
        if (answer_ == Answer::pending) answer_ = Answer::none;
    }
    if (!is_active()) return false;
    // A writer of any depth drops the instances that it unregisters.
    window_.may_drop = window_.may_drop || known.last_unregister > window_.written;
    const MonoTime end = end_of(window_, known);
    if (phase_ == Phase::settled && now >= due_) {
        due_ = MonoTime::max();
        // A probe that was lost since shows that the evidence for an early end was misleading.
        if (window_.is_between_hosts &&
            probed_ < std::min(end, after(window_.since, window_.timeout))) {
            window_.is_trusted = true;
            phase_ = Phase::open;
            due_ = now;
        }
    }
    bool probes = false;
    if (phase_ == Phase::open && now >= due_) {
        // What a writer drops during a long window should not wait for its end.
        probes = now >= end || (window_.may_drop && !known.is_reader_unreachable);
        due_ = std::min(end, after(now, Timing::unreachable));
    }
    if (probes) {
        phase_ = Phase::probed;
        probed_ = now;
        is_last_probe_ = now >= end;
        ask(known, now);
    }
    if (phase_ == Phase::probed) conclude(known, now, doubts);
    return probes;
}

// Only stored samples can be sent, so the daemon first catches up with the answer.
void Pair::conclude(const WriterEvidence& known, MonoTime now, Doubts& doubts) {
    due_ = MonoTime::max();
    if (answer_ != Answer::given) return;
    if (is_ahead(known)) {
        due_ = after(now, std::max(Timing::probe_answer, (now - probed_) / 2));
        return;
    }
    if (known.first_written > window_.matched_by && known.first_written != MonoTime::max())
        window_.may_drop = false;
    add_dropped(held_, doubts);
    if (const MonoTime end = end_of(window_, known); probed_ < end) {
        phase_ = Phase::open;
        due_ = std::min(end, after(now, Timing::unreachable));
        return;
    }
    phase_ = Phase::settled;
    if (window_.is_between_hosts && window_.may_drop && now < after(window_.since, window_.timeout))
        due_ = after(window_.since, window_.timeout);
}

MonoTime Pair::next_deadline(const Timing& timing) const {
    return answer_ == Answer::pending ? std::min(due_, after(asked_, timing.writer_answer)) : due_;
}

}  // namespace durability::service
