#include "store/maintenance/indexer.hpp"

#include "base/advice.hpp"
#include "store/tables/instances.hpp"

#include <set>
#include <tuple>
#include <utility>

namespace durability::store {
namespace {

// A start checks each part against the segment, with one small read.
constexpr std::size_t part_size = 256U << 10U;

}  // namespace

bool Indexer::is_indexable(const Segment& segment) const {
    return segment.storage == StorageKind::disk && !segment.obsolete && !segment.is_damaged() &&
           segment.file.salt() != 0 && !segment.file.patch && !segment.file.failed();
}

IndexSubject Indexer::subject_of(const Segment& segment) const {
    return {segment.file.salt(), key_rule_of(*groups_[segment.group])};
}

std::string Indexer::name_of(const Segment& segment) const {
    return index_name(groups_[segment.group]->hash, segment.file.name());
}

void Indexer::on_sweep() {
    review(std::exchange(has_swept_, true));
}

void Indexer::on_close() {
    if (!queue_.empty() && pass_) {
        Segment* const segment = segments_.find(queue_.front().id);
        if (segment != nullptr && segment->serial == queue_.front().serial) write_part(*segment);
    }
    queue_.clear();
    pass_.reset();
    review(false);
}

// An index has the keys of its samples, so it must not outlast a purge.
void Indexer::review(bool checks) {
    if (options_.index_floor == 0) return;
    const bool is_busy = work_due();
    std::set<std::string> needed;
    for (LogId id = 0; id < segments_.end_of_ids(); ++id) {
        Segment* const segment = segments_.find(id);
        if (segment == nullptr) continue;
        IndexExtent& index = segment->index;
        const bool is_small = segment->file.size() < options_.index_floor;
        if (is_small && index.file_size == 0 && !segment->is_unchecked) continue;
        const IndexSubject subject = subject_of(*segment);
        if (index.subject != subject && is_busy && queue_.front().id == id) pass_.reset();
        if (index.subject != subject || !is_indexable(*segment)) index = {subject};
        if (index.file_size > 0) needed.insert(name_of(*segment));
        const bool has_grown = is_indexable(*segment) && segment->live_frames > 0 &&
                               !segment->is_index_refused &&
                               segment->file.durable() >= index.end + options_.index_floor;
        if (!is_busy && (segment->is_unchecked ? checks && !segment->is_damaged() : has_grown))
            queue_.push_back({id, segment->serial});
    }
    for (const DirectoryEntry& entry :
         files_.list(folder_).value_or(std::vector<DirectoryEntry>{})) {
        if (is_index_name(entry.name) && !needed.contains(entry.name))
            std::ignore = files_.remove(join(folder_, entry.name));
    }
}

Status Indexer::begin_pass(const Segment& segment) {
    auto file = files_.open(segment.file.path(), OpenMode::read_only);
    if (!file) return tl::unexpected(file.error());
    const std::uint64_t begin = segment.is_unchecked ? file_header_size : segment.index.end;
    pass_.emplace(Pass{{std::move(*file), segment.file.salt(), begin, segment.file.durable()},
                       IndexPart(segment.index.subject)});
    return {};
}

// A disk that refuses an index only makes the next start slower.
void Indexer::write_part(Segment& segment) {
    if (pass_->part.size() == 0) return;
    segment.is_index_refused =
        quota_.free_space(StorageKind::disk) < pass_->part.size() ||
        !files_.make_directory(folder_) ||
        !pass_->part.append_to(files_, join(folder_, name_of(segment)), segment.index);
    if (!segment.is_index_refused) return;
    pass_->part = IndexPart(segment.index.subject);
    segment.index = {segment.index.subject};
}

Status Indexer::continue_pass(Segment& segment) {
    const Group& group = *groups_[segment.group];
    pass_->writes = pass_->writes && !segment.is_index_refused && is_indexable(segment);
    const bool writes = pass_->writes;
    const bool finds_keys = writes && segment.index.subject.key_rule != 0;
    const auto wanted = [&](const FrameHeader& header) -> std::size_t {
        return finds_keys ? header.payload_length : indexed_size(header);
    };
    const auto on_frame = [&](std::uint64_t offset, const FrameHeader& header, ByteView body) {
        if (!writes || offset < segment.index.end) return;
        IndexedFrame frame{offset, header, body};
        if (SampleFrame sample; finds_keys && header.kind == FrameKind::sample &&
                                decode_sample(header.flags, body, sample))
            frame.key = key_of(group, sample, group.writers[segment.writer].guid);
        pass_->part.add(frame);
    };
    if (auto done = pass_->frames.read_slice(wanted, on_frame); !done) return done;
    if (pass_->frames.at_end() || pass_->part.size() >= part_size) write_part(segment);
    if (pass_->frames.at_end()) segment.is_unchecked = false;
    return {};
}

// Without its index, the next start reads the segment and quarantines it.
void Indexer::on_damage(Segment& segment, const Error& error, Out& out) {
    segment.unreadable = true;
    segments_.seal(groups_[segment.group]->writers[segment.writer].logs);
    segment.index = {};
    std::ignore = files_.remove(join(folder_, name_of(segment)));
    reporter_.report(out,
                     EventKind::CorruptLog,
                     {{"file", segment.file.path()},
                      {"offset", std::to_string(pass_ ? pass_->frames.offset() : 0)},
                      {"reason", error.text()},
                      {"topic", groups_[segment.group]->meta.key.topic},
                      {"action", format_advice("stop the daemon and run {repair}")}});
}

void Indexer::do_slice(Out& out) {
    const auto [id, serial] = queue_.front();
    // Since the last slice, the segment may have been rewritten or moved, or have got other keys.
    // The next sweep finds what is left to do.
    Segment* const segment = segments_.find(id);
    if (segment != nullptr && segment->serial == serial && !segment->obsolete &&
        !segment->is_damaged() && !segments_.is_being_rewritten(id) &&
        segment->index.subject == subject_of(*segment)) {
        const Status done = pass_ ? continue_pass(*segment) : begin_pass(*segment);
        if (done && !pass_->frames.at_end()) return;
        // A start would have left an unreadable segment alone, too.
        if (!done && (done.error().code == Errc::corrupt ||
                      (segment->is_unchecked && is_unreadable(done.error()))))
            on_damage(*segment, done.error(), out);
    }
    pass_.reset();
    queue_.pop_front();
}

std::uint64_t Indexer::bytes() const {
    std::uint64_t sum = 0;
    for (const auto& segment : segments_.slots())
        sum += segment ? segment->index.file_size : 0;
    return sum;
}

}  // namespace durability::store
