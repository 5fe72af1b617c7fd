// What needs an operator's attention after its cause has gone: lost versions, maps of strangers,
// and writers that have asked for more than their group keeps. Each lasts until it is dismissed,
// also across restarts. Keeps its records in the store. No I/O.
#pragma once

#include "model/status.hpp"
#include "service/core/context.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::service {

class ConcernTable {
  public:
    explicit ConcernTable(Context& context) : context_(context) {}

    // Ignores records of other types.
    void restore(const store::Record& record);
    void on_version_dropped(const store::VersionDropped& dropped);
    // See Publisher::is_stranger.
    void on_refused_map(const std::string& topic, const Publisher& stranger);
    // For each writer of an open group.
    void on_writer(const ServedGroup& group, const EndpointQos& writer);
    void on_group_removed(const GroupKey& key);
    // Returns how many concerns the topic had.
    std::uint64_t dismiss(const std::string& topic);

    [[nodiscard]] std::vector<DomainConcern> all() const;

  private:
    using Texts = std::map<std::string, std::string>;  // by topic

    void note(store::RecordType type,
              Texts& texts,
              const std::string& topic,
              const std::string& text);
    // The contract fields, as a rule has them, in which `request` exceeds the contract of its
    // group. Empty if a rule sets these.
    [[nodiscard]] std::vector<std::string> shortfall(const GroupMeta& request) const;

    Context& context_;
    Texts lost_versions_;  // the last reason
    Texts refused_maps_;   // the last stranger's host
    // A group's metadata, with the DURABILITY_SERVICE of a writer that has asked for more.
    std::map<GroupKey, GroupMeta> requests_;
};

}  // namespace durability::service
