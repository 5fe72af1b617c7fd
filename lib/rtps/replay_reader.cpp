#include "rtps/replay_reader.hpp"

#include "wire/inline_qos.hpp"

#include <algorithm>
#include <iterator>

namespace durability::rtps {
namespace {

// Room left in a datagram for what precedes the payload: RTPS header, INFO_DST, INFO_TS, DATA_FRAG
// header and a HEARTBEAT that may share it.
constexpr std::size_t datagram_overhead = 20 + 16 + 12 + 36 + 32;
// What it takes to hear of readers that were created together.
constexpr Duration patience_with_siblings = std::chrono::milliseconds{20};
// Repairs that may wait for the store; more are asked for again by the reader.
constexpr std::size_t max_repairs = 256;

std::size_t wire_size(const ReplaySample& sample) {
    return sample.payload.size() + sample.inline_qos.size() + 36;
}

}  // namespace

// A reader that is owed nothing does not need it, and others of its process that are still behind
// would take it for the end of their history (fact sheet 12.1).
bool ReplayReader::needs_empty_heartbeat(const ReplayContext& context) const {
    return !context.process_confirmed && !context.singly && samples_owned_ > 0;
}

bool ReplayReader::owns(SequenceNumber number) const {
    const auto range = std::ranges::lower_bound(owned_, number, {}, &SequenceRange::last);
    return range != owned_.end() && range->first <= number;
}

bool ReplayReader::owns_any(SequenceRange range) const {
    const auto number = next_owned(range.first);
    return number && *number <= range.last;
}

std::vector<SequenceRange> ReplayReader::unacknowledged() const {
    SequenceNumber from = acked_;
    if (end_) {
        for (const LoadedSet& set : sets_) {
            if (set.first <= acked_) from = set.first;
        }
    }
    const auto first = std::ranges::lower_bound(owned_, from, {}, &SequenceRange::last);
    std::vector<SequenceRange> result(first, owned_.end());
    if (!result.empty()) result.front().first = std::max(result.front().first, from);
    return result;
}

std::optional<SequenceNumber> ReplayReader::next_owned(SequenceNumber from) const {
    const auto range = std::ranges::lower_bound(owned_, from, {}, &SequenceRange::last);
    if (range == owned_.end()) return std::nullopt;
    return std::max(range->first, from);
}

std::uint64_t ReplayReader::owned_below(SequenceNumber end) const {
    std::int64_t count = 0;
    for (const SequenceRange& range : owned_) {
        if (range.first >= end) break;
        count += std::min(next(range.last), end).value - range.first.value;
    }
    if (end_ && *end_ < end && owns(*end_)) --count;
    return static_cast<std::uint64_t>(count);
}

ReplayReader::Loaded* ReplayReader::find_loaded(SequenceNumber number) {
    const auto found = std::ranges::lower_bound(loaded_, number, {}, &Loaded::number);
    return found != loaded_.end() && found->number == number ? &*found : nullptr;
}

std::uint32_t ReplayReader::fragment_count(const ReplaySample& sample) const {
    const std::size_t size = replay_pace::fragment_size;
    if (sample.payload.size() <= size) return 0;
    return static_cast<std::uint32_t>((sample.payload.size() + size - 1) / size);
}

bool ReplayReader::is_open(SequenceRange range) const {
    return std::ranges::any_of(open_, [&](const SequenceRange& open) {
        return open.first <= range.last && range.first <= open.last;
    });
}

void ReplayReader::close(const std::vector<SequenceRange>& owned, MonoTime now) {
    if (open_.empty()) return;
    open_.clear();
    // All of them are above what it owned before.
    owned_.insert(owned_.end(), owned.begin(), owned.end());
    if (end_ && !owned_.empty()) owned_.push_back({*end_, *end_});
    samples_owned_ = owned_below(next(high_));
    heartbeat_delay_ = {};
    heartbeat_due_ = traits_.reliable && !complete() ? now : MonoTime::max();
}

void ReplayReader::begin(std::vector<SequenceRange> owned,
                         std::vector<SequenceRange> open,
                         SequenceNumber high,
                         MonoTime now,
                         std::optional<SequenceNumber> end) {
    begun_ = true;
    // All of them are above what it was given before.
    owned_.insert(owned_.end(), owned.begin(), owned.end());
    open_ = std::move(open);
    end_ = end;
    if (end_) (open_.empty() ? owned_ : open_).push_back({*end_, *end_});
    high_ = high;
    samples_owned_ = owned_below(next(high_));
    heartbeat_delay_ = {};
    // A HEARTBEAT would put others of its process in sync that exist and are not known yet: they
    // would miss their history with this one (fact sheet 12.1).
    const bool may_wait = traits_.shares_position && samples_owned_ == 0;
    quiet_until_ = may_wait ? after(now, patience_with_siblings) : now;
    heartbeat_due_ = traits_.reliable ? quiet_until_ : MonoTime::max();
}

void ReplayReader::go_on(SequenceNumber high) {
    begun_ = true;
    high_ = high;
    acked_ = next_send_ = next_load_ = next(high);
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
    if (!begun_ || high <= high_) return;
    high_ = high;
    heartbeat_delay_ = {};
    quiet_until_ = now;
    if (traits_.reliable) heartbeat_due_ = now;
}

void ReplayReader::bypass(const ReplayReader* sibling) {
    bypassed_ = sibling == nullptr ? entity::unknown : sibling->guid_.entity;
    bypassed_at_ = sibling == nullptr ? nullptr : sibling->destination_;
}

// Cyclone DDS moves the shared position past the first HEARTBEAT that it sees, and past a GAP for
// any reader. A best-effort reader confirms neither, so both go in front of the samples. The GAP
// also discards incomplete samples, and must not be repeated between fragments.
void ReplayReader::skip_shared_position(const ReplayContext& context, Outbox& out) const {
    if (traits_.shares_position && traits_.catches_up && context.singly &&
        !context.process_confirmed)
        put_heartbeat(high_, true, context, out);
    if (bypassed_at_ == nullptr || !next_owned(acked_)) return;
    wire::Gap gap;
    gap.reader = bypassed_;
    gap.writer = context.writer;
    gap.start = SequenceNumber{1};
    gap.list.base = next(high_);
    out.gap(bypassed_at_, gap);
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
    std::erase_if(repairs_, [base](SequenceNumber number) { return number < base; });
    heartbeat_delay_ = {};
    if (settled()) heartbeat_due_ = MonoTime::max();
}

void ReplayReader::on_acknack(const wire::AckNack& acknack,
                              const ReplayContext& context,
                              MonoTime now,
                              Outbox& out) {
    // While its share is being worked out it is shown nothing, not even an empty range: that would
    // end the time in which readers of a Cyclone DDS process can share one run, and take the chance
    // to address this one alone.
    if (!begun_) return;
    if (acknack.state.base > next(high_)) return;  // claims what it was never offered
    acknowledge(acknack.state.base);
    repair(acknack.state, context, now, out);
    if (acknack.final) return;
    const MonoTime due = settled() ? pace_.answer_at(now) : now;
    if (!settled() || due > now) {
        heartbeat_due_ = std::min(heartbeat_due_, due);
        return;
    }
    send_heartbeat(context, now, out);
}

void ReplayReader::repair(const wire::SequenceNumberSet& wanted,
                          const ReplayContext& context,
                          MonoTime now,
                          Outbox& out) {
    if (wanted.num_bits == 0) return;
    const Outbox::SinglePackets single_packets(out);
    std::optional<SequenceRange> gap;
    wanted.for_each([&](SequenceNumber number) {
        // What was not sent yet comes in any case.
        if (number >= next_send_ || number > high_) return;
        note_loss(now);
        // It keeps what it has acknowledged, also when it begins anew and asks for everything.
        if (owns(number) && number >= acked_) {
            repair_one(number, context, now, out);
            return;
        }
        if (gap && next(gap->last) == number) {
            gap->last = number;
            return;
        }
        if (gap) send_gap(*gap, context, out);
        gap = SequenceRange{number, number};
    });
    if (gap) send_gap(*gap, context, out);
}

void ReplayReader::note_loss(MonoTime now) {
    lost_below_ = next_send_;
    // It speaks: a HEARTBEAT need not wait as long as for a reader that may be gone.
    heartbeat_delay_ = {};
    heartbeat_due_ = now;
}

void ReplayReader::repair_one(SequenceNumber number,
                              const ReplayContext& context,
                              MonoTime now,
                              Outbox& out) {
    if (number == end_) return send_end(context, out);
    Loaded* loaded = find_loaded(number);
    if (loaded == nullptr) {
        const bool known = std::ranges::find(repairs_, number) != repairs_.end();
        if (!known && repairs_.size() < max_repairs) repairs_.push_back(number);
        return;
    }
    if (loaded->repaired != MonoTime::min() &&
        now - loaded->repaired < replay_pace::repair_interval)
        return;
    loaded->repaired = now;
    if (!loaded->sample.available) {
        send_gap({number, number}, context, out);
        return;
    }
    if (loaded->fragments == 0) {
        send_data(number, loaded->sample, context, out);
        return;
    }
    // Nothing of it arrived: its fragments go out again under the window, from pump().
    loaded->fragments_sent = 0;
    loaded->fragments_acked = 0;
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
        if (owns(nack.number)) repair_one(nack.number, context, now, out);
        return;
    }
    const std::uint32_t confirmed = nack.state.base.value - 1;
    if (confirmed > loaded->fragments_sent || loaded->fragments == 0) return;
    if (confirmed > loaded->fragments_acked) {
        loaded->fragments_acked = confirmed;
        loaded->repaired = MonoTime::min();
        heartbeat_delay_ = {};
    }
    charge(
        *loaded,
        std::size_t{loaded->fragments_sent - loaded->fragments_acked} * replay_pace::fragment_size);
    if (loaded->repaired != MonoTime::min() &&
        now - loaded->repaired < replay_pace::repair_interval / 2)
        return;
    const Outbox::SinglePackets single_packets(out);
    nack.state.for_each([&](FragmentNumber fragment) {
        if (fragment.value > loaded->fragments_sent) return;
        note_loss(now);
        loaded->repaired = now;
        send_fragments(nack.number, loaded->sample, fragment.value, fragment.value, context, out);
    });
}

void ReplayReader::pump(const ReplayContext& context, MonoTime now, Outbox& out) {
    if (!begun_) return;
    if (context.barrier != max_sequence_number) {
        // A HEARTBEAT or the numbers below the barrier would make it one of those in sync, which
        // the GAP for the others then moves along. The writer calls again when the barrier is
        // lifted.
        heartbeat_due_ = MonoTime::max();
        return;
    }
    std::optional<Outbox::SinglePackets> single_packets;
    if (loses_packets()) single_packets.emplace(out);
    // Before a HEARTBEAT or GAP can bring this reader in sync with the shared position.
    if (bypassed_at_ != nullptr && next_send_ <= next_owned(acked_))
        skip_shared_position(context, out);
    pace(now);
    const bool is_large_held = now < out.large_from();
    while (send_next(context, is_large_held, out)) {
        if (since_heartbeat_ >= replay_pace::window / 4 && under_way() == nullptr)
            send_heartbeat(context, now, out);
    }
    if (!traits_.reliable) return;
    const Loaded* begun = under_way();
    if (begun == nullptr) {
        pace_due_ = MonoTime::max();
    } else if (pace_due_ == MonoTime::max()) {
        // The window is full now; what it takes the reader to empty its buffer.
        const auto steps = replay_pace::window / replay_pace::paced_octets + 1;
        pace_due_ = after(now, replay_pace::pace_interval * static_cast<int>(steps));
    }
    if (begun != nullptr) pace_due_ = std::max(pace_due_, out.large_from());
    // While a sample is under way an answer could only ask for what is on its way. The question
    // follows it.
    if (begun != nullptr) {
        heartbeat_due_ = MonoTime::max();
    } else if (since_heartbeat_ > 0 || heartbeat_due_ <= now) {
        send_heartbeat(context, now, out);
    }
}

ReplayReader::Loaded* ReplayReader::under_way() {
    // Looked for only where there may be one: thousands of small ones may be in the window.
    if (!may_be_under_way_) return nullptr;
    for (Loaded& loaded : loaded_) {
        if (loaded.number >= next_send_) break;
        if (loaded.fragments_sent < loaded.fragments && loaded.sample.available) return &loaded;
    }
    may_be_under_way_ = false;
    return nullptr;
}

void ReplayReader::pace(MonoTime now) {
    paced_left_ = 0;
    if (pace_due_ > now) return;
    paced_left_ = replay_pace::paced_octets;
    // From when it was due: a timer that is late each time would slow it down.
    pace_due_ = std::max(after(pace_due_, replay_pace::pace_interval), now);
}

// One datagram's worth at most; false when nothing may be sent now.
bool ReplayReader::send_next(const ReplayContext& context, bool is_large_held, Outbox& out) {
    // Cyclone DDS requests as much of the announced range as an ACKNACK holds, and delays its next
    // ACKNACK by 100 ms unless all of that has arrived.
    const bool is_requested = traits_.shares_position && context.singly && !may_be_under_way_ &&
                              next_send_.value - acked_.value < wire::max_set_bits;
    const std::size_t window = is_requested ? 3 * replay_pace::window : replay_pace::window;
    const bool window_open = !traits_.reliable || in_flight_ < window;
    if (!window_open && paced_left_ == 0) return false;
    // Large samples that are under way, or asked for again from their first fragment.
    if (Loaded* const loaded = under_way()) {
        if (is_large_held) return false;
        if (!window_open) paced_left_ -= std::min(paced_left_, replay_pace::max_datagram);
        return send_loaded(*loaded, context, out);
    }
    if (!window_open || next_send_ > sendable()) return false;
    if (needs_empty_heartbeat(context) && traits_.reliable && next_send_ == SequenceNumber{1} &&
        since_heartbeat_ == 0) {
        send_empty_heartbeat(context, out);
    }
    const auto owned = next_owned(next_send_);
    const SequenceNumber stop = owned ? *owned : next(sendable());
    if (stop > next_send_) {
        if (traits_.reliable) {
            send_gap({next_send_, previous(stop)}, context, out);
            since_heartbeat_ += 1;
        }
        next_send_ = stop;
        return true;
    }
    if (!owned || *owned >= context.barrier) return false;
    if (owned == end_) {
        send_end(context, out);
        next_send_ = next(*owned);
        if (!traits_.reliable) acknowledge(next_send_);
        return true;
    }
    Loaded* loaded = find_loaded(*owned);
    if (loaded == nullptr) return false;  // being read
    next_send_ = next(*owned);
    loaded_octets_ -= wire_size(loaded->sample);
    if (!loaded->sample.available) {
        if (traits_.reliable) {
            send_gap({*owned, *owned}, context, out);
            since_heartbeat_ += 1;
        }
        return true;
    }
    return send_loaded(*loaded, context, out);
}

bool ReplayReader::send_loaded(Loaded& loaded, const ReplayContext& context, Outbox& out) {
    const std::uint32_t fragments = loaded.fragments;
    if (fragments == 0) {
        send_data(loaded.number, loaded.sample, context, out);
        charge(loaded, wire_size(loaded.sample));
    } else {
        loaded.fragments_sent += send_fragments(
            loaded.number, loaded.sample, loaded.fragments_sent + 1, fragments, context, out);
        may_be_under_way_ = may_be_under_way_ || loaded.fragments_sent < fragments;
        charge(loaded,
               std::size_t{loaded.fragments_sent - loaded.fragments_acked} *
                   replay_pace::fragment_size);
    }
    // A best-effort reader acknowledges nothing: what was sent is done.
    if (!traits_.reliable && loaded.fragments_sent == fragments) acknowledge(next(loaded.number));
    return true;
}

void ReplayReader::send_data(SequenceNumber number,
                             const ReplaySample& sample,
                             const ReplayContext& context,
                             Outbox& out) {
    wire::DataFields fields;
    fields.reader = guid_.entity;
    fields.writer = context.writer;
    fields.number = number;
    fields.inline_qos = sample.inline_qos;
    fields.payload = sample.payload;
    fields.payload_kind = sample.payload_kind;
    skip_shared_position(context, out);
    out.data(destination_, fields, sample.source_timestamp);
    since_heartbeat_ += wire_size(sample);
}

// Nothing but the end of the set before it (8.7.6).
void ReplayReader::send_end(const ReplayContext& context, Outbox& out) {
    ReplaySample nothing;
    nothing.payload_kind = PayloadKind::none;
    wire::InlineQos qos;
    qos.coherent_set = wire::no_coherent_set;
    wire::encode_inline_qos(nothing.inline_qos, qos);
    send_data(*end_, nothing, context, out);
}

std::uint32_t ReplayReader::send_fragments(SequenceNumber number,
                                           const ReplaySample& sample,
                                           std::uint32_t first,
                                           std::uint32_t last,
                                           const ReplayContext& context,
                                           Outbox& out) {
    const std::size_t size = replay_pace::fragment_size;
    const std::size_t offset = std::size_t{first - 1} * size;
    // Timestamp and inline QoS count from the first fragment in every vendor (fact sheet 6.4);
    // repeating the inline QoS with each would only cost.
    const ByteView inline_qos = first == 1 ? ByteView(sample.inline_qos) : ByteView{};
    const std::size_t around = datagram_overhead + inline_qos.size();
    const std::size_t fitting = (replay_pace::max_datagram - around) / size;
    const std::uint32_t most =
        loses_packets() || fitting == 0 ? 1 : static_cast<std::uint32_t>(fitting);
    std::uint32_t count = std::min(last - first + 1, most);
    // All fragments of a sample fit one DATA_FRAG here: the last one gets its own.
    if (count * size >= sample.payload.size()) count -= 1;
    wire::DataFragFields fields;
    fields.reader = guid_.entity;
    fields.writer = context.writer;
    fields.number = number;
    fields.first = FragmentNumber{first};
    fields.count = static_cast<std::uint16_t>(count);
    fields.fragment_size = static_cast<std::uint16_t>(size);
    fields.sample_size = static_cast<std::uint32_t>(sample.payload.size());
    fields.inline_qos = inline_qos;
    fields.payload =
        sample.payload.subspan(offset, std::min(count * size, sample.payload.size() - offset));
    fields.key = sample.payload_kind == PayloadKind::key;
    if (first == 1 && number == next_owned(acked_)) skip_shared_position(context, out);
    out.data_frag(destination_, fields, sample.source_timestamp);
    since_heartbeat_ += fields.payload.size();
    return count;
}

void ReplayReader::send_gap(SequenceRange range, const ReplayContext& context, Outbox& out) const {
    wire::Gap gap;
    gap.reader = guid_.entity;
    gap.writer = context.writer;
    gap.start = range.first;
    gap.list.base = next(range.last);
    out.gap(destination_, gap);
}

void ReplayReader::put_heartbeat(SequenceNumber last,
                                 bool final,
                                 const ReplayContext& context,
                                 Outbox& out,
                                 bool liveliness) const {
    wire::Heartbeat heartbeat;
    heartbeat.reader = guid_.entity;
    heartbeat.writer = context.writer;
    heartbeat.first = SequenceNumber{1};
    heartbeat.last = last;
    heartbeat.count = context.heartbeat_count++;
    heartbeat.final = final;
    heartbeat.liveliness = liveliness;
    out.heartbeat(destination_, heartbeat);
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
    if (needs_empty_heartbeat(context)) send_empty_heartbeat(context, out);
    // With nothing outstanding the reader need not answer; it only learns that it is complete.
    const bool shows_all = traits_.shares_position && (context.singly || !open_.empty());
    put_heartbeat(shows_all ? high_ : previous(next_send_), settled(), context, out);
    if (settled()) {
        heartbeat_due_ = MonoTime::max();
        return;
    }
    heartbeat_delay_ = heartbeat_delay_ == Duration{}
                           ? replay_pace::first_heartbeat_delay
                           : std::min(heartbeat_delay_ * 2, replay_pace::max_heartbeat_delay);
    heartbeat_due_ = after(now, heartbeat_delay_);
}

std::vector<Arrival> ReplayReader::next_repair_read(const ReplayContext& context) {
    std::vector<Arrival> arrivals;
    PendingRead read{true, {}};
    std::ranges::sort(repairs_);
    for (const SequenceNumber number : repairs_) {
        const auto arrival = context.numbers.find(number);
        if (!arrival) continue;  // of an earlier run of the daemon; owned numbers are always known
        read.numbers.push_back(number);
        arrivals.push_back(*arrival);
    }
    repairs_.clear();
    if (!arrivals.empty()) reading_ = std::move(read);
    return arrivals;
}

bool ReplayReader::wants_read() const {
    if (!begun_ || reading_) return false;
    if (!repairs_.empty()) return true;
    // A large sample is sent before the next one is read.
    return !may_be_under_way_ && loaded_octets_ < replay_pace::read_ahead / 2 &&
           next_owned(next_load_).has_value();
}

std::vector<Arrival> ReplayReader::next_read(const ReplayContext& context) {
    if (!wants_read()) return {};
    if (!repairs_.empty()) return next_repair_read(context);
    std::vector<Arrival> arrivals;
    PendingRead read;
    while (arrivals.size() < replay_pace::max_samples_read) {
        const auto number = next_owned(next_load_);
        if (!number) break;
        next_load_ = next(*number);
        const auto arrival = context.numbers.find(*number);
        if (!arrival) continue;
        read.numbers.push_back(*number);
        arrivals.push_back(*arrival);
    }
    if (!arrivals.empty()) reading_ = std::move(read);
    return arrivals;
}

void ReplayReader::provide(std::vector<ReplaySample> samples,
                           const ReplayContext& context,
                           MonoTime now,
                           Outbox& out) {
    if (!reading_) return;
    const PendingRead read = std::move(*reading_);
    reading_.reset();
    const std::size_t provided = std::min(read.numbers.size(), samples.size());
    if (provided < read.numbers.size()) {
        const auto rest = read.numbers.begin() + static_cast<std::ptrdiff_t>(provided);
        if (read.repair) {
            repairs_.insert(repairs_.end(), rest, read.numbers.end());
        } else {
            next_load_ = std::max(*rest, acked_);
        }
    }
    for (std::size_t i = 0; i < provided; ++i) {
        const SequenceNumber number = read.numbers[i];
        if (number < acked_) continue;
        number_set(number, samples[i]);
        if (!read.repair) {
            loaded_octets_ += wire_size(samples[i]);
            const std::uint32_t fragments = fragment_count(samples[i]);
            loaded_.push_back(
                Loaded{number, std::move(samples[i]), fragments, 0, 0, 0, MonoTime::min()});
            continue;
        }
        if (!samples[i].available) {
            send_gap({number, number}, context, out);
        } else if (const std::uint32_t fragments = fragment_count(samples[i]); fragments == 0) {
            send_data(number, samples[i], context, out);
        } else {
            for (std::uint32_t sent = 0; sent < fragments;)
                sent += send_fragments(number, samples[i], sent + 1, fragments, context, out);
        }
        heartbeat_due_ = now;
    }
}

}  // namespace durability::rtps
