#include "state/file/bag_scan.hpp"

#include "state/file/zstd_data.hpp"

#include "base/text.hpp"
#include "model/ros_names.hpp"
#include "wire/tf_message.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace durability::state {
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

std::string obstacle_of(const BagChannel& channel, const std::string& type) {
    if (channel.is_secured) {
        return "it was recorded under DDS Security, and its protection is lost in this copy; use "
               "the exported file itself";
    }
    if (channel.encoding != "cdr")
        return fmt::format("its encoding is '{}', not cdr", printable(channel.encoding));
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

BagScan::Candidates& BagScan::candidates_of(const BagChannel& channel) {
    const auto listed = metadata_.topics.find(channel.topic);
    const bool is_listed = listed != metadata_.topics.end();
    std::string type = channel.type;
    if (type.empty() && is_listed) type = listed->second.type;

    BagStream named;
    name_stream(named, channel.topic, type);
    Candidates& candidates =
        candidates_
            .try_emplace({named.topic, named.type}, Candidates{channel.topic, named, 0, {}, {}, {}})
            .first->second;
    BagStream& stream = candidates.stream;
    stream.qos.add(parse_offered_qos(channel.offered_qos));
    if (stream.type_hash.empty()) stream.type_hash = channel.type_hash;
    if (stream.definition.text.empty()) stream.definition = channel.definition;
    if (stream.obstacle.empty()) stream.obstacle = obstacle_of(channel, type);
    candidates.depth = stream.qos.is_known() ? stream.qos.depth : provisional_depth;
    if (is_listed) candidates.depth = std::max(candidates.depth, listed->second.qos.depth);
    return candidates;
}

Status BagScan::add_file(const std::shared_ptr<BagFile>& file) {
    if (options_.is_wanted) {
        const auto is_wanted = [&](const std::string& name) {
            return std::ranges::any_of(possible_topics(name), options_.is_wanted);
        };
        for (const std::uint64_t time : file->narrow(is_wanted))
            note_time(time);
    }
    std::map<const BagChannel*, Candidates*> by_channel;
    while (true) {
        const auto entry = file->next();
        if (!entry) return tl::unexpected(entry.error());
        // A copy of metadata.yaml inside a file only fills gaps.
        for (const std::string& text : file->take_metadata()) {
            if (auto embedded = parse_bag_metadata(text)) metadata_.topics.merge(embedded->topics);
        }
        if (*entry == nullptr) break;
        Candidates*& candidates = by_channel[(*entry)->channel];
        if (candidates == nullptr) candidates = &candidates_of(*(*entry)->channel);
        if (auto added = add_message(file, *candidates, **entry); !added) return added;
    }
    for (std::string& topic : file->declared_topics())
        declared_.insert(std::move(topic));
    file->rest();
    return {};
}

void BagScan::end_at_cut(const std::string& file, std::uint64_t offset) {
    cut_ = {file, offset, until_ ? std::optional(wall_time_of(last_time_)) : std::nullopt};
}

void BagScan::note_time(std::uint64_t log_time) {
    first_time_ = std::min(first_time_, log_time);
    last_time_ = std::max(last_time_, log_time);
}

Status BagScan::add_message(const std::shared_ptr<BagFile>& file,
                            Candidates& candidates,
                            const BagEntry& entry) {
    const std::uint64_t time = entry.log_time;
    if (!until_) {
        const auto moment = options_.moment ? options_.moment(wall_time_of(time)) : std::nullopt;
        until_ = moment ? static_cast<std::uint64_t>(moment->time_since_epoch().count())
                        : std::numeric_limits<std::uint64_t>::max();
    }
    note_time(time);
    if (time > *until_) return {};

    ++candidates.stream.recorded;
    const Order order{time, ++message_count_};
    noted_ -= candidates.messages.size() + candidates.last_of_frame.size();
    BagMessage message{
        file, entry.place, entry.publish_time != 0 ? entry.publish_time : time, entry.size};
    if (candidates.stream.is_static_transforms) {
        Buffer unpacked;
        auto payload = entry.size <= largest_transforms ? file->payload() : Result<ByteView>();
        if (payload) payload = unpack_message(*payload, largest_transforms, unpacked);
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

std::vector<TopicSummary> BagScan::empty_topics() const {
    std::set<std::string> silent = declared_;
    for (const auto& [name, topic] : metadata_.topics)
        silent.insert(name);
    std::map<std::string, std::string> reasons;  // by DDS name
    for (const auto& [names, candidates] : candidates_) {
        silent.erase(candidates.name);
        reasons[names.first] = "its first message comes after that moment";
    }
    for (const std::string& name : silent)
        reasons.try_emplace(name.starts_with('/') ? dds_topic_of_ros(name) : name,
                            "it has no message in the files that were read");
    for (const auto& [names, candidates] : candidates_) {
        if (!candidates.messages.empty()) reasons.erase(names.first);
    }
    std::vector<TopicSummary> topics;
    topics.reserve(reasons.size());
    for (const auto& [topic, reason] : reasons)
        topics.push_back({.topic = topic, .obstacle = reason});
    return topics;
}

Result<BagState> BagScan::finish() {
    BagState state;
    state.cut = cut_;
    state.largest_message = options_.largest_message;
    state.empty_topics = empty_topics();
    if (!until_) return state;
    if (auto checked = options_.check_not_before(wall_time_of(*until_), wall_time_of(first_time_));
        !checked)
        return tl::unexpected(checked.error());
    state.moment = wall_time_of(std::min(*until_, last_time_));
    for (auto& [names, candidates] : candidates_) {
        if (!candidates.messages.empty()) state.streams.push_back(stream_of(candidates));
    }
    return state;
}

}  // namespace durability::state
