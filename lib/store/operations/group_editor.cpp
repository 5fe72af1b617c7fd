#include "store/operations/group_editor.hpp"

#include <fmt/format.h>

namespace durability::store {

bool GroupEditor::apply_contract(Group& group, const GroupMeta& meta) {
    const Contract before = group.meta.contract;
    if (before == meta.contract && group.meta.contract_source == meta.contract_source) return false;
    group.meta.contract = meta.contract;
    group.meta.contract_source = meta.contract_source;
    if (before.scope != meta.contract.scope) make_histories(segments_, group);
    if (evictor_.trim_histories(group)) queue_.consider_group(group);
    group.work.checkpoint = group.work.checkpoint || before != meta.contract;
    group.work.meta = true;
    return true;
}

void GroupEditor::set_group_type(const SetGroupType& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    if (!group.is_loaded() || (group.meta.type_objects == command.type_objects &&
                               group.meta.qos.type_information == command.type_information)) {
        return;
    }
    group.meta.qos.type_information = command.type_information;
    group.meta.type_objects = command.type_objects;
    if (options_.key_finders) group.keys = options_.key_finders(group.meta);
    group.work.meta = true;
    find_missing_keys(group, out);
    groups_.schedule_work(group);
}

void GroupEditor::update_keys(const Reconfigure& command, Out& out) {
    for (const auto& group : groups_) {
        if (group->is_loaded() && group->meta.key.keyed && options_.key_finders)
            group->keys = options_.key_finders(group->meta);
    }
    for (const GroupKey& key : command.keys_changed) {
        Group* const group = groups_.find(key);
        if (group == nullptr || group->is_leaving() || !group->is_loaded()) continue;
        find_missing_keys(*group, out);
        groups_.schedule_work(*group);
    }
}

void GroupEditor::purge(const PurgeSamples& command, Out& out) {
    std::uint64_t latched = 0;
    const auto answer = [&](Result<std::uint64_t> samples) {
        out.push_back(SamplesPurged{command.ticket, command.group, std::move(samples), latched});
    };
    if (!groups_.contains(command.group)) return answer(no_such_group(command.group));
    Group& group = *groups_[command.group];
    if (group.is_degraded() || !group.is_loaded()) {
        return answer(fail(Errc::unavailable,
                           fmt::format("purge {}: {} does not take changes at the moment",
                                       group.meta.key.topic,
                                       group.folder)));
    }
    const auto writer_of = [&](const SampleIndex::Entry& entry) -> const SourceWriter& {
        return group.writers[segments_[entry.log].writer];
    };
    const auto is_of_instance = [&](const SampleIndex::Entry& entry) {
        const SampleIndex& index = history_of(group, writer_of(entry)).index;
        return group.meta.key.keyed && entry.instance != SampleIndex::none &&
               index.instance(entry.instance).key.hash == *command.instance;
    };
    const auto is_meant = [&](const SampleIndex::Entry& entry) {
        return (!command.source_writer || writer_of(entry).guid == *command.source_writer) &&
               (!command.instance || is_of_instance(entry));
    };
    const auto is_latched = [&](const SampleIndex::Entry& entry) {
        const auto from = command.latched.find(writer_of(entry).guid);
        return from != command.latched.end() && entry.number >= from->second;
    };
    std::uint64_t meant = 0;
    const bool must_count = command.dry_run || !command.latched.empty();
    if (must_count) {
        visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            if (is_meant(entry)) ++(is_latched(entry) ? latched : meant);
        });
    }
    if (command.dry_run) return answer(meant);
    evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
        return is_meant(entry) && !is_latched(entry);
    });
    const std::uint64_t count = evictor_.pending().size();
    // Else a repair would bring back what they hold.
    const bool put_away = !command.source_writer && !command.instance && group.set_aside > 0;
    if (count == 0 && !put_away) return answer(count);
    save_purge(group, {command.ticket, command.group, count, latched}, put_away, out);
}

void GroupEditor::find_missing_keys(Group& group, Out& out) {
    if (!group.meta.key.keyed || !group.keys) return;
    const FoundKeys found = reader_.read_missing_keys(group, out);
    if (found.empty()) return;
    make_histories(segments_, group, found);
    if (evictor_.trim_histories(group)) queue_.consider_group(group);
    group.work.checkpoint = true;
}

void GroupEditor::save_purge(Group& group, const SamplesPurged& answer, bool put_away, Out& out) {
    evictor_.account(group);
    group.work.put_away = group.work.put_away || put_away;
    group.work.checkpoint = true;
    group.work.answers.push_back([this, answer](const Status& outcome, Out& to) {
        SamplesPurged purged = answer;
        if (!outcome) purged.samples = tl::unexpected(outcome.error());
        to.push_back(std::move(purged));
        groups_.note_possibly_empty(answer.group);
    });
    groups_.schedule_work(group);
    queue_.consider_group(group);
    quota_.offer_space(out);
}

}  // namespace durability::store
