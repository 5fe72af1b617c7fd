#include "service/ingest/sample_order.hpp"

#include "discovery/client_marks.hpp"
#include "discovery/peer_facts.hpp"

#include <algorithm>

namespace durability::service {
namespace {

bool share_host(const Location& one, const Location& other) {
    return one.is_local == other.is_local && discovery::have_same_host(one, other);
}

// Whether an earlier run of a writer with a persistence GUID has written the sample.
bool is_from_database(const SourceWriter& writer, Timestamp written) {
    return writer.source != writer.data.guid && writer.first_samples.is_catching_up() &&
           writer.data.created.valid() && written < writer.data.created;
}

// Adds the group's sources whose timestamps are from the writer's own verified clock.
void add_same_clock(const SourceTable& sources,
                    const ServedGroup& group,
                    const SourceWriter& writer,
                    std::vector<SampleId>& rivals) {
    if (writer.clock != WriterClock::synchronized) return;
    for (const Guid& author : group.authors) {
        const Publisher& other = sources.of(author);
        if (other.seen_clock == WriterClock::synchronized && !other.is_of_earlier_boot &&
            share_host(other.location, writer.location))
            rivals.push_back({author, {}});
    }
}

}  // namespace

// Another daemon has recorded the writer's backlog in time, so its arrival here says nothing.
bool SampleOrder::rank_as_copy(const ServedGroup& group,
                               const SourceWriter& writer,
                               SequenceNumber number) {
    const SampleId id{writer.source, number};
    if (!losses_.is_recorded_by_peer(group.meta.key, id) ||
        discovery::forgets_acknowledged(writer.data.vendor, writer.data.qos.durability))
        return false;
    if (!sources_.has_verified_clock(id.writer)) sources_.on_copied(id);
    return true;
}

// A sample that arrives in time is ordered by its arrival, whatever its timestamp says. One from a
// writer's backlog, as after a restart of the daemon or an outage, may be older than stored ones.
Duration SampleOrder::clock_error(const ServedGroup& group,
                                  SourceWriter& source,
                                  const SetMember& sample,
                                  MonoTime now) {
    const Timestamp written = sample.meta.source_timestamp;
    if (!written.valid() || sample.meta.id.writer != source.source) return infinite_duration;
    const Duration delay = sample.received - to_wall_time(written);
    const bool is_in_time = std::chrono::abs(delay) <= clock_tolerance;
    if (delay > clock_tolerance && !source.location.is_local)
        source.first_samples.note_delay(delay, now);
    source.first_samples.note(sample.meta.id.number,
                              to_wall_time(written),
                              delay > std::min<Duration>(clock_tolerance, now - group.opened),
                              now);
    WriterClock seen = WriterClock::synchronized;
    if (!is_in_time) seen = delay > Duration{} ? WriterClock::not_ahead : WriterClock::unknown;
    // One timestamp in the future shows a clock that is ahead.
    if (source.clock != seen &&
        (!source.clock || is_in_time || source.clock == WriterClock::not_ahead))
        sources_.on_clock(source.source, source.clock.emplace(seen));
    // After a quick restart a backlog seems to be in time, but ownership depends on its true order.
    const bool is_starting = now < after(group.opened, Timing::periodic_repair);
    if (is_in_time && !(is_starting && group.meta.key.ownership == OwnershipKind::exclusive))
        return infinite_duration;
    // An application may set timestamps of its own, so a local writer must also have been seen to
    // use the clock, unless the daemon is only just catching up with the topic, or the writer with
    // its database.
    const bool is_catching_up =
        source.location.is_local && (is_starting || is_from_database(source, written));
    const bool is_by_source =
        group.meta.qos.destination_order == DestinationOrderKind::by_source_timestamp;
    const bool has_verified_host =
        !source.location.is_local && source.first_samples.is_catching_up() &&
        sources_.has_synchronized_writer(group.meta.key.topic, source.location);
    if (delay < Duration{} || !(is_catching_up || is_by_source || has_verified_host ||
                                sources_.of(source.source).seen_clock == WriterClock::synchronized))
        return infinite_duration;
    return source.location.is_local ? Duration{} : clock_tolerance;
}

// A writer that has just been discovered again has had one clock for all its samples, also for
// those from before the outage.
bool SampleOrder::yields_to(const ServedGroup& group,
                            const SourceWriter& writer,
                            const SourceWriter& other) const {
    const bool has_same_host = share_host(writer.location, other.location);
    if (other.samples > 0 || !other.first_samples.empty())
        return writer.first_samples.yields_to(other.first_samples, has_same_host, group.opened);
    const Guid& endpoint = sources_.of(other.source).endpoint;
    return has_same_host && sources_.contains(other.source) &&
           (endpoint == Guid{} || endpoint == other.data.guid) &&
           writer.first_samples.is_in_same_boot(std::max(other.appeared, group.opened));
}

// A verified clock ranks the sample among other hosts' values, but only beyond the tolerance. The
// writers of one host share their clock exactly.
std::vector<SampleId> SampleOrder::rivals_of(const ServedGroup& group,
                                             const SourceWriter& source,
                                             bool is_verified) const {
    std::vector<SampleId> rivals;
    for (const auto& [guid, other] : group.writers) {
        if (is_verified &&
            (source.location.is_local || !share_host(source.location, other.location)))
            continue;
        if (yields_to(group, source, other))
            rivals.push_back({other.source, other.first_samples.first_number()});
    }
    return rivals;
}

// A later sample from the writer's host has arrived with this delay, so the host's clock is behind
// by no more. The bound holds when that sample has left the store. EXCLUSIVE claims need the true
// time.
Duration SampleOrder::error_by_neighbours(const ServedGroup& group,
                                          const SourceWriter& source,
                                          Now now) const {
    Duration error = infinite_duration;
    if (group.meta.key.ownership == OwnershipKind::exclusive) return error;
    for (const auto& [guid, other] : group.writers) {
        const FirstSamples& later = other.first_samples;
        if (later.empty() || !share_host(source.location, other.location) ||
            !yields_to(group, source, other))
            continue;
        const WallTime arrived = now.wall - (now.mono - later.last_arrived());
        error =
            std::min(error, std::max<Duration>(arrived - later.last_written(), clock_tolerance));
    }
    return error;
}

void SampleOrder::check_order(const ServedGroup& group,
                              SourceWriter& source,
                              WallTime written,
                              Now now) {
    if (source.location.is_local || source.is_order_reported ||
        now.wall - written <= clock_tolerance)
        return;
    const auto has_later = [&](const ServedGroup* other) {
        return other->last_written > written &&
               other->authors.size() > other->authors.count(source.source);
    };
    const GroupKey& key = group.meta.key;
    if (std::ranges::none_of(context_.groups.of_topic(key.topic), has_later)) return;
    source.is_order_reported = true;
    const auto delay = (now.wall - written) / std::chrono::milliseconds{1};
    context_.report(
        make_event(EventKind::OrderUnverified,
                   {{"topic", key.topic},
                    {"writer", to_string(source.data.guid)},
                    {"delay", std::to_string(delay) + "ms"},
                    {"effect", "the sample may count as newer than those that arrived before it"},
                    {"cure", "publish the current value again, and synchronize the clocks"}}),
        key.topic,
        now);
}

// The store discards an outdated sample only within one history. Replay compares the others, also
// after the writers have ended and the host has rebooted. `verified_at`: the time of reception, if
// the writer's clock is known to agree with the daemon's.
void SampleOrder::note_overtaken(const ServedGroup& group,
                                 const SourceWriter& source,
                                 Timestamp written,
                                 std::optional<WallTime> verified_at) {
    WallTime until = WallTime::min();
    for (const ServedGroup* rival : context_.groups.of_topic(group.meta.key.topic)) {
        if (verified_at && rival->authors.size() > rival->authors.count(source.source))
            until = std::max(until, std::min(rival->last_written, *verified_at));
        for (const auto& [guid, other] : rival->writers) {
            if (!verified_at && yields_to(group, source, other))
                until = std::max(until,
                                 other.first_samples.empty() ? rival->last_written
                                                             : other.first_samples.last_written());
        }
    }
    if (until > to_wall_time(written))
        sources_.on_overtaken(source.source, {written, to_timestamp(until + Duration{1})});
}

SampleOrder::Rank SampleOrder::rank(ServedGroup& group,
                                    SourceWriter& source,
                                    const SetMember& sample,
                                    Now now) {
    if (!sample.meta.source_timestamp.valid()) return {};
    const WallTime written = to_wall_time(sample.meta.source_timestamp);
    const bool is_own = sample.meta.id.writer == source.source;
    Rank order{clock_error(group, source, sample, now.mono)};
    const bool is_verified = order.clock_error != infinite_duration;
    const bool is_backlog = is_own && source.first_samples.is_catching_up();
    if (is_backlog) {
        sources_.on_delayed(sample.meta);
        note_overtaken(group,
                       source,
                       sample.meta.source_timestamp,
                       is_verified ? std::optional(sample.received) : std::nullopt);
        order.rivals = rivals_of(group, source, is_verified);
    }
    if (is_backlog && !is_verified && rank_as_copy(group, source, sample.number))
        order.clock_error = {};
    // A writer with the client header goes on when another daemon has stored its sample, so the
    // next writer's value may overtake that sample here.
    if (is_own && written < group.last_written && group.last_written <= now.wall &&
        discovery::relies_on_service(source.data))
        add_same_clock(sources_, group, source, order.rivals);
    if (is_own)
        recent_copies_.add_rivals(group, source, written, is_verified, now.mono, order.rivals);
    if (order.clock_error == infinite_duration && sample.number > source.stored_through)
        check_order(group, source, written, now);
    if (is_backlog && order.clock_error == infinite_duration)
        order.clock_error = error_by_neighbours(group, source, now);
    group.last_written = std::max(group.last_written, written);
    group.last_written_in_run = std::max(group.last_written_in_run, written);
    return order;
}

}  // namespace durability::service
