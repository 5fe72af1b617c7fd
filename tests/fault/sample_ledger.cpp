#include "sample_ledger.hpp"

#include <algorithm>
#include <random>
#include <set>

namespace durability::test {
namespace {

std::string name_of(const SampleLedger::Entry& entry) {
    return entry.topic + " writer " + std::to_string(entry.writer) + " number " +
           std::to_string(entry.number) + " instance " + std::to_string(entry.instance);
}

}  // namespace

const SampleLedger::Entry& SampleLedger::add(const std::string& topic,
                                             std::uint8_t writer,
                                             std::int64_t number,
                                             std::uint32_t instance) {
    std::mt19937_64 random(entries_.size());
    Buffer payload{0, 1, 0, 0};
    payload.resize(24 + random() % 300);
    std::generate(
        payload.begin() + 4, payload.end(), [&] { return static_cast<std::uint8_t>(random()); });
    entries_.push_back({topic, writer, number, instance, std::move(payload)});
    return entries_.back();
}

void SampleLedger::for_each_of(const std::string& topic,
                               const std::function<void(Entry&)>& change) {
    for (Entry& entry : entries_) {
        if (entry.topic == topic) change(entry);
    }
}

void SampleLedger::destroy(const Buffer& file, std::size_t begin, std::size_t end) {
    for (Entry& entry : entries_) {
        // The frame's header, the fixed fields and the key hash (LOG-FORMAT.md).
        const std::size_t front = 16 + 32 + (entry.instance == 0 ? 0 : 16);
        const Buffer& payload = entry.payload;
        const std::boyer_moore_horspool_searcher searcher(payload.begin(), payload.end());
        for (auto at = file.begin();; ++at) {
            at = std::search(at, file.end(), searcher);
            if (at == file.end()) break;
            const auto offset = static_cast<std::size_t>(at - file.begin());
            if (offset < end + front && begin < offset + payload.size()) entry.is_destroyed = true;
        }
    }
}

void SampleLedger::doubt_purges() {
    for (Entry& entry : entries_)
        entry.is_purged = false;
}

std::string SampleLedger::first_missing(const std::string& topic,
                                        const std::vector<Kept>& kept) const {
    std::set<std::uint32_t> settled;  // instances with a newer sample that is there, or excused
    for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
        if (entry->topic != topic || settled.contains(entry->instance)) continue;
        const bool is_there = std::ranges::count(kept, entry->payload, &Kept::payload) > 0;
        if (is_there || entry->is_destroyed || entry->may_be_purged) {
            if (entry->instance != 0) settled.insert(entry->instance);
        } else if (entry->is_promised) {
            return name_of(*entry);
        }
    }
    return {};
}

std::string SampleLedger::first_wrong(const std::string& topic,
                                      const std::vector<Kept>& kept) const {
    auto from = entries_.begin();
    std::set<std::uint32_t> instances;
    for (const Kept& one : kept) {
        const auto entry = std::ranges::find(entries_, one.payload, &Entry::payload);
        if (entry == entries_.end() || entry->topic != topic || entry->number != one.number ||
            writer_guid(entry->writer) != one.writer)
            return "never sent: " + topic + " number " + std::to_string(one.number);
        if (entry < from) return "out of order: " + name_of(*entry);
        if (entry->is_purged) return "purged: " + name_of(*entry);
        if (entry->instance != 0 && !instances.insert(entry->instance).second)
            return "a second value: " + name_of(*entry);
        from = entry + 1;
    }
    return {};
}

}  // namespace durability::test
