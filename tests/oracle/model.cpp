#include "oracle/model.hpp"

#include "oracle/reception.hpp"

#include <algorithm>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// No participant lease lasts longer.
constexpr Time longest_lease = 21s;
// A packet, or the news of a deletion, arrives within this time on a network without loss.
constexpr Time time_in_flight = 200ms;

bool share_partition(Partitions writer, Partitions reader) {
    if (writer == Partitions::none || reader == Partitions::none) return writer == reader;
    return writer == reader || writer >= Partitions::both || reader == Partitions::both;
}

bool any_overlaps(const std::vector<Period>& periods, Period period) {
    return std::ranges::any_of(periods, [&](const Period& one) { return one.overlaps(period); });
}

}  // namespace

bool matches(const Writer& writer, const Reader& reader) {
    return writer.durability >= reader.durability &&
           share_partition(writer.partitions, reader.partitions);
}

Model::Model(const Scenario& played, const Outcome& observed)
    : scenario(played), outcome(observed), deadlines_(played.operations.size(), never) {
    for (std::size_t operation = 0; operation < deadlines_.size(); ++operation)
        deadlines_[operation] = reception_deadline(*this, operation);
}

bool Model::disposes(std::size_t operation) const {
    const Change change = scenario.operations[operation].change;
    return change == Change::dispose ||
           (change == Change::unregister && writer_of(operation).autodispose);
}

Instance Model::instance_of(std::size_t operation) const {
    const Operation& one = scenario.operations[operation];
    if (!scenario.topic.has_writer_scope) return {one.key, 0};
    const Writer& writer = writer_of(operation);
    return {one.key, writer.has_persistence_guid() ? writer.program : one.writer};
}

std::map<Instance, History> Model::histories(
    const std::function<bool(const Writer&)>& is_chosen) const {
    std::map<Instance, History> result;
    for (std::size_t operation = 0; operation < scenario.operations.size(); ++operation) {
        if (is_chosen(writer_of(operation)) && (is_value(operation) || disposes(operation)))
            result[instance_of(operation)].push_back(operation);
    }
    return result;
}

bool Model::is_kept(std::size_t operation) const {
    return scenario.topic.has_rule || writer_of(operation).durability >= Durability::transient;
}

bool Model::expires(std::size_t operation) const {
    for (std::size_t later = operation; later < scenario.operations.size(); ++later) {
        const bool takes_along =
            later == operation || (instance_of(later) == instance_of(operation) &&
                                   (disposes(later) || is_autodisposed(later) != Answer::no));
        if (writer_of(later).lifespan < 1min && takes_along) return true;
    }
    return false;
}

bool Model::is_unregistered_later(std::size_t operation) const {
    const std::vector<Operation>& all = scenario.operations;
    return std::any_of(all.begin() + static_cast<std::ptrdiff_t>(operation),
                       all.end(),
                       [&](const Operation& later) {
                           return later.change == Change::unregister &&
                                  later.key == all[operation].key &&
                                  later.writer == all[operation].writer;
                       });
}

bool Model::is_in_view(const Endpoint& endpoint, Period period) const {
    return scenario.network != Network::lossy && is_connected(endpoint, period);
}

bool Model::may_seem_alive(std::size_t operation, Time time) const {
    return std::ranges::any_of(holders_of(operation), [&](std::size_t writer) {
        return !is_gone(writer, time - time_in_flight) ||
               !is_connected(scenario.writers[writer], {time - longest_lease, time});
    });
}

bool Model::is_connected(const Endpoint& endpoint, Period period) const {
    period.from -= time_to_rediscover;
    return !any_overlaps(outcome.daemon_down, period) &&
           !(is_behind_link(endpoint) && any_overlaps(outcome.link_down, period));
}

bool Model::is_gone(std::size_t writer, Time time) const {
    const WriterRecord& record = outcome.writers[writer];
    const Time end = record.life.to;
    const bool is_noticed =
        !record.has_crashed && is_in_view(scenario.writers[writer], {end, end + time_in_flight});
    if (is_noticed) return end + time_in_flight < time;
    // A daemon that starts behind a failed link awaits a stored writer for 30 s.
    const auto awaits = [&](const Period& down) {
        return is_behind_link(scenario.writers[writer]) && down.to <= end &&
               time < down.to + daemon_lease + 1s &&
               std::ranges::any_of(outcome.link_down, [&](const Period& outage) {
                   return outage.from < down.to + 1s && end < outage.to;
               });
    };
    if (std::ranges::any_of(outcome.daemon_down, awaits)) return false;
    // A daemon that starts grants a new lease.
    return end + longest_lease < time &&
           !any_overlaps(outcome.daemon_down, {end, time + time_in_flight});
}

Answer Model::is_claimed(std::size_t operation, std::size_t stronger) const {
    const Time decided = std::max(written(operation), received(operation));
    std::optional<std::size_t> claim;
    bool has_operated = false;
    for (std::size_t other = 0; other < scenario.operations.size(); ++other) {
        const Operation& one = scenario.operations[other];
        if (one.writer != stronger || one.key != scenario.operations[operation].key ||
            written(other) > decided)
            continue;
        has_operated = true;
        claim = other;
        if (one.change == Change::unregister) return Answer::open;
    }
    if (!has_operated || is_gone(stronger, written(operation))) return Answer::no;
    const bool is_certain = received(*claim) < written(operation) &&
                            outcome.writers[stronger].life.to > decided &&
                            is_in_view(scenario.writers[stronger], {written(*claim), decided});
    return is_certain ? Answer::yes : Answer::open;
}

Answer Model::is_of_owner(std::size_t operation) const {
    Answer answer = Answer::yes;
    if (!scenario.topic.is_exclusive) return answer;
    for (std::size_t other = 0; other < scenario.writers.size(); ++other) {
        const int lead = scenario.writers[other].strength - writer_of(operation).strength;
        if (lead < 0 || other == scenario.operations[operation].writer) continue;
        const Answer claimed = is_claimed(operation, other);
        if (claimed == Answer::yes && lead > 0) return Answer::no;
        // DDS leaves the choice between equally strong writers to the implementation.
        if (claimed != Answer::no) answer = Answer::open;
    }
    return answer;
}

// A restarted Fast DDS program returns under its persistence GUID, so the daemon awaits its
// backlog.
bool Model::awaits_restarted_program(std::size_t operation) const {
    const Time arrived = received(operation);
    for (std::size_t writer = 0; writer < scenario.writers.size() && arrived != never; ++writer) {
        const Time start = outcome.writers[writer].life.from;
        const auto interrupts = [&](const Period& down) {
            return start <= arrived && arrived <= down.from && down.from < start + 2s;
        };
        if (scenario.writers[writer].program != writer &&
            scenario.writers[writer].vendor == Vendor::fast_dds &&
            std::ranges::any_of(outcome.daemon_down, interrupts))
            return true;
    }
    return false;
}

bool Model::may_be_lost_waiting(std::size_t operation) const {
    const std::vector<Period>& outages = outcome.daemon_down;
    // Each start first waits for the backlogs of all writers.
    const auto is_short_run = [&](const Period& before, const Period& after) {
        return after.from < before.to + 1s &&
               Period{before.to, after.from}.overlaps({received(operation), received(operation)});
    };
    if (scenario.topic.is_exclusive && !outcome.operations[operation].is_held &&
        (std::ranges::adjacent_find(outages, is_short_run) != outages.end() ||
         awaits_restarted_program(operation)))
        return true;
    // A sample that is in flight at a stop reaches the daemon in its next run.
    auto second = std::ranges::upper_bound(outages, written(operation), {}, &Period::from);
    const Time arrives = written(operation) + scenario.link_delay + 1ms;
    if (second != outages.end() && second->from <= arrives) ++second;
    if (!scenario.topic.is_exclusive || second == outages.begin() || second == outages.end())
        return false;
    const Period first = *std::prev(second);
    Time last_chance = std::min(record_of_writer(operation).life.to, held_until(*this, operation));
    if (writer_of(operation).forgets_acknowledged() && second->from + daemon_lease < second->to)
        last_chance = std::min(last_chance, second->from + daemon_lease);
    if (second->from > first.to + longest_lease || last_chance > second->to + time_to_rediscover)
        return false;
    for (std::size_t earlier = 0; earlier < operation; ++earlier) {
        // Discovery and the first HEARTBEAT take three round trips after the daemon's start.
        const Period resuming{first.to, first.to + 6 * scenario.link_delay};
        const bool is_cut_off =
            is_behind_link(writer_of(earlier)) && any_overlaps(outcome.link_down, resuming);
        if (written(earlier) < first.from &&
            (record_of_writer(earlier).life.to < first.to + time_in_flight || is_cut_off) &&
            !is_gone(scenario.operations[earlier].writer, first.from))
            return true;
    }
    return false;
}

Answer Model::is_autodisposed(std::size_t value) const {
    const Operation& own = scenario.operations[value];
    const Writer& writer = writer_of(value);
    const WriterRecord& record = record_of_writer(value);
    if (writer.vendor != Vendor::cyclone || !writer.autodispose || record.has_crashed ||
        record.life.to == never)
        return Answer::no;
    // Another writer that has the instance registered keeps it alive.
    for (std::size_t other = 0; other < scenario.operations.size(); ++other) {
        const Operation& one = scenario.operations[other];
        const auto is_rival = [&](std::size_t holder) {
            return holder != own.writer && !is_gone(holder, record.life.to);
        };
        if (one.key == own.key &&
            (other > value || std::ranges::any_of(holders_of(other), is_rival)))
            return Answer::open;
    }
    const bool is_seen = received(value) < record.life.to &&
                         scenario.network != Network::reordering &&
                         is_in_view(writer, {record.life.to, record.life.to + time_in_flight});
    return is_seen ? Answer::yes : Answer::open;
}

bool Model::may_dispose_at_end(std::size_t reader, std::size_t value, Time time) const {
    const Writer& writer = writer_of(value);
    const Time end = record_of_writer(value).life.to;
    const Time started = outcome.readers[reader].started;
    // A lost link ends a writer's lease too.
    const bool seems_ended =
        end <= time || (is_behind_link(writer) &&
                        any_overlaps(outcome.link_down, {time - time_to_rediscover, time}));
    return writer.vendor == Vendor::cyclone && writer.autodispose &&
           scenario.readers[reader].vendor == Vendor::cyclone && seems_ended &&
           started < end + time_in_flight;
}

bool Model::may_have_moved(std::size_t operation) const {
    const Writer& writer = writer_of(operation);
    return writer.vendor == Vendor::fast_dds && (!writer.is_remote || has_two_daemons()) &&
           std::ranges::any_of(holders_of(operation), [this](std::size_t holder) {
               const Time start = outcome.writers[holder].life.from;
               return any_overlaps(outcome.daemon_down, {start, start + time_in_flight});
           });
}

// The runs of a writer with a persistence GUID count as one writer.
bool Model::may_seem_confined(std::size_t operation) const {
    constexpr Time announcement_period = 3'300ms;
    const Writer& writer = writer_of(operation);
    if (writer.vendor != Vendor::fast_dds || (writer.is_remote && !has_two_daemons())) return false;
    for (std::size_t run = 0; run < scenario.writers.size(); ++run) {
        const Period life = outcome.writers[run].life;
        // The writer may also end in the daemon's next downtime.
        Time last_heard = life.to;
        for (const Period& down : outcome.daemon_down) {
            if (down.overlaps({life.to, life.to}) && !has_two_daemons()) last_heard = down.from;
        }
        const auto ends_soon_after = [&](const Period& down) {
            return life.from < down.to && down.to < last_heard &&
                   last_heard < down.to + announcement_period;
        };
        const bool is_same =
            run == scenario.operations[operation].writer ||
            (writer.has_persistence_guid() && scenario.writers[run].program == writer.program);
        if (is_same && std::ranges::any_of(outcome.daemon_down, ends_soon_after)) return true;
    }
    return false;
}

bool Model::has_live_writer(std::size_t reader) const {
    for (std::size_t operation = 0; operation < scenario.operations.size(); ++operation) {
        if (matches(writer_of(operation), scenario.readers[reader]) &&
            may_seem_alive(operation, outcome.readers[reader].started))
            return true;
    }
    return false;
}

std::vector<std::size_t> Model::siblings_of(std::size_t reader,
                                            std::size_t operation,
                                            Time time) const {
    const auto process_of = [this](std::size_t one) {
        return scenario.readers[one].process.value_or(one);
    };
    std::vector<std::size_t> siblings;
    for (std::size_t other = 0; other < scenario.readers.size(); ++other) {
        if (other != reader && process_of(other) == process_of(reader) &&
            scenario.readers[other].vendor == Vendor::cyclone &&
            outcome.readers[other].started <= time &&
            matches(writer_of(operation), scenario.readers[other]))
            siblings.push_back(other);
    }
    return siblings;
}

std::set<std::size_t> Model::holders_of(std::size_t operation) const {
    std::set<std::size_t> holders{scenario.operations[operation].writer};
    for (std::size_t writer = 0; writer < scenario.writers.size(); ++writer) {
        const auto& database = scenario.writers[writer].database;
        if (database && holders.contains(*database)) holders.insert(writer);
    }
    return holders;
}

bool Model::have_crossed(std::size_t older, std::size_t newer) const {
    // Each of two daemons has an order of its own.
    return (has_two_daemons() ||
            received(older) >= std::min(received(newer), outcome.operations[newer].first_seen)) &&
           can_cross(*this, older, newer);
}

bool Model::may_seem_newer(std::size_t older, std::size_t newer) const {
    return have_crossed(older, newer) && !timestamps_decide(*this, older, newer);
}

bool Model::may_seem_replaced(std::size_t operation) const {
    for (std::size_t older = 0; older < operation && !scenario.topic.is_by_source; ++older) {
        if (was_seen(older) && may_seem_newer(older, operation)) return true;
    }
    return false;
}

bool Model::is_followed_by_older(std::size_t operation) const {
    for (std::size_t older = 0; older < operation && !scenario.topic.is_by_source; ++older) {
        if (was_seen(older) && have_crossed(older, operation)) return true;
    }
    return false;
}

bool Model::is_overtaken(std::size_t operation) const {
    for (std::size_t later = operation + 1; later < scenario.operations.size(); ++later) {
        if (was_seen(later) && have_crossed(operation, later)) return true;
    }
    return false;
}

}  // namespace oracle
