// The care of a member's parts in the stream: empties the spent ones, checks that the current ones
// are there, and knows which slots are free.
#pragma once

#include "fleet/protocol/ownership.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace durability::fleet {

class Upkeep {
  public:
    Upkeep(Context& context, Ownership& ownership) : context_(context), ownership_(ownership) {}

    // `is_uploaded` tells the places that are being written.
    Due step(const std::function<bool(const Entry&)>& is_uploaded, MonoTime now);
    // The head was read anew. Its spent places may still get writes that were thought lost: from
    // the buffers of a closed connection, or from the original of a copied card.
    void distrust_spent(MonoTime now);

    [[nodiscard]] std::optional<char> free_slot(const std::string& topic, MonoTime now) const;
    [[nodiscard]] bool has_lost_part(const Entry& entry) const;

  private:
    struct Cursor {
        Entry entry;
        std::size_t part{0};
    };

    Due empty_next_part(const Entry& place, MonoTime now);
    Due check_next_part(MonoTime now);

    Context& context_;
    Ownership& ownership_;
    Cursor emptying_;
    MonoTime empty_due_{};
    std::vector<Cursor> to_check_;
    MonoTime check_due_{};
    std::map<std::string, Entry> lost_;                 // by topic
    std::map<std::string, MonoTime> distrusted_until_;  // by the place's subject
};

}  // namespace durability::fleet
