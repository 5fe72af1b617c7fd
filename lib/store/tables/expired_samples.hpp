// The writers and disposes that have expired last, in this run. Another member removes the same
// samples a little later, and may offer them meanwhile. If those copies were stored, their delay
// would begin again, and a value could return without its dispose.
#pragma once

#include "store/tables/store_tables.hpp"

#include <deque>
#include <map>
#include <utility>

namespace durability::store {

class ExpiredSamples {
  public:
    void add_writer(const Group& group, const SourceWriter& writer) {
        if (writer.last_seen.source_timestamp.valid())
            writers_.put({group.hash, writer.guid},
                         {writer.known, writer.last_seen.source_timestamp});
    }
    void add_dispose(const Group& group, const InstanceKey& key, Timestamp written) {
        if (written.valid()) disposes_.put({group.hash, key}, written);
    }

    [[nodiscard]] bool contains(const Group& group, const SampleMeta& sample) const {
        // The timestamp tells a writer that has restarted its numbers.
        const Numbers* const numbers = writers_.find({group.hash, sample.id.writer});
        if (numbers != nullptr && numbers->known.contains(sample.id.number) &&
            sample.source_timestamp <= numbers->last_written)
            return true;
        const Timestamp* const disposed =
            sample.key ? disposes_.find({group.hash, *sample.key}) : nullptr;
        return disposed != nullptr && sample.source_timestamp <= *disposed;
    }

  private:
    struct Numbers {
        NumberSet known;
        Timestamp last_written;
    };

    // A map that forgets its oldest entry when it is full.
    template <class Key, class Value>
    class Recent {
      public:
        void put(const Key& key, Value value) {
            constexpr std::size_t most = 10'000;
            if (values_.insert_or_assign(key, std::move(value)).second) order_.push_back(key);
            if (order_.size() <= most) return;
            values_.erase(order_.front());
            order_.pop_front();
        }
        [[nodiscard]] const Value* find(const Key& key) const {
            const auto found = values_.find(key);
            return found == values_.end() ? nullptr : &found->second;
        }

      private:
        std::map<Key, Value> values_;
        std::deque<Key> order_;
    };

    Recent<std::pair<GroupHash, Guid>, Numbers> writers_;
    Recent<std::pair<GroupHash, InstanceKey>, Timestamp> disposes_;
};

}  // namespace durability::store
