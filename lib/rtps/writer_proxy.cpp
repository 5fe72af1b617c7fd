#include "rtps/writer_proxy.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace durability::rtps {

namespace {

// As Cyclone DDS does (fact sheet 6.1): long enough for any reordering, short enough to recover.
constexpr Duration any_count_after = std::chrono::milliseconds{500};

// How long a GAP waits for the HEARTBEAT or DATA that shows that its numbers exist; normally the
// same datagram has it.
constexpr Duration early_gap_lifetime = std::chrono::milliseconds{100};
constexpr std::size_t max_early_gaps = 16;

}  // namespace

WriterProxy::WriterProxy(const Guid& guid,
                         SequenceNumber resume_after,
                         HeldBytes& held,
                         std::size_t max_ahead,
                         std::size_t max_absent_ranges)
    : guid_(guid),
      resume_after_(std::max(resume_after, SequenceNumber{0})),
      received_(resume_after_),
      committed_(resume_after_),
      ahead_(held, max_ahead),
      absent_(std::max<std::size_t>(max_absent_ranges, 1)),
      early_gaps_(max_early_gaps) {}

SequenceNumber WriterProxy::announced_last() const {
    return std::max(heartbeat_last_, received_);
}

SequenceNumber WriterProxy::evidence() const {
    return std::max(announced_last(), highest_data_);
}

bool WriterProxy::is_absent(SequenceNumber number) const {
    const auto range = absent_.at_or_above(number);
    return range && range->numbers.contains(number);
}

Arrived WriterProxy::classify(SequenceNumber number) const {
    if (!wire::is_valid(number)) return Arrived::refused;
    if (number <= received_) return Arrived::duplicate;
    if (number == next(received_)) return Arrived::in_order;
    return ahead_.contains(number) ? Arrived::duplicate : Arrived::ahead;
}

bool WriterProxy::hold(ReceivedSample sample, MonoTime now) {
    const SequenceNumber number = sample.number;
    if (!ahead_.put(std::move(sample))) return false;
    highest_data_ = std::max(highest_data_, number);
    apply_early_gaps(now);
    note_data(number);
    if (unconfirmed_first_ && number >= *unconfirmed_first_ && is_near(number)) {
        confirm(*unconfirmed_first_);
        unconfirmed_first_.reset();
    }
    return true;
}

bool WriterProxy::accept_heartbeat_count(std::int32_t count, MonoTime now) {
    const auto bits = static_cast<std::uint32_t>(count);
    const bool newer = static_cast<std::int32_t>(bits - last_count_) > 0;
    if (count_accepted_at_ && !newer && now - *count_accepted_at_ < any_count_after) return false;
    last_count_ = bits;
    count_accepted_at_ = now;
    return true;
}

void WriterProxy::on_heartbeat(SequenceNumber first, SequenceNumber last, MonoTime now) {
    // The newest HEARTBEAT is right, also when it names less than one before: that one was forged.
    heartbeat_first_ = first;
    heartbeat_last_ = last;
    apply_early_gaps(now);
    watch_for_restart(last, now);
    heartbeat_seen_ = true;
    on_first(first);
}

// A writer that keeps naming numbers below what is stored counts from the start again. A
// single such HEARTBEAT may have been overtaken by its DATA, except for the first one after a
// match.
void WriterProxy::watch_for_restart(SequenceNumber last, MonoTime now) {
    if (last >= committed_ || committed_ == dropped_from_) {
        low_since_.reset();
        numbering_restarted_ = false;
        return;
    }
    if (!low_since_) low_since_ = now;
    const bool at_once = !heartbeat_seen_ && !expects_late_heartbeat_ && last < resume_after_;
    if (at_once || now - *low_since_ >= any_count_after) numbering_restarted_ = true;
}

void WriterProxy::on_first(SequenceNumber first) {
    if (first <= next(received_)) {
        unconfirmed_first_.reset();
        return;
    }
    if (unconfirmed_first_) {
        confirm(std::min(*unconfirmed_first_, first));
    } else if (!ahead_.empty() && ahead_.last() >= first && is_near(ahead_.last())) {
        confirm(first);
        return;
    }
    unconfirmed_first_ = first;
}

// No further than what can be held: a single message may be forged that claims more.
bool WriterProxy::is_near(SequenceNumber number) const {
    return static_cast<std::uint64_t>(number.value - received_.value) <= ahead_.max_count();
}

void WriterProxy::confirm(SequenceNumber first) {
    absent_.insert({next(received_), previous(first)}, AbsentRanges::Reason::lost);
}

void WriterProxy::on_gap(const wire::Gap& gap, MonoTime now) {
    const SequenceNumber known = evidence();
    const auto add = [&](SequenceNumber first, SequenceNumber last) {
        first = std::max(first, next(received_));
        absent_.insert({first, std::min(last, known)}, AbsentRanges::Reason::irrelevant);
        if (last <= known) return;
        if (now - early_gaps_at_ >= early_gap_lifetime) early_gaps_.clear();
        early_gaps_at_ = now;
        early_gaps_.insert({std::max(first, next(known)), last}, AbsentRanges::Reason::irrelevant);
    };
    add(gap.start, previous(gap.list.base));
    gap.list.for_each([&add](SequenceNumber number) { add(number, number); });
}

void WriterProxy::apply_early_gaps(MonoTime now) {
    if (early_gaps_.empty()) return;
    if (now - early_gaps_at_ >= early_gap_lifetime) {
        early_gaps_.clear();
        return;
    }
    const SequenceNumber known = evidence();
    early_gaps_.erase_through(received_);
    auto range = early_gaps_.at_or_above(next(received_));
    while (range && range->numbers.first <= known) {
        absent_.insert({range->numbers.first, std::min(range->numbers.last, known)}, range->reason);
        range = early_gaps_.at_or_above(next(range->numbers.last));
    }
    early_gaps_.erase_through(known);
}

void WriterProxy::give_up(SequenceNumber number, AbsentRanges::Reason reason) {
    const Arrived place = classify(number);
    if (place != Arrived::in_order && place != Arrived::ahead) return;
    absent_.insert({number, number}, reason);
    highest_data_ = std::max(highest_data_, number);
}

bool WriterProxy::commit(SequenceNumber through) {
    const SequenceNumber safe = std::min(through, received_);
    if (safe <= committed_) return false;
    committed_ = safe;
    return true;
}

void WriterProxy::go_back(SequenceNumber after) {
    if (after >= received_) return;
    while (!ahead_.empty())
        std::ignore = ahead_.take_first();
    unconfirmed_first_.reset();
    // That the writer has got so far stays known, so that it can be asked.
    heartbeat_last_ = std::max(heartbeat_last_, received_);
    received_ = std::max(after, committed_);
}

void WriterProxy::advance(std::vector<ReceivedSample>& out) {
    while (deliver_held(out) || skip_absent(out)) {
    }
    absent_.erase_through(received_);
    if (unconfirmed_first_ && *unconfirmed_first_ <= next(received_)) unconfirmed_first_.reset();
    invariant(!ahead_.contains(next(received_)) && !is_absent(next(received_)),
              "what can be delivered is delivered at once");
    invariant(committed_ <= received_, "nothing is acknowledged before it was received");
}

bool WriterProxy::deliver_held(std::vector<ReceivedSample>& out) {
    if (ahead_.empty() || ahead_.first() != next(received_)) return false;
    ReceivedSample lowest = ahead_.take_first();
    delivered(lowest.number);
    out.push_back(std::move(lowest));
    return true;
}

bool WriterProxy::skip_absent(std::vector<ReceivedSample>& out) {
    const SequenceNumber first = next(received_);
    const auto range = absent_.at_or_above(first);
    if (!range || range->numbers.first > first) return false;
    SequenceNumber through = range->numbers.last;
    if (!ahead_.empty()) through = std::min(through, previous(ahead_.first()));
    if (through < first) return false;

    ReceivedSample skipped;
    skipped.writer = guid_;
    skipped.first = first;
    skipped.number = through;
    skipped.irrelevant = true;
    skipped.lost = range->reason != AbsentRanges::Reason::irrelevant;
    skipped.too_large = range->reason == AbsentRanges::Reason::too_large;
    if (skipped.lost) lost_ += static_cast<std::uint64_t>(through.value - first.value) + 1U;
    out.push_back(std::move(skipped));
    move_to(through);
    return true;
}

void WriterProxy::flush(std::vector<ReceivedSample>& out) {
    advance(out);
    while (!ahead_.empty() && (ahead_.first() <= heartbeat_last_ || is_near(ahead_.first()))) {
        absent_.insert({next(received_), previous(ahead_.first())}, AbsentRanges::Reason::lost);
        advance(out);
    }
}

std::optional<SequenceNumber> WriterProxy::first_missing(SequenceNumber from) const {
    SequenceNumber number = std::max(from, next(received_));
    const HeldSamples::ByNumber& ahead = ahead_.all();
    auto held = ahead.lower_bound(number);
    while (number <= heartbeat_last_) {
        while (held != ahead.end() && held->first < number)
            ++held;
        if (held != ahead.end() && held->first == number) {
            ++number;
            continue;
        }
        const auto range = absent_.at_or_above(number);
        if (!range || !range->numbers.contains(number)) return number;
        number = next(range->numbers.last);
        if (held != ahead.end() && held->first < number) held = ahead.lower_bound(number);
    }
    return std::nullopt;
}

std::uint64_t WriterProxy::missing_count() const {
    if (heartbeat_last_ <= received_) return 0;
    const auto span = static_cast<std::uint64_t>(heartbeat_last_.value - received_.value);
    std::uint64_t here = absent_.count_in({next(received_), heartbeat_last_});
    for (const auto& [number, sample] : ahead_.all()) {
        if (number <= heartbeat_last_ && !is_absent(number)) ++here;
    }
    return here < span ? span - here : 0;
}

}  // namespace durability::rtps
