#include "exchange/state_file.hpp"

#include "exchange/crc32.hpp"
#include "exchange/state_format.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace durability::exchange {
namespace {

constexpr std::size_t record_crc_size = 4;
constexpr std::string_view misplaced = "a state record is misplaced";

// Skips the metadata and private records that other programs may have added.
Result<std::optional<Record>> next_of_state(McapReader& reader) {
    while (true) {
        auto record = reader.next();
        if (!record) return record;
        const std::optional<Record>& found = *record;
        if (!found || found->opcode == Opcode::message || found->opcode == state_opcode)
            return record;
    }
}

// The kind and the body of `record`, which must be a private record.
Result<ByteView> state_content(McapReader& reader, const Record& record) {
    const std::uint64_t offset = record.place.offset;
    if (record.opcode != state_opcode) return damaged(offset, "a message belongs to no sample");
    auto content = reader.content();
    if (!content) return content;
    if (content->size() <= record_crc_size) return damaged(offset, "a state record is too short");
    const ByteView covered = content->first(content->size() - record_crc_size);
    if (crc32(covered) != ByteReader(content->last(record_crc_size)).u32())
        return damaged(offset, "a state record fails its CRC");
    return covered;
}

// The body of `record`, which must be a private record of that kind.
Result<ByteView> state_body(McapReader& reader, const Record& record, StateRecord kind) {
    auto content = state_content(reader, record);
    if (!content) return content;
    if (StateRecord{content->front()} != kind) return damaged(record.place.offset, misplaced);
    return content->subspan(1);
}

bool begins_with_tag(ByteView body) {
    return body.size() >= state_tag.size() &&
           std::ranges::equal(body.first(state_tag.size()), bytes_of(state_tag));
}

// The samples of one topic. The reader stands behind the topic's description.
class FileContent final : public ContentSource {
  public:
    // With `checks_end`, the record after the last sample is read too.
    FileContent(McapReader& reader, const TopicDescription& topic, bool checks_end)
        : reader_(reader), topic_(topic), left_(topic.revision.samples), checks_end_(checks_end) {}

    [[nodiscard]] const TopicDescription& description() const override { return topic_; }

    [[nodiscard]] Result<const ContentSample*> next() override {
        if (left_ == 0) {
            if (!entries_.empty()) return damaged(offset_, "a topic has too many samples");
            if (auto ended = read_end(); !ended) return tl::unexpected(ended.error());
            return nullptr;
        }
        --left_;
        Status done = entries_.empty() ? read_entries() : Status{};
        if (done) done = take_entry();
        if (!done) return tl::unexpected(done.error());
        return &sample_;
    }

  private:
    Result<Record> next_record() {
        const auto record = next_of_state(reader_);
        if (!record) return tl::unexpected(record.error());
        const std::optional<Record>& found = *record;
        if (!found) return damaged(reader_.position(), "samples of a topic are missing");
        return *found;
    }

    // Reading past the last sample also checks the CRC of its chunk.
    Status read_end() {
        if (!std::exchange(checks_end_, false)) return {};
        const auto record = next_of_state(reader_);
        if (!record) return tl::unexpected(record.error());
        const std::optional<Record>& found = *record;
        if (!found) return {};
        const auto body = state_body(reader_, *found, StateRecord::topic);
        return body ? Status{} : tl::unexpected(body.error());
    }

    Status read_entries() {
        const auto record = next_record();
        if (!record) return tl::unexpected(record.error());
        const auto body = state_body(reader_, *record, StateRecord::samples);
        if (!body) return tl::unexpected(body.error());
        offset_ = record->place.offset;
        entries_ = *body;
        is_borrowed_ = true;
        return {};
    }

    Status take_entry() {
        ByteReader in(entries_);
        const PayloadPlace place{in.u8()};
        const auto header = decode_sample_header(entries_.subspan(in.position()));
        if (!header || header->sample.writer >= topic_.writers.size())
            return damaged(offset_, "a sample is malformed");
        in.skip(header->size);
        sample_ = header->sample;
        sample_.meta.id.writer = topic_.writers[sample_.writer].guid;
        if (place == PayloadPlace::in_record) sample_.payload = in.take(header->payload_size);
        if (!in.ok() || place > PayloadPlace::in_record)
            return damaged(offset_, "a sample is malformed");
        entries_ = in.rest();
        return place == PayloadPlace::in_message ? read_payload(header->payload_size) : Status{};
    }

    Status read_payload(std::uint32_t size) {
        if (std::exchange(is_borrowed_, false)) {
            kept_.assign(entries_.begin(), entries_.end());
            entries_ = kept_;
        }
        const auto record = next_record();
        if (!record) return tl::unexpected(record.error());
        if (record->opcode != Opcode::message || record->size != size)
            return damaged(record->place.offset, "the message of a sample is missing");
        const auto payload = reader_.content();
        if (!payload) return tl::unexpected(payload.error());
        sample_.payload = *payload;
        return {};
    }

    McapReader& reader_;
    const TopicDescription& topic_;
    std::uint64_t left_;
    bool checks_end_;
    std::uint64_t offset_{0};  // of the current record of samples
    ByteView entries_;         // its unread part: in the reader's buffer, or in `kept_`
    bool is_borrowed_{false};
    Buffer kept_;
    ContentSample sample_;
};

}  // namespace

Status read_through(ContentSource& content) {
    while (true) {
        const auto sample = content.next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) return {};
    }
}

Result<bool> is_state_file(Source& source) {
    McapReader reader(source);
    const auto record = reader.next();
    if (!record) return tl::unexpected(record.error());
    const std::optional<Record>& first = *record;
    constexpr std::size_t largest_start = 4'096;
    if (!first || first->opcode != state_opcode || first->size > largest_start) return false;
    const auto content = reader.content();
    if (!content) return tl::unexpected(content.error());
    return !content->empty() && begins_with_tag(content->subspan(1));
}

Result<std::unique_ptr<StateFile>> StateFile::open(Source& source, ReadLimits limits) {
    std::unique_ptr<StateFile> file(new StateFile(source, limits));
    Status read = file->read_start();
    if (read) read = file->read_topics();
    if (!read) return tl::unexpected(read.error());
    return file;
}

Result<std::unique_ptr<StateFile>> StateFile::open_quickly(Source& source, ReadLimits limits) {
    std::unique_ptr<StateFile> file(new StateFile(source, limits));
    file->is_content_checked_ = false;
    file->reader_.skip_chunks();
    // The channels come from the summary, because a topic is read without those before it.
    if (file->read_start() && file->read_topics() && !file->reader_.channels().empty()) return file;
    // Only the full check names the damaged chunk.
    return open(source, limits);
}

Status StateFile::read_start() {
    constexpr std::string_view foreign = "this MCAP file is no state file of durabilityd";
    const auto record = reader_.next();
    if (!record) return tl::unexpected(record.error());
    const Record first = record->value_or(Record{});
    if (first.opcode != state_opcode) return damaged(first.place.offset, foreign);
    const auto body = state_body(reader_, first, StateRecord::start);
    if (!body) return tl::unexpected(body.error());
    if (!begins_with_tag(*body)) return damaged(first.place.offset, foreign);
    ByteReader fields(body->subspan(state_tag.size()));
    const std::uint32_t version = fields.u32();
    if (version > state_version) {
        return fail(Errc::version,
                    fmt::format("the state file has version {}, and this release reads up to {}",
                                version,
                                state_version));
    }
    moment_ = WallTime{Duration{fields.i64()}};
    if (!fields.ok()) return damaged(first.place.offset, "a state record is too short");
    return {};
}

Status StateFile::read_topics() {
    std::set<std::string> names;
    while (true) {
        const auto next = next_of_state(reader_);
        if (!next) return tl::unexpected(next.error());
        const std::optional<Record>& record = *next;
        if (!record) return {};
        const auto content = state_content(reader_, *record);
        if (!content) return tl::unexpected(content.error());
        const StateRecord kind{content->front()};
        if (kind == StateRecord::samples && !is_content_checked_ && !topics_.empty()) continue;
        if (kind != StateRecord::topic) return damaged(record->place.offset, misplaced);
        auto topic = decode_description(content->subspan(1));
        if (!topic) return damaged(record->place.offset, "a topic's description is malformed");
        if (!names.insert(topic->topic).second)
            return damaged(record->place.offset, "a topic occurs twice");
        samples_offsets_.push_back(reader_.position());
        topics_.push_back(std::move(*topic));
        if (!is_content_checked_) continue;
        FileContent samples(reader_, topics_.back(), /*checks_end=*/false);
        if (auto read = read_through(samples); !read) return read;
    }
}

std::unique_ptr<ContentSource> StateFile::content(std::size_t index) {
    reader_.rewind(samples_offsets_.at(index));
    return std::make_unique<FileContent>(reader_, topics_[index], !is_content_checked_);
}

}  // namespace durability::exchange
