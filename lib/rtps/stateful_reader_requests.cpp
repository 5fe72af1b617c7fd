// What a StatefulReader sends: acknowledgements, requests for samples and fragments, and when.
#include "rtps/stateful_reader.hpp"

#include <algorithm>
#include <utility>

namespace durability::rtps {

namespace {

// Large samples asked for with one ACKNACK; those behind them follow when these are complete.
constexpr std::size_t max_fragmented_samples = 8;
// However long a request has gone unanswered, a HEARTBEAT may repeat it after so many intervals.
constexpr int heartbeat_patience = 16;
// After so many pre-emptive ACKNACKs without an answer a writer may be one that is silent once
// everything is acknowledged.
constexpr std::uint32_t preemptive_patience = 6;
// So many requests in a row without any answer are followed by one from the beginning.
constexpr std::uint32_t requests_per_rewind = 4;

constexpr FragmentNumber all_fragments{0xffffffffU};

// Base of an ACKNACK that says that nothing has come yet. With 0 Fast DDS answers at once. RTI's
// vendor id gets 0 too, which is untested. Cyclone DDS takes 0 for malformed (fact sheet 6.2).
SequenceNumber first_base(const DestinationPtr& writer) {
    const bool is_zero =
        writer != nullptr && (writer->vendor == vendor::eprosima || writer->vendor == vendor::rti);
    return SequenceNumber{is_zero ? 0 : 1};
}

}  // namespace

void StatefulReader::committed(const Guid& writer,
                               SequenceNumber through,
                               MonoTime now,
                               Outbox& outbox) {
    Writer* known = find(writer);
    if (known == nullptr || !known->proxy.commit(through)) return;
    send_acknack(*known, plan(*known, now), now, outbox);
}

SequenceNumber StatefulReader::acknowledged(const Guid& writer) const {
    const auto known = writers_.find(writer);
    return known == writers_.end() ? SequenceNumber{0} : known->second.proxy.committed();
}

void StatefulReader::answer(Writer& writer, Reply reply, MonoTime now, Outbox& outbox) {
    const Plan plan = this->plan(writer, now);
    if (plan.complete && reply == Reply::if_missing) return;
    // Of several HEARTBEATs in a row that can only be answered the same way, the last one is
    // answered.
    const bool same = writer.answered_at && next(writer.proxy.committed()) == writer.acked_base &&
                      plan.asks_nothing();
    if (same && now - *writer.answered_at < options_.answer_interval) {
        writer.answer_owed = true;
        schedule(writer, after(*writer.answered_at, options_.answer_interval));
        return;
    }
    if (plan.asks_nothing() && reply == Reply::if_missing) {
        if (writer.asked_at) schedule(writer, after(*writer.asked_at, repeat_after(writer)));
        return;
    }
    send_acknack(writer, plan, now, outbox);
}

// The shortest time between two requests for the same numbers: one interval, more while nothing
// comes.
Duration StatefulReader::repeat_after(const Writer& writer) const {
    return std::clamp(writer.repair_delay / 2,
                      options_.repair_interval,
                      options_.repair_interval * heartbeat_patience);
}

StatefulReader::Plan StatefulReader::plan(Writer& writer, MonoTime now) {
    Plan plan;
    const WriterProxy& proxy = writer.proxy;
    // What is received and not committed is neither acknowledged nor asked for: the base stays
    // below it.
    plan.numbers.base = next(proxy.committed());
    std::optional<SequenceNumber> missing = proxy.first_missing(next(proxy.received()));
    plan.complete = !missing;
    if (!missing || writer.paused) return plan;

    const Duration patience = repeat_after(writer);
    const bool repeat = !writer.asked_at || now - *writer.asked_at >= patience;
    plan.repeats = repeat;
    const FragmentSource from = source(proxy.guid());
    const bool assembling = memory_->fragments.assemblies() != 0;
    while (missing && plan.numbers.fits(*missing)) {
        const bool partly_here = assembling && memory_->fragments.contains(from, *missing);
        if (partly_here && plan.fragments.size() < max_fragmented_samples) {
            auto set = memory_->fragments.ask(from, *missing, all_fragments, patience, now);
            if (set) plan.fragments.emplace_back(*missing, *set);
            if (!set) plan.awaits_fragments = true;
        }
        const bool as_a_whole = !assembling || !memory_->fragments.is_arriving(from, *missing, now);
        if (as_a_whole && (repeat || *missing > writer.asked_through)) {
            plan.numbers.insert(*missing);
        }
        missing = proxy.first_missing(next(*missing));
    }
    return plan;
}

void StatefulReader::send_acknack(Writer& writer, const Plan& plan, MonoTime now, Outbox& outbox) {
    wire::AckNack acknack;
    acknack.reader = own_;
    acknack.writer = writer.proxy.guid().entity;
    acknack.state = plan.numbers;
    acknack.count = next_count(writer);
    acknack.final = plan.asks_nothing();
    outbox.acknack(writer.destination, acknack);
    for (const auto& [number, missing] : plan.fragments) {
        send_nack_frag(writer, number, missing, outbox);
    }
    writer.acked_base = plan.numbers.base;
    writer.answered_at = now;
    writer.answer_owed = false;
    if (!plan.asks_nothing()) note_request(writer, plan, now);
}

// For a base of 0, Fast DDS searches its history once for each acknowledged sample.
bool StatefulReader::is_stalled_by_probe(const Writer& writer) {
    constexpr std::int64_t most_samples = 2'000;
    if (writer.destination == nullptr || writer.destination->vendor != vendor::eprosima)
        return false;
    const auto& proxy = writer.proxy;
    if (!proxy.heartbeat_seen())
        return std::cmp_greater(writer.options.assumed_history, most_samples);
    return proxy.committed().value - proxy.announced_first().value >= most_samples;
}

void StatefulReader::probe(const Guid& writer, MonoTime now, Outbox& outbox) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    wire::AckNack acknack;
    acknack.reader = own_;
    acknack.writer = writer.entity;
    const SequenceNumber committed = known->proxy.committed();
    const bool begins_anew = committed.value == 0 || known->destination->vendor == vendor::eprosima;
    acknack.state.base = begins_anew ? first_base(known->destination) : next(committed);
    acknack.count = next_count(*known);
    acknack.final = false;
    outbox.acknack(known->destination, acknack);
    known->answered_at = now;
}

// A writer sends no HEARTBEAT for samples that this reader's earlier run has acknowledged.
void StatefulReader::resume(const Guid& writer, MonoTime now) {
    Writer* known = find(writer);
    if (known == nullptr) return;
    known->preemptive_sent = 0;
    known->unanswered = 0;
    schedule(*known, now);
}

void StatefulReader::note_request(Writer& writer, const Plan& plan, MonoTime now) {
    SequenceNumber highest = plan.repeats ? SequenceNumber{0} : writer.asked_through;
    if (plan.numbers.num_bits != 0) {
        highest =
            std::max(highest, SequenceNumber{plan.numbers.base.value + plan.numbers.num_bits - 1});
    }
    if (!plan.fragments.empty()) highest = std::max(highest, plan.fragments.back().first);
    writer.asked_through = highest;
    writer.asked_at = now;
    ++writer.counters.requests;
    schedule(writer, after(now, writer.repair_delay));
    if (plan.repeats) {
        writer.repair_delay = std::min(writer.repair_delay * 2, options_.max_repair_interval);
    }
}

void StatefulReader::send_nack_frag(Writer& writer,
                                    SequenceNumber number,
                                    const wire::FragmentNumberSet& missing,
                                    Outbox& outbox) {
    wire::NackFrag nack_frag;
    nack_frag.reader = own_;
    nack_frag.writer = writer.proxy.guid().entity;
    nack_frag.number = number;
    nack_frag.state = missing;
    nack_frag.count = next_count(writer);
    outbox.nack_frag(writer.destination, nack_frag);
}

void StatefulReader::on_heartbeat_frag(const Guid& writer,
                                       const wire::HeartbeatFrag& heartbeat_frag,
                                       MonoTime now,
                                       Outbox& outbox) {
    Writer* known = find(writer);
    if (known == nullptr || known->paused || heartbeat_frag.last.value == 0) return;
    const SequenceNumber number = heartbeat_frag.number;
    const Arrived place = known->proxy.classify(number);
    if (place != Arrived::in_order && place != Arrived::ahead) return;

    Plan plan;
    plan.repeats = !known->asked_at || now - *known->asked_at >= repeat_after(*known);
    if (memory_->fragments.contains(source(writer), number)) {
        const auto missing = memory_->fragments.ask(
            source(writer), number, heartbeat_frag.last, repeat_after(*known), now);
        if (!missing) return;
        plan.fragments.emplace_back(number, *missing);
    } else {
        // Nothing of it came, so nobody knows its size yet; the first few fragments will tell.
        if (!plan.repeats && number <= known->asked_through) return;
        wire::FragmentNumberSet missing;
        const std::uint32_t last = std::min(heartbeat_frag.last.value, wire::max_set_bits);
        for (std::uint32_t i = 1; i <= last; ++i)
            missing.insert(FragmentNumber{i});
        plan.fragments.emplace_back(number, missing);
    }
    send_nack_frag(*known, number, plan.fragments.front().second, outbox);
    note_request(*known, plan, now);
}

// Nobody answers before the writer's participant knows this reader, so this goes on for a while. A
// Fast DDS writer that knew the reader before a restart answers a real base only (fact sheet 12.3),
// so both are tried. One that says nothing to who has everything says what it holds when its last
// sample is asked for once more.
void StatefulReader::send_preemptive(Writer& writer, Outbox& outbox) {
    const SequenceNumber committed = writer.proxy.committed();
    const bool odd = writer.preemptive_sent % 2U == 1U;
    const bool begins_anew = committed.value == 0 && !(writer.options.expects_resume && odd);
    wire::AckNack acknack;
    acknack.reader = own_;
    acknack.writer = writer.proxy.guid().entity;
    acknack.state.base = begins_anew ? first_base(writer.destination) : next(committed);
    if (committed.value > 0 && odd && writer.preemptive_sent > preemptive_patience) {
        acknack.state.base = committed;
        acknack.state.insert(committed);
        // Fast DDS ignores a request for what it has had acknowledged.
        if (writer.destination != nullptr && writer.destination->vendor == vendor::eprosima &&
            !is_stalled_by_probe(writer)) {
            acknack.state = {};
            acknack.state.base = first_base(writer.destination);
        }
    }
    acknack.count = next_count(writer);
    acknack.final = false;
    outbox.acknack(writer.destination, acknack);
}

void StatefulReader::tick(MonoTime now, Outbox& outbox, std::vector<ReceivedSample>& out) {
    if (now < earliest_) return;
    earliest_ = MonoTime::max();
    for (auto& [guid, writer] : writers_) {
        if (writer.due <= now) {
            writer.due = MonoTime::max();
            tick_writer(writer, now, outbox, out);
        }
        earliest_ = std::min(earliest_, writer.due);
    }
}

void StatefulReader::tick_writer(Writer& writer,
                                 MonoTime now,
                                 Outbox& outbox,
                                 std::vector<ReceivedSample>& out) {
    if (!writer.proxy.heartbeat_seen()) {
        if (writer.preemptive_sent >= options_.preemptive_retries) return;
        // A stranger is not asked before it has shown that it hears us.
        const bool asks = writer.destination == nullptr || !writer.destination->is_stranger;
        if (asks) send_preemptive(writer, outbox);
        ++writer.preemptive_sent;
        schedule(writer, after(now, writer.preemptive_delay));
        const Duration longest = writer.preemptive_sent < options_.eager_preemptive
                                     ? options_.eager_preemptive_interval
                                     : options_.max_preemptive_interval;
        writer.preemptive_delay = std::min(writer.preemptive_delay * 2, longest);
        return;
    }
    if (!writer.proxy.plain()) advance(writer, now, out);
    const Plan plan = this->plan(writer, now);
    if (!plan.asks_nothing()) {
        if (writer.unanswered >= options_.limits.repair_retries) return;
        // Fast DDS ignores requests for what this reader's earlier run has acknowledged, and has no
        // reason to send another HEARTBEAT. Only a base of 0 makes it take that back.
        if (++writer.unanswered % requests_per_rewind == 0 && writer.destination != nullptr &&
            writer.destination->vendor == vendor::eprosima)
            probe(writer.proxy.guid(), now, outbox);
        send_acknack(writer, plan, now, outbox);
        return;
    }
    if (writer.answer_owed) send_acknack(writer, plan, now, outbox);
    if (plan.awaits_fragments) {
        schedule(writer, after(now, repeat_after(writer)));
        return;
    }
    // Asked not long ago; what is missing beyond the window follows as commits move it.
    if (!plan.complete && writer.asked_at) {
        const MonoTime again = after(*writer.asked_at, repeat_after(writer));
        if (again > now) schedule(writer, again);
    }
}

void StatefulReader::schedule(Writer& writer, MonoTime at) {
    writer.due = std::min(writer.due, at);
    earliest_ = std::min(earliest_, at);
}

std::int32_t StatefulReader::next_count(Writer& writer) {
    // 0 is ignored by Fast DDS (fact sheet 6.2).
    if (writer.count == 0) ++writer.count;
    return static_cast<std::int32_t>(writer.count++);
}

}  // namespace durability::rtps
