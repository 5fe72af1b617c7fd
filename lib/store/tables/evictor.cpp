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

void Evictor::account(Group& group) {
    for (const SampleIndex::Entry& entry : pending_) {
        Segment& segment = segments_[entry.log];
        SourceWriter& writer = group.writers[segment.writer];
        --writer.retained;
        writer.payload_bytes -= entry.payload_size;
        --segment.live_frames;
        segments_.change_frames(segment, [&] {
            segment.live_bytes -= sample_frame_size(entry.flags, entry.payload_size);
        });
        queue_.consider(entry.log);
    }
    groups_.remove_samples(pending_.size());
    group.evicted += pending_.size();
    pending_.clear();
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
            return goes(entry) || (!ended.empty() && entry.instance != SampleIndex::none &&
                                   ended.contains(index.instance(entry.instance).key));
        };
        index.remove_if(is_evicted, pending_);
    }
    // What lies in the segment of another writer leaves the disk too.
    for (const SampleIndex::Entry& entry : pending_)
        segments_[entry.log].wanted = true;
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
    for (const auto& [history, contract] : deepest) {
        const Displaced displaced = trim(group.histories[history]->index, contract, pending_);
        if (losses != nullptr && breaks_request(group.meta, displaced))
            losses->push_back(SamplesDropped{group.handle, displaced.limit, displaced.values});
    }
    const bool trimmed = !pending_.empty();
    account(group);
    return trimmed;
}

}  // namespace durability::store
