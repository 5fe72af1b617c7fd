// The handshakes of one participant: who begins, repetitions, timeouts, and limits.handshakes.
//
// A handshake that times out gives up its slot but keeps its state, also across a restart: a stock
// peer that has answered a Request repeats that answer, and ignores any other Request.
#pragma once

#include "security/authentication/handshake.hpp"
#include "security/authentication/handshake_channel.hpp"
#include "security/authentication/notice.hpp"

#include "discovery/spdp.hpp"

#include <deque>
#include <map>
#include <set>
#include <vector>

namespace durability::security {

class Authenticator {
  public:
    static constexpr Duration timeout = std::chrono::seconds{10};
    // See security/handshake_abort.hpp, which needs links and keys.
    using Abort = std::vector<rtps::Transmit>(const HandshakeContext&,
                                              Agreement,
                                              const rtps::DestinationPtr&,
                                              std::int32_t);
    // All outlive the authenticator.
    struct Parts {
        const HandshakeContext& context;
        discovery::Spdp& spdp;
        discovery::StrangerBudget& strangers;
        Notices& notices;
        Abort& abort_handshake;
    };
    struct Outcome {
        GuidPrefix peer;
        tl::expected<Agreement, Refusal> result;
    };

    Authenticator(const Parts& parts, const HandshakeLimits& limits)
        : parts_(parts),
          max_active_(limits.in_progress),
          channel_(parts.context.own.guid.prefix, limits, parts.strangers) {}

    // The peer, which Spdp knows, has announced itself and needs a handshake. Begins or resumes
    // one, or waits for the peer to begin.
    void request(const GuidPrefix& peer, MonoTime now);
    // A submessage of the peer's handshake writer. It is examined by tick().
    void receive(const GuidPrefix& peer, const wire::Submessage& submessage, MonoTime now);
    // The peer uses an exchange key that no link has, so it regards a handshake as finished.
    void on_unknown_key(const GuidPrefix& peer, MonoTime now);
    // The peer has answered under the keys in use. Only a handshake that it has begun goes on.
    void settle(const GuidPrefix& peer);
    void forget(const GuidPrefix& peer);

    // Does the arithmetic of a few handshakes at most, so that a crowd does not stall the loop.
    [[nodiscard]] std::vector<Outcome> tick(MonoTime now);
    // The peers whose handshake has taken much longer than one should; each once in a timeout.
    [[nodiscard]] std::vector<GuidPrefix> take_stalled(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }
    // Ready to send. What goes to a stranger has been charged to its budget.
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();
    [[nodiscard]] std::size_t active() const { return active_.size(); }

    void take_records(KeyRecords& records);
    // Ignores the records of others. One that is no longer valid is removed.
    void restore(const std::string& name, const GuidPrefix& peer, ByteView record);
    // Forgets restored handshakes whose peers Spdp does not know.
    void forget_unknown();

  private:
    struct Attempt {
        std::optional<Handshake> handshake;
        wire::MessageIdentity identity;  // of the handshake's last token
        wire::MessageIdentity related;
        std::optional<wire::SecurityMessage> inbox;
        std::optional<Refusal> refusal;  // of the last message that was examined
        MonoTime ends{MonoTime::max()};  // max: dormant
        MonoTime due{MonoTime::max()};   // of the next repetition
        MonoTime stalls{MonoTime::max()};
        MonoTime final_due{MonoTime::max()};  // max: nothing shows that the peer has sent its Final
        std::int32_t aborts{0};               // repetitions of abort_handshake()
        Duration delay{};
        std::optional<std::size_t> excessive_size;  // of a message that tick() has to refuse
        bool awaits_budget{false};  // the last message was too large for the stranger's budget
        bool has_sent{false};       // any message
        bool wants_slot{false};
        bool was_refused{false};

        void wake(MonoTime now);
        void sleep() { ends = due = stalls = MonoTime::max(); }
    };

    [[nodiscard]] bool initiates_with(const GuidPrefix& peer) const;
    [[nodiscard]] bool take_slot(const GuidPrefix& peer, Attempt& attempt, MonoTime now);
    void initiate(const GuidPrefix& peer, Attempt& attempt, MonoTime now);
    [[nodiscard]] std::optional<Outcome> examine(const GuidPrefix& peer,
                                                 Attempt& attempt,
                                                 const wire::SecurityMessage& message,
                                                 MonoTime now);
    [[nodiscard]] Outcome refuse(const GuidPrefix& peer,
                                 Attempt& attempt,
                                 const Handshake::Failure& failure,
                                 std::string_view limit = "limits.grants");
    [[nodiscard]] Outcome refuse_size(const GuidPrefix& peer, Attempt& attempt);
    [[nodiscard]] Outcome expire(const GuidPrefix& peer, Attempt& attempt);
    // The handshake has a new token.
    void send_new(const GuidPrefix& peer, Attempt& attempt, MonoTime now);
    void send(const GuidPrefix& peer, Attempt& attempt, MonoTime now);
    // False if the handshake is not to be aborted.
    [[nodiscard]] bool send_abort(const GuidPrefix& peer, Attempt& attempt, MonoTime now);

    Parts parts_;
    std::size_t max_active_;
    HandshakeChannel channel_;
    std::deque<rtps::Transmit> aborts_;
    std::map<GuidPrefix, Attempt> attempts_;
    std::map<GuidPrefix, IpAddress> active_;  // who holds a slot, with its address
    std::set<GuidPrefix> changed_;            // since take_records()
    GuidPrefix last_examined_;                // so that every peer gets its turn
    MonoTime due_{MonoTime::max()};
};

}  // namespace durability::security
