// The processes of this host's participants, and how they have ended. No I/O.
#pragma once

#include "model/process_end.hpp"
#include "service/core/domain_options.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace durability::service {

class ProcessTable {
  public:
    explicit ProcessTable(const DomainOptions& options) : options_(options) {}

    // Finds the participant's process, and watches it and the leader of its process group.
    LocalProcess watch(const discovery::ParticipantData& participant, bool is_launcher);
    // See DomainService::on_process_ended(). Returns the participants of that process.
    std::vector<GuidPrefix> on_ended(std::uint32_t id, ProcessEnd end, bool is_final, MonoTime now);
    // Discovery has lost the participant. The wait for its exit status begins.
    void on_gone(const GuidPrefix& participant, bool has_said_goodbye, MonoTime now);
    // Returns the participants whose wait has just run out.
    [[nodiscard]] std::vector<GuidPrefix> tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    // The entry of an ended process stays until its exit status has come.
    void forget(const GuidPrefix& participant);

    // Whether the participant has gone, and its exit status may still come in time.
    [[nodiscard]] bool is_awaited(const GuidPrefix& participant) const {
        return awaited_.contains(participant);
    }
    struct Outcome {
        ProcessEnd end;  // Kind::none: the process still runs
        MonoTime time;   // of that end
    };
    // For a participant that has gone, and was last heard at that time.
    [[nodiscard]] Outcome outcome_of(const GuidPrefix& participant, MonoTime last_heard) const;

  private:
    struct Watched {
        std::uint32_t id{0};      // 0: the last report has come, and the id may be reused
        std::uint32_t leader{0};  // of its process group; 0: not watched, or ended
        bool is_launcher{false};
        MonoTime leader_ended{MonoTime::min()};
        Outcome outcome{{}, MonoTime::max()};
    };

    const DomainOptions& options_;
    std::map<GuidPrefix, Watched> watched_;
    std::map<GuidPrefix, MonoTime> awaited_;  // until when
};

}  // namespace durability::service
