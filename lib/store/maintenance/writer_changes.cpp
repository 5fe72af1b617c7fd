#include "store/maintenance/writer_changes.hpp"

namespace durability::store {

void WriterChanges::append(const AppendBatch& batch, Out& out) {
    for (const GroupHandle handle : appender_.append(batch, out))
        stop_deferring(*groups_[handle], out);
}

void WriterChanges::resume(const ResumeWriter& command, Out& out) {
    if (groups_.contains(command.group)) {
        Group& group = *groups_[command.group];
        LiveWriter& live = group.live_writers[command.source_writer];
        live.is_matched = live.is_matched || command.ticket != 0;
        if (command.qos) {
            live.qos = command.qos;
            const auto known = group.by_guid.find(command.source_writer);
            if (known != group.by_guid.end()) change_qos(group, known->second, *command.qos, out);
        }
        group.deferred.cancel_gone(command.source_writer);
        if (group.ownership.confirm(command.source_writer)) retry_deferred(group, out);
    }
    retirement_.resume_writer(command, out);
}

void WriterChanges::gone(const WriterGone& command, Out& out) {
    if (!groups_.contains(command.group)) return retirement_.writer_gone(command, out);
    Group& group = *groups_[command.group];
    const auto is_it = [&](const Guid& guid) { return guid == command.source_writer; };
    if (group.ownership.confirm(command.source_writer)) {
        group.ownership.drop_writers(is_it);
        retry_deferred(group, out);
    }
    // Samples of the writer may be among the deferred ones, and its end comes after them.
    if (!group.deferred.empty()) return group.deferred.add(command);
    group.ownership.drop_writers(is_it);
    group.live_writers.erase(command.source_writer);
    retirement_.writer_gone(command, out);
}

void WriterChanges::restarted(const WriterRestarted& command, Out& out) {
    // Deferred samples have the old numbers, which must not be acknowledged after this command.
    if (groups_.contains(command.group)) stop_deferring(*groups_[command.group], out);
    retirement_.writer_restarted(command, out);
}

void WriterChanges::follow_rule(Group& group, const GroupMeta& next, Out& out) {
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

void WriterChanges::store_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out) {
    SourceWriter& writer = group.writers[index];
    const SampleIndex& samples = history_of(group, writer).index;
    std::vector<Arrival> retained;
    for (auto at = samples.begin_position(); at != samples.end_position(); ++at) {
        const SampleIndex::Entry& entry = samples.at(at);
        if (!entry.dead && segments_[entry.log].writer == index) retained.push_back(entry.arrival);
    }
    writer.policies.set(qos, retained);
    if (writer.logs.empty() || segments_.is_leaving(writer))
        return;  // each new segment begins with it
    writer.policies.encode(writer_.batch_of(group, index, out));
    writer_.flush(out);
}

void WriterChanges::change_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out) {
    const WriterPolicies& policies = group.writers[index].policies;
    if (policies.qos() == qos) return;
    const Contract before = policies.contract(group.meta);
    store_qos(group, index, qos, out);
    if (before == policies.contract(group.meta)) return;
    evictor_.trim_histories(group);
    // Without a checkpoint, recovery would apply the new history to the older samples.
    group.work.checkpoint = true;
    groups_.schedule_work(group);
}

void WriterChanges::stop_deferring(Group& group, Out& out) {
    if (group.deferred.empty()) return;
    group.ownership.drop_unconfirmed();
    retry_deferred(group, out);
}

void WriterChanges::retry_deferred(Group& group, Out& out) {
    for (const DeferredInput::Item& item : group.deferred.take()) {
        if (const auto* const batch = std::get_if<AppendBatch>(&item)) {
            append(*batch, out);
        } else {
            gone(std::get<WriterGone>(item), out);
        }
    }
}

}  // namespace durability::store
