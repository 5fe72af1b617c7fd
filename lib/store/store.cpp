#include "store/store.hpp"

#include "model/map_topics.hpp"
#include "store/maintenance/expiry.hpp"
#include "store/maintenance/indexer.hpp"
#include "store/maintenance/pin_scrubber.hpp"
#include "store/operations/pin_imports.hpp"
#include "store/operations/put_table.hpp"
#include "store/operations/version_keeper.hpp"
#include "store/operations/write_retry.hpp"
#include "store/operations/writer_clone.hpp"
#include "store/read/describe.hpp"
#include "store/read/history_check.hpp"
#include "store/read/large_reads.hpp"
#include "store/read/map_versions.hpp"
#include "store/read/purge_choice.hpp"
#include "store/read/topics.hpp"
#include "store/recovery/loaded_store.hpp"
#include "store/recovery/record_salvage.hpp"

#include <tuple>

namespace durability::store {

struct SyncJob::Impl : SyncWork {};

SyncJob::SyncJob() = default;
SyncJob::SyncJob(SyncJob&&) noexcept = default;
SyncJob& SyncJob::operator=(SyncJob&&) noexcept = default;
SyncJob::~SyncJob() = default;
bool SyncJob::empty() const {
    return impl_ == nullptr;
}

// Holds the parts, each of which refers only to earlier ones. Routes commands to them, and decides
// the order in which they contribute to a sync job and learn its outcome.
struct Store::Impl : LoadedStore {
    using LoadedStore::LoadedStore;

    Quota quota{files, options, groups, segments, versions};
    StoreClock clock{records, arrivals};
    SampleReader reader{context, arrivals};
    LargeReads large_reads{reader};
    GroupHealth health{{context, records, recent, lock}};
    SegmentWriter writer{{context, quota, queue, health}};
    Committer committer{{context, records, recent, lock, arrivals, health, writer, queue}};
    WriteBuffer buffer{{context, lock, arrivals, quota, evictor, health, writer}};
    Appender appender{
        {context, arrivals, quota, queue, evictor, writer, committer, buffer, takeovers}};
    Compactor compactor{{context, quota, queue, writer}};
    WriterLifecycle writers{{context, evictor, writer, committer, appender, buffer, clock}};
    Expiry expiry{{context, clock, queue, evictor, buffer, writers}};
    Migration migration{{context, lock, quota, health, writer, compactor}};
    VersionSaver saver{{context, records, lock, clock, versions, takeovers, quota, buffer}};
    VersionMover mover{{context, lock, versions, quota}};
    PinScrubber scrubber{files, versions};
    Indexer indexer{context, quota};
    UnpinLog unpins{records, versions, committer};
    VersionKeeper keeper{{context, records, lock, clock, versions, saver, mover, unpins}};
    PinImports pin_imports{{context, clock, versions, saver, unpins}};
    GroupLifecycle lifecycle{{context,
                              records,
                              lock,
                              arrivals,
                              quota,
                              queue,
                              evictor,
                              writers,
                              migration,
                              recovery,
                              reader,
                              buffer,
                              versions,
                              saver}};
    GroupFiles chores{{context, arrivals, quota, health, compactor, writers, lifecycle, buffer}};
    WriteRetry retry{{context,
                      records,
                      lock,
                      quota,
                      queue,
                      health,
                      writer,
                      committer,
                      compactor,
                      chores,
                      evictor}};
    PutTable puts{{{context, arrivals, quota, queue, evictor, writers},
                   arrivals,
                   records,
                   health,
                   committer,
                   lifecycle,
                   buffer,
                   saver}};

    void execute(const OpenGroup& command, Out& out) {
        lifecycle.open_group(command, out);
        keeper.review(command.meta.key.topic);
    }
    void execute(const RemoveGroup& command, Out& out) { lifecycle.remove_group(command, out); }
    void execute(const SetGroupType& command, Out& out) { lifecycle.set_group_type(command, out); }
    void execute(const PurgeSamples& command, Out& out) {
        const bool is_operators = command.ticket != 0 && !command.dry_run;
        if (is_operators && is_of_whole_group(command) && groups.contains(command.group))
            saver.cancel_refused(groups[command.group]->meta.key.topic);
        lifecycle.purge(command, out);
    }
    void execute(const ReleaseDisposes& command, Out& out) { expiry.release(command, out); }
    void execute(const Append& command, Out& out) { writers.append(command.batch, out); }
    void execute(const WriterGone& command, Out& out) { writers.gone(command, out); }
    void execute(const ResumeWriter& command, Out& out) {
        writers.resume(command, arrivals.next() - 1, out);
        if (!command.wants_value) return;
        const std::size_t answer = out.size() - 1;
        const Arrival last = std::get<WriterResumed>(out[answer]).writer.last_arrival;
        for (const ReadSample& sample : reader.read({0, command.group, {last}}, out).samples)
            std::get<WriterResumed>(out[answer])
                .value.assign(sample.payload.begin(), sample.payload.end());
    }
    void execute(const WriterRestarted& command, Out& out) { writers.restarted(command, out); }
    void execute(const UpdateOwners& command, Out& out) { writers.update_owners(command, out); }
    void execute(const ListSamples& command, Out& out) { out.push_back(reader.list(command)); }
    void execute(ReadSamples& command, Out& out) { large_reads.read(std::move(command), out); }
    void execute(const ListInstances& command, Out& out) {
        out.push_back(reader.list_instances(command, out));
    }
    void execute(const CheckHistory& command, Out& out) {
        out.push_back(check_history(context, command, !recovery.unread_folders().empty()));
    }
    void execute(const CompactGroup& command, Out& out) {
        out.push_back(compactor.compact(command));
    }
    void execute(const QueryStatus& command, Out& out) {
        out.push_back(StatusReport{command.ticket, status(command)});
    }
    void execute(const QueryInventory& /*command*/, Out& out) { out.push_back(inventory()); }
    void execute(const ListTopics& command, Out& out) {
        TopicsListed listed = list_topics(context, records, command);
        if (listed.result) listed.result->pins = unpins.feed();
        out.push_back(std::move(listed));
    }
    void execute(ReadContent& command, Out& out) {
        const StoredVersion* const version = versions.find(command.topic, command.version);
        ContentRead read = read_content(context, records, versions, std::move(command));
        if (version != nullptr && !read.result)
            versions.note_unreadable(*version, read.result.error());
        out.push_back(std::move(read));
    }
    void execute(BeginPut& command, Out& /*out*/) {
        if (command.mode == PutMode::pin) return pin_imports.begin(std::move(command));
        puts.begin(std::move(command));
    }
    void execute(const PutSamples& command, Out& out) {
        if (pin_imports.has(command.id)) return pin_imports.add(command, out);
        puts.add(command, out);
    }
    void execute(CommitPut& command, Out& out) {
        if (pin_imports.has(command.id)) return pin_imports.commit(command, out);
        puts.commit(std::move(command), out);
    }
    void execute(const AbortPut& command, Out& /*out*/) {
        if (pin_imports.has(command.id)) return pin_imports.abort(command.id);
        puts.abort(command.id);
    }
    void execute(const SaveVersion& command, Out& out) { saver.save_succeeded(command, out); }
    void execute(const CloneWriter& command, Out& out) {
        clone_writer({context, quota, reader, writers}, command, out);
    }
    void execute(const CopyWriter& command, Out& out) {
        out.push_back(copy_writer({context, quota, reader, writers}, arrivals, command, out));
    }
    void execute(AskVersions& command, Out& out) {
        reporter.advance_to(command.now);
        keeper.ask(std::move(command), out);
    }
    void execute(const WithholdGroup& command, Out& /*out*/) {
        if (Group* const group = groups.find(command.key)) group->is_withheld = command.is_withheld;
    }
    void execute(SaveRecord& command, Out& out) { committer.save_record(std::move(command), out); }
    void execute(const SyncRecords& command, Out& /*out*/) {
        committer.sync_records(command.ticket);
    }
    void execute(const EraseRecord& command, Out& /*out*/) {
        // What a failure leaves behind is erased by the rewrite that every later change then tries.
        std::ignore = records.erase(command.kind, command.key);
    }
    void execute(const Sweep& command, Out& out) {
        reporter.set_time(command.now);
        expiry.follow_clock(command);
        quota.poll(StorageKind::disk);
        if (recovery.is_loading()) return;
        expiry.sweep(command, out);
        keeper.expire();
        scrubber.on_sweep(command.mono);
        indexer.on_sweep();
        if (quota.free_space(StorageKind::disk) > 0) writer.write_all_commit_frames(out);
        queue.consider_all();
        review_limits(out);
        for (const auto& group : groups)
            groups.note_possibly_empty(group->handle);
    }
    void execute(const Reconfigure& command, Out& out) {
        options.limits = command.limits;
        options.key_finders = command.key_finders;
        options.has_members = command.has_members;
        recovery.restart_group();
        lifecycle.update_keys(command, out);
        review_limits(out);
    }

    // Retries what a limit or a lack of space has prevented.
    void review_limits(Out& out) {
        compactor.reset_thresholds();
        migration.consider_all();
        mover.retry_failed();
        quota.offer_space(out);
    }
    // By topic, why its versions or the folders of a put cannot be written.
    [[nodiscard]] std::map<std::string, Error> refusals() const {
        std::map<std::string, Error> errors = saver.refusals();
        errors.merge(puts.refusals());
        return errors;
    }
    void retry_all(Out& out) {
        saver.retry();
        puts.retry();
        retry.request(out);
    }
    // Whether the group's checkpoint and logs must stay as they are.
    [[nodiscard]] bool is_held(const Group& group) const {
        return saver.holds(group) || group.is_being_replaced;
    }
    [[nodiscard]] Inventory inventory() const {
        Inventory result = inventory_of(context, records);
        result.has_unread_folders = recovery.has_unread_folders();
        return result;
    }

    [[nodiscard]] StoreStatus status(const QueryStatus& query) const {
        StoreStatus result = status_of(context, queue, committer.is_disk_stuck(), query);
        result.highest_use.raise_to(quota.highest_use());
        result.disk_bytes += records.size() + recent.size() + versions.bytes(StorageKind::disk);
        result.disk_bytes += indexer.bytes();
        result.memory_bytes += versions.bytes(StorageKind::memory);
        if (!query.totals_only) {
            result.map_versions = list_map_versions(context, versions);
            result.damaged_versions = list_damaged_versions(context, versions);
            result.disk_space = quota.disk_space();
            result.concerns = concerns_of(refusals(), recovery.unread_folders());
        }
        result.failed_syncs = committer.failed_syncs();
        result.compactions = compactor.compactions();
        return result;
    }

    // Store documents settle(), begin_sync(), end_sync() and close().
    void settle(Out& out) {
        if constexpr (costly_invariants) {
            segments.check_invariants();
            groups.check_invariants();
        }
        saver.save_takeovers(out);
        buffer.flush_due(out);
        quota.note_use();
        if (!recovery.is_loading() && !lock.is_lost()) quota.bound_versions();
        versions.report(out);
        keeper.resume_waiting(out);
        if (!recovery.is_loading()) {
            compactor.bound_dead_frames(StorageKind::disk);
            compactor.bound_dead_frames(StorageKind::memory);
        }
        health.report_failures(out);
        chores.run_memory_work(
            [this](const Group& group) { return is_map(group.meta.key) && saver.holds(group); },
            out);
        quota.end_backlog(out);
        groups.report_empty(out);

        committer.commit_written(out);
        drop_removed_groups(out);
        puts.resume_deferred(out);
    }

    [[nodiscard]] std::optional<SyncWork> begin_sync(Out& out, bool interval_due) {
        settle(out);
        retry.retry_disk_groups(out);
        const bool all = committer.must_sync_all(interval_due);
        migration.begin(out);
        SyncWork job = committer.new_job();
        if (!puts.is_replacing()) keeper.rotate();
        puts.add_work(job, out);
        add_group_work(job, out);
        saver.add_work(job);
        mover.add_work(job);
        keeper.resume_waiting(out);  // a move that lacks space holds up no request
        keeper.add_work(job);
        compactor.add_slice_sync(job);
        add_migration_step(job);
        retry.add_retried_groups(
            job, [this](const Group& group) { return is_held(group); }, out);
        committer.complete_job(job, all, out);
        // At the end of a job the folders are looked at.
        if (!job.is_empty()) return job;
        health.check_folders(out);
        // Nothing of theirs has to be synced.
        retry.finish_job(job, out);
        if (!job.healing.empty()) {
            SyncWork none = committer.new_job();
            committer.take_watermarks(none, out);
        }
        return std::nullopt;
    }

    void end_sync(SyncWork& work, Out& out) {
        committer.apply_outcome(work, out);
        for (const Chore& chore : work.chores)
            chore.done(chore.outcome, out);
        retry.finish_job(work, out);
        quota.end_backlog(out);

        committer.commit_job(work, out);
        drop_removed_groups(out);
        puts.resume_deferred(out);
    }

    Status close(Out& out) {
        pin_imports.abort_all();
        writer.flush(out);
        saver.save_takeovers(out);
        if (Group* const group = migration.stop()) retry.retry_group(*group, out);
        buffer.close(out);
        clock.save();
        committer.close_write_ahead_log();
        retry_all(out);
        writer.mark_all_dirty();
        // A job may leave work for the next.
        constexpr int most_rounds = 8;
        for (int round = 0; round < most_rounds; ++round) {
            while (saver.work_due())
                saver.do_slice(out);
            auto job = begin_sync(out, true);
            if (!job && saver.work_due()) continue;
            if (!job) break;
            run_sync(*job);
            end_sync(*job, out);
        }
        if (lock.is_lost()) return {};  // which was said
        puts.abort_all();
        compactor.abandon_rewrite();
        writer.flush(out);
        Status result{};
        if (!health.degraded_groups().empty())
            result = fail(Errc::io, groups[health.degraded_groups().front()]->trouble);
        costly_invariant(
            [&] {
                return std::ranges::all_of(segments.slots(), [&](const auto& segment) {
                    return !segment || !segment->file.needs_sync() || segment->obsolete ||
                           groups[segment->group]->is_degraded();
                });
            },
            "each log is synced, or its topic is degraded");
        writer.write_all_commit_frames(out);
        if (auto done = records.sync(); !done && result) result = done;
        if (!recovery.is_loading() && !recovery.has_failed()) indexer.on_close();
        health.check_folders(out);
        return result;
    }

    void add_group_work(SyncWork& job, Out& out) {
        const std::map<std::string, Error> refused = refusals();
        for (const GroupHandle handle : groups.with_work()) {
            Group& group = *groups[handle];
            // The work stays scheduled, but nobody waits for a disk that refuses.
            if (const auto error = refused.find(group.meta.key.topic); error != refused.end()) {
                for (const GroupWork::Answer& answer : std::exchange(group.work.answers, {}))
                    answer(tl::unexpected(error->second), out);
            }
            if (is_held(group) && group.work.make_folder &&
                (!group.is_degraded() || group.is_healing()))
                job.chores.push_back(chores.plan_folder(group));
            // WriteRetry plans the work of a group that is healing.
            if (group.is_healing() || !segments.may_drop_frames(group) || is_held(group)) continue;
            committer.add_files_of(job, group, out);
            // A file that cannot be opened has degraded the group by now.
            if (segments.may_drop_frames(group)) job.chores.push_back(chores.plan(group));
        }
    }

    void add_migration_step(SyncWork& job) {
        std::optional<Chore> chore = migration.next_step();
        if (!chore) return;
        chore->done = [this](const Status& outcome, Out& out) {
            if (Group* const group = migration.finish_step(outcome, out))
                retry.retry_group(*group, out);
        };
        job.chores.push_back(std::move(*chore));
    }

    // Not before everything that was under way has been finished: it may name them.
    void drop_removed_groups(Out& out) {
        for (const GroupHandle handle : chores.take_removed_groups()) {
            invariant(groups[handle]->by_guid.empty(), "a group that goes has no writers");
            committer.forget_group(handle);
            buffer.forget_group(handle);
            writer.forget_group(handle);
            quota.forget_group(handle);
            versions.forget_group(handle);
            health.forget_group(handle);
            segments.forget_group(handle);
            const std::vector<OpenGroup> waiting = std::move(groups[handle]->opening);
            groups.remove(handle);
            for (const OpenGroup& command : waiting)
                lifecycle.open_group(command, out);
        }
    }
};

Store::Store(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Store::~Store() = default;

Result<std::unique_ptr<Store>> Store::open(FileSystem& files,
                                           StoreOptions options,
                                           WallTime now,
                                           std::vector<Completion>& out,
                                           const Progress& progress) {
    // Offsets are kept in units of eight bytes in 32 bits; half of that leaves room for the last
    // batch.
    options.segment_bytes =
        std::clamp<std::uint64_t>(options.segment_bytes, 4U << 10U, 16ULL << 30U);
    if (options.disk_directory.empty() || options.memory_directory.empty() ||
        options.disk_directory == options.memory_directory) {
        return fail(Errc::invalid_argument, "open store: the disk and memory folders must differ");
    }
    auto impl = std::make_unique<Impl>(files, std::move(options));
    impl->reporter.set_time(now);
    if (auto done = impl->lock.lock_both(); !done) return tl::unexpected(std::move(done.error()));
    if (auto done = impl->recovery.recover(progress, out); !done)
        return tl::unexpected(std::move(done.error()));
    impl->health.report_failures(out);
    // On disk before the first of them is given out, unless the disk is full: then the next job
    // tries again.
    const bool has_lost = has_lost_records(impl->records);
    if (has_lost && impl->arrivals.ceiling() == 0) impl->arrivals.skip_lost(now);
    impl->clock.begin_run(has_lost);
    for (const auto& group : impl->groups)
        impl->buffer.adopt(*group);
    impl->arrivals.reserve(0);
    impl->saver.save_takeovers(out);
    ensure_store_id(impl->records);
    std::ignore = impl->records.sync();
    return std::unique_ptr<Store>(new Store(std::move(impl)));
}

std::vector<OpenedGroup> Store::groups() const {
    return inventory().groups;
}

std::vector<Record> Store::records(RecordKind kind) const {
    std::vector<Record> result;
    for (const auto& [key, value] : impl_->records.table()) {
        if (key.first == kind) result.push_back({key.first, key.second, value});
    }
    return result;
}

Inventory Store::inventory() const {
    return impl_->inventory();
}

void Store::set_time(MonoTime now) {
    impl_->reporter.set_mono(now);
}

MonoTime Store::next_flush() const {
    return impl_->buffer.next_flush();
}

StoreStatus Store::status() const {
    return impl_->status({});
}

void Store::settle(std::vector<Completion>& out) {
    impl_->settle(out);
}

SyncJob Store::begin_sync(std::vector<Completion>& out, bool interval_due) {
    SyncJob job;
    if (auto work = impl_->begin_sync(out, interval_due))
        job.impl_ = std::make_unique<SyncJob::Impl>(SyncJob::Impl{std::move(*work)});
    return job;
}

void Store::run(SyncJob& job) {
    if (job.impl_) run_sync(*job.impl_);
}

void Store::end_sync(SyncJob job, std::vector<Completion>& out) {
    if (job.impl_) impl_->end_sync(*job.impl_, out);
}

bool Store::degraded() const {
    return impl_->lock.is_lost() || impl_->records.on_hold() ||
           !impl_->health.degraded_groups().empty() || !impl_->refusals().empty();
}

void Store::retry(std::vector<Completion>& out) {
    impl_->retry_all(out);
}

bool Store::work_due() const {
    return !impl_->lock.is_lost() &&
           (impl_->recovery.is_loading() || impl_->compactor.work_due() || impl_->puts.work_due() ||
            impl_->saver.work_due() || impl_->scrubber.work_due() || impl_->indexer.work_due() ||
            impl_->large_reads.work_due());
}
bool Store::is_crowded() const {
    return !impl_->recovery.is_loading() && impl_->compactor.is_crowded();
}
void Store::do_slice(std::vector<Completion>& out) {
    if (!work_due()) return;
    const bool is_reading = impl_->large_reads.work_due();
    if (is_reading) impl_->large_reads.do_slice(out);
    impl_->puts.do_slice(out);
    if (impl_->saver.work_due()) return impl_->saver.do_slice(out);
    if (!impl_->recovery.is_loading()) {
        if (impl_->compactor.work_due()) return impl_->compactor.do_slice(out);
        if (is_reading) return;  // the checks can wait
        if (impl_->scrubber.work_due()) return impl_->scrubber.do_slice();
        if (impl_->indexer.work_due()) impl_->indexer.do_slice(out);
        return;
    }
    Group* const loaded = impl_->recovery.load_slice(out);
    if (loaded == nullptr) return;
    impl_->health.report_failures(out);
    impl_->buffer.adopt(*loaded);
    impl_->saver.save_takeovers(out);
    impl_->lifecycle.answer_waiting(*loaded, out);
}
void Store::idle(std::vector<Completion>& out) {
    impl_->writer.write_commit_frames(out);
}
void Store::on_slow_disk(bool report, std::vector<Completion>& out) {
    impl_->committer.on_slow_disk(report, out);
    impl_->keeper.on_slow_disk(out);
}
Status Store::close(std::vector<Completion>& out) {
    return impl_->close(out);
}

bool Store::index_after_close(std::vector<Completion>& out) {
    if (impl_->lock.is_lost() || !impl_->indexer.work_due()) return false;
    impl_->indexer.do_slice(out);
    impl_->health.check_folders(out);
    return true;
}

void Store::execute(Command command, std::vector<Completion>& out) {
    std::visit([&](auto& one) { impl_->execute(one, out); }, command);
    impl_->saver.save_takeovers(out);
}

void Store::check_invariants() const {
    impl_->groups.check_invariants();
    impl_->segments.check_invariants();
    impl_->quota.check_invariants();
    impl_->versions.check_invariants();
    impl_->evictor.check_invariants();
    impl_->health.check_invariants();
    impl_->writer.check_invariants();
    impl_->committer.check_invariants();
    impl_->buffer.check_invariants();
    impl_->appender.check_invariants();
    impl_->compactor.check_invariants();
    impl_->migration.check_invariants();
    impl_->recovery.check_invariants();
}

}  // namespace durability::store
