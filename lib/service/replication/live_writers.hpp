// The live writers of a topic that two daemons should both record. A daemon that has not matched
// one of them would lose its next samples if the other daemon stopped.
#pragma once

#include "service/core/writer_view.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replication/parts.hpp"

namespace durability::service {

struct LiveWriters {
    std::uint32_t discovered{0};
    std::uint32_t recorded{0};  // of these, those whose samples so far are with the store
};

[[nodiscard]] inline LiveWriters count_live_writers(const DomainParts& parts,
                                                    const std::string& topic,
                                                    const GuidPrefix& peer) {
    const Location there = parts.replay_side.spdp().location_of(peer);
    LiveWriters count;
    for (const ServedGroup* group : parts.context.groups.of_topic(topic)) {
        if (!group->policy.is_shared_with_daemons) continue;
        for (const auto& [guid, writer] : group->writers) {
            if (parts.sources.is_silent(*group, writer) ||
                !discovery::could_discover(writer.location, there))
                continue;
            ++count.discovered;
            if (has_all_samples(writer, parts.ingest_side.writer_status(guid)) &&
                !parts.ingest.writers().delays(topic))
                ++count.recorded;
        }
    }
    return count;
}

}  // namespace durability::service
