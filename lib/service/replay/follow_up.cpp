#include "service/replay/follow_up.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

bool is_reached(const FollowUp::Fence& fence, const WriterEvidence& known) {
    return fence.last && known.received >= *fence.last;
}

}  // namespace

bool OrderRisks::is_behind_fence(const SampleId& id) const {
    const auto fence = fences.find(id.writer);
    return fence != fences.end() && id.number > fence->second;
}

Arrival OrderRisks::unordered_after() const {
    if (sent.empty() && contenders.empty() && overtaken.empty()) return unknown_after;
    return std::min(unknown_after, std::max(from, Arrival{1}) - 1);
}

void FollowUp::on_sent(const OrderingRule& rule,
                       std::uint64_t instance,
                       const OrderedValue& value,
                       Arrival unknown_after) {
    pending_.from = std::min(pending_.from, value.replayed_as);
    const std::uint64_t series = rule.series_of(instance, value.id.writer);
    if (const auto last = pending_.sent.find(series); last != pending_.sent.end()) {
        pending_.is_likely = pending_.is_likely || rule.needs_repeat(last->second, value);
        last->second = value;
    } else if (pending_.sent.size() < OrderRisks::most_sent) {
        pending_.sent.emplace(series, value);
    } else {
        pending_.unknown_after = std::min(pending_.unknown_after, unknown_after);
    }
}

void FollowUp::begin_check(Fences writers, Now now) {
    invariant(!is_checking(), "a reader has one check at a time");
    if (!pending_.sent.empty() || pending_.unknown_after != store::max_arrival) served_ = now;
    checked_ = std::exchange(pending_, {});
    fences_ = std::move(writers);
    probed_ = now.mono;
}

void FollowUp::on_answer(const Guid& writer, SequenceNumber last) {
    const auto fence = fences_.find(writer);
    if (fence != fences_.end() && !fence->second.last) fence->second.last = last;
}

void FollowUp::on_end(const Guid& writer) {
    fences_.erase(writer);
    silent_.erase(writer);
}

std::optional<MonoTime> FollowUp::waits_until(const Handover::Evidence& evidence,
                                              Duration timeout,
                                              MonoTime now) const {
    if (fences_.empty() || now >= after(probed_, timeout)) return std::nullopt;
    if (const MonoTime settled = after(probed_, Timing::next_sample); now < settled) return settled;
    const bool has_all = std::ranges::all_of(fences_, [&](const auto& entry) {
        return is_reached(entry.second, evidence(entry.first, probed_));
    });
    return has_all ? std::nullopt : std::optional(after(now, Timing::next_sample));
}

bool FollowUp::has_later_sample(const Handover::Evidence& evidence) const {
    return std::ranges::any_of(fences_, [&](const auto& entry) {
        return entry.second.last && evidence(entry.first, probed_).received > *entry.second.last;
    });
}

OrderRisks FollowUp::end_check(const Handover::Evidence& evidence) {
    OrderRisks risks = std::exchange(checked_, std::nullopt).value_or(OrderRisks{});
    for (const auto& [writer, fence] : std::exchange(fences_, {})) {
        if (fence.last) risks.fences[fence.source] = *fence.last;
        if (!is_reached(fence, evidence(writer, probed_))) silent_.insert(writer);
    }
    // The next check covers the instances of which the daemon has sent more since.
    for (const auto& [series, value] : pending_.sent) {
        if (risks.sent.erase(series) == 0) continue;
        pending_.from = std::min(pending_.from, risks.from);
        pending_.is_likely = true;
    }
    return risks;
}

}  // namespace durability::service
