#include "service/rules/static_transforms.hpp"

#include "support/ros_graph.hpp"

#include <catch2/catch.hpp>

namespace static_transforms_test {

using namespace durability;
using namespace durability::service;

TEST_CASE("a message of /tf_static tells which frames it places") {
    using Frames = std::set<std::string>;
    CHECK(placed_frames(test::transform_message({"laser"})) == Frames{"laser"});
    CHECK(placed_frames(test::transform_message({"camera", "imu_link", "x"})) ==
          Frames{"camera", "imu_link", "x"});
    CHECK(placed_frames(test::transform_message({})).empty());
}

TEST_CASE("a message without some frames is the message of the others") {
    const Buffer whole = test::transform_message({"camera", "imu_link", "x"});
    CHECK(without_frames(whole, {"camera"}) == test::transform_message({"imu_link", "x"}));
    CHECK(without_frames(whole, {"imu_link"}) == test::transform_message({"camera", "x"}));
    CHECK(without_frames(whole, {"laser"}) == whole);
}

TEST_CASE("a message takes the frames that it lacks from an earlier one") {
    const Buffer latest = test::transform_message({"camera"}, 2);
    const Buffer earlier = test::transform_message({"x", "camera", "imu_link"}, 1);
    const Buffer joined = wire::with_frames_of(latest, earlier);
    CHECK(without_frames(joined, {"x", "imu_link"}) == latest);
    CHECK(without_frames(joined, {"camera"}) == test::transform_message({"x", "imu_link"}, 1));
    CHECK(wire::with_frames_of(latest, {}) == latest);
    CHECK(wire::with_frames_of(Buffer{0, 1}, earlier) == Buffer{0, 1});
}

TEST_CASE("what is no message of /tf_static places nothing") {
    const Buffer whole = test::transform_message({"camera", "imu"});
    for (std::size_t size = 0; size < whole.size(); ++size)
        CHECK(placed_frames(ByteView(whole).first(size)).empty());
    Buffer many = whole;
    many[4 + 3] = 0xff;  // so many transforms
    CHECK(placed_frames(many).empty());
    Buffer longer = whole;
    longer.resize(whole.size() + 8);
    CHECK(placed_frames(longer).empty());
}

}  // namespace static_transforms_test
