#include "oracle/contract.hpp"

#include "oracle/reception.hpp"

#include <algorithm>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// The daemon waits this long for a writer's answer to a probe.
constexpr Time time_to_answer = 2s;
// The daemon notices a link that stays down for this time while it probes, and a reader that has
// existed for the second time before its discovery.
constexpr Time noticed_outage = 300ms;
constexpr Time noticed_age = 1s;

// A writer that has ended where the daemon could not hear it, or that does not answer.
bool may_be_unheard(const Model& model, std::size_t writer, Time since) {
    const Writer& qos = model.scenario.writers[writer];
    const WriterRecord& record = model.outcome.writers[writer];
    const Time end = record.life.to;
    const Time noticed = end + (record.has_crashed ? owner_lease : delivery_time);
    if (end == never) return !model.is_in_view(qos, {since, never});
    const auto hides = [&](const Period& outage) {
        return outage.from < noticed && end < outage.to + time_to_rediscover &&
               since < outage.to + daemon_lease;
    };
    return std::ranges::any_of(model.outcome.daemon_down, hides) ||
           (model.is_behind_link(qos) && std::ranges::any_of(model.outcome.link_down, hides)) ||
           (since < noticed && !model.is_in_view(qos, {since, end}));
}

// The store lacks the operation, has let it expire, or has it in an order that nothing confirms.
bool may_be_lacking(const Model& model, std::size_t operation, Time since) {
    return model.may_seem_alive(operation, since) &&
           (model.received(operation) == never || model.expires(operation) ||
            model.is_followed_by_older(operation) || model.may_be_lost_waiting(operation));
}

bool has_own_gap(const Model& model, std::size_t reader) {
    const Scenario& scenario = model.scenario;
    const Time since = model.outcome.readers[reader].started;
    for (std::size_t writer = 0; writer < scenario.writers.size(); ++writer) {
        if (matches(scenario.writers[writer], scenario.readers[reader]) &&
            may_be_unheard(model, writer, since))
            return true;
    }
    for (std::size_t operation = 0; operation < scenario.operations.size(); ++operation) {
        if (matches(model.writer_of(operation), scenario.readers[reader]) &&
            may_be_lacking(model, operation, since))
            return true;
    }
    return false;
}

// The daemon has not met the operation's writer, or has forgotten it: the store knows only writers
// with samples, and a writer whose lease has expired, or from before a reboot, is a new one for a
// reader that meets it later.
bool is_unheard_writer(const Model& model, std::size_t reader, std::size_t operation, Time time) {
    const Writer& writer = model.writer_of(operation);
    const Time start = model.record_of_writer(operation).life.from;
    const Time written = model.written(operation);
    const Time started = model.outcome.readers[reader].started;
    // The daemon gives the writer up in an outage, and the reader meets it only afterwards.
    const auto outlasts_lease = [&](const Period& down) {
        const Time meeting = model.scenario.readers[reader].is_remote ? started : down.to;
        const bool is_met_after_lease = model.scenario.readers[reader].is_remote &&
                                        down.from + shortest_lease < started && started < down.to;
        return down.from < meeting && down.from + shortest_lease < down.to &&
               (is_met_after_lease || meeting <= written + time_to_rediscover) &&
               written < down.to + time_to_rediscover;
    };
    const auto is_forgotten = [&](Time cut) { return start < cut && cut < started; };
    if (!model.is_kept(operation) || std::ranges::any_of(model.outcome.power_cuts, is_forgotten) ||
        (writer.is_remote && std::ranges::any_of(model.outcome.link_down, outlasts_lease)))
        return true;
    for (std::size_t earlier = 0; earlier < operation; ++earlier) {
        if (&model.writer_of(earlier) == &writer && model.received(earlier) < written &&
            model.is_of_owner(earlier) == Answer::yes && !model.expires(earlier))
            return false;
    }
    const Time met = std::max(start, started) + 1s;
    const auto restarts = [&](const Period& down) { return down.overlaps({start, time}); };
    return written < met || !model.is_in_view(writer, {start, met}) ||
           std::ranges::any_of(model.outcome.daemon_down, restarts);
}

// Whether nothing makes the daemon probe across the link during the outage, and no lease expires.
bool is_idle(const Model& model, const Period& down) {
    const auto causes_probes = [&](const Endpoint& endpoint, Time time) {
        return !endpoint.is_remote && down.from <= time && time + noticed_outage < down.to;
    };
    for (std::size_t one = 0; one < model.scenario.operations.size(); ++one) {
        if (causes_probes(model.writer_of(one), model.written(one))) return false;
    }
    return down.to < down.from + whole_lease;
}

// The daemon cannot notice the loss of the operation, and its writer ends before a repair.
bool is_lost_unnoticed(const Model& model, std::size_t reader, std::size_t operation) {
    const Time written = model.written(operation);
    const Time started = model.outcome.readers[reader].started;
    const auto hides = [&](const Period& down) {
        const bool is_new = started + delivery_time > down.from;
        return down.overlaps({written, written + 2 * model.scenario.link_delay}) &&
               (is_new ? down.to < started + noticed_age : is_idle(model, down));
    };
    const Network network = model.scenario.network;
    return network == Network::lossy || network == Network::reordering ||
           std::ranges::any_of(model.outcome.link_down, hides);
}

// An outage, or the end of the newer value's writer, has come between the daemon's decision and the
// repeat behind its older sample.
bool has_fault_in_join(const Model& model, const Sample& older, std::size_t newer) {
    const Time flight = delivery_time + 2 * model.scenario.link_delay;
    const Period join{older.at - flight, older.at + 2 * flight + wait_for_crashed(model, older.at)};
    // What was sent into a failing link arrives when that returns.
    const auto interrupts = [&](const Period& down) {
        return join.overlaps({down.from, down.from}) ||
               (down.overlaps({join.from - flight, join.from}) &&
                down.to < down.from + time_to_rediscover);
    };
    const Time written = model.written(newer);
    return std::ranges::any_of(model.outcome.daemon_down, interrupts) ||
           std::ranges::any_of(model.outcome.link_down, interrupts) ||
           (model.received(newer) == never && join.overlaps({written, written}));
}

}  // namespace

Time wait_for_crashed(const Model& model, Time time) {
    const bool seems_alive =
        std::ranges::any_of(model.outcome.writers, [&](const WriterRecord& writer) {
            return writer.has_crashed && writer.life.to <= time + delivery_time &&
                   time < writer.life.to + owner_lease;
        });
    return seems_alive ? time_to_answer : Time{};
}

bool may_have_gap(const Model& model, std::size_t reader) {
    const std::vector<Reader>& readers = model.scenario.readers;
    for (std::size_t other = 0; other < readers.size(); ++other) {
        const bool is_sibling =
            readers[other].vendor == Vendor::cyclone &&
            readers[other].process.value_or(other) == readers[reader].process.value_or(reader);
        if ((other == reader || is_sibling) && has_own_gap(model, other)) return true;
    }
    return false;
}

Cause why_harmed(const Model& model, std::size_t reader, const Sample& older, std::size_t newer) {
    if (model.received(newer) == never || model.may_be_lost_waiting(newer)) {
        if (is_unheard_writer(model, reader, newer, older.at)) return Cause::unheard_writer;
        if (is_lost_unnoticed(model, reader, newer)) return Cause::short_outage;
    }
    const Reader& qos = model.scenario.readers[reader];
    // The daemon has not heard that the writer reaches other hosts.
    if (qos.is_remote != model.writer_of(newer).is_remote && model.may_seem_confined(newer))
        return Cause::unheard_writer;
    if (has_fault_in_join(model, older, newer)) return Cause::fault_in_join;
    const bool is_log = model.scenario.topic.depth == keep_all && qos.depth == keep_all;
    return is_log && may_have_gap(model, reader) ? Cause::log_without_veto : Cause::none;
}

}  // namespace oracle
