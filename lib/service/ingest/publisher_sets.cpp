#include "service/ingest/publisher_sets.hpp"

#include "wire/inline_qos.hpp"

namespace durability::service {

namespace {

struct GroupSetMark {
    SequenceNumber set{};  // 0: the sample names none
    bool is_end{false};    // an empty DATA
};

GroupSetMark group_set_of(const rtps::ReceivedSample& sample) {
    if (sample.inline_qos.empty()) return {};
    const auto qos = wire::decode_inline_qos(sample.inline_qos, sample.order);
    if (!qos) return {};
    return {std::max(qos->group_coherent_set.value_or(SequenceNumber{}), SequenceNumber{}),
            sample.payload_kind == PayloadKind::none && qos->lifecycle() == Lifecycle::data};
}

bool ends_part(SequenceNumber open, const rtps::ReceivedSample& sample) {
    if (open.value == 0 || sample.irrelevant) return false;
    const GroupSetMark mark = group_set_of(sample);
    return mark.is_end || mark.set != open;
}

std::size_t waiting_size(const rtps::ReceivedSample& sample) {
    return sizeof(DelayedSamples::Entry) + sample.bytes();
}

}  // namespace

void PublisherSets::add_writer(const discovery::EndpointData& writer) {
    const auto& presentation = writer.qos.presentation;
    if (presentation.access_scope != PresentationScope::group || !presentation.coherent_access ||
        writer.qos.reliability != ReliabilityKind::reliable)
        return;
    for (const auto& entry : std::exchange(members_[writer.guid], {}).waiting)
        bytes_ -= waiting_size(entry.sample);
}

std::vector<PublisherSets::Members::value_type*> PublisherSets::members_of(
    const GuidPrefix& participant) {
    std::vector<Members::value_type*> found;
    for (auto at = members_.lower_bound({participant, {}});
         at != members_.end() && at->first.prefix == participant;
         ++at)
        found.push_back(&*at);
    return found;
}

SourceWriter& PublisherSets::source_of(const Guid& writer) const {
    return context_.groups.of_writer(writer)->writers.at(writer);
}

void PublisherSets::remove_writer(const Guid& writer, bool has_crashed) {
    if (!members_.contains(writer)) return;
    const auto members = members_of(writer.prefix);
    for (const auto* one : members) {
        while ((has_crashed || one->first == writer) && !one->second.waiting.empty())
            finish_set(one->first, has_crashed ? Patience::none : Patience::announced_only);
    }
    if (const SequenceNumber unfinished = members_.at(writer).open; unfinished.value != 0) {
        for (auto* one : members)
            one->second.broken = unfinished;
    }
    members_.erase(writer);
}

void PublisherSets::on_answered(const Guid& writer, MonoTime now) {
    const auto member = members_.find(writer);
    if (member == members_.end()) return;
    member->second.answered = now;
    member->second.is_probed = false;
    if (const auto status = participant_.writer_status(writer))
        member->second.answered_last = status->announced_last;
}

void PublisherSets::record(Member& member, rtps::ReceivedSample& sample, Now now) {
    if (!sample.irrelevant) {
        const GroupSetMark mark = group_set_of(sample);
        member.open = mark.is_end ? SequenceNumber{} : mark.set;
        if (mark.is_end) member.ended = std::max(member.ended, mark.set);
    }
    recorder_.take(
        *context_.groups.of_writer(sample.writer), source_of(sample.writer), sample, now);
}

void PublisherSets::take(ServedGroup& group,
                         SourceWriter& source,
                         rtps::ReceivedSample& sample,
                         Now now) {
    const auto found = members_.find(sample.writer);
    if (found == members_.end()) return recorder_.take(group, source, sample, now);
    Member& member = found->second;
    if (member.waiting.empty() && !ends_part(member.open, sample))
        return record(member, sample, now);
    sample.make_owned();
    bytes_ += waiting_size(sample);
    member.waiting.push_back({std::move(sample), now});
}

bool PublisherSets::is_outstanding(const Members::value_type& other,
                                   const Member& ended,
                                   Patience patience) const {
    const auto& [guid, member] = other;
    if (member.open == ended.open) return member.waiting.empty();
    if (member.open > ended.open || member.ended >= ended.open) return false;
    if (!member.waiting.empty() || delayed_.delays(source_of(guid).data.topic)) return true;
    const auto status = participant_.writer_status(guid);
    if (patience == Patience::announced_only)
        return status && status->received < status->announced_last;
    return !status || member.answered <= ended.waiting.front().received.mono ||
           status->received < member.answered_last;
}

bool PublisherSets::finish_set(const Guid& writer, Patience patience) {
    const Member& ended = members_.at(writer);
    const SequenceNumber set = ended.open;
    const auto members = members_of(writer.prefix);
    const bool is_unfinished = std::ranges::any_of(
        members, [&](const auto* one) { return is_outstanding(*one, ended, patience); });
    if (is_unfinished && patience == Patience::until_known) return false;
    const bool is_broken =
        is_unfinished || std::ranges::any_of(members, [&](const auto* one) {
            return one->second.broken == set ||
                   (one->second.open == set && !source_of(one->first).sets.is_held());
        });
    for (auto* one : members) {
        auto& [guid, member] = *one;
        if (is_broken) member.broken = set;
        if (member.open != set || member.waiting.empty()) continue;
        if (is_broken) recorder_.break_set(source_of(guid));
        resume(member);
    }
    return true;
}

void PublisherSets::resume(Member& member) {
    member.ended = std::max(member.ended, std::exchange(member.open, {}));
    while (!member.waiting.empty() && !ends_part(member.open, member.waiting.front().sample)) {
        auto [sample, received] = std::move(member.waiting.front());
        member.waiting.pop_front();
        bytes_ -= waiting_size(sample);
        record(member, sample, received);
    }
}

void PublisherSets::release(MonoTime now) {
    for (bool goes_on = bytes_ > 0; std::exchange(goes_on, false);) {
        for (const auto& [guid, member] : members_) {
            const bool is_full = bytes_ > context_.config.limits.buffers / 4;
            if (!member.waiting.empty() &&
                finish_set(guid, is_full ? Patience::none : Patience::until_known))
                goes_on = true;
        }
    }
    if (bytes_ > 0) probe_outstanding(now);
}

// The part of another writer may have been lost on its way, or not been sent yet.
void PublisherSets::probe_outstanding(MonoTime now) {
    for (const auto& [guid, ended] : members_) {
        if (ended.waiting.empty()) continue;
        for (auto* other : members_of(guid.prefix)) {
            Member& member = other->second;
            if (member.answered > ended.waiting.front().received.mono ||
                !is_outstanding(*other, ended, Patience::until_known) ||
                !participant_.writer_status(other->first) || std::exchange(member.is_probed, true))
                continue;
            participant_.probe_writer(other->first, now);
        }
    }
}

}  // namespace durability::service
