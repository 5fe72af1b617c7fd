// Under crash cover a replay writer is announced only while it has something to serve. Tools copy
// the QoS of the publishers that they see, and would then not match a volatile one.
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
    return group.policy.hides_when_idle && !cover_.has_something_to_serve(group);
}

void Replay::review_visibility(ServedGroup& group, Now now) {
    if (group.state != ServedGroup::State::open) return;
    if (!should_hide(group)) {
        hide_due_.set(group.handle, MonoTime::max());
        return show(group, now);
    }
    if (group.is_hidden) return;
    // A reader that was served may still need a repeat. A launch that was probed may answer.
    const bool has_served = any_reader(deliveries_.of_group(group),
                                       [](const LateReader& reader) { return reader.has_replay; });
    hide_due_.bring_forward(
        group.handle, after(now.mono, has_served ? Timing::periodic_repair : Timing::probe_answer));
}

// The readers that were done with a hidden writer have been sent nothing, not even a HEARTBEAT.
void Replay::show(ServedGroup& group, Now now) {
    if (!group.is_hidden) return;
    writers_.show(group);
    for (const Delivery* delivery : deliveries_.of_group(group)) {
        for (const auto& [guid, reader] : delivery->readers()) {
            if (reader.state == LateReader::State::done)
                participant_.replay(delivery->key().writer)->begin(guid, now.mono);
        }
        deliveries_.wake(*delivery);
    }
    if (should_hide(group)) hide_due_.set(group.handle, after(now.mono, Timing::periodic_repair));
}

void Replay::hide_idle(Now now) {
    const auto is_busy = [](const LateReader& reader) {
        return reader.state != LateReader::State::done || !reader.settling.doubts().empty();
    };
    for (const GroupHandle handle : hide_due_.take(now.mono)) {
        ServedGroup& group = *context_.groups.find(handle);
        if (!should_hide(group)) continue;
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
    if (group.policy.is_for_local_readers && !before.is_for_local_readers && !group.is_hidden)
        return replace_writer(group, now);
    review_visibility(group, now);
    if (group.types.settled) announce(group, now);
}

}  // namespace durability::service
