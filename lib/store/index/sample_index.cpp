#include "store/index/sample_index.hpp"

#include <boost/iterator/counting_iterator.hpp>

#include <algorithm>
#include <cassert>
#include <cstring>

namespace durability::store {
namespace {

// Dead entries between live ones that are not worth a rebuild.
constexpr std::size_t tolerated_dead = 128;

// Short keys are padded with zeros and long ones are MD5, so both halves are mixed well.
std::size_t hash_of_key(const KeyHash& key) {
    std::uint64_t low = 0;
    std::uint64_t high = 0;
    std::memcpy(&low, key.data(), 8);
    std::memcpy(&high, key.data() + 8, 8);
    std::uint64_t mixed = (low ^ 0x9e3779b97f4a7c15ULL) * 0xff51afd7ed558ccdULL;
    mixed ^= mixed >> 32U;
    mixed = (mixed ^ high) * 0xc4ceb9fe1a85ec53ULL;
    return mixed ^ (mixed >> 29U);
}

}  // namespace

SampleIndex::SampleIndex(bool keyed) : keyed_(keyed) {
    if (!keyed_) instances_.emplace_back();
}

void SampleIndex::visit_hash(const KeyHash& hash, auto visit) const {
    if (table_.empty()) return;
    const std::size_t mask = table_.size() - 1;
    for (auto slot = hash_of_key(hash) & mask; table_[slot] != none; slot = (slot + 1) & mask) {
        if (instances_[table_[slot]].key.hash == hash) visit(table_[slot]);
    }
}

SampleIndex::InstanceId SampleIndex::find_instance(const InstanceKey& key) const {
    InstanceId exact = none;
    InstanceId similar = none;
    visit_hash(key.hash, [&](InstanceId id) {
        const std::uint64_t tag = instances_[id].key.tag;
        if (tag == key.tag) exact = id;
        if (tag == 0 || key.tag == 0) similar = id;
    });
    return exact != none ? exact : similar;
}

bool SampleIndex::is_ambiguous(const InstanceKey& key) const {
    std::size_t count = 0;
    if (key.tag == 0) visit_hash(key.hash, [&](InstanceId /*id*/) { ++count; });
    return count > 1;
}

void SampleIndex::add_to_table(InstanceId id) {
    const std::size_t mask = table_.size() - 1;
    std::size_t slot = hash_of_key(instances_[id].key.hash) & mask;
    while (table_[slot] != none)
        slot = (slot + 1) & mask;
    table_[slot] = id;
}

SampleIndex::InstanceId SampleIndex::intern(const InstanceKey& key) {
    const InstanceId known = find_instance(key);
    if (known != none) {
        // It was known by its hash alone so far.
        InstanceKey& stored = instances_[known].key;
        if (stored.tag == 0) stored.tag = key.tag;
        if (stored.alias == 0) stored.alias = key.alias;
        return known;
    }
    InstanceKey added = key;
    // A second key with this MD5 needs a number of its own.
    visit_hash(key.hash, [&](InstanceId /*id*/) { added.alias = key.tag; });
    if ((instances_in_use_ + 1) * 3 > table_.size() * 2) {
        const std::size_t larger = std::max<std::size_t>(16, table_.size() * 2);
        for (const InstanceId id : std::exchange(table_, std::vector<InstanceId>(larger, none))) {
            if (id != none) add_to_table(id);
        }
    }
    if (free_instances_.empty()) {
        free_instances_.push_back(static_cast<InstanceId>(instances_.size()));
        instances_.emplace_back();
    }
    const InstanceId id = free_instances_.back();
    free_instances_.pop_back();
    instances_[id] = Instance{added};
    add_to_table(id);
    return id;
}

void SampleIndex::forget(InstanceId id) {
    const std::size_t mask = table_.size() - 1;
    std::size_t slot = hash_of_key(instances_[id].key.hash) & mask;
    while (table_[slot] != id)
        slot = (slot + 1) & mask;
    // Entries behind it that would not be found past the hole move up.
    std::size_t hole = slot;
    for (std::size_t at_slot = (slot + 1) & mask; table_[at_slot] != none;
         at_slot = (at_slot + 1) & mask) {
        const std::size_t home = hash_of_key(instances_[table_[at_slot]].key.hash) & mask;
        if (((at_slot - home) & mask) >= ((at_slot - hole) & mask)) {
            table_[hole] = table_[at_slot];
            hole = at_slot;
        }
    }
    table_[hole] = none;
    free_instances_.push_back(id);
}

SampleIndex::Position SampleIndex::lower_bound(Arrival arrival) const {
    using Positions = boost::counting_iterator<Position>;
    const auto is_older = [&](Position position) { return at(position).arrival < arrival; };
    return *std::partition_point(Positions(first_), Positions(end_), is_older);
}

inline SampleIndex::Entry& SampleIndex::push(const Entry& entry) {
    if (chunks_.empty() || chunks_.back().size() == chunk_entries) {
        chunks_.emplace_back(chunks_.size() < small_chunks ? std::pmr::new_delete_resource()
                                                           : &pool_);
        if (chunks_.size() > 1) chunks_.back().reserve(chunk_entries);
    }
    return chunks_.back().emplace_back(entry);
}

const SampleIndex::Entry* SampleIndex::dispose_of(InstanceId id) const {
    const Instance& owner = instances_[id];
    const Entry* dispose = nullptr;
    Position position = owner.values > 0 ? owner.newest_value : owner.oldest;
    for (; position != none; position = at(position).next) {
        if (disposes(at(position).flags)) dispose = &at(position);
    }
    return dispose;
}

inline void SampleIndex::unlist_ended(Instance& owner) {
    if (std::exchange(owner.has_ended, false)) ended_.erase(owner.newest);
}

inline void SampleIndex::list_if_ended(InstanceId id) {
    Instance& owner = instances_[id];
    if (!keyed_ || owner.count == 0 || (owner.values > 0 && dispose_of(id) == nullptr)) return;
    owner.has_ended = true;
    ended_.insert(ended_.end(), owner.newest);
}

void SampleIndex::add(const Entry& entry) {
    push(entry).next = none;
    const Position position = end_++;
    ++live_;
    payload_bytes_ += entry.payload_size;
    if (entry.instance == none) return;
    Instance& owner = instances_[entry.instance];
    unlist_ended(owner);
    if (owner.count++ == 0) {
        owner.oldest = position;
        ++instances_in_use_;
    } else {
        at(owner.newest).next = position;
    }
    owner.newest = position;
    if (is_operation(entry)) {
        ++operations_;
    } else {
        ++owner.values;
        owner.newest_value = position;
    }
    if (is_operation(entry) || disposes(entry.flags)) list_if_ended(entry.instance);
}

void SampleIndex::append(Entry entry, const InstanceKey* key) {
    if (end_ >= none - 2 * chunk_entries) rebuild();  // positions begin at zero again
    entry.dead = false;
    entry.instance = !keyed_ ? unkeyed : key != nullptr ? intern(*key) : none;
    add(entry);
}

void SampleIndex::append(std::span<const Entry> row) {
    assert(!keyed_ && !row.empty());
    if (end_ + row.size() >= none - 2 * chunk_entries) rebuild();
    Instance& owner = instances_[unkeyed];
    if (owner.count == 0) {
        owner.oldest = end_;
        instances_in_use_ = 1;
    } else {
        at(owner.newest).next = end_;
    }
    for (const Entry& entry : row) {
        Entry& added = push(entry);
        added.instance = unkeyed;
        added.next = ++end_;
        added.dead = false;
        payload_bytes_ += entry.payload_size;
    }
    owner.newest = owner.newest_value = end_ - 1;
    at(owner.newest).next = none;
    owner.count += static_cast<std::uint32_t>(row.size());
    owner.values += static_cast<std::uint32_t>(row.size());
    live_ += row.size();
}

void SampleIndex::kill(Position position) {
    Entry& entry = at(position);
    entry.dead = true;
    --live_;
    if (entry.instance != none && is_operation(entry)) --operations_;
    payload_bytes_ -= entry.payload_size;
    while (first_ != end_ && at(first_).dead) {
        if (++first_ - base_ < chunk_entries) continue;
        chunks_.pop_front();
        base_ += chunk_entries;
    }
    // Dead entries between live ones cost memory and searching; a quarter of them is the bound.
    // Each rebuild is paid for by the evictions since the last one.
    const std::size_t dead = (end_ - first_) - live_;
    if (dead > tolerated_dead && dead > live_ / 4) rebuild();
}

SampleIndex::Entry SampleIndex::pop_oldest() {
    assert(live_ > 0);
    const Entry entry = at(first_);
    if (entry.instance != none) return pop_oldest_of(entry.instance);
    kill(first_);
    return entry;
}

SampleIndex::Entry SampleIndex::pop_oldest_of(InstanceId id) {
    Instance& owner = instances_[id];
    assert(owner.count > 0);
    const Position position = owner.oldest;
    const Entry entry = at(position);
    unlist_ended(owner);
    owner.oldest = entry.next;
    if (!is_operation(entry) && --owner.values == 0) owner.newest_value = none;
    if (--owner.count == 0) {
        owner.newest = none;
        --instances_in_use_;
        if (keyed_) forget(id);
    }
    list_if_ended(id);
    kill(position);
    return entry;
}

std::optional<SampleIndex::Entry> SampleIndex::take_operation(InstanceId id, const Entry& like) {
    if (count_of(id) == 0) return std::nullopt;
    Instance& owner = instances_[id];
    const auto is_like = [&](const Entry& entry) {
        return entry.writer == like.writer &&
               ((entry.flags ^ like.flags) & sample_flag::lifecycle_mask) == 0;
    };
    Position before = owner.newest_value;  // in the instance; none: `position` is the oldest
    Position position = before == none ? owner.oldest : at(before).next;
    while (position != none && !is_like(at(position)))
        before = std::exchange(position, at(position).next);
    if (position == none) return std::nullopt;
    if (before == none) return pop_oldest_of(id);
    const Entry entry = at(position);
    unlist_ended(owner);
    at(before).next = entry.next;
    if (owner.newest == position) owner.newest = before;
    --owner.count;  // what stands before it stays
    list_if_ended(id);
    kill(position);
    return entry;
}

SampleIndex::InstanceId SampleIndex::oldest_instance() {
    keyed_hint_ = std::max(keyed_hint_, first_);
    while (keyed_hint_ != end_) {
        const Entry& entry = at(keyed_hint_);
        if (!entry.dead && entry.instance != none) return entry.instance;
        ++keyed_hint_;
    }
    return none;
}

void SampleIndex::rebuild() {
    std::deque<Chunk> old;
    old.swap(chunks_);
    for (Instance& owner : instances_) {
        owner.oldest = owner.newest = owner.newest_value = none;
        owner.count = owner.values = 0;
        owner.has_ended = false;
    }
    ended_.clear();
    base_ = first_ = end_ = keyed_hint_ = 0;
    live_ = operations_ = instances_in_use_ = 0;
    payload_bytes_ = 0;
    // Chunk by chunk, so that both copies never exist at once.
    for (; !old.empty(); old.pop_front()) {
        for (const Entry& entry : old.front()) {
            if (!entry.dead) add(entry);
        }
    }
    // Instances that lost their last sample leave the table.
    for (std::size_t slot = 0; slot < table_.size(); ++slot) {
        while (table_[slot] != none && instances_[table_[slot]].count == 0)
            forget(table_[slot]);
    }
}

std::size_t SampleIndex::memory() const {
    std::size_t bytes = sizeof *this + chunks_.size() * sizeof(Chunk) + pool_.memory();
    for (const Chunk& chunk : chunks_)
        bytes += chunk.get_allocator().resource() == &pool_ ? 0 : chunk.capacity() * sizeof(Entry);
    constexpr std::size_t set_node = 48;
    bytes += ended_.size() * set_node;
    return bytes + instances_.capacity() * sizeof(Instance) +
           free_instances_.capacity() * sizeof(InstanceId) + table_.capacity() * sizeof(InstanceId);
}

}  // namespace durability::store
