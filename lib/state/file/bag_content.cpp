#include "state/file/bag_content.hpp"

#include "state/file/zstd_data.hpp"

#include "base/text.hpp"
#include "exchange/ros_channel.hpp"
#include "model/ros_names.hpp"
#include "model/sample_decoder.hpp"
#include "store/api/store_options.hpp"
#include "wire/cdr.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <span>

namespace durability::state {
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

std::string omission_of(std::span<const BagStream> streams) {
    std::uint64_t recorded = 0;
    std::uint64_t taken = 0;
    for (const BagStream& stream : streams) {
        recorded += stream.recorded;
        taken += stream.messages.size();
    }
    if (taken == recorded) return {};
    return fmt::format("{} of {} messages {} left out: {}",
                       recorded - taken,
                       recorded,
                       recorded - taken == 1 ? "is" : "are",
                       streams.front().is_static_transforms
                           ? "the state is the last message for each frame"
                           : fmt::format("the state is the last {} of all its publishers together",
                                         taken == 1 ? "message" : counted(taken, "message")));
}

Timestamp source_time_of(std::uint64_t time) {
    constexpr std::uint64_t latest = std::numeric_limits<std::int32_t>::max() * 1'000'000'000ULL;
    if (time > latest) return invalid_timestamp;
    return to_timestamp(WallTime{Duration{static_cast<std::int64_t>(time)}});
}

GroupMeta group_of(const BagStream& stream, std::int16_t representation) {
    GroupMeta group = latched_group(stream.topic, stream.type, stream.qos.depth, representation);
    group.qos.user_data = exchange::user_data_with_type_hash(stream.type_hash);
    group.definition = stream.definition;
    return group;
}

class BagContent final : public ContentSource {
  public:
    explicit BagContent(std::uint64_t largest)
        : largest_(std::min(largest, store::largest_sample)) {}
    ~BagContent() override {
        if (file_ != nullptr) file_->rest();
    }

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
            if (is_new) description_.groups.push_back(group_of(stream, *representation));
            if (is_new || stream.is_static_transforms)
                writers[*representation] = add_writer(group->second);
            entries_.push_back({&message, writers[*representation]});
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
        sample_.meta.source_timestamp = source_time_of(message->time);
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
        if (message.size > largest_) return sample_too_large(message.size, largest_);
        if (file_ != nullptr && file_ != message.file.get()) file_->rest();
        file_ = message.file.get();
        const auto stored = file_->payload_at(message.place);
        auto payload = stored ? unpack_message(*stored, largest_, unpacked_) : stored;
        if (stored && !payload && payload.error().code == Errc::resource_limit)
            payload.error().detail += ", which is limits.sample_size";
        return payload;
    }

    // Also counts the size of the message.
    Result<std::int16_t> representation_in(const BagMessage& message) {
        const auto payload = payload_of(message);
        if (!payload) return tl::unexpected(payload.error());
        description_.payload_bytes += payload->size();
        const auto header = wire::decode_encapsulation(*payload);
        const auto representation = header ? wire::representation_of(header->kind) : std::nullopt;
        if (representation) return *representation;
        return exchange::damaged(message.place.offset, "a message has no CDR header");
    }

    std::uint64_t largest_;
    TopicDescription description_;
    std::vector<Entry> entries_;
    std::size_t next_{0};
    BagFile* file_{nullptr};  // that was read last
    Buffer unpacked_;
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

    Result<std::vector<TopicSummary>> topics() override {
        std::vector<TopicSummary> topics;
        for (const auto streams : topics_) {
            TopicSummary& topic = topics.emplace_back(TopicSummary{streams.front().topic});
            for (const BagStream& stream : streams) {
                topic.is_ros = topic.is_ros && exchange::is_ros_topic(stream.topic, stream.type);
                if (topic.reservation.empty()) topic.reservation = reservation_of(stream);
                if (topic.obstacle.empty()) topic.obstacle = stream.obstacle;
                topic.types.push_back(stream.type);
            }
            topic.omission = omission_of(streams);
        }
        return topics;
    }

    [[nodiscard]] WallTime moment() const override { return state_.moment; }
    [[nodiscard]] std::optional<RecordingCut> cut() const override { return state_.cut; }
    [[nodiscard]] std::vector<TopicSummary> empty_topics() const override {
        return state_.empty_topics;
    }

  private:
    Result<std::unique_ptr<ContentSource>> find(const std::string& topic) override {
        const auto streams =
            std::ranges::find_if(topics_, [&](auto one) { return one.front().topic == topic; });
        if (streams == topics_.end()) return nullptr;
        auto content = std::make_unique<BagContent>(state_.largest_message);
        for (const BagStream& stream : *streams) {
            if (!stream.obstacle.empty()) return fail(Errc::unsupported, stream.obstacle);
            if (auto added = content->add(stream); !added) return tl::unexpected(added.error());
        }
        return content;
    }

    BagState state_;
    std::vector<std::span<const BagStream>> topics_;  // the streams of each topic
};

}  // namespace

std::unique_ptr<Recording> recording_of(BagState state) {
    return std::make_unique<BagRecording>(std::move(state));
}

}  // namespace durability::state
