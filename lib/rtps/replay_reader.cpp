#include "rtps/replay_reader.hpp"

#include "wire/inline_qos.hpp"

#include <algorithm>
#include <iterator>

namespace durability::rtps {
namespace {

// What it takes to hear of readers that were created together.
constexpr Duration patience_with_siblings = std::chrono::milliseconds{20};

std::size_t wire_size(const ReplaySample& sample) {
    return sample.payload.size() + sample.inline_qos.size() + 36;
}

// The first of the consecutive numbers with which the set ends.
template <class Set>
auto tail_of(const Set& set) {
    auto first = set.base.value + set.num_bits;
    while (first > set.base.value && set.contains({first - 1}))
        --first;
    return first;
}

}  // namespace

// A reader that is owed nothing does not need it, and others of its process that are still behind
// would take it for the end of their history (fact sheet 12.1).
bool ReplayReader::needs_empty_heartbeat(const ReplayContext& context) const {
    return !context.process_confirmed && !context.singly && share_.samples() > 0;
}

std::vector<SequenceRange> ReplayReader::unacknowledged() const {
    SequenceNumber from = acked_;
    if (share_.end()) {
        for (const LoadedSet& set : sets_) {
            if (set.first <= acked_) from = set.first;
        }
    }
    return share_.owned_from(from);
}

ReplayReader::Loaded* ReplayReader::find_loaded(SequenceNumber number) {
    if (loaded_.empty() || number < loaded_.front().number) return nullptr;
    // The numbers are usually consecutive.
    const auto offset = static_cast<std::size_t>(number.value - loaded_.front().number.value);
    if (offset < loaded_.size() && loaded_[offset].number == number) return &loaded_[offset];
    const auto found = std::ranges::lower_bound(loaded_, number, {}, &Loaded::number);
    return found != loaded_.end() && found->number == number ? &*found : nullptr;
}

void ReplayReader::close(const std::vector<SequenceRange>& owned, MonoTime now) {
    if (share_.open().empty()) return;
    share_.close(owned);
    heartbeat_delay_ = {};
    heartbeat_due_ = traits_.reliable && !complete() ? now : MonoTime::max();
}

void ReplayReader::begin(const std::vector<SequenceRange>& owned,
                         std::vector<SequenceRange> open,
                         SequenceNumber high,
                         MonoTime now,
                         std::optional<SequenceNumber> end) {
    begun_ = true;
    share_.add(owned, std::move(open), high, end);
    heartbeat_delay_ = {};
    // A HEARTBEAT would put others of its process in sync that exist and are not known yet: they
    // would miss their history with this one (fact sheet 12.1).
    const bool may_wait = traits_.shares_position && share_.samples() == 0;
    quiet_until_ = may_wait ? after(now, patience_with_siblings) : now;
    heartbeat_due_ = traits_.reliable ? quiet_until_ : MonoTime::max();
}

void ReplayReader::go_on(SequenceNumber high) {
    begun_ = true;
    share_.extend(high);
    acked_ = next_send_ = next_load_ = next(high);
    heartbeat_due_ = MonoTime::max();
}

void ReplayReader::set_position(SequenceNumber high) {
    go_on(high);
    begun_ = traits_.has_stored_position = false;
}

std::size_t ReplayReader::supersede(std::uint64_t instance,
                                    const std::function<bool(Timestamp)>& is_replaced,
                                    MonoTime now) {
    std::size_t count = 0;
    for (Loaded& loaded : loaded_) {
        ReplaySample& sample = loaded.sample;
        if (!sample.available || sample.instance != instance ||
            !is_replaced(sample.source_timestamp)) {
            continue;
        }
        // Its size stays what was counted.
        sample.available = false;
        charge(loaded, 0);
        ++count;
        if (loaded.number < next_send_ && traits_.reliable) heartbeat_due_ = now;
    }
    return count;
}

void ReplayReader::extend(SequenceNumber high, MonoTime now) {
    if (!begun_ || high <= share_.high()) return;
    share_.extend(high);
    heartbeat_delay_ = {};
    quiet_until_ = now;
    if (traits_.reliable) heartbeat_due_ = now;
}

void ReplayReader::confirm_position(SequenceNumber high, MonoTime now) {
    extend(high, now);
    if (!begun_ || !traits_.reliable) return;
    is_position_in_doubt_ = true;
    heartbeat_delay_ = {};
    heartbeat_due_ = now;
}

void ReplayReader::bypass(const ReplayReader* sibling) {
    bypassed_ = sibling == nullptr ? std::nullopt : std::optional(sibling->channel_);
}

// Cyclone DDS moves the shared position past the first HEARTBEAT that it sees, and past a GAP for
// any reader. A best-effort reader confirms neither, so both go in front of the samples. The GAP
// also discards incomplete samples, and must not be repeated between fragments.
void ReplayReader::skip_shared_position(const ReplayContext& context, Outbox& out) const {
    if (traits_.shares_position && traits_.catches_up && context.singly &&
        !context.process_confirmed)
        put_heartbeat(share_.high(), true, context, out);
    if (bypassed_ && share_.next_owned(acked_))
        bypassed_->gap({SequenceNumber{1}, share_.high()}, out);
}

void ReplayReader::charge(Loaded& loaded, std::size_t octets) {
    in_flight_ = in_flight_ - loaded.charged + octets;
    loaded.charged = octets;
}

void ReplayReader::number_set(SequenceNumber number, ReplaySample& sample) {
    if (!sample.available || !sample.coherent_set) return;
    auto set = std::ranges::upper_bound(sets_, number, {}, &LoadedSet::first);
    if (set == sets_.begin() || std::prev(set)->id != *sample.coherent_set) {
        set = std::next(sets_.insert(set, {number, *sample.coherent_set}));
    }
    wire::add_coherent_set(sample.inline_qos, std::prev(set)->first);
}

void ReplayReader::acknowledge(SequenceNumber base) {
    if (base <= acked_) return;
    acked_ = base;
    ++progress_;
    while (!loaded_.empty() && loaded_.front().number < base) {
        Loaded& front = loaded_.front();
        // A number acknowledged before it was sent reached the reader through another of its
        // process.
        if (front.number >= next_send_) loaded_octets_ -= wire_size(front.sample);
        charge(front, 0);
        loaded_.pop_front();
    }
    next_send_ = std::max(next_send_, base);
    next_load_ = std::max(next_load_, base);
    while (sets_.size() > 1 && sets_[1].first <= base)
        sets_.pop_front();
    heartbeat_delay_ = {};
    if (settled() && !is_position_in_doubt_) heartbeat_due_ = MonoTime::max();
}

void ReplayReader::on_acknack(const wire::AckNack& acknack,
                              const ReplayContext& context,
                              MonoTime now,
                              Outbox& out) {
    // While its share is being worked out it is shown nothing, not even an empty range: that would
    // end the time in which readers of a Cyclone DDS process can share one run, and take the chance
    // to address this one alone.
    if (!begun_) return;
    if (acknack.state.base > next(share_.high())) return;  // claims what it was never offered
    const wire::SequenceNumberSet& wanted = acknack.state;
    if (probe_.is_running()) {
        probe_.on_answer(wanted.contains(next_send_));
        if (probe_.is_running()) heartbeat_due_ = now;
        heartbeat_delay_ = {};
    }
    if (wanted.base > acked_ && !loses_packets() && channel_.is_local()) pacer_.speed_up();
    acknowledge(wanted.base);
    polls_.confirm({wanted.base});
    SequenceNumber in_flight = next_send_;
    if (announces_all(context)) requested_below_ = {wanted.base.value + wanted.num_bits};
    // One datagram is resent in any case, which is cheaper than waiting for a second request.
    if (announces_all(context) && in_flight_ > replay_pace::max_datagram) {
        const StreamPosition arrived = polls_.overdue(now);
        const SequenceNumber begun = arrived.fragment > 1 ? next(arrived.number) : arrived.number;
        in_flight = std::min(in_flight, std::max(begun, {tail_of(wanted)}));
    }
    repair(wanted, in_flight, context, now, out);
    if (acknack.final) return;
    const MonoTime due = settled() ? pace_.answer_at(now) : now;
    if (!settled() || due > now) {
        heartbeat_due_ = std::min(heartbeat_due_, due);
        return;
    }
    send_heartbeat(context, now, out);
}

void ReplayReader::repair(const wire::SequenceNumberSet& wanted,
                          SequenceNumber in_flight,
                          const ReplayContext& context,
                          MonoTime now,
                          Outbox& out) {
    if (wanted.num_bits == 0) return;
    const Outbox::SinglePackets single_packets(out);
    std::optional<SequenceRange> gap;
    wanted.for_each([&](SequenceNumber number) {
        // What was not sent yet comes in any case.
        if (number >= in_flight || number > share_.high()) return;
        note_loss(now);
        // It keeps what it has acknowledged, also when it begins anew and asks for everything.
        if (share_.owns(number) && number >= acked_) {
            repair_one(number, context, now, out);
            return;
        }
        if (gap && next(gap->last) == number) {
            gap->last = number;
            return;
        }
        if (gap) channel_.gap(*gap, out);
        gap = SequenceRange{number, number};
    });
    if (gap) channel_.gap(*gap, out);
}

void ReplayReader::note_loss(MonoTime now) {
    if (!loses_packets()) pacer_.slow_down();
    lost_below_ = next_send_;
    // It speaks: a HEARTBEAT need not wait as long as for a reader that may be gone.
    heartbeat_delay_ = {};
    heartbeat_due_ = now;
}

void ReplayReader::repair_one(SequenceNumber number,
                              const ReplayContext& context,
                              MonoTime now,
                              Outbox& out) {
    if (number == share_.end()) return send_end(context, out);
    Loaded* loaded = find_loaded(number);
    if (loaded == nullptr) return;  // acknowledged
    if (loaded->repaired != MonoTime::min() &&
        now - loaded->repaired < replay_pace::repair_interval)
        return;
    loaded->repaired = now;
    if (!loaded->sample.available) {
        channel_.gap({number, number}, out);
        return;
    }
    last_sent_ = now;
    if (loaded->fragments == 0) {
        send_data(number, loaded->sample, context, out);
        return;
    }
    // Nothing of it arrived: its fragments go out again under the window, from pump().
    loaded->fragments_sent = 0;
    loaded->fragments_acked = 0;
    loaded->is_held = false;
    loaded->requested.clear();
    may_be_under_way_ = true;
    charge(*loaded, 0);
}

void ReplayReader::on_nack_frag(const wire::NackFrag& nack,
                                const ReplayContext& context,
                                MonoTime now,
                                Outbox& out) {
    if (!begun_ || nack.number >= next_send_) return;
    Loaded* loaded = find_loaded(nack.number);
    if (loaded == nullptr || !loaded->sample.available) {
        if (share_.owns(nack.number)) repair_one(nack.number, context, now, out);
        return;
    }
    const std::uint32_t confirmed = nack.state.base.value - 1;
    if (confirmed > loaded->fragments_sent || loaded->fragments == 0) return;
    pacer_.resume();
    loaded->is_held = false;
    if (confirmed > loaded->fragments_acked) {
        loaded->fragments_acked = confirmed;
        ++progress_;
        loaded->repaired = MonoTime::min();
        heartbeat_delay_ = {};
    }
    charge(*loaded,
           std::size_t{loaded->fragments_sent - loaded->fragments_acked} *
               channel_.fragment_size(loaded->sample));
    const StreamPosition arrived = polls_.answered(now);
    polls_.confirm({nack.number, confirmed + 1});
    std::uint32_t in_flight = loaded->fragments_sent + 1;
    const bool was_polled_inside = announces_all(context) || is_polled_inside(*loaded);
    // A set that ends early says that the fragments behind it have arrived.
    const bool is_open_ended = nack.state.num_bits == wire::max_set_bits ||
                               confirmed + nack.state.num_bits >= loaded->fragments;
    if (was_polled_inside && is_open_ended && arrived.number <= nack.number) {
        const std::uint32_t unsent = arrived.number == nack.number ? arrived.fragment : 1;
        in_flight = std::min(in_flight, std::max(unsent, tail_of(nack.state)));
    }
    if (confirmed + 1 >= in_flight) {
        // A slower link shows as a queue before it loses anything.
        const bool keeps_up = !loses_packets() && loaded->charged < replay_pace::poll_octets / 2;
        if (channel_.is_local() || keeps_up) pacer_.speed_up();
        return;
    }
    if (now < after(loaded->repaired, replay_pace::repair_interval / 2)) return;
    if (loaded->sample.has_large_fragments) return queue_repair(*loaded, nack.state, in_flight);
    repair_fragments(*loaded, nack.state, in_flight, context, now, out);
}

// One NACK_FRAG can request 16 MB of large fragments, and the reader's buffer holds three.
void ReplayReader::queue_repair(Loaded& loaded,
                                const wire::FragmentNumberSet& wanted,
                                std::uint32_t in_flight) {
    if (!loaded.requested.empty()) return;
    wanted.for_each([&](FragmentNumber fragment) {
        if (fragment.value < in_flight) loaded.requested.push_back(fragment.value);
    });
    std::ranges::reverse(loaded.requested);
    may_be_under_way_ = true;
    heartbeat_delay_ = {};
    if (loaded.requested.size() * replay_pace::large_fragment > replay_pace::poll_octets)
        pacer_.slow_down();
}

void ReplayReader::repair_fragments(Loaded& loaded,
                                    const wire::FragmentNumberSet& wanted,
                                    std::uint32_t in_flight,
                                    const ReplayContext& context,
                                    MonoTime now,
                                    Outbox& out) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> runs;  // first and last fragment
    wanted.for_each([&](FragmentNumber fragment) {
        if (fragment.value >= in_flight) return;
        if (runs.empty() || runs.back().second + 1 != fragment.value)
            runs.emplace_back(fragment.value, fragment.value);
        runs.back().second = fragment.value;
    });
    if (runs.empty()) return;
    loaded.repaired = last_sent_ = heartbeat_due_ = now;
    heartbeat_delay_ = {};
    // On this host only an overflow loses datagrams, and small ones overflow a buffer sooner. But a
    // reader that has none of the full datagrams may be truncating them.
    const std::uint32_t packed = channel_.fragments_per_submessage(loaded.sample);
    const bool has_full_datagram =
        runs.front().first > 1 ||
        runs.front().second + packed < std::min(in_flight, wire::max_set_bits);
    std::optional<Outbox::SinglePackets> single_packets;
    if (!channel_.is_bulk(loaded.sample) || !has_full_datagram || loses_packets()) {
        note_loss(now);
        single_packets.emplace(out);
    }
    std::size_t octets = 0;
    for (auto [first, last] : runs) {
        octets += std::size_t{last - first + 1} * channel_.fragment_size(loaded.sample);
        while (first <= last)
            first += send_fragments(loaded.number, loaded.sample, first, last, context, out);
    }
    pacer_.spend(octets, now);
    if (octets > Outbox::max_local_datagram) pacer_.slow_down();
}

void ReplayReader::pump(const ReplayContext& context, MonoTime now, Outbox& out) {
    if (asks_position() && now >= heartbeat_due_) {
        put_heartbeat(SequenceNumber{0}, false, context, out);
        repeat_heartbeat(now);
    }
    if (!begun_) return;
    if (context.barrier != max_sequence_number) {
        // A HEARTBEAT or the numbers below the barrier would make it one of those in sync, which
        // the GAP for the others then moves along. The writer calls again when the barrier is
        // lifted.
        heartbeat_due_ = pace_due_ = MonoTime::max();
        return;
    }
    std::optional<Outbox::SinglePackets> single_packets;
    if (loses_packets()) single_packets.emplace(out);
    // Before a HEARTBEAT or GAP can bring this reader in sync with the shared position.
    if (bypassed_ && next_send_ <= share_.next_owned(acked_)) skip_shared_position(context, out);
    Step step = Step::sent;
    while ((step = send_next(context, now, out)) == Step::sent) {
        last_sent_ = now;
        if (since_heartbeat_ >= replay_pace::window / 4 && under_way() == nullptr &&
            !polls_inside_samples(context))
            send_heartbeat(context, now, out);
    }
    if (!traits_.reliable) return;
    poll_after_burst(context, now, out);
    pace_due_ = MonoTime::max();
    if (step != Step::paced) return;
    pace_due_ = pacer_.next_burst();
    if (under_way() != nullptr) pace_due_ = std::max(pace_due_, out.large_from());
}

// On a link that loses packets, repairs would only compete with the rest of the sample.
bool ReplayReader::is_polled_inside(const Loaded& loaded) const {
    return loaded.sample.payload.size() > replay_pace::poll_octets &&
           (channel_.is_local() || !loses_packets());
}

void ReplayReader::poll_after_burst(const ReplayContext& context, MonoTime now, Outbox& out) {
    Loaded* const partial = under_way();
    const bool is_due = heartbeat_due_ <= now;
    // Under a rate limit the next sample may be long in coming.
    const bool is_rate_limited = now < after(out.large_from(), replay_pace::first_heartbeat_delay);
    if (partial == nullptr && !is_due && !is_rate_limited && polls_inside_samples(context)) {
        heartbeat_due_ = std::min(heartbeat_due_, after(now, replay_pace::first_heartbeat_delay));
    } else if (partial == nullptr || partial->is_held) {
        if (is_due || since_heartbeat_ > 0) send_heartbeat(context, now, out);
    } else if (!is_polled_inside(*partial) || !partial->requested.empty() ||
               (!partial->sample.has_large_fragments &&
                partial->fragments - partial->fragments_sent <= 2 * wire::max_set_bits)) {
        // An answer could only ask for what is on its way. The question follows the sample.
        heartbeat_due_ = MonoTime::max();
    } else if (!std::exchange(partial->is_polled, true) && !is_in_requested_range()) {
        // Fast DDS reads nothing while it allocates the sample, which its first answer has ended.
        send_heartbeat(context, now, out);
        const auto megabytes =
            partial->sample.has_large_fragments ? std::ssize(partial->sample.payload) >> 20 : 0;
        pacer_.pause(after(
            now, replay_pace::first_heartbeat_delay + std::chrono::milliseconds{2} * megabytes));
    } else if (is_due || since_heartbeat_ >= replay_pace::poll_octets) {
        // A congested link drops these, which must not delay the one behind the sample.
        if (!is_due) heartbeat_delay_ = {};
        send_heartbeat(context, now, out);
    }
}

// Cyclone DDS requests as much of the announced range as an ACKNACK holds, and delays its next
// ACKNACK by 100 ms unless all of that has arrived. So such a range is sent beyond the window.
bool ReplayReader::is_in_requested_range() const {
    return next_send_ <= requested_below_;
}

// That request ends at the first incomplete sample. A HEARTBEAT between two fragments therefore
// keeps it short, and the window in force.
bool ReplayReader::polls_inside_samples(const ReplayContext& context) {
    const auto following = share_.next_owned(next_send_);
    if (!announces_all(context) || !following || following == share_.end()) return false;
    const Loaded* const loaded = find_loaded(*following);
    if (loaded != nullptr) return loaded->fragments > 0 && loaded->sample.available;
    // The sample is being read, and is taken to resemble the one before.
    return !loaded_.empty() && loaded_.back().fragments > 0;
}

// The last DATA_FRAG waits for the reader's answer, unless the next sample can follow at once.
bool ReplayReader::must_hold_last_part(const Loaded& loaded, const ReplayContext& context) const {
    const std::uint32_t left = loaded.fragments - loaded.fragments_sent;
    if (!traits_.reliable || !announces_all(context) || next(loaded.number) != next_send_ ||
        left > (loses_packets() ? 1 : channel_.fragments_per_submessage(loaded.sample)) ||
        !share_.next_owned(next_send_))
        return false;
    const std::size_t bound =
        is_in_requested_range() ? replay_pace::requested_window : replay_pace::window;
    const std::size_t after_sample =
        in_flight_ + std::size_t{left} * channel_.fragment_size(loaded.sample);
    return after_sample >= bound;
}

ReplayReader::Loaded* ReplayReader::under_way() {
    // Looked for only where there may be one: thousands of small ones may be in the window.
    if (!may_be_under_way_) return nullptr;
    for (Loaded& loaded : loaded_) {
        if (loaded.number >= next_send_) break;
        if ((loaded.fragments_sent < loaded.fragments || !loaded.requested.empty()) &&
            loaded.sample.available)
            return &loaded;
    }
    may_be_under_way_ = false;
    return nullptr;
}

// One datagram's worth at most.
ReplayReader::Step ReplayReader::send_next(const ReplayContext& context,
                                           MonoTime now,
                                           Outbox& out) {
    const bool window_open = !traits_.reliable || in_flight_ < channel_.window();
    // Large samples that are under way, or asked for again from their first fragment.
    if (Loaded* const loaded = under_way()) {
        loaded->is_held = loaded->is_held || must_hold_last_part(*loaded, context);
        if (loaded->is_held) return Step::blocked;
        if (now < out.large_from() || (!window_open && !pacer_.allows(now))) return Step::paced;
        send_loaded(*loaded, context, now, out);
        return Step::sent;
    }
    if (next_send_ > share_.last_decided()) return Step::blocked;
    if (!window_open) {
        // A second window keeps Cyclone DDS busy while its next request is on the way.
        const bool has_second_window =
            announces_all(context) && channel_.is_local() && !loses_packets();
        const std::size_t bound = is_in_requested_range() ? replay_pace::requested_window
                                  : has_second_window     ? 2 * replay_pace::window
                                                          : replay_pace::window;
        if (in_flight_ >= bound) return Step::blocked;
        if (!pacer_.allows(now)) return Step::paced;
    }
    return begin_next(context, now, out);
}

ReplayReader::Step ReplayReader::begin_next(const ReplayContext& context,
                                            MonoTime now,
                                            Outbox& out) {
    if (needs_empty_heartbeat(context) && traits_.reliable && next_send_ == SequenceNumber{1} &&
        since_heartbeat_ == 0) {
        send_empty_heartbeat(context, out);
    }
    const auto owned = share_.next_owned(next_send_);
    const SequenceNumber stop = owned ? *owned : next(share_.last_decided());
    if (stop > next_send_) {
        if (traits_.reliable) {
            channel_.gap({next_send_, previous(stop)}, out);
            since_heartbeat_ += 1;
        }
        next_send_ = stop;
        return Step::sent;
    }
    if (!owned || *owned >= context.barrier) return Step::blocked;
    if (owned == share_.end()) {
        send_end(context, out);
        next_send_ = next(*owned);
        if (!traits_.reliable) acknowledge(next_send_);
        return Step::sent;
    }
    if (single_use_.contains(*owned) && probe_.start()) heartbeat_due_ = now;
    Loaded* loaded = find_loaded(*owned);
    if (loaded == nullptr || probe_.is_running())
        return Step::blocked;  // until the store or the reader answers
    if (single_use_.contains(*owned) && probe_.has_passed() && channel_.is_bulk(loaded->sample)) {
        loaded->sample.has_large_fragments = true;
        loaded->fragments = channel_.fragment_count(loaded->sample);
    }
    next_send_ = next(*owned);
    loaded_octets_ -= wire_size(loaded->sample);
    if (!loaded->sample.available) {
        if (traits_.reliable) {
            channel_.gap({*owned, *owned}, out);
            since_heartbeat_ += 1;
        }
        return Step::sent;
    }
    send_loaded(*loaded, context, now, out);
    return Step::sent;
}

void ReplayReader::send_loaded(Loaded& loaded,
                               const ReplayContext& context,
                               MonoTime now,
                               Outbox& out) {
    if (!loaded.requested.empty()) return send_requested(loaded, context, now, out);
    const std::uint32_t fragments = loaded.fragments;
    const std::size_t before = since_heartbeat_;
    if (fragments == 0) {
        send_data(loaded.number, loaded.sample, context, out);
        charge(loaded, wire_size(loaded.sample));
    } else {
        loaded.fragments_sent += send_fragments(
            loaded.number, loaded.sample, loaded.fragments_sent + 1, fragments, context, out);
        may_be_under_way_ = may_be_under_way_ || loaded.fragments_sent < fragments;
        charge(loaded,
               std::size_t{loaded.fragments_sent - loaded.fragments_acked} *
                   channel_.fragment_size(loaded.sample));
    }
    pacer_.spend(since_heartbeat_ - before, now);
    if (loaded.repaired == MonoTime::min()) ++progress_;
    // A best-effort reader acknowledges nothing: what was sent is done.
    if (!traits_.reliable && loaded.fragments_sent == fragments) acknowledge(next(loaded.number));
}

void ReplayReader::send_requested(Loaded& loaded,
                                  const ReplayContext& context,
                                  MonoTime now,
                                  Outbox& out) {
    const std::uint32_t fragment = loaded.requested.back();
    loaded.requested.pop_back();
    loaded.repaired = now;
    send_fragments(loaded.number, loaded.sample, fragment, fragment, context, out);
    pacer_.spend(replay_pace::large_fragment, now);
}

void ReplayReader::send_data(SequenceNumber number,
                             const ReplaySample& sample,
                             const ReplayContext& context,
                             Outbox& out) {
    skip_shared_position(context, out);
    channel_.data(number, sample, out);
    since_heartbeat_ += wire_size(sample);
}

// Nothing but the end of the set before it (8.7.6).
void ReplayReader::send_end(const ReplayContext& context, Outbox& out) {
    ReplaySample nothing;
    nothing.payload_kind = PayloadKind::none;
    wire::InlineQos qos;
    qos.coherent_set = wire::no_coherent_set;
    wire::encode_inline_qos(nothing.inline_qos, qos);
    send_data(*share_.end(), nothing, context, out);
}

std::uint32_t ReplayReader::send_fragments(SequenceNumber number,
                                           const ReplaySample& sample,
                                           std::uint32_t first,
                                           std::uint32_t last,
                                           const ReplayContext& context,
                                           Outbox& out) {
    if (first == 1 && number == share_.next_owned(acked_)) skip_shared_position(context, out);
    const std::uint32_t count =
        channel_.fragments(number, sample, first, loses_packets() ? 1 : last - first + 1, out);
    since_heartbeat_ += count * channel_.fragment_size(sample);
    return count;
}

void ReplayReader::put_heartbeat(SequenceNumber last,
                                 bool final,
                                 const ReplayContext& context,
                                 Outbox& out,
                                 bool liveliness) const {
    channel_.heartbeat(last, context.heartbeat_count++, final, liveliness, out);
}

void ReplayReader::put_liveliness(const ReplayContext& context, Outbox& out) const {
    // Who has not begun may be waited for until it speaks. Fast DDS 3 asks for a HEARTBEAT until
    // one comes, and then speaks only if that wants an answer.
    put_heartbeat(begun_ ? previous(acked_) : SequenceNumber{0}, begun_, context, out, true);
}

void ReplayReader::send_empty_heartbeat(const ReplayContext& context, Outbox& out) const {
    put_heartbeat(SequenceNumber{0}, true, context, out);
}

// Shows the reader what it was sent so far and asks for an answer.
void ReplayReader::send_heartbeat(const ReplayContext& context, MonoTime now, Outbox& out) {
    since_heartbeat_ = 0;
    if (needs_empty_heartbeat(context)) {
        // A reader in sync skips its history if the next HEARTBEAT arrives without this one.
        if (traits_.shares_position && !traits_.catches_up) out.close();
        send_empty_heartbeat(context, out);
    }
    // With nothing outstanding the reader need not answer; it only learns that it is complete.
    SequenceNumber last = announces_all(context) ? share_.high() : previous(next_send_);
    // The request for one number more acknowledges all those before it.
    if (traits_.only_nacks && !settled()) last = next(last);
    const bool is_final = settled() && !is_position_in_doubt_;
    put_heartbeat(last, is_final, context, out);
    if (is_final) {
        heartbeat_due_ = MonoTime::max();
        return;
    }
    if (probe_.is_running()) channel_.padded_heartbeat(next_send_, context.heartbeat_count++, out);
    const Loaded* const partial = under_way();
    polls_.add(partial != nullptr ? StreamPosition{partial->number, partial->fragments_sent + 1}
                                  : StreamPosition{next_send_},
               now);
    repeat_heartbeat(now);
}

void ReplayReader::repeat_heartbeat(MonoTime now) {
    heartbeat_delay_ = heartbeat_delay_ == Duration{}
                           ? replay_pace::first_heartbeat_delay
                           : std::min(heartbeat_delay_ * 2, replay_pace::max_heartbeat_delay);
    heartbeat_due_ = after(now, heartbeat_delay_);
}

bool ReplayReader::wants_read() const {
    if (!begun_ || !reading_.empty()) return false;
    // A large sample is sent before the next one is read.
    const auto newest =
        std::ranges::lower_bound(loaded_, previous(next_send_), {}, &Loaded::number);
    if (may_be_under_way_ && newest != loaded_.end() &&
        newest->sample.payload.size() > replay_pace::window)
        return false;
    return loaded_octets_ < replay_pace::read_ahead / 2 &&
           share_.next_owned(next_load_).has_value();
}

std::vector<Arrival> ReplayReader::next_read(const ReplayContext& context) {
    if (!wants_read()) return {};
    std::vector<Arrival> arrivals;
    while (arrivals.size() < replay_pace::max_samples_read) {
        const auto number = share_.next_owned(next_load_);
        if (!number) break;
        const auto arrival = context.numbers.find(*number);
        // The store reads only ascending arrivals in one request.
        if (arrival && !arrivals.empty() && *arrival <= arrivals.back()) break;
        next_load_ = next(*number);
        if (!arrival) continue;
        reading_.push_back(*number);
        arrivals.push_back(*arrival);
    }
    return arrivals;
}

void ReplayReader::provide(std::vector<ReplaySample> samples) {
    const std::vector<SequenceNumber> numbers = std::exchange(reading_, {});
    const std::size_t provided = std::min(numbers.size(), samples.size());
    if (provided < numbers.size()) next_load_ = std::max(numbers[provided], acked_);
    for (std::size_t i = 0; i < provided; ++i) {
        if (numbers[i] < acked_) continue;
        number_set(numbers[i], samples[i]);
        loaded_octets_ += wire_size(samples[i]);
        const std::uint32_t fragments = channel_.fragment_count(samples[i]);
        loaded_.push_back({numbers[i], std::move(samples[i]), fragments});
    }
}

}  // namespace durability::rtps
