// Writers that are gone, instances that have ended, samples whose time is over: slots, dates, what
// is due.
//
// Dates are wall-clock dates, because they outlive the process, and the wall clock of a robot may
// be wrong. So: a date this process computed is moved along when the clock is seen to step
// (Sweep::mono). A date found in a file says nothing when its delay began before there were stores.
// One further away than its delay is shortened to it, by a clock that is not before the newest time
// stamp found in the store. Each is also reached when this process has run for the whole delay, so
// that nothing is kept for ever.
#include "store/store_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <tuple>

namespace durability::store {
namespace {

// No store is older (2025-01-01). A date before that is of a machine that did not know the time
// yet.
constexpr WallTime earliest_date{std::chrono::seconds{1'735'689'600}};

// Smaller differences are the clocks being disciplined, not a step.
constexpr Duration step_threshold = std::chrono::seconds{2};

// A publisher that was out of reach is back within this time, or is new.
constexpr Duration longest_absence = std::chrono::hours{24};

WallTime saturating_add(WallTime time, Duration delay) {
    if (delay == infinite_duration) return WallTime::max();
    if (delay > Duration::zero() && time > WallTime::max() - delay) return WallTime::max();
    if (delay < Duration::zero() && time < WallTime::min() - delay) return WallTime::min();
    return time + delay;
}

}  // namespace

void StoreCore::write_expiry(Group& group, WriterIndex index, Out& out) {
    const LogId id = active_log(group, index, out);
    const SourceWriter& writer = group.writers[index];
    touch_batch(id);
    encode_expiry({writer.retired, writer.expires, writer.delay}, logs[id]->file.batch());
}

void StoreCore::writer_gone(const WriterGone& command, Out& out) {
    wall = std::max(wall, command.now);
    if (!groups.contains(command.group)) return;
    Group& group = *groups[command.group];
    left_groups.insert(group.handle);
    SourceWriter* const found = find_writer(group, command.source_writer);
    if (found == nullptr || found->retired || is_leaving(*found)) return;
    const auto index = static_cast<WriterIndex>(found - group.writers.data());
    const Duration delay = delay_of(group, *found);
    if (delay <= Duration::zero()) return expire_writers(group, {index});
    if (found->logs.empty()) {
        // Nothing of it was ever stored: there is nothing to keep.
        out.push_back(WriterForgotten{group.handle, found->guid});
        return forget_writer(group, index);
    }
    if (retired_writers >= options.limits.retired_writers && !reclaim_retired_slot()) {
        report(out,
               EventKind::ResourceLimit,
               {{"limit", "limits.retired_writers"},
                {"topic", group.meta.key.topic},
                {"writer", to_string(command.source_writer)},
                {"effect", "its history is kept without a date"}});
        return;
    }

    // Nothing below is refused. The marker is written before the writer leaves any table, which it
    // does when its date has come; that it is retired is said when the marker is on disk.
    SourceWriter& writer = group.writers[index];
    writer.retired = true;
    writer.expiry_this_run = true;
    writer.delay = delay;
    writer.expires = saturating_add(command.now, delay);
    write_expiry(group, index, out);
    flush_batch(out);
    ++retired_writers;
    const std::string delay_text = delay == infinite_duration
                                       ? std::string("infinite")
                                       : fmt::format("{}ms", delay / std::chrono::milliseconds{1});
    Event event = event_of(EventKind::WriterRetired,
                           {{"topic", group.meta.key.topic},
                            {"writer", to_string(command.source_writer)},
                            {"retained", std::to_string(group.writers[index].retained)},
                            {"delay", delay_text}});
    if (group.waiting.empty() && group.reports.empty()) waiting_groups.push_back(group.handle);
    group.reports.push_back(std::move(event));
}

Duration StoreCore::delay_of(Group& group, const SourceWriter& writer) {
    const Duration delay = group.meta.contract.cleanup_delay;
    if (writer.retained > 0) return delay;
    return is_replaced(group, writer) ? longest_absence : std::min(delay, longest_absence);
}

void StoreCore::date_retired_writers(Group& group, Out& out) {
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        SourceWriter& writer = group.writers[index];
        if (!writer.retired) continue;
        const Duration delay = delay_of(group, writer);
        if (writer.delay == delay) continue;
        const bool had_date = writer.delay != infinite_duration;
        // Without a date it is not known when the writer ended: the delay begins now.
        const WallTime ended = had_date ? saturating_add(writer.expires, -writer.delay) : wall;
        writer.expiry_this_run = writer.expiry_this_run || !had_date;
        writer.expires = saturating_add(ended, delay);
        writer.delay = delay;
        write_expiry(group, index, out);
    }
    flush_batch(out);
}

void StoreCore::resume_writer(const ResumeWriter& command, Out& out) {
    WriterResumed answer{command.ticket, {command.source_writer, {}, false, {}}};
    SourceWriter* const writer = groups.contains(command.group)
                                     ? find_writer(*groups[command.group], command.source_writer)
                                     : nullptr;
    if (writer != nullptr && !is_leaving(*writer)) {
        Group& group = *groups[command.group];
        const auto index = static_cast<WriterIndex>(writer - group.writers.data());
        if (writer->retired) {
            // Its time is over and its samples are gone, as after a crash amid their removal: its
            // numbers must not outlive them.
            if (writer->retained == 0 && wall >= writer->expires && !is_replaced(group, *writer))
                forget_numbers(group, index, out);
            SourceWriter& back = group.writers[index];
            back.retired = false;
            back.expires = WallTime::max();
            --retired_writers;
            write_expiry(group, index, out);
            flush_batch(out);
        }
        answer.writer = describe(group.writers[index]);
    }
    out.push_back(answer);
}

KnownWriter StoreCore::describe(const SourceWriter& writer) const {
    return {writer.guid, last_safe(writer), writer.retired, writer.last_unregister};
}

SequenceNumber StoreCore::last_safe(const SourceWriter& writer) const {
    // Under the other policies what is written is acknowledged, and only what could not be written
    // is not.
    const bool waits_for_sync = options.sync == SyncPolicy::commit;
    std::vector<LogId> unsafe;
    std::ranges::copy_if(writer.logs, std::back_inserter(unsafe), [&](LogId id) {
        return waits_for_sync || logs[id]->file.failed();
    });
    SequenceNumber last = std::max(writer.known.settled(), writer.passed);
    for (const UnsafeFrame& frame : unsafe_originals(unsafe, Lacking::any_copy))
        last = std::min(last, previous(frame.number));
    return last;
}

void StoreCore::writer_restarted(const WriterRestarted& command, Out& out) {
    if (!groups.contains(command.group)) return;
    Group& group = *groups[command.group];
    const auto is_of_it = [&](const Committed::Mark& mark) {
        return mark.transport_writer == command.transport_writer;
    };
    std::erase_if(group.waiting, is_of_it);
    restarted_in_job.emplace_back(group.handle, command.transport_writer);
    SourceWriter* const writer = find_writer(group, command.source_writer);
    if (writer == nullptr) return;
    forget_numbers(group, static_cast<WriterIndex>(writer - group.writers.data()), out);
    flush_batch(out);
}

void StoreCore::forget_numbers(Group& group, WriterIndex index, Out& out) {
    SourceWriter& writer = group.writers[index];
    writer.known.clear();
    writer.synced = writer.last_unregister = writer.passed = {};
    write_marks(group, index, out);
}

void StoreCore::write_marks(Group& group, WriterIndex index, Out& out) {
    const LogId id = active_log(group, index, out);
    touch_batch(id);
    encode_marks(group.writers[index].known, logs[id]->file.batch());
}

bool StoreCore::is_replaced(Group& group, const SourceWriter& writer) {
    return writer.retained == 0 && history_of(group, writer).index.size() > 0;
}

bool StoreCore::reclaim_retired_slot() {
    // Since the limit was lowered one slot may not be enough.
    const std::uint64_t needed = retired_writers - options.limits.retired_writers + 1;
    // A retired writer of which nothing is retained any more keeps only its numbers; it goes first.
    std::vector<std::pair<Group*, WriterIndex>> empty;
    for (const auto& group : groups) {
        if (group->degraded) continue;
        for (WriterIndex index = 0; index < group->writers.size() && empty.size() < needed;
             ++index) {
            const SourceWriter& writer = group->writers[index];
            if (writer.in_use && writer.retired && writer.retained == 0)
                empty.emplace_back(group.get(), index);
        }
    }
    if (empty.size() < needed) return false;
    for (const auto& [group, index] : empty)
        expire_writers(*group, {index});
    return true;
}

bool StoreCore::is_leaving(const SourceWriter& writer) const {
    return writer.leaving &&
           std::ranges::all_of(writer.logs, [this](LogId id) { return logs[id]->doomed; });
}

void StoreCore::expire_writers(Group& group, const std::vector<WriterIndex>& writers) {
    std::vector<bool> doomed(group.writers.size(), false);
    bool affected = false;
    for (const WriterIndex index : writers) {
        SourceWriter& writer = group.writers[index];
        doomed[index] = true;
        affected = affected || writer.retained > 0;
        group.work.expired.push_back({index, writer.guid, writer.retained});
        // Its slot is free at once. What it sends should it come back is new.
        if (writer.retired) --retired_writers;
        writer.retired = false;
        writer.leaving = true;
        writer.has_active = false;
        writer.known.clear();
        writer.synced = writer.last_unregister = writer.passed = {};
    }
    if (affected) {
        take_out(group,
                 [&](const SampleIndex::Entry& entry) { return doomed[logs[entry.log]->writer]; });
    }
    account_evicted(group);
    // Without the list of what is retained, what these samples had replaced could come back.
    group.work.checkpoint = true;
    for (const WriterIndex index : writers) {
        const std::vector<LogId> all = group.writers[index].logs;
        for (const LogId id : all) {
            if (!logs[id]->doomed) doom(id);
        }
    }
    want_work(group);
}

void StoreCore::let_go(Group& group, const GroupWork::Expired& expired, Out& out) {
    SourceWriter& writer = group.writers[expired.writer];
    if (!writer.in_use || writer.guid != expired.guid || !writer.leaving) return;
    if (expired.samples > 0) {
        report(out,
               EventKind::WriterExpired,
               {{"topic", group.meta.key.topic},
                {"writer", to_string(writer.guid)},
                {"samples", std::to_string(expired.samples)}});
    }
    if (writer.logs.empty()) {
        out.push_back(WriterForgotten{group.handle, writer.guid});
        forget_writer(group, expired.writer);
    } else {
        // It came back meanwhile, and may have left once more.
        writer.leaving = is_leaving(writer);
    }
}

void StoreCore::follow_clock(const Sweep& command, Out& out) {
    if (command.mono == MonoTime{}) return;
    if (!clock.has_started) {
        clock.started = command.mono;
        clock.has_started = true;
    }
    const std::optional<Now> before = std::exchange(clock.last, Now{command.mono, command.now});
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
    for (const auto& group : groups) {
        for (const auto& history : group->histories) {
            std::ranges::for_each(history->endings, move_along);
            std::ranges::for_each(history->ages, move_along);
            move_along(history->newest);
        }
        for (WriterIndex index = 0; index < group->writers.size(); ++index) {
            SourceWriter& writer = group->writers[index];
            if (!writer.in_use || !writer.retired || !writer.expiry_this_run) continue;
            if (writer.delay == infinite_duration) continue;
            if (!is_from_before(writer.expires - writer.delay)) continue;
            writer.expires = saturating_add(writer.expires, step);
            write_expiry(*group, index, out);
        }
    }
    flush_batch(out);
}

bool StoreCore::is_due(SourceWriter& writer, const Sweep& command) {
    if (!writer.in_use || !writer.retired || writer.delay == infinite_duration) return false;
    if (!writer.expiry_this_run && command.now >= newest_received)
        writer.expires = std::min(writer.expires, saturating_add(command.now, writer.delay));
    const WallTime ended = saturating_add(writer.expires, -writer.delay);
    return has_passed(ended, writer.delay, writer.expiry_this_run, command);
}

bool StoreCore::has_passed(WallTime since,
                           Duration delay,
                           bool this_run,
                           const Sweep& command) const {
    const bool reached = command.now >= saturating_add(since, delay);
    if (this_run) return reached;
    return (since >= earliest_date && reached) ||
           (clock.has_started && command.mono - clock.started >= delay);
}

bool StoreCore::purge_ended_instances(Group& group, History& history, const Sweep& command) {
    const Duration delay = group.meta.contract.cleanup_delay;
    SampleIndex& index = history.index;
    bool purged = false;
    const auto remove = [&](SampleIndex& from, SampleIndex::InstanceId id) {
        for (std::uint64_t left = from.count_of(id); left > 0; --left)
            evicted.push_back(from.pop_oldest_of(id));
    };
    const auto settled = [&](const History::Ending& ending) {
        const SampleIndex::InstanceId id = ending.instance;
        if (index.count_of(id) == 0) return true;
        const SampleIndex::Entry& newest = index.at(index.instance(id).newest);
        if (newest.arrival != ending.arrival) return true;  // it lives again, or ended once more
        if (delay == infinite_duration) return false;
        if (!has_passed(ending.since, delay, ending.this_run, command)) return false;
        const std::vector<SampleIndex::Entry> samples = samples_of(index, id);
        if (is_disposed(samples)) {
            // It ended what every writer had written of the instance, in whatever history.
            const InstanceKey key = index.instance(id).key;
            if (samples_of_instance(group, key).back().arrival != ending.arrival) return true;
            for (const auto& each : group.histories)
                remove(each->index, each->index.find_instance(key));
        } else if (!holders_of(group, samples).have_all_left()) {
            return false;  // what a writer has left that is gone has a date of its own
        } else {
            remove(index, id);
        }
        purged = true;
        return true;
    };
    std::erase_if(history.endings, settled);
    return purged;
}

bool StoreCore::is_expired(const Group& group,
                           const SampleIndex::Entry& entry,
                           WallTime now) const {
    const WriterPolicies& policies = group.writers[logs[entry.log]->writer].policies;
    return policies.is_expired(group.meta, entry.arrival, entry.source_timestamp, now);
}

bool StoreCore::purge_lifespan(Group& group, WallTime now) {
    const auto can_expire = [&](const SourceWriter& writer) {
        return writer.retained > 0 && writer.policies.can_expire(group.meta);
    };
    if (std::ranges::none_of(group.writers, can_expire)) return false;
    return take_out(group,
                    [&](const SampleIndex::Entry& entry) { return is_expired(group, entry, now); });
}

void History::note_received(Arrival arrival, WallTime received, Duration max_age, bool this_run) {
    // A sample is kept longer than its age by at most this part of it.
    constexpr int divisions = 64;
    if (max_age != infinite_duration && newest.arrival != 0) {
        const bool due = ages.empty() || received < ages.back().since ||
                         received - ages.back().since >= max_age / divisions;
        if (due) ages.push_back(newest);
    }
    newest = {arrival + 1, received, this_run};
}

bool StoreCore::purge_aged(Group& group, History& history, const Sweep& command) {
    const Duration max_age = group.meta.contract.max_age;
    if (max_age == infinite_duration) {
        history.ages.clear();
        return false;
    }
    const auto is_over = [&](const History::AgeMark& mark) {
        return has_passed(mark.since, max_age, mark.this_run, command);
    };
    Arrival bound = 0;
    while (!history.ages.empty() && is_over(history.ages.front())) {
        bound = history.ages.front().arrival;
        history.ages.pop_front();
    }
    if (history.newest.arrival != 0 && is_over(history.newest)) bound = history.newest.arrival;
    const std::size_t before = evicted.size();
    drop_before(history.index, bound, evicted);
    return evicted.size() > before;
}

void StoreCore::sweep(const Sweep& command, Out& out) {
    wall = command.now;
    follow_clock(command, out);
    look_at_disk();
    // Dates are judged by what all of the store says about the clock.
    if (!loading.empty()) return;
    // Since the last one, what some had left may have been replaced.
    for (const auto& group : groups)
        date_retired_writers(*group, out);
    for (const auto& owned : groups) {
        Group& group = *owned;
        if (group.degraded || !group.loaded) continue;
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
                logs[id]->wanted = logs[id]->wanted || logs[id]->dead_bytes() > 0;
        }
        if (!due.empty()) expire_writers(group, due);
        Arbiter(group, logs).prune();
        bool purged = purge_lifespan(group, command.now);
        for (const auto& history : group.histories) {
            purged = purge_ended_instances(group, *history, command) || purged;
            purged = purge_aged(group, *history, command) || purged;
        }
        if (!purged) continue;
        // What has expired leaves the disk too, however little it is.
        for (const SampleIndex::Entry& entry : evicted)
            logs[entry.log]->wanted = true;
        account_evicted(group);
        group.work.checkpoint = true;
        want_work(group);
    }
    for (const LogId id : std::exchange(settling_logs, {})) {
        logs[id]->settling = false;
        consider(id);
    }
    consider_all();
    disk_usage.next_look = memory_usage.next_look = 0;
    look_for_misplaced();
    offer_room(out);
    for (const auto& group : groups)
        left_groups.insert(group->handle);
}

void StoreCore::tell_empty(Out& out) {
    EmptyGroups empty;
    for (auto at = left_groups.begin(); at != left_groups.end();) {
        const Group* const group = groups.contains(*at) ? groups[*at].get() : nullptr;
        const bool is_told = group != nullptr && is_empty(*group);
        if (is_told) empty.keys.push_back(group->meta.key);
        // Something of it is still under way; it is looked at again.
        const bool may_become_empty = group != nullptr && !is_told && is_abandoned(*group);
        at = may_become_empty ? std::next(at) : left_groups.erase(at);
    }
    if (!empty.keys.empty()) out.push_back(std::move(empty));
}

}  // namespace durability::store
