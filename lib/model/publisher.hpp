// What the daemon remembers about the writer of stored samples, and its record in the store
// (store/LOG-FORMAT.md). Plain values.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "model/guid.hpp"
#include "model/location.hpp"
#include "model/process_end.hpp"
#include "model/rtps_time.hpp"
#include "model/sequence_number.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace durability {

// Another host's clock counts as synchronized if a sample arrives within this of its timestamp.
inline constexpr Duration clock_tolerance = std::chrono::milliseconds{100};

// What is known of a writer's clock. The first three are stored.
enum class WriterClock : std::uint8_t {
    unknown = 0,
    synchronized = 1,
    not_ahead = 2,  // its samples arrived late: they were delayed, or it is behind
    local = 3,      // this host's, since its last boot
};

// The source timestamps of a writer's samples that have arrived after newer values of other
// writers. Those values were written before `until`.
struct Overtaken {
    Timestamp from{};
    Timestamp until{};

    [[nodiscard]] bool contains(Timestamp written) const {
        return from <= written && written < until;
    }
    friend bool operator==(const Overtaken&, const Overtaken&) = default;
};

// When a value was written.
struct WriteOrder {
    // Grows with the order of reception. 0: the value is a copy, and its reception says nothing.
    std::uint64_t received{0};
    Timestamp written{invalid_timestamp};
    WriterClock clock{WriterClock::unknown};
    Overtaken overtaken{};  // of the value's writer

    // By source timestamp if one clock gave both, or if one value is a copy. Also if they are
    // further apart than clock_tolerance, the earlier one is from a synchronized clock, and the
    // later one from a clock that is not ahead, or if the later one is known to have overtaken the
    // other. Otherwise by reception, because the clocks of two hosts or two boots may disagree.
    [[nodiscard]] bool is_newer_than(const WriteOrder& other) const;
    // The same, or newer by source timestamp.
    [[nodiscard]] bool may_be_newer_than(const WriteOrder& other) const;
    friend bool operator==(const WriteOrder&, const WriteOrder&) = default;
};

struct Publisher {
    // The numbers of these enumerations are stored.
    enum class End : std::uint8_t {
        none = 0,
        unknown = 1,  // the daemon did not see the end
        exit = 2,
        crash = 3,  // on another host, also a lost link
    };
    enum class Origin : std::uint8_t {
        discovered = 0,
        copied = 1,     // `location` is that of the router or daemon that sent the samples
        old_store = 2,  // `location` is not known
        put = 3,        // no participant: the samples came through the control socket
        lost = 4,       // the record was in a file that could not be read; nothing is known
    };
    enum class Readers : std::uint8_t {
        none = 0,
        unconfined = 1,
        all = 2
    };
    // Why crash cover no longer stands in for the publisher.
    enum class CoverEnd : std::uint8_t {
        none = 0,
        launch_ended = 1,
        node_returned = 2,
        replaced = 3,  // by another publisher's newer value, or by a purge
    };
    Origin origin{Origin::old_store};
    End end{End::unknown};
    Location location{};
    std::string node{};     // of ROS 2; empty: not known
    std::string program{};  // the name of the process, or the origin of a put; empty: not known
    bool is_of_earlier_boot{false};
    // The readers that may have had a newer value from a writer that the daemon did not record.
    Readers outdated_for{Readers::none};
    // When the first reader began to wait for the rule's `hold`. max(): no reader has yet. min():
    // a new sample has ended the hold.
    MonoTime held_since{MonoTime::max()};
    std::map<std::string, WriteOrder> frames{};  // the child frames, on a tf_static topic
    // Set for a put, and for a Fast DDS writer whose GUID does not tell, as under DDS Security.
    VendorId vendor{vendor::unknown};
    WriterClock seen_clock{WriterClock::unknown};  // by the arrival of its samples
    // The last number of a writer that was deleted with autodispose; 0 after any other end.
    SequenceNumber autodisposed_at{0};
    // Its samples up to this arrival are from before it last began its sequence numbers anew.
    std::uint64_t restarted_after{0};
    // Of a persistence GUID: the writer whose samples were last taken under it.
    Guid endpoint{};
    CoverEnd cover_end{CoverEnd::none};
    MonoTime ended_at{MonoTime::min()};        // within one boot; min(): not known
    std::set<std::string> inherited_frames{};  // of a predecessor, and never published by this one
    // A put on this host had the same samples, so they count as its own.
    bool is_imported{false};
    // A publisher on another host has replaced these samples, which the fleet had delivered. They
    // stay for confined readers until its next delivery.
    bool is_displaced{false};
    // Its host may not replace the kept map, so its own map is not served, and becomes a version.
    bool is_stranger{false};
    // Another daemon has sent samples up to this number, so their arrival does not order them.
    SequenceNumber copied_through{0};
    Overtaken overtaken{};  // the last late backlog, or the samples that have changed groups
    ProcessEnd process_end{};
    std::map<std::string, std::string> parents{};  // by child frame; only of a discovered publisher

    [[nodiscard]] bool is_live() const { return end == End::none; }
    // Whether the publisher has vanished without being told to stop, or has said goodbye and then
    // exited with an error. A signal after a goodbye only cuts a shutdown short.
    [[nodiscard]] bool has_failed() const {
        return end == End::crash ? !process_end.is_intended()
                                 : end == End::exit && process_end.is_error_exit();
    }
    [[nodiscard]] WriterClock clock() const {
        if (is_of_earlier_boot) return WriterClock::unknown;
        return origin == Origin::discovered && location.is_local ? WriterClock::local : seen_clock;
    }
    [[nodiscard]] WriteOrder with_clock(const WriteOrder& order) const {
        return {order.received, order.written, clock(), overtaken};
    }
    // Nothing: the publisher has not published the frame.
    [[nodiscard]] std::optional<WriteOrder> order_of(const std::string& frame) const;
    friend bool operator==(const Publisher&, const Publisher&) = default;
};

// See EndpointOwner::end. Empty also for a publisher that the daemon has not discovered itself.
[[nodiscard]] std::string_view name_of_end(const Publisher& publisher);

// Publisher::program of a source whose samples another daemon has replayed.
inline constexpr std::string_view another_daemon = "another daemon";
// The same for a router. Before 0.9.0 the program of both was empty.
inline constexpr std::string_view a_router = "a router";
// Whether this host has the source's samples only from another daemon.
[[nodiscard]] bool is_daemon_copy(const Guid& source, const Publisher& publisher);
// For the publisher of a put, or an imported one: whether a reader there gets its samples. A put
// that is confined to this host has Location::has_only_loopback.
[[nodiscard]] bool put_reaches(const Publisher& publisher, const Location& reader);
// Whether other daemons may get the source's samples. Of puts they get only an operator's on this
// host, because each further way would bring the same state under another GUID.
[[nodiscard]] bool is_passed_to_daemons(const Guid& source, const Publisher& publisher);

[[nodiscard]] Buffer encode(const Publisher& publisher);
// These return nothing for bytes of another kind.
[[nodiscard]] std::optional<Publisher> decode_publisher(ByteView value);
// Reads a publisher's record of store format 2.
[[nodiscard]] std::optional<Publisher> decode_author(ByteView value);

}  // namespace durability
