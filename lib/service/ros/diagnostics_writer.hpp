// The daemon's writer on the ROS 2 topic /diagnostics. It asks for a report once a second, and only
// while the topic has a subscriber. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

// A diagnostic_msgs/DiagnosticStatus.
struct Diagnostic {
    enum class Level : std::uint8_t {
        ok = 0,
        warning = 1,
        error = 2
    };
    Level level{Level::ok};
    std::string name;
    std::string message;
    std::string hardware_id;
    std::vector<std::pair<std::string, std::string>> values{};
};
// A serialized diagnostic_msgs/DiagnosticArray. Pure.
[[nodiscard]] Buffer encode_diagnostics(std::span<const Diagnostic> diagnostics, WallTime stamp);

class DiagnosticsWriter {
  public:
    // The name under which the writer's entity id is kept.
    static constexpr std::string_view entity_name = "diagnostics";

    DiagnosticsWriter(Context& context, participant::Participant& replay)
        : context_(context), participant_(replay) {}

    // Announces the writer, if the configuration asks for it.
    void start();
    // Any reader; those of the topic are matched.
    void on_reader_found(const discovery::EndpointData& reader, MonoTime now);
    void on_reader_lost(const Guid& reader) { readers_.erase(reader); }
    // Asks the store for its status when a message is due. publish() follows its answer.
    void tick(MonoTime now);
    void publish(std::span<const Diagnostic> diagnostics, Now now);
    [[nodiscard]] MonoTime next_deadline() const {
        return readers_.empty() ? MonoTime::max() : due_;
    }

  private:
    Context& context_;
    participant::Participant& participant_;
    discovery::EndpointData writer_;  // without a topic: diagnostics are off
    std::set<Guid> readers_;
    MonoTime due_{MonoTime::min()};  // max(): the store has yet to answer
};

}  // namespace durability::service
