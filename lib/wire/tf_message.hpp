// The transforms in a serialized tf2_msgs/TFMessage.
#pragma once

#include "base/bytes.hpp"

#include <map>
#include <set>
#include <string>

namespace durability::wire {

inline constexpr std::size_t max_transforms = 10'000;  // of one message, and of one publisher

// The child frames of the message; empty if the payload is no TFMessage, or has too many.
[[nodiscard]] std::set<std::string> placed_frames(ByteView payload);
// The same, each with its parent frame.
[[nodiscard]] std::map<std::string, std::string> parent_frames(ByteView payload);
// The frames and poses of the message, without its times and padding; empty likewise.
[[nodiscard]] Buffer timeless_transforms(ByteView payload);
// The same message without the transforms of these child frames.
[[nodiscard]] Buffer without_frames(ByteView payload, const std::set<std::string>& frames);
// The same message, followed by the transforms of the other child frames of `earlier`. That adds
// nothing unless both are messages in one encoding.
[[nodiscard]] Buffer with_frames_of(ByteView payload, ByteView earlier);

}  // namespace durability::wire
