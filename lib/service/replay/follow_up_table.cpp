#include "service/replay/follow_up_table.hpp"

#include "service/replay/history_search.hpp"

#include <algorithm>
#include <memory>

namespace durability::service {
namespace {

// Whether a writer that the daemon found at `found` may have written before the reader was served.
bool may_precede(const SourceWriter& writer, MonoTime found, const Now& served) {
    if (found < served.mono) return false;
    if (!writer.first_written.valid()) return found < after(served.mono, Timing::periodic_repair);
    const WallTime written = to_wall_time(writer.first_written);
    if (writer.location.is_local) return written < served.wall;
    return written < served.wall + clock_tolerance ||
           (writer.clock != WriterClock::synchronized &&
            found < after(served.mono, Timing::periodic_repair));
}

// A writer that was found during the check has a check of its own if it needs one. A needless
// follow-up could come after a newer value that the daemon does not record.
void leave_out_newcomers(const ServedGroup& group, MonoTime served, OrderRisks& risks) {
    for (const auto& [guid, writer] : group.writers) {
        if (writer.appeared > served) risks.fences.try_emplace(writer.source, SequenceNumber{0});
    }
}

}  // namespace

FollowUp& FollowUpTable::for_sending(const LateReader& reader) {
    FollowUp& follow_up = readers_[reader.data.guid];
    OrderRisks& risks = follow_up.pending();
    if (!risks.samples_seen) risks.samples_seen = reader.claim.samples_seen;
    const Claim& claim = reader.claim;
    risks.is_likely = risks.is_likely || (!claim.rule.drops_older() &&
                                          (claim.has_other_input || claim.has_rival_groups));
    // Another writer's value can be newer although it arrived earlier, as before an autodispose.
    if (claim.sources.size() > 1) risks.from = 0;
    return follow_up;
}

void FollowUpTable::add(const action::CheckOrder& check) {
    OrderRisks& risks = readers_[check.reader].pending();
    risks.contenders.insert(check.contenders.begin(), check.contenders.end());
    risks.unknown_after = std::min(risks.unknown_after, check.unknown_after);
    risks.from = 0;
    risks.is_likely = true;
    due_.set(check.reader, MonoTime::min());
}

bool FollowUpTable::on_acknowledged(const Guid& reader, Now now) {
    const auto found = readers_.find(reader);
    if (found == readers_.end()) return true;
    step(reader, found->second, now);
    return found->second.is_idle();
}

void FollowUpTable::on_unmatched(const Guid& reader) {
    const bool stays = !deliveries_.of_reader(reader).empty() && readers_.contains(reader);
    due_.set(reader, stays ? MonoTime::min() : MonoTime::max());
    if (!stays) readers_.erase(reader);
}

bool FollowUpTable::is_idle(const Guid& reader) const {
    const auto found = readers_.find(reader);
    return found == readers_.end() || found->second.is_idle();
}

// --- writers

template <class Visit>
void FollowUpTable::for_topic(const std::string& topic, const Visit& visit) {
    if (readers_.empty()) return;
    for (const Delivery* delivery : deliveries_.of_topic(topic)) {
        for (const auto& [guid, reader] : delivery->readers()) {
            if (const auto found = readers_.find(guid); found != readers_.end())
                visit(reader, found->second);
        }
    }
}

void FollowUpTable::on_writer_found(const SourceWriter& writer, MonoTime now) {
    if (writer.samples == 0) unchecked_.try_emplace(writer.data.guid, now);
}

void FollowUpTable::on_writer_answered(const SourceWriter& writer, SequenceNumber last) {
    for_topic(writer.data.topic, [&](const LateReader&, FollowUp& follow_up) {
        follow_up.on_answer(writer.data.guid, last);
    });
}

void FollowUpTable::on_writer_ended(const EndedWriter& ended) {
    unchecked_.erase(ended.writer);
    for_topic(ended.group->meta.key.topic,
              [&](const LateReader&, FollowUp& follow_up) { follow_up.on_end(ended.writer); });
}

void FollowUpTable::on_committed(const Guid& writer) {
    const auto unchecked = unchecked_.find(writer);
    if (unchecked == unchecked_.end()) return;
    const ServedGroup* const group = context_.groups.of_writer(writer);
    const SourceWriter* const source = group == nullptr ? nullptr : &group->writers.at(writer);
    if (source != nullptr && source->samples == 0) return;
    const MonoTime found = unchecked_.extract(unchecked).mapped();
    if (source == nullptr) return;
    for_topic(source->data.topic, [&](const LateReader& reader, FollowUp& follow_up) {
        const auto& served = follow_up.served();
        const bool is_unordered =
            follow_up.take_silent(writer) || (served && may_precede(*source, found, *served));
        if (!is_unordered || !facts_.live_range(*source, reader)) return;
        action::CheckOrder check{.reader = reader.data.guid};
        if (group->policy.resends_in_doubt) check.contenders.insert(source->source);
        OrderRisks& risks = follow_up.pending();
        const auto was_sent = [&](const std::string& frame) {
            return risks.frames.contains(frame);
        };
        if (goes_by_frames(*group) &&
            std::ranges::none_of(facts_.frames_of(source->source), was_sent))
            return;
        risks.overtaken.insert(source->source);
        add(check);
    });
}

// --- checks

bool FollowUpTable::has_unacknowledged(const Guid& reader) const {
    return std::ranges::any_of(deliveries_.of_reader(reader), [&](const auto& match) {
        return facts_.first_unacknowledged(match.key, reader).has_value();
    });
}

void FollowUpTable::tick(Now now) {
    for (const Guid& reader : due_.take(now.mono))
        step(reader, readers_.at(reader), now);
}

void FollowUpTable::step(const Guid& reader, FollowUp& follow_up, Now now) {
    const Delivery& delivery = *deliveries_.find(deliveries_.of_reader(reader).at(0).key);
    const LateReader& late = delivery.readers().at(reader);
    const Handover::Evidence evidence = evidence_for(facts_, late);
    while (!follow_up.is_idle()) {
        if (!follow_up.is_checking()) {
            if (has_unacknowledged(reader)) return;
            begin_check(delivery, late, follow_up, now);
        }
        const auto due = follow_up.waits_until(evidence, context_.timing().writer_answer, now.mono);
        if (due) return due_.set(reader, *due);
        end_check(delivery, late, follow_up);
    }
}

void FollowUpTable::begin_check(const Delivery& delivery,
                                const LateReader& reader,
                                FollowUp& follow_up,
                                Now now) {
    FollowUp::Fences fences;
    for (const ServedGroup* group : context_.groups.of_topic(delivery.group().meta.key.topic)) {
        for (const auto& [guid, writer] : group->writers) {
            if (!facts_.live_range(writer, reader)) continue;
            fences[guid] = {writer.source};
            probes_.push_back(guid);
        }
    }
    follow_up.begin_check(std::move(fences), now);
}

void FollowUpTable::end_check(const Delivery& delivery,
                              const LateReader& reader,
                              FollowUp& follow_up) {
    const ServedGroup& group = delivery.group();
    const Handover::Evidence evidence = evidence_for(facts_, reader);
    const bool is_overtaken =
        !group.meta.key.keyed && !reader.rule.is_per_writer && follow_up.has_later_sample(evidence);
    const auto risks = std::make_shared<OrderRisks>(follow_up.end_check(evidence));
    for (const Guid& writer : follow_up.silent())
        unchecked_.try_emplace(writer, MonoTime::min());
    if (goes_by_frames(group)) resolve_frames(group, reader, *risks);
    if (!group.policy.resends_in_doubt && !risks->sent.empty()) {
        for (const ServedGroup* rival : context_.groups.of_topic(group.meta.key.topic))
            leave_out_newcomers(*rival, follow_up.served().value().mono, *risks);
    }
    // A publisher that the daemon finds later may outdate the remaining frames.
    follow_up.pending().frames.merge(risks->frames);
    const bool is_needed =
        !is_overtaken && (risks->is_likely || risks->samples_seen != context_.groups.samples_taken(
                                                                         group.meta.key.topic));
    const Guid guid = reader.data.guid;
    for (const DeliveryTable::Match& match : deliveries_.of_reader(guid)) {
        Delivery& one = *deliveries_.find(match.key);
        one.on_checked(guid, is_needed ? risks : nullptr, follow_up.is_idle());
        deliveries_.wake(one);
    }
}

void FollowUpTable::resolve_frames(const ServedGroup& group,
                                   const LateReader& reader,
                                   OrderRisks& risks) const {
    std::map<Guid, std::set<std::string>> by_source;
    for (const auto& [frame, source] : risks.frames) {
        // The other frames have passed an earlier check.
        if (risks.sent.contains(reader.rule.series_of(store::unkeyed_instance, source)))
            by_source[source].insert(frame);
    }
    for (const Guid& source : risks.contenders)
        by_source[source].merge(facts_.frames_of(source));
    for (const auto& [source, frames] : by_source) {
        for (const auto& [frame, newer] : facts_.newer_frames(group, source, frames, reader)) {
            risks.overtaken.insert(newer);
            risks.frames.erase(frame);
            risks.from = 0;
            risks.is_likely = true;
        }
    }
}

}  // namespace durability::service
