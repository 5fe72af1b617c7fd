#include "store/tables/group_table.hpp"

#include "base/invariant.hpp"

#include <fmt/format.h>

#include <iterator>

namespace durability::store {

std::optional<WriterIndex> find_index(const Group& group, const Guid& guid) {
    const auto found = group.by_guid.find(guid);
    return found == group.by_guid.end() ? std::nullopt : std::optional(found->second);
}

SourceWriter* find_writer(Group& group, const Guid& guid) {
    const auto index = find_index(group, guid);
    return index ? &group.writers[*index] : nullptr;
}

bool is_abandoned(const Group& group) {
    return std::ranges::all_of(group.writers, [](const SourceWriter& writer) {
        return !writer.in_use || (writer.retired && writer.retained == 0);
    });
}

bool is_removable(const Group& group) {
    // What waits for an answer, and files that are not served and that an operator may repair, keep
    // it.
    const bool is_moving = group.move_stage != MoveStage::none;
    const bool is_quiet = group.is_loaded() && !group.is_leaving() && !group.is_degraded() &&
                          !is_moving && group.opening.empty() && group.work.answers.empty() &&
                          group.waiting.empty() && group.reports.empty() &&
                          group.taken_segments.empty() && group.puts == 0 &&
                          !group.is_being_replaced;
    return is_quiet && is_abandoned(group) && group.flush.first_buffered == 0;
}

tl::unexpected<Error> no_such_group(GroupHandle handle) {
    return fail(Errc::not_found, fmt::format("group {}: there is none", handle));
}

std::vector<LogId> segments_of(const Group& group) {
    std::vector<LogId> all;
    for (const SourceWriter& writer : group.writers)
        all.insert(all.end(), writer.logs.begin(), writer.logs.end());
    return all;
}

std::vector<LogId> buffers_of(const Group& group) {
    std::vector<LogId> all;
    for (const SourceWriter& writer : group.writers)
        all.insert(all.end(), writer.buffers.begin(), writer.buffers.end());
    return all;
}

std::string_view limit_reached(const Group& group, const History& history) {
    const auto index = find_index(group, history.rejection.writer());
    const SourceWriter* const writer = index ? &group.writers[*index] : nullptr;
    const bool has_ended = writer == nullptr || writer->retired;
    if (has_ended && group.meta.contract.scope != ContractScope::topic) return {};
    const Contract contract =
        has_ended ? group.meta.contract : writer->policies.contract(group.meta);
    return history.rejection.retry(history.index, contract, history.newest.arrival);
}

WriterIndex obtain_writer(Group& group, const Guid& guid) {
    if (group.last_writer < group.writers.size()) {
        const SourceWriter& last = group.writers[group.last_writer];
        if (last.in_use && last.guid == guid) return group.last_writer;
    }
    const auto [at, added] = group.by_guid.try_emplace(guid, 0);
    if (!added) return group.last_writer = at->second;
    const bool per_writer = group.meta.contract.scope != ContractScope::topic;
    if (group.free_writers.empty()) {
        group.free_writers.push_back(static_cast<WriterIndex>(group.writers.size()));
        group.writers.emplace_back();
        // A free place keeps its (empty) history; a new place gets a new one.
        if (per_writer) group.histories.push_back(std::make_unique<History>(group.meta.key.keyed));
    }
    group.last_writer = at->second = group.free_writers.back();
    group.free_writers.pop_back();
    SourceWriter& writer = group.writers[at->second] = SourceWriter{};
    writer.guid = guid;
    writer.history = per_writer ? at->second : 0;
    const auto live = group.live_writers.find(guid);
    if (live != group.live_writers.end() && live->second.qos)
        writer.policies.set(*live->second.qos, {});
    if (const auto taken = group.taken_segments.find(guid); taken != group.taken_segments.end())
        writer.next_segment = taken->second;
    return at->second;
}

void GroupTable::forget_writer(Group& group, WriterIndex index) {
    SourceWriter& writer = group.writers[index];
    invariant(writer.buffers.empty(), "a writer is forgotten after its write buffer");
    if (writer.retired) --retired_writers_;
    group.by_guid.erase(writer.guid);
    writer = SourceWriter{};
    writer.in_use = false;
    group.free_writers.push_back(index);
}

void GroupTable::set_lacks_rule(Group& group, bool lacks_rule) {
    std::uint64_t retained = 0;
    for (const SourceWriter& writer : group.writers)
        retained += writer.retained;
    remove_samples(group, retained);
    group.lacks_rule = lacks_rule;
    add_samples(group, retained);
}

void GroupTable::restore_work(Group& group, const GroupWork& work) {
    GroupWork& again = schedule_work(group);
    again.make_folder = again.make_folder || work.make_folder;
    again.checkpoint = again.checkpoint || work.checkpoint;
    again.meta = again.meta || work.meta;
    again.put_away = again.put_away || work.put_away;
    again.obsolete.insert(again.obsolete.begin(), work.obsolete.begin(), work.obsolete.end());
    again.expired.insert(again.expired.begin(), work.expired.begin(), work.expired.end());
}

void GroupTable::report_empty(Out& out) {
    EmptyGroups empty;
    for (auto at = possibly_empty_.begin(); at != possibly_empty_.end();) {
        const Group* const group = contains(*at) ? places_[*at].get() : nullptr;
        const bool is_told = group != nullptr && is_removable(*group);
        if (is_told) empty.keys.push_back(group->meta.key);
        // Something of it is still under way; it is looked at again.
        const bool may_become_empty = group != nullptr && !is_told && is_abandoned(*group);
        at = may_become_empty ? std::next(at) : possibly_empty_.erase(at);
    }
    if (!empty.keys.empty()) out.push_back(std::move(empty));
}

void GroupTable::check_invariants() const {
    std::uint64_t samples = 0;
    std::uint64_t retired = 0;
    for (const auto& group : *this) {
        for (const auto& history : group->histories)
            samples += history->index.size();
        if (!group->is_loaded()) continue;
        for (const SourceWriter& writer : group->writers)
            retired += writer.retired ? 1U : 0U;
    }
    invariant(samples == total_samples_, "the total of samples is that of the groups");
    invariant(retired == retired_writers_, "the total of retired writers is that of the groups");
}

}  // namespace durability::store
