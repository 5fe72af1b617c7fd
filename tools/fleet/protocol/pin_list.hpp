// A member's pins in the stream, in a message of their own beside the head. Values and their JSON;
// no I/O.
#pragma once

#include "fleet/protocol/head.hpp"

#include "model/pins.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

struct Pin {
    Entry entry;
    std::string id;             // as the store that sent it has named it
    std::string holder;         // the incarnation whose unpin deletes it
    bool is_unrestored{false};  // see UnrestoredBackups
    friend bool operator==(const Pin&, const Pin&) = default;

    // A version file keeps the digest of the release that saved it, and a restore computes it anew.
    [[nodiscard]] bool has_id(const std::string& other) const {
        return other == id || other == pin_id(entry.topic, entry.provenance.content);
    }
};

struct PinList {
    std::vector<Pin> pins;     // by ascending number
    std::vector<Entry> spent;  // places of unfinished uploads and deleted pins, to be emptied
    friend bool operator==(const PinList&, const PinList&) = default;

    [[nodiscard]] std::uint64_t last_number() const {
        return pins.empty() ? 0 : pins.back().entry.number;
    }
};

// What a store says about one pin of the stream.
struct LocalPin {
    std::vector<const FeedPin*> copies;  // its pins with these values
    bool is_unpinned{false};             // it has none, because an operator said so
};
[[nodiscard]] LocalPin find_local(const Pin& pin, const FeedPins& store);

// The place follows from the file, so a late write of an interrupted upload changes no byte.
[[nodiscard]] Entry pin_entry(const std::string& topic,
                              ByteView file,
                              const Provenance& provenance);

[[nodiscard]] Buffer encode_pin_list(PinList list);
// The bytes are untrusted. Errors: corrupt, version.
[[nodiscard]] Result<PinList> parse_pin_list(ByteView bytes);
[[nodiscard]] std::string pin_list_subject(std::string_view member);

}  // namespace durability::fleet
