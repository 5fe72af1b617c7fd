// What ingest and replay need of the exchange with other daemons; see service/replication. This
// base class is a daemon without peers.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"
#include "model/location.hpp"

#include <string>

namespace durability::service {

class PeerSync {
  public:
    PeerSync() = default;
    PeerSync(const PeerSync&) = delete;
    PeerSync& operator=(const PeerSync&) = delete;
    virtual ~PeerSync() = default;

    [[nodiscard]] virtual bool has_members() const { return false; }
    // Whether a member can be reached.
    [[nodiscard]] virtual bool has_peers() const { return false; }
    // Whether that replay participant is a member's, and has nothing of the topic that was purged
    // here.
    [[nodiscard]] virtual bool takes_copies(const GuidPrefix& /*sender*/,
                                            const std::string& /*topic*/) const {
        return false;
    }
    // Whether a member has run on the host of that remote participant, in this run.
    [[nodiscard]] virtual bool is_member_host(const Location& /*location*/) const { return false; }
    // The other daemons may have samples of the topic that this one lacks.
    virtual void fetch(const std::string& /*topic*/, MonoTime /*now*/) {}
    // Just after the start, a fetch of the topic is due from the daemons that are yet to be found.
    virtual void expect_peers(const std::string& /*topic*/) {}
    // This daemon may have samples of the topic that the others lack.
    virtual void announce_change(const std::string& /*topic*/) {}
    // A daemon that is down misses the goodbye of this EXCLUSIVE writer. announce_change() follows.
    virtual void announce_exit(const Guid& /*writer*/) {}
    // Whether a fetch that was due at `time` is still making progress. MonoTime::min() stands for
    // the first fetch from each daemon.
    [[nodiscard]] virtual bool is_fetching(const std::string& /*topic*/, MonoTime /*time*/) const {
        return false;
    }

    [[nodiscard]] static PeerSync& none() {
        static PeerSync alone;
        return alone;
    }
};

}  // namespace durability::service
