// What was sent to a store, and what it must and may return. Shares no code with the product.
#pragma once

#include "store/store_world.hpp"

#include <functional>
#include <string>
#include <vector>

namespace durability::test {

class SampleLedger {
  public:
    struct Entry {
        std::string topic;
        std::uint8_t writer{0};
        std::int64_t number{0};
        std::uint32_t instance{0};  // 0: the topic keeps all samples; else the last of each
        Buffer payload;
        bool is_promised{false};   // acknowledged
        bool is_destroyed{false};  // a fault has hit its own bytes
        bool may_be_purged{false};
        bool is_purged{false};
    };

    // Gives the sample a payload that no other has.
    const Entry& add(const std::string& topic,
                     std::uint8_t writer,
                     std::int64_t number,
                     std::uint32_t instance);
    void for_each_of(const std::string& topic, const std::function<void(Entry&)>& change);
    // Marks the samples whose frames in `file` overlap the range.
    void destroy(const Buffer& file, std::size_t begin, std::size_t end);
    // Without the checkpoint, a purge is known only by the frames that it has removed.
    void doubt_purges();

    // These two name a sample; empty: there is none.
    [[nodiscard]] std::string first_missing(const std::string& topic,
                                            const std::vector<Kept>& kept) const;
    // One that was not sent, is purged or replaced, comes twice or out of order.
    [[nodiscard]] std::string first_wrong(const std::string& topic,
                                          const std::vector<Kept>& kept) const;

  private:
    std::vector<Entry> entries_;  // in the order of sending
};

}  // namespace durability::test
