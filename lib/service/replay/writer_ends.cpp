#include "service/replay/writer_ends.hpp"

#include "service/core/timing.hpp"

#include <algorithm>

namespace durability::service {

void WriterEnds::on_opened(const ServedGroup& group) {
    for (const Guid& source : group.authors) {
        const PublisherLife& life = sources_.life_of(source);
        const Publisher& publisher = life.publisher;
        WriterEnd end{.source = source,
                      .location = publisher.location,
                      .last_heard = group.opened,
                      .given_up = group.opened,
                      .is_of_earlier_boot = publisher.is_of_earlier_boot,
                      .has_true_clock = publisher.seen_clock == WriterClock::synchronized};
        const Guid& writer = publisher.endpoint == Guid{} ? source : publisher.endpoint;
        if (life.was_live_before_start && group.returning.contains(source)) {
            end.is_unheard = true;
            add(group, writer, end);
        } else if (!life.is_discovered && publisher.origin == Publisher::Origin::discovered &&
                   publisher.end != Publisher::End::exit &&
                   !publisher.location.is_on_this_machine()) {
            end.last_heard = publisher.ended_at;
            if (publisher.ended_at != MonoTime::min())
                end.given_up = after(publisher.ended_at, Timing::rediscovery);
            add(group, writer, end);
        }
    }
}

void WriterEnds::on_removed(const EndedWriter& ended, MonoTime now) {
    if (!ended.is_unheard && ended.location.is_on_this_machine()) return;
    const PublisherLife& life = sources_.life_of(ended.source);
    add(*ended.group,
        ended.writer,
        {.source = ended.source,
         .location = ended.location,
         .last_heard = ended.last_heard,
         .given_up =
             std::max(ended.last_heard, std::min(now, after(life.probed, Timing::round_trip))),
         .is_unheard = ended.is_unheard,
         .has_exited = ended.has_exited,
         .has_true_clock = life.publisher.seen_clock == WriterClock::synchronized});
}

void WriterEnds::on_found(const SourceWriter& writer) {
    if (const auto topic = topics_.find(writer.data.topic); topic != topics_.end())
        std::erase_if(topic->second,
                      [&](const Entry& entry) { return entry.writer == writer.data.guid; });
}

const std::deque<WriterEnds::Entry>& WriterEnds::of_topic(const std::string& topic) const {
    static const std::deque<Entry> none;
    const auto found = topics_.find(topic);
    return found == topics_.end() ? none : found->second;
}

void WriterEnds::add(const ServedGroup& group, const Guid& writer, const WriterEnd& end) {
    std::deque<Entry>& entries = topics_[group.meta.key.topic];
    std::erase_if(entries, [&](const Entry& entry) { return entry.writer == writer; });
    if (entries.size() == most_writers) entries.pop_front();
    entries.push_back({writer, group.replay, end});
}

}  // namespace durability::service
