#include "model/sample.hpp"

#include <algorithm>

namespace durability {

std::optional<KeyHash> parse_key_hash(std::string_view text) {
    return parse_hex<16>(text);
}

std::vector<ArrivalRange> merge(std::vector<ArrivalRange> ranges) {
    std::ranges::sort(ranges, {}, &ArrivalRange::first);
    std::vector<ArrivalRange> merged;
    for (const ArrivalRange& range : ranges) {
        if (!merged.empty() && range.first <= merged.back().last + 1) {
            merged.back().last = std::max(merged.back().last, range.last);
        } else {
            merged.push_back(range);
        }
    }
    return merged;
}

bool overlap(std::span<const ArrivalRange> one, std::span<const ArrivalRange> other) {
    for (auto left = one.begin(), right = other.begin();
         left != one.end() && right != other.end();) {
        if (left->last < right->first) {
            ++left;
        } else if (right->last < left->first) {
            ++right;
        } else {
            return true;
        }
    }
    return false;
}

}  // namespace durability
