#include "store/writer_changes.hpp"

#include <map>
#include <utility>

namespace durability::store {

void trim_histories(Group& group, std::vector<SampleIndex::Entry>& evicted) {
    const auto reach = [](const Contract& contract) {
        return std::pair(contract.history == ContractHistory::keep_all, contract.depth);
    };
    std::map<std::uint32_t, Contract> deepest;
    for (const SourceWriter& writer : group.writers) {
        if (writer.retained == 0) continue;
        const Contract own = writer.policies.contract(group.meta);
        Contract& known = deepest.try_emplace(writer.history, own).first->second;
        if (reach(own) > reach(known)) known = own;
    }
    for (const auto& [history, contract] : deepest)
        trim(group.histories[history]->index, contract, evicted);
}

void WriterChanges::store_qos(Group& group, WriterIndex index, const WriterQos& qos) {
    SourceWriter& writer = group.writers[index];
    const SampleIndex& samples = core_.history_of(group, writer).index;
    std::vector<Arrival> retained;
    for (auto at = samples.begin_position(); at != samples.end_position(); ++at) {
        const SampleIndex::Entry& entry = samples.at(at);
        if (!entry.dead && core_.logs[entry.log]->writer == index)
            retained.push_back(entry.arrival);
    }
    writer.policies.set(qos, retained);
    if (writer.logs.empty() || core_.is_leaving(writer)) return;  // each new log begins with it
    const LogId id = core_.active_log(group, index, out_);
    core_.touch_batch(id);
    writer.policies.encode(core_.logs[id]->file.batch());
    core_.flush_batch(out_);
}

void WriterChanges::change_qos(Group& group, WriterIndex index, const WriterQos& qos) {
    const WriterPolicies& policies = group.writers[index].policies;
    if (policies.qos() == qos) return;
    const Contract before = policies.contract(group.meta);
    store_qos(group, index, qos);
    if (before == policies.contract(group.meta)) return;
    trim_histories(group, core_.evicted);
    core_.account_evicted(group);
    // Without a checkpoint, recovery would apply the new history to the older samples.
    group.work.checkpoint = true;
    core_.want_work(group);
}

void WriterChanges::follow_rule(Group& group, const GroupMeta& next) {
    const Contract& before = group.meta.contract;
    const bool differs =
        before.history != next.contract.history || before.depth != next.contract.depth;
    if (!differs || !takes_effect(group.meta, next)) return;
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        const SourceWriter& writer = group.writers[index];
        std::optional<WriterQos> qos = writer.policies.qos();
        if (!qos || !qos->history || group.live_writers.contains(writer.guid)) continue;
        qos->history.reset();
        store_qos(group, index, *qos);
    }
}

void WriterChanges::resume(const ResumeWriter& command) {
    if (core_.groups.contains(command.group)) {
        Group& group = *core_.groups[command.group];
        LiveWriter& live = group.live_writers[command.source_writer];
        live.is_matched = live.is_matched || command.ticket != 0;
        if (command.qos) {
            live.qos = command.qos;
            const auto known = group.by_guid.find(command.source_writer);
            if (known != group.by_guid.end()) change_qos(group, known->second, *command.qos);
        }
        group.deferred.cancel_gone(command.source_writer);
        if (group.ownership.confirm(command.source_writer)) retry_deferred(group);
    }
    core_.resume_writer(command, out_);
}

void WriterChanges::gone(const WriterGone& command) {
    if (!core_.groups.contains(command.group)) return core_.writer_gone(command, out_);
    Group& group = *core_.groups[command.group];
    const auto is_it = [&](const Guid& guid) { return guid == command.source_writer; };
    if (group.ownership.confirm(command.source_writer)) {
        group.ownership.drop_writers(is_it);
        retry_deferred(group);
    }
    // Samples of the writer may be among the deferred ones, and its end comes after them.
    if (!group.deferred.empty()) return group.deferred.add(command);
    group.ownership.drop_writers(is_it);
    group.live_writers.erase(command.source_writer);
    core_.writer_gone(command, out_);
}

void WriterChanges::restarted(const WriterRestarted& command) {
    // Deferred samples have the old numbers, which must not be acknowledged after this command.
    if (core_.groups.contains(command.group)) stop_deferring(*core_.groups[command.group]);
    core_.writer_restarted(command, out_);
}

void WriterChanges::stop_deferring(Group& group) {
    if (group.deferred.empty()) return;
    group.ownership.drop_unconfirmed();
    retry_deferred(group);
}

void WriterChanges::retry_deferred(Group& group) {
    for (const DeferredInput::Item& item : group.deferred.take()) {
        if (const auto* const batch = std::get_if<AppendBatch>(&item)) {
            core_.append(*batch, out_);
        } else {
            gone(std::get<WriterGone>(item));
        }
    }
}

}  // namespace durability::store
