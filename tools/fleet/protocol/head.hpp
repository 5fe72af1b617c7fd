// A member's head: the one message of the stream that says which parts hold its topics. Values,
// their JSON and their subjects; no I/O.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

inline constexpr std::string_view stream_name = "DUR";
// The member whose topics every robot may receive.
inline constexpr std::string_view site_name = "site";

inline constexpr std::size_t part_size = 256 * 1024;
// Of one topic: the compressed file, and the samples in it.
inline constexpr std::uint64_t largest_state = 512 * 1024 * 1024;
inline constexpr std::size_t most_topics = 500;
inline constexpr std::size_t longest_topic_name = 256;
// Below the server's default max_payload of 1 MiB.
inline constexpr std::size_t largest_head = 1'000'000;

// What a state holds and where it came from. All is empty for a state in a head of format 1.
struct Provenance {
    std::string content{};       // a digest; equal for states with equal values
    std::uint64_t published{0};  // seconds since 1970 by the member's clock
    std::string source{};        // the node that wrote the newest sample, if it is known
    friend bool operator==(const Provenance&, const Provenance&) = default;

    [[nodiscard]] bool has_content_of(const Provenance& other) const {
        return !content.empty() && content == other.content;
    }
};
inline constexpr std::size_t longest_source = 100;

// One state of one topic: an MCAP file, stored in parts.
struct Entry {
    std::string topic;        // the DDS name
    std::string incarnation;  // of the computer that wrote the parts
    char slot{'a'};
    std::uint64_t size{0};
    std::string sha256{};
    // The stream's sequence numbers of all parts lie in this range.
    std::uint64_t first_sequence{0};
    std::uint64_t last_sequence{0};
    Provenance provenance{};
    std::uint64_t number{0};  // of a version: unique within the member; else 0
    bool is_pinned{false};    // it is in the member's PinList, and not in its head
    // Of a current state: when its source began, on the clock of Provenance::published; 0: unknown.
    std::uint64_t since{0};
    // Of a version: the seconds from then until its replacement. Unknown counts as long.
    std::optional<std::uint64_t> stood{};
    friend bool operator==(const Entry&, const Entry&) = default;

    [[nodiscard]] std::size_t parts() const { return (size + part_size - 1) / part_size; }
    [[nodiscard]] std::size_t size_of_part(std::size_t part) const;
    [[nodiscard]] bool has_place_of(const Entry& other) const {
        return topic == other.topic && incarnation == other.incarnation && slot == other.slot;
    }
};

// What a member says about itself, for `durability-fleet status`.
struct Report {
    struct Received {
        std::string topic;
        std::string sha256;
        friend bool operator==(const Received&, const Received&) = default;
    };
    std::vector<std::string> receive;  // the patterns, over DDS names
    std::vector<Received> received;
    std::vector<std::string> problems;
    friend bool operator==(const Report&, const Report&) = default;
};

struct Head {
    // Random. Heads of one lineage follow each other without a loss, so only within a lineage does
    // a topic's absence mean that it was deleted.
    std::string lineage;
    std::string incarnation;  // random; new for each computer, store and `adopt`
    std::uint64_t count{0};
    std::string token;  // random; new for each count
    std::vector<Entry> topics;
    std::vector<Entry> versions;  // earlier states, by ascending number
    std::vector<Entry> spent;     // places of unfinished uploads and replaced states, to be emptied
    Report report;
    std::uint64_t unsent_seconds{0};  // the age of the oldest change that is not in the stream
    std::uint64_t last_number{0};     // the highest that a version has had
    std::optional<std::uint64_t> domain{};  // the DDS domain of the topics; nothing: unknown
    friend bool operator==(const Head&, const Head&) = default;
};

[[nodiscard]] const Entry* find_entry(const std::vector<Entry>& entries, std::string_view topic);

// The newest version of each topic.
[[nodiscard]] std::vector<Entry> former_states(const Head& head);

[[nodiscard]] Buffer encode_head(Head head);
// The bytes are untrusted. Errors: corrupt, version.
[[nodiscard]] Result<Head> parse_head(ByteView bytes);

// A computer that cannot send, because another one has its name, leaves a notice for `status`. The
// notice names the incarnation of the head that refused the computer.
[[nodiscard]] Buffer encode_rival_notice(const Head& refusing);
[[nodiscard]] bool is_rival_notice_for(ByteView bytes, const Head& head);

// 1 to 64 of [a-z0-9_-].
[[nodiscard]] bool is_member_name(std::string_view name);
// Whether a head can hold the name.
[[nodiscard]] bool is_topic_name(std::string_view topic);
// 16 hexadecimal digits: an incarnation, a lineage or a token.
[[nodiscard]] std::string to_id(std::uint64_t random);
[[nodiscard]] std::string sha256_hex(ByteView bytes);

[[nodiscard]] std::string head_subject(std::string_view member);
[[nodiscard]] std::string rival_subject(std::string_view member);
// dur.MEMBER.part.TOPIC.INCARNATION.SLOT, or dur.MEMBER.pins.part... for a pin; a part's subject
// adds its number.
[[nodiscard]] std::string place_subject(std::string_view member, const Entry& entry);
[[nodiscard]] std::string part_subject(std::string_view member,
                                       const Entry& entry,
                                       std::size_t part);

}  // namespace durability::fleet
