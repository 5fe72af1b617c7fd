#include "model/history_order.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

#include <algorithm>
#include <utility>

namespace durability {

HistoryOrder::Rank HistoryOrder::rank_of(Arrival arrival) const {
    const auto copy = ranks_.find(arrival);
    return copy == ranks_.end() ? Rank{arrival, 0, arrival} : copy->second;
}

HistoryOrder HistoryOrder::with_last(std::span<const ArrivalRange> last) const {
    HistoryOrder order;
    order.ranks_ = ranks_;
    for (const ArrivalRange& range : last) {
        for (Arrival arrival = range.first; arrival <= range.last; ++arrival)
            order.ranks_[arrival] = last_rank(arrival);
    }
    return order;
}

std::vector<ArrivalRange> HistoryOrder::sorted(std::span<const ArrivalRange> ranges) const {
    if (ranks_.empty()) return {ranges.begin(), ranges.end()};
    std::vector<Rank> copies;
    std::vector<ArrivalRange> others;
    for (ArrivalRange range : ranges) {
        for (auto at = ranks_.lower_bound(range.first);
             at != ranks_.end() && at->first <= range.last;
             ++at) {
            if (range.first < at->first) others.push_back({range.first, at->first - 1});
            copies.push_back(at->second);
            range.first = at->first + 1;
        }
        if (range.first <= range.last) others.push_back(range);
    }
    std::ranges::sort(copies);
    std::vector<ArrivalRange> merged;
    auto other = others.begin();
    for (const Rank& copy : copies) {
        for (; other != others.end() && other->last <= copy.place; ++other)
            merged.push_back(*other);
        if (other != others.end() && other->first <= copy.place)
            merged.push_back({std::exchange(other->first, copy.place + 1), copy.place});
        merged.push_back({copy.arrival, copy.arrival});
    }
    merged.insert(merged.end(), other, others.end());
    return merged;
}

Buffer HistoryOrder::add(const Guid& source, const MovedSamples& moved) {
    forget(source);
    Rank last_other;
    std::vector<std::pair<Timestamp, Rank>> by_time;
    for (const MovedSamples::Other& other : moved.others) {
        last_other = std::max(last_other, rank_of(other.arrival));
        if (other.written.valid()) by_time.emplace_back(other.written, rank_of(other.arrival));
    }
    std::ranges::sort(by_time);
    Buffer value;
    ByteWriter out(value);
    auto next = by_time.begin();
    Rank older;  // the last of the other samples that were written before a copy so far
    for (const MovedSamples::Copy& copy :
         std::span(moved.copies).first(std::min(moved.copies.size(), most_copies))) {
        for (; next != by_time.end() && copy.written.valid() && next->first < copy.written; ++next)
            older = std::max(older, next->second);
        const Rank rank =
            std::max(Rank{copy.original, 0, copy.arrival},
                     Rank{older.place, std::max(older.behind, copy.original), copy.arrival});
        if (rank > last_other || rank.place >= copy.arrival) break;
        insert(source, rank);
        for (const Arrival field : {rank.place, rank.behind, rank.arrival})
            out.varint(field);
    }
    return value;
}

void HistoryOrder::add_late(const SampleId& id, Arrival arrival, Arrival successor) {
    if (!ranks_.contains(arrival) && !ranks_.contains(successor))
        insert(id.writer, {successor - 1, static_cast<Arrival>(id.number.value), arrival});
}

void HistoryOrder::restore(const Guid& source, ByteView value) {
    for (ByteReader in(value); in.ok() && in.remaining() > 0;) {
        const Rank rank{in.varint(), in.varint(), in.varint()};
        if (in.ok() && rank.place < rank.arrival) insert(source, rank);
    }
}

void HistoryOrder::insert(const Guid& source, const Rank& rank) {
    ranks_[rank.arrival] = rank;
    copies_[source].push_back(rank.arrival);
}

bool HistoryOrder::forget(const Guid& source) {
    const auto copies = copies_.extract(source);
    if (!copies) return false;
    for (const Arrival copy : copies.mapped())
        ranks_.erase(copy);
    return true;
}

std::vector<Guid> HistoryOrder::sources() const {
    std::vector<Guid> sources;
    sources.reserve(copies_.size());
    for (const auto& [source, copies] : copies_)
        sources.push_back(source);
    return sources;
}

}  // namespace durability
