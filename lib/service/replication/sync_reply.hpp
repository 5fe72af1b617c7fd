// Serves the request of another daemon. The samples go out as an ordinary replay. No I/O.
#pragma once

#include "service/replication/parts.hpp"
#include "service/replication/sync_message.hpp"

namespace durability::service {

// To be called again, with the same `ticket` of this daemon, until it returns the reply.
[[nodiscard]] std::optional<SyncReply> serve_sync_request(const DomainParts& parts,
                                                          const GuidPrefix& peer,
                                                          const SyncRequest& request,
                                                          std::uint64_t ticket,
                                                          MonoTime now);

// Whether a live writer is still to send this daemon what it has skipped at the other one.
[[nodiscard]] bool expects_gap_samples(const DomainParts& parts, const SyncRequest& request);
// Whether samples of the request's gaps wait here, and so are neither stored nor a recorded loss.
[[nodiscard]] bool delays_gap_samples(const DomainParts& parts, const SyncRequest& request);

}  // namespace durability::service
