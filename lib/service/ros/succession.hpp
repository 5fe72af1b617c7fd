// Carries out rule H6 of lib/semantics.md: finds the ended sources that have a successor
// (succession_rules.hpp, map_succession.hpp), has their state saved as a version, and purges them.
// Samples that confined readers still need become Publisher::is_displaced instead. No I/O.
#pragma once

#include "service/core/source_table.hpp"
#include "service/ros/frame_table.hpp"
#include "service/ros/imports.hpp"
#include "service/ros/strangers.hpp"

#include <set>
#include <string>
#include <vector>

namespace durability::service {

// Whether the source's node has started again and published since `last_heard`, although the
// source's lease may last. min(): the source was not heard in this run.
[[nodiscard]] bool has_successor(const SourceTable& sources,
                                 const ServedGroup& group,
                                 const Guid& source,
                                 MonoTime last_heard);

class Succession {
  public:
    Succession(Context& context,
               SourceTable& sources,
               FrameTable& frames,
               const Imports& imports,
               Strangers& strangers)
        : context_(context),
          sources_(sources),
          frames_(frames),
          imports_(imports),
          strangers_(strangers) {}

    // The next settle() compares the source with all publishers of the topic.
    void look_for_successor(const std::string& topic, const Guid& source);
    // The source has answered a probe, and so has outlived the sources that ended before.
    void on_answered(const ServedGroup& group, const Guid& source);
    // The successors' samples must have been submitted to the store.
    void settle(ServedGroup& group);

  private:
    // A stranger succeeds no publisher, and none succeeds it.
    [[nodiscard]] bool takes_part(const Guid& source) const {
        return sources_.contains(source) && !sources_.of(source).is_stranger;
    }
    void settle_covered_map(ServedGroup& group);
    void settle_kept_map(ServedGroup& group);
    // Makes a version of the map of each stranger that has ended, and purges it.
    void settle_strangers(ServedGroup& group);
    void settle_nodes(ServedGroup& group);
    // Makes a version of each replaced map, and purges it. `others` has all sources of the map.
    void replace_maps(ServedGroup& group, std::vector<Guid> replaced, std::set<Guid> others);
    // The sources whose maps can take the place of those in `group`.
    [[nodiscard]] std::set<Guid> map_sources(const ServedGroup& group) const;
    // Has the store keep the state that these publishers left.
    void save_versions(const ServedGroup& group, const std::vector<Guid>& outdated);
    void purge_succeeded(ServedGroup& group, const Guid& source);
    // Whether confined readers would be left without a state that the fleet has delivered.
    [[nodiscard]] bool stays_for_confined(const ServedGroup& group,
                                          const PublisherLife& life) const;

    Context& context_;
    SourceTable& sources_;
    FrameTable& frames_;
    const Imports& imports_;
    Strangers& strangers_;
};

}  // namespace durability::service
