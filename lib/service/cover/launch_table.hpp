// The launches of this machine: processes that were started together and then ran side by side,
// tools and daemons aside. When none of a launch's processes is left, the cover of its publishers
// ends. Keeps the records of the members in the store. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/domain_options.hpp"
#include "service/cover/launch_member.hpp"
#include "service/ros/publisher_table.hpp"
#include "service/ros/ros_graph.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace durability::service {

class LaunchTable {
  public:
    struct Parts {
        const DomainOptions& options;
        participant::Participant& ingest;
        const RosGraph& graph;
        PublisherTable& publishers;
    };
    LaunchTable(Context& context, const Parts& parts) : context_(context), parts_(parts) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // The daemon's participants are announced from now on, or its rules have changed.
    void start(MonoTime now);

    void on_found(const GuidPrefix& participant, MonoTime now);
    void on_gone(const GuidPrefix& participant, MonoTime last_heard, MonoTime now);
    void on_port_closed(const Locator& locator, MonoTime now);
    // Probes the participant's launch until one of its processes answers.
    void ask(const GuidPrefix& participant, MonoTime now);
    // Once per turn of the loop.
    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;

    struct Status {
        bool has_several_processes{false};  // or has had
        // When one of them was last heard. min(): not since another one has gone.
        MonoTime heard{MonoTime::min()};
    };
    // Of the participant's launch, which may be that participant alone. Nothing: the launch has
    // ended, or is not known.
    [[nodiscard]] std::optional<Status> status_of(const GuidPrefix& participant) const;
    void check_invariants() const;

  private:
    // min(): before this run of the daemon.
    struct Member : LaunchMember {
        MonoTime found{MonoTime::min()};
        MonoTime last_heard{MonoTime::min()};  // set when it is gone
        MonoTime probed{MonoTime::min()};
    };
    struct Launch {
        std::set<GuidPrefix> members;
        MonoTime last_loss{MonoTime::min()};  // of a member
    };

    void admit_identified(Now now);
    void admit(const discovery::RemoteParticipant& remote, Now now);
    // Merges the newcomer's launch with those that it is known to belong to. Returns the
    // participants whose answers would show that it belongs to others. In the last round a silent
    // namesake counts as gone.
    [[nodiscard]] std::vector<GuidPrefix> join(const GuidPrefix& newcomer, bool is_last_round);
    // The launches that may have respawned the newcomer, and whether its namesakes there have gone.
    // Adds the namesakes that have not answered to `silent`.
    [[nodiscard]] std::map<GuidPrefix, bool> launches_of_namesakes(
        const GuidPrefix& newcomer, std::vector<GuidPrefix>& silent) const;
    void merge(GuidPrefix one, GuidPrefix other);
    void probe_round(MonoTime now);
    void probe_some(std::vector<GuidPrefix> candidates, MonoTime now);
    void settle_asked();
    void end(GuidPrefix launch);
    void prune(Launch& launch);
    void save(const GuidPrefix& participant);
    void erase(const GuidPrefix& participant);
    [[nodiscard]] MonoTime heard(const GuidPrefix& participant) const;
    [[nodiscard]] std::vector<GuidPrefix> present_in(const Launch& launch) const;

    Context& context_;
    Parts parts_;
    bool is_needed_{false};                     // some rule asks for cover
    std::map<GuidPrefix, Member> members_;      // by participant
    std::map<GuidPrefix, Launch> launches_;     // by LaunchMember::launch
    std::set<GuidPrefix> unidentified_;         // participants that may still prove to be tools
    std::map<GuidPrefix, MonoTime> newcomers_;  // members that may belong to more: until when
    std::map<GuidPrefix, MonoTime> asked_;      // launches that owe an answer: since when
    MonoTime next_round_{MonoTime::max()};
    MonoTime next_admission_{MonoTime::max()};
    MonoTime absent_due_{MonoTime::max()};  // restored members that are not back count as gone
};

}  // namespace durability::service
