// The content of topics to a state file and back.
#include "exchange/state_file.hpp"

#include "foreign_mcap.hpp"
#include "test_content.hpp"

#include "exchange/state_format.hpp"

#include <catch2/catch.hpp>

#include <random>

namespace durability::exchange::state_file_test {
namespace {

using Catch::Contains;
using test::Content;

// Two types, three writers, and samples with every optional field.
Content random_content(const std::string& topic, std::mt19937& random, std::size_t count) {
    Content content(topic);
    auto& [name, groups, writers, revision, bytes] = content.description;
    groups.push_back(groups.front());
    groups.back().key.type = "Other";
    groups.back().key.partitions = {"left", "right"};
    groups.back().key.protection.authorities = Buffer(32, 9);
    groups.back().type_objects = {{1, 2, 3}};
    writers.push_back({1, {{}, {0x203}}, "/mapper", WriterQos{{5, 0}, 7, History{}}, vendor::rti});
    writers.push_back({1, {{}, {0x303}}});
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t size =
            random() % 400 == 0 ? (1U << 20U) + random() % (2U << 20U) : random() % 3'000;
        auto& sample =
            content.add(test::noise(size, random()), static_cast<std::uint32_t>(random() % 3));
        sample.received = WallTime{Duration{random()}};
        if (random() % 4 == 0) sample.meta.lifecycle = static_cast<Lifecycle>(random() % 4);
        if (random() % 2 == 0)
            sample.meta.key = InstanceKey{{static_cast<std::uint8_t>(random() % 50)}, random()};
        if (random() % 9 == 0) sample.meta.related = RelatedSample{0x83, sample.meta.id};
        if (random() % 9 == 0) sample.meta.coherent_set = SequenceNumber{3};
        if (random() % 9 == 0) sample.meta.source_timestamp = invalid_timestamp;
    }
    return content;
}

TEST_CASE("content comes back exactly, and gives the same file again") {
    std::mt19937 random(GENERATE(1U, 2U, 3U));
    const std::vector<Content> topics{random_content("rt/a", random, 2'000),
                                      Content("empty"),
                                      random_content("not UTF-8 \xff", random, 3)};
    const Buffer bytes = test::state_file_of(topics);
    MemorySource source(bytes);
    CHECK(is_state_file(source).value());
    const auto file = StateFile::open(source);
    if (!file) FAIL(file.error().text());
    CHECK((*file)->moment() == test::test_moment);
    REQUIRE((*file)->topics().size() == 3);
    std::vector<Content> read;
    for (const std::size_t index : {2U, 1U, 0U})
        read.insert(read.begin(), Content(*(*file)->content(index)));
    CHECK((read == topics));
    CHECK((test::state_file_of(read) == bytes));
}

TEST_CASE("viewers see only living values, on one channel for each type") {
    Content content("rt/things");
    content.description.groups.push_back(content.description.groups.front());
    content.description.groups.back().key.partitions = {"left"};
    content.description.writers.push_back({1, {}, "", WriterQos{{99, 0}}});
    content.description.writers.push_back({1, {}, "", WriterQos{{101, 0}}});
    const auto add = [&](std::uint8_t mark, std::uint8_t key, Lifecycle lifecycle) {
        auto& meta = content.add({mark}).meta;
        meta.key = InstanceKey{{key}};
        meta.lifecycle = lifecycle;
    };
    add(1, 1, Lifecycle::data);
    add(2, 2, Lifecycle::data);
    add(3, 1, Lifecycle::dispose);
    add(4, 2, Lifecycle::unregister);
    add(5, 3, Lifecycle::dispose);
    add(6, 3, Lifecycle::data);
    content.add({7}, 1);  // expired a second before the moment
    content.add({8}, 2);

    const Buffer bytes = test::state_file_of({content});
    MemorySource source(bytes);
    McapReader reader(source);
    Buffer marks;
    while (const auto record = reader.next().value()) {
        if (record->opcode != Opcode::message) continue;
        CHECK(record->message.log_time == 1'700'000'100'000'000'000);
        CHECK(record->message.publish_time / 1'000'000'000 == 1'700'000'000);
        marks.push_back(reader.content().value().front());
    }
    CHECK(marks == Buffer{2, 6, 8});
    REQUIRE(reader.channels().size() == 1);
    CHECK(reader.channels().at(1).topic == "/things");
    CHECK(reader.schemas().at(1) == Schema{"std_msgs/msg/String", "ros2msg", ""});
}

TEST_CASE("a dispose also covers a sample that was stored without its key") {
    Content content("things");
    content.add({1});
    content.add({2});
    auto& dispose = content.add({}).meta;
    dispose.lifecycle = Lifecycle::dispose;
    dispose.key = InstanceKey{{1}};
    test::ContentReader first_pass(content);
    const auto disposed = find_disposed(
        first_pass, [](const ContentSample& sample) { return InstanceKey{{sample.payload[0]}}; });
    test::ContentReader second_pass(content);
    CHECK(disposed.value().covers(*second_pass.next().value()));
    CHECK_FALSE(disposed.value().covers(*second_pass.next().value()));
}

TEST_CASE("every changed byte of a state file is refused with an offset") {
    Content content("rt/a");
    content.add(test::string_message("one"));
    content.add({}).meta.lifecycle = Lifecycle::dispose;
    const Buffer bytes = test::state_file_of({content});
    for (std::size_t at = 0; at < bytes.size(); ++at) {
        CAPTURE(at);
        Buffer changed = bytes;
        changed[at] ^= 0x01U;
        MemorySource source(changed);
        const auto file = StateFile::open(source);
        REQUIRE_FALSE(file);
        CHECK(file.error().code == Errc::corrupt);
        CHECK_THAT(file.error().text(), Contains("offset "));
        const auto quick = StateFile::open_quickly(source);
        REQUIRE_FALSE(quick);
        CHECK(quick.error().text() == file.error().text());
    }
}

TEST_CASE("a bag, and a state file of a later release, are told apart from ours") {
    test::ForeignMcap foreign;
    const Buffer bag = foreign.finish();
    MemorySource bag_source(bag);
    CHECK_FALSE(is_state_file(bag_source).value());
    CHECK_THAT(StateFile::open(bag_source).error().text(), Contains("no state file"));

    Buffer start{static_cast<std::uint8_t>(StateRecord::start)};
    ByteWriter(start).bytes(bytes_of(state_tag));
    ByteWriter(start).u32(state_version + 1);
    append_record(foreign.records, state_opcode, [&](ByteWriter& out) {
        out.bytes(start);
        out.u32(crc32(start));
    });
    const Buffer later = foreign.finish();
    MemorySource later_source(later);
    CHECK(StateFile::open(later_source).error().code == Errc::version);
}

}  // namespace
}  // namespace durability::exchange::state_file_test
