#include "store/tables/instances.hpp"

#include "base/crc32c.hpp"
#include "model/instance_number.hpp"
#include "store/log/group_meta.hpp"

namespace durability::store {

namespace {

// A retained sample on its way into a new history.
struct Moving {
    SampleIndex::Entry entry;
    std::optional<InstanceKey> key;
    std::optional<History::Ending> ending;
};

// `found` has keys that the index lacks.
Moving moving_of(const History& history, const SampleIndex::Entry& entry, const FoundKeys& found) {
    Moving moving{entry, std::nullopt, std::nullopt};
    if (history.index.is_keyed() && entry.instance != SampleIndex::none)
        moving.key = history.index.instance(entry.instance).key;
    const auto late = found.find(entry.arrival);
    if (late != found.end()) moving.key = late->second.key;
    if (late != found.end() && (entry.flags & sample_flag::lifecycle_mask) != 0)
        moving.ending = {SampleIndex::none, entry.arrival, {entry.arrival, late->second.received}};
    const auto ending =
        std::ranges::lower_bound(history.endings, entry.arrival, {}, &History::Ending::arrival);
    if (ending != history.endings.end() && ending->arrival == entry.arrival)
        moving.ending = *ending;
    return moving;
}

}  // namespace

const InstanceKey* usable(const SampleIndex& index, const std::optional<InstanceKey>& key) {
    return key && !index.is_ambiguous(*key) ? &*key : nullptr;
}

std::vector<SampleIndex::Entry> samples_of(const SampleIndex& index, SampleIndex::InstanceId id) {
    std::vector<SampleIndex::Entry> samples;
    if (id == SampleIndex::none) return samples;
    samples.reserve(index.count_of(id));
    for (auto at = index.instance(id).oldest; at != SampleIndex::none; at = index.at(at).next)
        samples.push_back(index.at(at));
    return samples;
}

bool is_disposed(const std::vector<SampleIndex::Entry>& samples) {
    for (auto at = samples.rbegin(); at != samples.rend(); ++at) {
        if (disposes(at->flags)) return true;
        if (holds_value(at->flags)) return false;
    }
    return false;
}

const SampleIndex::Entry* key_bearer(const SampleIndex& index, SampleIndex::InstanceId id) {
    const SampleIndex::Instance& instance = index.instance(id);
    if (instance.newest_value != SampleIndex::none) return &index.at(instance.newest_value);
    for (auto at = instance.oldest; at != SampleIndex::none; at = index.at(at).next) {
        if (index.at(at).payload_size > 0) return &index.at(at);
    }
    return nullptr;
}

std::optional<InstanceKey> key_of(const Group& group, const SampleMeta& meta, ByteView payload) {
    if (!group.meta.key.keyed) return std::nullopt;
    return group.keys ? group.keys.find(meta, payload) : meta.key;
}

std::optional<InstanceKey> key_of(const Group& group,
                                  const SampleFrame& frame,
                                  const Guid& writer) {
    // The frame may have a hash by its vendor's own rule, from before the type was known.
    if (!group.keys) return frame.key;
    return key_of(group, meta_of(frame, writer), frame.payload);
}

std::uint32_t key_rule_of(const Group& group) {
    if (!group.meta.key.keyed || !group.keys) return 0;
    Buffer meta;
    encode_group_frame(group.meta, meta);
    meta.insert(meta.end(), group.keys.rule.begin(), group.keys.rule.end());
    return std::max(crc32c(ByteView(meta).subspan(frame_header_size)), 1U);
}

Holders holders_of(const SegmentTable& segments,
                   const Group& group,
                   const std::vector<SampleIndex::Entry>& samples) {
    Holders holders;
    std::set<WriterIndex> writing;  // the last thing each writer did with the instance counts
    for (const SampleIndex::Entry& entry : samples) {
        const WriterIndex writer = segments[entry.log].writer;
        if (is_unregister(entry.flags)) {
            writing.erase(writer);
            holders.left_at[writer] = entry.arrival;
        } else {
            writing.insert(writer);
        }
    }
    holders.have_all_left = writing.empty();
    holders.is_held = std::ranges::any_of(
        writing, [&](WriterIndex writer) { return !group.writers[writer].retired; });
    return holders;
}

bool is_retained(const Group& group, const InstanceKey& key) {
    return std::ranges::any_of(group.histories, [&](const auto& history) {
        return history->index.find_instance(key) != SampleIndex::none;
    });
}

Displaced retain_in(Group& group,
                    SampleIndex& index,
                    const Contract& contract,
                    const Arriving& sample,
                    Evicted& evicted,
                    EvictionOrder order) {
    const auto [entry, key] = sample;
    const bool ends_elsewhere = key != nullptr && !holds_value(entry->flags) &&
                                group.histories.size() > 1 && is_retained(group, *key);
    Displaced displaced =
        retain(index, group.meta.key.keyed, contract, *entry, key, evicted, ends_elsewhere, order);
    if (displaced.ended.empty()) return displaced;
    for (const auto& history : group.histories)
        follow_disposes(history->index, displaced, evicted);
    return displaced;
}

std::vector<SampleIndex::Entry> samples_of_instance(const Group& group, const InstanceKey& key) {
    std::vector<SampleIndex::Entry> samples;
    for (const auto& history : group.histories) {
        const auto some = samples_of(history->index, history->index.find_instance(key));
        samples.insert(samples.end(), some.begin(), some.end());
    }
    if (group.histories.size() > 1) std::ranges::sort(samples, {}, &SampleIndex::Entry::arrival);
    return samples;
}

bool is_expired(const SegmentTable& segments,
                const Group& group,
                const SampleIndex::Entry& entry,
                WallTime now) {
    const WriterPolicies& policies = group.writers[segments[entry.log].writer].policies;
    return policies.is_expired(group.meta, entry.arrival, entry.source_timestamp, now);
}

void make_histories(const SegmentTable& segments, Group& group, const FoundKeys& found) {
    const bool keyed = group.meta.key.keyed;
    std::vector<Moving> all;
    for (const auto& history : group.histories) {
        history->index.for_each(
            [&](const auto& entry) { all.push_back(moving_of(*history, entry, found)); });
    }
    std::ranges::sort(all, {}, [](const Moving& moving) { return moving.entry.arrival; });
    const bool per_writer = group.meta.contract.scope != ContractScope::topic;
    group.histories.clear();
    for (std::size_t i = 0; i < (per_writer ? group.writers.size() : 1); ++i) {
        group.histories.push_back(std::make_unique<History>(keyed));
    }
    for (std::size_t i = 0; i < group.writers.size(); ++i) {
        group.writers[i].history = per_writer ? static_cast<std::uint32_t>(i) : 0;
    }
    for (Moving& moving : all) {
        History& history = history_of(group, group.writers[segments[moving.entry.log].writer]);
        const InstanceKey* const key = usable(history.index, moving.key);
        history.index.append(moving.entry, key);
        if (moving.ending && key != nullptr)
            history.note_ending(*key, moving.entry.arrival, moving.ending->since);
    }
}

std::string_view name(InstanceState state) {
    switch (state) {
        case InstanceState::alive:
            return "alive";
        case InstanceState::disposed:
            return "disposed";
        case InstanceState::no_writers:
            return "no writers";
    }
    return "?";
}

std::uint64_t number_of(const InstanceKey& key) {
    std::uint64_t mixed = fold(key);
    mixed ^= mixed >> 31U;
    return std::max<std::uint64_t>(1, mixed * 0x9e3779b97f4a7c15ULL);
}

void History::note_ending(const InstanceKey& key, Arrival arrival, const Date& since) {
    const SampleIndex::InstanceId id = index.find_instance(key);
    if (id == SampleIndex::none) return;
    invariant(endings.empty() || endings.back().arrival < arrival,
              "endings are kept in arrival order");
    endings.push_back({id, arrival, since});
}

void History::note_received(Arrival arrival, WallTime received, Duration max_age) {
    // A sample is kept longer than its age by at most this part of it.
    constexpr int divisions = 64;
    if (max_age != infinite_duration && newest.arrival != 0) {
        const bool due = ages.empty() || received < std::max(ages.back().since, newest.since) ||
                         received - ages.back().since >= max_age / divisions;
        if (due) ages.push_back(newest);
    }
    newest = {arrival + 1, received};
}

}  // namespace durability::store
