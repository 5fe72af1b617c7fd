// Which samples the daemon takes from other daemons, and which of these copies it drops again. Owns
// the list of the topics that the fleet link sends and receives.
#pragma once

#include "model/transfer.hpp"
#include "service/core/context.hpp"

#include <functional>
#include <set>

namespace durability::service {

class Imports;
class SourceTable;

class DaemonCopies {
  public:
    DaemonCopies(Context& context, SourceTable& sources, Imports& imports);
    DaemonCopies(const DaemonCopies&) = delete;
    DaemonCopies& operator=(const DaemonCopies&) = delete;

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // Stores the topics. Those that have state of their own lose their copies of puts.
    void set_fleet_topics(const FleetTopics& topics);

    [[nodiscard]] bool is_sent_to_fleet(const std::string& topic) const;
    // Whether the fleet link sends or receives the topic, so that its state is this robot's own.
    [[nodiscard]] bool is_fleet_topic(const std::string& topic) const;
    [[nodiscard]] bool admits(const std::string& topic, const Guid& source) const;
    // The daemon at `sender` has made the put of `source`, which replaces its earlier puts. The
    // samples of these must have been submitted to the store.
    void drop_replaced(const std::string& topic,
                       const Guid& source,
                       const discovery::Location& sender);
    // The group's further copies wait for the rule's `hold`, as samples from before a reboot do.
    void hold_new(const ServedGroup& group, const std::set<Guid>& earlier_authors);

  private:
    [[nodiscard]] bool has_own_state(const std::string& topic) const;
    void drop_copied_puts(const ServedGroup& group,
                          const std::function<bool(const Guid&)>& is_chosen);

    Context& context_;
    SourceTable& sources_;
    FleetTopics fleet_;
};

}  // namespace durability::service
