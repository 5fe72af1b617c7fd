// The sequence numbers that a store knows of each source writer. Plain values.
#pragma once

#include "model/guid.hpp"
#include "model/sequence_number.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace durability {

struct SourceNumbers {
    std::map<Guid, std::vector<SequenceRange>> ranges{};  // ascending

    [[nodiscard]] bool contains(const Guid& source, SequenceRange numbers) const {
        const auto found = ranges.find(source);
        return found != ranges.end() &&
               std::ranges::any_of(found->second, [&](const SequenceRange& range) {
                   return range.first <= numbers.first && numbers.last <= range.last;
               });
    }
    friend bool operator==(const SourceNumbers&, const SourceNumbers&) = default;
};

}  // namespace durability
