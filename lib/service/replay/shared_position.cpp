#include "service/replay/shared_position.hpp"

#include <algorithm>

namespace durability::service {
namespace {

bool was_served_since(const LateReader& sibling, MonoTime time) {
    return sibling.state == LateReader::State::sending || sibling.delivered > time;
}

// The reader waits for live writers, or must decide again after such a wait or a released round.
bool is_monitoring(const LateReader& reader) {
    return reader.state == LateReader::State::monitoring ||
           (reader.state == LateReader::State::waiting && reader.has_decided &&
            !reader.request.is_resend_only);
}

}  // namespace

bool all_ask_for_history(const Siblings& readers) {
    return std::ranges::all_of(readers, [](const auto& entry) {
        return !entry.second.wants_history() || entry.second.asks_for_history();
    });
}

bool blocks_siblings(const LateReader& reader) {
    return reader.state == LateReader::State::monitoring && reader.shares_position() &&
           reader.was_served_before();
}

// A monitoring reader would get a resend behind the newer values of live writers.
bool would_reach_sibling(const Siblings& readers) {
    const bool has_resend = std::ranges::any_of(readers, [](const auto& entry) {
        return entry.second.state == LateReader::State::decided &&
               entry.second.request.is_resend_only;
    });
    return std::ranges::any_of(readers, [&](const auto& entry) {
        const LateReader& reader = entry.second;
        return blocks_siblings(reader) ||
               (has_resend && reader.shares_position() && is_monitoring(reader));
    });
}

bool is_sibling_in_round(const LateReader& reader, const Siblings& readers) {
    return reader.shares_position() && std::ranges::any_of(readers, [](const auto& entry) {
               const LateReader::State state = entry.second.state;
               return state != LateReader::State::waiting && state != LateReader::State::done;
           });
}

bool has_stricter_sibling(const LateReader& reader, const Siblings& readers) {
    return reader.shares_position() && !reader.rule.drops_older() &&
           std::ranges::any_of(readers, [](const auto& entry) {
               return entry.second.wants_history() && entry.second.rule.drops_older();
           });
}

bool may_have_overheard_history(const LateReader& reader, const Siblings& readers) {
    return reader.shares_position() && !reader.rule.drops_older() &&
           std::ranges::any_of(readers, [&](const auto& entry) {
               const LateReader& sibling = entry.second;
               return sibling.rule.drops_older() && was_served_since(sibling, reader.created);
           });
}

bool was_undiscovered_in_round(const LateReader& reader, const Siblings& readers) {
    return reader.shares_position() && std::ranges::any_of(readers, [&](const auto& entry) {
               return entry.second.delivered > reader.created;
           });
}

bool was_created_in_round(const LateReader& reader, const Siblings& readers) {
    // A repair can still be in flight when the sibling has acknowledged its samples.
    return reader.shares_position() && std::ranges::any_of(readers, [&](const auto& entry) {
               return was_served_since(entry.second, reader.created - Timing::round_trip);
           });
}

// A first history reaches other readers only in a process that has lost the daemon's lease.
bool may_have_overheard_replay(const LateReader& reader, const Siblings& readers) {
    const bool has_returned =
        std::ranges::any_of(readers, [](const auto& entry) { return entry.second.was_cut_off; });
    return reader.shares_position() && std::ranges::any_of(readers, [&](const auto& entry) {
               const LateReader& sibling = entry.second;
               return (sibling.resent > 0 || (has_returned && sibling.has_replay)) &&
                      was_served_since(sibling, reader.created);
           });
}

bool resends_beside_history(const LateReader& reader, const Siblings& readers) {
    return reader.shares_position() && reader.request.is_resend_only &&
           std::ranges::any_of(readers, [&](const auto& entry) {
               const LateReader& sibling = entry.second;
               return sibling.state == LateReader::State::decided && !follows(sibling, reader) &&
                      !sibling.decision.owed.without(reader.decision.owed).empty();
           });
}

ArrivalSet reserved_for_siblings(const LateReader& reader) {
    // Each range takes space in the record of the process's sequence numbers.
    constexpr std::size_t most_ranges = 256;
    if (!reader.shares_position() || reader.request.is_resend_only ||
        reader.decision.owed.empty() || reader.decision.superseded.empty())
        return {};
    ArrivalSet all = reader.decision.superseded;
    all.add(reader.decision.owed);
    return all.ranges().size() <= most_ranges ? all : ArrivalSet{};
}

bool is_reached(const LateReader& sibling,
                const LateReader& reader,
                const rtps::ReplayWriter& writer) {
    return &sibling != &reader && reader.shares_position() && sibling.wants_history() &&
           (reader.request.is_resend_only || sibling.state != LateReader::State::done ||
            may_overhear(sibling, reader, writer));
}

// After an outage or a restart, an old and a new reader appear together.
bool is_older_sibling(const LateReader& sibling, const LateReader& reader) {
    return after(sibling.appeared, Timing::endpoint_discovery) < reader.appeared ||
           (sibling.has_had_round() && !reader.has_had_round());
}

bool follows(const LateReader& reader, const LateReader& sibling) {
    return std::ranges::count(reader.request.follows, sibling.data.guid) != 0;
}

// Only a reader that is catching up has a position of its own. The sibling must acknowledge, and
// must not wait for a round itself, which rules out a cycle.
bool can_follow(const LateReader& reader,
                const LateReader& sibling,
                const Siblings& readers,
                const rtps::ReplayWriter& writer) {
    if (&sibling == &reader || !reader.shares_position() || reader.request.is_resend_only ||
        !reader.asks_for_history() || !sibling.wants_history() || !sibling.knows_us ||
        sibling.types_may_differ || sibling.data.qos.reliability != ReliabilityKind::reliable)
        return false;
    const auto is_awaited = [&](const auto& entry) {
        return entry.second.state != LateReader::State::done && follows(sibling, entry.second);
    };
    if (std::ranges::any_of(readers, is_awaited)) return false;
    const auto status = writer.status(reader.data.guid);
    return status && !status->begun &&
           (sibling.state == LateReader::State::done || all_ask_for_history(readers));
}

// A reader that is still catching up takes any DATA that arrives before its own GAP.
bool may_overhear(const LateReader& sibling,
                  const LateReader& reader,
                  const rtps::ReplayWriter& writer) {
    if (&sibling == &reader || !sibling.shares_position() || follows(reader, sibling)) return false;
    const auto status = writer.status(sibling.data.guid);
    const bool is_catching_up = sibling.data.qos.reliability != ReliabilityKind::reliable ||
                                (status && status->is_catching_up);
    const bool wants_other_samples = sibling.rule.drops_older() ||
                                     sibling.state == LateReader::State::done ||
                                     follows(sibling, reader);
    return sibling.state == LateReader::State::monitoring ||
           (wants_other_samples && is_catching_up);
}

bool may_hold_overheard(const LateReader& reader, const rtps::ReplayWriter& writer) {
    if (!reader.shares_position() || reader.data.qos.reliability != ReliabilityKind::reliable ||
        reader.types_may_differ)
        return false;
    const auto status = writer.status(reader.data.guid);
    return status && status->begun && !status->complete && status->is_catching_up;
}

bool must_join(const LateReader& sibling, const LateReader& reader, const Siblings& readers) {
    if (&sibling == &reader || !reader.shares_position() || reader.decision.owed.empty() ||
        !sibling.wants_history())
        return false;
    // In its first round, a reader that requests history has a position of its own. It loses that
    // by the empty HEARTBEAT that any other reader needs.
    const auto needs_empty_heartbeat = [](const auto& entry) {
        const LateReader& one = entry.second;
        return one.state == LateReader::State::decided && !one.asks_for_history() &&
               !one.decision.owed.empty();
    };
    if (sibling.state == LateReader::State::decided)
        return reader.request.is_resend_only || std::ranges::any_of(readers, needs_empty_heartbeat);
    return sibling.state == LateReader::State::done && reader.request.is_resend_only;
}

}  // namespace durability::service
