// Which messages of a user's bag make up its state.
#include "durabilityctl/formats/moment.hpp"
#include "foreign_mcap.hpp"
#include "state/file/bag_metadata.hpp"
#include "state/file/open_recording.hpp"
#include "test_content.hpp"

#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

namespace durability::ctl::bag_test {
namespace {

using namespace state;
using Catch::Contains;
using test::ForeignMcap;
using test::offering;
using test::string_message;
using Payloads = std::vector<Buffer>;

constexpr std::uint64_t one_second = 1'000'000'000;
constexpr const char* string_type = "std_msgs/msg/String";

Result<std::unique_ptr<Recording>> opened(const std::string& path,
                                          const std::string& at = "",
                                          RecordingOptions options = {}) {
    options.time_text = [](WallTime time) {
        return std::to_string(time.time_since_epoch().count());
    };
    options.moment = [&at](WallTime start) -> std::optional<WallTime> {
        const auto moment = parse_moment(at, start.time_since_epoch().count());
        return moment ? std::optional(WallTime{Duration{*moment}}) : std::nullopt;
    };
    return open_recording(path, options);
}

// By DDS name: why a topic is not taken by default.
std::map<std::string, std::string> verdicts(Recording& recording) {
    std::map<std::string, std::string> all;
    const std::vector<TopicSummary> topics = recording.topics().value();
    for (const TopicSummary& topic : topics)
        all[topic.topic] = topic.obstacle.empty() ? topic.reservation : topic.obstacle;
    return all;
}

test::Content first_topic(const std::string& path, const std::string& at = "") {
    const auto recording = opened(path, at);
    if (!recording) FAIL(recording.error().text());
    return test::Content(
        *(*recording)->content((*recording)->topics().value().at(0).topic, 0).value());
}

TEST_CASE("QoS profiles are read in numbers and in words") {
    CHECK(
        parse_offered_qos("- {history: 3, depth: 0, durability: 1, lifespan: {sec: 0, nsec: 0}}") ==
        OfferedQos{1, 0, 1, false});
    CHECK(parse_offered_qos("- history: keep_last\n  depth: 5\n  durability: transient_local\n"
                            "  lifespan: {sec: 9223372036, nsec: 854775807}\n"
                            "- {depth: 50, durability: volatile}") == OfferedQos{1, 1, 5, false});
    CHECK(parse_offered_qos("- {history: 2, durability: 1, lifespan: {sec: 0, nsec: 5}}") ==
          OfferedQos{1, 0, most_bag_messages, true});
    for (const char* unreadable : {"", "[", "durability: 1", "- {durability: 1, depth: many}"})
        CHECK_FALSE(parse_offered_qos(unreadable).is_known());
}

TEST_CASE("a moment is a time of the recording") {
    constexpr std::int64_t start = 1'714'557'600'000'000'000;  // 2024-05-01 10:00 UTC
    CHECK(parse_moment("90s", start) == start + 90'000'000'000);
    CHECK(parse_moment("+1.5s", start) == start + 1'500'000'000);
    CHECK(parse_moment("10:42Z", start) == start + 2'520'000'000'000);
    CHECK(parse_moment("2024-05-01T10:00:07.25Z", start) == start + 7'250'000'000);
    CHECK(parse_moment("@1714557600.000000001", start) == start + 1);
    for (const char* wrong : {"", "90", "10.42", "10:42.5", "@1.", "@1.5x", "-5s"})
        CHECK_FALSE(parse_moment(wrong, start).has_value());
}

TEST_CASE("of an indexed bag, only the chunks of wanted topics are read") {
    ForeignMcap bag;
    const std::uint16_t scan = bag.channel("/scan", string_type, offering("2"));
    std::uint16_t map = 0;
    std::size_t in_left_out_chunk = 0;
    for (std::uint64_t second = 10; second < 20; ++second) {
        if (second == 11) map = bag.channel("/map", string_type, offering("1"));
        if (second == 13 || second == 16)
            bag.message(map, second * one_second, string_message(std::to_string(second)));
        bag.message(scan, second * one_second, string_message(std::string(1'000, 's')));
        if (second == 15) in_left_out_chunk = bag.size() + 500;
        bag.chunk("");
    }
    Buffer file = bag.finish_indexed();
    const test::ScratchFolder folder;
    const auto open = [&](const std::string& at, const std::string& wanted) {
        return opened(folder.write("a.mcap", test::text_of(file)),
                      at,
                      {.is_wanted = [=](const std::string& topic) { return topic == wanted; }});
    };
    const auto map_at = [&](const std::string& at) {
        const auto recording = open(at, "rt/map").value();
        return std::pair(recording->moment().time_since_epoch().count() / std::int64_t{one_second},
                         test::Content(*recording->content("rt/map", 0).value()).payloads());
    };
    file.at(in_left_out_chunk) ^= 1U;
    CHECK(map_at("") == std::pair(std::int64_t{19}, Payloads{string_message("16")}));
    CHECK(map_at("+5s") == std::pair(std::int64_t{15}, Payloads{string_message("13")}));
    CHECK_FALSE(open("", "rt/scan"));
    CHECK_FALSE(open("", "rt/unknown"));
    // A damaged index could hide the newest map.
    file.at(in_left_out_chunk) ^= 1U;
    file.at(file.size() - 100) ^= 1U;
    CHECK_FALSE(open("", "rt/map"));
}

TEST_CASE("only latched application topics of a bag are taken by default") {
    ForeignMcap bag;
    const auto add = [&](const std::string& topic,
                         const exchange::StringMap& metadata,
                         const std::string& encoding = "cdr") {
        bag.message(bag.channel(topic, string_type, metadata, encoding), 1, string_message("x"));
    };
    add("/map", offering("1"));
    add("relative", offering("transient_local"));
    add("/scan", offering("2"));
    add("/mixed", offering("1"));
    add("/mixed", offering("2"));
    add("/unknown", {});
    add("/rosout", offering("1"));
    add("/goal", {{"offered_qos_profiles", "- {durability: 1, lifespan: {sec: 10}}"}});
    add("/json", offering("1"), "json");
    add("/secret", {{"durabilityd_secured", "true"}});
    bag.channel("/silent", string_type, offering("1"));
    const test::ScratchFolder folder;
    auto found = verdicts(*opened(folder.write("a.mcap", test::text_of(bag.finish()))).value());
    CHECK_THAT(found["rt/secret"], Contains("DDS Security"));
    found.erase("rt/secret");
    CHECK(found ==
          std::map<std::string, std::string>{{"rt/map", ""},
                                             {"rt/relative", ""},
                                             {"rt/scan", "it is not latched"},
                                             {"rt/mixed", "not all its publishers were latched"},
                                             {"rt/unknown", "its QoS was not recorded"},
                                             {"rt/rosout", "it is internal to ROS 2"},
                                             {"rt/goal", "its messages have a lifespan"},
                                             {"rt/json", "its encoding is 'json', not cdr"}});
}

TEST_CASE("a split bag gives the last messages by log time, with the QoS of its metadata") {
    const test::ScratchFolder folder;
    const std::vector<std::vector<std::uint64_t>> seconds{{10, 11, 15}, {14, 12}};
    for (std::size_t i = 0; i < seconds.size(); ++i) {
        ForeignMcap part;
        const std::uint16_t channel = part.channel("/map", string_type);
        for (const std::uint64_t time : seconds[i])
            part.message(channel, time * one_second, string_message(std::to_string(time)));
        if (i == 0) part.chunk("lz4");
        folder.write(fmt::format("bag/bag_{}.mcap", i), test::text_of(part.finish()));
    }
    const std::string bag = folder.path("bag");
    CHECK(first_topic(bag).payloads() == Payloads{string_message("15")});

    const std::string hash = "RIHS01_" + std::string(64, 'a');
    const std::string metadata =
        folder.write("bag/metadata.yaml",
                     "\xef\xbb\xbfrosbag2_bagfile_information:\r\n"
                     "  relative_file_paths: [old_name/bag_0.mcap, ../bag_1.mcap]\r\n"
                     "  topics_with_message_count:\r\n"
                     "    - topic_metadata:\r\n"
                     "        name: /map\r\n"
                     "        offered_qos_profiles: [{durability: transient_local, depth: 2}]\r\n"
                     "        type_description_hash: " +
                         hash);
    const test::Content content = first_topic(bag);
    CHECK(content.payloads() == Payloads{string_message("14"), string_message("15")});
    CHECK(content.samples[1].meta.source_timestamp == Timestamp{15, 0});
    CHECK(content.description.groups.at(0).key.type == "std_msgs::msg::dds_::String_");
    CHECK(test::text_of(content.description.groups[0].qos.user_data) == "typehash=" + hash + ";");
    CHECK(first_topic(metadata, "2s").payloads() ==
          Payloads{string_message("11"), string_message("12")});
    CHECK(first_topic(bag + "/bag_0.mcap").payloads() ==
          Payloads{string_message("11"), string_message("15")});
    CHECK_THAT(opened(bag, "@9").error().text(), Contains("nothing was recorded by"));

    std::filesystem::remove(bag + "/bag_1.mcap");
    CHECK_THAT(opened(bag).error().text(), Contains("bag_1.mcap"));
}

TEST_CASE("of tf_static each message that is the last for some frame has a writer") {
    const Payloads messages{test::transforms({"laser", "imu"}, 1),
                            test::transforms({"camera"}, 2),
                            test::transforms({"laser"}, 3),
                            test::transforms({"/camera"}, 4)};
    ForeignMcap bag;
    const std::uint16_t channel = bag.channel("/r1/tf_static", "tf2_msgs/msg/TFMessage");
    for (std::size_t i = 0; i < messages.size(); ++i)
        bag.message(channel, i, messages[i]);
    const test::ScratchFolder folder;
    const test::Content content = first_topic(folder.write("a.mcap", test::text_of(bag.finish())));
    CHECK(content.payloads() == Payloads{messages[0], messages[2], messages[3]});
    CHECK(content.description.writers.size() == 3);
    CHECK(content.samples.at(2).writer == 2);
}

TEST_CASE("metadata that cannot be used is refused with the reason") {
    const auto error_of = [](const std::string& more) {
        return parse_bag_metadata("rosbag2_bagfile_information:\n  relative_file_paths: [a]\n" +
                                  more)
            .error()
            .text();
    };
    const std::string no_topics = "  topics_with_message_count: []\n";
    CHECK_THAT(error_of(no_topics + "  storage_identifier: rosbag_v2"), Contains("rosbag_v2"));
    CHECK_THAT(error_of(""), Contains("lacks the list"));
    CHECK_THAT(error_of("  topics_with_message_count: [3]"),
               Contains("(line 3): a topic has no name"));
    CHECK_THAT(error_of("  a: b: c"), Contains("damaged at offset"));

    std::string repeats = "  big: &a {topic_metadata: {name: " + std::string(100'000, 'n') +
                          "}}\n  topics_with_message_count: [*a";
    for (int i = 0; i < 400; ++i)
        repeats += ",*a";
    CHECK_THAT(error_of(repeats + "]"), Contains("aliases repeat too much"));
}

}  // namespace
}  // namespace durability::ctl::bag_test
