#include "store/write/committer.hpp"

namespace durability::store {

namespace {

Uncommitted take_uncommitted(Group& group) {
    return {group.handle, std::exchange(group.waiting, {}), std::exchange(group.reports, {})};
}

}  // namespace

void Committer::add_watermark(Group& group, const Guid& writer, SequenceNumber number) {
    // Samples of one writer come in rows; beyond a few writers a second mark for one is cheaper
    // than searching for the first.
    constexpr std::ptrdiff_t reach = 16;
    auto mark = group.waiting.rbegin();
    const auto end = mark + std::min(reach, std::ssize(group.waiting));
    for (; mark != end; ++mark) {
        if (mark->transport_writer != writer) continue;
        mark->through = std::max(mark->through, number);
        return;
    }
    if (group.waiting.empty()) waiting_groups_.push_back(group.handle);
    group.waiting.push_back({group.handle, writer, number});
}

void Committer::cancel_watermarks(Group& group, const Guid& writer) {
    std::erase_if(group.waiting, [&](const auto& mark) { return mark.transport_writer == writer; });
    restarted_in_job_.emplace_back(group.handle, writer);
}

void Committer::report_when_durable(Group& group, Event event) {
    if (group.waiting.empty() && group.reports.empty()) waiting_groups_.push_back(group.handle);
    group.reports.push_back(std::move(event));
}

void Committer::resume_commits(const Group& group) {
    if (!group.waiting.empty() || !group.reports.empty()) waiting_groups_.push_back(group.handle);
}

void Committer::save_record(SaveRecord command, Out& out) {
    Status done = records_.set(command.kind, std::move(command.key), std::move(command.value));
    const bool refused = !done && done.error().code == Errc::invalid_argument;
    // Else the table has the value now; the next job sees to the file, whatever it took.
    if (command.sync && !refused) {
        record_tickets_.insert(command.ticket);
        return;
    }
    out.push_back(RecordSaved{command.ticket, std::move(done)});
}

void Committer::commit_written(Out& out) {
    std::vector<Uncommitted> done;
    for (const GroupHandle handle : std::exchange(waiting_groups_, {})) {
        Group& group = *groups_[handle];
        if (group.is_degraded()) continue;  // resume_commits() lists the group again
        if (group.on_disk() && options_.sync == SyncPolicy::commit && !group.is_buffered()) {
            waiting_groups_.push_back(handle);
        } else {
            done.push_back(take_uncommitted(group));
        }
    }
    commit(std::move(done), out);
}

bool Committer::must_sync_all(bool interval_due) const {
    // A copy of what is written is kept until it is synced. Much of it is synced before its time:
    // first use of memory costs more than the sync.
    constexpr std::uint64_t enough = 1U << 20U;
    return options_.sync == SyncPolicy::commit || interval_due ||
           segments_.pending_bytes() >= enough + recent_.size();
}

SyncWork Committer::new_job() const {
    SyncWork job;
    job.files = &files_;
    job.leases = lock_.leases();
    job.has_group.resize(groups_.end_of_handles());
    return job;
}

void Committer::add_files_of(SyncWork& job, Group& group, Out& out) {
    job.has_group[group.handle] = true;
    for (const LogId id : segments_of(group))
        add_file(job, id, out);
}

void Committer::complete_job(SyncWork& job, bool all, Out& out) {
    if (all) drain_write_ahead_log(job, out);
    if (all) add_dirty_segments(job, out);
    writer_.add_dirty_folders(job, all);
    // What a file operation confirms may depend on records, such as those of publishers.
    if (all || !record_tickets_.empty() || !job.chores.empty()) add_records(job, out);
    health_.report_failures(out);
    take_watermarks(job, out);
    restarted_in_job_.clear();
    job.next_arrival = arrivals_.next();
}

// Marks of groups that do not wait for this job are committed.
void Committer::take_watermarks(SyncWork& job, Out& out) {
    std::vector<Uncommitted> done;
    for (const GroupHandle handle : std::exchange(waiting_groups_, {})) {
        Group& group = *groups_[handle];
        if (group.is_degraded()) continue;  // resume_commits() lists the group again
        (job.has_group[handle] ? job.uncommitted : done).push_back(take_uncommitted(group));
    }
    commit(std::move(done), out);
}

void Committer::apply_outcome(SyncWork& work, Out& out) {
    if (std::exchange(disk_stuck_, false))
        reporter_.report(out, EventKind::StoreRecovered, {{"folder", options_.disk_directory}});
    // Again, before anything is acknowledged.
    health_.check_folders(out);
    if (!work.recent_outcome) recent_.close();
    count_wear(work);
    std::vector<LogId> repeating;  // samples of older segments
    for (SyncWork::Item& item : work.items)
        apply_item(work, item, repeating, out);
    for (const LogId id : repeating) {
        const SourceWriter& writer = groups_[segments_[id].group]->writers[segments_[id].writer];
        if (segments_.has_failed(writer)) continue;  // then what is durable here is needed
        costly_invariant([&] { return is_durable_before(writer, id); },
                         "a new segment is synced together with the older ones");
        segments_[id].copies = {};
    }
    for (const auto& [handle, error] : work.failed)
        health_.degrade(*groups_[handle], error, out);
    for (const GroupHandle handle : work.lost_folders)
        writer_.mark_folder_dirty(*groups_[handle]);
    if (!work.records) return;
    // The tickets are answered when a new file has taken the records, or has not.
    if (!work.records_outcome) return records_.on_sync_failed();
    records_.on_synced(work.records_size);
    answer_records(work.record_tickets, {}, out);
}

void Committer::commit_job(SyncWork& work, Out& out) {
    for (Uncommitted& one : work.uncommitted) {
        Group& group = *groups_[one.group];
        std::erase_if(one.marks, [this](const Committed::Mark& mark) {
            const TransportWriter writer{mark.group, mark.transport_writer};
            return std::ranges::find(restarted_in_job_, writer) != restarted_in_job_.end();
        });
        if (group.is_degraded()) {
            // They come before what waits already.
            group.waiting.insert(group.waiting.begin(), one.marks.begin(), one.marks.end());
            group.reports.insert(group.reports.begin(), one.reports.begin(), one.reports.end());
            one = {};
            continue;
        }
        costly_invariant([&] { return is_durable_before(group, work.next_arrival); },
                         "what is acknowledged is on disk");
    }
    commit(std::move(work.uncommitted), out);
}

void Committer::on_slow_disk(bool stuck, Out& out) {
    for (const std::uint64_t ticket : std::exchange(record_tickets_, {})) {
        out.push_back(RecordSaved{
            ticket, fail(Errc::unavailable, records_.path() + ": the disk has not answered yet")});
    }
    if (!stuck || disk_stuck_) return;
    disk_stuck_ = true;
    reporter_.report(out,
                     EventKind::StoreDegraded,
                     {{"folder", options_.disk_directory}, {"reason", "the disk does not answer"}});
}

void Committer::check_invariants() const {
    for (const auto& group : groups_) {
        if (group->is_degraded() || (group->waiting.empty() && group->reports.empty())) continue;
        invariant(std::ranges::count(waiting_groups_, group->handle) > 0,
                  "each watermark of a healthy group awaits a commit");
    }
}

void Committer::add_file(SyncWork& job, LogId id, Out& out) {
    Segment& segment = segments_[id];
    if (segment.in_job || segment.obsolete || !segment.file.needs_sync()) return;
    Group& group = *groups_[segment.group];
    if (segment.file.safety() == Safety::written) return;
    if (auto opened = segments_.open(segment); !opened) {
        segment.file.on_sync_failed();
        health_.degrade(group, opened.error(), out);
        return;
    }
    segment.in_job = true;
    job.has_group[segment.group] = true;
    const SourceWriter& writer = group.writers[segment.writer];
    const SequenceNumber through = segments_.has_failed(writer) || writer.first_buffered
                                       ? segments_.written_numbers(writer).greatest()
                                       : writer.known.greatest();
    job.items.push_back(
        {id, segment.serial, segment.group, segment.file.file, segment.file.size(), through});
}

// The segments that recent.log speaks about, when it is full. When all of them were synced, and no
// topic is degraded, it begins anew.
void Committer::drain_write_ahead_log(SyncWork& job, Out& out) {
    if (lock_.is_lost() || !recent_.is_full(written_ahead_.size())) return;
    std::erase_if(written_ahead_, [this](LogId id) {
        return !segments_.find(id) || !segments_[id].file.is_backed();
    });
    // What a segment has given up may stand in a new one that is not synced yet.
    if (written_ahead_.empty() && health_.degraded_groups().empty()) return recent_.begin_anew();
    for (const LogId id : written_ahead_)
        add_file(job, id, out);
}

void Committer::add_dirty_segments(SyncWork& job, Out& out) {
    std::vector<LogId> dirty;
    for (const LogId id : writer_.take_dirty_segments()) {
        const Segment* const segment = segments_.find(id);
        if (segment->copies.empty()) {
            dirty.push_back(id);
        } else {
            // What it repeats of older segments need not be repeated when these are synced.
            for (const LogId of_writer : groups_[segment->group]->writers[segment->writer].logs)
                add_file(job, of_writer, out);
        }
    }
    const std::size_t first = job.items.size();
    for (const LogId id : dirty)
        add_file(job, id, out);
    write_ahead(job, std::span(job.items).subspan(first));
}

// Many segments with little in each: recent.log takes a copy of it, and is synced in their place.
void Committer::write_ahead(SyncWork& job, std::span<SyncWork::Item> items) {
    // A sync writes a page at least.
    constexpr std::size_t page = 4096;
    constexpr std::size_t most = 512U << 10U;
    if (is_closing_ || recent_.is_full(written_ahead_.size())) return;
    std::vector<SyncWork::Item*> fitting;
    std::size_t octets = 0;
    for (SyncWork::Item& item : items) {
        const LogFile& file = segments_[item.log].file;
        if (!file.is_named() || !file.was_synced()) continue;
        fitting.push_back(&item);
        for (const LogFile::Pending& part : file.unbacked())
            octets += part.bytes.size();
    }
    if (fitting.size() < options_.logs_to_back_up) return;
    if (octets > std::min(fitting.size() * page, most)) return;
    if (!recent_.begin_part(job.recent)) return;
    for (SyncWork::Item* item : fitting) {
        item->backed = true;
        const LogFile& file = segments_[item->log].file;
        const GroupHash& group = groups_[item->group]->hash;
        for (const LogFile::Pending& part : file.unbacked()) {
            const RecentFile::Place place{group, file.name(), file.salt(), part.offset};
            RecentFile::add(job.recent, place, part.bytes);
        }
    }
    recent_.end_part(job.recent);
}

void Committer::add_records(SyncWork& job, Out& out) {
    if (records_.on_hold()) {
        const std::set<std::uint64_t> tickets = record_tickets_;
        const Status refused = fail(Errc::io, records_.path() + ": waits to be written again");
        return answer_records(tickets, refused, out);
    }
    if (records_.rewrite_due()) {
        Chore chore;
        chore.replace(records_.path(), records_.begin_rewrite(), true);
        chore.sync_directory(options_.disk_directory);
        chore.done = [this, tickets = record_tickets_](const Status& outcome, Out& to) {
            records_.end_rewrite(outcome);
            if (lock_.is_lost()) records_.give_up();
            answer_records(tickets, outcome, to);
        };
        job.chores.push_back(std::move(chore));
        return;
    }
    job.records = records_.file_to_sync();
    if (job.records) job.records_size = records_.size();
    job.record_tickets = record_tickets_;
    // Nothing has changed since it was synced.
    if (!job.records) answer_records(job.record_tickets, {}, out);
}

void Committer::answer_records(const std::set<std::uint64_t>& tickets,
                               const Status& outcome,
                               Out& out) {
    for (const std::uint64_t ticket : tickets) {
        // on_slow_disk() may have answered already.
        if (record_tickets_.erase(ticket) > 0) out.push_back(RecordSaved{ticket, outcome});
    }
}

void Committer::apply_item(const SyncWork& work,
                           SyncWork::Item& item,
                           std::vector<LogId>& repeating,
                           Out& out) {
    if (!item.outcome) ++failed_syncs_;
    // A segment that was removed or replaced meanwhile is no longer what this is about.
    if (item.log >= segments_.end_of_ids() || !segments_.find(item.log)) return;
    Segment& segment = segments_[item.log];
    segment.in_job = false;
    if (segment.serial != item.serial) return;
    // What the store removes by itself is not in its table any more, or is being replaced.
    const bool is_replaced = segments_.is_being_rewritten(item.log);
    if (item.outcome && !is_replaced && !item.file->has_name()) {
        item.outcome = fail(Errc::io, segment.file.path() + ": the file was removed while in use");
        health_.degrade(*groups_[item.group], item.outcome.error(), out);
        queue_.want(item.log);  // what is open can still be copied
    }
    // A file whose name may be lost is as good as not synced.
    const bool nameless = !segment.file.is_named() && work.lost_folders.contains(item.group);
    if (!item.outcome || nameless) {
        segment.file.on_sync_failed();
        return;
    }
    if (item.backed) {
        if (!segment.file.is_backed()) written_ahead_.push_back(item.log);
        segment.file.on_backed(item.length);
    } else {
        segments_.change_file(segment, [&] { segment.file.on_synced(item.length); });
        segment.file.set_named();
        if (!segment.copies.empty()) repeating.push_back(item.log);
    }
    SequenceNumber& synced = groups_[segment.group]->writers[segment.writer].synced;
    synced = std::max(synced, item.through);
}

// The segments in the write-ahead log share its cost.
void Committer::count_wear(const SyncWork& work) {
    const auto backed =
        static_cast<std::uint64_t>(std::ranges::count(work.items, true, &SyncWork::Item::backed));
    const std::uint64_t share = (WearMeter::bytes_per_sync + work.recent.frames.size()) /
                                std::max<std::uint64_t>(1, backed);
    for (const SyncWork::Item& item : work.items)
        groups_[item.group]->wear.add(item.backed ? share : WearMeter::bytes_per_sync,
                                      reporter_.mono());
}

void Committer::commit(std::vector<Uncommitted> groups, Out& out) const {
    Committed committed;
    for (Uncommitted& one : groups) {
        for (Event& event : one.reports)
            out.push_back(StoreEvent{std::move(event)});
        committed.marks.insert(committed.marks.end(), one.marks.begin(), one.marks.end());
    }
    if (committed.marks.empty()) return;
    committed.last_arrival = arrivals_.next() - 1;
    out.push_back(std::move(committed));
}

bool Committer::is_durable_before(const SourceWriter& writer, LogId segment) const {
    const std::vector<LogId> older(writer.logs.begin(), std::ranges::find(writer.logs, segment));
    return segments_.pending_frames(older, Lacking::own_sync).empty();
}

bool Committer::is_durable_before(const Group& group, Arrival arrival) const {
    return std::ranges::all_of(group.writers, [&](const SourceWriter& writer) {
        const std::vector<PendingFrame> frames =
            segments_.pending_originals(writer.logs, Lacking::any_copy);
        return frames.empty() || frames.front().arrival >= arrival;
    });
}

}  // namespace durability::store
