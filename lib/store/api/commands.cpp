#include "store/api/commands.hpp"

#include <algorithm>
#include <cstring>
#include <iterator>

namespace durability::store {
namespace {

constexpr std::size_t chunk_size = 64U << 10U;

}  // namespace

AppendBatch& AppendBatch::operator=(AppendBatch&& other) noexcept {
    entries_ = std::exchange(other.entries_, {});
    chunks_ = std::exchange(other.chunks_, {});
    adopted_ = std::exchange(other.adopted_, {});
    rivals_ = std::exchange(other.rivals_, {});
    chunk_free_ = std::exchange(other.chunk_free_, 0);
    chunk_next_ = std::exchange(other.chunk_next_, nullptr);
    bytes_ = std::exchange(other.bytes_, 0);
    return *this;
}

ByteView AppendBatch::copy(ByteView bytes) {
    if (bytes.empty()) return {};
    if (bytes.size() > chunk_free_) {
        const std::size_t size = std::max(chunk_size, bytes.size());
        chunks_.push_back(std::make_unique_for_overwrite<std::uint8_t[]>(size));
        chunk_next_ = chunks_.back().get();
        chunk_free_ = size;
    }
    std::uint8_t* const at = chunk_next_;
    std::memcpy(at, bytes.data(), bytes.size());
    chunk_next_ += bytes.size();
    chunk_free_ -= bytes.size();
    return {at, bytes.size()};
}

void AppendBatch::add(GroupHandle group,
                      const Guid& transport_writer,
                      SequenceNumber transport_number,
                      const SampleMeta& meta,
                      WallTime received,
                      Payload payload,
                      bool comes_once) {
    ByteView stable;
    Buffer* owner = nullptr;
    // A large owned payload is kept as it is; small ones are cheaper packed together.
    if (payload.is_owned() && payload.size() >= chunk_size / 8) {
        owner = adopted_.emplace_back(std::make_unique<Buffer>(payload.take())).get();
        stable = *owner;
    } else {
        stable = copy(payload.view());
    }
    bytes_ += stable.size() + sizeof(Entry);
    entries_.push_back(Entry{Kind::sample,
                             group,
                             transport_writer,
                             transport_number,
                             meta,
                             received,
                             stable,
                             comes_once});
    entries_.back().owner = owner;
}

void AppendBatch::mark(GroupHandle group,
                       const Guid& transport_writer,
                       SequenceNumber transport_number) {
    // Marks of one writer one after the other are one mark.
    if (!entries_.empty()) {
        Entry& last = entries_.back();
        if (last.kind == Kind::mark && last.group == group &&
            last.transport_writer == transport_writer) {
            last.transport_number = std::max(last.transport_number, transport_number);
            return;
        }
    }
    Entry entry;
    entry.group = group;
    entry.transport_writer = transport_writer;
    entry.transport_number = transport_number;
    entry.kind = Kind::mark;
    entries_.push_back(std::move(entry));
    bytes_ += sizeof(Entry);
}

void AppendBatch::begin_again(GroupHandle group, const Guid& transport_writer) {
    Entry entry;
    entry.kind = Kind::begin;
    entry.group = group;
    entry.transport_writer = transport_writer;
    entries_.push_back(std::move(entry));
    bytes_ += sizeof(Entry);
}

void AppendBatch::rank_with(std::vector<SampleId> rivals) {
    if (rivals.empty()) return;
    bytes_ += rivals.size() * sizeof(SampleId);
    entries_.back().rivals = rivals_.emplace_back(std::move(rivals));
}

void AppendBatch::join(std::size_t count) {
    if (count < 2 || count > entries_.size()) return;
    entries_[entries_.size() - count].joined = static_cast<std::uint32_t>(count);
}

void AppendBatch::extend(AppendBatch later) {
    entries_.insert(entries_.end(), later.entries_.begin(), later.entries_.end());
    std::ranges::move(later.chunks_, std::back_inserter(chunks_));
    std::ranges::move(later.adopted_, std::back_inserter(adopted_));
    std::ranges::move(later.rivals_, std::back_inserter(rivals_));
    bytes_ += later.bytes_;
}

void raise_to(LastSample& last, const LastSample& other) {
    last = {std::max(last.number, other.number), std::max(last.written, other.written)};
}

}  // namespace durability::store
