// Which ROS 2 node an endpoint belongs to, as the nodes tell each other in the topic
// ros_discovery_info. Read, and never stored. The daemon speaks there as well, so that tools show a
// name for its endpoints. No I/O; belongs to the loop.
#pragma once

#include "base/time.hpp"
#include "participant/participant.hpp"
#include "service/core/context.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace durability::service {

// One message of the topic: the endpoints of a participant, and their nodes ("/robot1/map_server").
struct ParticipantNodes {
    GuidPrefix participant;
    std::map<Guid, std::string> endpoints;
    std::size_t guid_size{0};          // 16 octets, and 24 up to ROS 2 Humble
    std::vector<std::string> names{};  // of all nodes, without their namespaces
    std::string first_node{};          // with its namespace
};
// Nothing for what is no such message. Pure.
[[nodiscard]] std::optional<ParticipantNodes> decode_participant_nodes(ByteView payload);
// Whose nodes `speaker` may name: its own, and those of other participants of its process, where it
// is one of Fast DDS. The agent of micro-ROS speaks for its clients, which have participants of
// their own. Pure.
[[nodiscard]] bool may_speak_for(const GuidPrefix& speaker, const GuidPrefix& participant);
// The message of a participant with one node.
struct OwnNode {
    GuidPrefix participant;
    std::string space;
    std::string name;
    std::vector<Guid> readers{};
    std::vector<Guid> writers{};
};
[[nodiscard]] Buffer encode_own_node(const OwnNode& node, std::size_t guid_size);

// The name of the daemon's hidden node. The participant's prefix makes it unique also among robots
// that were installed from one image. Pure.
[[nodiscard]] std::string hidden_node_name(std::string_view host, const GuidPrefix& participant);

class RosGraph {
  public:
    // Whether the entity id under that name is of one of the graph's endpoints.
    [[nodiscard]] static bool owns(std::string_view name);

    enum class Kind : std::uint8_t {
        not_ros,  // no writer of the topic is known, so far
        pending,  // has such a writer, but has named no node yet
        node,
        tool  // see is_tool_node()
    };

    RosGraph(Context& context,
             participant::Participant& ingest,
             const participant::Participant& replay,
             std::string_view host)
        : context_(context),
          participant_(ingest),
          replay_(replay),
          hidden_name_(hidden_node_name(host, ingest.prefix())) {}

    // Any writer; those of the topic are listened to.
    void on_writer_found(const discovery::EndpointData& writer, Now now);
    // Any reader; those of the topic hear of us.
    void on_reader_found(const discovery::EndpointData& reader, Now now);
    void on_participant_lost(const GuidPrefix& participant);
    // What no group received.
    void take(const rtps::ReceivedSample& sample, Now now);
    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }
    // Empty: not known.
    [[nodiscard]] const std::string& node_of(const Guid& endpoint) const;
    [[nodiscard]] Kind kind_of(const GuidPrefix& participant) const;
    // Empty: not known.
    [[nodiscard]] std::string first_node_of(const GuidPrefix& participant) const;
    // Endpoints whose node became known since the last call.
    [[nodiscard]] std::vector<Guid> take_news() { return std::exchange(news_, {}); }
    // Whether a participant has turned out to be a tool since the last call.
    [[nodiscard]] bool take_has_new_tool() { return std::exchange(has_new_tool_, false); }

  private:
    struct Nodes {
        std::map<Guid, std::string> of_endpoint;
        Kind kind{Kind::pending};
        std::string first;
    };

    // A node can read only Gids of the size that it writes, so it is sent nothing before it writes.
    void begin_to_speak(const GuidPrefix& listener, std::size_t guid_size, Now now);
    void say(const OwnNode& node, Now now);
    [[nodiscard]] discovery::EndpointData endpoint(EntityId id,
                                                   std::vector<std::string> partitions = {}) const;
    // Adds a reader for the writer's partitions, unless one matches it or there are too many.
    void read_partitions_of(const discovery::EndpointData& writer);

    Context& context_;
    participant::Participant& participant_;
    const participant::Participant& replay_;
    std::string hidden_name_;
    // By partitions: an XML profile puts a node's graph writer into those of its other writers. A
    // reader with the pattern "*" would need a wider grant under DDS Security.
    std::map<std::vector<std::string>, EntityId> readers_;
    Buffer type_hash_;
    EntityId writer_{entity::unknown};  // until a node has written
    std::unordered_map<GuidPrefix, std::size_t> guid_sizes_;
    std::map<GuidPrefix, Buffer> said_;
    // Of our announcements, when we spoke last.
    std::pair<SequenceNumber, SequenceNumber> said_behind_{};
    MonoTime due_{MonoTime::max()};
    std::unordered_map<GuidPrefix, Nodes> nodes_;
    std::vector<Guid> news_;
    bool has_new_tool_{false};
};

}  // namespace durability::service
