#include "durabilityctl/bag/bag_content.hpp"

#include "exchange/ros_channel.hpp"
#include "model/ros_names.hpp"
#include "wire/cdr.hpp"

#include <algorithm>
#include <limits>
#include <span>

namespace durability::ctl {
namespace {

std::string reservation_of(const BagStream& stream) {
    if (internal_topic(stream.topic) != InternalTopic::none ||
        stream.topic.ends_with("/_service_event"))
        return "it is internal to ROS 2";
    const OfferedQos& qos = stream.qos;
    if (!qos.is_known()) return stream.is_static_transforms ? "" : "its QoS was not recorded";
    if (qos.latched == 0) return "it is not latched";
    if (qos.unlatched > 0) return "not all its publishers were latched";
    return qos.has_lifespan ? "its messages have a lifespan" : "";
}

Timestamp source_time_of(const exchange::MessageHeader& header) {
    constexpr std::uint64_t latest = std::numeric_limits<std::int32_t>::max() * 1'000'000'000ULL;
    const std::uint64_t time = header.publish_time != 0 ? header.publish_time : header.log_time;
    if (time > latest) return invalid_timestamp;
    return to_timestamp(WallTime{Duration{static_cast<std::int64_t>(time)}});
}

GroupMeta latched_group(const BagStream& stream, std::int16_t representation) {
    GroupMeta group;
    group.key.topic = stream.topic;
    group.key.type = stream.type;
    group.key.representation = representation;
    group.qos.durability = DurabilityKind::transient_local;
    group.qos.reliability = ReliabilityKind::reliable;
    group.qos.history.depth = static_cast<std::int32_t>(stream.qos.depth);
    // The daemon takes a latched publisher's depth from here, as rmw_cyclonedds announces it.
    if (stream.qos.depth > 1) group.qos.durability_service.emplace().history = group.qos.history;
    if (representation != representation_xcdr1) group.qos.representations = {representation};
    group.qos.user_data = exchange::user_data_with_type_hash(stream.type_hash);
    group.contract.scope = ContractScope::node;
    return group;
}

class BagContent final : public ContentSource {
  public:
    // Reads each message, because its encapsulation decides its group.
    Status add(const BagStream& stream) {
        description_.topic = stream.topic;
        std::map<std::int16_t, std::uint32_t> groups;  // by representation
        std::map<std::int16_t, std::uint32_t> writers;
        for (const BagMessage& message : stream.messages) {
            const auto representation = representation_in(message);
            if (!representation) return tl::unexpected(representation.error());
            const auto [group, is_new] =
                groups.emplace(*representation, description_.groups.size());
            if (is_new) description_.groups.push_back(latched_group(stream, *representation));
            if (is_new || stream.is_static_transforms)
                writers[*representation] = add_writer(group->second);
            entries_.push_back({&message, writers[*representation]});
            description_.payload_bytes += message.size;
        }
        description_.revision.samples = entries_.size();
        return {};
    }

    [[nodiscard]] const TopicDescription& description() const override { return description_; }

    [[nodiscard]] Result<const ContentSample*> next() override {
        if (next_ == entries_.size()) return nullptr;
        const auto [message, writer] = entries_[next_++];
        const auto payload = payload_of(*message);
        if (!payload) return tl::unexpected(payload.error());
        sample_.writer = writer;
        sample_.meta.source_timestamp = source_time_of(message->header);
        sample_.payload = *payload;
        return &sample_;
    }

  private:
    struct Entry {
        const BagMessage* message{nullptr};
        std::uint32_t writer{0};
    };

    std::uint32_t add_writer(std::uint32_t group) {
        ContentWriter& writer = description_.writers.emplace_back();
        writer.group = group;
        writer.qos.emplace().history = description_.groups[group].qos.history;
        return static_cast<std::uint32_t>(description_.writers.size() - 1);
    }

    Result<ByteView> payload_of(const BagMessage& message) {
        if (message.file.get() != file_) {
            file_ = message.file.get();
            reader_ = std::make_unique<exchange::McapReader>(*file_);
        }
        return reader_->content_at(message.place);
    }

    Result<std::int16_t> representation_in(const BagMessage& message) {
        const auto payload = payload_of(message);
        if (!payload) return tl::unexpected(payload.error());
        const auto header = wire::decode_encapsulation(*payload);
        const auto representation = header ? wire::representation_of(header->kind) : std::nullopt;
        if (representation) return *representation;
        return exchange::damaged(message.place.offset, "a message has no CDR header");
    }

    TopicDescription description_;
    std::vector<Entry> entries_;
    std::size_t next_{0};
    exchange::Source* file_{nullptr};  // which `reader_` reads
    std::unique_ptr<exchange::McapReader> reader_;
    ContentSample sample_;
};

class BagRecording final : public Recording {
  public:
    explicit BagRecording(BagState state) : state_(std::move(state)) {
        for (std::span<const BagStream> rest = state_.streams; !rest.empty();) {
            const auto other = std::ranges::find_if(
                rest, [&](const BagStream& stream) { return stream.topic != rest.front().topic; });
            topics_.emplace_back(rest.begin(), other);
            rest = {other, rest.end()};
        }
    }

    [[nodiscard]] std::vector<RecordedTopic> topics() const override {
        std::vector<RecordedTopic> topics;
        for (const auto streams : topics_) {
            RecordedTopic& topic = topics.emplace_back(RecordedTopic{streams.front().topic});
            for (const BagStream& stream : streams) {
                if (topic.reservation.empty()) topic.reservation = reservation_of(stream);
                if (topic.obstacle.empty()) topic.obstacle = stream.obstacle;
            }
        }
        return topics;
    }

    [[nodiscard]] bool is_content_checked() const override { return true; }
    [[nodiscard]] WallTime moment() const override { return state_.moment; }

    [[nodiscard]] Result<std::unique_ptr<ContentSource>> content(std::size_t index) override {
        auto content = std::make_unique<BagContent>();
        for (const BagStream& stream : topics_.at(index)) {
            if (auto added = content->add(stream); !added) return tl::unexpected(added.error());
        }
        return content;
    }

  private:
    BagState state_;
    std::vector<std::span<const BagStream>> topics_;  // the streams of each topic
};

}  // namespace

std::unique_ptr<Recording> recording_of(BagState state) {
    return std::make_unique<BagRecording>(std::move(state));
}

}  // namespace durability::ctl
