// The launches of this machine: processes that were started together and then ran side by side,
// tools, launchers and daemons aside. Probes the processes that a launch's cover depends on
// (launch_state.hpp), and ends it when none is left. Keeps the records of the members in the store.
// No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/domain_options.hpp"
#include "service/core/source_table.hpp"
#include "service/cover/launch_state.hpp"
#include "service/cover/process_table.hpp"
#include "service/ros/cover_ends.hpp"
#include "service/ros/ros_graph.hpp"

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace durability::service {

class LaunchTable {
  public:
    struct Parts {
        const DomainOptions& options;
        participant::Participant& ingest;
        const RosGraph& graph;
        SourceTable& sources;
        CoverEnds& cover_ends;
    };
    LaunchTable(Context& context, const Parts& parts)
        : context_(context), parts_(parts), processes_(parts.options) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // The daemon's participants are announced from now on, or its rules have changed.
    void start(MonoTime now);

    void on_found(const GuidPrefix& participant, MonoTime now);
    void on_gone(const GuidPrefix& participant, MonoTime last_heard, MonoTime now);
    void on_lost(const discovery::ParticipantLost& lost, MonoTime now);
    void on_publishers_changed(const std::string& topic, MonoTime now);
    void on_port_closed(const Locator& locator, MonoTime now);
    // See DomainService::on_process_ended(). True: a participant of the process still seems live.
    bool on_process_ended(std::uint32_t id, ProcessEnd end, bool is_final, MonoTime now);
    // Probes the participant's launch until one of its witnesses answers.
    void ask(const GuidPrefix& participant, MonoTime now);
    // Once per turn of the loop.
    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;
    // The participants of the daemon's last run that have turned out to be gone, each once.
    [[nodiscard]] std::vector<GuidPrefix> take_absent() { return std::exchange(absent_, {}); }

    struct Status {
        bool depends_on_others{false};  // false: a crash of the participant stays covered
        bool is_running{false};         // one of its processes is left, or its launcher
        // When a witness was last heard. min(): not since another one has gone.
        MonoTime heard{MonoTime::min()};
    };
    // Of the participant's launch, which may be that participant alone. Nothing: the launch has
    // ended, or is not known.
    [[nodiscard]] std::optional<Status> status_of(const GuidPrefix& participant) const;
    // See ProcessTable::is_awaited().
    [[nodiscard]] bool awaits_exit_status(const GuidPrefix& participant) const {
        return processes_.is_awaited(participant);
    }
    // The members of the participant's launch, also those that have gone, then its launcher and the
    // companions that its cover depends on. Empty as for status_of().
    [[nodiscard]] std::vector<std::pair<GuidPrefix, LaunchMember>> members_with(
        const GuidPrefix& participant) const;
    void check_invariants() const;

  private:
    using Member = LocalParticipant;
    struct Launch {
        std::set<GuidPrefix> members;
        MonoTime last_loss{MonoTime::min()};  // of a witness
    };
    struct Summary {
        LaunchState state;
        bool has_several_processes{false};
        friend bool operator==(const Summary&, const Summary&) = default;
    };
    [[nodiscard]] Summary summary_of(const Launch& launch) const;

    void watch_restored();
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
    // Links the newcomer to its launcher, or to its children. Returns as join().
    [[nodiscard]] std::vector<GuidPrefix> link_launcher(const GuidPrefix& newcomer);
    [[nodiscard]] bool may_have_launched(const GuidPrefix& launcher, const Member& child) const;
    void adopt(const GuidPrefix& launcher, const GuidPrefix& child);
    void note_covered(const GuidPrefix& participant, MonoTime now);
    void note_covered(const ServedGroup& group, MonoTime now);
    // Sets LaunchMember::has_companions. Returns the participants whose answers are still needed.
    std::set<GuidPrefix> find_companions();
    // False: the candidate has not been heard since the program started.
    bool take_companion(const GuidPrefix& program, const GuidPrefix& candidate);
    void merge(GuidPrefix one, GuidPrefix other);
    void probe_round(MonoTime now);
    void probe_some(std::vector<GuidPrefix> candidates, MonoTime now);
    void on_loss(const GuidPrefix& participant, MonoTime now);
    // Sets Publisher::process_end for the sources of a participant that has gone.
    void note_process_end(const GuidPrefix& participant);
    void note_replaced(MonoTime now);
    void probe_survivors();
    void settle(GuidPrefix name, MonoTime now);
    void keep_only_descriptions(const Launch& launch);
    void remove(GuidPrefix launch, bool ends_cover);
    void remove_unneeded();
    void prune(Launch& launch);
    void save(const GuidPrefix& participant);
    void erase(const GuidPrefix& participant);
    [[nodiscard]] MonoTime heard(const GuidPrefix& participant) const;
    [[nodiscard]] MonoTime ran_until(const GuidPrefix& program) const;
    // Null for a launcher, and for an unknown participant.
    [[nodiscard]] const Launch* launch_of(const GuidPrefix& participant) const;
    [[nodiscard]] LaunchState state_of(const Launch& launch) const {
        return state_of_launch(members_, launch.members);
    }

    Context& context_;
    Parts parts_;
    ProcessTable processes_;
    bool is_needed_{false};                  // some rule asks for cover
    bool has_losses_{false};                 // since remove_unneeded()
    LocalParticipants members_;              // and launchers
    std::map<GuidPrefix, Launch> launches_;  // by LaunchMember::launch
    // A cache for status_of(), which is asked for each source. Any change of a member empties it.
    mutable std::map<GuidPrefix, Summary> summaries_;
    // Restored members that have not answered yet, with RemoteParticipant::heard as it was
    // restored.
    std::map<GuidPrefix, MonoTime> unwatched_;
    std::set<GuidPrefix> unidentified_;         // participants that may still prove to be tools
    std::map<GuidPrefix, MonoTime> newcomers_;  // members that may belong to more: until when
    std::map<GuidPrefix, MonoTime> asked_;      // launches that owe an answer: since when
    std::vector<GuidPrefix> lost_;              // since the last tick()
    std::vector<GuidPrefix> absent_;
    std::deque<MonoTime> shutdowns_over_;  // Timing::launch_shutdown after each goodbye
    MonoTime next_round_{MonoTime::max()};
    MonoTime companions_until_{MonoTime::min()};  // the end of the probes for find_companions()
    MonoTime next_admission_{MonoTime::max()};
    MonoTime absent_due_{MonoTime::max()};  // restored members that are not back count as gone
};

}  // namespace durability::service
