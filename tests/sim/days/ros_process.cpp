#include "sim/days/ros_process.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "config/loader.hpp"
#include "support/cover_all.hpp"
#include "wire/cdr.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace durability::test {
namespace {

EndpointChoice ros_endpoint(std::string topic, std::string type, RosQos qos, RosRelease release) {
    EndpointChoice choice{.topic = std::move(topic),
                          .type = std::move(type),
                          .depth = qos.depth,
                          .applies_depth = true};
    if (!qos.is_latched) choice.durability = DurabilityKind::volatile_;
    if (release == RosRelease::iron)
        choice.user_data = "typehash=RIHS01_" + std::string(64, 'a') + ";";
    return choice;
}

EndpointChoice topic_endpoint(const std::string& topic, RosQos qos, RosRelease release) {
    const char* type =
        has_frames(topic) ? "tf2_msgs::msg::dds_::TFMessage_" : "std_msgs::msg::dds_::UInt32_";
    return ros_endpoint(
        "rt" + topic, std::string(qos.type.empty() ? type : qos.type), qos, release);
}

EndpointChoice graph_endpoint(std::int32_t depth, RosRelease release) {
    return ros_endpoint("ros_discovery_info",
                        "rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_",
                        {.depth = depth},
                        release);
}

Buffer ros_payload(std::string_view topic, const RosMessage& message) {
    if (has_frames(topic)) return transform_message(message.frames, message.value);
    Buffer payload;
    ByteWriter out(payload);
    out.bytes(Buffer{0, 1, 0, 0});  // little-endian CDR
    out.u32(message.value);
    return payload;
}

Buffer joined_payload(const std::vector<RosMessage>& parts) {
    std::vector<StampedFrame> frames;
    for (const RosMessage& part : parts) {
        for (const std::string& frame : part.frames)
            frames.emplace_back(frame, part.value);
    }
    return joined_transform_message(frames);
}

// One part for each run of transforms with the same value.
std::vector<RosMessage> read_transforms(ByteReader& in) {
    std::vector<RosMessage> parts;
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        const std::uint32_t value = in.u32();
        if (parts.empty() || parts.back().value != value) parts.push_back({value});
        in.skip(4);           // nanoseconds
        wire::read_text(in);  // parent frame
        parts.back().frames.push_back(wire::read_text(in));
        in.align(8);
        in.skip(7 * sizeof(double));
    }
    return parts;
}

std::string separated_by(char separator, const std::vector<std::string>& items) {
    std::string text;
    for (const std::string& item : items) {
        if (!text.empty()) text += separator;
        text += item;
    }
    return text;
}

}  // namespace

Config load_config_directory(const std::string& directory) {
    config::Sources sources;
    sources.file = directory + "/durabilityd.yaml";
    sources.conf_d = directory + "/conf.d";
    const auto loaded = config::load(sources);
    REQUIRE(loaded.has_value());
    return loaded->config;
}

const Config& covering_config() {
    static const Config covering = [] {
        Config all = packaged_config();
        const auto rule = config::load_text("zzz-cover-all.yaml",
                                            fmt::format("topics: [{}]", rule_that_covers_all));
        all.topics.push_back(rule.value().config.topics.at(0));
        return all;
    }();
    return covering;
}

std::vector<RosMessage> ros_messages(const AppReader& reader, const Delivered& sample) {
    if (sample.words.size() <= wire::encapsulation_size) return {};
    ByteReader in(ByteView(sample.words).subspan(wire::encapsulation_size), std::endian::little);
    std::vector<RosMessage> parts =
        has_frames(reader.data.topic) ? read_transforms(in) : std::vector{RosMessage{in.u32()}};
    if (parts.empty()) parts.emplace_back();
    const Buffer expected =
        parts.size() == 1 ? ros_payload(reader.data.topic, parts.front()) : joined_payload(parts);
    if (expected != sample.words) parts.front().value = malformed_value;
    return parts;
}

std::string describe(const RosMessage& message) {
    if (message.frames.empty()) return std::to_string(message.value);
    return fmt::format("{}({})", message.value, separated_by(',', message.frames));
}

std::string heard_by(const AppReader& reader) {
    std::vector<std::string> messages;
    for (const Delivered& sample : reader.received) {
        for (const RosMessage& message : ros_messages(reader, sample))
            messages.push_back(describe(message));
    }
    return separated_by(' ', messages);
}

RosProcess::RosProcess(World& world, const RosNodeChoice& choice)
    : world_(world),
      release_(choice.release),
      node_{"/", choice.name},
      application_(world.start_application(choice.vendor, choice.placement, choice.launch)),
      graph_writer_(world.create_writer(application_, graph_endpoint(1, release_))),
      graph_reader_(world.create_reader(application_, graph_endpoint(0, release_))) {
    publish_graph({node_});
}

ModelWriter& RosProcess::advertise(const std::string& topic, RosQos qos) {
    ModelWriter& writer = world_.create_writer(application_, topic_endpoint(topic, qos, release_));
    node_.writers.push_back(writer.guid());
    publish_graph({node_});
    return writer;
}

AppReader& RosProcess::subscribe(const std::string& topic, RosQos qos) {
    AppReader& reader = world_.create_reader(application_, topic_endpoint(topic, qos, release_));
    node_.readers.push_back(reader.data.guid);
    publish_graph({node_});
    return reader;
}

void RosProcess::publish(ModelWriter& writer, const RosMessage& message) {
    world_.say(application_, writer, ros_payload(writer.data().topic, message));
}

void RosProcess::exit(std::uint8_t status) {
    publish_graph({});
    application_.retract_endpoints(world_.now());
    world_.end_application(
        application_, Ending::farewell, ProcessEnd{ProcessEnd::Kind::exited, status});
}

void RosProcess::crash(std::uint8_t signal) {
    world_.end_application(
        application_, Ending::killed, ProcessEnd{ProcessEnd::Kind::signaled, signal});
}

void RosProcess::publish_graph(const std::vector<RosNode>& nodes) {
    const std::size_t gid_size = release_ == RosRelease::humble ? 24 : 16;
    world_.say(
        application_, graph_writer_, participant_info(application_.prefix(), nodes, gid_size));
}

}  // namespace durability::test
