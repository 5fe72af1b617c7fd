#include "store/read/snapshot.hpp"

#include "base/advice.hpp"
#include "base/crc32c.hpp"
#include "base/invariant.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <queue>
#include <unordered_map>

namespace durability::store {
namespace {

constexpr std::uint64_t largest_run = 256U << 10U;
// A piece ends with the run that passes this size. An encoded sample is at most a few bytes longer
// than its frame.
constexpr std::size_t full_piece = 640U << 10U;
// For the windows of all files together.
constexpr std::uint64_t snapshot_memory = 16U << 20U;

tl::unexpected<Error> damaged_frame(const Snapshot::Origin& origin, std::uint64_t offset) {
    if (origin.is_damaged) origin.is_damaged->test_and_set();
    return fail(
        Errc::corrupt,
        format_advice(
            "read {0}: the frame at offset {1} is damaged; stop the daemon and run {repair}",
            origin.path,
            offset));
}

// Calls `visit` with the live entries of all indexes, in arrival order.
void visit_by_arrival(std::span<const SampleIndex* const> indexes, auto visit) {
    struct Cursor {
        const SampleIndex* index;
        SampleIndex::Position at;
        [[nodiscard]] Arrival arrival() const { return index->at(at).arrival; }
    };
    const auto later = [](const Cursor& a, const Cursor& b) { return a.arrival() > b.arrival(); };
    std::priority_queue<Cursor, std::vector<Cursor>, decltype(later)> queue(later);
    for (const SampleIndex* index : indexes) {
        if (index->size() > 0) queue.push({index, index->begin_position()});
    }
    while (!queue.empty()) {
        Cursor cursor = queue.top();
        queue.pop();
        const Arrival limit = queue.empty() ? unlimited : queue.top().arrival();
        const SampleIndex::Position end = cursor.index->end_position();
        for (; cursor.at != end && cursor.arrival() <= limit; ++cursor.at) {
            if (const auto& entry = cursor.index->at(cursor.at); !entry.dead) visit(entry);
        }
        if (cursor.at != end) queue.push(cursor);
    }
}

void encode_header_of(const SampleFrame& frame, std::uint32_t writer, Buffer& out) {
    encode_sample_header({writer, frame.arrival, meta_of(frame, {}), frame.received, frame.payload},
                         out);
}

}  // namespace

template <class ForEach>
Result<std::shared_ptr<Snapshot>> Snapshot::collect(TopicDescription description,
                                                    ForEach for_each,
                                                    const std::function<Origin(LogId)>& origin_of,
                                                    std::size_t max_open) {
    auto snapshot = std::make_shared<Snapshot>();
    snapshot->description_ = std::move(description);
    snapshot->description_.revision = {};
    snapshot->description_.payload_bytes = 0;
    std::vector<Source>& sources = snapshot->sources_;
    std::unordered_map<LogId, std::uint32_t> places;
    auto place = places.end();
    for_each([&](const SampleIndex::Entry& entry) {
        if (place == places.end() || place->first != entry.log) {
            place = places.try_emplace(entry.log, static_cast<std::uint32_t>(sources.size())).first;
            if (place->second == sources.size())
                sources.push_back({.origin = origin_of(entry.log), .begin = entry.offset()});
        }
        snapshot->add(place->second, entry);
    });
    if (auto opened = snapshot->open_sources(max_open); !opened)
        return tl::unexpected(opened.error());
    return snapshot;
}

Result<std::shared_ptr<Snapshot>> Snapshot::make(TopicDescription description,
                                                 std::span<const SampleIndex* const> indexes,
                                                 const std::function<Origin(LogId)>& origin_of,
                                                 std::size_t max_open) {
    const auto for_each = [indexes](auto visit) { visit_by_arrival(indexes, visit); };
    return collect(std::move(description), for_each, origin_of, max_open);
}

Result<std::shared_ptr<Snapshot>> Snapshot::make(TopicDescription description,
                                                 std::span<const SampleIndex::Entry> entries,
                                                 const std::function<Origin(LogId)>& origin_of,
                                                 std::size_t max_open) {
    const auto for_each = [entries](auto visit) { std::ranges::for_each(entries, visit); };
    return collect(std::move(description), for_each, origin_of, max_open);
}

void Snapshot::add(std::uint32_t source, const SampleIndex::Entry& entry) {
    description_.revision = {entry.arrival, description_.revision.samples + 1};
    description_.payload_bytes += entry.payload_size;
    const std::uint64_t size = sample_frame_size(entry.flags, entry.payload_size);
    const std::uint64_t end = entry.offset() + size;
    const std::uint64_t last_end = std::exchange(sources_[source].end, end);
    // A gap that is too small for an evicted sample holds a commit or set frame.
    const bool follows = !runs_.empty() && runs_.back().source == source &&
                         entry.offset() - last_end < sample_frame_size(0, 0);
    if (follows && end - std::uint64_t{runs_.back().offset8} * 8 <= largest_run) {
        runs_.back().size8 = static_cast<std::uint32_t>(end / 8 - runs_.back().offset8);
    } else {
        runs_.push_back({source, entry.offset8, static_cast<std::uint32_t>(size / 8)});
    }
}

// A file of which little is needed is read now, so that many writers cost no descriptors.
Status Snapshot::open_sources(std::size_t max_open) {
    window_size_ =
        std::min(largest_run, snapshot_memory / std::max<std::size_t>(1, sources_.size()));
    std::size_t open = 0;
    for (Source& source : sources_) {
        auto file = std::exchange(source.origin.open, nullptr)();
        if (!file) return tl::unexpected(file.error());
        source.file = *std::move(file);
        if (source.end - source.begin <= window_size_) {
            const auto all = bytes_of(source, source.begin, source.end - source.begin);
            if (!all) return tl::unexpected(all.error());
            source.file.reset();
        } else if (++open > max_open) {
            return fail(Errc::resource_limit,
                        fmt::format("the topic has more than {} large files; raise "
                                    "limits.open_files",
                                    max_open));
        }
    }
    return {};
}

Result<ByteView> Snapshot::bytes_of(Source& source, std::uint64_t at, std::uint64_t size) {
    if (at < source.window_at || at + size > source.window_at + source.window.size()) {
        source.window.resize(std::max(size, std::min(window_size_, source.end - at)));
        source.window_at = at;
        const auto got = source.file->read(at, source.window);
        if (!got) return tl::unexpected(got.error());
        if (*got < source.window.size()) return damaged_frame(source.origin, at + *got);
    }
    return ByteView(source.window).subspan(at - source.window_at, size);
}

Status Snapshot::read(Buffer& piece) {
    piece.clear();
    if (!runs_.empty()) piece.reserve(full_piece + largest_run + largest_run / 4);
    while (!runs_.empty() && piece.size() < full_piece) {
        const Run run = runs_.front();
        Status done{};
        if (large_) {
            done = continue_large(*large_, piece);
        } else if (std::uint64_t{run.size8} * 8 > largest_run) {
            done = begin_large(run, piece);
        } else {
            done = read_run(run, piece);
        }
        if (!done) return done;
    }
    return {};
}

Status Snapshot::read_run(const Run& run, Buffer& piece) {
    Source& source = sources_[run.source];
    const std::uint64_t begin = std::uint64_t{run.offset8} * 8;
    const auto bytes = bytes_of(source, begin, std::uint64_t{run.size8} * 8);
    if (!bytes) return tl::unexpected(bytes.error());
    SampleFrame frame;
    for (std::size_t at = 0; at < bytes->size();) {
        const ByteView rest = bytes->subspan(at);
        if (decode_sample_frame(rest, source.origin.salt, frame)) {
            encode_header_of(frame, source.origin.writer, piece);
            piece.insert(piece.end(), frame.payload.begin(), frame.payload.end());
            at += sample_frame_size(frame.flags, frame.payload.size());
            continue;
        }
        FrameHeader header;
        if (rest.size() < frame_header_size ||
            !decode_frame_header(rest.data(), source.origin.salt, header) ||
            header.kind == FrameKind::sample)
            return damaged_frame(source.origin, begin + at);
        at += frame_size(header.payload_length);
    }
    end_run();
    return {};
}

Status Snapshot::begin_large(const Run& run, Buffer& piece) {
    Source& source = sources_[run.source];
    const std::uint64_t begin = std::uint64_t{run.offset8} * 8;
    std::array<std::uint8_t, frame_header_size + sample_fixed_size + sample_optional_size> front{};
    if (const auto got = source.file->read(begin, front); !got) return tl::unexpected(got.error());
    FrameHeader header;
    SampleFrame frame;
    if (!decode_frame_header(front.data(), source.origin.salt, header) ||
        frame_size(header.payload_length) != std::uint64_t{run.size8} * 8)
        return damaged_frame(source.origin, begin);
    const ByteView fields =
        ByteView(front).subspan(frame_header_size, sample_fixed_size + optional_size(header.flags));
    if (!decode_sample(header.flags, fields, frame)) return damaged_frame(source.origin, begin);
    const auto size = static_cast<std::uint32_t>(header.payload_length - fields.size());
    const std::size_t at = piece.size();
    encode_header_of(frame, source.origin.writer, piece);
    set_payload_size(std::span(piece).subspan(at), size);
    large_ = {begin + frame_header_size + fields.size(), size, crc32c(fields), header.body_crc};
    return {};
}

Status Snapshot::continue_large(StoredPayload& large, Buffer& piece) {
    const Run& run = runs_.front();
    const Source& source = sources_[run.source];
    const auto is_sound = large.read_piece(*source.file, piece);
    if (!is_sound) return tl::unexpected(is_sound.error());
    if (!*is_sound) return damaged_frame(source.origin, std::uint64_t{run.offset8} * 8);
    if (large.left == 0) end_run();
    return {};
}

Result<StoredPayload> Snapshot::skip_first_payload(Buffer& front) {
    invariant(!large_ && std::uint64_t{runs_.front().size8} * 8 > 2 * StoredPayload::piece_size,
              "only an unread, large payload is skipped");
    Status done = begin_large(runs_.front(), front);
    if (done && large_) done = continue_large(*large_, front);
    if (!done) return tl::unexpected(done.error());
    const StoredPayload rest = large_.value_or(StoredPayload{});
    end_run();
    return rest;
}

void Snapshot::end_run() {
    const Run run = runs_.front();
    runs_.pop_front();
    large_.reset();
    Source& source = sources_[run.source];
    const bool is_last = (std::uint64_t{run.offset8} + run.size8) * 8 == source.end;
    if (is_last) source.file.reset();
    if (is_last || source.window.size() > window_size_) source.window = Buffer{};
}

SnapshotContent::SnapshotContent(Result<std::shared_ptr<ContentStream>> snapshot)
    : DecodedContent(snapshot ? (*snapshot)->description() : TopicDescription{}),
      snapshot_(std::move(snapshot)) {}

Result<bool> SnapshotContent::read_piece(Buffer& piece) {
    if (!snapshot_) return tl::unexpected(snapshot_.error());
    if ((*snapshot_)->at_end()) return false;
    if (auto done = (*snapshot_)->read(piece); !done) return tl::unexpected(done.error());
    return true;
}

}  // namespace durability::store
