// Under crash cover a replay writer is announced only while it has something to serve, and only to
// tools and to the processes that are to get it. A subscriber that counts its publishers must see
// the crash. And tools copy the QoS of the publishers, and would then not match a volatile one.
#include "service/replay/replay.hpp"

#include <algorithm>

namespace durability::service {
namespace {

template <class Test>
bool any_reader(const std::vector<Delivery*>& deliveries, const Test& test) {
    return std::ranges::any_of(deliveries, [&](const Delivery* delivery) {
        return std::ranges::any_of(delivery->readers(),
                                   [&](const auto& entry) { return test(entry.second); });
    });
}

}  // namespace

bool Replay::should_hide(const ServedGroup& group) const {
    return !group.policy.has_readers() ||
           (group.policy.hides_when_idle && !cover_.has_something_to_serve(group));
}

void Replay::review_visibility(ServedGroup& group, Now now) {
    if (group.state != ServedGroup::State::open) return;
    if (!should_hide(group)) {
        hide_due_.set(group.handle, MonoTime::max());
        if (group.is_hidden) writers_.show(group);
        return;
    }
    if (group.is_hidden) return;
    // A reader that was served may still need a repeat. A launch that was probed may answer.
    const bool has_served = any_reader(deliveries_.of_group(group),
                                       [](const LateReader& reader) { return reader.has_replay; });
    hide_due_.bring_forward(
        group.handle, after(now.mono, has_served ? Timing::periodic_repair : Timing::probe_answer));
}

void Replay::show(Delivery& delivery, Now now) {
    ServedGroup& group = delivery.group();
    if (group.is_shown_to(delivery.key().process)) return;
    writers_.show_to(group, delivery.key().process);
    begin_with_done_readers(delivery, now.mono);
    if (should_hide(group)) hide_due_.set(group.handle, after(now.mono, Timing::periodic_repair));
}

// The readers that were done with a hidden writer have been sent nothing, not even a HEARTBEAT.
void Replay::begin_with_done_readers(const Delivery& delivery, MonoTime now) {
    for (const auto& [guid, reader] : delivery.readers()) {
        if (reader.state == LateReader::State::done)
            participant_.replay(delivery.key().writer)->begin(guid, now);
    }
    deliveries_.wake(delivery);
}

void Replay::hide_idle(Now now) {
    for (const GroupHandle handle : hide_due_.take(now.mono)) {
        ServedGroup& group = *context_.groups.find(handle);
        if (!should_hide(group)) continue;
        // The next writer would not know what this one has withheld from a reader.
        const auto may_follow = [&](const auto& withheld) {
            return group.authors.contains(withheld.first) &&
                   cover_.may_be_served(group, withheld.first);
        };
        const auto is_busy = [&](const LateReader& reader) {
            return reader.state != LateReader::State::done || !reader.join.doubts().empty() ||
                   std::ranges::any_of(reader.withheld, may_follow);
        };
        if (any_reader(deliveries_.of_group(group), is_busy)) {
            hide_due_.set(handle, after(now.mono, Timing::progress));
        } else {
            replace_writer(group, now);
        }
    }
}

void Replay::replace_writer(ServedGroup& group, Now now) {
    withdraw(group, now);
    writers_.retract(group.meta.key);
    writers_.open(group, should_hide(group));
    if (group.types.settled) writers_.announce(group);
    match_all(group.meta.key.topic, nullptr, now);
}

// A participant that has been told of a writer can be made to forget it only by its disposal.
void Replay::on_policy_changed(ServedGroup& group, const ServePolicy& before, Now now) {
    if (group.state != ServedGroup::State::open) return;
    if (group.policy.readers > before.readers && !group.is_hidden)
        return replace_writer(group, now);
    review_visibility(group, now);
    for (const Delivery* delivery : deliveries_.of_group(group)) {
        const GuidPrefix& process = delivery->key().process;
        if (before.hides_when_idle && !group.policy.hides_when_idle &&
            !group.shown_to.contains(process))
            begin_with_done_readers(*delivery, now.mono);
        // The process has known the writer all along.
        if (!before.hides_when_idle && group.policy.hides_when_idle && !group.is_hidden)
            writers_.show_to(group, process);
    }
    if (group.types.settled) announce(group, now);
}

}  // namespace durability::service
