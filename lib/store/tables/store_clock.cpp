#include "store/tables/store_clock.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/invariant.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// No store is older (2025-01-01). An earlier date is from a clock that was not set.
constexpr WallTime earliest_date{std::chrono::seconds{1'735'689'600}};
// A smaller difference between the clocks is no step.
constexpr Duration step_threshold = std::chrono::seconds{2};
// A power cut makes samples younger by at most this.
constexpr Duration saving_period = std::chrono::minutes{10};
constexpr std::size_t most_epochs = 1'000;

Buffer epoch_key(Arrival first) {
    Buffer key{letter_of(RecordType::clock_epoch)};
    ByteWriter(key).u64(first);
    return key;
}

// Dates come from files and from the network, so they may be anything.
Duration time_between(WallTime from, WallTime to) {
    constexpr WallTime limit{Duration::max() / 2};
    return std::clamp(to, WallTime{}, limit) -
           std::clamp(from, -limit.time_since_epoch() + WallTime{}, limit);
}

}  // namespace

void StoreClock::begin_run(bool has_lost_epochs) {
    for (const auto& [key, value] : records_.table()) {
        if (record_type(key.first, key.second) != RecordType::clock_epoch) continue;
        ByteReader in(value);
        const Epoch epoch{static_cast<Epoch::Kind>(in.u8()),
                          in.u8() != 0,
                          in.u8() != 0,
                          in.u64(),
                          WallTime{Duration{in.i64()}},
                          Duration{in.i64()},
                          Duration{in.i64()}};
        if (in.ok()) epochs_[ByteReader(ByteView(key.second).subspan(1)).u64()] = epoch;
    }
    if (!epochs_.empty()) arrivals_.note_recovered(epochs_.rbegin()->first);
    const bool forgets = epochs_.size() >= most_epochs || (has_lost_epochs && epochs_.empty());
    while (epochs_.size() >= most_epochs) {
        const auto oldest = epochs_.upper_bound(0);
        std::ignore = records_.erase(RecordKind::store, epoch_key(oldest->first));
        epochs_.erase(oldest);
    }
    if (forgets) save(*epochs_.try_emplace(0, Epoch{Epoch::Kind::forgotten}).first);
    save(*epochs_.try_emplace(arrivals_.next()).first);
}

void StoreClock::observe(const Sweep& sweep, bool has_periods) {
    now_ = sweep.now;
    if (sweep.mono == MonoTime{}) return;
    const Duration uptime = sweep.mono.time_since_epoch();
    const WallTime origin = sweep.now - uptime;
    if (current().kind != Epoch::Kind::observed) {
        begin_epoch(sweep, continued_boot(origin, uptime));
    } else if (std::chrono::abs(origin - current().origin) >= step_threshold) {
        save();
        const Arrival boot = current().boot;
        // The dates so far have at most the number that is skipped.
        arrivals_.reserve(1);
        arrivals_.take();
        epochs_.try_emplace(arrivals_.next());
        begin_epoch(sweep, boot);
    } else {
        Epoch& epoch = current();
        epoch.last = std::max(epoch.last, uptime);
        const bool has_synchronized = sweep.is_synchronized && !epoch.is_synchronized;
        epoch.is_synchronized = epoch.is_synchronized || sweep.is_synchronized;
        if (has_synchronized || (has_periods && uptime - saved_ >= saving_period)) save();
    }
    summarize();
}

void StoreClock::save() {
    saved_ = current().last;
    save(*epochs_.rbegin());
}

void StoreClock::save(const Epochs::value_type& epoch) {
    const Epoch& fields = epoch.second;
    Buffer value;
    ByteWriter out(value);
    out.u8(static_cast<std::uint8_t>(fields.kind));
    out.u8(fields.is_synchronized ? 1 : 0);
    out.u8(fields.began_synchronized ? 1 : 0);
    out.u64(fields.boot);
    out.i64(fields.origin.time_since_epoch().count());
    out.i64(fields.since.count());
    out.i64(fields.last.count());
    // The table has it in any case, and the file gets it with the next rewrite.
    std::ignore = records_.set(RecordKind::store, epoch_key(epoch.first), std::move(value));
}

void StoreClock::begin_epoch(const Sweep& sweep, std::optional<Arrival> boot) {
    const Duration uptime = sweep.mono.time_since_epoch();
    current() = {Epoch::Kind::observed,
                 sweep.is_synchronized,
                 sweep.is_synchronized,
                 boot.value_or(epochs_.rbegin()->first),
                 sweep.now - uptime,
                 uptime,
                 uptime};
    save();
}

// A machine that always boots at the same date can pass for one that never stopped. Its samples
// then count as younger than they are.
std::optional<Arrival> StoreClock::continued_boot(WallTime origin, Duration uptime) const {
    const auto last = std::find_if(epochs_.rbegin(), epochs_.rend(), [](const auto& one) {
        return one.second.kind == Epoch::Kind::observed;
    });
    if (last == epochs_.rend() || uptime < last->second.last ||
        std::chrono::abs(origin - last->second.origin) >= step_threshold)
        return std::nullopt;
    return last->second.boot;
}

void StoreClock::summarize() {
    boots_.clear();
    const Epoch* next = nullptr;
    Duration remaining{};
    for (auto at = epochs_.rbegin(); at != epochs_.rend(); ++at) {
        Epoch& epoch = at->second;
        if (epoch.kind == Epoch::Kind::observed) {
            epoch.end = next != nullptr && next->boot == epoch.boot ? next->since : epoch.last;
            remaining += std::max(Duration::zero(), epoch.end - epoch.since);
            next = &epoch;
            Boot& boot = boots_[epoch.boot];
            boot.earliest_origin = std::min(boot.earliest_origin, epoch.origin);
            if (!boot.is_synchronized) {
                boot.is_synchronized = epoch.is_synchronized;
                boot.best_origin =
                    boot.is_synchronized ? epoch.origin : std::max(boot.best_origin, epoch.origin);
            }
            boot.began_synchronized = epoch.began_synchronized;
        }
        epoch.remaining = remaining;
    }
}

// A step is noticed only at the next observation. A date from between the two may be of either
// clock, and the later reading counts.
Duration StoreClock::uptime_of(Epochs::const_iterator epoch, WallTime wall) const {
    const Epoch& own = epoch->second;
    const Duration uptime = time_between(own.origin, wall);
    const auto next = std::next(epoch);
    if (next == epochs_.end() || next->second.kind != Epoch::Kind::observed ||
        next->second.boot != own.boot)
        return uptime;
    const Duration stepped = time_between(next->second.origin, wall);
    const Duration end = own.end + step_threshold;
    const bool may_have_stepped = stepped >= own.last - step_threshold && stepped <= end;
    return may_have_stepped && (uptime > end || stepped > uptime) ? stepped : std::min(uptime, end);
}

Age StoreClock::age_of(const Date& date) const {
    if (!invariant(!epochs_.empty(), "a run has an epoch")) return {};
    if (current().kind != Epoch::Kind::observed) {
        const bool is_unset = date.arrival < epochs_.rbegin()->first && date.wall < earliest_date;
        const Duration age = is_unset ? Duration::min() : time_between(date.wall, now_);
        return {age, age};
    }
    const auto next = epochs_.upper_bound(date.arrival);
    Duration running = next == epochs_.end() ? Duration::zero() : next->second.remaining;
    if (next == epochs_.begin()) return age_across_boots(date.wall, nullptr, running);
    const Epoch& epoch = std::prev(next)->second;
    if (epoch.kind == Epoch::Kind::forgotten) return {running, running};
    if (epoch.kind != Epoch::Kind::observed) return age_across_boots(date.wall, nullptr, running);

    const Duration uptime = uptime_of(std::prev(next), date.wall);
    // A run receives samples for a moment before its first observation.
    running += std::max(Duration::zero(), epoch.end - std::max(uptime, epoch.since));
    if (epoch.boot == current().boot) return {running, running};
    const Boot& boot = boots_.at(epoch.boot);
    return age_across_boots(boot.best_origin + uptime, &boot, running);
}

Age StoreClock::age_across_boots(WallTime wall, const Boot* boot, Duration running) const {
    const Boot& present = boots_.at(current().boot);
    const bool was_synchronized = boot != nullptr && boot->is_synchronized;
    // A time service may have corrected the clock before this run began.
    const bool may_be_corrected =
        boot != nullptr && !was_synchronized && present.began_synchronized;
    if (wall < earliest_date || may_be_corrected) return {running, running};
    // A step forward may undo an error that the date has too, or may itself be the error.
    const bool are_both_right = was_synchronized && current().is_synchronized;
    const WallTime now = are_both_right ? now_ : present.earliest_origin + current().last;
    const Duration apparent = std::max(running, time_between(wall, now));
    const bool is_certain = are_both_right || (boot == nullptr && current().is_synchronized);
    return {is_certain ? apparent : running, apparent};
}

}  // namespace durability::store
