// How the implementations differ where the standard leaves room, as a table by vendor id. Pure.
// Every entry was seen on the wire or read in the sources; the fact sheet (lib/rtps-interop.md)
// has the sections cited here. Vendors that are not listed get the behaviour of the standard.
#pragma once

#include "base/time.hpp"
#include "discovery/participant_data.hpp"
#include "model/guid.hpp"
#include "model/qos.hpp"

#include <cstdint>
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
    // A KEEP_LAST history is ordered by source timestamp, not by arrival (5.4).
    bool orders_by_source_timestamp{false};
    DisposeForm dispose_form{DisposeForm::key_payload_and_hash};
    // A writer forgets an instance it unregisters: late readers hear nothing of it (4.1).
    bool drops_unregistered{false};
    // A reader takes no notice of coherent sets, and needs nothing that ends one (7).
    bool ignores_coherent_sets{false};
    // An announcement names only the address that it comes from: see name_only().
    bool names_one_address{false};
};

[[nodiscard]] PeerFacts peer_facts(VendorId vendor);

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

}  // namespace durability::discovery
