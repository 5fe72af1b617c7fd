// Several daemons in one domain: what they tell each other, and which of them serves a late reader
// (durabilityd(8), SEVERAL DAEMONS). Pure.
//
// A daemon of higher rank serves; the others *yield* to it, and say so in their announcement. What
// was announced, not what anybody thinks of ranks, decides: who has not yielded yet serves, so that
// every reader has exactly one daemon also while the ranks are being settled. Two clocks are never
// compared: a daemon goes by when it first saw the reader and when it first saw the other one
// yield. Both see either with a delay of their own, and the window makes up for it: a reader of
// that window may be served twice, and none is left out.
#pragma once

#include "base/time.hpp"
#include "discovery/participant_data.hpp"
#include "model/guid.hpp"
#include "model/member_names.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::service {

// Participants or topics as a daemon names them to another one: few octets for each, by a hash.
class Marks {
  public:
    // What one announcement has room for; beyond, add() is false.
    static constexpr std::size_t most = 1'024;

    [[nodiscard]] static std::uint32_t of(const GuidPrefix& participant);
    [[nodiscard]] static std::uint32_t of(std::string_view topic);
    bool add(const auto& named) {
        if (marks_.size() >= most) return false;
        marks_.insert(of(named));
        return true;
    }
    [[nodiscard]] bool contains(const auto& named) const { return marks_.contains(of(named)); }
    [[nodiscard]] const std::set<std::uint32_t>& all() const { return marks_; }
    // Texts of a length that every daemon reads, at least one; and back.
    [[nodiscard]] std::vector<std::string> to_texts() const;
    void add_text(std::string_view text);
    friend bool operator==(const Marks&, const Marks&) = default;

  private:
    std::set<std::uint32_t> marks_;
};

enum class ServiceRole : std::uint8_t {
    ingest,
    replay
};

// What a participant of a daemon says of itself.
struct ServiceAnnouncement {
    ServiceRole role{ServiceRole::ingest};
    std::uint64_t priority{0};
    std::string host;
    // Greater with each start: what it says then is not a change of what an earlier run said.
    std::uint64_t run{0};
    // Replay participants of daemons that it leaves late readers to.
    std::vector<GuidPrefix> yields_to;
    // Participants that it and they can talk to; nothing: it does not say, and counts as knowing
    // everybody.
    std::optional<Marks> knows{};
    // Participants whose late readers it serves although it yields: the better daemon did not know
    // them.
    Marks takes{};
    Membership membership{};
    // For unrelated daemons: the topics that it claims, and those that it has groups of although
    // another daemon had them first; see Deferrals.
    Marks keeps{};
    Marks defers{};
    friend bool operator==(const ServiceAnnouncement&, const ServiceAnnouncement&) = default;
};
// Notice is taken of so many others, those that go first: beyond, readers may be served twice.
inline constexpr std::size_t max_peer_services = 8;

[[nodiscard]] discovery::Properties to_properties(const ServiceAnnouncement& announcement);
// Nothing for participants that are not a daemon's. What cannot be read counts as not said.
[[nodiscard]] std::optional<ServiceAnnouncement> service_announcement(
    const discovery::ParticipantData& participant);

struct ServiceRank {
    std::uint64_t priority{0};
    GuidPrefix prefix;  // of the replay participant
    bool has_members{false};
};
// The higher priority, then a member of a set, then the lower GUID.
[[nodiscard]] bool outranks(const ServiceRank& one, const ServiceRank& other);

// Another daemon, as far as one reader is concerned. Times are those of the daemon that asks;
// MonoTime::min(): before it started.
struct PeerClaim {
    ServiceRank rank;
    // Within its lease.
    bool alive{true};
    // Heard in this run, not only remembered from an earlier one.
    bool confirmed{true};
    MonoTime heard{};  // last
    // It has a replay writer that matches the reader.
    bool matches{false};
    // Heard then or later, it has served the reader if that is its own, and has said whether it
    // knows it.
    MonoTime decided_by{MonoTime::min()};
    bool knows{true};
    // It has taken the reader's participant from the daemons that it yields to.
    bool takes{false};
    // Only one of the two daemons is on the reader's host: that one, or this one.
    bool is_nearer{false};
    bool is_farther{false};
    bool is_silent{false};       // not heard since the reader appeared
    bool is_unreachable{false};  // it has left the probes of Timing::unreachable unanswered
    // Until then its writers may not all be known.
    MonoTime settled_at{MonoTime::min()};
    // Since when we yield to it.
    std::optional<MonoTime> yielded_since;
    std::map<GuidPrefix, MonoTime> yields_to;  // and when that was first seen
};

struct PrecedenceQuestion {
    ServiceRank own;
    MonoTime appeared{};  // the reader, to us
    // Whom we took it to belong to before; matters when that one is lost.
    GuidPrefix left_to{};
    // We have taken its participant from the daemons that we yield to.
    bool is_taken{false};
    Duration window{};
    // Until then daemons that are there may not be known, or not be heard again, yet.
    MonoTime acquainted_at{MonoTime::min()};
    std::span<const PeerClaim> peers;
};

struct Precedence {
    enum class Standing : std::uint8_t {
        ours,
        waiting,  // it is another daemon's, if that is alive
        theirs    // for good: another daemon has had its time to serve it
    };
    Standing standing{Standing::ours};
    GuidPrefix owner{};  // unknown_prefix: nobody's yet
    // When waiting: the answer may change by then without anything being heard.
    MonoTime until{MonoTime::max()};
    // It is ours because the daemon that goes first does not know its participant, or is cut off.
    bool is_unknown_to_owner{false};
    std::vector<GuidPrefix> probes{};  // the silent daemons that it waits for
};
[[nodiscard]] Precedence judge_precedence(const PrecedenceQuestion& question, MonoTime now);

}  // namespace durability::service
