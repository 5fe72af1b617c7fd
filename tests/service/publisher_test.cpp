// The records of publishers, and which publisher succeeds which.
#include "service/ros/succession_rules.hpp"

#include <catch2/catch.hpp>

#include <array>

namespace publisher_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;

TEST_CASE("a publisher's record is read back whole or not at all") {
    const Publisher publisher{Publisher::Origin::copied,
                              Publisher::End::crash,
                              {false, false, "10.0.0.2"},
                              "/a",
                              "b",
                              true,
                              Publisher::Readers::all,
                              MonoTime{5s},
                              {{"laser", {7, Timestamp{1, 2}}}}};
    const Buffer bytes = encode(publisher);
    CHECK((decode_publisher(bytes) == publisher));
    // The records of earlier store formats end before one of the later groups of fields.
    std::vector<std::size_t> omitted;
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        const auto shorter = decode_publisher(ByteView(bytes).first(size));
        if (!shorter) continue;
        CHECK((shorter == publisher));
        omitted.push_back(bytes.size() - size);
    }
    CHECK(omitted == std::vector<std::size_t>{44, 42, 33, 25, 9});
}

TEST_CASE("a stored flag of the location voids the end of a publisher's crash cover") {
    Buffer bytes = encode(Publisher{.cover_end = Publisher::CoverEnd::launch_ended});
    CHECK(decode_publisher(bytes).value().cover_end == Publisher::CoverEnd::launch_ended);
    constexpr std::size_t location_flags_at = 16;
    bytes.at(location_flags_at) |= 32U;
    CHECK(decode_publisher(bytes).value().cover_end == Publisher::CoverEnd::none);
}

TEST_CASE("a record of store format 2 gives the node and its frames") {
    const Buffer bytes{1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1, 2, '/', 'n', 0, 'a', 0, 'b'};
    CHECK((decode_author(bytes) == Publisher{.node = "/n", .frames = {{"a", {}}, {"b", {}}}}));
}

TEST_CASE("only an ended publisher has a successor") {
    const Publisher node{Publisher::Origin::discovered, Publisher::End::crash, {}, "/map", "nav"};
    PublisherLife earlier{node, MonoTime{1s}, MonoTime{3s}, MonoTime{2s}};
    PublisherLife later{node, MonoTime{4s}, {}, MonoTime{5s}};
    const auto gives_way = [&](bool has_one_value = true) {
        return is_succeeded(
            earlier, std::array<const PublisherLife*, 2>{&earlier, &later}, has_one_value);
    };
    CHECK(gives_way());
    SECTION("it lives") {
        earlier.publisher.end = Publisher::End::none;
    }
    SECTION("both lived at once") {
        later.appeared = MonoTime{2s};
    }
    SECTION("the other has not written") {
        later.first_write.reset();
    }
    SECTION("another host") {
        later.publisher.location = {false, false, "10.0.0.2"};
    }
    SECTION("another node") {
        later.publisher.node = "/slam";
    }
    SECTION("no node, another program") {
        earlier.publisher.node.clear();
        CHECK(gives_way());
        CHECK_FALSE(gives_way(false));
        later.publisher.program = "slam";
    }
    CHECK_FALSE(gives_way());
}

TEST_CASE("samples without a known publisher give way to any later one") {
    const PublisherLife unknown;
    const PublisherLife later{{.origin = Publisher::Origin::discovered}, {}, {}, MonoTime{5s}};
    CHECK(is_succeeded(unknown, std::array{&later}, true));
    CHECK_FALSE(is_succeeded(later, std::array{&unknown}, true));
}

TEST_CASE("values of one clock are ordered by it, and others by reception") {
    WriteOrder first{2, Timestamp{10, 0}};
    WriteOrder second{1, Timestamp{11, 0}};
    CHECK(first.is_newer_than(second));
    first.clock = second.clock = WriterClock::local;
    CHECK(second.is_newer_than(first));
    // A backlog of a synchronized writer, behind a value whose writer's clock is not ahead.
    first.clock = WriterClock::synchronized;
    second.clock = WriterClock::not_ahead;
    CHECK(second.is_newer_than(first));
    std::swap(first.clock, second.clock);
    CHECK(first.is_newer_than(second));
}

}  // namespace publisher_test
