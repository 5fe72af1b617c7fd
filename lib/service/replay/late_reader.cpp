#include "service/replay/late_reader.hpp"

#include "discovery/client_marks.hpp"
#include "discovery/peer_facts.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace durability::service {

bool LateReader::shares_position() const {
    return discovery::peer_facts(data.vendor).shares_position;
}

bool LateReader::asks_for_history() const {
    return discovery::reader_pulls_history(data.vendor, data.qos.durability);
}

bool LateReader::needs_repeats() const {
    return !is_daemon() &&
           (rule.kind != OrderingRule::Kind::log || data.guid.entity.is_keyed() || may_get_dispose);
}

bool LateReader::is_filtered_table() const {
    return data.guid.entity.is_keyed() && discovery::ignores_older_values(data);
}

ArrivalSet LateReader::tail() const {
    ArrivalSet open = orphaned;
    open.add(decision.deferred);
    for (const auto& [source, arrivals] : decision.promised)
        open.add(arrivals);
    return open;
}

ArrivalSet LateReader::unsent() const {
    ArrivalSet rest = tail();
    rest.add(deferred);
    return rest;
}

void LateReader::note_superseded(std::size_t count) {
    decision.counts[static_cast<std::size_t>(Verdict::superseded)] += count;
    std::uint64_t& owed = decision.counts[static_cast<std::size_t>(Verdict::owed)];
    owed -= std::min<std::uint64_t>(owed, count);
}

std::string_view name(LateReader::State state) {
    constexpr std::array<std::string_view, 7> names{
        "waiting", "deciding", "monitoring", "decided", "recording", "sending", "done"};
    return names.at(static_cast<std::size_t>(state));
}

bool may_follow(LateReader::State before, LateReader::State after) {
    using State = LateReader::State;
    constexpr std::array<std::pair<State, State>, 13> steps{{
        {State::waiting, State::deciding},
        {State::waiting, State::done},  // it gets nothing
        {State::deciding, State::monitoring},
        {State::deciding, State::decided},
        {State::deciding, State::done},       // a resend has found nothing to send
        {State::monitoring, State::waiting},  // a writer was lost that had promised it something
        {State::monitoring, State::decided},
        {State::decided, State::recording},
        {State::recording, State::sending},
        {State::recording, State::done},
        {State::sending, State::done},
        {State::done, State::waiting},  // it may have missed something
        {State::done, State::decided},  // it shares a resend to a sibling
    }};
    return std::ranges::find(steps, std::pair{before, after}) != steps.end();
}

}  // namespace durability::service
