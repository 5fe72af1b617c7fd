#include "store/maintenance/expiry.hpp"

#include "store/tables/arbiter.hpp"
#include "store/tables/hidden_values.hpp"
#include "store/tables/instances.hpp"

namespace durability::store {

namespace {

// The numbers of a writer that cannot return matter only while another daemon or a router may still
// relay a sample that has been replaced here. So a KEEP_LAST group keeps those of its latest ones.
constexpr std::size_t kept_empty_writers = 4;

void add_surplus_writers(const Group& group,
                         std::vector<WriterIndex> empty,
                         std::vector<WriterIndex>& due) {
    if (group.meta.contract.history != ContractHistory::keep_last ||
        empty.size() <= kept_empty_writers)
        return;
    std::ranges::sort(empty, {}, [&](WriterIndex one) { return group.writers[one].first_arrival; });
    due.insert(due.end(), empty.begin(), empty.end() - kept_empty_writers);
}

bool has_overdue_samples(const Group& group) {
    const auto is_overdue = [](const SourceWriter& writer) {
        return writer.is_overdue && writer.retained > 0;
    };
    const auto is_too_old = [](const std::unique_ptr<History>& history) {
        const SampleIndex& index = history->index;
        return index.size() > 0 &&
               index.at(index.begin_position()).arrival < history->overdue_before;
    };
    return std::ranges::any_of(group.writers, is_overdue) ||
           std::ranges::any_of(group.histories, is_too_old);
}

// Whether the entry is a dispose that has arrived behind another writer's lasting value with a
// later timestamp. Its expiry would take that value along, and the value may be the newer.
bool ends_later_value(const SegmentTable& segments,
                      const Group& group,
                      const SampleIndex::Entry& entry,
                      WallTime now) {
    if (!disposes(entry.flags) || entry.instance == SampleIndex::none) return false;
    const WriterIndex writer = segments[entry.log].writer;
    const InstanceKey& key =
        group.histories[group.writers[writer].history]->index.instance(entry.instance).key;
    return std::ranges::any_of(
        samples_of_instance(group, key), [&](const SampleIndex::Entry& other) {
            return holds_value(other.flags) && segments[other.log].writer != writer &&
                   other.arrival < entry.arrival &&
                   other.source_timestamp > entry.source_timestamp &&
                   !is_expired(segments, group, other, now);
        });
}

// Whether the entry is the last value of a topic without a key, and has replaced a live writer's
// value that may last longer. After a restart, only its timestamp tells how old that value is.
bool dates_replaced_value(const Group& group,
                          const SampleIndex& index,
                          const SampleIndex::Entry& entry,
                          WallTime now) {
    if (group.meta.key.keyed || group.meta.contract.scope != ContractScope::topic ||
        index.at(index.instance(SampleIndex::unkeyed).newest).arrival != entry.arrival)
        return false;
    return std::ranges::any_of(group.writers, [&](const SourceWriter& writer) {
        return writer.in_use && !writer.retired && !writer.leaving && writer.retained == 0 &&
               writer.policies.end_of_lifespan(group.meta, entry.arrival, entry.source_timestamp) >
                   now;
    });
}

}  // namespace

void Expiry::follow_clock(const Sweep& command) {
    const bool has_periods = std::ranges::any_of(groups_, [](const auto& group) {
        const Contract& contract = group->meta.contract;
        return contract.max_age != infinite_duration || contract.cleanup_delay != infinite_duration;
    });
    clock_.observe(command, has_periods);
}

void Expiry::sweep(const Sweep& command, Out& out) {
    // Since the last one, what some had left may have been replaced.
    for (const auto& group : groups_)
        writers_.update_expiry_dates(*group, out);
    for (const auto& group : groups_)
        sweep(*group, command.now, out);
}

void Expiry::release(const ReleaseDisposes& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    group.released_through = std::max(group.released_through, command.through);
    sweep(group, reporter_.now(), out);
    groups_.note_possibly_empty(group.handle);
}

void Expiry::sweep(Group& group, WallTime now, Out& out) {
    if (!group.is_loaded() || !segments_.may_drop_frames(group)) return;
    if (group.is_withheld && !is_abandoned(group)) return;
    const bool was_overdue = has_overdue_samples(group);
    sweep_group(group, now);
    report_held_disposes(group, out);
    if (was_overdue || !has_overdue_samples(group)) return;
    reporter_.report(
        out,
        EventKind::ClockUnverified,
        {{"topic", group.meta.key.topic},
         {"effect", "samples that seem to have expired during a downtime are withheld"},
         {"cure", "if the clock is wrong, set it; a time service prevents this"}});
}

void Expiry::sweep_group(Group& group, WallTime now) {
    expire_due_writers(group);
    Arbiter(group, segments_.slots()).prune();
    purge_lifespan(group, now);
    for (const auto& history : group.histories) {
        // An unread segment may have values that only the ended instance keeps from returning.
        if (!group.unread.has_segments()) purge_ended_instances(group, *history, now);
        purge_aged(group, *history);
    }
    if (evictor_.pending().empty()) return;
    if (WriteBuffer::takes(group)) buffer_.note_irregular_eviction(group);
    if (group.is_buffered() && !group.is_degraded()) return evictor_.hold(group, true);
    evictor_.account_removed(group);
    groups_.schedule_work(group).checkpoint = true;
}

void Expiry::expire_due_writers(Group& group) {
    std::vector<WriterIndex> due;
    std::vector<WriterIndex> empty;
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        SourceWriter& writer = group.writers[index];
        writer.is_overdue = false;
        if (!writer.in_use || !writer.retired) continue;
        if (writer.delay != infinite_duration) {
            const Age age = clock_.age_of(end_of(writer));
            writer.is_overdue = age.apparent >= writer.delay;
            // An unread segment may say that the writer has returned.
            if (age.certain >= writer.delay && !group.unread.has_segment_of(writer.guid)) {
                due.push_back(index);
                continue;
            }
        }
        if (writer.retained > 0) continue;
        // Until a flush, the disk needs the samples that buffered ones have replaced.
        if (writer.cannot_return && !group.unread.has_segment_of(writer.guid) &&
            std::ranges::all_of(writer.logs,
                                [this](LogId id) { return segments_[id].replaced.empty(); }))
            empty.push_back(index);
        // Only its numbers stay.
        for (const LogId id : writer.logs) {
            if (segments_[id].dead_bytes() > 0) queue_.want(id);
        }
    }
    if (!due.empty()) writers_.keep_hiding_disposes(group, due);
    add_surplus_writers(group, std::move(empty), due);
    if (!due.empty()) writers_.expire_writers(group, due);
}

bool Expiry::is_left_disposed(const Group& group,
                              const InstanceKey& key,
                              History::Ending& ending,
                              WallTime now) const {
    const auto samples = samples_of_instance(group, key);
    if (!is_disposed(samples)) return false;
    if (!holders_of(segments_, group, samples).is_held) return true;
    ending = {ending.instance, ending.arrival, clock_.date_of(now)};
    return false;
}

bool Expiry::settle_ending(Group& group, History& history, History::Ending& ending, WallTime now) {
    const Duration delay = group.meta.contract.cleanup_delay;
    SampleIndex& index = history.index;
    const bool needs_dispose = group.meta.contract.cleanup == ContractCleanup::disposed;
    const SampleIndex::InstanceId id = ending.instance;
    if (index.count_of(id) == 0) return true;
    const SampleIndex::Entry& newest = index.at(index.instance(id).newest);
    if (newest.arrival != ending.arrival) return true;  // it lives again, or ended once more
    if (delay == infinite_duration) return false;
    if (needs_dispose && !is_left_disposed(group, index.instance(id).key, ending, now))
        return false;
    if (clock_.age_of(ending.since).certain < delay) return false;
    const std::vector<SampleIndex::Entry> samples = samples_of(index, id);
    if (is_disposed(samples)) {
        // It ended what every writer had written of the instance, in whatever history.
        const InstanceKey key = index.instance(id).key;
        if (samples_of_instance(group, key).back().arrival != ending.arrival) return true;
        const auto hides = [&](const auto& one) { return holds_dispose(*this, group, index, one); };
        if (std::ranges::any_of(samples, hides)) return false;
        for (const auto& each : group.histories)
            remove_instance(each->index, each->index.find_instance(key), evictor_.pending());
    } else if (!holders_of(segments_, group, samples).have_all_left) {
        return false;  // what a writer has left that is gone has a date of its own
    } else {
        if (holds_ending(*this, group, ending.arrival)) return false;
        remove_instance(index, id, evictor_.pending());
    }
    return true;
}

void Expiry::purge_ended_instances(Group& group, History& history, WallTime now) {
    std::vector<History::Ending> open;
    for (History::Ending& ending : history.endings) {
        if (!settle_ending(group, history, ending, now)) open.push_back(ending);
    }
    history.endings = std::move(open);
}

void Expiry::purge_lifespan(Group& group, WallTime now) {
    const auto can_expire = [&](const SourceWriter& writer) {
        return writer.retained > 0 && writer.policies.can_expire(group.meta);
    };
    if (std::ranges::none_of(group.writers, can_expire)) return;
    evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
        const SampleIndex& index =
            history_of(group, group.writers[segments_[entry.log].writer]).index;
        if (!is_expired(segments_, group, entry, now) ||
            ends_later_value(segments_, group, entry, now) ||
            holds_dispose(*this, group, index, entry) ||
            dates_replaced_value(group, index, entry, now))
            return false;
        // Readers go by the wall clock, which may have stepped.
        const WallTime written = to_wall_time(entry.source_timestamp);
        const Duration age = clock_.age_of({entry.arrival, written}).certain;
        return is_expired(segments_, group, entry, saturating_add(written, age));
    });
}

void Expiry::purge_aged(Group& group, History& history) {
    const Duration max_age = group.meta.contract.max_age;
    history.overdue_before = 0;
    if (max_age == infinite_duration) return history.ages.clear();
    Arrival bound = 0;
    const auto judge = [&](const History::AgeMark& mark) {
        const Age age = clock_.age_of({mark.arrival - 1, mark.since});
        if (age.certain >= max_age) bound = mark.arrival;
        if (age.apparent >= max_age) history.overdue_before = mark.arrival;
    };
    std::ranges::for_each(history.ages, judge);
    if (history.newest.arrival != 0) judge(history.newest);
    while (!history.ages.empty() && history.ages.front().arrival <= bound)
        history.ages.pop_front();
    drop_before(history.index, bound, evictor_.pending());
}

}  // namespace durability::store
