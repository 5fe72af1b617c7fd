#include "store/index/retention.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace durability::store {
namespace {

// A limit of zero would retain nothing, not even the sample at hand.
std::uint64_t at_least_one(std::uint64_t limit) {
    return std::max<std::uint64_t>(1, limit);
}

struct Bounds {
    explicit Bounds(const Contract& contract)
        : instances(at_least_one(contract.max_instances)),
          per_instance(at_least_one(contract.max_samples_per_instance)),
          total(at_least_one(contract.max_samples)),
          depth(std::min({at_least_one(contract.depth), total, per_instance})),
          bytes(at_least_one(contract.max_bytes)) {}
    std::uint64_t instances;
    std::uint64_t per_instance;
    std::uint64_t total;
    std::uint64_t depth;  // the smallest of the three that bound one instance under KEEP_LAST
    std::uint64_t bytes;
};

// The instance a sample belongs to as far as the index knows it already.
struct Owner {
    Owner(const SampleIndex& index, bool keyed, const InstanceKey* key)
        : known(!keyed || key != nullptr),
          id(!keyed           ? SampleIndex::unkeyed
             : key != nullptr ? index.find_instance(*key)
                              : SampleIndex::none),
          count(index.count_of(id)),
          values(index.values_of(id)) {}
    bool known;  // false: the key of a keyed sample was not to be had
    SampleIndex::InstanceId id;
    std::uint64_t count;
    std::uint64_t values;
    [[nodiscard]] bool is_new() const { return known && count == 0; }
};

bool has_room(const SampleIndex& index, const Bounds& bounds, std::uint64_t payload_size) {
    return payload_size <= bounds.bytes && index.payload_bytes() <= bounds.bytes - payload_size;
}

// What the earlier samples of a coherent set add to a history.
struct Earlier {
    std::uint64_t instances{0};
    std::uint64_t samples{0};
    std::uint64_t bytes{0};
    std::optional<std::uint64_t> values;  // of the instance at hand; empty: none was of it
};

std::string_view check_limits(const SampleIndex& index,
                              const Contract& contract,
                              const Arriving& sample,
                              const Earlier& earlier) {
    if (sample.key != nullptr && index.is_operation(*sample.entry)) return {};
    const Bounds bounds(contract);
    const std::uint64_t size = sample.entry->payload_size;
    if (contract.history != ContractHistory::keep_all)
        return size > bounds.bytes ? "max_bytes" : "";
    const Owner owner(index, index.is_keyed(), sample.key);
    if (owner.is_new() && !earlier.values &&
        index.instance_count() + earlier.instances >= bounds.instances)
        return "max_instances";
    if (owner.known && owner.values + earlier.values.value_or(0) >= bounds.per_instance)
        return "max_samples_per_instance";
    if (index.size() + earlier.samples >= bounds.total) return "max_samples";
    return has_room(index, bounds, earlier.bytes + size) ? "" : "max_bytes";
}

bool begins_with_operation(const SampleIndex& index, SampleIndex::InstanceId id) {
    return index.count_of(id) > 0 && index.is_operation(index.at(index.instance(id).oldest));
}

// Leaves so many values, and none of the operations before them: a value ends what they said.
void reduce_to(SampleIndex& index,
               SampleIndex::InstanceId id,
               std::uint64_t limit,
               Evicted& evicted) {
    while (index.values_of(id) > limit)
        evicted.push_back(index.pop_oldest_of(id));
    while (begins_with_operation(index, id))
        evicted.push_back(index.pop_oldest_of(id));
}

bool has_too_many(const SampleIndex& index, const Bounds& bounds, std::uint64_t more_values = 0) {
    return index.size() - index.operations() + more_values > bounds.total ||
           index.operations() > bounds.total;
}

// Evicts ended instances other than `spared`, in the order of their ends, while `is_full()`.
void evict_ended(SampleIndex& index,
                 SampleIndex::InstanceId spared,
                 Evicted& evicted,
                 Displaced& displaced,
                 auto is_full) {
    while (!index.ended().empty() && is_full()) {
        auto first = index.ended().begin();
        if (index.at(*first).instance == spared && ++first == index.ended().end()) return;
        const SampleIndex::InstanceId id = index.at(*first).instance;
        const SampleIndex::Entry* const dispose = index.dispose_of(id);
        displaced.ended.emplace_back(index.instance(id).key,
                                     dispose != nullptr ? dispose->arrival : 0);
        remove_instance(index, id, evicted);
    }
}

// Evicts the oldest sample for `limit`. A value of the instance `arriving` is about to be added.
void displace_oldest(SampleIndex& index,
                     std::string_view limit,
                     SampleIndex::InstanceId arriving,
                     Evicted& evicted,
                     Displaced& displaced) {
    const SampleIndex::Entry entry = index.at(index.begin_position());
    if (!index.is_operation(entry) && index.is_keyed() && entry.instance != SampleIndex::none)
        displaced.keys.push_back(index.instance(entry.instance).key);
    evicted.push_back(index.pop_oldest());
    if (index.is_operation(entry)) return;
    const bool is_refilled = entry.instance == arriving && arriving != SampleIndex::none;
    const std::uint64_t left = index.values_of(entry.instance) + (is_refilled ? 1 : 0);
    displaced.limit = limit;
    ++displaced.values;
    displaced.fewest_left = std::min(displaced.fewest_left, left);
    // Recovery, which may not find the evicted value, would drop these operations too.
    while (left > 0 && begins_with_operation(index, entry.instance))
        evicted.push_back(index.pop_oldest_of(entry.instance));
}

void displace_oldest_instance(SampleIndex& index, Evicted& evicted, Displaced& displaced) {
    const SampleIndex::InstanceId oldest = index.oldest_instance();
    const SampleIndex::Instance& instance = index.instance(oldest);
    // A disposed or unregistered instance has no value that a writer still asks to keep.
    if (!index.is_operation(index.at(instance.newest))) {
        displaced.limit = "max_instances";
        displaced.values += instance.values;
        displaced.fewest_left = 0;
        displaced.keys.insert(displaced.keys.end(), instance.values, instance.key);
    }
    remove_instance(index, oldest, evicted);
}

void evict_one_instance(SampleIndex& index,
                        EvictionOrder order,
                        Evicted& evicted,
                        Displaced& displaced) {
    if (order == EvictionOrder::oldest_first || index.ended().empty())
        return displace_oldest_instance(index, evicted, displaced);
    const std::size_t before = index.instance_count();
    evict_ended(index, SampleIndex::none, evicted, displaced, [&] {
        return index.instance_count() == before;
    });
}

// The operations that displace_oldest() evicts together with `value`.
std::vector<SampleIndex::Position> operations_going_with(const SampleIndex& index,
                                                         const SampleIndex::Entry& value,
                                                         bool is_refilled) {
    std::vector<SampleIndex::Position> operations;
    if (value.instance == SampleIndex::none || index.is_operation(value)) return operations;
    SampleIndex::Position at = value.next;
    for (; at != SampleIndex::none && index.is_operation(index.at(at)); at = index.at(at).next)
        operations.push_back(at);
    if (at == SampleIndex::none && !is_refilled) operations.clear();
    return operations;
}

// What a history must have room for, beside its samples.
struct Headroom {
    SampleIndex::InstanceId instance{SampleIndex::none};
    std::uint64_t values{0};
    std::uint64_t bytes{0};
    std::size_t spared_samples{0};  // max_bytes leaves so many
};

void fit_totals(SampleIndex& index,
                const Bounds& bounds,
                const Headroom& room,
                EvictionOrder order,
                Evicted& evicted,
                Displaced& displaced) {
    const auto is_too_large = [&] {
        return index.size() > room.spared_samples && !has_room(index, bounds, room.bytes);
    };
    if (order == EvictionOrder::ended_first) {
        evict_ended(index, room.instance, evicted, displaced, [&] {
            return has_too_many(index, bounds, room.values) || is_too_large();
        });
    }
    while (has_too_many(index, bounds, room.values))
        displace_oldest(index, "max_samples", room.instance, evicted, displaced);
    while (is_too_large())
        displace_oldest(index, "max_bytes", room.instance, evicted, displaced);
}

}  // namespace

std::string_view rejection(const SampleIndex& index,
                           const Contract& contract,
                           const Arriving& sample) {
    return check_limits(index, contract, sample, {});
}

std::string_view rejection(const SampleIndex& index,
                           const Contract& contract,
                           std::span<const Arriving> samples) {
    Earlier earlier;
    std::map<std::optional<InstanceKey>, std::optional<std::uint64_t>> added;  // values
    for (const auto& [entry, key] : samples) {
        auto& values = added[key != nullptr ? std::optional(*key) : std::nullopt];
        earlier.values = values;
        const std::string_view limit = check_limits(index, contract, {entry, key}, earlier);
        if (!limit.empty()) return limit;
        if (!values && Owner(index, index.is_keyed(), key).is_new()) ++earlier.instances;
        values = values.value_or(0) + (key != nullptr && index.is_operation(*entry) ? 0 : 1);
        ++earlier.samples;
        earlier.bytes += entry->payload_size;
    }
    return {};
}

void remove_instance(SampleIndex& index, SampleIndex::InstanceId id, Evicted& evicted) {
    for (std::uint64_t left = index.count_of(id); left > 0; --left)
        evicted.push_back(index.pop_oldest_of(id));
}

Displaced retain(SampleIndex& index,
                 bool keyed,
                 const Contract& contract,
                 const SampleIndex::Entry& entry,
                 const InstanceKey* key,
                 Evicted& evicted,
                 bool is_elsewhere,
                 EvictionOrder order) {
    const Bounds bounds(contract);
    const Owner owner(index, keyed, key);
    const bool keeps_all = contract.history == ContractHistory::keep_all;
    Displaced displaced;
    if (key != nullptr && index.is_operation(entry)) {
        if (const auto older = index.take_operation(owner.id, entry)) evicted.push_back(*older);
        const bool no_room =
            owner.is_new() && index.instance_count() >= bounds.instances && !is_elsewhere;
        index.append(entry, key);
        if (no_room) evicted.push_back(index.pop_oldest_of(index.find_instance(*key)));
        if (!keeps_all) fit_totals(index, bounds, {.spared_samples = 1}, order, evicted, displaced);
        return displaced;
    }
    if (keeps_all) {
        index.append(entry, key);
        return displaced;
    }
    if (is_keyless_unregister(keyed, entry)) {
        evicted.push_back(entry);
        return displaced;
    }

    // The order matters: one arriving sample can exceed several limits, and each eviction changes
    // what the next limit sees.
    if (owner.is_new() && index.instance_count() >= bounds.instances)
        evict_one_instance(index, order, evicted, displaced);
    if (owner.known && owner.count > 0) reduce_to(index, owner.id, bounds.depth - 1, evicted);
    fit_totals(index, bounds, {owner.id, 1, entry.payload_size}, order, evicted, displaced);
    index.append(entry, key);
    return displaced;
}

void follow_disposes(SampleIndex& index, const Displaced& displaced, Evicted& evicted) {
    for (const auto& [key, dispose] : displaced.ended) {
        const SampleIndex::InstanceId id = index.find_instance(key);
        while (index.count_of(id) > 0 && index.at(index.instance(id).oldest).arrival < dispose)
            evicted.push_back(index.pop_oldest_of(id));
    }
}

bool has_room_for(const SampleIndex& index,
                  const Contract& contract,
                  std::uint64_t samples,
                  std::uint64_t payload_bytes) {
    const Bounds bounds(contract);  // the depth is the least of those that count samples
    return contract.history == ContractHistory::keep_all ||
           (index.size() + samples <= bounds.depth && has_room(index, bounds, payload_bytes));
}

void drop_before(SampleIndex& index, Arrival bound, Evicted& evicted) {
    while (index.size() > 0 && index.at(index.begin_position()).arrival < bound)
        evicted.push_back(index.pop_oldest());
}

Replaced replaced_by(SampleIndex& index, const Contract& contract, const Arriving& sample) {
    const SampleIndex::Entry& entry = *sample.entry;
    const Bounds bounds(contract);
    Replaced replaced;
    if (contract.history == ContractHistory::keep_all || entry.payload_size > bounds.bytes)
        return replaced;
    if (is_keyless_unregister(index.is_keyed(), entry))
        return {1, sample_frame_size(entry.flags, entry.payload_size)};
    std::uint64_t left = index.size();
    std::uint64_t operations = index.operations();
    std::uint64_t bytes = index.payload_bytes();
    const auto take = [&](const SampleIndex::Entry& one) {
        ++replaced.samples;
        replaced.octets += sample_frame_size(one.flags, one.payload_size);
        --left;
        if (one.instance != SampleIndex::none && index.is_operation(one)) --operations;
        bytes -= one.payload_size;
    };
    const Owner owner(index, index.is_keyed(), sample.key);
    const bool takes_place = owner.is_new() && index.instance_count() >= bounds.instances;
    SampleIndex::InstanceId id = owner.id;
    if (takes_place)
        id = index.ended().empty() ? index.oldest_instance()
                                   : index.at(*index.ended().begin()).instance;
    Arrival kept = 0;  // from here on that instance stays
    if (id != SampleIndex::none && index.count_of(id) > 0) {
        std::uint64_t values = index.values_of(id);
        SampleIndex::Position at = index.instance(id).oldest;
        while (at != SampleIndex::none &&
               (takes_place || values >= bounds.depth || index.is_operation(index.at(at)))) {
            if (!index.is_operation(index.at(at))) --values;
            take(index.at(at));
            at = index.at(at).next;
        }
        kept = at == SampleIndex::none ? std::numeric_limits<Arrival>::max() : index.at(at).arrival;
    }
    const auto is_full = [&] {
        return left - operations >= bounds.total || operations > bounds.total ||
               (left > 0 && bytes > bounds.bytes - entry.payload_size);
    };
    for (auto last = index.ended().begin(); last != index.ended().end() && is_full(); ++last) {
        const SampleIndex::InstanceId ended = index.at(*last).instance;
        if (ended == id) continue;
        for (auto at = index.instance(ended).oldest; at != SampleIndex::none;
             at = index.at(at).next)
            take(index.at(at));
    }
    std::set<SampleIndex::Position> taken_early;
    for (auto at = index.begin_position(); is_full(); ++at) {
        const SampleIndex::Entry& one = index.at(at);
        if (one.dead || taken_early.contains(at)) continue;
        const bool has_ended =
            one.instance != SampleIndex::none && index.instance(one.instance).has_ended;
        if (one.instance == id ? one.arrival < kept : has_ended) continue;
        take(one);
        for (const auto operation : operations_going_with(index, one, one.instance == id)) {
            take(index.at(operation));
            taken_early.insert(operation);
        }
    }
    return replaced;
}

Displaced trim(SampleIndex& index, const Contract& contract, Evicted& evicted) {
    Displaced displaced;
    if (contract.history == ContractHistory::keep_all) return displaced;
    const Bounds bounds(contract);
    while (index.instance_count() > bounds.instances)
        evict_one_instance(index, EvictionOrder::ended_first, evicted, displaced);
    // Collected first: evicting moves entries.
    std::vector<SampleIndex::InstanceId> too_many;
    index.for_each([&](const SampleIndex::Entry& entry) {
        const SampleIndex::InstanceId id = entry.instance;
        if (index.values_of(id) > bounds.depth && &index.at(index.instance(id).oldest) == &entry)
            too_many.push_back(id);
    });
    for (const SampleIndex::InstanceId id : too_many)
        reduce_to(index, id, bounds.depth, evicted);
    fit_totals(index, bounds, {}, EvictionOrder::ended_first, evicted, displaced);
    return displaced;
}

void LastRejection::set(const Guid& writer, std::span<const Arriving> samples) {
    writer_ = writer;
    samples_.clear();
    for (const auto& [entry, key] : samples)
        samples_.emplace_back(*entry, key != nullptr ? std::optional(*key) : std::nullopt);
}

std::string_view LastRejection::retry(const SampleIndex& index,
                                      const Contract& contract,
                                      Arrival stored_before) const {
    std::vector<Arriving> arriving;
    for (const auto& [entry, key] : samples_)
        arriving.push_back({&entry, key ? &*key : nullptr});
    // Samples that do not even fit into an empty history count only until another one is accepted.
    const bool never_fit = !rejection(SampleIndex(index.is_keyed()), contract, arriving).empty();
    if (never_fit && stored_before > samples_.front().first.arrival) return {};
    return rejection(index, contract, arriving);
}

}  // namespace durability::store
