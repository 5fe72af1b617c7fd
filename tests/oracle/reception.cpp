#include "oracle/reception.hpp"

#include <algorithm>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// A request and its answer take at most this long. Stock peers share a busy machine.
Time round_trip(const Model& model, const Writer& writer) {
    if (!model.is_simulated()) return 1s;
    if (model.scenario.network == Network::lossy) return 5s;
    return 30ms + (model.is_behind_link(writer) ? 2 * model.scenario.link_delay : Time{});
}

Time matched_at(const Model& model, std::size_t operation) {
    const bool is_slow = model.scenario.is_secured || model.scenario.network == Network::reordering;
    return model.record_of_writer(operation).life.from +
           5 * round_trip(model, model.writer_of(operation)) + (is_slow ? 1s : 0s);
}

// The daemon hears a writer that it does not keep only once the topic has a kept value.
bool is_listened_to(const Model& model, std::size_t operation) {
    for (std::size_t kept = 0; kept < operation && !model.is_kept(operation); ++kept) {
        if (model.is_kept(kept) && !model.expires(kept) &&
            reception_deadline(model, kept) < model.record_of_writer(operation).life.from)
            return true;
    }
    return model.is_kept(operation);
}

// A sample that arrives within this time is ordered by its arrival, and verifies its writer's
// clock.
constexpr Time clock_tolerance = 100ms;

// Whether an earlier sample of the operation's writer had to reach the daemon in time.
bool has_verified_clock(const Model& model, std::size_t operation) {
    for (std::size_t earlier = 0; earlier < operation; ++earlier) {
        if (&model.writer_of(earlier) == &model.writer_of(operation) &&
            reception_deadline(model, earlier) <= model.written(earlier) + clock_tolerance)
            return true;
    }
    return false;
}

// Whether the daemon can see that both writers use one clock. On the other networks than
// two_hosts, each simulated process has a host of its own.
bool share_clock(const Model& model, std::size_t older, std::size_t newer) {
    const bool is_remote = model.writer_of(older).is_remote;
    if (model.scenario.network != Network::two_hosts ||
        model.writer_of(newer).is_remote != is_remote)
        return false;
    // Once a remote writer has ended, its host may have rebooted with another time.
    return !model.is_behind_link(model.writer_of(older)) ||
           model.record_of_writer(newer).life.to >=
               std::min(notice_deadline(model, older), model.record_of_writer(older).life.to);
}

// Whether the operation's writer may have discovered the daemon just before a crash, in which the
// daemon has forgotten that writer. Within the lease, the writer answers no announcement of the
// next run, and is found only by its own periodic one.
bool may_know_forgetful_daemon(const Model& model, std::size_t operation, const Period& down) {
    const Time started = model.record_of_writer(operation).life.from;
    return started < down.from && down.to < down.from + daemon_lease &&
           down.from < matched_at(model, operation) &&
           std::ranges::count(model.outcome.clean_stops, down.from) == 0;
}

// Whether the newer operation waits for a start of the daemon, which then reaches both writers.
bool arrive_together(const Model& model, std::size_t older, std::size_t newer) {
    if (model.scenario.network == Network::lossy || model.has_two_daemons()) return false;
    const std::vector<Period>& downtimes = model.outcome.daemon_down;
    return std::ranges::any_of(downtimes, [&](const Period& down) {
        const Period start{down.to, down.to + 1s};
        const auto disturbs = [&](const Period& other) {
            return &other != &down && other.overlaps(start);
        };
        // A writer behind a link that has just returned may be discovered late.
        const auto delays = [&](const Period& outage) {
            return Period{outage.from, outage.to + time_to_rediscover}.overlaps(start);
        };
        const auto waits = [&](std::size_t operation) {
            return model.written(operation) + clock_tolerance < down.to &&
                   model.record_of_writer(operation).life.to > start.to;
        };
        return down.from < model.written(newer) && waits(older) && waits(newer) &&
               !may_know_forgetful_daemon(model, older, down) &&
               std::ranges::none_of(downtimes, disturbs) &&
               std::ranges::none_of(model.outcome.link_down, delays);
    });
}

}  // namespace

Time notice_deadline(const Model& model, std::size_t operation) {
    if (!is_listened_to(model, operation)) return never;
    const Writer& writer = model.writer_of(operation);
    const Time earliest = std::max(model.written(operation), matched_at(model, operation));
    std::set<Time> starts{earliest};
    for (const auto* outages : {&model.outcome.daemon_down, &model.outcome.link_down}) {
        for (const Period& outage : *outages)
            starts.insert(std::max(earliest, outage.to + time_to_rediscover + 1ms));
    }
    for (const Time start : starts) {
        const Period contact{start, start + round_trip(model, writer)};
        if (contact.to < model.record_of_writer(operation).life.to &&
            model.is_connected(writer, contact))
            return contact.to;
    }
    return never;
}

Time held_until(const Model& model, std::size_t operation) {
    const std::vector<Operation>& all = model.scenario.operations;
    const int depth = model.writer_of(operation).depth;
    const std::set<std::size_t> holders = model.holders_of(operation);
    int newer = 0;
    for (std::size_t later = operation; later < all.size(); ++later) {
        if (!holders.contains(all[later].writer) || all[later].key != all[operation].key) continue;
        if (all[later].change == Change::unregister || (depth != keep_all && newer++ == depth))
            return model.written(later);
    }
    return never;
}

Time reception_deadline(const Model& model, std::size_t operation) {
    const Time noticed = notice_deadline(model, operation);
    if (noticed == never || model.expires(operation)) return never;
    const Writer& writer = model.writer_of(operation);
    const bool was_matched = noticed == model.written(operation) + round_trip(model, writer);
    // A KEEP_ALL writer waits for the acknowledgement of a matched reader.
    if (was_matched && writer.depth == keep_all) return noticed;
    const bool is_held =
        noticed < held_until(model, operation) && (was_matched || !writer.forgets_acknowledged());
    return is_held ? noticed : never;
}

bool can_cross(const Model& model, std::size_t older, std::size_t newer) {
    return older < newer && model.instance_of(older) == model.instance_of(newer) &&
           &model.writer_of(older) != &model.writer_of(newer) &&
           reception_deadline(model, older) >= model.written(newer);
}

bool timestamps_decide(const Model& model, std::size_t older, std::size_t newer) {
    // The times at which stock peers write and are heard are not known closely enough.
    if (!model.is_simulated()) return false;
    if (model.written(newer) - model.written(older) <= clock_tolerance) return false;
    return share_clock(model, older, newer) || has_verified_clock(model, older) ||
           arrive_together(model, older, newer);
}

}  // namespace oracle
