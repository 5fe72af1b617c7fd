#include "store/maintenance/writer_lifecycle.hpp"

#include "store/maintenance/autodispose.hpp"
#include "store/read/describe.hpp"
#include "store/tables/arbiter.hpp"
#include "store/tables/hidden_values.hpp"
#include "store/tables/instances.hpp"

#include <fmt/format.h>

namespace durability::store {

namespace {

// A publisher that was out of reach is back within this time, or is new.
constexpr Duration longest_absence = std::chrono::hours{24};

constexpr std::string_view cleanup_effect =
    "cleanup_delay removes all samples of an ended writer, also those of alive instances";
constexpr std::string_view cleanup_cure = "to keep alive instances, set contract.cleanup: disposed";

// Without its last sample, the writer's samples are no later than those that have replaced them.
// A writer that has restarted its numbering may have several samples under its last number.
void find_newest(const SegmentTable& segments,
                 const Group& group,
                 WriterIndex writer,
                 Arrival restarted_after,
                 WriterResumed& answer) {
    const SampleIndex::Entry& last = group.writers[writer].last_seen;
    if (last.number > answer.writer.last_safe && last.source_timestamp.valid() &&
        last.arrival > std::max(restarted_after, answer.writer.restarted_after))
        answer.last_unsafe = last.number;
    if (last.number == answer.writer.last_safe && last.arrival > restarted_after &&
        last.source_timestamp.valid()) {
        answer.newest = last.source_timestamp;
        answer.is_exact = true;
        return;
    }
    for (const auto& history : group.histories) {
        history->index.for_each([&](const SampleIndex::Entry& entry) {
            if (!entry.source_timestamp.valid()) return;
            const bool is_own = segments[entry.log].writer == writer;
            const bool is_last = is_own && entry.number == answer.writer.last_safe &&
                                 entry.arrival > restarted_after;
            // A later sample with a lower number shows that the last number was an earlier run's.
            if (is_own && entry.number < answer.writer.last_safe) answer.is_exact = false;
            if (is_last || (!answer.is_exact && answer.newest < entry.source_timestamp))
                answer.newest = entry.source_timestamp;
            answer.is_exact = answer.is_exact || is_last;
        });
    }
}

// What shows whether a writer with a persistence GUID has restarted its numbers.
void describe_history(const SegmentTable& segments,
                      const Group& group,
                      WriterIndex writer,
                      const ResumeWriter& command,
                      WriterResumed& answer) {
    find_newest(segments, group, writer, command.restarted_after, answer);
    if (answer.is_exact && !command.has_copies) return;
    const Arrival after =
        answer.is_exact ? std::max(command.restarted_after, answer.writer.restarted_after) : 0;
    group.histories[group.writers[writer].history]->index.for_each(
        [&](const SampleIndex::Entry& entry) {
            if (entry.source_timestamp.valid() && segments[entry.log].writer == writer &&
                entry.arrival > after)
                answer.written[entry.number] = entry.source_timestamp;
        });
}

// Which writer replaced a sample before this run is not recorded.
bool may_be_overwritten(const Group& group, const SourceWriter& writer) {
    const auto evicts = [&](const SourceWriter& one) {
        return one.policies.contract(group.meta).history == ContractHistory::keep_last;
    };
    return group.by_guid.size() > 1 && group.meta.contract.scope == ContractScope::topic &&
           std::ranges::any_of(group.writers, evicts) &&
           writer.retained < static_cast<std::uint64_t>(writer.known.greatest().value);
}

// The latest source timestamp in the writer's history, which no replaced value exceeds. Invalid:
// unknown, or there is a key.
Timestamp last_written(const Group& group, const SourceWriter& writer) {
    Timestamp last = invalid_timestamp;
    if (group.meta.key.keyed) return last;
    group.histories[writer.history]->index.for_each([&](const SampleIndex::Entry& entry) {
        if (entry.source_timestamp.valid() && (!last.valid() || entry.source_timestamp > last))
            last = entry.source_timestamp;
    });
    return last;
}

}  // namespace

WallTime saturating_add(WallTime time, Duration delay) {
    if (delay == infinite_duration) return WallTime::max();
    if (delay > Duration::zero() && time > WallTime::max() - delay) return WallTime::max();
    if (delay < Duration::zero() && time < WallTime::min() - delay) return WallTime::min();
    return time + delay;
}

void WriterLifecycle::append(const AppendBatch& batch, Out& out) {
    for (const GroupHandle handle : appender_.append(batch, out))
        stop_deferring(*groups_[handle], out);
}

void WriterLifecycle::resume(const ResumeWriter& command, Arrival last_arrival, Out& out) {
    const Guid& guid = command.source_writer;
    WriterResumed answer{command.ticket, {guid, {}, false, {}}};
    answer.last_arrival = last_arrival;
    if (!groups_.contains(command.group)) return out.push_back(answer);
    Group& group = *groups_[command.group];
    LiveWriter& live = group.live_writers[guid];
    live.is_matched = live.is_matched || command.ticket != 0;
    if (command.qos) {
        live.qos = command.qos;
        if (const auto index = find_index(group, guid)) {
            const bool has_only_copies =
                !group.writers[*index].policies.qos() && group.writers[*index].copied_strength;
            change_qos(group, *index, *command.qos, out);
            if (has_only_copies)
                Arbiter(group, segments_.slots()).record_copies(*index, reporter_.now());
        }
    }
    group.deferred.cancel_gone(guid);
    if (group.ownership.confirm(guid)) retry_deferred(group, out);
    const auto index = find_index(group, guid);
    if (index && !segments_.is_leaving(group.writers[*index])) {
        if (group.writers[*index].retired) reinstate(group, *index, out);
        SourceWriter& writer = group.writers[*index];
        answer.writer = describe(segments_, writer);
        if (command.ticket != 0 && may_be_overwritten(group, writer))
            writer.replaced.add(instance_number(group.meta.key.keyed, std::nullopt),
                                last_written(group, writer));
        if (command.wants_newest) describe_history(segments_, group, *index, command, answer);
    }
    out.push_back(answer);
}

void WriterLifecycle::gone(const WriterGone& command, Out& out) {
    if (!groups_.contains(command.group)) return reporter_.advance_to(command.now);
    Group& group = *groups_[command.group];
    const auto is_it = [&](const Guid& guid) { return guid == command.source_writer; };
    if (group.ownership.confirm(command.source_writer)) {
        group.ownership.drop_writers(is_it);
        retry_deferred(group, out);
    }
    // Samples of the writer may be among the deferred ones, and its end comes after them.
    if (group.deferred.empty() && command.disposes_after)
        append(disposes_of(segments_, group, command), out);
    if (!group.deferred.empty()) return group.deferred.add(command);
    group.ownership.drop_writers(is_it);
    group.live_writers.erase(command.source_writer);
    retire(group, command, out);
}

void WriterLifecycle::restarted(const WriterRestarted& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    // Deferred samples have the old numbers, which must not be acknowledged after this command.
    stop_deferring(group, out);
    committer_.cancel_watermarks(group, command.transport_writer);
    const auto index = find_index(group, command.source_writer);
    if (!index) return;
    SourceWriter& writer = group.writers[*index];
    writer.restarted_after = std::max(writer.restarted_after, writer.last_seen.arrival);
    forget_numbers(group, *index, out);
    writer_.flush(out);
}

void WriterLifecycle::forget_numbers(Group& group, WriterIndex index, Out& out) {
    writer_.forget_numbers(group, index, out);
    if (group.writers[index].buffers.empty()) return;
    // At a start the marks of the write buffer count.
    const LogId id = buffer_.segment_for(group, index, SequenceNumber{1}, 0, out);
    encode_marks(group.writers[index].known, segments_[id].file.batch());
}

void WriterLifecycle::follow_rule(Group& group, const GroupMeta& next, Out& out) {
    const Contract& before = group.meta.contract;
    const bool differs =
        before.history != next.contract.history || before.depth != next.contract.depth;
    if (!differs || !takes_effect(group.meta, next)) return;
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        const SourceWriter& writer = group.writers[index];
        std::optional<WriterQos> qos = writer.policies.qos();
        if (!qos || !qos->history || group.live_writers.contains(writer.guid)) continue;
        qos->history.reset();
        store_qos(group, index, *qos, out);
    }
}

void WriterLifecycle::store_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out) {
    SourceWriter& writer = group.writers[index];
    std::vector<Arrival> retained;
    history_of(group, writer).index.for_each([&](const SampleIndex::Entry& entry) {
        if (segments_[entry.log].writer == index) retained.push_back(entry.arrival);
    });
    writer.policies.set(qos, retained);
    if (writer.logs.empty() || segments_.is_leaving(writer))
        return;  // each new segment begins with it
    writer.policies.encode(writer_.batch_of(group, index, out));
    writer_.flush(out);
}

void WriterLifecycle::change_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out) {
    const WriterPolicies& policies = group.writers[index].policies;
    if (policies.qos() == qos) return;
    const Contract before = policies.contract(group.meta);
    buffer_.flush(group, out);
    store_qos(group, index, qos, out);
    if (before == policies.contract(group.meta)) return;
    evictor_.trim_histories(group);
    // Without a checkpoint, recovery would apply the new history to the older samples.
    groups_.schedule_work(group).checkpoint = true;
}

void WriterLifecycle::stop_deferring(Group& group, Out& out) {
    if (group.deferred.empty()) return;
    group.ownership.drop_unconfirmed();
    update_owners({group.handle}, out);
}

void WriterLifecycle::update_owners(const UpdateOwners& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    Ownership& ownership = group.ownership;
    for (const auto& [writer, noticed, lease, seen_alive] : command.lapses) {
        if (lease == Duration::zero()) {
            ownership.drop_until(writer, noticed);
        } else {
            ownership.lapse(writer, noticed, lease, seen_alive);
        }
    }
    const std::vector<DeferredInput::Item> settled = group.deferred.take_settled(command.awaited);
    DeferredInput later = std::exchange(group.deferred, {});
    ownership.enter(Ownership::Phase::catching_up);
    apply(settled, out);
    group.deferred.extend(std::move(later));
    ownership.enter(command.awaited.empty() ? Ownership::Phase::live : Ownership::Phase::waiting);
    if (command.awaited.empty()) ownership.drop_lapsed();
}

void WriterLifecycle::retry_deferred(Group& group, Out& out) {
    apply(group.deferred.take(), out);
}

void WriterLifecycle::apply(const std::vector<DeferredInput::Item>& items, Out& out) {
    for (const DeferredInput::Item& item : items) {
        if (const auto* const batch = std::get_if<AppendBatch>(&item)) {
            append(*batch, out);
        } else {
            gone(std::get<WriterGone>(item), out);
        }
    }
}

void WriterLifecycle::retire(Group& group, const WriterGone& command, Out& out) {
    reporter_.advance_to(command.now);
    groups_.note_possibly_empty(group.handle);
    const auto index = find_index(group, command.source_writer);
    if (!index) return;
    SourceWriter& writer = group.writers[*index];
    if (!writer.buffers.empty()) buffer_.flush(group, out);
    if (segments_.is_leaving(writer)) return;
    if (command.has_moved) {
        // The writer's disposes still hold, so they take no other writer's history with them.
        evictor_.evict_moved(group, [&](const SampleIndex::Entry& entry) {
            return segments_[entry.log].writer == *index;
        });
        expire_writers(group, {*index});
        group.work.expired.back().samples = 0;
        return;
    }
    if (writer.retired) return;
    const Duration delay = delay_of(group, writer);
    if (delay <= Duration::zero() && expire_at_once(group, *index, out)) return;
    if (writer.logs.empty() && writer.buffers.empty()) {
        // Nothing of it was ever stored: there is nothing to keep.
        out.push_back(WriterForgotten{group.handle, writer.guid});
        return groups_.forget_writer(group, *index);
    }
    if (groups_.retired_writers() >= options_.limits.retired_writers && !reclaim_retired_slot()) {
        reporter_.report(out,
                         EventKind::ResourceLimit,
                         {{"limit", "limits.retired_writers"},
                          {"topic", group.meta.key.topic},
                          {"writer", to_string(command.source_writer)},
                          {"effect", "its history is kept without a date"}});
        return;
    }

    // Nothing below is refused. The marker is written before the writer leaves any table, which it
    // does when its date has come; that it is retired is said when the marker is on disk.
    groups_.set_retired(writer, true);
    writer.cannot_return = command.is_final;
    writer.ended_in = clock_.date_of(command.now).arrival;
    writer.delay = delay;
    writer.expires = saturating_add(command.now, delay);
    writer_.write_expiry(group, *index, out);
    writer_.flush(out);
    const std::string delay_text = delay == infinite_duration
                                       ? std::string("infinite")
                                       : fmt::format("{}ms", delay / std::chrono::milliseconds{1});
    Event event = reporter_.event_of(EventKind::WriterRetired,
                                     {{"topic", group.meta.key.topic},
                                      {"writer", to_string(command.source_writer)},
                                      {"retained", std::to_string(writer.retained)},
                                      {"delay", delay_text}});
    if (!command.node.empty()) event.fields.emplace_back("node", command.node);
    if (!command.end.empty()) event.fields.emplace_back("end", command.end);
    if (writer.retained > 0 && delay != infinite_duration) {
        event.fields.emplace_back("effect", cleanup_effect);
        event.fields.emplace_back("cure", cleanup_cure);
    }
    committer_.report_when_durable(group, std::move(event));
}

void WriterLifecycle::reinstate(Group& group, WriterIndex index, Out& out) {
    SourceWriter& writer = group.writers[index];
    // Its time is over and its samples are gone, as after a crash amid their removal: its numbers
    // must not outlive them.
    if (writer.retained == 0 && reporter_.now() >= writer.expires && !is_replaced(group, writer) &&
        !group.unread.has_segment_of(writer.guid))
        forget_numbers(group, index, out);
    writer.is_overdue = false;
    groups_.set_retired(writer, false);
    writer.expires = WallTime::max();
    writer_.write_expiry(group, index, out);
    writer_.flush(out);
}

void WriterLifecycle::update_expiry_dates(Group& group, Out& out) {
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        SourceWriter& writer = group.writers[index];
        if (!writer.retired) continue;
        const Duration delay = delay_of(group, writer);
        if (writer.delay == delay) continue;
        // Without a date it is not known when the writer ended: the delay begins now.
        const Date ended =
            writer.delay != infinite_duration ? end_of(writer) : clock_.date_of(reporter_.now());
        writer.ended_in = ended.arrival;
        writer.expires = saturating_add(ended.wall, delay);
        writer.delay = delay;
        writer_.write_expiry(group, index, out);
    }
    writer_.flush(out);
}

void WriterLifecycle::keep_hiding_disposes(Group& group, std::vector<WriterIndex>& due) {
    if (!options_.has_members && groups_.of_topic(group.meta.key.topic).size() < 2) return;
    std::map<WriterIndex, std::set<SampleIndex::InstanceId>> kept;
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
        const WriterIndex writer = segments_[entry.log].writer;
        if (std::ranges::binary_search(due, writer) && holds_dispose(*this, group, index, entry) &&
            is_disposed(samples_of(index, entry.instance)))
            kept[writer].insert(entry.instance);
    });
    if (kept.empty()) return;
    std::erase_if(due, [&](WriterIndex writer) { return kept.contains(writer); });
    for (const auto& [writer, instances] : kept)
        group.writers[writer].is_overdue = false;
    evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
        const auto instances = kept.find(segments_[entry.log].writer);
        return instances != kept.end() && !instances->second.contains(entry.instance);
    });
}

bool WriterLifecycle::expire_at_once(Group& group, WriterIndex index, Out& out) {
    std::vector<WriterIndex> due{index};
    if (options_.has_members) keep_hiding_disposes(group, due);
    if (!due.empty()) {
        expire_writers(group, due);
        return true;
    }
    if (WriteBuffer::takes(group)) buffer_.note_irregular_eviction(group);
    evictor_.account_removed(group);
    groups_.schedule_work(group).checkpoint = true;
    report_held_disposes(group, out);
    return false;
}

void WriterLifecycle::expire_writers(Group& group, const std::vector<WriterIndex>& writers) {
    std::vector<bool> obsolete(group.writers.size(), false);
    bool affected = false;
    for (const WriterIndex index : writers) {
        SourceWriter& writer = group.writers[index];
        obsolete[index] = true;
        affected = affected || writer.retained > 0;
        group.work.expired.push_back({index, writer.guid, writer.retained});
        // Its slot is free at once. What it sends should it come back is new.
        groups_.set_retired(writer, false);
        writer.leaving = true;
        writer.is_overdue = false;
        segments_.seal(writer.logs);
        if (options_.has_members && writer.last_seen.arrival != 0)
            groups_.expired().add_writer(group, writer);
        writer.known.clear();
        writer.synced = writer.last_unregister = writer.passed = {};
    }
    if (affected) {
        evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
            return obsolete[segments_[entry.log].writer];
        });
    }
    evictor_.account_removed(group);
    evictor_.release_if(group, [&](const ReplacedFrame& frame) {
        return static_cast<bool>(obsolete[segments_[frame.entry.log].writer]);
    });
    // Without the list of what is retained, what these samples had replaced could come back.
    groups_.schedule_work(group).checkpoint = true;
    for (const WriterIndex index : writers) {
        for (const LogId id : group.writers[index].logs) {
            if (!segments_[id].obsolete) segments_.mark_obsolete(id);
        }
        if (group.writers[index].buffers.empty()) continue;
        const std::vector<LogId> buffers = group.writers[index].buffers;
        buffer_.remove(group, buffers);
        buffer_.note_irregular_eviction(group);
    }
}

void WriterLifecycle::finish_expiry(Group& group, const GroupWork::Expired& expired, Out& out) {
    SourceWriter& writer = group.writers[expired.writer];
    if (!writer.in_use || writer.guid != expired.guid || !writer.leaving) return;
    if (expired.samples > 0) {
        reporter_.report(out,
                         EventKind::WriterExpired,
                         {{"topic", group.meta.key.topic},
                          {"writer", to_string(writer.guid)},
                          {"samples", std::to_string(expired.samples)},
                          {"effect", std::string(cleanup_effect)},
                          {"cure", std::string(cleanup_cure)}});
    }
    if (writer.logs.empty() && writer.buffers.empty()) {
        out.push_back(WriterForgotten{group.handle, writer.guid});
        groups_.forget_writer(group, expired.writer);
        groups_.note_possibly_empty(group.handle);
    } else {
        // It came back meanwhile, and may have left once more.
        writer.leaving = segments_.is_leaving(writer);
    }
}

Duration WriterLifecycle::delay_of(Group& group, const SourceWriter& writer) {
    const Duration delay = group.meta.contract.cleanup_delay;
    if (writer.retained > 0) return delay_after_writer(group.meta.contract);
    return is_replaced(group, writer) ? longest_absence : std::min(delay, longest_absence);
}

bool WriterLifecycle::is_replaced(Group& group, const SourceWriter& writer) {
    return writer.retained == 0 && history_of(group, writer).index.size() > 0;
}

bool WriterLifecycle::reclaim_retired_slot() {
    // Since the limit was lowered one slot may not be enough.
    const std::uint64_t needed = groups_.retired_writers() - options_.limits.retired_writers + 1;
    // A retired writer of which nothing is retained any more keeps only its numbers; it goes first.
    std::vector<std::pair<Group*, WriterIndex>> empty;
    for (const auto& group : groups_) {
        if (group->is_degraded()) continue;
        for (WriterIndex index = 0; index < group->writers.size() && empty.size() < needed;
             ++index) {
            const SourceWriter& writer = group->writers[index];
            if (writer.in_use && writer.retired && writer.retained == 0 &&
                !group->unread.has_segment_of(writer.guid))
                empty.emplace_back(group.get(), index);
        }
    }
    if (empty.size() < needed) return false;
    for (const auto& [group, index] : empty)
        expire_writers(*group, {index});
    return true;
}

}  // namespace durability::store
