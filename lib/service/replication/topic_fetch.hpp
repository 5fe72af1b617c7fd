// Fetches from one other daemon what this one lacks of one topic. No I/O.
//
//   1. Open     the groups that the peer has offered, if the rules here keep them.
//   2. List     the sequence numbers that the store knows.
//   3. Request  the rest. A reply with further offers leads back to 1.
//   4. Verify   which losses the copies have ended, and which they have brought.
#pragma once

#include "service/replication/parts.hpp"
#include "service/replication/sync_message.hpp"

#include <map>
#include <set>

namespace durability::service {

class TopicFetch {
  public:
    // `due`: since when samples may be missing. MonoTime::min(): the first fetch from that daemon.
    TopicFetch(
        const DomainParts& parts, GuidPrefix peer, std::string topic, MonoTime due, MonoTime now);

    void on_listed(const store::SamplesListed& listed);
    void on_reply(const SyncReply& reply);
    // Returns whether the fetch is over.
    [[nodiscard]] bool step(Now now);

    // Null: no request is waiting for its reply.
    [[nodiscard]] const SyncRequest* request() const {
        return phase_ == Phase::requested ? &request_ : nullptr;
    }
    [[nodiscard]] MonoTime due() const { return due_; }
    // Nothing has arrived for a while, so writers and ordinary readers do not wait any longer.
    [[nodiscard]] bool is_stalled() const { return is_stalled_; }
    // The rules keep samples of the peer that could not be fetched.
    [[nodiscard]] bool is_partial() const { return is_partial_; }
    // The peer's replay writers whose samples this daemon does not keep.
    [[nodiscard]] std::set<EntityId> declined() const;
    [[nodiscard]] std::uint32_t live_writers() const { return reply_.live_writers; }

  private:
    enum class Phase : std::uint8_t {
        opening,
        listing,
        requested,
        verifying
    };
    // A group that takes the samples of an offer.
    struct Target {
        GroupKey key;
        std::set<Guid> earlier_authors;
    };
    // False: a group, its type or the announcement of an offered writer is still awaited.
    [[nodiscard]] bool open_channels(Now now);
    // Null: the group is declined.
    [[nodiscard]] ServedGroup* open_group(const GroupOffer& offer,
                                          discovery::EndpointData writer,
                                          Now now);
    void list_numbers(Phase next);
    void make_request();
    [[nodiscard]] std::uint64_t depth_at_peer(const GroupKey& key) const;
    void end_filled_losses();
    void hold_copies();
    void inherit_losses(Now now);
    void watch_progress(MonoTime now);

    DomainParts parts_;
    GuidPrefix peer_;
    MonoTime due_;
    Phase phase_{Phase::opening};
    std::map<EntityId, GroupOffer> offers_;
    std::map<EntityId, Target> targets_;
    SyncRequest request_;
    SyncReply reply_;                   // the final one
    std::set<std::uint64_t> listings_;  // the tickets that the store has not answered
    SourceNumbers stored_;
    bool is_partial_{false};
    bool is_stalled_{false};
    std::uint64_t progress_{0};
    MonoTime progress_at_;
};

}  // namespace durability::service
