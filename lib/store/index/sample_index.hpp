// What is retained, in arrival order, and where its frame lies: 48 bytes a sample, no node of its
// own. Every instance knows its count and its oldest and newest sample; counts are kept, never
// recounted. Which sample has to go is decided in retention.hpp; this only carries it out.
#pragma once

#include "model/sample.hpp"
#include "store/index/entry_pool.hpp"
#include "store/log/log_format.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace durability::store {

class SampleIndex {
  public:
    // Where an entry stands; valid until the next change of the index.
    using Position = std::uint32_t;
    using InstanceId = std::uint32_t;
    static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
    // The one instance of a topic without key.
    static constexpr InstanceId unkeyed = 0;

    struct Entry {
        Arrival arrival{0};
        SequenceNumber number;
        Timestamp source_timestamp;
        std::uint32_t log{0};      // of the store's table of logs
        std::uint32_t offset8{0};  // of the frame in that log, in units of eight bytes
        std::uint32_t payload_size{0};
        InstanceId instance{none};  // none: keyed, but the key is not known
        Position next{none};        // the next younger sample of the instance
        std::uint16_t writer{0};    // low bits of its place among the writers of the group
        std::uint8_t flags{0};      // of the sample's frame
        bool dead{false};
        [[nodiscard]] std::uint64_t offset() const { return std::uint64_t{offset8} * 8; }
    };
    static_assert(sizeof(Entry) == 48);

    struct Instance {
        InstanceKey key{};
        Position oldest{none};
        Position newest{none};
        Position newest_value{none};
        std::uint32_t count{0};
        std::uint32_t values{0};  // of these, no operations
        bool has_ended{false};    // see ended()
    };

    explicit SampleIndex(bool keyed);

    [[nodiscard]] bool is_keyed() const { return keyed_; }
    [[nodiscard]] std::size_t size() const { return live_; }
    // Of these, the operations on known instances.
    [[nodiscard]] std::size_t operations() const { return operations_; }
    // Octets of their payloads.
    [[nodiscard]] std::uint64_t payload_bytes() const { return payload_bytes_; }
    // Instances with at least one sample.
    [[nodiscard]] std::size_t instance_count() const { return instances_in_use_; }
    // None when it has no sample. A key without a tag means the one instance with that hash, a key
    // with one also an instance that was only ever named by the hash.
    [[nodiscard]] InstanceId find_instance(const InstanceKey& key) const;
    // Several instances have the hash, and the key does not say which is meant.
    [[nodiscard]] bool is_ambiguous(const InstanceKey& key) const;
    [[nodiscard]] const Instance& instance(InstanceId id) const { return instances_[id]; }
    [[nodiscard]] std::uint64_t count_of(InstanceId id) const {
        return id == none ? 0 : instances_[id].count;
    }
    [[nodiscard]] std::uint64_t values_of(InstanceId id) const {
        return id == none ? 0 : instances_[id].values;
    }

    // Positions run from begin_position() to end_position(); dead entries lie between live ones.
    [[nodiscard]] Position begin_position() const { return first_; }
    [[nodiscard]] Position end_position() const { return end_; }
    [[nodiscard]] const Entry& at(Position position) const {
        const Position relative = position - base_;
        return chunks_[relative / chunk_entries][relative % chunk_entries];
    }
    // For moving a frame: log and offset may be changed, nothing else.
    [[nodiscard]] Entry& at(Position position) {
        const Position relative = position - base_;
        return chunks_[relative / chunk_entries][relative % chunk_entries];
    }
    // Calls `visit` with each live entry, oldest first.
    template <class Visit>
    void for_each(Visit visit) const {
        for (Position position = first_; position != end_; ++position) {
            if (!at(position).dead) visit(at(position));
        }
    }
    // The first entry, live or dead, whose arrival number is not below `arrival`.
    [[nodiscard]] Position lower_bound(Arrival arrival) const;

    // Adds the youngest sample (arrival numbers ascend). `key` is null for a topic without key, and
    // for a sample whose key is not known (then the entry has no instance).
    void append(Entry entry, const InstanceKey* key);
    // The same of samples of a topic without key, one after the other.
    void append(std::span<const Entry> row);

    // The oldest sample; there must be one.
    Entry pop_oldest();
    Entry pop_oldest_of(InstanceId id);
    // A dispose or unregister that comes without a value, of a topic with key.
    [[nodiscard]] bool is_operation(const Entry& entry) const {
        return keyed_ && !holds_value(entry.flags);
    }
    // Takes out the operation that `like`'s writer did after the newest value of the instance, with
    // the same lifecycle bits, if there is one.
    std::optional<Entry> take_operation(InstanceId id, const Entry& like);
    // The instance of the oldest sample that has one; none when there is none.
    [[nodiscard]] InstanceId oldest_instance();
    // The newest sample of each keyed instance that is disposed or has no value, oldest first.
    [[nodiscard]] const std::set<Position>& ended() const { return ended_; }
    // The last sample that disposes the instance's newest value; null if it is not disposed.
    [[nodiscard]] const Entry* dispose_of(InstanceId id) const;
    // Takes out every sample for which `doomed` holds, oldest first. O(size).
    void remove_if(auto doomed, std::vector<Entry>& removed) {
        const std::size_t before = removed.size();
        for (Position position = first_; position != end_; ++position) {
            Entry& entry = at(position);
            if (entry.dead || !doomed(std::as_const(entry))) continue;
            removed.push_back(entry);
            entry.dead = true;
        }
        if (removed.size() > before) rebuild();
    }

    // Memory held, in bytes.
    [[nodiscard]] std::size_t memory() const;

  private:
    static constexpr Position chunk_entries = 512;
    // An index of more chunks than this takes the next ones from the pool.
    static constexpr std::size_t small_chunks = 64;
    // Entries of its own, growing as they are filled (most topics retain a handful of samples), or
    // a full-sized piece of the pool.
    using Chunk = std::pmr::vector<Entry>;

    InstanceId intern(const InstanceKey& key);
    void forget(InstanceId id);
    // Calls `visit` with each instance that has the hash.
    void visit_hash(const KeyHash& hash, auto visit) const;
    void add_to_table(InstanceId id);
    Entry& push(const Entry& entry);
    // Pushes and counts an entry, and puts it at the end of its instance's chain.
    void add(const Entry& entry);
    // These two enclose each change of an instance's chain.
    void unlist_ended(Instance& owner);
    void list_if_ended(InstanceId id);
    void rebuild();
    void kill(Position position);

    bool keyed_;
    EntryPool pool_{chunk_entries * sizeof(Entry)};
    std::deque<Chunk> chunks_;
    Position base_{0};   // of the first chunk's first entry
    Position first_{0};  // the oldest live entry, or end_
    Position end_{0};
    std::size_t live_{0};
    std::size_t operations_{0};
    std::uint64_t payload_bytes_{0};
    Position keyed_hint_{0};  // no entry before it has an instance

    std::vector<Instance> instances_;
    std::set<Position> ended_;
    std::vector<InstanceId> free_instances_;
    std::size_t instances_in_use_{0};
    std::vector<InstanceId> table_;  // open addressing, size a power of two, at most 2/3 full
};

// The entry for a sample that was read from a file, without its log and writer.
[[nodiscard]] inline SampleIndex::Entry entry_of(const SampleFrame& frame, std::uint64_t offset) {
    return {.arrival = frame.arrival,
            .number = {frame.number},
            .source_timestamp = frame.source_timestamp,
            .offset8 = static_cast<std::uint32_t>(offset / 8),
            .payload_size = static_cast<std::uint32_t>(frame.payload.size()),
            .flags = frame.flags};
}

}  // namespace durability::store
