#include "store/tables/evictor.hpp"

#include "store/tables/instances.hpp"

namespace durability::store {

bool breaks_request(const GroupMeta& meta, const Displaced& displaced) {
    if (displaced.values == 0) return false;
    const DurabilityServiceQos asked = meta.qos.durability_service.value_or(DurabilityServiceQos{});
    const auto is_announced = [&](std::int32_t limit, std::uint64_t in_force) {
        return limit >= 0 && static_cast<std::uint64_t>(limit) <= in_force;
    };
    if ((displaced.limit == "max_instances" &&
         is_announced(asked.limits.max_instances, meta.contract.max_instances)) ||
        (displaced.limit == "max_samples" &&
         is_announced(asked.limits.max_samples, meta.contract.max_samples)))
        return false;
    return asked.history.kind == HistoryKind::keep_all ||
           displaced.fewest_left < static_cast<std::uint64_t>(std::max(1, asked.history.depth));
}

void add_displaced(Group& group, const Displaced& displaced, Arrival by, SamplesDropped& dropped) {
    group.has_dropped = true;
    dropped.group = group.handle;
    dropped.limit = displaced.limit;
    dropped.samples += displaced.values;
    for (const InstanceKey& key : displaced.keys)
        dropped.instances.emplace_back(number_of(key), by + 1);
    if (!group.meta.key.keyed)
        dropped.instances.insert(
            dropped.instances.end(), displaced.values, {unkeyed_instance, by + 1});
}

void Evictor::drop_frame(const SampleIndex::Entry& entry) {
    Segment& segment = segments_[entry.log];
    --segment.live_frames;
    segments_.change_frames(
        segment, [&] { segment.live_bytes -= sample_frame_size(entry.flags, entry.payload_size); });
    queue_.consider(entry.log);
}

void Evictor::drop_samples(Group& group) {
    for (const SampleIndex::Entry& entry : pending_) {
        SourceWriter& writer = group.writers[segments_[entry.log].writer];
        --writer.retained;
        writer.payload_bytes -= entry.payload_size;
    }
    groups_.remove_samples(group, pending_.size());
    group.evicted += pending_.size();
    pending_.clear();
}

void Evictor::account(Group& group) {
    for (const SampleIndex::Entry& entry : pending_)
        drop_frame(entry);
    drop_samples(group);
}

void Evictor::account_removed(Group& group) {
    for (const SampleIndex::Entry& entry : pending_)
        queue_.want(entry.log);
    account(group);
}

void Evictor::account_replaced(Group& group,
                               Arrival by,
                               const Segment& segment,
                               const InstanceKey* key) {
    group.replacements.newest = by;
    if (segment.is_buffer || (segment.file.failed() && group.on_disk()))
        return hold(group, false, key == nullptr ? std::nullopt : std::optional(key->hash));
    group.replacements.newest_released = by;
    account(group);
}

void Evictor::hold(Group& group, bool is_removed, std::optional<KeyHash> instance) {
    for (const SampleIndex::Entry& entry : pending_) {
        Segment& segment = segments_[entry.log];
        if (segment.is_buffer) {
            drop_frame(entry);
            continue;
        }
        segment.replaced.push_back({entry, instance, is_removed});
        group.replacements.held_bytes += sample_frame_size(entry.flags, entry.payload_size);
    }
    drop_samples(group);
}

void Evictor::release(Group& group) {
    invariant(group.flush.first_buffered == 0 && !segments_.has_failed(group),
              "a replaced frame is released after its replacement is written");
    release_if(group, [](const ReplacedFrame& /*frame*/) { return true; });
    group.replacements.newest_released = group.replacements.newest;
}

void Evictor::release_if(Group& group, const std::function<bool(const ReplacedFrame&)>& goes) {
    group.replacements.held_bytes = 0;
    for (const LogId id : segments_of(group)) {
        for (const ReplacedFrame& frame : std::exchange(segments_[id].replaced, {})) {
            if (!goes(frame)) {
                segments_[id].replaced.push_back(frame);
                group.replacements.held_bytes +=
                    sample_frame_size(frame.entry.flags, frame.entry.payload_size);
                continue;
            }
            if (frame.is_removed) {
                queue_.want(id);
                groups_.schedule_work(group).checkpoint = true;
            }
            drop_frame(frame.entry);
        }
    }
    // Where nothing is left, no frame waits for a replacement.
    const auto is_empty = [](const auto& history) { return history->index.size() == 0; };
    if (group.replacements.held_bytes == 0 && std::ranges::all_of(group.histories, is_empty))
        group.replacements = {};
}

void Evictor::evict_if(Group& group, const std::function<bool(const SampleIndex::Entry&)>& goes) {
    // Disposes that go, by their instances.
    std::set<InstanceKey> ended;
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
        if (entry.instance != SampleIndex::none && disposes(entry.flags) && goes(entry))
            ended.insert(index.instance(entry.instance).key);
    });
    std::erase_if(ended, [&](const InstanceKey& key) {
        std::vector<SampleIndex::Entry> samples = samples_of_instance(group, key);
        if (!is_disposed(samples)) return true;
        std::erase_if(samples, goes);
        return is_disposed(samples);
    });
    for (const auto& history : group.histories) {
        SampleIndex& index = history->index;
        const auto is_evicted = [&](const SampleIndex::Entry& entry) {
            if (goes(entry)) return true;
            if (ended.empty() || entry.instance == SampleIndex::none) return false;
            const InstanceKey& key = index.instance(entry.instance).key;
            if (!ended.contains(key)) return false;
            // A live writer still holds the value that another one's dispose takes along.
            if (holds_value(entry.flags))
                group.writers[segments_[entry.log].writer].replaced.add(
                    instance_number(group.meta.key.keyed, key), entry.source_timestamp);
            return true;
        };
        index.remove_if(is_evicted, pending_);
    }
}

void Evictor::evict_moved(Group& group,
                          const std::function<bool(const SampleIndex::Entry&)>& goes) {
    for (const auto& history : group.histories)
        history->index.remove_if(goes, pending_);
}

bool Evictor::trim_histories(Group& group, Out* losses) {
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
    Displaced all;
    for (const auto& [history, contract] : deepest) {
        const Displaced displaced = trim(group.histories[history]->index, contract, pending_);
        all.ended.insert(all.ended.end(), displaced.ended.begin(), displaced.ended.end());
        if (losses == nullptr || !breaks_request(group.meta, displaced)) continue;
        SamplesDropped dropped;
        add_displaced(group, displaced, 0, dropped);
        losses->push_back(std::move(dropped));
    }
    for (const auto& history : group.histories)
        follow_disposes(history->index, all, pending_);
    const bool trimmed = !pending_.empty();
    if (trimmed && group.on_disk() && segments_.written_through(group) != max_arrival) {
        hold(group, true);
    } else {
        account(group);
    }
    return trimmed;
}

}  // namespace durability::store
