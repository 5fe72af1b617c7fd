// SourceTable and the classes that build on it, without a participant or a store.
#include "base/byte_writer.hpp"
#include "service/ros/publishers.hpp"
#include "service/rules/crash_cover.hpp"
#include "support/service_context.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>

namespace sources_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;
using End = Publisher::End;
using CoverEnd = Publisher::CoverEnd;

constexpr Guid first{{{1}}, EntityId{0x103}};
constexpr Guid second{{{2}}, EntityId{0x103}};

// A TFMessage with one transform. The name has one letter.
Buffer transform_to(char child) {
    Buffer payload{0, 1, 0, 0};
    ByteWriter out(payload);
    out.u32(1);
    out.u64(0);
    for (const char name : {'w', child}) {
        out.u32(2);
        out.u32(static_cast<std::uint32_t>(name));
    }
    payload.resize(payload.size() + 4 + 7 * sizeof(double));
    return payload;
}

// One run of the daemon with one latched ROS 2 topic.
struct Run : test::ServiceContext {
    explicit Run(bool is_first_of_boot = false, const std::string& topic = "rt/mode")
        : publishers(context, is_first_of_boot), group(groups.add(meta_of(topic))) {
        groups.set_open(group, 1);
    }
    static GroupMeta meta_of(const std::string& topic) {
        GroupMeta meta;
        meta.key.topic = topic;
        meta.key.type = "tf2_msgs::msg::dds_::TFMessage_";
        meta.key.durability = DurabilityKind::transient_local;
        meta.contract.scope = ContractScope::node;
        return meta;
    }
    // Starts from the store that `earlier` has left.
    void follow(const Run& earlier) {
        for (const auto& [key, value] : earlier.records())
            sources.restore({store::RecordKind::identity, key, value});
        store::OpenedGroup stored;
        for (const Guid& source : earlier.group.authors)
            stored.writers.push_back({source, {}, !earlier.group.has_writer_of(source), {}});
        publishers.on_group_opened(group, stored);
    }
    const SourceWriter& discover(const Guid& guid, const std::string& node) {
        now.mono += 1s;
        discovery::EndpointData data;
        data.guid = guid;
        const SourceWriter& writer = sources.add_writer(group, data, location, now.mono);
        publishers.on_alive(group, writer, {.location = location, .node = node});
        return writer;
    }
    void start(const Guid& guid, const std::string& node, char frame = 'a') {
        const SourceWriter& writer = discover(guid, node);
        publishers.on_first_write(group, writer, {.location = location, .node = node}, now.mono);
        write(guid, frame);
    }
    void write(const Guid& guid, char frame = 'a') {
        now.wall += 1s;
        SampleMeta sample;
        sample.id = {guid, SequenceNumber{1}};
        sample.source_timestamp = to_timestamp(now.wall);
        publishers.on_sample(group, sample, transform_to(frame), false);
    }
    void end(const Guid& guid, End how) {
        sources.remove_writer(group, guid, now.mono);
        publishers.on_end(group, guid, how, now.mono);
    }
    void cover() {
        TopicRule rule;
        rule.serve = ServeKind::transient_local;
        rule.after = ServeAfter::crash;
        group.policy = policy_of(&rule, DurabilityKind::transient_local);
    }
    // Returns the writers to probe.
    std::vector<Guid> settle() { return publishers.settle().probes; }
    void answer_purge(const Guid& source, bool has_failed) {
        store::SamplesPurged answer;
        answer.group = group.handle;
        answer.source_writer = source;
        if (has_failed) answer.samples = fail(Errc::unavailable, "the disk fails");
        sources.on_purged(answer);
    }
    [[nodiscard]] std::map<Buffer, Buffer> records() const {
        std::map<Buffer, Buffer> table;
        for (const store::Command& command : commands) {
            if (const auto* save = std::get_if<store::SaveRecord>(&command))
                table[save->key] = save->value;
            if (const auto* erase = std::get_if<store::EraseRecord>(&command))
                table.erase(erase->key);
        }
        return table;
    }
    template <class Command>
    [[nodiscard]] auto count() const {
        return std::ranges::count_if(
            commands, [](const auto& one) { return std::holds_alternative<Command>(one); });
    }

    Publishers publishers;
    SourceTable& sources{publishers.sources()};
    ServedGroup& group;
    Location location{.is_local = true};
};

TEST_CASE("SourceTable: a writer has records only while it is an author") {
    Run run;
    run.discover(second, "/idle");
    CHECK(run.records().empty());
    run.location.scope.has_udp = false;
    run.start(first, "/node");
    CHECK(run.group.authors.size() == 1);
    CHECK(run.records().size() == 2);
    CHECK_FALSE(run.sources.on_forgotten({run.group.handle, first}));
    run.end(first, End::exit);
    CHECK(run.sources.on_forgotten({run.group.handle, first}));
    CHECK(run.group.authors.empty());
    CHECK(run.records().empty());
}

TEST_CASE("SourceTable: a closed port silences a writer until it answers or is removed") {
    Run run;
    run.start(first, "/node");
    const SourceWriter& writer = run.group.writers.at(first);
    REQUIRE(run.sources.on_end(run.group, first, End::crash, run.now.mono));
    run.sources.on_port_closed(run.group, first);
    CHECK(run.sources.is_silent(run.group, writer));
    CHECK(run.sources.has_crashed(first));
    CHECK(run.sources.live_sources("rt/mode").empty());
    SECTION("an answer") {
        run.sources.on_alive(run.group, writer, {});
        CHECK(run.sources.live_sources("rt/mode") == std::set{first});
    }
    SECTION("a goodbye that is read late") {
        run.end(first, End::exit);
        CHECK(run.sources.take_ending(first).how == "exit");
    }
    SECTION("the lease expires after the row was purged") {
        run.sources.forget(first);
        run.end(first, End::crash);
        const SourceTable::Ending ending = run.sources.take_ending(first);
        CHECK(ending.name == "/node");
        CHECK(ending.how == "crash");
    }
    CHECK_FALSE(run.sources.has_crashed(first));
}

TEST_CASE("SourceTable: an end is no crash if a goodbye may have gone unheard") {
    Run run;
    run.start(first, "/node");
    run.sources.on_deaf(run.now.mono + 1ms);
    run.end(first, End::crash);
    CHECK(run.sources.of(first).end == End::unknown);
}

TEST_CASE(
    "SourceTable: a live source is returning after a restart, and counts as live in one boot") {
    Run earlier;
    earlier.start(first, "/stays");
    earlier.start(second, "/exits");
    earlier.end(second, End::exit);
    const bool has_rebooted = GENERATE(false, true);
    Run run(has_rebooted);
    run.follow(earlier);
    CHECK(run.group.returning.contains(first));
    CHECK_FALSE(run.group.returning.contains(second));
    CHECK(run.sources.of(second).end == End::exit);
    CHECK(run.sources.live_sources("rt/mode").empty() == has_rebooted);
    CHECK(run.discover(first, "/stays").appeared == MonoTime::min());
    CHECK(run.group.returning.empty());
    CHECK(run.sources.of(first).is_live());
}

TEST_CASE("Succession: a restarted node's earlier run is purged, and returns if the purge fails") {
    Run run;
    run.start(first, "/node");
    run.end(first, End::crash);
    run.start(second, "/node");
    run.settle();
    CHECK(run.count<store::PurgeSamples>() == 1);
    CHECK_FALSE(run.group.authors.contains(first));
    CHECK(run.records().size() == 2);
    const bool has_failed = GENERATE(false, true);
    run.answer_purge(first, has_failed);
    CHECK(run.group.authors.contains(first) == has_failed);
    CHECK(run.sources.contains(first) == has_failed);
    CHECK(run.records().size() == (has_failed ? 2 : 1));
}

TEST_CASE("Succession: a live source of the same node is probed, and not purged") {
    Run run;
    run.start(first, "/node");
    const MonoTime heard = run.now.mono;
    run.start(second, "/node");
    CHECK(run.settle() == std::vector{first});
    CHECK(run.count<store::PurgeSamples>() == 0);
    CHECK(has_successor(run.sources, run.group, first, heard));
    CHECK_FALSE(has_successor(run.sources, run.group, first, run.now.mono));
}

TEST_CASE("FrameTable: a successor inherits the frames that it has not published") {
    Run run(false, "rt/tf_static");
    run.start(first, "/node", 'a');
    run.end(first, End::exit);
    run.start(second, "/node", 'b');
    run.settle();
    CHECK(run.sources.of(second).frames.size() == 2);
    CHECK(run.sources.of(second).inherited_frames == std::set<std::string>{"a"});
    run.write(second, 'a');
    CHECK(run.sources.of(second).inherited_frames.empty());
}

TEST_CASE("FrameTable: crash cover records a repeated frame only if it outdates another source's") {
    Run run(false, "rt/tf_static");
    run.cover();
    run.start(first, "/one");
    const auto saved = run.count<store::SaveRecord>();
    run.write(first);
    CHECK(run.count<store::SaveRecord>() == saved);
    run.start(second, "/other");
    run.write(first);
    CHECK(run.sources.of(first).frames.at("a").received >
          run.sources.of(second).frames.at("a").received);
}

TEST_CASE("Holds: the first reader starts a hold, and a new publisher's sample ends it") {
    Run earlier;
    earlier.start(first, "/node");
    Run run(true);
    run.follow(earlier);
    run.publishers.holds().start(first, run.now.mono);
    run.publishers.holds().start(first, run.now.mono + 1s);
    CHECK(run.sources.of(first).held_since == run.now.mono);
    run.start(second, "/other");
    CHECK(run.sources.of(first).held_since == MonoTime::min());
}

TEST_CASE("CoverEnds: a node has returned only if its earlier run was not heard afterwards") {
    Run run;
    run.cover();
    run.start(first, "/node");
    run.discover(second, "/node");
    CHECK(run.settle() == std::vector{first});
    const bool has_overlapped = GENERATE(false, true);
    run.publishers.on_end(
        run.group, first, End::crash, run.now.mono + (has_overlapped ? 1ms : -1ms));
    CHECK(run.sources.of(first).cover_end ==
          (has_overlapped ? CoverEnd::none : CoverEnd::node_returned));
}

TEST_CASE("CoverEnds: giving up a value does not uncover an older one") {
    Run run;
    run.cover();
    run.start(first, "/older");
    run.start(second, "/newer");
    run.end(second, End::exit);
    run.publishers.cover_ends().give_up(run.group, second);
    CHECK(run.sources.of(first).outdated_for == Publisher::Readers::all);
    run.write(first);
    CHECK(run.sources.of(first).outdated_for == Publisher::Readers::none);
}

TEST_CASE("Imports: a further sample ends an import, and the fleet's delivery is cloned") {
    const bool is_delivered = GENERATE(false, true);
    Run run;
    run.publishers.imports().set_delivered([=](const std::string&) { return is_delivered; });
    run.location.is_local = false;
    run.start(first, "/node");
    REQUIRE(run.sources.on_imported(first, 1));
    run.write(first);
    CHECK(run.count<store::CloneWriter>() == (is_delivered ? 1 : 0));
    Run next;
    next.follow(run);
    for (const Guid& source : next.group.authors) {
        CHECK(next.sources.of(source).is_imported == (source != first));
        CHECK(next.sources.of(source).is_displaced == (source != first));
    }
}

}  // namespace sources_test
