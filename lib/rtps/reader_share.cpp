#include "rtps/reader_share.hpp"

#include <algorithm>
#include <utility>

namespace durability::rtps {

void ReaderShare::add(const std::vector<SequenceRange>& owned,
                      std::vector<SequenceRange> open,
                      SequenceNumber high,
                      std::optional<SequenceNumber> end) {
    owned_.insert(owned_.end(), owned.begin(), owned.end());
    open_ = std::move(open);
    end_ = end;
    if (end_) (open_.empty() ? owned_ : open_).push_back({*end_, *end_});
    high_ = high;
    samples_ = samples_below(next(high_));
}

void ReaderShare::close(const std::vector<SequenceRange>& owned) {
    open_.clear();
    owned_.insert(owned_.end(), owned.begin(), owned.end());
    if (end_ && !owned_.empty()) owned_.push_back({*end_, *end_});
    samples_ = samples_below(next(high_));
}

bool ReaderShare::is_open(SequenceRange range) const {
    return std::ranges::any_of(open_, [&](const SequenceRange& open) {
        return open.first <= range.last && range.first <= open.last;
    });
}

bool ReaderShare::owns_any(SequenceRange range) const {
    const auto number = next_owned(range.first);
    return number && *number <= range.last;
}

std::optional<SequenceNumber> ReaderShare::next_owned(SequenceNumber from) const {
    const auto range = std::ranges::lower_bound(owned_, from, {}, &SequenceRange::last);
    if (range == owned_.end()) return std::nullopt;
    return std::max(range->first, from);
}

std::vector<SequenceRange> ReaderShare::owned_from(SequenceNumber from) const {
    const auto first = std::ranges::lower_bound(owned_, from, {}, &SequenceRange::last);
    std::vector<SequenceRange> result(first, owned_.end());
    if (!result.empty()) result.front().first = std::max(result.front().first, from);
    return result;
}

std::uint64_t ReaderShare::samples_below(SequenceNumber limit) const {
    std::int64_t count = 0;
    for (const SequenceRange& range : owned_) {
        if (range.first >= limit) break;
        count += std::min(next(range.last), limit).value - range.first.value;
    }
    if (end_ && *end_ < limit && owns(*end_)) --count;
    return static_cast<std::uint64_t>(count);
}

}  // namespace durability::rtps
