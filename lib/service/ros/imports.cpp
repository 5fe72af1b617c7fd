#include "service/ros/imports.hpp"

#include "base/invariant.hpp"
#include "discovery/peer_facts.hpp"
#include "model/put_writer.hpp"

namespace durability::service {

void Imports::on_group_opened(const store::OpenedGroup& stored) {
    for (const store::KnownWriter& writer : stored.writers) {
        if (writer.newest_value > sources_.life_of(writer.source_writer).imported_through)
            end_import(writer.source_writer);
    }
}

void Imports::on_sample(ServedGroup& group, const Guid& source) {
    invariant(sources_.of(source).is_imported, "only an imported source has an import to end");
    clone_for_confined(group, source);
    end_import(source);
}

// The import did not have a writer's further samples. A put has none.
void Imports::end_import(const Guid& source) {
    if (!sources_.of(source).is_imported || is_put_writer(source)) return;
    sources_.amend(source, [](Publisher& publisher) {
        publisher.is_imported = publisher.is_displaced = false;
    });
}

// As a copy, the clone is ordered by its timestamps, and not by its late arrival.
void Imports::clone_for_confined(ServedGroup& group, const Guid& source) {
    if (is_put_writer(source) || !is_delivered(group.meta.key.topic)) return;
    const PublisherLife& life = sources_.life_of(source);
    const Guid clone =
        put_writer_guid(std::hash<Guid>{}(source) ^ life.imported_through, 0, group.meta.key.keyed);
    const Publisher publisher{
        .origin = Publisher::Origin::copied,
        .end = Publisher::End::exit,
        .location = life.publisher.location,
        .node = life.publisher.node,
        .frames = life.publisher.frames,
        .vendor = discovery::is_fastdds(source.prefix) ? vendor::eprosima : life.publisher.vendor,
        .is_displaced = true};
    sources_.on_clone(group, clone, publisher);
    sources_.on_imported(clone, store::max_arrival);
    context_.commands.emplace_back(store::CloneWriter{group.handle, source, clone});
}

}  // namespace durability::service
