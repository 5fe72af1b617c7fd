#include "service/ros/cover_ends.hpp"

#include "service/ros/succession_rules.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {

void CoverEnds::end_cover(const Guid& source, Publisher::CoverEnd reason) {
    if (!sources_.contains(source) || sources_.of(source).cover_end != Publisher::CoverEnd::none)
        return;
    sources_.amend(source, [&](Publisher& publisher) { publisher.cover_end = reason; });
    sources_.changes().topics.insert(sources_.life_of(source).topic);
}

void CoverEnds::on_launch_ended(const GuidPrefix& participant) {
    for (const Guid& source : sources_.sources_of(participant))
        end_cover(source, Publisher::CoverEnd::launch_ended);
}

void CoverEnds::on_launch_changed(const GuidPrefix& participant) {
    for (const Guid& source : sources_.sources_of(participant)) {
        if (!sources_.of(source).is_live())
            sources_.changes().topics.insert(sources_.life_of(source).topic);
    }
}

// An earlier source of the same node that seems to live is probed. If it is never heard again, the
// new writer is its return.
void CoverEnds::on_alive(const ServedGroup& group,
                         const SourceWriter& writer,
                         const Publisher& seen) {
    for (const ServedGroup* other : groups_.of_topic(group.meta.key.topic)) {
        if (!other->policy.is_cover() || other->meta.key.partitions != group.meta.key.partitions)
            continue;
        for (const Guid& source : other->authors) {
            if (!sources_.contains(source) || source == writer.source) continue;
            const PublisherLife& old = sources_.life_of(source);
            if (writer.appeared <= std::max(old.appeared, node_appeared(source)) ||
                !is_same_node(old.publisher, seen, keeps_one_value(*other)))
                continue;
            node_appeared_[source] = writer.appeared;
            if (old.publisher.is_live()) {
                sources_.changes().probes.push_back(source);
            } else if (writer.appeared > old.ended) {
                end_cover(source, Publisher::CoverEnd::node_returned);
            }
        }
    }
}

void CoverEnds::on_end(const Guid& source, MonoTime last_heard) {
    if (node_appeared(source) > last_heard) end_cover(source, Publisher::CoverEnd::node_returned);
}

MonoTime CoverEnds::node_appeared(const Guid& source) const {
    const auto found = node_appeared_.find(source);
    return found == node_appeared_.end() ? MonoTime::min() : found->second;
}

void CoverEnds::end_cover_of_replaced(const ServedGroup& group) {
    const PublisherLife* newest = nullptr;
    for (const Guid& source : group.authors) {
        const PublisherLife& life = sources_.life_of(source);
        if (life.last_write && (newest == nullptr || wrote_after(life, *newest))) newest = &life;
    }
    for (const Guid& source : group.authors) {
        const PublisherLife& life = sources_.life_of(source);
        if (newest != nullptr && !life.publisher.is_live() && wrote_after(*newest, life) &&
            reaches_readers_of(newest->publisher, life.publisher))
            end_cover(source, Publisher::CoverEnd::replaced);
    }
}

void CoverEnds::on_unrecorded_writer(const std::string& topic, const Location& location) {
    if (location.is_confined && !location.is_local) return;
    const auto readers =
        location.is_local ? Publisher::Readers::all : Publisher::Readers::unconfined;
    for (const ServedGroup* group : groups_.of_topic(topic)) {
        sources_.changes().topics.insert(topic);
        for (const Guid& source : group->authors) {
            sources_.amend(source, [&](Publisher& publisher) {
                publisher.outdated_for = std::max(publisher.outdated_for, readers);
            });
            if (has_frames(*group) && sources_.of(source).is_live())
                sources_.changes().probes.push_back(source);
        }
    }
}

void CoverEnds::on_current(const Guid& source) {
    if (sources_.of(source).outdated_for == Publisher::Readers::none) return;
    sources_.amend(source,
                   [](Publisher& publisher) { publisher.outdated_for = Publisher::Readers::none; });
}

void CoverEnds::give_up(ServedGroup& group, const Guid& source) {
    sources_.remove_author(group, source);
    const PublisherLife& given_up = sources_.life_of(source);
    const auto may_be_older = [&](const PublisherLife& other) {
        if (!has_frames(group)) return !keeps_one_value(group) || !wrote_after(other, given_up);
        return std::ranges::any_of(given_up.publisher.frames, [&](const auto& frame) {
            return other.publisher.frames.contains(frame.first);
        });
    };
    for (const ServedGroup* other : groups_.of_topic(group.meta.key.topic)) {
        for (const Guid& author : other->authors) {
            if (!sources_.contains(author) || !may_be_older(sources_.life_of(author))) continue;
            sources_.amend(author,
                           [](Publisher& older) { older.outdated_for = Publisher::Readers::all; });
        }
    }
    sources_.forget(source);
}

}  // namespace durability::service
