// A serialized geometry_msgs/PoseWithCovarianceStamped.
#pragma once

#include "base/bytes.hpp"

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace durability::wire {

inline constexpr std::string_view stamped_pose_type =
    "geometry_msgs::msg::dds_::PoseWithCovarianceStamped_";

// The message without its time and its covariance.
struct StampedPose {
    std::string frame;
    std::array<double, 3> position{};
    std::array<double, 4> orientation{};  // x, y, z, w
};

// Nothing if the payload is malformed, or if a number of the pose is not finite.
[[nodiscard]] std::optional<StampedPose> decode_stamped_pose(ByteView payload);

}  // namespace durability::wire
