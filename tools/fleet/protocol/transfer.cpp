#include "fleet/protocol/transfer.hpp"

#include "fleet/protocol/policy.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

void Progress::note(Reporter& reporter,
                    std::string_view direction,
                    const Entry& entry,
                    std::uint64_t done,
                    MonoTime now) {
    if (!time_) time_ = now;
    if (done == entry.size || now < *time_ + std::chrono::seconds{1} ||
        done < done_ + entry.size / 10)
        return;
    time_ = now;
    done_ = done;
    reporter.report({"Progress",
                     Severity::info,
                     {{"topic", shown_name(entry.topic)},
                      {"direction", std::string(direction)},
                      {"bytes", std::to_string(done)},
                      {"of", std::to_string(entry.size)}}});
}

std::size_t Download::next_size() const {
    return is_whole() ? 0 : entry_.size_of_part(file_.size() / part_size);
}

Status Download::step(Stream& stream, Reporter& reporter, MonoTime now) {
    if (is_whole()) return {};
    const std::size_t part = file_.size() / part_size;
    const auto answer = stream.read(part_subject(member_, entry_, part));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    if (!message || message->bytes.size() != next_size()) {
        return fail(Errc::corrupt,
                    fmt::format("the stream lacks part {} of {}", part + 1, entry_.parts()));
    }
    file_.reserve(entry_.size);
    file_.insert(file_.end(), message->bytes.begin(), message->bytes.end());
    progress_.note(reporter, "down", entry_, file_.size(), now);
    if (file_.size() < entry_.size || sha256_hex(file_) == entry_.sha256) return {};
    file_.clear();
    progress_ = {};
    return fail(Errc::corrupt, "the parts in the stream do not have the SHA-256 of the head");
}

void Downloads::begin(std::string_view member, const Entry& entry) {
    current_.reset();
    if (aside_ && aside_->entry().topic == entry.topic) current_.swap(aside_);
    if (!current_ || current_->entry() != entry) current_.emplace(std::string(member), entry);
}

void Downloads::set_aside() {
    if (current_ && (!aside_ || aside_->file().size() <= current_->file().size()))
        current_.swap(aside_);
    current_.reset();
}

std::size_t Upload::next_size() const {
    return written_ < entry_.parts() ? entry_.size_of_part(written_) : 0;
}

Status Upload::step(Stream& stream, Reporter& reporter, MonoTime now) {
    if (written_ == entry_.parts()) {
        const auto is_there = has_part(stream, member_, entry_, checked_);
        if (!is_there) return tl::unexpected(is_there.error());
        if (!*is_there) return fail(Errc::corrupt, "the stream lost a part during the upload");
        ++checked_;
        return {};
    }
    const std::size_t offset = written_ * part_size;
    const ByteView bytes = ByteView(file_).subspan(offset, next_size());
    const auto sequence = stream.write(part_subject(member_, entry_, written_), bytes, {});
    if (!sequence) return tl::unexpected(sequence.error());
    if (written_++ == 0) entry_.first_sequence = *sequence;
    entry_.last_sequence = *sequence;
    progress_.note(reporter, "up", entry_, offset + bytes.size(), now);
    return {};
}

Result<bool> has_part(Stream& stream,
                      std::string_view member,
                      const Entry& entry,
                      std::size_t part) {
    const auto answer = stream.sequence_of(part_subject(member, entry, part));
    if (!answer) return tl::unexpected(answer.error());
    const std::uint64_t sequence = answer->value_or(entry.first_sequence);
    return entry.first_sequence <= sequence && sequence <= entry.last_sequence;
}

}  // namespace durability::fleet
