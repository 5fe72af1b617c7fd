#include "store/store.hpp"

#include "store/catalog.hpp"
#include "store/store_core.hpp"
#include "store/writer_changes.hpp"

#include <algorithm>
#include <tuple>

namespace durability::store {

struct Store::Impl {
    Impl(FileSystem& files, StoreOptions options) : core(files, std::move(options)) {}
    StoreCore core;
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
    StoreCore& core = impl->core;
    core.wall = now;
    if (auto done = core.take_leases(); !done) return tl::unexpected(std::move(done.error()));
    if (auto done = core.recover(progress, out); !done)
        return tl::unexpected(std::move(done.error()));
    // On disk before the first of them is given out, unless the disk is full: then the next job
    // tries again.
    core.reserve_arrivals(0);
    std::ignore = core.records.sync();
    return std::unique_ptr<Store>(new Store(std::move(impl)));
}

std::vector<OpenedGroup> Store::groups() const {
    return inventory().groups;
}

std::vector<Record> Store::records(RecordKind kind) const {
    std::vector<Record> result;
    for (const auto& [key, value] : impl_->core.records.table()) {
        if (key.first == kind) result.push_back({key.first, key.second, value});
    }
    return result;
}

Inventory Store::inventory() const {
    return impl_->core.inventory();
}

StoreStatus Store::status() const {
    return impl_->core.status();
}

void Store::settle(std::vector<Completion>& out) {
    impl_->core.settle(out);
}

SyncJob Store::begin_sync(std::vector<Completion>& out, bool interval_due) {
    SyncJob job;
    job.impl_ = impl_->core.begin_sync(out, interval_due);
    return job;
}

void Store::run(SyncJob& job) {
    if (job.impl_) StoreCore::run(*job.impl_);
}

void Store::end_sync(SyncJob job, std::vector<Completion>& out) {
    if (job.impl_) impl_->core.end_sync(*job.impl_, out);
}

bool Store::degraded() const {
    const StoreCore& core = impl_->core;
    return core.lost || core.records.on_hold() || !core.degraded_groups.empty();
}

void Store::retry(std::vector<Completion>& out) {
    StoreCore& core = impl_->core;
    if (core.lost) return;
    core.records.try_again();
    core.heal_all(StorageKind::memory, out);
    core.heal_due = true;
}

bool Store::work_due() const {
    return impl_->core.work_due();
}
bool Store::is_crowded() const {
    return impl_->core.is_crowded();
}
void Store::do_slice(std::vector<Completion>& out) {
    impl_->core.compact_slice(out);
}
void Store::idle(std::vector<Completion>& out) {
    impl_->core.vouch_for_touched(out);
}
void Store::on_slow_disk(bool report, std::vector<Completion>& out) {
    impl_->core.on_slow_disk(report, out);
}
Status Store::close(std::vector<Completion>& out) {
    StoreCore& core = impl_->core;
    core.flush_batch(out);
    if (core.move) core.give_up_move(out);
    core.misplaced.clear();
    // From now on each log is synced itself.
    core.options.logs_to_back_up = unlimited;
    core.recent.close();
    retry(out);
    core.mark_all_dirty();
    // A job may leave work for the next.
    constexpr int most_rounds = 4;
    for (int round = 0; round < most_rounds; ++round) {
        SyncJob job = begin_sync(out, true);
        if (job.empty()) break;
        run(job);
        end_sync(std::move(job), out);
    }
    return core.close(out);
}

namespace {

// The limit at which the history rejects samples now; empty when there is none.
std::string_view limit_reached(const Group& group, const History& history) {
    const auto known = group.by_guid.find(history.rejection.writer());
    const SourceWriter* const writer =
        known == group.by_guid.end() ? nullptr : &group.writers[known->second];
    const bool has_ended = writer == nullptr || writer->retired;
    if (has_ended && group.meta.contract.scope != ContractScope::topic) return {};
    const Contract contract =
        has_ended ? group.meta.contract : writer->policies.contract(group.meta);
    return reason_of(history.rejection.retry(
        history.index, group.meta.key.keyed, contract, history.newest.arrival));
}

// One command, one answer.
struct Executor {
    StoreCore& core;
    StoreCore::Out& out;

    void operator()(OpenGroup& command) { core.open_group(command, out); }
    void operator()(RemoveGroup& command) { core.remove_group(command, out); }
    void operator()(SetGroupType& command) { core.set_group_type(command, out); }
    void operator()(Append& command) { core.append(command.batch, out); }
    void operator()(ListSamples& command) { out.push_back(core.list(command)); }
    void operator()(ReadSamples& command) {
        auto answer = core.read(command, out);
        out.push_back(std::move(answer));
    }
    void operator()(WriterGone& command) { WriterChanges(core, out).gone(command); }
    void operator()(ResumeWriter& command) { WriterChanges(core, out).resume(command); }
    void operator()(WriterRestarted& command) { WriterChanges(core, out).restarted(command); }
    void operator()(SaveRecord& command) {
        Status done =
            core.records.set(command.kind, std::move(command.key), std::move(command.value));
        const bool refused = !done && done.error().code == Errc::invalid_argument;
        // Else the table has the value now; the next job sees to the file, whatever it took.
        if (command.sync && !refused) {
            core.record_tickets.insert(command.ticket);
            return;
        }
        out.push_back(RecordSaved{command.ticket, std::move(done)});
    }
    void operator()(EraseRecord& command) {
        // What a failure leaves behind is erased by the rewrite that every later change then tries.
        std::ignore = core.records.erase(command.kind, command.key);
    }
    void operator()(Sweep& command) { core.sweep(command, out); }
    void operator()(PurgeSamples& command) { core.purge(command, out); }
    void operator()(CompactGroup& command) { out.push_back(core.compact(command)); }
    void operator()(ListInstances& command) {
        auto answer = core.list_instances(command, out);
        out.push_back(std::move(answer));
    }
    void operator()(Reconfigure& command) { core.reconfigure(command, out); }
    void operator()(QueryStatus& command) {
        out.push_back(StatusReport{command.ticket, core.status(command.totals_only)});
    }
    void operator()(QueryInventory& /*command*/) { out.push_back(core.inventory()); }
};

}  // namespace

void Store::execute(Command command, std::vector<Completion>& out) {
    std::visit(Executor{impl_->core, out}, command);
}

Inventory StoreCore::inventory() const {
    Inventory inventory;
    inventory.groups.reserve(groups.end_of_handles());
    for (const auto& group : groups)
        inventory.groups.push_back(describe(*group));
    for (const auto& [key, value] : records.table()) {
        if (key.first != RecordKind::store)
            inventory.records.push_back({key.first, key.second, value});
    }
    return inventory;
}

StoreUse StoreCore::use() const {
    return {total_samples,
            disk_usage.live,
            memory_usage.live,
            retired_writers,
            open_logs.size(),
            unsafe_bytes};
}

StoreStatus StoreCore::status(bool totals_only) const {
    StoreStatus result;
    for (const auto& group : groups) {
        if (totals_only) break;
        if (!group->loaded) continue;
        GroupStatus& one = result.groups.emplace_back();
        one.handle = group->handle;
        one.meta = group->meta;
        one.meta.storage = group->place;
        one.stays = group->stays;
        for (const auto& history : group->histories) {
            one.retained += history->index.size();
            one.instances += history->index.instance_count();
            if (one.full_at.empty()) one.full_at = limit_reached(*group, *history);
        }
        for (const SourceWriter& writer : group->writers) {
            if (!writer.in_use) continue;
            for (const LogId id : writer.logs) {
                const Log& log = *logs[id];
                one.disk_bytes += log.file.size();
                one.dead_bytes += log.dead_bytes();
                one.damaged_files += log.unreadable ? 1U : 0U;
                if (log.due || log.doomed || (rewrite && rewrite->log == id)) ++one.compacting;
            }
            if (is_leaving(writer)) continue;
            one.writers.push_back({writer.guid,
                                   writer.retained,
                                   writer.payload_bytes,
                                   writer.known.greatest(),
                                   group->on_disk() ? writer.synced : writer.known.greatest(),
                                   writer.retired,
                                   writer.expires,
                                   writer.rejected});
            one.payload_bytes += writer.payload_bytes;
        }
        one.appended = group->appended;
        one.duplicates = group->duplicates;
        one.evicted = group->evicted;
        for (const auto& [limit, samples] : group->refused)
            one.refused.push_back({std::string(limit), samples});
        one.trouble = group->trouble;
        if (one.trouble.empty() && disk_stuck && group->on_disk())
            one.trouble = "the disk is silent";
        one.degraded = !one.trouble.empty();
        one.damaged_files += group->damaged_files;
        one.forbidden = group->forbidden;
    }
    result.use = use();
    result.highest_use = highest_use;
    result.highest_use.raise_to(result.use);
    result.disk_bytes = disk_usage.files + records.size() + recent.size();
    result.memory_bytes = memory_usage.files;
    result.failed_syncs = failed_syncs;
    result.compactions = compactions;
    return result;
}

}  // namespace durability::store
