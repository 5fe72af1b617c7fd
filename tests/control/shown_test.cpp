// Replies to `show` and to `events`, both ways.
#include "control/protocol.hpp"
#include "model/group_values.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <limits>

namespace shown_test {

using namespace durability;
using namespace durability::control;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

template <class Data>
Reply<Data> read(const std::string& data) {
    const auto line = encode_reply(data);
    CHECK(line.find('\n') == std::string::npos);
    auto reply = decode_reply<Data>(line);
    if (!reply) FAIL(reply.error().text());
    return *std::move(reply);
}

std::string value_of(const std::vector<ShownValue>& values, std::string_view name) {
    const auto found = std::find_if(
        values.begin(), values.end(), [name](const auto& value) { return value.name == name; });
    return found == values.end() ? "?" : found->value;
}

}  // namespace

TEST_CASE("what is shown of a topic is read as it was written") {
    Shown shown;
    for (const std::uint32_t domain : {0U, 7U}) {
        ShownTopic topic{domain, "rt/map", {}};
        for (const TopicState state : {TopicState::ok, TopicState::stored}) {
            ShownGroup& group = topic.groups.emplace_back();
            group.topic.topic = "rt/map";
            group.topic.state = state;
            for (const ValueOrigin origin : {ValueOrigin::rule,
                                             ValueOrigin::announced,
                                             ValueOrigin::writer,
                                             ValueOrigin::daemon_default,
                                             ValueOrigin::built_in,
                                             ValueOrigin::stored}) {
                group.values.push_back({"contract.depth", "5", origin, "/etc/d\xff.yaml:3"});
            }
        }
        shown.topics.push_back(topic);
    }
    const auto reply = read<Shown>(encode_data(shown));
    REQUIRE(reply.data.topics.size() == 2);
    for (std::size_t i = 0; i < 2; ++i) {
        CHECK(reply.data.topics[i].domain == shown.topics[i].domain);
        CHECK(reply.data.topics[i].topic == "rt/map");
        REQUIRE(reply.data.topics[i].groups.size() == 2);
        CHECK(reply.data.topics[i].groups[1].topic.state == TopicState::stored);
        CHECK(reply.data.topics[i].groups[0].values == shown.topics[i].groups[0].values);
    }
}

TEST_CASE("a group's QoS and contract are shown by name, unlimited and infinite in words") {
    GroupMeta meta;
    meta.key.partitions = {"a\nb", ""};
    meta.key.representation = representation_xcdr2;
    meta.key.presentation.coherent_access = true;
    meta.qos.deadline = {0, 429'496'730};
    meta.qos.liveliness.kind = LivelinessKind::manual_by_topic;
    const std::string hash = "typehash=RIHS01_00ff;";
    meta.qos.user_data.assign(hash.begin(), hash.end());
    const auto qos = qos_values(meta);
    CHECK(value_of(qos, "partitions") == "\"a\\nb\", \"\"");
    CHECK(value_of(qos, "representation") == "XCDR2");
    CHECK(value_of(qos, "qos.presentation") == "INSTANCE, coherent");
    CHECK(value_of(qos, "qos.deadline") == "100ms");
    CHECK(value_of(qos, "qos.lifespan") == "infinite");
    CHECK(value_of(qos, "qos.liveliness") == "MANUAL_BY_TOPIC, lease infinite");
    CHECK(value_of(qos, "qos.user_data") == hash);
    CHECK(value_of(qos, "qos.topic_data") == "none");
    Contract contract;
    contract.cleanup_delay = 90s;
    const auto values = contract_values(contract, {});
    CHECK(values.size() == contract_field_count);
    CHECK(value_of(values, "contract.history") == "keep_last");
    CHECK(value_of(values, "contract.max_samples_per_instance") == "unlimited");
    CHECK(value_of(values, "contract.cleanup_delay") == "90s");
    CHECK(value_of(values, "contract.max_age") == "infinite");
}

TEST_CASE("events come with their number, their severity and the run they are of") {
    Event event;
    event.kind = EventKind::SampleRejected;
    event.number = 4'000'000'000'000;
    event.wall = 5ns;
    event.fields = {{"topic", "rt/m\xff"}, {"limit", "max_samples"}};
    const auto reply = read<EventPage>(encode_data(event_page(std::vector<Event>{event}, "17")));
    CHECK(reply.data.run == "17");
    CHECK(reply.data.newest() == 4'000'000'000'000);
    REQUIRE(reply.data.events.size() == 1);
    CHECK(reply.data.events[0].number == 4'000'000'000'000);
    CHECK(reply.data.events[0].name == "SampleRejected");
    CHECK(reply.data.events[0].severity == "warning");
    CHECK(reply.data.events[0].topic == "rt/m\xff");
    CHECK(reply.data.events[0].wall_ns == 5);
    CHECK_THAT(reply.data.events[0].json, Contains("\"event\":\"SampleRejected\""));
    CHECK(read<EventPage>(encode_data(event_page(std::vector<Event>{}, ""))).data.newest() == 0);
}

TEST_CASE("the rules for a topic come back as they were sent") {
    const std::vector<RuleForTopic> rules{
        {"/etc/a.yaml:3", true, StorageKind::memory},
        {"/etc/\xff.yaml:4", false, StorageKind::disk},
        {"/etc/b.yaml:5", false, {}, true, "    hold: 1s\n", true}};
    CHECK(read<TopicRules>(encode_data(TopicRules{rules})).data.rules == rules);
}

TEST_CASE("a question for newer events and one for metrics are read as they were written") {
    Request events{Command::events};
    events.after = std::numeric_limits<std::uint64_t>::max();
    events.run = "17";
    Request show{Command::show};
    show.topic = "rt/map";
    show.domain = 3;
    Request metrics{Command::metrics};
    metrics.prometheus = true;
    Request rules{Command::rules};
    rules.topic = "rt/map";
    for (const Request& request : {events, show, rules, metrics, Request{Command::metrics}}) {
        const auto again = decode_request(encode(request));
        if (!again) FAIL(again.error().text());
        CHECK(*again == request);
    }
    for (const char* line : {R"({"command":"events","after":-1})",
                             R"({"command":"events","after":1.5})",
                             R"({"command":"events","after":"1"})",
                             R"({"command":"events","after":18446744073709551616})",
                             R"({"command":"events","run":1})",
                             R"({"command":"metrics","format":"xml"})",
                             R"({"command":"metrics","after":1})",
                             R"({"command":"status","run":"1"})",
                             R"({"command":"rules"})",
                             R"({"command":"show"})"}) {
        CAPTURE(line);
        CHECK_FALSE(decode_request(line).has_value());
    }
    CHECK_FALSE(decode_request(R"({"command":"events","run":")" + std::string(1'000, '1') + "\"}")
                    .has_value());
}

TEST_CASE("crash cover and resends come back as they were sent") {
    Explanation sent;
    TopicExplanation& explained = sent.topics.emplace_back();
    TopicStatus& topic = explained.groups.emplace_back().topic;
    topic.resent = 3;
    topic.crash_cover = true;
    topic.withheld = GENERATE(false, true);
    ReaderStatus& reader = explained.readers.emplace_back().groups.emplace_back().served.emplace();
    reader.resent = 2;
    reader.resend_reason = "the reader was unreachable";
    const TopicExplanation back = read<Explanation>(encode_data(sent)).data.topics.at(0);
    CHECK(back.groups.at(0).topic.resent == 3);
    CHECK(back.groups.at(0).topic.crash_cover);
    CHECK(back.groups.at(0).topic.withheld == topic.withheld);
    const ReaderStatus& served = back.readers.at(0).groups.at(0).served.value();
    CHECK(served.resent == 2);
    CHECK(served.resend_reason == reader.resend_reason);
}

}  // namespace shown_test
