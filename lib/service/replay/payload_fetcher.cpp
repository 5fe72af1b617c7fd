#include "service/replay/payload_fetcher.hpp"

#include "discovery/peer_facts.hpp"
#include "model/put_writer.hpp"
#include "service/peers/peer_services.hpp"
#include "service/replay/replay_sample.hpp"
#include "service/replay/shared_position.hpp"
#include "service/replay/writer_history.hpp"
#include "service/rules/static_transforms.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// A GAP for one reader of a Cyclone DDS process takes the sample from its siblings too. So a
// sample is dropped only if no sibling needs it.
bool may_drop(const Delivery& delivery, const LateReader& reader) {
    return reader.state != LateReader::State::done && reader.rule.drops_older() &&
           std::ranges::none_of(delivery.readers(), [](const auto& entry) {
               const LateReader& sibling = entry.second;
               return sibling.shares_position() && sibling.state != LateReader::State::done &&
                      !sibling.rule.drops_older();
           });
}

// A live writer's operation, and what that writer was to send, follow the rest of the replay.
bool comes_last(const store::ListedSample& sample, const Round& round) {
    const WriterShare* const share = round.input().share(sample.id.writer);
    return share != nullptr &&
           (sample.lifecycle != Lifecycle::data || share->history.contains(sample.id.number));
}

store::ListedSample listed_of(const store::ReadSample& sample, std::uint64_t instance) {
    const SampleMeta& meta = sample.meta;
    store::ListedSample listed{sample.arrival, meta.id, meta.source_timestamp, 0, meta.lifecycle};
    listed.instance = instance;
    return listed;
}

// A put replaces what a present reader has, and one that orders by timestamp would ignore the put's
// old ones. So it gets each instance's newest sample with the time of the put.
Timestamp timestamp_for(const store::ReadSample& sample,
                        const LateReader& reader,
                        const ServedGroup& group) {
    const bool was_present = reader.request.is_resend_only || !reader.request.released.empty() ||
                             reader.was_served_before();
    const bool replaces = is_put_writer(sample.meta.id.writer) && sample.is_newest &&
                          group.meta.contract.history == ContractHistory::keep_last;
    return was_present && replaces && !reader.is_daemon() ? to_timestamp(sample.received)
                                                          : sample.meta.source_timestamp;
}

// Whether the reader will soon have numbers for its share, which may hold any arrival.
bool is_about_to_send(const LateReader& reader) {
    using State = LateReader::State;
    // A mere order check sends only newest values, which may come last.
    const bool only_repeats = reader.request.is_resend_only && reader.join.doubts().lacks.empty() &&
                              !reader.has_request(RequestProgress::Phase::open);
    if (reader.state == State::waiting)
        return !reader.types_may_differ && reader.reason.empty() && !only_repeats;
    return reader.state == State::deciding || reader.state == State::decided ||
           reader.state == State::recording;
}

// A reader that is catching up buffers what is sent to its siblings, and delivers that when its own
// GAP arrives. The GAP is sent once all siblings have begun.
bool may_buffer_older(const Delivery& delivery,
                      const LateReader& reader,
                      const rtps::ReplayWriter& writer) {
    const bool acknowledges =
        reader.data.qos.reliability == ReliabilityKind::reliable && !reader.types_may_differ;
    if (reader.state != LateReader::State::done || !reader.wants_history() || !acknowledges)
        return false;
    bool overhears = false;
    for (const auto& [guid, sibling] : delivery.readers()) {
        if (sibling.state < LateReader::State::sending) return false;
        overhears = overhears || may_overhear(reader, sibling, writer);
    }
    const auto status = overhears ? writer.status(reader.data.guid) : std::nullopt;
    return status && status->begun && !status->complete;
}

Reception reception_of(Arrival arrival,
                       const LateReader& sender,
                       const LateReader& receiver,
                       const ServedGroup& group) {
    const bool has_begun = receiver.state >= LateReader::State::sending;
    // The sender does not wait for the other groups of a reader that follows it.
    const bool is_own =
        has_begun && receiver.decision.spans.contains(arrival) && !follows(receiver, sender);
    if (&receiver == &sender || is_own) return {};
    // After a history, other groups wait until such a reader has its GAP; see last_in_order().
    const bool is_ordered = receiver.state == LateReader::State::done && is_history(group);
    return {.is_uncertain = has_begun, .is_buffered = !is_ordered};
}

// The deliveries of all readers that a sample for `reader` can reach.
std::set<DeliveryKey> deliveries_reached(const DeliveryTable& table,
                                         const Delivery& delivery,
                                         const Guid& reader) {
    std::set<DeliveryKey> keys;
    for (const auto& [guid, one] : delivery.readers()) {
        if (guid != reader && !one.shares_position()) continue;
        for (const DeliveryTable::Match& match : table.of_reader(guid))
            keys.insert(match.key);
    }
    return keys;
}

// Whether the sample is a disposed row of a table, which a live writer would never show as alive.
bool is_disposed_value(const store::ReadSample& sample,
                       const LateReader& reader,
                       const ServedGroup& group) {
    if (!sample.disposed_by || !sample.retained || is_history(group) || sample.meta.coherent_set)
        return false;
    const WriterState& disposer = reader.round.writer(*sample.disposed_by);
    return !disposer.is_foreign && !disposer.is_withheld;
}

// A coherent set is sent whole.
bool precedes_new_gap(const store::ReadSample& sample,
                      const LateReader& reader,
                      const std::vector<OrderedValue>& gaps) {
    return !sample.meta.coherent_set && std::ranges::any_of(gaps, [&](const OrderedValue& gap) {
        return reader.rule.outdates(gap, reader.round.value_of(listed_of(sample, 0)));
    });
}

// A repeat may have waited for another group, and a deferred operation for its writer. Both are
// needless after a newer live value. A GAP would take them from the reader's siblings too.
bool is_outdated_repeat(const store::ListedSample& sample,
                        const LateReader& reader,
                        const Delivery& delivery) {
    const Round& round = reader.round;
    const bool is_repeat = reader.decision.repeats.contains(sample.arrival) &&
                           !round.input().reader.misses(sample) && !round.is_doubted(sample);
    const bool is_deferred = sample.lifecycle != Lifecycle::data &&
                             round.live_sender(sample) != nullptr && !round.is_understood(sample);
    return (is_repeat || is_deferred) && round.is_replaced(sample) &&
           (!reader.shares_position() || delivery.readers().size() == 1);
}

// An EXCLUSIVE reader of Fast DDS fails an assertion if a new owner's sample has the timestamp of
// an unread one. So the daemon's copy differs from the writer's, and from that of the daemon that
// was heard last; see vary_timestamp(). At depth 1, the unread sample is evicted first.
unsigned timestamp_variant(const LateReader& reader, const participant::Participant& own) {
    if (reader.data.vendor != vendor::eprosima ||
        reader.data.qos.ownership != OwnershipKind::exclusive ||
        (!reader.asked && reader.data.qos.history == History{HistoryKind::keep_last, 1}))
        return 0;
    unsigned variant = 3;
    MonoTime last_heard = MonoTime::min();
    for (const auto& [prefix, other] : own.spdp().participants()) {
        if (other.heard <= last_heard || !is_service(own, prefix, ServiceRole::replay)) continue;
        last_heard = other.heard;
        variant = own.prefix() < prefix ? 1 : 2;
    }
    return variant;
}

// Whether the reader may have had the sample, from the daemon or from its writer.
bool may_be_repeat(const store::ReadSample& sample,
                   const LateReader& reader,
                   const ServedGroup& group) {
    const Guid& source = sample.meta.id.writer;
    const bool was_present = !reader.round.input().reader.misses(listed_of(sample, 0));
    return reader.decision.repeats.contains(sample.arrival) ||
           (reader.round.writer(source).is_heard &&
            (was_present || may_keep_history(group, source)));
}

}  // namespace

void PayloadFetcher::request(Now now) {
    const std::uint64_t sent = participant_.user_octets_sent();
    rate_.spend(sent - std::exchange(octets_spent_, sent), now.mono);
    for (Wanted& parked : std::exchange(parked_, {}))
        sort(std::move(parked));
    while (const std::uint64_t credit = rate_.credit(now.mono)) {
        while (ready_.empty()) {
            auto next = participant_.next_payload_request();
            if (!next) return;
            sort(std::move(*next));
        }
        Wanted wanted = std::move(ready_.front());
        ready_.pop_front();
        const Delivery* delivery = deliveries_.find(wanted.replay_writer, wanted.reader);
        if (delivery == nullptr) continue;
        store::ReadSamples command;
        command.max_octets = std::min<std::uint64_t>(wanted.max_octets, credit);
        command.ticket = context_.next_ticket();
        command.group = delivery->group().handle;
        command.arrivals = std::move(wanted.arrivals);
        command.now = now.wall;
        command.in_slices = true;
        requests_[command.ticket] = {wanted.replay_writer, wanted.reader, command.max_octets};
        rate_.spend(command.max_octets, now.mono);
        context_.commands.emplace_back(std::move(command));
    }
    // Other readers go before the rest of a large sample.
    participant_.hold_large_samples(after(rate_.ready_at(), std::chrono::milliseconds{1}));
}

HistoryOrder::Rank PayloadFetcher::rank_of(Arrival arrival, const LateReader& reader) const {
    return reader.decision.last.contains(arrival) ? HistoryOrder::last_rank(arrival)
                                                  : context_.history_order.rank_of(arrival);
}

HistoryOrder::Rank PayloadFetcher::last_in_order(const Delivery& delivery,
                                                 const Guid& reader) const {
    // To wait for a sibling that waits for this reader would be a deadlock.
    const auto awaits_reader = [&](const Guid& sibling) {
        return std::ranges::any_of(deliveries_.of_reader(sibling), [&](const auto& match) {
            const rtps::ReplayWriter& writer =
                facts_.replay_writer(deliveries_.find(match.key)->group());
            const auto status = writer.status(sibling);
            return status && status->awaits_siblings && writer.first_unacknowledged(reader);
        });
    };
    HistoryOrder::Rank last{store::max_arrival};
    for (const DeliveryKey& key : deliveries_reached(deliveries_, delivery, reader)) {
        const Delivery& other = *deliveries_.find(key);
        if (&other == &delivery || !(is_history(other.group()) || is_history(delivery.group())))
            continue;
        for (const auto& [guid, one] : other.readers()) {
            // A sample for one reader of a Cyclone DDS process can reach the others too.
            if (guid != reader && (!one.shares_position() || !one.knows_us || awaits_reader(guid)))
                continue;
            if (is_about_to_send(one)) return {};
            const rtps::ReplayWriter& writer = facts_.replay_writer(other.group());
            if (may_buffer_older(other, one, writer)) return {};
            if (const auto next = writer.first_unacknowledged(guid))
                last = std::min(last, rank_of(*next, one));
        }
    }
    return last;
}

bool PayloadFetcher::postpones_resend(const Delivery& delivery) const {
    using State = LateReader::State;
    const auto decides_later = [&](const DeliveryTable::Match& match) {
        const Delivery& other = *deliveries_.find(match.key);
        const LateReader& reader = other.readers().at(match.reader);
        return (is_history(other.group()) || is_history(delivery.group())) &&
               reader.state == State::waiting && is_about_to_send(reader);
    };
    return std::ranges::any_of(delivery.readers(), [&](const auto& entry) {
        const LateReader& reader = entry.second;
        return reader.state == State::decided && reader.request.is_resend_only &&
               std::ranges::any_of(deliveries_.of_reader(entry.first), decides_later);
    });
}

void PayloadFetcher::sort(Wanted wanted) {
    const Delivery* delivery = deliveries_.find(wanted.replay_writer, wanted.reader);
    if (delivery == nullptr) return;
    const LateReader& reader = delivery->readers().at(wanted.reader);
    const HistoryOrder::Rank last = last_in_order(*delivery, wanted.reader);
    const auto end = std::ranges::find_if(wanted.arrivals,
                                          [&](Arrival one) { return rank_of(one, reader) > last; });
    if (end == wanted.arrivals.begin()) return parked_.push_back(std::move(wanted));
    wanted.arrivals.erase(end, wanted.arrivals.end());
    ready_.push_back(std::move(wanted));
}

void PayloadFetcher::cancel(EntityId writer, const Guid& reader) {
    for (auto& [ticket, request] : requests_) {
        if (request.writer == writer && request.reader == reader) request.reader = {};
    }
    const auto is_cancelled = [&](const Wanted& one) {
        return one.replay_writer == writer && one.reader == reader;
    };
    std::erase_if(ready_, is_cancelled);
    std::erase_if(parked_, is_cancelled);
}

std::vector<PayloadFetcher::Receiver> PayloadFetcher::receivers_of(const Delivery& delivery,
                                                                   const LateReader& reader) const {
    std::vector<Receiver> receivers;
    if (reader.state != LateReader::State::sending) return receivers;  // all is acknowledged
    for (const auto& [guid, one] : delivery.readers()) {
        const bool may_receive =
            &one == &reader || may_overhear(one, reader, facts_.replay_writer(delivery.group()));
        if (!may_receive || !one.needs_repeats()) continue;
        for (const DeliveryTable::Match& match : deliveries_.of_reader(guid)) {
            Delivery& other = *deliveries_.find(match.key);
            if (other.readers().at(guid).wants_history())
                receivers.push_back({&other.join(guid), &one});
        }
    }
    return receivers;
}

void PayloadFetcher::on_read(store::SamplesRead& read, MonoTime now) {
    const auto answered = requests_.extract(read.ticket);
    if (!answered) return;
    const Request& request = answered.mapped();
    rate_.give_back(request.max_octets);
    Delivery* const delivery = deliveries_.find(request.writer, request.reader);
    if (delivery == nullptr) return;
    const LateReader& reader = delivery->readers().at(request.reader);
    const discovery::RemoteParticipant* owner = participant_.spdp().find(request.reader.prefix);
    const bool to_fastdds_3 = owner != nullptr && discovery::is_fastdds_3(owner->data);
    const unsigned variant = timestamp_variant(reader, participant_);
    // A reader that dropped a repeat of the newest value would end with an older one.
    const bool drops_repeats = !discovery::peer_facts(reader.data.vendor).takes_repeats;
    std::vector<rtps::ReplaySample> samples;
    samples.reserve(read.samples.size());
    std::size_t superseded = 0;
    std::size_t hidden = 0;
    const ServedGroup& group = delivery->group();
    const std::vector<Receiver> told = receivers_of(*delivery, reader);
    const std::vector<OrderedValue> gaps = delivery->new_gaps(reader, now);
    bool is_vetoed = false;
    ArrivalSet skipped;
    if (std::ranges::any_of(read.samples, &store::ReadSample::is_unreadable))
        delivery->on_unreadable(request.reader);
    for (store::ReadSample& sample : read.samples) {
        if (reader.may_get_dispose && sample.meta.lifecycle == Lifecycle::data &&
            reader.round.is_write_dispose(
                listed_of(sample, store::instance_number(group.meta.key.keyed, sample.meta.key))))
            sample.meta.lifecycle = Lifecycle::dispose;
        // Fast DDS cannot take a value together with its dispose, so it gets only the dispose.
        // A member gets both in one sample, because it may have expired the dispose already.
        const bool is_hidden = is_disposed_value(sample, reader, group);
        if (is_hidden && reader.data.vendor != vendor::eclipse && !reader.is_daemon()) {
            samples.emplace_back().arrival = sample.arrival;
            samples.back().available = false;
            ++hidden;
            continue;
        }
        if (is_hidden) sample.meta.lifecycle = Lifecycle::dispose;
        const SampleForm form{sample.meta.key && facts_.sends_key_hashes(sample.meta.id.writer),
                              to_fastdds_3,
                              drops_repeats && may_be_repeat(sample, reader, group),
                              reader.is_daemon()};
        rtps::ReplaySample& replay =
            samples.emplace_back(to_replay(sample, read.bytes, group, reader.data.vendor, form));
        replay.source_timestamp = vary_timestamp(timestamp_for(sample, reader, group), variant);
        const bool has_gap = precedes_new_gap(sample, reader, gaps);
        is_vetoed = is_vetoed || has_gap;
        if (has_gap || is_outdated_repeat(listed_of(sample, replay.instance), reader, *delivery)) {
            skipped.add(ArrivalRange{sample.arrival, sample.arrival});
            replay.available = false;
        }
        replay.available = replay.available &&
                           !delivery->withhold_if_uncovered(
                               request.reader, sample.meta.id.writer, sample.arrival) &&
                           screen({*delivery, reader, told}, sample, replay);
        if (!replay.available) ++superseded;
    }
    if (!skipped.empty()) delivery->on_skipped(request.reader, skipped, is_vetoed);
    delivery->group().replayed += samples.size() - superseded - hidden;
    participant_.provide_payloads(request.writer, request.reader, std::move(samples), now);
    delivery->on_read(request.reader, superseded, now);
}

bool PayloadFetcher::screen(const Target& to, const Stored& sample, Outgoing& replay) const {
    const auto& [delivery, reader, told] = to;
    const ServedGroup& group = delivery.group();
    const Round& round = reader.round;
    const Guid& source = sample.meta.id.writer;
    invariant(reader.wants_history() && reader.has_replay,
              "the daemon sends only in a durable reader's join");
    // A member of a coherent set has instance 0, which nothing outdates: a set is sent whole.
    const store::ListedSample listed = listed_of(sample, replay.instance);
    const bool is_outdated = round.is_outdated(listed, comes_last(listed, round));
    const bool drops = may_drop(delivery, reader);
    if (is_outdated && drops) return false;
    if (goes_by_frames(group) && !screen_frames(to, sample, replay)) return false;
    replay.instance = drops ? reader.rule.series_of(listed.instance, source) : 0;
    if (listed.instance == 0 || listed.lifecycle == Lifecycle::unregister) return true;
    // A sibling may match other writers than the reader for which the sample was judged.
    const bool is_shared = reader.shares_position() && delivery.readers().size() > 1;
    for (const auto& [join, receiver] : told)
        join->on_sent(reader,
                      listed,
                      is_outdated || is_shared,
                      reception_of(sample.arrival, reader, *receiver, group));
    return true;
}

bool PayloadFetcher::screen_frames(const Target& to, const Stored& sample, Outgoing& replay) const {
    const LateReader& reader = to.reader;
    const ServedGroup& group = to.delivery.group();
    const Guid& source = sample.meta.id.writer;
    const ByteView crossed = reader.join.frames().crossed_by(source);
    const Buffer joined =
        crossed.empty() ? Buffer{} : wire::with_frames_of(sample.payload, crossed);
    const ByteView message = crossed.empty() ? ByteView(sample.payload) : ByteView(joined);
    const std::set<std::string> frames = placed_frames(message);
    const std::map<std::string, Guid> newer = facts_.newer_frames(group, source, frames, reader);
    std::set<std::string> outdated =
        facts_.looping_frames(group, source, wire::parent_frames(message), reader);
    const SentFrames& sent = reader.join.frames();
    // A repeat restores only the frames that the daemon has sent.
    const auto is_left_alone = [&](const std::string& frame) {
        return reader.decision.repeats.contains(sample.arrival) && !sent.contains(frame);
    };
    for (const std::string& frame : frames) {
        if (outdated.contains(frame) || newer.contains(frame) || is_left_alone(frame)) {
            outdated.insert(frame);
            continue;
        }
        for (const Receiver& receiver : to.told)
            receiver.join->on_frame_sent(frame, source);
    }
    if (outdated.empty() && crossed.empty()) return true;
    auto rest = std::make_shared<std::vector<Buffer>>(1, without_frames(message, outdated));
    replay.payload = rest->front();
    replay.bytes = std::move(rest);
    return outdated.empty() || outdated.size() < frames.size();
}

// In a history, only a repeat or a deferred operation can be outdated, and only by a value that the
// reader can read.
bool PayloadFetcher::is_outdated_by(const LiveSample& live,
                                    const Delivery& delivery,
                                    const LateReader& reader) const {
    const bool drops_older = reader.rule.drops_older();
    if (reader.state == LateReader::State::done || reader.round.input().is_requested ||
        (!drops_older && reader.decision.repeats.empty() && reader.decision.deferred.empty()))
        return false;
    if (live.group != &delivery.group() &&
        deliveries_.find(live.group->replay.guid.entity, reader.data.guid) == nullptr)
        return false;
    const WriterState writer = facts_.writer_state(*live.group, live.id.writer, reader);
    return !writer.is_foreign && (drops_older || !writer.has_other_type);
}

void PayloadFetcher::on_live(const LiveSample& live, MonoTime now) {
    if (goes_by_frames(*live.group)) {
        for (Delivery* delivery : deliveries_.of_group(*live.group)) {
            for (const auto& [guid, reader] : delivery->readers())
                delivery->join(guid).on_live_frames(live);
        }
    }
    for (Delivery* delivery : deliveries_.active_of(live.group->meta.key.topic)) {
        const ServedGroup& group = delivery->group();
        for (const auto& [guid, reader] : delivery->readers()) {
            if (!is_outdated_by(live, *delivery, reader)) continue;
            if (reader.state == LateReader::State::waiting) deliveries_.wake(*delivery);
            if (goes_by_frames(group)) recall_frames(*delivery, guid, live, now);
            if (live.instance != 0 && !reader.rule.is_for_daemon)
                supersede(*delivery, guid, live, now);
        }
    }
}

void PayloadFetcher::supersede(Delivery& delivery,
                               const Guid& reader,
                               const LiveSample& live,
                               MonoTime now) {
    const OrderingRule& rule = delivery.readers().at(reader).rule;
    const OrderedValue value = value_of(live);
    // A series holds one writer's values under `is_per_writer`, and anyone's otherwise.
    const auto is_older = [&](Timestamp stored) {
        return rule.is_per_writer || rule.outdates(value, {.order = {1, stored}});
    };
    const std::uint64_t series = rule.series_of(live.instance, live.id.writer);
    const std::size_t superseded =
        participant_.replay(delivery.key().writer)->supersede(reader, series, is_older, now);
    delivery.on_live(reader, live, superseded);
}

// A message in the window cannot be rewritten, so it is dropped and sent again without the frame.
void PayloadFetcher::recall_frames(Delivery& delivery,
                                   const Guid& reader,
                                   const LiveSample& live,
                                   MonoTime now) {
    const std::set<std::string> published = facts_.frames_of(live.id.writer);
    const auto is_new = [&](const std::string& frame) { return published.contains(frame); };
    for (const Guid& source : delivery.group().authors) {
        const bool overlaps =
            source != live.id.writer && std::ranges::any_of(facts_.frames_of(source), is_new);
        const std::uint64_t series =
            delivery.readers().at(reader).rule.series_of(store::unkeyed_instance, source);
        const auto all = [](Timestamp) { return true; };
        if (overlaps &&
            participant_.replay(delivery.key().writer)->supersede(reader, series, all, now) > 0)
            delivery.on_recalled(reader, source);
    }
}

}  // namespace durability::service
