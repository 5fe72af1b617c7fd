// Groups: opening, metadata, contracts, and the list of what is retained.
#include "base/invariant.hpp"
#include "store/group_meta.hpp"
#include "store/store_core.hpp"
#include "store/writer_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace durability::store {

OpenedGroup StoreCore::describe(const Group& group) const {
    OpenedGroup opened{group.handle, group.meta, {}};
    for (const SourceWriter& writer : group.writers) {
        if (!writer.in_use || is_leaving(writer)) continue;
        opened.writers.push_back(describe(writer));
    }
    return opened;
}

void StoreCore::answer_opened(std::uint64_t ticket, const Group& group, Out& out) const {
    out.push_back(GroupOpened{ticket, describe(group), next_arrival - 1});
    // Those who asked before were told when it began.
    if (group.backlog_told) out.push_back(GroupBacklog{group.handle, true});
}

void StoreCore::open_group(const OpenGroup& command, Out& out) {
    const auto refuse = [&](Error error) {
        out.push_back(GroupOpened{command.ticket, tl::unexpected(std::move(error)), {}});
    };
    Group* const known = groups.find(command.meta.key);
    Result<GroupHandle> handle = known != nullptr ? known->handle : add_group(command.meta, out);
    if (!handle) return refuse(std::move(handle.error()));
    Group& group = *groups[*handle];
    if (group.leaving) {
        group.opening.push_back(command);
        return;
    }
    if (!group.loaded) {
        if (load_failed) return refuse({Errc::unavailable, 0, "the store could not be loaded"});
        group.opening.push_back(command);
        return load_first(group.handle);
    }
    group.meta.storage = command.meta.storage;
    misplaced.insert(group.handle);
    WriterChanges(*this, out).follow_rule(group, command.meta);
    const bool changed = known != nullptr && takes_effect(group.meta, command.meta) &&
                         apply_contract(group, command.meta);
    date_retired_writers(group, out);
    if (!changed || !group.has_folder) return answer_opened(command.ticket, group, out);
    // It is served with a disk that does not take the new contract, too.
    group.work.answers.push_back(
        [this, &group, ticket = command.ticket](const Status& /*outcome*/, Out& to) {
            answer_opened(ticket, group, to);
        });
    want_work(group);
}

Result<GroupHandle> StoreCore::add_group(const GroupMeta& meta, Out& out) {
    auto group = std::make_unique<Group>();
    group->meta = meta;
    group->hash = hash_of(meta.key);
    group->place = meta.storage;
    group->folder = folder_of(group->hash, group->place);
    // What peers will know of the topic from now on is among the records.
    if (group->on_disk() && records.is_behind()) {
        return fail(
            Errc::unavailable,
            fmt::format("open topic {}: {} cannot be written", meta.key.topic, records.path()));
    }
    if (groups.is_taken(group->folder)) {
        return fail(Errc::invalid_argument,
                    fmt::format("open topic {}: its folder {} belongs to another topic",
                                meta.key.topic,
                                group->folder));
    }
    if (lost) {
        return fail(
            Errc::unavailable,
            fmt::format("open topic {}: the store has lost {}", meta.key.topic, group->folder));
    }
    if (auto removed = remove_incomplete(files, group->folder); !removed)
        return tl::unexpected(removed.error());
    const auto there = files.list(group->folder);
    if (!there && there.error().code != Errc::not_found) return tl::unexpected(there.error());
    group->has_folder = there.has_value();
    // A file of that name that was of no use at the start is kept for whoever wants to look at it.
    if (group->has_folder && files.open(join(group->folder, layout::meta), OpenMode::read_only)) {
        if (auto moved = set_aside(group->folder, std::string(layout::meta)); !moved) {
            return tl::unexpected(moved.error());
        }
    }
    // The folder may hold logs whose metadata was lost: they belong to this group, and this is it.
    Group& added = groups.add(std::move(group));
    if (auto recovered = recover_group(added, out); !recovered) {
        groups.take_back();
        return tl::unexpected(recovered.error());
    }
    if (added.has_folder) {
        added.work.meta = true;
        want_work(added);
    }
    return added.handle;
}

bool StoreCore::is_empty(const Group& group) const {
    // What waits for an answer, and files that are not served and that an operator may repair, keep
    // it.
    const bool is_moving = move && move->group == group.handle;
    const bool is_quiet = group.loaded && !group.leaving && !group.degraded && !is_moving &&
                          group.opening.empty() && group.work.answers.empty() &&
                          group.waiting.empty() && group.reports.empty() &&
                          group.taken_segments.empty();
    return is_quiet && is_abandoned(group);
}

bool StoreCore::is_abandoned(const Group& group) {
    return std::ranges::all_of(group.writers, [](const SourceWriter& writer) {
        return !writer.in_use || (writer.retired && writer.retained == 0);
    });
}

void StoreCore::remove_group(const RemoveGroup& command, Out& out) {
    Group* const group = groups.find(command.key);
    if (group == nullptr || group->leaving) return;
    if (!is_empty(*group)) {
        out.push_back(GroupKept{group->meta});
        return;
    }
    std::vector<WriterIndex> writers;
    for (WriterIndex index = 0; index < group->writers.size(); ++index) {
        if (group->writers[index].in_use) writers.push_back(index);
    }
    if (!writers.empty()) expire_writers(*group, writers);
    group->leaving = true;
    group->work.remove = true;
    want_work(*group);
}

// Not before everything that was under way has been finished: it may name them.
void StoreCore::drop_gone_groups(Out& out) {
    for (const GroupHandle handle : std::exchange(gone_groups, {})) {
        invariant(groups[handle]->by_guid.empty(), "a group that goes has no writers");
        for (auto* const list :
             {&waiting_groups, &groups_with_work, &dirty_folders, &told_groups, &degraded_groups})
            std::erase(*list, handle);
        std::erase_if(failures, [&](const auto& failure) { return failure.first == handle; });
        const std::vector<OpenGroup> waiting = std::move(groups[handle]->opening);
        groups.remove(handle);
        for (const OpenGroup& command : waiting)
            open_group(command, out);
    }
}

Status StoreCore::save_meta(const Group& group) {
    return replace_file(files,
                        group.folder,
                        layout::meta,
                        encode_meta_file(group.meta, group.hash),
                        group.on_disk());
}

void StoreCore::make_histories(Group& group, const FoundKeys& found) {
    struct Moving {
        SampleIndex::Entry entry;
        std::optional<InstanceKey> key;
        std::optional<History::Ending> ending;
    };
    const bool keyed = group.meta.key.keyed;
    std::vector<Moving> all;
    for (const auto& history : group.histories) {
        auto ending = history->endings.begin();
        for (auto at = history->index.begin_position(); at != history->index.end_position(); ++at) {
            const SampleIndex::Entry& entry = history->index.at(at);
            if (entry.dead) continue;
            Moving moving{entry, std::nullopt, std::nullopt};
            if (keyed && entry.instance != SampleIndex::none) {
                moving.key = history->index.instance(entry.instance).key;
            }
            const auto late = found.find(entry.arrival);
            if (late != found.end()) moving.key = late->second.key;
            if (late != found.end() && (entry.flags & sample_flag::lifecycle_mask) != 0) {
                moving.ending =
                    History::Ending{SampleIndex::none, entry.arrival, late->second.received, false};
            }
            // Both are in arrival order.
            while (ending != history->endings.end() && ending->arrival < entry.arrival)
                ++ending;
            if (ending != history->endings.end() && ending->arrival == entry.arrival)
                moving.ending = *ending;
            all.push_back(std::move(moving));
        }
    }
    std::sort(all.begin(), all.end(), [](const Moving& a, const Moving& b) {
        return a.entry.arrival < b.entry.arrival;
    });
    const bool per_writer = group.meta.contract.scope != ContractScope::topic;
    group.histories.clear();
    for (std::size_t i = 0; i < (per_writer ? group.writers.size() : 1); ++i) {
        group.histories.push_back(std::make_unique<History>(keyed));
    }
    for (std::size_t i = 0; i < group.writers.size(); ++i) {
        group.writers[i].history = per_writer ? static_cast<std::uint32_t>(i) : 0;
    }
    for (Moving& moving : all) {
        History& history = history_of(group, group.writers[logs[moving.entry.log]->writer]);
        const InstanceKey* const key = usable(history.index, moving.key);
        history.index.append(moving.entry, key);
        if (moving.ending && key != nullptr) {
            moving.ending->instance = history.index.find_instance(*key);
            history.add_ending(*moving.ending);
        }
    }
}

bool StoreCore::apply_contract(Group& group, const GroupMeta& meta) {
    const Contract before = group.meta.contract;
    if (before == meta.contract && group.meta.contract_source == meta.contract_source) return false;
    group.meta.contract = meta.contract;
    group.meta.contract_source = meta.contract_source;
    if (before.scope != meta.contract.scope) make_histories(group);
    trim_histories(group, evicted);
    const bool trimmed = !evicted.empty();
    account_evicted(group);
    group.work.checkpoint = group.work.checkpoint || before != meta.contract;
    group.work.meta = true;
    if (trimmed) consider_group(group);
    return true;
}

Buffer StoreCore::checkpoint_of(const Group& group) const {
    Checkpoint checkpoint;
    checkpoint.as_of = next_arrival - 1;
    for (const auto& history : group.histories) {
        const SampleIndex& samples = history->index;
        for (auto at = samples.begin_position(); at != samples.end_position(); ++at) {
            if (!samples.at(at).dead) checkpoint.retained.push_back(samples.at(at).arrival);
        }
    }
    if (group.histories.size() > 1) {
        std::sort(checkpoint.retained.begin(), checkpoint.retained.end());
    }
    return encode_checkpoint(checkpoint, group.hash);
}

}  // namespace durability::store
