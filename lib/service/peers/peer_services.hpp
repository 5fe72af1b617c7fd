// The other daemons of the domain: who they are, what they serve, to whom this one yields, and whom
// a late reader belongs to (precedence.hpp). Owns the yields and takeovers. No I/O; belongs to the
// loop.
#pragma once

#include "base/time.hpp"
#include "participant/participant.hpp"
#include "service/core/context.hpp"
#include "service/core/identity.hpp"
#include "service/peers/deferrals.hpp"
#include "service/peers/precedence.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace durability::service {

// What a remote participant that `participant` knows says of itself, if it is a daemon's.
[[nodiscard]] std::optional<ServiceAnnouncement> service_of(
    const participant::Participant& participant, const GuidPrefix& remote);
[[nodiscard]] bool is_service(const participant::Participant& participant,
                              const GuidPrefix& remote,
                              ServiceRole role);

class PeerServices {
  public:
    // Others are met, and judged, by their replay participants, as the own replay one knows them.
    // `own`: as the replay participant was announced first.
    PeerServices(Context& context,
                 participant::Participant& replay,
                 const SourceTable& sources,
                 ServiceAnnouncement own)
        : context_(context), replay_(replay), own_(std::move(own)), deferrals_(context, sources) {}

    // An earlier run yielded to a daemon, or took a participant: if that is among the remembered
    // peers, so does this one. Ignores records of other kinds.
    void restore(const store::Record& record);
    // Remembered peers are known; the network is about to hear of us.
    void start(Now now);

    void on_participant(const discovery::ParticipantData& data, Now now);
    void on_participant_lost(const GuidPrefix& prefix, discovery::LossReason reason, Now now);
    // The participant and this daemon can talk to each other now.
    void on_participant_reached(const GuidPrefix& prefix, Now now);
    void on_writer_found(const discovery::EndpointData& writer);
    void on_writer_lost(const Guid& writer);

    // The priority or the members may have changed; the next tick() announces them.
    void follow_config();
    [[nodiscard]] Deferrals& deferrals() { return deferrals_; }
    [[nodiscard]] const Deferrals& deferrals() const { return deferrals_; }

    // Looks who was heard, and yields where it is time; announces it. True: judge() may answer
    // otherwise than before the last call.
    [[nodiscard]] bool tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;

    // Whether this daemon serves a reader that `group` matches. `appeared`: when it did so first;
    // `left_to`: the owner in the last answer.
    [[nodiscard]] Precedence judge(const ServedGroup& group,
                                   const discovery::EndpointData& reader,
                                   MonoTime appeared,
                                   const GuidPrefix& left_to,
                                   const std::function<bool(const GuidPrefix&)>& is_unreachable,
                                   MonoTime now) const;
    // Whether unrelated daemons keep this one from answering the reader's question.
    struct Objection {
        bool is_lasting{false};             // until the daemons or their claims change
        MonoTime until{MonoTime::min()};    // a daemon that was just met may still claim the topic
        std::vector<GuidPrefix> daemons{};  // these go first, as long as they can be reached
    };
    [[nodiscard]] Objection objection_to(const discovery::EndpointData& reader,
                                         const Location& location);
    // It is this daemon's to serve, since no better one knows it.
    void take(const GuidPrefix& participant);
    // The daemon to which this one leaves late readers of the topic; empty: none.
    [[nodiscard]] std::string owner_of(const std::string& topic) const;
    // Without a good-bye; it may be back.
    [[nodiscard]] bool had_lost(const GuidPrefix& replay) const {
        const auto known = peers_.find(replay);
        return known != peers_.end() && known->second.missed;
    }
    // "the daemon on host alpha (priority 5)"; also of one that was lost lately.
    [[nodiscard]] std::string describe(const GuidPrefix& replay) const;

  private:
    struct Peer {
        GuidPrefix prefix;  // of its replay participant
        ServiceAnnouncement said;
        bool alive{true};
        bool is_local{false};           // on this host
        bool missed{false};             // lost without a good-bye, and perhaps back
        bool is_of_earlier_run{false};  // that run missed it, and this one has not heard it
        bool confirmed{false};
        MonoTime heard{MonoTime::min()};  // to announce itself, last
        MonoTime confirmed_at{MonoTime::max()};
        MonoTime since{};       // we have known its present run
        MonoTime turn_since{};  // it may have had to wait for another daemon before
        std::optional<MonoTime> outranks_since;
        std::optional<MonoTime> yielded_since;
        // When it was last heard before a participant was taken. It may not have learnt of that.
        std::optional<MonoTime> heard_before_take;
        Marks claims_seen;  // by Deferrals, since it was met
        std::map<GuidPrefix, MonoTime> yields_seen;
        std::map<std::string, std::set<Guid>> writers;  // by topic
        // A daemon that announces no list may know any participant.
        [[nodiscard]] bool may_know(const GuidPrefix& participant) const {
            return !said.knows || said.knows->contains(participant);
        }
        [[nodiscard]] ServiceRank rank() const {
            return {said.priority, prefix, !said.membership.others.empty()};
        }
    };
    // Which of two daemons goes first for one reader, whatever they have yielded.
    enum class Lead : std::uint8_t {
        by_rank,
        theirs,
        ours
    };
    [[nodiscard]] Lead lead_of(const Peer& peer,
                               const std::string& topic,
                               const Location& reader) const;
    [[nodiscard]] bool answers_first(const Peer& peer,
                                     const discovery::EndpointData& reader,
                                     Lead lead) const;
    // Whether that daemon, or a member of its set, is on the reader's host.
    [[nodiscard]] bool is_set_near(const Membership& set, const Location& reader) const;
    [[nodiscard]] bool is_unrelated(const Peer& peer) const {
        return !own_.membership.includes(peer.said.membership);
    }
    // Whether this daemon defers the topic to the peer, or to a member of its set.
    [[nodiscard]] bool defers_to(const Peer& peer, const std::string& topic) const;
    [[nodiscard]] PeerClaim claim_of(const Peer& peer,
                                     const ServedGroup& group,
                                     const discovery::EndpointData& reader,
                                     MonoTime appeared) const;
    // Returns whether a deferral may have changed.
    bool review_claims(Now now);
    [[nodiscard]] ServiceRank own_rank() const;
    // Of the replay participant, with whom it yields to.
    [[nodiscard]] discovery::Properties properties() const;
    [[nodiscard]] Duration window() const { return context_.timing().peer_decision; }
    [[nodiscard]] bool outranks_us(const Peer& peer) const;
    // One was lost without a good-bye, and is not back.
    [[nodiscard]] bool is_any_missing(bool counts_earlier_runs) const;
    [[nodiscard]] bool make_room(const ServiceRank& newcomer);
    [[nodiscard]] bool matches(const Peer& peer, const discovery::EndpointData& reader) const;
    [[nodiscard]] MonoTime acquainted_at() const;
    // When it is time to yield to it; MonoTime::max() when it is not, or was done.
    [[nodiscard]] MonoTime yield_at(const Peer& peer) const;
    // Other daemons are to hear which participants this one knows now.
    void on_acquaintance(Now now);
    void listen(Peer& peer, Now now);
    void note(Peer& peer, const ServiceAnnouncement& said, Now now);
    void yield(Peer& peer, MonoTime since);
    void yield_again(Peer& peer, Now now);
    void stop_yielding(Peer& peer);
    // For the next run.
    void remember(Standpoint standpoint, const GuidPrefix& participant);
    void forget(Standpoint standpoint, const GuidPrefix& participant);
    void report(EventKind kind, const Peer& peer, Now now);

    Context& context_;
    participant::Participant& replay_;
    ServiceAnnouncement own_;
    Deferrals deferrals_;
    MonoTime review_due_{MonoTime::max()};
    MonoTime reviewed_{MonoTime::min()};
    std::size_t reviewed_groups_{0};    // their number at the last tick
    std::map<GuidPrefix, Peer> peers_;  // by replay participant
    std::set<GuidPrefix> restored_;
    std::set<GuidPrefix> taken_;  // participants
    // Participants that another daemon may take over, with the end of the wait for its claim.
    std::map<GuidPrefix, MonoTime> contested_;
    MonoTime acquaintances_due_{MonoTime::max()};
    MonoTime started_{MonoTime::max()};
    bool announcement_due_{false};
    bool has_changed_{false};
};

}  // namespace durability::service
