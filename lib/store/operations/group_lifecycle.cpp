#include "store/operations/group_lifecycle.hpp"

#include "model/map_topics.hpp"
#include "store/log/folders.hpp"
#include "store/read/describe.hpp"
#include "store/read/purge_choice.hpp"
#include "store/tables/arbiter.hpp"

#include <fmt/format.h>

namespace durability::store {
namespace {

WritersEmptied emptied_writers(const Group& group) {
    WritersEmptied emptied;
    for (const SourceWriter& writer : group.writers) {
        if (writer.in_use && writer.retained == 0) emptied.sources.push_back(writer.guid);
    }
    return emptied;
}

}  // namespace

void GroupLifecycle::open_group(const OpenGroup& command, Out& out) {
    const auto refuse = [&](Error error) {
        out.push_back(GroupOpened{command.ticket, tl::unexpected(std::move(error)), {}});
    };
    Group* const known = groups_.find(command.meta.key);
    Result<GroupHandle> handle = known != nullptr ? known->handle : add_group(command.meta, out);
    if (!handle) return refuse(std::move(handle.error()));
    Group& group = *groups_[*handle];
    if (group.is_leaving()) {
        group.opening.push_back(command);
        return;
    }
    if (command.versions) versions_.set_limit(group.handle, *command.versions);
    if (!group.is_loaded()) {
        if (recovery_.has_failed())
            return refuse({Errc::unavailable, 0, "the store could not be loaded"});
        group.opening.push_back(command);
        return recovery_.load_first(group.handle);
    }
    segments_.set_lacks_rule(group, command.lacks_rule);
    group.meta.storage = command.meta.storage;
    migration_.consider(group.handle);
    // Recovery would apply a new contract to all frames of the write buffer.
    if (group.meta.contract != command.meta.contract) buffer_.flush(group, out);
    saver_.save_before_merge(group, command.meta.contract, out);
    writers_.follow_rule(group, command.meta, out);
    const bool changed = known != nullptr && takes_effect(group.meta, command.meta) &&
                         apply_contract(group, command.meta);
    buffer_.set_interval(group, command.flush);
    writers_.update_expiry_dates(group, out);
    if (!changed || !group.has_folder) return answer_opened(command, group, out);
    // It is served with a disk that does not take the new contract, too.
    groups_.schedule_work(group).answers.push_back(
        [this, &group, command](const Status& /*outcome*/, Out& to) {
            answer_opened(command, group, to);
        });
}

void GroupLifecycle::answer_waiting(Group& group, Out& out) {
    if (group.is_leaving() || !group.is_loaded()) return;
    for (const OpenGroup& waiting : std::exchange(group.opening, {}))
        open_group(waiting, out);
}

bool GroupLifecycle::is_in_transition(const Group& group) const {
    return group.is_loaded() ? group.is_leaving() && !group.is_degraded() : !recovery_.has_failed();
}

void GroupLifecycle::remove_group(const RemoveGroup& command, Out& out) {
    Group* const group = groups_.find(command.key);
    if (group == nullptr || group->is_leaving()) return;
    if (!is_removable(*group)) {
        out.push_back(GroupKept{group->meta});
        return;
    }
    std::vector<WriterIndex> writers;
    for (WriterIndex index = 0; index < group->writers.size(); ++index) {
        if (group->writers[index].in_use) writers.push_back(index);
    }
    if (!writers.empty()) writers_.expire_writers(*group, writers);
    group->phase = Group::Phase::leaving;
    groups_.schedule_work(*group).remove = true;
}

bool GroupLifecycle::apply_contract(Group& group, const GroupMeta& meta) {
    const Contract before = group.meta.contract;
    if (before == meta.contract && group.meta.contract_source == meta.contract_source) return false;
    group.meta.contract = meta.contract;
    group.meta.contract_source = meta.contract_source;
    // Lost metadata is restored from the segment with the newest sample.
    if (before != meta.contract) segments_.seal_all(group);
    if (before.scope != meta.contract.scope) make_histories(segments_, group);
    if (evictor_.trim_histories(group)) queue_.consider_group(group);
    group.work.checkpoint = group.work.checkpoint || before != meta.contract;
    group.work.meta = true;
    return true;
}

void GroupLifecycle::set_group_type(const SetGroupType& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    if (!group.is_loaded()) return;
    if (!command.definition.text.empty() && command.definition != group.meta.definition) {
        group.meta.definition = command.definition;
        groups_.schedule_work(group).meta = true;
    }
    if (group.meta.type_objects == command.type_objects &&
        group.meta.qos.type_information == command.type_information)
        return;
    group.meta.qos.type_information = command.type_information;
    group.meta.type_objects = command.type_objects;
    if (options_.key_finders) group.keys = options_.key_finders(group.meta);
    groups_.schedule_work(group).meta = true;
    find_missing_keys(group, out);
}

void GroupLifecycle::update_keys(const Reconfigure& command, Out& out) {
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

void GroupLifecycle::purge(const PurgeSamples& command, Out& out) {
    std::uint64_t latched = 0;
    const auto answer = [&](Result<std::uint64_t> samples) {
        out.push_back(SamplesPurged{
            command.ticket, command.group, std::move(samples), latched, command.source_writer});
    };
    if (!groups_.contains(command.group)) return answer(no_such_group(command.group));
    Group& group = *groups_[command.group];
    if (!command.dry_run) buffer_.flush(group, out);
    if (!takes_purge(group, command)) {
        return answer(fail(
            Errc::unavailable,
            fmt::format(
                "purge {}: {} is not writable at the moment", group.meta.key.topic, group.folder)));
    }
    const auto writer_of = [&](const SampleIndex::Entry& entry) -> const SourceWriter& {
        return group.writers[segments_[entry.log].writer];
    };
    const Purge purge = purge_of(*this, group, command, arrivals_.next() - 1);
    const auto is_meant = [&](const SampleIndex::Entry& entry) {
        return is_selected(*this, group, command, purge, entry);
    };
    const auto is_latched = [&](const SampleIndex::Entry& entry) {
        const auto from = command.latched.find(writer_of(entry).guid);
        return from != command.latched.end() && entry.number >= from->second;
    };
    std::uint64_t meant = 0;
    if (command.dry_run || !command.latched.empty()) {
        visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            if (is_meant(entry)) ++(is_latched(entry) ? latched : meant);
        });
    }
    if (command.dry_run) return answer(meant);
    if (is_of_whole_group(command)) out.push_back(GroupPurged{group.handle});
    evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
        return is_meant(entry) && !is_latched(entry);
    });
    const std::uint64_t count = evictor_.pending().size();
    LastSamples removed;
    for (const SampleIndex::Entry& entry : evictor_.pending())
        raise_to(removed[writer_of(entry).guid], {entry.number, entry.source_timestamp});
    // Else a repair would bring back what they hold.
    const bool put_away = is_of_whole_group(command) && group.set_aside > 0;
    if (!account_purge(group, command, purge) && count == 0 && !put_away) return answer(count);
    if (command.ticket != 0 && is_map(group.meta.key)) out.push_back(emptied_writers(group));
    save_purge(
        group,
        {command.ticket, command.group, count, latched, command.source_writer, std::move(removed)},
        put_away,
        out);
}

bool GroupLifecycle::takes_purge(const Group& group, const PurgeSamples& command) const {
    const bool empties = !command.source_writer && !command.instance && command.latched.empty();
    return group.is_loaded() && (segments_.may_drop_frames(group) ||
                                 (empties && group.lacks_space && !is_being_copied(group)));
}

bool GroupLifecycle::account_purge(Group& group, const PurgeSamples& command, const Purge& purge) {
    const bool has_unseen = group.unread.has_segments() || group.unread.missing() > 0 ||
                            group.replacements.held_bytes > 0;
    if (evictor_.pending().empty() && !has_unseen) return false;
    group.unread.note_purge(purge, !command.latched.empty());
    // The service purges what a successor has replaced, whose samples may not be on disk yet.
    if (command.ticket == 0 && group.on_disk() && segments_.written_through(group) != max_arrival) {
        evictor_.hold(group, true);
        return true;
    }
    evictor_.account_removed(group);
    evictor_.release_if(group, [&](const ReplacedFrame& frame) {
        const Guid& writer = group.writers[segments_[frame.entry.log].writer].guid;
        const bool is_meant = frame.entry.arrival <= purge.through &&
                              command.source_writer.value_or(writer) == writer &&
                              (!command.instance || command.instance == frame.instance);
        if (is_meant) queue_.want(frame.entry.log);
        return is_meant;
    });
    return true;
}

void GroupLifecycle::find_missing_keys(Group& group, Out& out) {
    if (!group.meta.key.keyed || !group.keys) return;
    const FoundKeys found = reader_.read_missing_keys(group, out);
    if (found.empty()) return;
    buffer_.flush(group, out);
    make_histories(segments_, group, found);
    Arbiter(group, segments_.slots()).record_found(found);
    if (evictor_.trim_histories(group, &out)) queue_.consider_group(group);
    group.work.checkpoint = true;
}

void GroupLifecycle::save_purge(Group& group,
                                const SamplesPurged& answer,
                                bool put_away,
                                Out& out) {
    GroupWork& work = groups_.schedule_work(group);
    work.put_away = work.put_away || put_away;
    work.checkpoint = true;
    work.answers.push_back([this, answer](const Status& outcome, Out& to) {
        SamplesPurged purged = answer;
        if (!outcome) purged.samples = tl::unexpected(outcome.error());
        to.push_back(std::move(purged));
        groups_.note_possibly_empty(answer.group);
    });
    queue_.consider_group(group);
    quota_.offer_space(out);
}

Result<GroupHandle> GroupLifecycle::add_group(const GroupMeta& meta, Out& out) {
    auto group = std::make_unique<Group>(meta.storage);
    group->meta = meta;
    group->hash = hash_of(meta.key);
    group->folder = folder_of(options_, group->hash, group->place());
    const auto refuse = [&](Errc code, const std::string& why) {
        return fail(code, fmt::format("open topic {}: {}", meta.key.topic, why));
    };
    // What peers will know of the topic from now on is among the records.
    if (group->on_disk() && records_.is_behind())
        return refuse(Errc::unavailable, records_.path() + " cannot be written");
    if (groups_.is_taken(group->folder))
        return refuse(Errc::invalid_argument,
                      "its folder " + group->folder + " belongs to another topic");
    if (lock_.is_lost()) return refuse(Errc::unavailable, "the store has lost " + group->folder);
    if (auto removed = remove_incomplete(files_, group->folder); !removed)
        return tl::unexpected(removed.error());
    const auto there = files_.list(group->folder);
    if (!there && there.error().code != Errc::not_found) return tl::unexpected(there.error());
    group->has_folder = there.has_value();
    // A file of that name that was of no use at the start is kept for whoever wants to look at it.
    if (group->has_folder && files_.open(join(group->folder, layout::meta), OpenMode::read_only)) {
        const auto moved = quarantine(files_, group->folder, layout::meta);
        if (!moved) return tl::unexpected(moved.error());
    }
    // The folder may hold segments whose metadata was lost: they belong to this group, and this is
    // it.
    Group& added = groups_.add(std::move(group));
    if (auto recovered = recovery_.recover_group(added, out); !recovered) {
        groups_.take_back();
        return tl::unexpected(recovered.error());
    }
    if (added.has_folder) groups_.schedule_work(added).meta = true;
    buffer_.adopt(added);
    return added.handle;
}

void GroupLifecycle::answer_opened(const OpenGroup& command, const Group& group, Out& out) const {
    OpenedGroup opened = describe(*this, group);
    for (const SampleId& sought : command.sought)
        opened.found[sought] = last_retained(segments_, group, sought);
    out.push_back(GroupOpened{command.ticket, std::move(opened), arrivals_.next() - 1});
    // Those who asked before were told when it began.
    if (quota_.has_backlog(group.handle)) out.push_back(GroupBacklog{group.handle, true});
}

}  // namespace durability::store
