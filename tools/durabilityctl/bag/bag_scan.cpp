#include "durabilityctl/bag/bag_scan.hpp"

#include "durabilityctl/bag/recording.hpp"
#include "durabilityctl/formats/moment.hpp"

#include "base/text.hpp"
#include "exchange/state_format.hpp"
#include "model/ros_names.hpp"
#include "wire/tf_message.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace durability::ctl {
namespace {

// How many messages are noted of a topic whose QoS may still come, at the end of the file.
constexpr std::uint64_t provisional_depth = 100;
constexpr std::uint64_t most_noted = 1'000'000;
// A transform has about 100 bytes.
constexpr std::uint64_t largest_transforms = 4U << 20U;

WallTime wall_time_of(std::uint64_t nanoseconds) {
    return WallTime{Duration{static_cast<std::int64_t>(
        std::min<std::uint64_t>(nanoseconds, std::numeric_limits<std::int64_t>::max()))}};
}

std::string value_in(const exchange::StringMap& map, std::string_view key) {
    const auto found = map.find(key);
    return found == map.end() ? std::string() : found->second;
}

// Sets the DDS names. "pkg/Type" is a short form that some recorders write.
void name_stream(BagStream& stream, const std::string& topic, std::string type) {
    if (std::ranges::count(type, '/') == 1) type.insert(type.find('/'), "/msg");
    const bool is_ros_type = std::ranges::count(type, '/') == 2;
    stream.type = dds_type_of_ros(type);
    stream.topic = topic;
    if (topic.starts_with('/') || is_ros_type)
        stream.topic = dds_topic_of_ros(topic.starts_with('/') ? topic : "/" + topic);
    stream.is_static_transforms =
        stream.topic.ends_with("/tf_static") && type == "tf2_msgs/msg/TFMessage";
}

std::string obstacle_of(const exchange::Channel& channel, const std::string& type) {
    if (channel.metadata.contains(exchange::secured_key)) {
        return "it was recorded under DDS Security, and its protection is lost in this copy; use "
               "the exported file itself";
    }
    if (channel.message_encoding != "cdr")
        return fmt::format("its encoding is '{}', not cdr", printable(channel.message_encoding));
    if (channel.topic.empty()) return "it has no name";
    return type.empty() ? "its type was not recorded" : "";
}

}  // namespace

void BagScan::Candidates::keep_newest(Order order, BagMessage message) {
    messages.emplace_hint(messages.end(), order, std::move(message));
    if (messages.size() > depth) messages.erase(messages.begin());
}

void BagScan::Candidates::keep_by_frame(Order order, const BagMessage& message, ByteView payload) {
    std::set<std::string> frames = wire::placed_frames(payload);
    // Of the messages without frames only the last is kept.
    if (frames.empty()) frames.emplace();
    for (const std::string& frame : frames) {
        const auto [last, is_new] = last_of_frame.try_emplace(frame, order);
        if (!is_new && last->second > order) continue;
        if (!is_new && --frame_counts[last->second] == 0) {
            frame_counts.erase(last->second);
            messages.erase(last->second);
        }
        last->second = order;
        ++frame_counts[order];
        messages.try_emplace(order, message);
    }
}

BagScan::Candidates& BagScan::candidates_of(const exchange::McapReader& reader,
                                            std::uint16_t channel_id) {
    const exchange::Channel& channel = reader.channels().at(channel_id);
    const auto listed = metadata_.topics.find(channel.topic);
    const bool is_listed = listed != metadata_.topics.end();
    std::string type = channel.schema_id == 0 ? "" : reader.schemas().at(channel.schema_id).name;
    if (type.empty() && is_listed) type = listed->second.type;

    BagStream named;
    name_stream(named, channel.topic, type);
    Candidates& candidates =
        candidates_
            .try_emplace({named.topic, named.type}, Candidates{channel.topic, named, 0, {}, {}, {}})
            .first->second;
    BagStream& stream = candidates.stream;
    stream.qos.add(parse_offered_qos(value_in(channel.metadata, exchange::qos_key)));
    if (stream.type_hash.empty())
        stream.type_hash = value_in(channel.metadata, exchange::type_hash_key);
    if (stream.obstacle.empty()) stream.obstacle = obstacle_of(channel, type);
    candidates.depth = stream.qos.is_known() ? stream.qos.depth : provisional_depth;
    if (is_listed) candidates.depth = std::max(candidates.depth, listed->second.qos.depth);
    return candidates;
}

Status BagScan::add_file(const std::shared_ptr<exchange::Source>& file) {
    exchange::McapReader reader(*file);
    std::map<std::uint16_t, Candidates*> by_channel;
    while (true) {
        const auto next = reader.next();
        if (!next) return tl::unexpected(next.error());
        const std::optional<exchange::Record>& record = *next;
        if (!record) return {};
        Status done;
        if (record->opcode == exchange::Opcode::message) {
            Candidates*& candidates = by_channel[record->message.channel_id];
            if (candidates == nullptr)
                candidates = &candidates_of(reader, record->message.channel_id);
            done = add_message(
                reader, *candidates, {file, record->place, record->message, record->size});
        } else if (record->opcode == exchange::Opcode::metadata &&
                   record->size <= largest_metadata) {
            done = read_embedded_metadata(reader);
        }
        if (!done) return done;
    }
}

Status BagScan::add_message(exchange::McapReader& reader,
                            Candidates& candidates,
                            BagMessage message) {
    const std::uint64_t time = message.header.log_time;
    if (!until_) {
        const auto moment = parse_moment(at_, wall_time_of(time).time_since_epoch().count());
        until_ = moment ? static_cast<std::uint64_t>(*moment)
                        : std::numeric_limits<std::uint64_t>::max();
    }
    first_time_ = std::min(first_time_, time);
    last_time_ = std::max(last_time_, time);
    if (time > *until_) return {};

    const Order order{time, ++message_count_};
    noted_ -= candidates.messages.size() + candidates.last_of_frame.size();
    if (candidates.stream.is_static_transforms) {
        const auto payload =
            message.size <= largest_transforms ? reader.content() : Result<ByteView>();
        if (!payload) return tl::unexpected(payload.error());
        candidates.keep_by_frame(order, message, *payload);
    } else {
        candidates.keep_newest(order, std::move(message));
    }
    noted_ += candidates.messages.size() + candidates.last_of_frame.size();
    if (noted_ <= most_noted) return {};
    return fail(Errc::resource_limit,
                fmt::format("the state of the bag has more than {} messages", most_noted));
}

// From Iron on, rosbag2 copies metadata.yaml into each file. It only fills gaps here.
Status BagScan::read_embedded_metadata(exchange::McapReader& reader) {
    const auto content = reader.content();
    if (!content) return tl::unexpected(content.error());
    ByteReader fields(*content);
    if (read_sized_text(fields) != "rosbag2") return {};
    auto embedded = parse_bag_metadata(value_in(exchange::take_map(fields), "serialized_metadata"));
    if (embedded) metadata_.topics.merge(embedded->topics);
    return {};
}

BagStream BagScan::stream_of(Candidates& candidates) const {
    BagStream stream = std::move(candidates.stream);
    if (const auto listed = metadata_.topics.find(candidates.name);
        listed != metadata_.topics.end()) {
        // The metadata is written last, and so knows publishers that came later.
        stream.qos.add(listed->second.qos);
        if (stream.type_hash.empty()) stream.type_hash = listed->second.type_hash;
    }
    auto& messages = candidates.messages;
    while (!stream.is_static_transforms && messages.size() > stream.qos.depth)
        messages.erase(messages.begin());
    for (auto& [order, message] : messages)
        stream.messages.push_back(std::move(message));
    return stream;
}

Result<BagState> BagScan::finish() {
    BagState state;
    if (!until_) return state;
    if (auto checked = check_not_before(wall_time_of(*until_), wall_time_of(first_time_)); !checked)
        return tl::unexpected(checked.error());
    state.moment = wall_time_of(std::min(*until_, last_time_));
    for (auto& [names, candidates] : candidates_) {
        if (!candidates.messages.empty()) state.streams.push_back(stream_of(candidates));
    }
    return state;
}

}  // namespace durability::ctl
