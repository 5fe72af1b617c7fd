#include "rtps/stateful_reader.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace durability::rtps {

namespace {

// Of one writer; those of higher numbers are raised again when their turn comes.
constexpr std::size_t most_objections = 64;
// A message that is the same in everything may be the same message, doubled on the way. After this
// long the writer has said it again.
constexpr Duration said_again_after = std::chrono::milliseconds{50};

// Borrows from the datagram.
void fill(ReceivedSample& sample, const Guid& writer, const wire::Data& data, Timestamp timestamp) {
    sample.writer = writer;
    sample.number = sample.first = data.number;
    sample.payload_kind = data.payload_kind();
    sample.source_timestamp = timestamp;
    sample.order = data.order;
    sample.inline_qos = data.inline_qos;
    sample.payload = Payload::borrowed(data.payload);
}

}  // namespace

StatefulReader::Writer::Writer(const Guid& guid,
                               DestinationPtr to,
                               const MatchOptions& match,
                               HeldBytes& held,
                               const ReaderLimits& limits)
    : proxy(guid,
            match.resume_after,
            held,
            limits.reorder_samples_per_writer,
            limits.absent_ranges_per_writer),
      destination(std::move(to)),
      options(match) {
    if (match.has_just_written) proxy.expect_late_heartbeat();
}

StatefulReader::StatefulReader(EntityId own,
                               ReaderOptions options,
                               std::shared_ptr<ReceiveMemory> memory)
    : own_(own),
      options_(options),
      first_count_(static_cast<std::uint32_t>(options.first_count)),
      memory_(memory ? std::move(memory)
                     : std::make_shared<ReceiveMemory>(options.limits.fragments,
                                                       options.limits.reorder_bytes)) {}

void StatefulReader::match(const Guid& writer,
                           DestinationPtr destination,
                           const MatchOptions& options,
                           MonoTime now) {
    unmatch(writer);
    Writer& added =
        writers_
            .try_emplace(
                writer, writer, std::move(destination), options, memory_->held, options_.limits)
            .first->second;
    added.count = first_count_;
    added.preemptive_delay = options_.preemptive_interval;
    added.repair_delay = options_.repair_interval;
    schedule(added, now);
}

void StatefulReader::unmatch(const Guid& writer) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    memory_->fragments.erase(source(writer));
    last_found_ = nullptr;
    // The writer may know this reader for longer than we knew the writer: Fast DDS then takes no
    // count that is not above the last.
    if (static_cast<std::int32_t>(known->count - first_count_) > 0) first_count_ = known->count;
    writers_.erase(writer);
}

void StatefulReader::unmatch(const Guid& writer, std::vector<ReceivedSample>& out) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    known->proxy.flush(out);
    unmatch(writer);
}

void StatefulReader::forget_requests(Writer& writer) {
    writer.asked_at.reset();
    writer.asked_through = {0};
    writer.unanswered = 0;
    writer.stuck_rounds = 0;
}

void StatefulReader::pause(const Guid& writer, bool paused, MonoTime now) {
    Writer* known = find(writer);
    if (known == nullptr || known->paused == paused) return;
    known->paused = paused;
    forget_requests(*known);
    if (!paused) schedule(*known, now);
}

void StatefulReader::receive_again(const Guid& writer,
                                   std::optional<SequenceNumber> after,
                                   MonoTime now) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    known->proxy.go_back(after.value_or(known->proxy.committed()));
    memory_->fragments.erase(source(writer));
    forget_requests(*known);
    schedule(*known, now);
}

void StatefulReader::limit_samples(const Guid& writer, std::uint64_t size) {
    if (Writer* const known = find(writer)) known->largest_sample = size;
}

StatefulReader::Writer* StatefulReader::find(const Guid& writer) {
    if (last_found_ != nullptr && last_found_->proxy.guid() == writer) return last_found_;
    const auto known = writers_.find(writer);
    if (known == writers_.end()) return nullptr;
    last_found_ = &known->second;
    return last_found_;
}

void StatefulReader::on_data(const Guid& writer,
                             const wire::Data& data,
                             Timestamp timestamp,
                             MonoTime now,
                             std::vector<ReceivedSample>& out) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    const Arrived place = known->proxy.classify(data.number);
    if (place == Arrived::duplicate) {
        ++known->counters.duplicates;
        return;
    }
    if (place == Arrived::refused) {
        ++known->counters.dropped;
        return;
    }
    if (data.non_standard) {
        constexpr auto reason = AbsentRanges::Reason::lost;
        if (is_confirmed(*known, data.number, {reason, 0, 0, 0, now}))
            refuse_for_good(*known, data.number, reason, now, out);
        return;
    }
    if (place == Arrived::in_order) {
        fill(out.emplace_back(), writer, data, timestamp);
        after_delivery(*known, data.number, now, out);
        return;
    }
    ReceivedSample held;
    fill(held, writer, data, timestamp);
    hold(*known, std::move(held), now, out);
}

void StatefulReader::on_data_frag(const Guid& writer,
                                  const wire::DataFrag& data_frag,
                                  Timestamp timestamp,
                                  MonoTime now,
                                  std::vector<ReceivedSample>& out) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    const Arrived place = known->proxy.classify(data_frag.number);
    if (place == Arrived::duplicate) {
        ++known->counters.duplicates;
        return;
    }
    if (place == Arrived::refused) {
        ++known->counters.dropped;
        return;
    }
    const auto object = [&](AbsentRanges::Reason reason) {
        const Objection objection{
            reason, data_frag.sample_size, data_frag.first.value, data_frag.count, now};
        if (is_confirmed(*known, data_frag.number, objection))
            refuse_for_good(*known, data_frag.number, reason, now, out);
    };
    if (data_frag.non_standard) return object(AbsentRanges::Reason::lost);
    if (data_frag.sample_size > known->largest_sample)
        return object(AbsentRanges::Reason::too_large);
    FragmentResult result = memory_->fragments.add(source(writer), data_frag, timestamp, now);
    switch (result.verdict) {
        case FragmentVerdict::duplicate:
            return;
        case FragmentVerdict::no_room:
            // The writer does send it: the request is not stuck.
            known->stuck_rounds = 0;
            [[fallthrough]];
        case FragmentVerdict::mismatch:
            ++known->counters.dropped;
            return;
        case FragmentVerdict::too_large:
            return object(AbsentRanges::Reason::too_large);
        case FragmentVerdict::stored:
            ++known->counters.fragments;
            note_progress(*known);
            if (result.asked_arrived) schedule(*known, now);
            return;
        case FragmentVerdict::completed:
            break;
    }
    if (place == Arrived::in_order) {
        out.push_back(std::move(*result.sample));
        after_delivery(*known, data_frag.number, now, out);
    } else {
        hold(*known, std::move(*result.sample), now, out);
    }
}

void StatefulReader::after_delivery(Writer& writer,
                                    SequenceNumber number,
                                    MonoTime now,
                                    std::vector<ReceivedSample>& out) {
    writer.proxy.delivered(number);
    ++writer.counters.samples;
    if (writer.asked_at) note_progress(writer);
    if (!writer.proxy.plain()) {
        advance(writer, now, out);
        return;
    }
    settle(writer, now);
}

void StatefulReader::hold(Writer& writer,
                          ReceivedSample sample,
                          MonoTime now,
                          std::vector<ReceivedSample>& out) {
    if (!writer.proxy.hold(std::move(sample), now)) {
        ++writer.counters.dropped;
        return;
    }
    note_progress(writer);
    // It may have confirmed that what is missing before it will not come.
    advance(writer, now, out);
}

void StatefulReader::advance(Writer& writer, MonoTime now, std::vector<ReceivedSample>& out) {
    // What the writer has given up meanwhile is seen when it is asked again.
    if (writer.paused) return;
    const std::size_t before = out.size();
    writer.proxy.advance(out);
    if (out.size() > before) note_progress(writer);
    for (std::size_t i = before; i < out.size(); ++i) {
        if (!out[i].irrelevant) ++writer.counters.samples;
    }
    settle(writer, now);
}

void StatefulReader::settle(Writer& writer, MonoTime now) {
    memory_->fragments.erase_through(source(writer.proxy.guid()), writer.proxy.received());
    if (options_.ack == AckPolicy::on_receipt) writer.proxy.commit(writer.proxy.received());
    if (!writer.asked_at) return;
    if (writer.proxy.received() < writer.asked_through) return;
    // What was asked for is here; the next request need not wait for a HEARTBEAT.
    writer.asked_at.reset();
    writer.asked_through = {0};
    if (writer.proxy.first_missing(next(writer.proxy.received()))) schedule(writer, now);
}

void StatefulReader::note_progress(Writer& writer) const {
    writer.unanswered = 0;
    writer.repair_delay = options_.repair_interval;
    writer.stuck_rounds = 0;
}

bool StatefulReader::is_confirmed(Writer& writer,
                                  SequenceNumber number,
                                  const Objection& objection) {
    auto& objections = writer.objections;
    objections.erase(objections.begin(), objections.upper_bound(writer.proxy.received()));
    const auto [known, is_new] = objections.try_emplace(number, objection);
    if (is_new) {
        if (objections.size() > most_objections) objections.erase(std::prev(objections.end()));
        return false;
    }
    Objection& before = known->second;
    if (before.reason != objection.reason || before.sample_size != objection.sample_size) {
        before = objection;
        return false;
    }
    return before.first_fragment != objection.first_fragment ||
           before.fragments != objection.fragments ||
           objection.since - before.since >= said_again_after;
}

// A sample that can never be taken: kept out for good, so that those behind it are not.
void StatefulReader::refuse_for_good(Writer& writer,
                                     SequenceNumber number,
                                     AbsentRanges::Reason reason,
                                     MonoTime now,
                                     std::vector<ReceivedSample>& out) {
    writer.proxy.give_up(number, reason);
    advance(writer, now, out);
}

void StatefulReader::on_gap(const Guid& writer,
                            const wire::Gap& gap,
                            MonoTime now,
                            std::vector<ReceivedSample>& out) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    known->proxy.on_gap(gap, now);
    advance(*known, now, out);
}

void StatefulReader::on_heartbeat(const Guid& writer,
                                  const wire::Heartbeat& heartbeat,
                                  MonoTime now,
                                  Outbox& outbox,
                                  std::vector<ReceivedSample>& out) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    // Some implementations call an empty history 0..0.
    const SequenceNumber first = std::max(heartbeat.first, SequenceNumber{1});
    if (heartbeat.last < previous(first) || heartbeat.last > max_sequence_number) return;
    if (!known->proxy.accept_heartbeat_count(heartbeat.count, now)) return;

    known->proxy.on_heartbeat(first, heartbeat.last, now);
    known->unanswered = 0;
    advance(*known, now, out);
    count_stuck_round(*known, now);
    if (must_begin_anew(*known)) probe(writer, now, outbox);
    // An acknowledgement of what was stored under the old numbering would be beyond its last
    // number.
    if (known->proxy.numbering_restarted()) return;
    answer(*known, heartbeat.final ? Reply::if_missing : Reply::always, now, outbox);
}

// A Fast DDS writer that never noticed our absence holds this reader for one that has everything,
// and gives it nothing again before it begins anew, with an ACKNACK of base 0.
bool StatefulReader::must_begin_anew(const Writer& writer) {
    constexpr std::uint32_t patience = 4;
    constexpr std::uint32_t again = 16;
    return writer.stuck_rounds % again == patience && writer.destination != nullptr &&
           writer.destination->vendor == vendor::eprosima;
}

// Asked for, and the writer spoke since, but not of that: one more round without it.
void StatefulReader::count_stuck_round(Writer& writer, MonoTime now) {
    if (!writer.asked_at) return;
    const auto missing = writer.proxy.first_missing(next(writer.proxy.received()));
    if (!missing || *missing > writer.asked_through) return;
    // However often a fragment is lost: the writer does send it.
    if (memory_->fragments.is_arriving(source(writer.proxy.guid()), *missing, now)) {
        writer.stuck_rounds = 0;
        return;
    }
    if (*missing != writer.stuck_at || writer.stuck_rounds == 0) {
        writer.stuck_at = *missing;
        writer.stuck_rounds = 0;
    }
    ++writer.stuck_rounds;
}

void StatefulReader::deny_restart(const Guid& writer, MonoTime now, Outbox& outbox) {
    const auto known = writers_.find(writer);
    if (known == writers_.end()) return;
    known->second.proxy.deny_restart();
    answer(known->second, Reply::always, now, outbox);
}

bool StatefulReader::numbering_restarted(const Guid& writer) const {
    const auto known = writers_.find(writer);
    return known != writers_.end() && known->second.proxy.numbering_restarted();
}

std::optional<WriterStatus> StatefulReader::status(const Guid& writer) const {
    const auto known = writers_.find(writer);
    if (known == writers_.end()) return std::nullopt;
    const WriterProxy& proxy = known->second.proxy;
    WriterStatus status = known->second.counters;
    status.received = proxy.received();
    status.committed = proxy.committed();
    status.announced_first = proxy.announced_first();
    status.announced_last = proxy.announced_last();
    status.missing = proxy.missing_count();
    status.held = proxy.ahead_count();
    status.lost = proxy.lost();
    status.heartbeat_seen = proxy.heartbeat_seen();
    status.is_stalled_by_probe = is_stalled_by_probe(known->second);
    status.numbering_restarted = proxy.numbering_restarted();
    return status;
}

}  // namespace durability::rtps
