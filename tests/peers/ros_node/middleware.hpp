// What the scripted ROS 2 node needs of a DDS implementation: the counterpart of an RMW.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace peer::ros {

using Gid = std::array<std::uint8_t, 16>;
// XCDR1 in the machine's byte order, without the encapsulation header.
using Message = std::vector<std::uint8_t>;
// Called on a thread of the middleware.
using Callback = std::function<void(const Message&)>;

enum class Discovery {
    subnet,
    localhost_only,   // ROS_LOCALHOST_ONLY=1
    localhost_range,  // ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST
    profile,          // transports and discovery as in CYCLONEDDS_URI or the default XML profile
    initial_peer      // no multicast, peer 127.0.0.1, the vendor's default range of indexes
};

struct ParticipantSettings {
    Discovery discovery{Discovery::subnet};
    int lease_ms{0};  // 0: the vendor's lease and announcement period
    int announcement_ms{500};
    std::string user_data{"enclave=/;"};
    bool describes_types{false};  // only Fast DDS 3 does
    std::string partition{};      // of all endpoints, as an XML profile sets it
};

// Every endpoint is reliable. A duration of 0 is infinite.
struct EndpointSettings {
    std::string topic;
    std::string type;
    std::string user_data;
    bool latched{true};
    int depth{1};  // 0: KEEP_ALL
    int lifespan_ms{0};
    int deadline_ms{0};
    int liveliness_ms{0};
    int strength{0};  // above 0: exclusive ownership
};

class Entity {
  public:
    Entity() = default;
    Entity(const Entity&) = delete;
    Entity& operator=(const Entity&) = delete;
    virtual ~Entity() = default;
    [[nodiscard]] virtual Gid gid() const = 0;
};

class Publisher : public Entity {
  public:
    virtual void publish(const Message& message) = 0;
    [[nodiscard]] virtual std::int64_t matched() const = 0;
    [[nodiscard]] virtual bool is_acknowledged() const = 0;
};

class Subscription : public Entity {
  public:
    [[nodiscard]] virtual std::int64_t alive_count() const = 0;
    [[nodiscard]] virtual std::int64_t publishers() const = 0;
};

// A participant of domain 0, which must outlive its endpoints.
class Middleware : public Entity {
  public:
    virtual std::unique_ptr<Publisher> advertise(const EndpointSettings& settings) = 0;
    virtual std::unique_ptr<Subscription> subscribe(const EndpointSettings& settings,
                                                    Callback callback) = 0;
};

// Defined once for each vendor.
std::unique_ptr<Middleware> make_middleware(const ParticipantSettings& settings);

}  // namespace peer::ros
