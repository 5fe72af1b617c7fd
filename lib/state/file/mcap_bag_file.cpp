// A bag's file in the storage "mcap".
#include "state/file/bag_file.hpp"
#include "state/file/bag_metadata.hpp"

#include "exchange/state_format.hpp"

#include <map>
#include <utility>

namespace durability::state {
namespace {

std::string value_in(const exchange::StringMap& map, std::string_view key) {
    const auto found = map.find(key);
    return found == map.end() ? std::string() : found->second;
}

class McapBagFile final : public BagFile {
  public:
    explicit McapBagFile(std::shared_ptr<exchange::Source> source) : source_(std::move(source)) {}

    std::vector<std::uint64_t> narrow(
        const std::function<bool(const std::string&)>& is_wanted) override {
        std::vector<std::uint64_t> times;
        for (const exchange::IndexedChunk& chunk : reader().leave_out_chunks(
                 [&](const exchange::Channel& channel) { return is_wanted(channel.topic); }))
            times.insert(times.end(), {chunk.first_time, chunk.last_time});
        return times;
    }
    Result<const BagEntry*> next() override {
        while (true) {
            const auto next = reader().next();
            if (!next) return tl::unexpected(next.error());
            const std::optional<exchange::Record>& record = *next;
            cut_ = reader().cut();
            attachment_count_ = reader().attachment_count();
            if (!record) return nullptr;
            if (record->opcode == exchange::Opcode::message) {
                const exchange::MessageHeader& header = record->message;
                entry_ = {&channel_of(header.channel_id),
                          record->place,
                          header.log_time,
                          header.publish_time,
                          record->size};
                return &entry_;
            }
            if (record->opcode != exchange::Opcode::metadata || record->size > largest_metadata)
                continue;
            if (auto read = read_metadata(); !read) return tl::unexpected(read.error());
        }
    }
    Result<ByteView> payload() override { return reader().content(); }
    Result<ByteView> payload_at(const exchange::Place& place) override {
        return reader().content_at(place);
    }
    std::vector<std::string> take_metadata() override { return std::exchange(metadata_, {}); }
    [[nodiscard]] std::optional<std::uint64_t> cut() const override { return cut_; }
    std::vector<std::string> declared_topics() override {
        std::vector<std::string> topics;
        topics.reserve(reader().channels().size());
        for (const auto& [id, channel] : reader().channels())
            topics.push_back(channel.topic);
        return topics;
    }
    [[nodiscard]] std::uint64_t attachment_count() const override { return attachment_count_; }
    void rest() override {
        reader_.reset();
        channels_.clear();
    }

  private:
    exchange::McapReader& reader() {
        if (!reader_) {
            reader_ = std::make_unique<exchange::McapReader>(*source_);
            reader_->accept_cut();
        }
        return *reader_;
    }

    const BagChannel& channel_of(std::uint16_t id) {
        const auto [known, is_new] = channels_.try_emplace(id);
        BagChannel& channel = known->second;
        if (!is_new) return channel;
        const exchange::Channel& record = reader().channels().at(id);
        channel = {.topic = record.topic,
                   .encoding = record.message_encoding,
                   .offered_qos = value_in(record.metadata, exchange::qos_key),
                   .type_hash = value_in(record.metadata, exchange::type_hash_key),
                   .is_secured = record.metadata.contains(exchange::secured_key)};
        if (record.schema_id == 0) return channel;
        const exchange::Schema& schema = reader().schemas().at(record.schema_id);
        channel.type = schema.name;
        if (!schema.data.empty()) channel.definition = {schema.encoding, schema.data};
        return channel;
    }

    // From Iron on, rosbag2 writes one copy at the start of a file, and one at its end.
    Status read_metadata() {
        constexpr std::size_t most_copies = 2;
        const auto content = reader().content();
        if (!content) return tl::unexpected(content.error());
        ByteReader fields(*content);
        if (read_sized_text(fields) == "rosbag2" && metadata_.size() < most_copies)
            metadata_.push_back(value_in(exchange::take_map(fields), "serialized_metadata"));
        return {};
    }

    std::shared_ptr<exchange::Source> source_;
    std::unique_ptr<exchange::McapReader> reader_;
    std::map<std::uint16_t, BagChannel> channels_;
    std::vector<std::string> metadata_;
    BagEntry entry_;
    std::optional<std::uint64_t> cut_;
    std::uint64_t attachment_count_{0};
};

}  // namespace

std::unique_ptr<BagFile> mcap_bag_file(std::shared_ptr<exchange::Source> source) {
    return std::make_unique<McapBagFile>(std::move(source));
}

}  // namespace durability::state
