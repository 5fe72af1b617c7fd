// How the implementations differ where the standard leaves room, as a table by vendor id. Pure.
// Every entry was seen on the wire or read in the sources; the fact sheet (lib/rtps-interop.md)
// has the sections cited here. For a vendor that is not listed, each entry has the value that loses
// nothing and does no harm.
#pragma once

#include "base/time.hpp"
#include "discovery/endpoint_data.hpp"
#include "discovery/participant_data.hpp"
#include "model/guid.hpp"
#include "model/qos.hpp"
#include "model/sequence_number.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability::discovery {

// How a dispose or unregister of a keyed user sample has to look for the receiver to find the right
// instance (fact sheet 6.8).
enum class DisposeForm : std::uint8_t {
    key_hash_only,  // KEY_HASH and STATUS_INFO, no payload: Fast DDS takes a short key for the
                    // handle
    key_payload_and_hash,  // K payload and STATUS_INFO; the hash does no harm
};

struct PeerFacts {
    // All readers of a process share one view of a remote writer, and one expected number (12.1).
    bool shares_position{false};
    // An endpoint announces both HISTORY and RESOURCE_LIMITS, unless they have their defaults.
    // False: its announcement does not tell how many samples it keeps (2.4).
    bool announces_depth{false};
    // The source timestamp of an endpoint's announcement is the time of its creation (2.1).
    bool dates_endpoints{false};
    // A HEARTBEAT begins with the oldest sample that the writer still holds (5.5).
    bool announces_first_held{false};
    // A writer sends a HEARTBEAT once it has matched a reliable reader, even without a sample.
    bool is_heard_at_match{false};
    // A reader delivers a sample although it has had one with that PID_ORIGINAL_WRITER_INFO (5.2).
    bool takes_repeats{false};
    // A participant's default locator is a placeholder. Only its endpoints have true ones (1.3).
    bool has_placeholder_locator{false};
    DisposeForm dispose_form{DisposeForm::key_payload_and_hash};
    // A writer is known to forget an instance that it unregisters, and then to announce a lower
    // last number (4.1).
    bool drops_unregistered{false};
    // A reader takes no notice of coherent sets, and needs nothing that ends one (7).
    bool ignores_coherent_sets{false};
    // An announcement names only the address that it comes from: see name_only().
    bool names_one_address{false};
    // A full KEEP_LAST reader keeps the later source timestamp, whichever sample arrived last.
    bool evicts_by_timestamp{false};
    // A reader forgets the dispose of an instance of which it has had no value.
    bool drops_unknown_disposes{false};
    // A writer that waits for acknowledgments takes a sequence number, and fills it with a GAP
    // (5.5).
    bool numbers_requests{false};
    // Another announcement of an endpoint with several addresses can crash the process (1.3).
    bool needs_single_locator{false};
};

[[nodiscard]] PeerFacts peer_facts(VendorId vendor);

// The first number that a writer is certain to hold if its HEARTBEAT has that range.
[[nodiscard]] SequenceNumber first_held(VendorId vendor, SequenceRange announced);

// The depth that stands for the KEEP_ALL of a TRANSIENT_LOCAL writer; see requested_retention().
inline constexpr std::int32_t depth_of_keep_all = 5'000;

// What a writer asks a service to keep: its DURABILITY_SERVICE. If that names no history, a
// TRANSIENT_LOCAL writer asks for the history that it gives late readers itself (4.1).
[[nodiscard]] std::optional<DurabilityServiceQos> requested_retention(VendorId vendor,
                                                                      const EndpointQos& offered);

// It makes key hashes by another rule than Fast DDS 2 (6.5).
[[nodiscard]] bool is_fastdds_3(const ParticipantData& participant);

// Also of a participant that is gone, or was never met: prefixes of Fast DDS begin with the id of
// the vendor.
[[nodiscard]] bool is_fastdds(const GuidPrefix& participant);
// The vendor whose id the prefix begins with, as those of most vendors do without DDS Security.
[[nodiscard]] VendorId vendor_of(const GuidPrefix& participant);

// Names the process of a participant, as far as that matters: participants whose readers share one
// view of a remote writer have the same. The participants of a Cyclone DDS process receive at one
// address, and their prefixes begin alike (q_init.c; seen on the wire). Of other vendors each
// participant counts as a process.
[[nodiscard]] GuidPrefix process_of(const ParticipantData& participant);

// The ids that the participant's process may have in its own PID namespace. Fast DDS 2 announces
// none, but has the low 16 bits in its prefix (GuidUtils.hpp). Empty: nothing is known.
[[nodiscard]] std::vector<std::uint32_t> possible_process_ids(const ParticipantData& participant);

// How long a participant that starts may take to meet one that is there. Each tells the other of
// itself when it first hears of it; the new one may not listen yet, and then waits for the next
// announcement. Seen on the wire. Between hosts each step takes a round trip, and packets are lost.
[[nodiscard]] Duration time_to_meet(VendorId there, VendorId starts, bool is_between_hosts);

// Whether a reader of that vendor can miss the writer's first HEARTBEAT, and then gets the history
// only with a periodic one.
[[nodiscard]] bool may_await_periodic_heartbeat(VendorId reader, VendorId writer);

// "Cyclone DDS"; of vendors that are not known, the number: "vendor 0x0123".
[[nodiscard]] std::string vendor_name(VendorId vendor);

// What a living writer of that vendor, offering `offered`, sends late readers is what has not been
// acknowledged, not what its QoS keeps (4.1).
[[nodiscard]] bool forgets_acknowledged(VendorId vendor, DurabilityKind offered);

// Whether a reader finds the right instance for disposes and unregisters as that vendor's writers
// send them (6.8).
[[nodiscard]] bool understands_operations(VendorId reader, VendorId writer);

// Whether a reader of that vendor, requesting `requested`, asks a foreign writer for the numbers
// below the first HEARTBEAT it sees (4.4, 4.5).
[[nodiscard]] bool reader_pulls_history(VendorId vendor, DurabilityKind requested);

// Whether the reader may ignore a writer's numbers up to those that an earlier run of its program
// has taken (fact sheet 5.5).
[[nodiscard]] bool stores_position(const EndpointData& reader);

}  // namespace durability::discovery
