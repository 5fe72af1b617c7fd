#include "service/ros/frame_table.hpp"

#include "service/ros/succession_rules.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/static_transforms.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace durability::service {
namespace {

// Whether `unrecorded` only repeats frames that were recorded less than `flush` before.
bool awaits_flush(const Publisher& publisher,
                  const FrameTable::Frames& unrecorded,
                  Duration flush) {
    const auto is_recent = [&](const auto& frame) {
        const auto recorded = publisher.order_of(frame.first);
        const Timestamp written = frame.second.written;
        return recorded && recorded->written.valid() && written.valid() &&
               std::chrono::abs(to_wall_time(written) - to_wall_time(recorded->written)) < flush;
    };
    return publisher.is_live() && std::ranges::all_of(unrecorded, is_recent);
}

// Removes and returns the unrecorded frames of `life` that outdate a frame of one of `others`.
FrameTable::Frames take_contested_frames(const PublisherLife& life,
                                         FrameTable::Frames& unrecorded,
                                         std::span<const PublisherLife* const> others) {
    FrameTable::Frames contested;
    for (const auto& frame : unrecorded) {
        const auto is_outdated = [&](const PublisherLife* other) {
            const auto theirs = other->publisher.order_of(frame.first);
            return other != &life && theirs && frame.second.is_newer_than(*theirs);
        };
        if (std::ranges::any_of(others, is_outdated)) contested.insert(frame);
    }
    std::erase_if(unrecorded, [&](const auto& frame) { return contested.contains(frame.first); });
    return contested;
}

// A successor keeps its own frame, and of its predecessors' the newest.
bool inherits(const Publisher& successor,
              const FrameTable::Frames& unrecorded,
              const std::string& frame,
              const WriteOrder& order) {
    if (!successor.inherited_frames.contains(frame))
        return !successor.frames.contains(frame) && unrecorded.size() < 2 * max_transforms;
    const auto known =
        unrecorded.contains(frame) ? unrecorded.at(frame) : successor.order_of(frame);
    return !known || order.is_newer_than(*known);
}

}  // namespace

void FrameTable::on_sample(const ServedGroup& group,
                           const Guid& source,
                           const WriteOrder& order,
                           ByteView payload) {
    sources_.amend(source, [&](Publisher& publisher) {
        for (const auto& [frame, parent] : wire::parent_frames(payload)) {
            publisher.inherited_frames.erase(frame);
            if (publisher.frames.contains(frame)) {
                unrecorded_[source][frame] = publisher.with_clock(order);
            } else if (publisher.frames.size() < max_transforms) {
                publisher.frames[frame] = order;
                unrecorded_[source].erase(frame);
            }
            if (publisher.frames.contains(frame)) publisher.parents[frame] = parent;
        }
    });
    record(group);
    classify(group.meta.key);
    sources_.changes().topics.insert(group.meta.key.topic);
}

void FrameTable::on_end(const ServedGroup& group, const Guid& source) {
    if (has_unrecorded(source)) record(group);
}

void FrameTable::pass_on(const ServedGroup& group, const Guid& replaced) {
    const Publisher& predecessor = sources_.of(replaced);
    Frames frames = has_unrecorded(replaced) ? unrecorded_.at(replaced) : Frames{};
    for (const auto& [frame, order] : predecessor.frames)
        frames.try_emplace(frame, predecessor.with_clock(order));
    for (const ServedGroup* other : groups_.of_topic(group.meta.key.topic)) {
        for (const Guid& source : other->authors) {
            const Publisher& successor = sources_.of(source);
            if (!sources_.contains(source) || !has_same_identity(predecessor, successor)) continue;
            for (const auto& [frame, order] : frames) {
                if (!inherits(successor, unrecorded_[source], frame, order)) continue;
                unrecorded_[source][frame] = order;
                sources_.inherit_frame(source, frame);
            }
        }
    }
}

// Another host's frame may come much later, even after a restart, so a kept topic records them all.
// Crash cover spares the disk: its publishers are on this host, and are heard at once.
void FrameTable::record(const ServedGroup& group) {
    const std::vector<const PublisherLife*> lives = sources_.lives_on(group.meta.key);
    for (const ServedGroup* other : groups_.of_topic(group.meta.key.topic)) {
        for (const Guid& source : other->authors) {
            if (!has_unrecorded(source)) continue;
            const PublisherLife& life = sources_.life_of(source);
            Frames& unrecorded = unrecorded_.at(source);
            const bool spares_disk =
                other->policy.is_cover() ||
                awaits_flush(life.publisher, unrecorded, flush_of(other->rule));
            save(source,
                 spares_disk ? take_contested_frames(life, unrecorded, lives)
                             : std::exchange(unrecorded, {}));
        }
    }
}

void FrameTable::save(const Guid& source, const Frames& frames) {
    if (frames.empty()) return;
    sources_.amend(source, [&](Publisher& publisher) {
        for (const auto& [frame, order] : frames) {
            if (publisher.frames.size() < 2 * max_transforms || publisher.frames.contains(frame))
                publisher.frames[frame] = {order.received, order.written};
        }
    });
}

bool FrameTable::has_unrecorded(const Guid& source) const {
    const auto found = unrecorded_.find(source);
    return found != unrecorded_.end() && !found->second.empty() && sources_.contains(source);
}

// One transform suffices, so that a malformed message cannot outdate those of other broadcasters.
void FrameTable::classify(const GroupKey& key) {
    if (!is_static_transforms(key)) return;
    const auto may_have_frames = [](const PublisherLife* life) {
        const Publisher& publisher = life->publisher;
        return !publisher.frames.empty() || publisher.origin == Publisher::Origin::old_store ||
               publisher.origin == Publisher::Origin::lost;
    };
    for (ServedGroup* group : groups_.of_topic(key.topic)) {
        const std::vector<const PublisherLife*> lives = sources_.lives_on(group->meta.key);
        group->lacks_frames = !lives.empty() && std::ranges::none_of(lives, may_have_frames);
    }
}

}  // namespace durability::service
