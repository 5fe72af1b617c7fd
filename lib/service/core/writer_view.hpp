// The little that replay may read of the ingest participant.
#pragma once

#include "discovery/peer_facts.hpp"
#include "participant/participant.hpp"
#include "service/core/served_groups.hpp"

#include <algorithm>
#include <optional>

namespace durability::service {

// The writer may have dropped its samples below this number.
[[nodiscard]] inline SequenceNumber first_held(const SourceWriter& writer,
                                               const rtps::WriterStatus& status) {
    return discovery::first_held(writer.data.vendor,
                                 {status.announced_first, status.announced_last});
}

// Whether the daemon has caught up with the writer since their match. A best-effort writer gives
// no evidence against that.
[[nodiscard]] inline bool has_all_samples(const SourceWriter& writer,
                                          const std::optional<rtps::WriterStatus>& status) {
    return writer.data.qos.reliability == ReliabilityKind::best_effort ||
           (status && (status->heartbeat_seen || status->samples > 0) &&
            status->announced_last <= status->received);
}

class WriterView {
  public:
    explicit WriterView(const participant::Participant& ingest) : ingest_(ingest) {}

    // Nothing: the writer is not matched.
    [[nodiscard]] std::optional<rtps::WriterStatus> status(const Guid& writer) const {
        return ingest_.writer_status(writer);
    }
    // Whether the writer is on another host and has not said yet whether it has samples.
    [[nodiscard]] bool is_unheard(const SourceWriter& writer) const {
        const auto known = status(writer.data.guid);
        return !writer.location.is_local && !writer.has_written &&
               !(known && known->heartbeat_seen);
    }
    [[nodiscard]] const discovery::Spdp& participants() const { return ingest_.spdp(); }
    [[nodiscard]] const discovery::Sedp& endpoints() const { return ingest_.sedp(); }

  private:
    const participant::Participant& ingest_;
};

}  // namespace durability::service
