// Liveliness probes of remote participants. The daemon cannot see what a writer sends to a reader.
// It can see whether both answered at that time, which is the evidence for or against a resend.
// Pure.
#pragma once

#include "base/deadlines.hpp"
#include "base/time.hpp"
#include "model/guid.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace durability::service {

class Reachability {
  public:
    // Probes the participant now, again until `until`, and then until it has answered.
    void monitor(const GuidPrefix& participant, MonoTime until, MonoTime now);
    // `host` is empty for this host.
    void on_found(const GuidPrefix& participant, const std::string& host, MonoTime now);
    // The participant has finished its discovery of the daemon, with any handshake.
    void on_met(const GuidPrefix& participant, MonoTime now);
    // `last_heard` is set when the participant's lease has expired.
    void on_lost(const GuidPrefix& participant, std::optional<MonoTime> last_heard);

    // What the number of unanswered probes shows, in ascending order.
    enum class Silence : std::uint8_t {
        none,          // at most a slow link or occasional packet loss
        short_outage,  // heavy packet loss can look the same
        link_failure,  // or a busy process
        unreachable
    };
    struct Answer {
        GuidPrefix participant;
        // When it was last heard before it left a probe unanswered. Nothing: it answered at once.
        std::optional<MonoTime> silent_since;
        Silence silence{Silence::none};
        MonoTime silent_until{};  // when the last probe without an answer was sent
    };
    struct Step {
        std::vector<GuidPrefix> probes;
        std::vector<Answer> answers;
        // The participants whose silence has just become an outage, and when they were last heard.
        std::vector<std::pair<GuidPrefix, MonoTime>> outages;
    };
    // `last_heard` returns nothing for a participant that is gone.
    [[nodiscard]] Step step(
        const std::function<std::optional<MonoTime>(const GuidPrefix&)>& last_heard, MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const { return due_.first(); }

    [[nodiscard]] bool is_unreachable(const GuidPrefix& participant) const;
    // Whether the participant has answered since then, and has missed no probe.
    [[nodiscard]] bool is_responsive(const GuidPrefix& participant, MonoTime since) const;
    // When it last left a probe unanswered.
    [[nodiscard]] MonoTime missed(const GuidPrefix& participant) const {
        return find(participant).missed;
    }
    // When any participant of the host was last found unreachable. min(): never.
    [[nodiscard]] MonoTime last_unreachable(const std::string& host) const;
    // When another application has met the participant at the latest, if that takes
    // Timing::discovery_margin times as long as it took the daemon, which found it at `found`.
    [[nodiscard]] MonoTime discovered_by(const GuidPrefix& participant, MonoTime found) const;

    // Whether the host was silent from `from` to `to`, and long enough for its leases to expire.
    [[nodiscard]] bool was_cut_off(const std::string& host, MonoTime from, MonoTime to) const;
    // When the host was last heard again after its leases had expired. min(): they never did.
    [[nodiscard]] MonoTime returned(const std::string& host) const;

  private:
    struct Peer {
        bool is_monitored{false};
        MonoTime until{MonoTime::min()};
        // Probes are counted instead of time, so that a stall of the daemon is no outage.
        int unanswered{0};
        MonoTime heard_before{};  // the first unanswered probe
        MonoTime last_probe{};
        MonoTime last_lost_probe{};
        MonoTime answered{MonoTime::min()};
        MonoTime missed{MonoTime::min()};
        MonoTime last_unreachable{MonoTime::min()};
        MonoTime met{MonoTime::max()};
    };
    [[nodiscard]] Peer find(const GuidPrefix& participant) const;

    std::map<GuidPrefix, Peer> peers_;
    std::map<std::string, std::pair<MonoTime, MonoTime>> absences_;  // by host: since, until
    std::map<GuidPrefix, std::string> hosts_;                        // of remote participants
    Deadlines<GuidPrefix> due_;
};

}  // namespace durability::service
