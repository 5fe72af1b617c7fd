// The schema of records.log: every type of record, and how its key is recognized. LOG-FORMAT.md,
// section 10, describes the values. Kinds, letters and key sizes are stored, so a row is never
// changed or removed.
#pragma once

#include "base/bytes.hpp"
#include "model/guid.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>

namespace durability::store {

// The key space of a record.
enum class RecordKind : std::uint8_t {
    identity = 1,  // of the daemon's participants and of source writers
    peer = 2,      // addresses of remembered peers
    readers = 3,   // what late readers have had
    counter = 4,   // numbers that must continue above the old ones
    store = 15,    // the store's own; not to be used by others
};

// A small persistent pair of key and value that is not a sample.
struct Record {
    RecordKind kind{RecordKind::identity};
    Buffer key;
    Buffer value;
    friend bool operator==(const Record&, const Record&) = default;
};

// The index of a row of record_schema. These numbers are not stored.
enum class RecordType : std::uint8_t {
    participant,       // the GUID prefix and ports of a participant of the daemon
    addresses,         // the IPv4 addresses announced under that identity
    ipv6_addresses,    // the IPv6 addresses announced under that identity
    machine,           // the machine on which that identity was made
    entity,            // the entity id of an endpoint of the daemon
    next_entity,       // the next entity id to give out
    retracted_entity,  // an endpoint that the next run disposes again
    yield,             // a daemon that this one yields to
    takeover,          // a participant that this daemon has taken over
    publisher,         // a source writer's node, location and end
    repaired,          // a publisher from a quarantined or older file
    author,            // a publisher in store format 2
    scope,             // a publisher's transports and discovery servers
    ipv6,              // the IPv6 part of a publisher's location
    imported,          // a put on this host had a publisher's samples
    displaced,         // a publisher's samples are only for confined readers
    copied,            // up to which number another daemon has sent a source's samples
    moving,            // a source's samples move out of a confined group
    relayed,           // a router or another daemon sends a source's samples
    lapse,             // when an EXCLUSIVE writer last lost its liveliness
    launch,            // a participant that is a member of a launch
    loss,              // the samples that a group has lost
    adoption,          // the operator has adopted a group
    fleet_topics,      // the topics that the fleet link sends and receives
    backup,            // the states that the fleet's server has
    records_lost,      // records were lost, so a stored writer may lack its own
    peer,              // a remembered participant
    progress,          // what the readers of a process lack
    acknowledged,      // what these readers have acknowledged; must sort behind their progress
    numbers,           // a replay writer's sequence numbers for a process
    undelivered,       // the samples of a put that no reader has
    format1_progress,  // a reader's progress in store format 1; erased unread
    counters,          // upper bounds of discovery sequence numbers and counts
    store_id,          // the store's random id
    arrival_ceiling,   // a number above every arrival number
    clock_epoch,       // a clock epoch
    unpinned,          // the last pins that an operator has ended
    moved_order,       // where a moved source's samples stand in a history
    overtaken,         // the samples of a source that have arrived after newer ones
    process_end,       // how a publisher's process has ended
    parent_frames,     // the parents of a publisher's child frames
    lost_version,      // a topic has lost a version
    conflict,          // a writer has asked a group for more than its contract keeps
    order,             // a purge or dismissal that a member has not carried out yet
    deferral,          // an unrelated daemon has kept a topic before this one
    stranger,          // a publisher whose map replaces no kept one
    refused_map,       // a topic has had such a publisher
};

struct RecordSpec {
    // The least and the greatest size of a key in octets, including its letter.
    struct KeySize {
        std::size_t least{1};
        std::size_t most{least};
    };
    RecordType type;
    RecordKind kind;
    std::uint8_t letter;  // the first octet of the key
    KeySize key_size;
    // The record is kept from a damaged file, because it holds even if a later change of it or of
    // another one is lost. The daemon's identity, counters and reader progress hold only together.
    bool survives_salvage;
};
inline constexpr std::uint8_t any_letter = 0;
inline constexpr std::size_t any_key_size = std::numeric_limits<std::size_t>::max();

// clang-format off
inline constexpr auto record_schema = std::to_array<RecordSpec>({
    // type                        kind                  letter      key size           salvage
    {RecordType::participant,      RecordKind::identity, 'p',        {2},               false},
    {RecordType::addresses,        RecordKind::identity, 'a',        {1},               false},
    {RecordType::ipv6_addresses,   RecordKind::identity, 'b',        {1},               false},
    {RecordType::machine,          RecordKind::identity, 'h',        {1},               false},
    {RecordType::entity,           RecordKind::identity, 'e',        {3, any_key_size}, false},
    {RecordType::next_entity,      RecordKind::identity, 'N',        {2},               false},
    {RecordType::retracted_entity, RecordKind::identity, 'D',        {6},               false},
    {RecordType::yield,            RecordKind::identity, 'y',        {13},              false},
    {RecordType::takeover,         RecordKind::identity, 't',        {13},              false},
    {RecordType::publisher,        RecordKind::identity, 'P',        {17},              true},
    {RecordType::repaired,         RecordKind::identity, 'Q',        {17},              true},
    {RecordType::author,           RecordKind::identity, 'n',        {17},              true},
    {RecordType::scope,            RecordKind::identity, 'S',        {17},              true},
    {RecordType::ipv6,             RecordKind::identity, '6',        {17},              true},
    {RecordType::imported,         RecordKind::identity, 'I',        {17},              true},
    {RecordType::displaced,        RecordKind::identity, 'D',        {17},              true},
    {RecordType::copied,           RecordKind::identity, 'K',        {17},              true},
    {RecordType::moving,           RecordKind::identity, 'M',        {17},              true},
    {RecordType::relayed,          RecordKind::identity, 'r',        {17},              false},
    {RecordType::lapse,            RecordKind::identity, 'O',        {17},              false},
    {RecordType::launch,           RecordKind::identity, 'G',        {17},              false},
    {RecordType::loss,             RecordKind::identity, 'L',        {17},              true},
    {RecordType::adoption,         RecordKind::identity, 'A',        {33},              false},
    {RecordType::fleet_topics,     RecordKind::identity, 'F',        {1},               true},
    {RecordType::backup,           RecordKind::identity, 'B',        {1},               true},
    {RecordType::records_lost,     RecordKind::identity, 'X',        {1},               false},
    {RecordType::peer,             RecordKind::peer,     any_letter, {12},              false},
    {RecordType::progress,         RecordKind::readers,  'v',        {17},              false},
    {RecordType::acknowledged,     RecordKind::readers,  'w',        {17},              false},
    {RecordType::numbers,          RecordKind::readers,  'm',        {17},              false},
    {RecordType::undelivered,      RecordKind::readers,  'U',        {9},               false},
    {RecordType::format1_progress, RecordKind::readers,  'f',        {1, any_key_size}, false},
    {RecordType::counters,         RecordKind::counter,  'c',        {2},               false},
    {RecordType::store_id,         RecordKind::store,    'i',        {1},               true},
    {RecordType::arrival_ceiling,  RecordKind::store,    'a',        {1},               false},
    {RecordType::clock_epoch,      RecordKind::store,    'c',        {9},               false},
    {RecordType::unpinned,         RecordKind::store,    'u',        {1},               false},
    {RecordType::moved_order,      RecordKind::identity, 'R',        {17},              true},
    {RecordType::overtaken,        RecordKind::identity, 'T',        {17},              true},
    {RecordType::process_end,      RecordKind::identity, 'Z',        {17},              true},
    {RecordType::parent_frames,    RecordKind::identity, 'E',        {17},              true},
    {RecordType::lost_version,     RecordKind::identity, 'V',        {17},              true},
    {RecordType::conflict,         RecordKind::identity, 'C',        {17},              true},
    {RecordType::order,            RecordKind::identity, 'o',        {9},               true},
    {RecordType::deferral,         RecordKind::identity, 'k',        {5},               true},
    {RecordType::stranger,         RecordKind::identity, 'U',        {17},              true},
    {RecordType::refused_map,      RecordKind::identity, 'H',        {17},              true},
});
// clang-format on

// Whether no key can belong to two rows.
[[nodiscard]] constexpr bool is_unambiguous(std::span<const RecordSpec> schema) {
    for (std::size_t i = 0; i < schema.size(); ++i) {
        const RecordSpec& one = schema[i];
        for (const RecordSpec& other : schema.first(i)) {
            const bool share_letter = one.letter == other.letter || one.letter == any_letter ||
                                      other.letter == any_letter;
            if (one.kind != other.kind || !share_letter) continue;
            // Released daemons recognize some records by their letter alone, so a new type needs a
            // new letter. Only these two share one.
            const bool is_released_pair =
                other.type == RecordType::retracted_entity && one.type == RecordType::displaced;
            if (!is_released_pair || other.key_size.most >= one.key_size.least) return false;
        }
    }
    return true;
}
static_assert(is_unambiguous(record_schema), "two types of record have the same kind and letter");

[[nodiscard]] constexpr const RecordSpec& spec_of(RecordType type) {
    return record_schema.at(static_cast<std::size_t>(type));
}
[[nodiscard]] constexpr std::uint8_t letter_of(RecordType type) {
    return spec_of(type).letter;
}

// Nothing: no row matches, as for a record of a later release.
[[nodiscard]] std::optional<RecordType> record_type(RecordKind kind, ByteView key);
[[nodiscard]] bool has_type(const Record& record, RecordType type);
[[nodiscard]] bool survives_salvage(RecordKind kind, ByteView key);

// For the types whose key is the letter and a GUID.
[[nodiscard]] Buffer source_key(RecordType type, const Guid& source);
// Nothing for a key of another type.
[[nodiscard]] std::optional<Guid> source_of_key(RecordType type, ByteView key);

}  // namespace durability::store
