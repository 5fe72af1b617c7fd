#include "store/maintenance/expiry.hpp"

#include "store/tables/arbiter.hpp"
#include "store/tables/instances.hpp"

namespace durability::store {

namespace {

// No store is older (2025-01-01). A date before that is of a machine that did not know the time
// yet.
constexpr WallTime earliest_date{std::chrono::seconds{1'735'689'600}};

// Smaller differences are the clocks being disciplined, not a step.
constexpr Duration step_threshold = std::chrono::seconds{2};

}  // namespace

void Expiry::follow_clock(const Sweep& command, Out& out) {
    if (command.mono == MonoTime{}) return;
    if (!last_sweep_) first_sweep_ = command.mono;
    const std::optional<Now> before = std::exchange(last_sweep_, Now{command.mono, command.now});
    if (!before) return;
    const WallTime expected = saturating_add(before->wall, command.mono - before->mono);
    const Duration step = command.now - expected;
    if (step > -step_threshold && step < step_threshold) return;

    const auto is_from_before = [&](WallTime time) {
        return step > Duration::zero() ? time <= expected : time > command.now;
    };
    const auto move_along = [&](auto& dated) {
        if (dated.this_run && is_from_before(dated.since))
            dated.since = saturating_add(dated.since, step);
    };
    for (const auto& group : groups_) {
        for (const auto& history : group->histories) {
            std::ranges::for_each(history->endings, move_along);
            std::ranges::for_each(history->ages, move_along);
            move_along(history->newest);
        }
        for (WriterIndex index = 0; index < group->writers.size(); ++index) {
            SourceWriter& writer = group->writers[index];
            if (!writer.in_use || !writer.retired || !writer.expiry_this_run ||
                writer.delay == infinite_duration || !is_from_before(writer.expires - writer.delay))
                continue;
            writer.expires = saturating_add(writer.expires, step);
            writer_.write_expiry(*group, index, out);
        }
    }
    writer_.flush(out);
}

void Expiry::sweep(const Sweep& command, Out& out) {
    // Since the last one, what some had left may have been replaced.
    for (const auto& group : groups_)
        writers_.update_expiry_dates(*group, out);
    for (const auto& owned : groups_) {
        Group& group = *owned;
        if (group.is_degraded() || !group.is_loaded()) continue;
        if (group.is_withheld && !is_abandoned(group)) continue;
        expire_due_writers(group, command);
        Arbiter(group, segments_.slots()).prune();
        purge_lifespan(group, command.now);
        for (const auto& history : group.histories) {
            purge_ended_instances(group, *history, command);
            purge_aged(group, *history, command);
        }
        if (evictor_.pending().empty()) continue;
        // What has expired leaves the disk too, however little it is.
        for (const SampleIndex::Entry& entry : evictor_.pending())
            segments_[entry.log].wanted = true;
        evictor_.account(group);
        groups_.schedule_work(group).checkpoint = true;
    }
}

void Expiry::expire_due_writers(Group& group, const Sweep& command) {
    std::vector<WriterIndex> due;
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        SourceWriter& writer = group.writers[index];
        if (is_due(writer, command)) {
            due.push_back(index);
            continue;
        }
        if (!writer.retired || writer.retained > 0) continue;
        // Only its numbers stay.
        for (const LogId id : writer.logs)
            segments_[id].wanted = segments_[id].wanted || segments_[id].dead_bytes() > 0;
    }
    if (!due.empty()) writers_.expire_writers(group, due);
}

bool Expiry::is_due(SourceWriter& writer, const Sweep& command) {
    if (!writer.in_use || !writer.retired || writer.delay == infinite_duration) return false;
    if (!writer.expiry_this_run && command.now >= arrivals_.newest_recovered())
        writer.expires = std::min(writer.expires, saturating_add(command.now, writer.delay));
    const WallTime ended = saturating_add(writer.expires, -writer.delay);
    return has_passed(ended, writer.delay, writer.expiry_this_run, command);
}

bool Expiry::has_passed(WallTime since, Duration delay, bool this_run, const Sweep& command) const {
    const bool reached = command.now >= saturating_add(since, delay);
    if (this_run) return reached;
    return (since >= earliest_date && reached) ||
           (last_sweep_ && command.mono - first_sweep_ >= delay);
}

bool Expiry::is_left_disposed(const Group& group,
                              const InstanceKey& key,
                              History::Ending& ending,
                              WallTime now) const {
    const auto samples = samples_of_instance(group, key);
    if (!is_disposed(samples)) return false;
    if (!holders_of(segments_, group, samples).is_held) return true;
    ending = {ending.instance, ending.arrival, now, true};
    return false;
}

void Expiry::purge_ended_instances(Group& group, History& history, const Sweep& command) {
    const Duration delay = group.meta.contract.cleanup_delay;
    SampleIndex& index = history.index;
    const bool needs_dispose = group.meta.contract.cleanup == ContractCleanup::disposed;
    const auto settled = [&](History::Ending& ending) {
        const SampleIndex::InstanceId id = ending.instance;
        if (index.count_of(id) == 0) return true;
        const SampleIndex::Entry& newest = index.at(index.instance(id).newest);
        if (newest.arrival != ending.arrival) return true;  // it lives again, or ended once more
        if (delay == infinite_duration) return false;
        if (needs_dispose && !is_left_disposed(group, index.instance(id).key, ending, command.now))
            return false;
        if (!has_passed(ending.since, delay, ending.this_run, command)) return false;
        const std::vector<SampleIndex::Entry> samples = samples_of(index, id);
        if (is_disposed(samples)) {
            // It ended what every writer had written of the instance, in whatever history.
            const InstanceKey key = index.instance(id).key;
            if (samples_of_instance(group, key).back().arrival != ending.arrival) return true;
            for (const auto& each : group.histories)
                remove_instance(each->index, each->index.find_instance(key), evictor_.pending());
        } else if (!holders_of(segments_, group, samples).have_all_left) {
            return false;  // what a writer has left that is gone has a date of its own
        } else {
            remove_instance(index, id, evictor_.pending());
        }
        return true;
    };
    std::vector<History::Ending> open;
    for (History::Ending& ending : history.endings) {
        if (!settled(ending)) open.push_back(ending);
    }
    history.endings = std::move(open);
}

void Expiry::purge_lifespan(Group& group, WallTime now) {
    const auto can_expire = [&](const SourceWriter& writer) {
        return writer.retained > 0 && writer.policies.can_expire(group.meta);
    };
    if (std::ranges::none_of(group.writers, can_expire)) return;
    evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
        return is_expired(segments_, group, entry, now);
    });
}

void Expiry::purge_aged(Group& group, History& history, const Sweep& command) {
    const Duration max_age = group.meta.contract.max_age;
    if (max_age == infinite_duration) return history.ages.clear();
    const auto is_over = [&](const History::AgeMark& mark) {
        return has_passed(mark.since, max_age, mark.this_run, command);
    };
    Arrival bound = 0;
    while (!history.ages.empty() && is_over(history.ages.front())) {
        bound = history.ages.front().arrival;
        history.ages.pop_front();
    }
    if (history.newest.arrival != 0 && is_over(history.newest)) bound = history.newest.arrival;
    drop_before(history.index, bound, evictor_.pending());
}

}  // namespace durability::store
