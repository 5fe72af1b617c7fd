// Decides which discovered writers are recorded, and in which group. Remembers the others with
// the reason. No I/O.
#pragma once

#include "discovery/spdp.hpp"
#include "service/core/context.hpp"
#include "service/core/source_table.hpp"
#include "service/ros/ros_graph.hpp"
#include "service/rules/contract_resolver.hpp"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace durability::service {

// See GroupKey::offer.
[[nodiscard]] Buffer offer_of_group(const GroupMeta& meta);

class Admission {
  public:
    struct Candidate {
        discovery::EndpointData data;
        ServeVerdict verdict{ServeVerdict::no_room};
        const TopicRule* rule{nullptr};  // lives as long as the configuration in force
        discovery::Location location;
    };

    Admission(Context& context,
              const discovery::Spdp& spdp,
              const RosGraph& graph,
              const SourceTable& sources)
        : context_(context), spdp_(spdp), graph_(graph), sources_(sources) {}

    // `is_confined` is set for the writer of another daemon, whose own location does not tell.
    [[nodiscard]] GroupKey key_for(const discovery::EndpointData& writer,
                                   std::optional<bool> is_confined = {}) const;
    [[nodiscard]] Candidate judge(const discovery::EndpointData& writer) const;
    void refuse(const Candidate& writer);
    // Nothing: the writer was not refused.
    std::optional<Candidate> forget(const Guid& writer);
    // Between these two, crash cover leaves the writer's topic alone. See StreamWatch.
    void on_stream(const discovery::EndpointData& writer) {
        streams_.emplace(group_key(writer).topic, writer.guid);
    }
    void on_stream_ended(const Guid& writer);
    // The writers that crash cover refused may be judged otherwise now.
    void invalidate() { is_stale_ = true; }
    // So may those of these writers that are too weak, because their topic is kept now.
    void invalidate(const std::set<Guid>& writers);
    // The same for all refused writers.
    void invalidate_all();
    // Returns the refused writers that are to be recorded now.
    [[nodiscard]] std::vector<discovery::EndpointData> review();
    [[nodiscard]] const std::map<Guid, Candidate>& refused() const { return refused_; }

  private:
    Context& context_;
    const discovery::Spdp& spdp_;
    const RosGraph& graph_;
    const SourceTable& sources_;
    std::map<Guid, Candidate> refused_;
    std::set<Guid> provisional_;                // of these, the verdict can change without a reload
    std::multimap<std::string, Guid> streams_;  // by topic
    bool is_stale_{false};
};

}  // namespace durability::service
