#include "service/replay/circumstances.hpp"

#include "model/map_topics.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/writer_history.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// What the reader's own process has to do before it can take samples.
Circumstances reader_readiness(const ReaderScope& scope, bool needs_writer) {
    const LateReader& reader = scope.reader;
    Circumstances result;
    // The keys of another group's samples show which of this group's they outdate.
    result.type_is_asked_for =
        std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
            return group->types.is_awaited() && (group == &scope.group || group->meta.key.keyed);
        });
    result.needs_writer = needs_writer;
    const bool asks_position =
        discovery::stores_position(reader.data) &&
        scope.facts.replay_writer(scope.group).asks_position(reader.data.guid);
    result.knows_us =
        !needs_writer || (reader.knows_us && !reader.types_may_differ && !asks_position);
    result.types_may_differ = reader.types_may_differ;
    // A client of a discovery server acknowledges no announcement. A reliable reader sends an
    // ACKNACK once it has matched, but not again after a restart of the daemon.
    if (!reader.location.scope.servers.empty())
        result.announcement_until = after(reader.appeared, Timing::server_relay);
    result.other_service_until = reader.left_until;
    return result;
}

// At such a reader, even a log can overwrite a value.
bool keeps_last(const LateReader& reader) {
    return reader.rule.kind != OrderingRule::Kind::log && !reader.is_daemon();
}

// Whether the daemon would send a value, which a sample that it has not seen yet may outdate.
// A history is sent in order with the other groups, so it must not be decided before them.
bool may_send_outdated(const ReaderScope& scope) {
    return std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
        const auto is_sent = [&](const Guid& source) {
            const WriterState state = scope.facts.writer_state(*group, source, scope.reader);
            // Requested durability also serves in place of a writer that is only silent.
            const bool stands_in = scope.has_windows() && !state.is_foreign &&
                                   scope.reader.join.sender_of(source) == nullptr;
            return !state.is_withheld &&
                   (stands_in || !(state.is_live && may_keep_history(*group, source)));
        };
        return (group == &scope.group || is_history(scope.group)) &&
               wants_newest(*group, scope.reader) && std::ranges::any_of(group->authors, is_sent);
    });
}

// Whether the reader has to know the replay writer before its round. Under crash cover a reader
// that gets nothing does not see that writer, and a resend announces it only when there is one.
bool needs_writer(const ReaderScope& scope, bool may_send) {
    const LateReader& reader = scope.reader;
    if (scope.group.is_hidden) return false;
    if (!scope.group.policy.hides_when_idle) return true;
    const bool is_late = !reader.has_had_round() || !reader.withheld.empty();
    return may_send && is_late && !reader.request.is_resend_only;
}

// For a confined reader: whether a writer on another host has written, or may have.
bool has_remote_value(const ReaderScope& scope) {
    const auto is_missed = [](const Gap& entry) { return !entry.location.is_local; };
    const auto is_unheard = [&](const auto& entry) {
        return !entry.second.location.is_local &&
               scope.facts.evidence(entry.first, scope.reader, scope.now).is_unheard;
    };
    return std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
        const auto is_remote = [&](const Guid& source) {
            return scope.facts.writer_state(*group, source, scope.reader).is_foreign;
        };
        return std::ranges::any_of(group->gaps.all(), is_missed) ||
               std::ranges::any_of(group->writers, is_unheard) ||
               std::ranges::any_of(group->authors, is_remote);
    });
}

// Until when the writers behind the reader's link may be undiscovered. A value that is sent during
// an outage would reach the reader before the daemon knows them.
MonoTime link_until(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    const bool is_cut_off = reader.join.is_reader_silent() && !reader.location.is_on_this_machine();
    return is_cut_off ? after(scope.now, Timing::periodic_repair) : reader.link_settles;
}

// A reader may find the writers behind a link that has just returned before the daemon does.
MonoTime remote_writers_until(const ReaderScope& scope) {
    if (scope.reader.location.is_confined) return MonoTime::min();
    return after(std::min(scope.facts.link_returned(), scope.reader.waiting_since),
                 Timing::periodic_repair);
}

// Whether the lease of a silent writer may have ended at the reader, which then has disposed its
// instances. Only its end here, or its answer, shows how to send its values.
bool may_have_autodisposed(const ReaderScope& scope) {
    return std::ranges::any_of(scope.reader.join.pairs(), [&](const auto& entry) {
        const auto& [writer, pair] = entry;
        return pair.traits.autodisposes && pair.answer() == Pair::Answer::none &&
               !pair.has_ended() &&
               scope.reader.join.autodisposing().contains(pair.traits.source) &&
               after(scope.evidence(writer, pair).heard, Timing::periodic_repair) < scope.now;
    });
}

// Whether the reader was matched with an autodisposing writer whose end the daemon has not seen.
// If its samples are back only as another daemon's copies, it may be live and still undiscovered.
bool may_miss_autodisposer(const ReaderScope& scope) {
    return std::ranges::any_of(scope.reader.join.autodisposing(), [&](const auto& entry) {
        if (!scope.group.authors.contains(entry.first)) return false;
        const WriterState state = scope.facts.writer_state(scope.group, entry.first, scope.reader);
        return state.has_ended && (state.is_copy || state.last_heard == MonoTime::min());
    });
}

// Until when writers that were live before a restart or an outage may be discovered again.
MonoTime known_writers_until(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    MonoTime until = scope.facts.returning_until(scope.group, scope.now);
    // A sample that waits for its ownership ruling is not listed, and its doubt would be lost.
    if (reader.request.is_resend_only) until = std::max(until, scope.group.undecided_until);
    if (reader.request.is_resend_only && may_have_autodisposed(scope))
        until = std::max(until, after(scope.now, Timing::endpoint_discovery));
    // No repeat can correct what overwrites the value of a writer that keeps no history.
    const bool is_latched = scope.group.meta.key.durability == DurabilityKind::transient_local;
    const Duration search = is_latched ? Timing::endpoint_discovery : Timing::unreachable;
    if (reader.precedes_daemon && reader.rule.kind != OrderingRule::Kind::log)
        until =
            std::max(until, after(std::max(reader.present_since, reader.created_before), search));
    // An autodisposing writer that is only behind the reader's link must not be taken for ended.
    if (!reader.join.autodisposing().empty()) until = std::max(until, reader.link_settles);
    if (may_miss_autodisposer(scope))
        until = std::max(until, after(scope.group.opened, Timing::periodic_repair));
    // A reader seems confined until its next multicast, and may have a remote writer's value, from
    // that writer or from another daemon.
    if (reader.precedes_daemon && reader.location.is_confined && has_remote_value(scope))
        until = std::max(until, after(reader.present_since, Timing::periodic_repair));
    return until;
}

// Until when a new participant that has not named its writers is awaited.
MonoTime announcements_until(const ReaderScope& scope) {
    const MonoTime now = scope.now;
    if (!scope.facts.expects_writers(scope.reader, now - Timing::unreachable))
        return MonoTime::min();
    return std::min(after(now, Timing::probe_answer),
                    after(scope.reader.last_waits_since, Timing::unreachable));
}

// A launch starts publishers beside the reader. The wait is bounded, so the reader cannot starve.
MonoTime new_writers_until(const ReaderScope& scope) {
    const MonoTime found = std::min(scope.facts.last_newcomer(scope.reader),
                                    after(scope.reader.last_waits_since, Timing::newcomer_writers));
    const MonoTime until = after(found, Timing::newcomer_writers);
    return scope.now < until ? until : std::max(until, announcements_until(scope));
}

// What is sent to the reader may also reach a sibling that is still unknown, even a VOLATILE one.
MonoTime new_siblings_until(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    if (!reader.shares_position() || !scope.facts.expects_siblings(reader)) return MonoTime::min();
    const MonoTime settled = std::max(reader.waiting_since, reader.link_settles);
    return after(settled, 2 * Timing::unreachable);
}

}  // namespace

Circumstances circumstances_of(const ReaderScope& scope, std::uint64_t samples_taken) {
    const LateReader& reader = scope.reader;
    const ServedGroup& group = scope.group;
    const Reordering& order = reader.join.round_doubts().order;
    const bool may_be_outdated = may_send_outdated(scope);
    const bool is_resend = reader.request.is_resend_only;
    const bool is_requested = reader.has_request(RequestProgress::Phase::open);
    const bool has_lacks = !reader.join.doubts().lacks.empty();

    // Every round waits for the reader. Another daemon orders values itself, and delays its
    // acknowledgements until it has them.
    Circumstances result = reader_readiness(scope, needs_writer(scope, may_be_outdated));
    if (reader.is_daemon()) return result;

    // An application's round waits for the writers that the daemon knows.
    result.answers_until =
        reader.join.answers_until(scope, may_be_outdated || is_requested || !order.empty());
    result.returning_until = known_writers_until(scope);
    result.probe_until = probe_until(scope);
    if (is_resend && !has_lacks && order.is_ruled_out(samples_taken)) return result;

    result.company_until = new_siblings_until(scope);

    // A round that may send a value also waits for undiscovered writers. The correction of an older
    // value that the daemon has sent is too urgent to wait for the reader's link.
    const bool sends_value = may_be_outdated || (is_resend && wants_newest(group, reader));
    if (sends_value) result.new_writers_until = new_writers_until(scope);
    if (keeps_last(reader) && !wants_newest(group, reader) && order.sent.empty())
        result.new_writers_until = announcements_until(scope);
    const bool ends_with_newest =
        keeps_last(reader) && (is_resend || reader.was_cut_off || reader.is_found_late());
    const bool awaits_links = (sends_value || ends_with_newest) && !order.is_urgent;
    if (awaits_links) result.returning_until = std::max(result.returning_until, link_until(scope));
    // Such a resend, and the first round of crash cover, also wait for the writers' links.
    if (is_resend ? awaits_links : may_be_outdated && group.policy.is_cover())
        result.returning_until = std::max(result.returning_until, remote_writers_until(scope));
    if (is_resend && !(has_lacks && group.policy.is_cover())) return result;

    // The reader's first samples, and all of crash cover, also wait for the topic's rule.
    result.publisher_until = scope.facts.hold_until(group, reader);
    // Many nodes use only the first map that they get. Crash cover withholds the map instead.
    if (may_be_outdated && is_map(group.meta.key) && keeps_one_value(group) &&
        !group.policy.is_cover() && reader.join.has_empty_writer(scope))
        result.first_map_until = after(reader.round_began, Timing::first_map);
    result.launch_until = launch_until(scope);
    result.company_until = std::max(result.company_until, reader.siblings_until);
    return result;
}

// A value that is sent into a failed link arrives after the outage, when it may be outdated. So a
// remote reader must have been heard just now, except for an urgent repeat.
MonoTime probe_until(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    const bool may_overwrite =
        wants_newest(scope.group, reader) || (keeps_last(reader) && reader.request.is_resend_only);
    if (reader.location.is_on_this_machine() || !may_overwrite ||
        reader.join.round_doubts().order.is_urgent)
        return MonoTime::min();
    const MonoTime heard = scope.facts.last_heard(reader);
    if (reader.link_asked == MonoTime::min())
        return heard > scope.now - Timing::probe_answer ? MonoTime::min() : MonoTime::max();
    if (heard >= reader.link_asked) return MonoTime::min();
    // By the timeout the reader counts as unreachable, and the round waits for its link.
    return after(reader.link_asked, 2 * Timing::unreachable);
}

MonoTime launch_until(const ReaderScope& scope) {
    const MonoTime asked = scope.reader.launch_asked;
    const bool is_asked = asked != MonoTime::min();
    const MonoTime since = is_asked ? asked : MonoTime::max();
    if (scope.facts.awaited_launches(scope.group, scope.reader, since).empty())
        return MonoTime::min();
    return is_asked ? after(asked, Timing::unreachable) : MonoTime::max();
}

bool wants_newest(const ServedGroup& group, const LateReader& reader) {
    return (newest_value_wins(group) || reader.rule.drops_older()) && !reader.is_daemon();
}

}  // namespace durability::service
