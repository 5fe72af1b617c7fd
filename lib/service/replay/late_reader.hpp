// One reader of a delivery, and its states. A plain value; only its Delivery changes it.
#pragma once

#include "base/time.hpp"
#include "discovery/endpoint_data.hpp"
#include "discovery/location.hpp"
#include "service/replay/history_request.hpp"
#include "service/replay/join.hpp"
#include "service/replay/round/decision.hpp"
#include "service/replay/waiting.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::service {

struct LateReader {
    enum class State : std::uint8_t {
        waiting,     // for what must_wait() names
        deciding,    // the store lists the history, page by page
        monitoring,  // live writers send everything; the reader was shown nothing yet
        decided,     // its samples have no sequence numbers yet
        recording,   // the numbers are being saved
        sending,
        done
    };
    // How the daemon came to match the reader.
    enum class Entry : std::uint8_t {
        late,
        before_writers,  // it waited for the topic's first writer
        stayed,          // it was present when the daemon, or the topic, was last served
        returned,        // after its lease had expired
    };
    // Whether an answer of the reader's host may end the wait for `link_settles`; see HostPolls.
    enum class HostPoll : std::uint8_t {
        none,
        possible,
        started
    };
    // Why the current round runs, besides missing samples and doubts. See RoundInput.
    struct Request {
        bool is_resend_only{false};
        bool spares_sibling{false};                    // so only the newest values are resent
        std::vector<OrderedValue> gaps_at_siblings{};  // see is_reached()
        std::vector<Guid> follows{};        // the siblings that are not reached, see follows()
        bool reaches_older_sibling{false};  // which may have newer values from their writers
        bool has_crossed{false};       // a live value has replaced a sample that may be on its way
        bool was_never_served{false};  // by its record from the daemon's last run
        std::map<Guid, Arrival> released{};
    };

    discovery::EndpointData data;
    discovery::Location location;
    std::optional<std::uint64_t> daemon_run;  // set for the ingest reader of another daemon
    std::optional<RequestProgress> asked;     // the last request for the whole history
    Entry entry{Entry::late};
    MonoTime appeared{};
    MonoTime created{};         // by the timestamp of its announcement
    bool has_known_age{false};  // otherwise `created` is a guess
    MonoTime present_since{};   // from when it may have received the samples of live writers
    Duration lease{infinite_duration};  // of its participant
    bool precedes_daemon{false};        // it may have been there before the daemon started
    // The daemon's start, if the reader was created earlier. Else min().
    MonoTime created_before{MonoTime::min()};
    bool is_just_found{false};        // no group had matched the reader before
    bool was_cut_off{false};          // so its writers may have to discover it again
    bool is_on_returned_host{false};  // all leases of its host had expired until just now
    bool follows_outage{false};  // a process of its host was unreachable just before its discovery
    bool has_other_type{false};  // its ROS 2 type hash differs from that of the samples
    bool ignores_vendor_policies{false};  // it accepts a requested one only from its own vendor
    OrderingRule rule;

    State state{State::waiting};
    std::string reason;  // why the reader gets nothing, where that is so
    std::string cure;

    // What the reader may have to wait for.
    bool knows_us{false};
    bool types_may_differ{false};
    // From then on `types_may_differ` means that its process has refused the type.
    MonoTime refuses_type_from{MonoTime::max()};
    std::uint64_t ticket{0};  // of the request for the last arrival at its match
    MonoTime round_began{};
    MonoTime waiting_since{};  // that, or when this daemon took the reader over from another
    MonoTime last_waits_since{MonoTime::max()};  // see Delivery::wait_and_probe(); max(): not yet
    MonoTime siblings_until{MonoTime::min()};
    MonoTime link_settles{MonoTime::min()};  // writers behind the reader's link may be undiscovered
    HostPoll host_poll{HostPoll::none};
    GuidPrefix left_to{};  // another daemon
    MonoTime left_until{MonoTime::min()};
    // When the launches of the sources that it would get were probed. min(): not in this round.
    MonoTime launch_asked{MonoTime::min()};
    MonoTime link_asked{MonoTime::min()};  // likewise for the reader's own participant

    Join join;
    Request request;
    Round round;  // empty until the search begins, and once the reader is done
    Decision decision;
    ArrivalSet orphaned;               // of decision.promised, what ended writers left
    ArrivalSet deferred;               // of decision.deferred, what is left to the next round
    std::map<Guid, Arrival> withheld;  // see Decision::withheld; over all decisions
    std::map<Guid, Arrival> foreign;   // likewise
    bool has_decided{false};
    bool lacks_unreadable{false};  // it has got a GAP for a sample that the store could not read
    bool may_get_dispose{false};   // see Round::is_write_dispose()
    bool has_replay{false};        // the daemon may have sent it samples
    std::uint64_t resent{0};       // samples
    std::string_view resend_reason;
    MonoTime delivered{MonoTime::min()};  // when it last acknowledged a round
    MonoTime progress_due{MonoTime::max()};
    MonoTime reached_due{MonoTime::min()};  // when Progress::reached is next saved

    [[nodiscard]] bool is_daemon() const { return daemon_run.has_value(); }
    [[nodiscard]] bool has_request(RequestProgress::Phase phase) const {
        return asked && asked->phase == phase;
    }
    [[nodiscard]] bool wants_history() const {
        return data.qos.durability != DurabilityKind::volatile_ && !has_other_type;
    }
    [[nodiscard]] bool was_served_before() const {
        return entry == Entry::stayed || entry == Entry::returned;
    }
    // Before this match.
    [[nodiscard]] bool has_had_round() const {
        return was_served_before() && !request.was_never_served;
    }
    // Whether a link has hidden the reader since its creation, or its host's clock is behind.
    [[nodiscard]] bool is_found_late() const {
        return data.created.valid() && !precedes_daemon && !location.is_on_this_machine() &&
               after(created, Timing::unreachable) < appeared;
    }
    // All readers of a Cyclone DDS process share one expected sequence number.
    [[nodiscard]] bool shares_position() const;
    // Whether the reader requests the samples from before its match.
    [[nodiscard]] bool asks_for_history() const;
    // Whether the order in which it gets the values of an instance can leave it in a wrong state.
    [[nodiscard]] bool needs_repeats() const;
    // Whether the reader has the client filter, and instances that can be disposed.
    [[nodiscard]] bool is_filtered_table() const;
    // Whether the reader may have existed at that time.
    [[nodiscard]] bool existed_at(MonoTime time) const {
        return created < time || (was_served_before() && !has_known_age);
    }
    [[nodiscard]] bool is_open() const {
        return !decision.promised.empty() || !decision.deferred.empty() || !orphaned.empty();
    }
    // The part of the history that may still have to be sent.
    [[nodiscard]] ArrivalSet tail() const;
    // The same, together with what is left to the next round.
    [[nodiscard]] ArrivalSet unsent() const;
    // So many owed samples were outdated before they were sent.
    void note_superseded(std::size_t count);
};

[[nodiscard]] std::string_view name(LateReader::State state);
// Whether the transition is legal. A reader can leave in any state.
[[nodiscard]] bool may_follow(LateReader::State before, LateReader::State after);

}  // namespace durability::service
