#include "service/ros/publishers.hpp"

#include "model/map_topics.hpp"
#include "service/rules/static_transforms.hpp"
#include "service/rules/topic_kind.hpp"

#include <utility>

namespace durability::service {

Publishers::Publishers(Context& context, bool is_first_of_boot)
    : groups_(context.groups),
      sources_(context,
               is_first_of_boot,
               [this](const Guid& source) {
                   frames_.forget(source);
                   cover_ends_.forget(source);
               }),
      frames_(groups_, sources_),
      holds_(sources_),
      cover_ends_(groups_, sources_),
      imports_(context, sources_),
      strangers_(context, sources_),
      succession_(context, sources_, frames_, imports_, strangers_) {}

void Publishers::on_group_opened(ServedGroup& group, const store::OpenedGroup& stored) {
    imports_.on_group_opened(stored);
    sources_.on_group_opened(group, stored);
    frames_.classify(group.meta.key);
    holds_.on_group_opened(group, stored);
}

void Publishers::on_alive(const ServedGroup& group,
                          const SourceWriter& writer,
                          const Publisher& seen) {
    cover_ends_.on_alive(group, writer, seen);
    sources_.on_alive(group, writer, seen);
}

void Publishers::on_first_write(ServedGroup& group,
                                const SourceWriter& writer,
                                const Publisher& seen,
                                MonoTime now) {
    cover_ends_.on_alive(group, writer, seen);
    sources_.on_first_write(group, writer, seen, now);
    holds_.on_first_write(group);
}

void Publishers::on_sample(ServedGroup& group,
                           const SampleMeta& meta,
                           ByteView payload,
                           bool is_copy) {
    const Guid& source = meta.id.writer;
    const Publisher& known = sources_.of(source);
    if (known.is_imported) imports_.on_sample(group, source);
    if (known.outdated_for != Publisher::Readers::none) cover_ends_.on_current(source);
    const bool may_have_frames = is_static_transforms(group.meta.key);
    if (!may_have_frames && !group.policy.is_cover()) return;
    // A writer that is discovered after a copy of its sample sends that sample again.
    const WriteOrder order = sources_.on_write(
        source, meta.source_timestamp, is_copy || meta.id.number <= known.copied_through);
    if (may_have_frames) frames_.on_sample(group, source, order, payload);
}

void Publishers::on_answered(const ServedGroup& group, const Guid& source) {
    succession_.on_answered(group, source);
    // Late subscribers got a broadcaster's frames also after a tool had published others.
    if (has_frames(group)) cover_ends_.on_current(source);
}

void Publishers::on_end(ServedGroup& group,
                        const Guid& source,
                        Publisher::End end,
                        MonoTime last_heard) {
    if (!sources_.on_end(group, source, end, last_heard)) return;
    frames_.on_end(group, source);
    cover_ends_.on_end(source, last_heard);
}

SourceTable::Changes Publishers::settle() {
    std::set<std::string> topics = std::exchange(sources_.changes().topics, {});
    for (const std::string& topic : topics) {
        for (ServedGroup* group : groups_.of_topic(topic)) {
            frames_.classify(group->meta.key);
            if (group->policy.is_cover() && keeps_one_value(*group))
                cover_ends_.end_cover_of_replaced(*group);
            succession_.settle(*group);
        }
    }
    // Settling a topic changes no other topic, but a map's metadata is served only with the map.
    sources_.changes().topics = topics;
    for (const std::string& topic : topics) {
        if (topic.ends_with("map"))
            sources_.changes().topics.insert(topic + std::string(metadata_suffix));
    }
    return std::exchange(sources_.changes(), {});
}

}  // namespace durability::service
