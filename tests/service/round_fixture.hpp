// Builders for stored samples and for the input of a round.
#pragma once

#include "service/replay/round/decision.hpp"

#include <vector>

namespace round_fixture {

using namespace durability;
using namespace durability::service;
using Kind = OrderingRule::Kind;
using Samples = std::vector<store::ListedSample>;

inline Guid source(std::uint8_t which) {
    Guid guid;
    guid.prefix.octets[11] = which;
    guid.entity = EntityId{0x103};
    return guid;
}
inline SequenceRange numbers(std::int64_t first, std::int64_t last) {
    return {SequenceNumber{first}, SequenceNumber{last}};
}

// A stored sample: the `arrival`th of all, number `number` of writer `by`, written at second 100.
struct Stored : store::ListedSample {
    Stored(Arrival nth, std::uint8_t by, std::int64_t number) {
        arrival = nth;
        id = {source(by), SequenceNumber{number}};
        source_timestamp = Timestamp{100, 0};
        instance = store::unkeyed_instance;
    }
    Stored at(std::int32_t second) && {
        source_timestamp = Timestamp{second, 0};
        return *this;
    }
    Stored of_instance(std::uint64_t which) && {
        instance = which;
        return *this;
    }
    Stored timeless() && {
        source_timestamp = invalid_timestamp;
        return *this;
    }
    Stored expired() && {
        is_expired = true;
        return *this;
    }
    Stored disposes() && {
        lifecycle = Lifecycle::dispose;
        return *this;
    }
    // Its writer has unregistered the instance since.
    Stored left() && {
        is_left = true;
        return *this;
    }
    Stored unregisters_what_another_holds() && {
        lifecycle = Lifecycle::unregister;
        is_held = true;
        return *this;
    }
};

// The input of a reader's round.
struct Reader : RoundInput {
    NewestValues known;

    explicit Reader(ArrivalSet missing) { reader.missing = std::move(missing); }
    [[nodiscard]] Round round() const { return Round(*this, known); }
    // Both passes of a search.
    [[nodiscard]] Decision search(const Samples& stored) const {
        Round searching = round();
        Decision decision;
        searching.survey(stored);
        decide(stored, searching, decision);
        return decision;
    }

    Reader writer_sends(std::uint8_t which, std::int64_t first, std::int64_t last) && {
        shares[source(which)].history = numbers(first, last);
        return *this;
    }
    Reader that_it_does_not_understand() && {
        for (auto& [guid, share] : shares)
            share.operations_understood = false;
        return *this;
    }
    Reader with(std::uint8_t which, WriterState state) && {
        writers[source(which)] = state;
        return *this;
    }
    // Under KEEP_LAST; a live writer's backlog gave it a value of that second.
    Reader had_newer(std::int32_t second, std::uint64_t instance = store::unkeyed_instance) && {
        rule.kind = Kind::newest_only;
        known.note(instance,
                   service::value_of(
                       LiveSample{nullptr, {source(9), {}}, instance, Timestamp{second, 0}, 0}));
        return *this;
    }
    Reader beside_unrecorded_writer() && {
        gaps.has_unrecorded_writer = true;
        return *this;
    }
    // The writer ended before the two need have met, at that arrival.
    Reader missed_end_of(std::uint8_t which, Arrival since) && {
        reader.doubts.lacks[source(which)] = {since};
        return *this;
    }
    Reader that_acknowledged(Arrival arrival) && {
        reader.acknowledged.add(ArrivalRange{arrival, arrival});
        return *this;
    }
    // The daemon could not get the writer's sample with that number.
    Reader without(std::uint8_t which, std::int64_t number) && {
        gaps.values.push_back({{source(which), SequenceNumber{number}}, {7}});
        return *this;
    }
};
// The reader was matched when ten samples had arrived.
inline Reader new_reader() {
    return Reader(ArrivalSet{{1, 10}});
}

}  // namespace round_fixture
