#include "store/store.hpp"

#include "store/maintenance/expiry.hpp"
#include "store/operations/sync_cycle.hpp"
#include "store/read/describe.hpp"
#include "store/recovery/loaded_store.hpp"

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

// Holds the parts, each of which refers only to earlier ones, and routes commands to them.
struct Store::Impl : LoadedStore {
    using LoadedStore::LoadedStore;

    Quota quota{files, options, groups, segments};
    SampleReader reader{reporter, arrivals, groups, segments};
    GroupHealth health{{options, records, recent, reporter, lock, groups, segments}};
    SegmentWriter writer{{files, options, groups, segments, quota, queue, health}};
    Committer committer{{files,
                         options,
                         records,
                         recent,
                         reporter,
                         lock,
                         arrivals,
                         groups,
                         segments,
                         health,
                         writer}};
    Appender appender{
        {options, reporter, arrivals, groups, segments, quota, queue, evictor, writer, committer}};
    Compactor compactor{{files, reporter, groups, segments, quota, queue, writer}};
    Retirement retirement{{options, reporter, groups, segments, evictor, writer, committer}};
    Expiry expiry{{arrivals, groups, segments, evictor, writer, retirement}};
    WriterChanges changes{{groups, segments, evictor, writer, appender, retirement}};
    Migration migration{
        {files, options, reporter, lock, groups, segments, quota, health, writer, compactor}};
    GroupEditor editor{{options, groups, segments, quota, queue, evictor, reader}};
    GroupLifecycle lifecycle{{files,
                              options,
                              records,
                              lock,
                              arrivals,
                              groups,
                              segments,
                              quota,
                              retirement,
                              changes,
                              migration,
                              recovery,
                              editor}};
    GroupFiles chores{{files,
                       options,
                       arrivals,
                       groups,
                       segments,
                       quota,
                       health,
                       compactor,
                       retirement,
                       lifecycle}};
    WriteRetry retry{{records,
                      lock,
                      groups,
                      segments,
                      quota,
                      queue,
                      health,
                      writer,
                      committer,
                      compactor,
                      chores}};
    SyncCycle cycle{{records,
                     lock,
                     groups,
                     segments,
                     quota,
                     health,
                     writer,
                     committer,
                     compactor,
                     migration,
                     recovery,
                     lifecycle,
                     chores,
                     retry}};

    void execute(const OpenGroup& command, Out& out) { lifecycle.open_group(command, out); }
    void execute(const RemoveGroup& command, Out& out) { lifecycle.remove_group(command, out); }
    void execute(const SetGroupType& command, Out& out) { editor.set_group_type(command, out); }
    void execute(const PurgeSamples& command, Out& out) { editor.purge(command, out); }
    void execute(const Append& command, Out& out) { changes.append(command.batch, out); }
    void execute(const WriterGone& command, Out& out) { changes.gone(command, out); }
    void execute(const ResumeWriter& command, Out& out) { changes.resume(command, out); }
    void execute(const WriterRestarted& command, Out& out) { changes.restarted(command, out); }
    void execute(const ListSamples& command, Out& out) { out.push_back(reader.list(command)); }
    void execute(const ReadSamples& command, Out& out) { out.push_back(reader.read(command, out)); }
    void execute(const ListInstances& command, Out& out) {
        out.push_back(reader.list_instances(command, out));
    }
    void execute(const CompactGroup& command, Out& out) {
        out.push_back(compactor.compact(command));
    }
    void execute(const QueryStatus& command, Out& out) {
        out.push_back(StatusReport{command.ticket, status(command.totals_only)});
    }
    void execute(const QueryInventory& /*command*/, Out& out) {
        out.push_back(inventory_of(segments, groups, records));
    }
    void execute(SaveRecord& command, Out& out) { committer.save_record(std::move(command), out); }
    void execute(const EraseRecord& command, Out& /*out*/) {
        // What a failure leaves behind is erased by the rewrite that every later change then tries.
        std::ignore = records.erase(command.kind, command.key);
    }
    void execute(const Sweep& command, Out& out) {
        reporter.set_time(command.now);
        expiry.follow_clock(command, out);
        quota.poll_disk();
        // Dates are judged by what all of the store says about the clock.
        if (recovery.is_loading()) return;
        expiry.sweep(command, out);
        queue.consider_all();
        review_limits(out);
        for (const auto& group : groups)
            groups.note_possibly_empty(group->handle);
    }
    void execute(const Reconfigure& command, Out& out) {
        options.limits = command.limits;
        options.key_finders = command.key_finders;
        recovery.restart_group();
        editor.update_keys(command, out);
        review_limits(out);
    }

    // Retries what a limit or a lack of space has prevented.
    void review_limits(Out& out) {
        compactor.reset_thresholds();
        migration.consider_all();
        quota.offer_space(out);
    }
    [[nodiscard]] StoreStatus status(bool totals_only) const {
        StoreStatus result =
            status_of(segments, groups, queue, committer.is_disk_stuck(), totals_only);
        result.highest_use.raise_to(quota.highest_use());
        result.disk_bytes += records.size() + recent.size();
        result.failed_syncs = committer.failed_syncs();
        result.compactions = compactor.compactions();
        return result;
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
    // On disk before the first of them is given out, unless the disk is full: then the next job
    // tries again.
    impl->arrivals.reserve(0);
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
    return inventory_of(impl_->segments, impl_->groups, impl_->records);
}

StoreStatus Store::status() const {
    return impl_->status(false);
}

void Store::settle(std::vector<Completion>& out) {
    impl_->cycle.settle(out);
}

SyncJob Store::begin_sync(std::vector<Completion>& out, bool interval_due) {
    SyncJob job;
    if (auto work = impl_->cycle.begin_sync(out, interval_due))
        job.impl_ = std::make_unique<SyncJob::Impl>(SyncJob::Impl{std::move(*work)});
    return job;
}

void Store::run(SyncJob& job) {
    if (job.impl_) run_sync(*job.impl_);
}

void Store::end_sync(SyncJob job, std::vector<Completion>& out) {
    if (job.impl_) impl_->cycle.end_sync(*job.impl_, out);
}

bool Store::degraded() const {
    return impl_->lock.is_lost() || impl_->records.on_hold() ||
           !impl_->health.degraded_groups().empty();
}

void Store::retry(std::vector<Completion>& out) {
    impl_->retry.request(out);
}

bool Store::work_due() const {
    return !impl_->lock.is_lost() && (impl_->recovery.is_loading() || impl_->compactor.work_due());
}
bool Store::is_crowded() const {
    return !impl_->recovery.is_loading() && impl_->compactor.is_crowded();
}
void Store::do_slice(std::vector<Completion>& out) {
    if (!work_due()) return;
    if (!impl_->recovery.is_loading()) return impl_->compactor.do_slice(out);
    if (Group* const loaded = impl_->recovery.load_slice(out))
        impl_->lifecycle.answer_waiting(*loaded, out);
}
void Store::idle(std::vector<Completion>& out) {
    impl_->writer.write_commit_frames(out);
}
void Store::on_slow_disk(bool report, std::vector<Completion>& out) {
    impl_->committer.on_slow_disk(report, out);
}
Status Store::close(std::vector<Completion>& out) {
    return impl_->cycle.close(out);
}

void Store::execute(Command command, std::vector<Completion>& out) {
    std::visit([&](auto& one) { impl_->execute(one, out); }, command);
}

void Store::check_invariants() const {
    impl_->groups.check_invariants();
    impl_->segments.check_invariants();
    impl_->quota.check_invariants();
    impl_->evictor.check_invariants();
    impl_->health.check_invariants();
    impl_->writer.check_invariants();
    impl_->committer.check_invariants();
    impl_->appender.check_invariants();
    impl_->compactor.check_invariants();
    impl_->migration.check_invariants();
    impl_->recovery.check_invariants();
}

}  // namespace durability::store
