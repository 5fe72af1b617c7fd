#include "store/operations/topic_replacement.hpp"

#include "model/put_writer.hpp"
#include "store/log/checkpoint.hpp"
#include "store/log/group_meta.hpp"
#include "store/read/topics.hpp"

#include <fmt/format.h>

namespace durability::store {
namespace {

// Whether a reader can get the same instance from both.
bool share_instances(const GroupKey& one, const GroupKey& other) {
    return one.type == other.type && one.keyed == other.keyed && one.partitions == other.partitions;
}

std::uint64_t growth(std::uint64_t added, std::uint64_t removed) {
    return added - std::min(added, removed);
}

}  // namespace

TopicReplacement::TopicReplacement(const TopicReplacementParts& parts,
                                   StagedPut& put,
                                   const std::set<Guid>& live)
    : TopicReplacementParts(parts), put_(put), as_of_(arrivals_.next() - 1), staying_(live) {
    for (const Group* group : present()) {
        for (const auto& history : group->histories) {
            const SampleIndex& index = history->index;
            for (auto at = index.lower_bound(put.first_arrival()); at != index.end_position();
                 ++at) {
                if (index.at(at).dead) continue;
                const Guid& writer = group->writers[segments_[index.at(at).log].writer].guid;
                if (!is_put_writer(writer)) staying_.insert(writer);
            }
        }
    }
}

std::vector<Group*> TopicReplacement::present() const {
    return groups_of_topic(groups_, put_.request().description.topic);
}

bool TopicReplacement::stays(const Group& group, const SampleIndex::Entry& entry) const {
    return entry.arrival > as_of_ ||
           staying_.contains(group.writers[segments_[entry.log].writer].guid);
}

Group* TopicReplacement::staged_for(const Group& group) const {
    for (Group& staged : put_.groups()) {
        if (staged.hash == group.hash && !is_abandoned(staged)) return &staged;
    }
    return nullptr;
}

void TopicReplacement::yield_to_staying() {
    if (staying_.empty()) return;
    for (Group& staged : put_.groups()) {
        const Contract& contract = staged.meta.contract;
        const bool has_own_history = contract.history != ContractHistory::keep_last ||
                                     contract.scope == ContractScope::writer;
        if (has_own_history && put_.request().mode != PutMode::exact) continue;
        const auto yield = [&](const Group& group, const auto& entry, const SampleIndex& index) {
            const bool is_value = holds_value(entry.flags) || disposes(entry.flags);
            if (!is_value || entry.instance == SampleIndex::none || !stays(group, entry)) return;
            put_.drop_instance(staged,
                               index.is_keyed() ? &index.instance(entry.instance).key : nullptr);
        };
        for (const Group* group : present()) {
            if (share_instances(group->meta.key, staged.meta.key))
                visit_retained(*group, std::bind_front(yield, std::cref(*group)));
        }
    }
}

Status TopicReplacement::check_limits() {
    std::uint64_t samples = 0;
    std::uint64_t retired = 0;
    ByStorage<std::uint64_t> bytes;
    for (const Group* group : present()) {
        for (const SourceWriter& writer : group->writers) {
            if (staying_.contains(writer.guid)) continue;
            samples += writer.retained;
            retired += writer.retired ? 1U : 0U;
            for (const LogId id : writer.logs)
                bytes[group->place()] += segments_[id].live_bytes;
        }
    }
    std::string_view limit;
    std::uint64_t writers = 0;
    for (const Group& staged : put_.groups()) {
        const std::uint64_t octets = growth(put_.live_bytes(staged.place()), bytes[staged.place()]);
        const Cost cost{growth(put_.samples(), samples), octets, octets > 0 ? 1U : 0U};
        if (limit.empty()) limit = quota_.exceeded_limit(staged, cost);
        for (const SourceWriter& writer : staged.writers)
            writers += writer.retained > 0 ? 1U : 0U;
    }
    if (growth(writers, retired) >
        growth(options_.limits.retired_writers, groups_.retired_writers()))
        limit = "limits.retired_writers";
    if (limit.empty()) return {};
    return fail(Errc::resource_limit,
                fmt::format("the content exceeds {}; raise it, or purge other topics", limit));
}

Buffer TopicReplacement::checkpoint_of(const Group& group) const {
    Checkpoint checkpoint{as_of_, {}};
    checkpoint.purges = {{as_of_}};
    if (const Group* const staged = staged_for(group)) {
        checkpoint.retained.reserve(put_.samples());
        visit_retained(*staged, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            checkpoint.retained.push_back(entry.arrival);
        });
    }
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
        if (stays(group, entry)) checkpoint.retained.push_back(entry.arrival);
    });
    if (!std::ranges::is_sorted(checkpoint.retained)) std::ranges::sort(checkpoint.retained);
    return encode_checkpoint(checkpoint, group.hash);
}

Status TopicReplacement::stage_group_files(Chore& chore) {
    const auto stage = [&](const Group& group, std::string_view name, Buffer content) -> Status {
        auto path = put_.folders().stage(files_, group.place(), group.hash, name);
        if (!path) return tl::unexpected(path.error());
        chore.steps.emplace_back(
            [path = *path, content = std::move(content), sync = group.on_disk()](
                FileSystem& files) { return write_file(files, path, content, sync); });
        return {};
    };
    for (const Group* group : present()) {
        if (!group->has_folder && staged_for(*group) == nullptr) continue;
        Status done = stage(*group, layout::checkpoint, checkpoint_of(*group));
        if (done && !group->has_folder)
            done = stage(*group, layout::meta, encode_meta_file(group->meta, group->hash));
        if (!done) return done;
    }
    return {};
}

void TopicReplacement::apply() {
    for (Group* const group : present()) {
        remove_replaced(*group);
        if (Group* const staged = staged_for(*group))
            add_histories(*group, *staged, add_segments(*group, *staged));
        // Else a repair would bring back what the put has replaced.
        if (group->set_aside > 0) groups_.schedule_work(*group).put_away = true;
        queue_.consider_group(*group);
        groups_.note_possibly_empty(group->handle);
    }
}

// As after a purge, the numbers of a recorded writer stay known. A put writer never returns.
void TopicReplacement::remove_replaced(Group& group) {
    evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) { return !stays(group, entry); });
    evictor_.account_removed(group);
    evictor_.release_if(group,
                        [&](const ReplacedFrame& frame) { return !stays(group, frame.entry); });
    group.unread.note_purge({as_of_}, true);
    std::vector<WriterIndex> gone;
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        const SourceWriter& writer = group.writers[index];
        if (writer.in_use && !writer.leaving && is_put_writer(writer.guid)) gone.push_back(index);
    }
    if (!gone.empty()) writers_.expire_writers(group, gone);
}

std::vector<LogId> TopicReplacement::add_segments(Group& group, const Group& staged) {
    group.has_folder = true;
    std::vector<LogId> ids(put_.segments().size());
    for (std::size_t i = 0; i < ids.size(); ++i) {
        const StagedSegment& segment = put_.segments()[i];
        const SourceWriter& source = put_.writer_of(segment);
        if (&put_.groups()[put_.group_of(segment)] != &staged || source.retained == 0) continue;
        const WriterIndex index = obtain_writer(group, source.guid);
        if (SourceWriter& writer = group.writers[index]; writer.logs.empty()) {
            const std::uint32_t history = writer.history;
            writer = source;
            writer.history = history;
            writer.retained = 0;  // add_retained() counts
            writer.synced = writer.known.greatest();
            groups_.count_if_retired(writer);
        }
        LogFile file(group.folder, segment.name, segments_.safety_for(group));
        file.adopt_synced(segment.salt, segment.size, segment.size);
        ids[i] = segments_.add(group, index, std::move(file));
        segments_.seal(group.writers[index].logs);
        if (group.on_disk()) group.wear.add(segment.size, reporter_.mono());
        segments_.add_frames(segments_[ids[i]], segment.sample_bytes);
        segments_.add_retained(
            segments_[ids[i]], segment.live_frames, segment.payload_bytes, segment.live_bytes);
        group.appended += segment.live_frames;
    }
    return ids;
}

// A staged history takes the place of an empty one. Otherwise all are sorted anew.
void TopicReplacement::add_histories(Group& group, Group& staged, const std::vector<LogId>& ids) {
    bool must_merge = false;
    for (std::unique_ptr<History>& history : staged.histories) {
        SampleIndex& index = history->index;
        if (index.size() == 0) continue;
        for (auto at = index.begin_position(); at != index.end_position(); ++at) {
            SampleIndex::Entry& entry = index.at(at);
            if (entry.dead) continue;
            entry.log = ids[entry.log];
            entry.writer = static_cast<std::uint16_t>(segments_[entry.log].writer);
        }
        const WriterIndex writer = segments_[index.at(index.begin_position()).log].writer;
        std::unique_ptr<History>& place = group.histories[group.writers[writer].history];
        if (place->index.size() == 0 && group.meta.contract == staged.meta.contract) {
            place = std::move(history);
        } else {
            group.histories.push_back(std::move(history));
            must_merge = true;
        }
    }
    if (!must_merge) return;
    make_histories(segments_, group);
    for (const auto& history : group.histories)
        history->note_received(arrivals_.next() - 1, reporter_.now(), group.meta.contract.max_age);
    evictor_.trim_histories(group);
    groups_.schedule_work(group).checkpoint = true;
}

}  // namespace durability::store
