// A topic's content in memory, and its way to and from a world's daemon.
#pragma once

#include "interop/harness.hpp"

#include "control/transfer_client.hpp"

#include <string>
#include <vector>

namespace durability::interop::transfer {

struct Content {
    TopicDescription description;
    std::vector<ContentSample> samples{};  // without their payloads
    std::vector<Buffer> payloads{};
};

// What one latched publisher of std_msgs/msg/String leaves. `topic` is the ROS name.
[[nodiscard]] Content latched(const std::string& topic, const Words& values);

[[nodiscard]] control::DaemonAddress address_of(const World& world);
// Throws at an error.
[[nodiscard]] Content get(const World& world, const std::string& topic);
[[nodiscard]] Result<PutOutcome> put(const World& world,
                                     const Content& content,
                                     PutOptions options = {});
// Throws unless the outcome is of that kind.
PutOutcome put_as(PutOutcome::Kind kind, const World& world, const Content& content);

}  // namespace durability::interop::transfer
